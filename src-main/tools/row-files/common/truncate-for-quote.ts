const MAX_QUOTE_CHARACTERS = 200

/** Truncates text from a file to 200 characters, so that an error can quote it. */
export const truncateForQuote = (text: string): string =>
  text.length > MAX_QUOTE_CHARACTERS ? `${text.slice(0, MAX_QUOTE_CHARACTERS)}…` : text
