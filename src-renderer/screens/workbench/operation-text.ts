import { hexToBytes } from '#base/bytes/hex'
import { hasUpperOperations } from '#tools/workbench/common/upper-words'

// A lenient parser for the format in docs/reference/file-formats.md, used only for display. The main program has
// the strict parser.

/** A key or value, as bytes and as display text. */
export interface TextBytes {
  readonly bytes: Uint8Array
  /** The bytes as text, such as `a\x80`. */
  readonly text: string
}

/** A key range `[start, end)`. An undefined bound is open. */
export interface TextRange {
  readonly start: TextBytes | undefined
  readonly end: TextBytes | undefined
}

/** One of the operations on a line, which semicolons separate. */
export type OperationPart =
  | { readonly kind: 'put'; readonly family: string; readonly key: TextBytes; readonly value: TextBytes }
  | { readonly kind: 'delete'; readonly family: string; readonly key: TextBytes }
  | { readonly kind: 'clear'; readonly family: string; readonly range: TextRange }
  | {
      readonly kind: 'get'
      readonly family: string
      readonly keys: readonly TextBytes[]
      readonly at: string | undefined
    }
  | {
      readonly kind: 'scan'
      readonly family: string
      readonly range: TextRange
      readonly at: string | undefined
      readonly reverse: boolean
      readonly limit: string | undefined
      readonly compacting: boolean
    }
  /** Keys that are numbers. */
  | {
      readonly kind: 'put-many' | 'delete-many'
      readonly family: string
      readonly from: number
      /** The last number, which is included. */
      readonly to: number
      readonly step: number
    }
  | { readonly kind: 'reopen'; readonly adding?: string | undefined }
  | { readonly kind: 'kill' | 'flush' | 'compact' | 'sync' }
  | { readonly kind: 'snapshot' | 'release'; readonly number: string }
  | { readonly kind: 'count'; readonly range: TextRange }
  /** An operation or an option that only an Engine has. Its text is `workbench.upper.WORD`. */
  | { readonly kind: 'upper'; readonly word: UpperWord; readonly operands: readonly string[] }
  /** Anything else, such as a power loss. */
  | { readonly kind: 'other'; readonly text: string }

export interface TextPair {
  readonly key: TextBytes
  readonly value: TextBytes
}

/** Formats a pair, such as `ada = blue`. */
export const entryText = ({ key, value }: TextPair): string => `${key.text} = ${value.text === '' ? '""' : value.text}`

const TOKEN_PATTERN = /(?:'[^']*'|0x[0-9a-f]*)(?:\*\d+)?|\.\.|[;=]|#.*|[^\s;='#]+/gi
const isBytes = (token: string | undefined): token is string => token !== undefined && /^(?:'|0x)/i.test(token)
const MAX_SHOWN_BYTES = 24

/** The maximum number of repetitions that a literal is expanded to. The bytes are only compared, never stored. */
const MAX_REPETITIONS = 256

/** Parses a bytes literal: `'text'`, `0x00ff` or `'a'*300`. */
export function parseBytesLiteral(token: string): TextBytes {
  const [, quotedText, hex = '', times = '1'] = /^(?:'([^']*)'|(0x[0-9a-f]*))(?:\*(\d+))?$/i.exec(token) ?? []
  const once = quotedText === undefined ? (hexToBytes(hex) ?? new Uint8Array()) : new TextEncoder().encode(quotedText)
  const repetitions = Number(times)
  const bytes = new Uint8Array(once.length * Math.min(repetitions, MAX_REPETITIONS))
  for (let index = 0; index < bytes.length; index += once.length) bytes.set(once, index)
  const characters = [...once].map((byte, index) =>
    // A space at either end would be invisible.
    (byte > 0x20 && byte < 0x7f) || (byte === 0x20 && index > 0 && index < once.length - 1)
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`,
  )
  const text =
    characters.length <= MAX_SHOWN_BYTES ? characters.join('') : `${characters.slice(0, MAX_SHOWN_BYTES).join('')}…`
  return { bytes, text: repetitions === 1 ? text : `${text}×${times}` }
}

/** Splits a text into operation lines, skipping blank lines, comments and the `column-families` header. */
export function operationLines(text: string): readonly string[] {
  return text.split('\n').filter((line) => line.trim() !== '' && !/^(?:#|column-families )/.test(line))
}

/** Parses a line into its operations. Anything unknown becomes a part of kind `other`. */
export function parseOperationLine(line: string): readonly OperationPart[] {
  const tokens = (line.match(TOKEN_PATTERN) ?? []).filter((token) => !token.startsWith('#'))
  if (hasUpperOperations(line)) return parseUpperLine(tokens)
  const parts: OperationPart[] = []
  let partTokens: string[] = []
  for (const token of [...tokens, ';']) {
    if (token !== ';') partTokens.push(token)
    else if (partTokens.length > 0) {
      parts.push(parsePart(partTokens))
      partTokens = []
    }
  }
  return parts
}

function parsePart([keyword = '', ...tokens]: readonly string[]): OperationPart {
  const at = tokens[0]?.startsWith('@') === true ? tokens[0].slice(1) : undefined
  const [family = 'default', ...operands] = at === undefined ? tokens : tokens.slice(1)
  const keys = operands.filter(isBytes).map(parseBytesLiteral)
  const [key, value] = keys
  switch (keyword) {
    case 'put':
      if (key !== undefined && value !== undefined) return { kind: keyword, family, key, value }
      break
    case 'delete':
      if (key !== undefined) return { kind: keyword, family, key }
      break
    case 'delete-range':
      return { kind: 'clear', family, range: parseRange(operands) }
    case 'put-many':
    case 'delete-many': {
      const [from = NaN, end = NaN] = (operands[0] ?? '').split('..').map(Number)
      const step = operands.includes('step') ? Number(operands[operands.indexOf('step') + 1]) : 1
      return { kind: keyword, family, from, to: end - 1, step }
    }
    case 'get':
      return { kind: keyword, family, keys, at }
    case 'scan': {
      const limit = operands[operands.indexOf('limit') + 1]
      const reverse = operands.includes('reverse')
      return {
        kind: keyword,
        family,
        range: parseRange(operands),
        at,
        reverse,
        limit: operands.includes('limit') ? limit : undefined,
        compacting: operands.includes('compacting'),
      }
    }
    case 'snapshot':
    case 'release':
      return { kind: keyword, number: tokens[0] ?? '' }
    case 'reopen':
      return tokens[0] === 'adding' ? { kind: keyword, adding: tokens[1] } : { kind: keyword }
    case 'kill':
    case 'flush':
    case 'compact':
    case 'sync':
      if (tokens.length === 0) return { kind: keyword }
  }
  return { kind: 'other', text: [keyword, ...tokens].join(' ') }
}

const upperOptions = ['atomic', 'ttl', 'ago', 'page', 'bytes', 'versions', 'each', 'keys-only', 'pause', '&'] as const
type UpperWord =
  | 'put-if-absent'
  | 'compare-and-set'
  | 'collect'
  | 'recreate'
  | 'resume'
  | 'burst'
  | 'wait'
  | 'power-loss'
  | 'disk-full'
  | 'region'
  | 'more'
  | 'overlaps'
  | Exclude<(typeof upperOptions)[number], '&'>
const MAX_SHOWN_ENTRIES = 8

/** Parses an operation for an Engine. It has one part for each key, and then its region, unless that is the first, and its options. */
function parseUpperLine([keyword = '', region = '', ...operands]: readonly string[]): readonly OperationPart[] {
  const upper = (word: UpperWord, ...texts: string[]) => ({ kind: 'upper', word, operands: texts }) as const
  if (keyword === 'wait' || keyword === 'power-loss' || keyword === 'disk-full') return [upper(keyword, region)]
  const literals = operands.filter(isBytes)
  const eachEntry = (length: number, partOf: (tokens: string[]) => OperationPart) => {
    const count = Math.ceil(literals.length / length)
    const shown = Array.from({ length: Math.min(count, MAX_SHOWN_ENTRIES) }, (_, at) =>
      partOf(literals.slice(at * length, (at + 1) * length)),
    )
    return count > shown.length ? [...shown, upper('more', String(count - shown.length))] : shown
  }
  const asRaw = (tokens: readonly string[]) => parsePart([keyword, 'default', ...tokens])
  const parseRequest = (): readonly OperationPart[] => {
    if (keyword === 'put' || keyword === 'delete') return eachEntry(keyword === 'put' ? 2 : 1, asRaw)
    if (keyword === 'count') return [{ kind: 'count', range: parseRange(operands) }]
    if (keyword === 'collect' || keyword === 'recreate' || keyword === 'resume') return [upper(keyword)]
    if (keyword === 'burst') return [upper(keyword, ...operands)]
    if (keyword !== 'put-if-absent' && keyword !== 'compare-and-set') return [asRaw(operands)]
    return eachEntry(keyword === 'put-if-absent' ? 2 : 3, (tokens) =>
      upper(keyword, ...tokens.map((token) => parseBytesLiteral(token).text || '""')),
    )
  }
  const options = upperOptions
    .filter((option) => operands.includes(option))
    .map((option) => upper(option === '&' ? 'overlaps' : option, operands[operands.indexOf(option) + 1] ?? ''))
  return [...parseRequest(), ...(region === 'region-1' ? [] : [upper('region', region)]), ...options]
}

function parseRange(tokens: readonly string[]): TextRange {
  const dotsIndex = tokens.indexOf('..')
  const startToken = tokens[dotsIndex - 1]
  const endToken = tokens[dotsIndex + 1]
  return {
    start: dotsIndex > 0 && isBytes(startToken) ? parseBytesLiteral(startToken) : undefined,
    end: dotsIndex >= 0 && isBytes(endToken) ? parseBytesLiteral(endToken) : undefined,
  }
}

/**
 * Parses the result of a read into key-value pairs. Returns undefined for an error message.
 * @param requestedKeys The keys of a `get`, whose result has only values.
 */
export function parseReadResult(answer: string, requestedKeys: readonly TextBytes[]): readonly TextPair[] | undefined {
  const tokens: readonly string[] = answer.match(TOKEN_PATTERN) ?? []
  if (!tokens.every((token) => isBytes(token) || token === '=' || token === 'nothing')) return undefined
  const entries: TextPair[] = []
  if (!tokens.includes('=')) {
    if (requestedKeys.length === 0) return tokens.some(isBytes) ? undefined : []
    for (const [index, token] of tokens.entries()) {
      const key = requestedKeys[index]
      if (isBytes(token) && key !== undefined) entries.push({ key, value: parseBytesLiteral(token) })
    }
    return entries
  }
  for (let index = 0; index + 2 < tokens.length; index += 3) {
    const key = tokens[index]
    const value = tokens[index + 2]
    if (isBytes(key) && isBytes(value)) entries.push({ key: parseBytesLiteral(key), value: parseBytesLiteral(value) })
  }
  return entries
}
