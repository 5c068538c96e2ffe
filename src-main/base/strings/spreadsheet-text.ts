// A spreadsheet runs a cell that begins like a formula (OWASP, CSV Injection), and turns digits into a number of at most
// 15 digits. An apostrophe in front keeps such a cell as text. A text that already looks marked gets one more, so that
// each mark can be removed without knowing the rest of the file.

/** Matches the texts that a spreadsheet would change, after any apostrophes. A plain negative number keeps its look. */
const NEEDS_MARK = /^'*(?!-(?:0|[1-9]\d{0,14})(?:\.\d{1,15})?$)(?:\s*[=+\-@＝＋－＠]|[\t\r]|0\d+$|\d{16}\d*$)/

/** Puts an apostrophe before a text that a spreadsheet would run, or that would lose its plus or some digits. */
export const markText = (text: string): string => (NEEDS_MARK.test(text) ? `'${text}` : text)

/** Reverses {@link markText}. Other apostrophes stay. */
export const unmarkText = (text: string): string =>
  text.startsWith("'") && NEEDS_MARK.test(text) ? text.slice(1) : text

/** The beginning of a CSV file that Excel reads as UTF-8, and not in the encoding of the system. */
export const BYTE_ORDER_MARK = '\uFEFF'
