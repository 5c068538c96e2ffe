/**
 * The source of a pattern for a JSON string, with its quotes. The string ends after an even number of backslashes.
 * The usual pattern repeats a group for each character, and so overflows the stack on long strings.
 */
export const JSON_STRING = String.raw`"[^]*?(?<!\\)(?:\\\\)*"`
