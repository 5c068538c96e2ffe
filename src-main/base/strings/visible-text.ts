import { bytesToHex, hexToBytes } from '../bytes/hex'

// Escapes begin with a backslash, so that no two keys look the same: `\n`, `\r`, `\t`, `\\`, `\u{200b}` for one
// character, and `\x00ff` for bytes that are not text.

/** Scripts that use joiners: Persian separates letters with U+200C, Sinhala forms clusters with U+200D. */
const JOINING_SCRIPTS = [
  'Arab',
  'Syrc',
  'Nkoo',
  'Mong',
  'Deva',
  'Beng',
  'Guru',
  'Gujr',
  'Orya',
  'Taml',
  'Telu',
  'Knda',
  'Mlym',
]
  .concat('Sinh', 'Khmr', 'Mymr')
  .map((script) => String.raw`\p{Script_Extensions=${script}}`)
  .join('')

/** Matches one emoji. It takes U+FE0F only after characters whose look that selector changes. */
const EMOJI = String.raw`(?:(?!\p{Emoji_Presentation})\p{Extended_Pictographic}\uFE0F|\p{Extended_Pictographic})\p{Emoji_Modifier}?`

/** Sequences whose invisible characters change how the text looks, and which are therefore not escaped. */
const MEANINGFUL_SEQUENCES = [
  // The flags of England, Scotland and Wales.
  String.raw`\u{1F3F4}[\u{E0030}-\u{E0039}\u{E0061}-\u{E007A}]{3,6}\u{E007F}`,
  String.raw`${EMOJI}(?:\u200D${EMOJI})*`,
  String.raw`[0-9#*]\uFE0F\u20E3`,
  String.raw`(?<=[${JOINING_SCRIPTS}])[\u200C\u200D](?=[${JOINING_SCRIPTS}])`,
  // Variants of a Chinese character, and of Mongolian letters.
  String.raw`(?<=\p{Script=Han})[\u{E0100}-\u{E01EF}]`,
  String.raw`(?<=\p{Script=Mongolian})[\u180B-\u180F]`,
].join('|')

/** Control characters, bidi overrides, other invisible characters, and unusual spaces. */
const HIDDEN_CHARACTERS = String.raw`\p{Cc}\p{Cn}\p{Co}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\uFFF9-\uFFFB\u00A0\u1680\u2000-\u200A\u202F\u205F\u2800`

/** Compiles a regular expression on first use. Unicode properties are slow to compile, and most commands need none. */
function lazyPattern(source: string, flags: string): () => RegExp {
  let pattern: RegExp | undefined
  return () => (pattern ??= new RegExp(source, flags))
}

const hiddenPattern = lazyPattern(`[${HIDDEN_CHARACTERS}]`, 'u')
const escapeLikePattern = /\\[\\nrtux]/
const parts = lazyPattern(String.raw`(${MEANINGFUL_SEQUENCES})|[\\${HIDDEN_CHARACTERS}]`, 'gu')
const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\\': '\\\\' }

/** Returns the text on one line, with invisible and misleading characters escaped. Different texts stay different. */
export function visibleText(text: string): string {
  // A path like C:\data stays as it is.
  if (!hiddenPattern().test(text) && !escapeLikePattern.test(text)) return text
  return text.replace(parts(), (part: string, meaningful: string | undefined) => meaningful ?? escapeCharacter(part))
}

/** Control characters other than line breaks and tabs, bidi controls, and invisible characters. */
const MISLEADING_CHARACTER = String.raw`(?![\uFE00-\uFE0F\n\t]|\r\n)[\p{Cc}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\uFFF9-\uFFFB]`
const misleadingPattern = lazyPattern(MISLEADING_CHARACTER, 'u')
const misleadingPartsPattern = lazyPattern(`(${MEANINGFUL_SEQUENCES})|${MISLEADING_CHARACTER}`, 'gu')

/**
 * Escapes the characters that would control a terminal or reorder a line, such as `\u001b`. JSON keeps its meaning,
 * because it has the same escapes. Use it for all output that may contain untrusted names.
 */
export function printableText(text: string): string {
  if (!misleadingPattern().test(text)) return text
  return text.replace(
    misleadingPartsPattern(),
    (part: string, meaningfulSequence: string | undefined) => meaningfulSequence ?? escapeForJson(part),
  )
}

/** Works like {@link printableText}, but also escapes line breaks and tabs. Use it for names. */
export const printableLine = (text: string): string =>
  printableText(text).replace(/[\n\r\t]/g, (character) => escapeCharacter(character))

/** Returns the JSON escape of a character. A character beyond U+FFFF becomes two escapes. */
const escapeForJson = (character: string): string =>
  [...Array(character.length).keys()]
    .map((index) => `\\u${character.charCodeAt(index).toString(16).padStart(4, '0')}`)
    .join('')

const escapeCharacter = (character: string): string =>
  shortEscapes[character] ?? `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

// eslint-disable-next-line no-control-regex -- control characters are what is counted
const CONTROL_CHARACTER = /[\u0001-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f]/g

/** Decodes UTF-8. Returns undefined if it is invalid, has a NUL, or is over a quarter control characters. */
export function decodeText(bytes: Uint8Array): string | undefined {
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    return undefined
  }
  return looksBinary(text) ? undefined : text
}

/** Whether a text has a NUL, or is over a quarter control characters. */
export function looksBinary(text: string): boolean {
  if (text.includes('\0')) return true
  let controlCount = 0
  while (CONTROL_CHARACTER.test(text)) controlCount += 1
  return controlCount * 4 > text.length
}

/** Formats bytes unambiguously on one line: text with {@link visibleText}, and anything else as `\x` and hex. */
export function textOfBytes(bytes: Uint8Array): string {
  const text = decodeText(bytes)
  if (text !== undefined) return visibleText(text)
  return `\\x${bytesToHex(bytes)}`
}

/** Reverses {@link textOfBytes}. Returns undefined if the text has no escapes, or if no bytes are shown in this way. */
export function bytesOfEscapedText(text: string): Uint8Array | undefined {
  if (!escapeLikePattern.test(text)) return undefined
  if (/^\\x./.test(text)) return hexToBytes(text)
  const unescaped = text.replace(
    /\\[\\nrt]|\\u\{((?:10|[\da-f])?[\da-f]{1,4})\}/g,
    (escape, code: string | undefined) =>
      code === undefined ? (JSON.parse(`"${escape}"`) as string) : String.fromCodePoint(Number.parseInt(code, 16)),
  )
  return visibleText(unescaped) === text ? new TextEncoder().encode(unescaped) : undefined
}

/** Returns at most `maxBytes` bytes, without splitting a UTF-8 character. */
export function truncateUtf8(bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (bytes.length <= maxBytes) return bytes
  let end = maxBytes
  const isInsideCharacter = () => ((bytes[end] ?? 0) & 0xc0) === 0x80
  while (end > Math.max(0, maxBytes - 4) && isInsideCharacter()) end -= 1
  return bytes.subarray(0, end)
}
