import type { KeyValue } from '#base/bytes/bytes'
import type { KeyBounds } from '#database/model/key-range'
import { text } from '#locales/database/text'
import { defaultColumnFamily } from '../column-family'
import type { RawWriteOperation } from '../raw-write-batch'
import { countKeys, type DeleteMany, type PutMany } from './bulk-operations'
import {
  FileTotals,
  linesAfterHeader,
  LineTokens,
  MAX_FILE_CHARACTERS,
  MAX_LINE_KEYS,
  OPERATIONS_HEADER,
  unexpectedToken,
} from './line-tokens'
import type { OperationResult, ReadPoint, EngineOperation, OperationList } from './operation'

// Formats and parses the files of docs/reference/file-formats.md: one operation per line, and expected results after `#`.

export { OPERATIONS_HEADER }

const MIN_REPETITION_LENGTH = 12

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
export const formatRange = ({ start, end }: KeyBounds): string =>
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
  const lines = linesAfterHeader(source)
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
    const expectedResult = /^#\s*expected\s+(.*?)(?:\sgot\s.*)?$/.exec(parser.comment)?.[1]
    if (expectedResult !== undefined)
      expected.set(operations.length, new LineParser(expectedResult, index + 2, columnFamilies, totals).parseResult())
    operations.push(parser.parseOperation(token))
  }
  columnFamilies.delete(defaultColumnFamily)
  return { columnFamilies: [...columnFamilies], operations, expected }
}

/** A recursive-descent parser for one line of an operations file. */
class LineParser extends LineTokens {
  readonly #columnFamilies: Set<string>

  /** Parsing adds the column families that the line uses to `columnFamilies`. */
  constructor(source: string, line: number, columnFamilies: Set<string>, totals: FileTotals) {
    super(source, line, totals)
    this.#columnFamilies = columnFamilies
  }

  parseOperation(token: string): EngineOperation {
    const operation = this.#parseByKeyword(token)
    this.requireEnd()
    return operation
  }

  /** Parses an expected result, and returns it as {@link formatOperationResult} would write it. */
  parseResult(): string {
    const parts: string[] = []
    while (this.peek() !== undefined) {
      if (this.accept('nothing')) parts.push('nothing')
      else {
        const bytes = bytesLiteral(this.parseBytes())
        parts.push(this.accept('=') ? `${bytes}=${bytesLiteral(this.parseBytes())}` : bytes)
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
        const keys = [this.parseKey()]
        while (this.peek() !== undefined) keys.push(this.parseKey())
        return { kind: 'get', at, columnFamily, keys }
      }
      case 'scan': {
        const at = this.#parseReadPoint()
        const columnFamily = this.#parseColumnFamily()
        const range = this.parseRange()
        const reverse = this.accept('reverse')
        const limit = this.accept('limit') ? this.parseNumber() : Infinity
        const scan = { kind: 'scan', at, columnFamily, range, reverse, limit } as const
        return this.accept('compacting') ? { ...scan, compacting: true } : scan
      }
      case 'snapshot':
      case 'release':
        return { kind: token, snapshot: this.parseNumber() }
      case 'reopen':
        return this.accept('adding') ? { kind: token, adding: this.#parseColumnFamily() } : { kind: token }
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
    const step = this.accept('step') ? this.parseNumber() : 1
    const batch = this.accept('batch') ? this.parseNumber() : 1
    const keys = { columnFamily, from, to, step, batch }
    if (step === 0 || batch === 0) throw this.syntaxError(unexpectedToken(`${kind} …`, '0..1000 step 1'))
    if (countKeys(keys) > MAX_LINE_KEYS) throw this.syntaxError(text('syntaxErrors.longLine', { keys: MAX_LINE_KEYS }))
    if (kind === 'delete-many') {
      this.totals.addKeys(this.lineNumber, countKeys(keys), 0)
      return { kind, ...keys }
    }
    const [minBytes, maxBytes] = this.accept('bytes') ? this.#parseNumberRange() : [0, 0]
    const seed = this.accept('seed') ? this.parseNumber() : 0
    if (maxBytes > MAX_FILE_CHARACTERS) throw this.syntaxError(unexpectedToken(String(maxBytes), 'bytes 0..100'))
    this.totals.addKeys(this.lineNumber, countKeys(keys), maxBytes)
    return { kind, ...keys, minBytes, maxBytes, seed }
  }

  #parseBulkSync(): Pick<PutMany, 'sync'> {
    if (!this.accept(';')) return {}
    if (!this.accept('sync')) throw this.syntaxError(unexpectedToken(this.peek() ?? '', 'sync'))
    return { sync: true }
  }

  #parseNumberRange(): readonly [number, number] {
    const first = this.parseNumber()
    if (!this.accept('..')) throw this.syntaxError(unexpectedToken(this.peek() ?? '', '0..1000'))
    const last = this.parseNumber()
    if (last < first) throw this.syntaxError(unexpectedToken(`${first}..${last}`, '0..1000'))
    return [first, last]
  }

  #parseWrite(firstToken: string): EngineOperation {
    const changes: RawWriteOperation[] = []
    let sync = false
    for (let token: string | undefined = firstToken; ; token = this.requireToken('put, delete, delete-range, sync')) {
      if (token === 'sync') sync = true
      else changes.push(this.#parseChange(token))
      if (sync || !this.accept(';')) return { kind: 'write', changes, sync }
    }
  }

  #parseChange(token: string): RawWriteOperation {
    if (token !== 'put' && token !== 'delete' && token !== 'delete-range')
      throw this.syntaxError(unexpectedToken(token, 'put, delete, delete-range, sync, get, scan'))
    const columnFamily = this.#parseColumnFamily()
    if (token === 'put') return { kind: token, columnFamily, key: this.parseKey(), value: this.parseBytes() }
    if (token === 'delete') return { kind: token, columnFamily, key: this.parseKey() }
    return { kind: token, columnFamily, range: this.parseRange() }
  }

  #parseReadPoint(): ReadPoint {
    const token = this.peek()
    if (token?.startsWith('@') !== true) return 'now'
    this.nextToken()
    if (token === '@now') return 'now'
    if (!/^@\d+$/.test(token)) throw this.syntaxError(unexpectedToken(token, '@1'))
    return Number(token.slice(1))
  }

  #parseColumnFamily(): string {
    const name = this.requireToken('default')
    this.#columnFamilies.add(name)
    return name
  }
}
