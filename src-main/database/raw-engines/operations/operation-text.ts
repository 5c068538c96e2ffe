import { MEBIBYTE } from '#base/budget'
import type { KeyValue } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyBounds } from '#database/model/key-range'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { defaultColumnFamily } from '../column-family'
import type { RawWriteOperation } from '../raw-write-batch'
import { countKeys, type DeleteMany, type PutMany } from './bulk-operations'
import type { OperationResult, ReadPoint, EngineOperation, OperationList } from './operation'

// Formats and parses the files of docs/reference/engine-operations.md: one operation per line, and expected results after `#`.

/** The line with which every file of operations begins. It names the format and its version. */
export const OPERATIONS_HEADER = '# dingo-sandbox operations 1'
const MAX_FILE_CHARACTERS = 64 * 1024 * 1024
const MAX_LINE_KEYS = 10_000_000
/** The maximum number of keys in all `put-many` and `delete-many` lines of a file. */
const MAX_FILE_KEYS = 2 * MAX_LINE_KEYS
const MAX_FILE_VALUE_BYTES = 1024 * MEBIBYTE
/**
 * The base limit for the bytes that repetitions such as `'a'*300` expand to. It grows with the file's length, because
 * recordings shorten every value in this way.
 */
const MAX_REPEATED_BYTES = 128 * MEBIBYTE
const REPEATED_BYTES_PER_CHARACTER = 16
const MIN_REPETITION_LENGTH = 12
/** Examples of byte literals, which error messages quote. */
const BYTES_EXAMPLES = "'text', 0x00ff, 'a'*300"

/**
 * Formats a list of operations as a file.
 * @param comments the comment lines at the top, without `#`
 * @param wrongAt the index of an operation to mark as wrongly answered
 */
export function formatOperations(
  { columnFamilies, operations, expected }: OperationList,
  comments: readonly string[] = [],
  wrongAt?: number,
): string {
  const familyLines = columnFamilies.length === 0 ? [] : [`column-families ${columnFamilies.join(' ')}`]
  const lines = operations.map((operation, index) => {
    const answer = expected?.get(index)
    const comment = answer !== undefined ? `  # expected ${answer}` : index === wrongAt ? '  # wrong answer' : ''
    return `${formatOperation(operation)}${comment}`
  })
  return [OPERATIONS_HEADER, ...comments.map((line) => `# ${line}`), ...familyLines, ...lines, ''].join('\n')
}

/** Formats an operation as one line, without a line break. */
export function formatOperation(operation: EngineOperation): string {
  switch (operation.kind) {
    case 'write':
      return `${operation.changes.map(formatChange).join('; ')}${!operation.sync ? '' : operation.changes.length > 0 ? '; sync' : 'sync'}`
    case 'put-many':
    case 'delete-many':
      return `${formatBulkOperation(operation)}${operation.sync === true ? '; sync' : ''}`
    case 'get':
      return `get ${formatReadPoint(operation.at)}${operation.columnFamily} ${operation.keys.map(bytesLiteral).join(' ')}`
    case 'scan': {
      const { at, columnFamily, range, reverse, limit, compacting } = operation
      const modifiers = [reverse ? 'reverse' : '', limit === Infinity ? '' : `limit ${limit}`]
      return joinTokens(
        'scan',
        `${formatReadPoint(at)}${columnFamily}`,
        formatRange(range),
        ...modifiers,
        compacting ? 'compacting' : '',
      )
    }
    case 'snapshot':
    case 'release':
      return `${operation.kind} ${operation.snapshot}`
    case 'reopen':
      return operation.adding === undefined ? 'reopen' : `reopen adding ${operation.adding}`
    case 'flush':
    case 'compact':
    case 'kill':
      return operation.kind
  }
}

const joinTokens = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join(' ')
const formatReadPoint = (readPoint: ReadPoint): string => (readPoint === 'now' ? '' : `@${readPoint} `)

function formatBulkOperation(operation: PutMany | DeleteMany): string {
  const { kind, columnFamily, from, to, step, batch } = operation
  const numbers = `${from}..${to}`
  const modifiers = [step === 1 ? '' : `step ${step}`, batch === 1 ? '' : `batch ${batch}`]
  if (kind === 'delete-many') return joinTokens(kind, columnFamily, numbers, ...modifiers)
  const { minBytes, maxBytes, seed } = operation
  const bytes = `bytes ${minBytes}..${maxBytes}`
  return joinTokens(kind, columnFamily, numbers, ...modifiers, bytes, `seed ${seed}`)
}

function formatChange(change: RawWriteOperation): string {
  const { columnFamily } = change
  if (change.kind === 'put') return `put ${columnFamily} ${bytesLiteral(change.key)} ${bytesLiteral(change.value)}`
  if (change.kind === 'delete') return `delete ${columnFamily} ${bytesLiteral(change.key)}`
  return joinTokens('delete-range', columnFamily, formatRange(change.range))
}

/** Formats a range as `'a'..'f'`; a missing bound is open. */
const formatRange = ({ start, end }: KeyBounds): string =>
  start === undefined && end === undefined
    ? ''
    : `${start === undefined ? '' : bytesLiteral(start)}..${end === undefined ? '' : bytesLiteral(end)}`

/** Formats bytes as `'text'` or `0x00ff`, or as `'a'*300` for a repeated byte. */
export function bytesLiteral(bytes: Uint8Array): string {
  const { length } = bytes
  const firstByte = bytes[0] ?? 0
  let isText = true
  let isRepeated = length >= MIN_REPETITION_LENGTH
  // This runs for every key and value that a cluster records, so it is a plain loop that ends early.
  for (let index = 0; index < length && (isText || isRepeated); index += 1) {
    const byte = bytes[index] as number
    if (byte !== firstByte) isRepeated = false
    if (byte < 0x20 || byte > 0x7e || byte === 0x27) isText = false
  }
  if (isRepeated) return `${bytesLiteral(bytes.subarray(0, 1))}*${length}`
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, length)
  return isText ? `'${buffer.toString('latin1')}'` : `0x${buffer.toString('hex')}`
}

/** Formats the result of a read as it appears after `# expected`. */
export function formatOperationResult(result: OperationResult): string {
  if (result === undefined) return ''
  if (result.length === 0) return 'nothing'
  return result
    .map((item) => (isEntry(item) ? `${bytesLiteral(item.key)}=${bytesLiteral(item.value)}` : formatValue(item)))
    .join(' ')
}

const isEntry = (item: Uint8Array | KeyValue | undefined): item is KeyValue => item !== undefined && 'key' in item
const formatValue = (bytes: Uint8Array | undefined): string => (bytes === undefined ? 'nothing' : bytesLiteral(bytes))

/**
 * Parses a list of operations, without executing any.
 *
 * @throws SandboxError RUN_FILE_INVALID with the line in its details
 */
export function parseOperations(source: string): OperationList {
  if (source.length > MAX_FILE_CHARACTERS)
    throw invalidLineError(1, text('syntaxErrors.tooLong', { characters: MAX_FILE_CHARACTERS }))
  const [headerLine = '', ...lines] = source.split(/\r?\n/)
  if (headerLine.trim() !== OPERATIONS_HEADER) throw invalidLineError(1, unexpectedToken(headerLine, OPERATIONS_HEADER))
  // A column family that an operation uses needs no declaration.
  const columnFamilies = new Set<string>()
  const operations: EngineOperation[] = []
  const expected = new Map<number, string>()
  const totals = new FileTotals(source.length)
  for (const [index, line] of lines.entries()) {
    const parser = new LineParser(line, index + 2, columnFamilies, totals)
    const token = parser.nextToken()
    if (token === undefined) continue
    if (token === 'column-families') {
      for (const name of parser.remainingTokens()) columnFamilies.add(name)
      continue
    }
    const expectedResult = /^#\s*expected\s+(.*?)(?:\s+got\s.*)?$/.exec(parser.comment)?.[1]
    if (expectedResult !== undefined)
      expected.set(operations.length, new LineParser(expectedResult, index + 2, columnFamilies, totals).parseResult())
    operations.push(parser.parseOperation(token))
  }
  columnFamilies.delete(defaultColumnFamily)
  return { columnFamilies: [...columnFamilies], operations, expected }
}

const invalidLineError = (line: number, reason: Text): SandboxError =>
  new SandboxError('RUN_FILE_INVALID', text('syntaxErrors.line', { line, reason }), { details: { line } })

const unexpectedToken = (token: string, possible: string): Text =>
  text('syntaxErrors.notValid', { text: token.slice(0, 40), possible })

const tokenPattern = /\s*(?:(#.*)|(;)|((?:'[^']*'|0x[0-9a-f]*)(?:\*\d+)?|\.\.|=|[^\s;'#.=]+(?:\.(?!\.)[^\s;'#.=]*)*))/iy

/** Limits the total amount of data that a file describes, because a short line can expand to gigabytes. */
class FileTotals {
  readonly #maxRepeatedBytes: number
  #repeatedBytes = 0
  #keyCount = 0
  #valueBytes = 0

  constructor(characters: number) {
    this.#maxRepeatedBytes = MAX_REPEATED_BYTES + REPEATED_BYTES_PER_CHARACTER * characters
  }

  addRepeated(line: number, bytes: number): void {
    this.#repeatedBytes += bytes
    if (this.#repeatedBytes <= this.#maxRepeatedBytes) return
    throw invalidLineError(
      line,
      text('syntaxErrors.tooManyRepeated', { size: Math.floor(this.#maxRepeatedBytes / MEBIBYTE) }),
    )
  }

  addKeys(line: number, keys: number, bytesPerKey: number): void {
    this.#keyCount += keys
    this.#valueBytes += keys * bytesPerKey
    if (this.#keyCount <= MAX_FILE_KEYS && this.#valueBytes <= MAX_FILE_VALUE_BYTES) return
    throw invalidLineError(
      line,
      text('syntaxErrors.tooManyKeys', { keys: MAX_FILE_KEYS, size: MAX_FILE_VALUE_BYTES / MEBIBYTE }),
    )
  }
}

/** A recursive-descent parser for one line of an operations file. */
class LineParser {
  /** The line's comment, including its `#`. */
  readonly comment: string
  readonly #tokens: readonly string[]
  readonly #lineNumber: number
  readonly #columnFamilies: Set<string>
  readonly #totals: FileTotals
  #position = 0

  /** Splits a line into tokens. Parsing then adds the column families that the line uses to `columnFamilies`. */
  constructor(source: string, line: number, columnFamilies: Set<string>, totals: FileTotals) {
    this.#totals = totals
    this.#lineNumber = line
    this.#columnFamilies = columnFamilies
    const tokens: string[] = []
    let comment = ''
    tokenPattern.lastIndex = 0
    while (source.slice(tokenPattern.lastIndex).trim() !== '') {
      const at = tokenPattern.lastIndex
      const match = tokenPattern.exec(source)
      if (match === null) throw invalidLineError(line, unexpectedToken(source.slice(at).trim(), BYTES_EXAMPLES))
      if (match[1] !== undefined) {
        comment = match[1]
        break
      }
      tokens.push(match[2] ?? match[3] ?? '')
    }
    this.#tokens = tokens
    this.comment = comment
  }

  nextToken(): string | undefined {
    return this.#tokens[this.#position++]
  }

  remainingTokens(): readonly string[] {
    return this.#tokens.slice(this.#position)
  }

  parseOperation(token: string): EngineOperation {
    const operation = this.#parseByKeyword(token)
    const surplusToken = this.#tokens[this.#position]
    if (surplusToken !== undefined) throw this.#syntaxError(text('syntaxErrors.surplus', { text: surplusToken }))
    return operation
  }

  /** Parses an expected result, and returns it as {@link formatOperationResult} would write it. */
  parseResult(): string {
    const parts: string[] = []
    while (this.#peek() !== undefined) {
      if (this.#accept('nothing')) parts.push('nothing')
      else {
        const bytes = bytesLiteral(this.#parseBytes())
        parts.push(this.#accept('=') ? `${bytes}=${bytesLiteral(this.#parseBytes())}` : bytes)
      }
    }
    return parts.join(' ')
  }

  #parseByKeyword(token: string): EngineOperation {
    switch (token) {
      case 'put-many':
      case 'delete-many':
        return { ...this.#parseBulkOperation(token), ...this.#parseBulkSync() }
      case 'get': {
        const at = this.#parseReadPoint()
        const columnFamily = this.#parseColumnFamily()
        const keys = [this.#parseKey()]
        while (this.#peek() !== undefined) keys.push(this.#parseKey())
        return { kind: 'get', at, columnFamily, keys }
      }
      case 'scan': {
        const at = this.#parseReadPoint()
        const columnFamily = this.#parseColumnFamily()
        const range = this.#parseRange()
        const reverse = this.#accept('reverse')
        const limit = this.#accept('limit') ? this.#parseNumber() : Infinity
        const scan = { kind: 'scan', at, columnFamily, range, reverse, limit } as const
        return this.#accept('compacting') ? { ...scan, compacting: true } : scan
      }
      case 'snapshot':
      case 'release':
        return { kind: token, snapshot: this.#parseNumber() }
      case 'reopen':
        return this.#accept('adding') ? { kind: token, adding: this.#parseColumnFamily() } : { kind: token }
      case 'flush':
      case 'compact':
      case 'kill':
        return { kind: token }
      default:
        return this.#parseWrite(token)
    }
  }

  #parseBulkOperation(kind: 'put-many' | 'delete-many'): PutMany | DeleteMany {
    const columnFamily = this.#parseColumnFamily()
    const [from, to] = this.#parseNumberRange()
    const step = this.#accept('step') ? this.#parseNumber() : 1
    const batch = this.#accept('batch') ? this.#parseNumber() : 1
    const keys = { columnFamily, from, to, step, batch }
    if (step === 0 || batch === 0 || countKeys(keys) > MAX_LINE_KEYS)
      throw this.#syntaxError(unexpectedToken(`${kind} …`, '0..1000 step 1'))
    if (kind === 'delete-many') {
      this.#totals.addKeys(this.#lineNumber, countKeys(keys), 0)
      return { kind, ...keys }
    }
    const [minBytes, maxBytes] = this.#accept('bytes') ? this.#parseNumberRange() : [0, 0]
    const seed = this.#accept('seed') ? this.#parseNumber() : 0
    if (maxBytes > MAX_FILE_CHARACTERS) throw this.#syntaxError(unexpectedToken(String(maxBytes), 'bytes 0..100'))
    this.#totals.addKeys(this.#lineNumber, countKeys(keys), maxBytes)
    return { kind, ...keys, minBytes, maxBytes, seed }
  }

  #parseBulkSync(): Pick<PutMany, 'sync'> {
    if (!this.#accept(';')) return {}
    if (!this.#accept('sync')) throw this.#syntaxError(unexpectedToken(this.#peek() ?? '', 'sync'))
    return { sync: true }
  }

  #parseNumberRange(): readonly [number, number] {
    const first = this.#parseNumber()
    if (!this.#accept('..')) throw this.#syntaxError(unexpectedToken(this.#peek() ?? '', '0..1000'))
    const last = this.#parseNumber()
    if (last < first) throw this.#syntaxError(unexpectedToken(`${first}..${last}`, '0..1000'))
    return [first, last]
  }

  #parseWrite(firstToken: string): EngineOperation {
    const changes: RawWriteOperation[] = []
    let sync = false
    for (let token: string | undefined = firstToken; ; token = this.#requireToken('put, delete, delete-range, sync')) {
      if (token === 'sync') sync = true
      else changes.push(this.#parseChange(token))
      if (sync || !this.#accept(';')) return { kind: 'write', changes, sync }
    }
  }

  #parseChange(token: string): RawWriteOperation {
    if (token !== 'put' && token !== 'delete' && token !== 'delete-range')
      throw this.#syntaxError(unexpectedToken(token, 'put, delete, delete-range, sync, get, scan'))
    const columnFamily = this.#parseColumnFamily()
    if (token === 'put') return { kind: token, columnFamily, key: this.#parseKey(), value: this.#parseBytes() }
    if (token === 'delete') return { kind: token, columnFamily, key: this.#parseKey() }
    return { kind: token, columnFamily, range: this.#parseRange() }
  }

  #parseReadPoint(): ReadPoint {
    const token = this.#peek()
    if (token?.startsWith('@') !== true) return 'now'
    this.#position += 1
    if (token === '@now') return 'now'
    if (!/^@\d+$/.test(token)) throw this.#syntaxError(unexpectedToken(token, '@1'))
    return Number(token.slice(1))
  }

  #parseRange(): KeyBounds {
    const isBytes = (token: string | undefined) => token !== undefined && /^(?:'|0x)/.test(token)
    if (!isBytes(this.#peek()) && this.#peek() !== '..') return {}
    const start = isBytes(this.#peek()) ? this.#parseBytes() : undefined
    if (!this.#accept('..')) throw this.#syntaxError(unexpectedToken(this.#peek() ?? '', "'a'..'f'"))
    return { start, end: isBytes(this.#peek()) ? this.#parseBytes() : undefined }
  }

  #parseColumnFamily(): string {
    const name = this.#requireToken('default')
    this.#columnFamilies.add(name)
    return name
  }

  #parseKey(): Uint8Array {
    const key = this.#parseBytes()
    if (key.length === 0) throw this.#syntaxError(text('requestErrors.emptyKey'))
    return key
  }

  #parseBytes(): Uint8Array {
    const token = this.#requireToken(BYTES_EXAMPLES)
    const match = /^(?:'([^']*)'|(0x[0-9a-f]*))(?:\*(\d+))?$/i.exec(token)
    const unitBytes =
      match === null ? undefined : match[1] === undefined ? hexToBytes(match[2] ?? '') : Buffer.from(match[1], 'latin1')
    const repeatCount = Number(match?.[3] ?? 1)
    if (unitBytes === undefined || Math.max(1, unitBytes.length) * repeatCount > MAX_FILE_CHARACTERS) {
      throw this.#syntaxError(unexpectedToken(token, BYTES_EXAMPLES))
    }
    if (repeatCount > 1) this.#totals.addRepeated(this.#lineNumber, unitBytes.length * repeatCount)
    const bytes = new Uint8Array(unitBytes.length * repeatCount)
    if (bytes.length > 0) Buffer.from(bytes.buffer).fill(unitBytes)
    return bytes
  }

  #parseNumber(): number {
    const token = this.#requireToken('1')
    if (!/^\d{1,9}$/.test(token)) throw this.#syntaxError(unexpectedToken(token, '1'))
    return Number(token)
  }

  #requireToken(possible: string): string {
    const token = this.#tokens[this.#position]
    if (token === undefined || token === ';') throw this.#syntaxError(text('syntaxErrors.endsEarly', { possible }))
    this.#position += 1
    return token
  }

  #accept(token: string): boolean {
    if (this.#peek() !== token) return false
    this.#position += 1
    return true
  }

  #peek(): string | undefined {
    return this.#tokens[this.#position]
  }

  #syntaxError(reason: Text): SandboxError {
    return invalidLineError(this.#lineNumber, reason)
  }
}
