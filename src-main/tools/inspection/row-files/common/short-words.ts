const MAX_QUOTE_CHARACTERS = 200

/** Shortens words of a file to 200 characters, so that an error can quote them. */
export const shortWords = (words: string): string =>
  words.length > MAX_QUOTE_CHARACTERS ? `${words.slice(0, MAX_QUOTE_CHARACTERS)}…` : words
