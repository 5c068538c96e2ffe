// The operations with which an Engine is tested, and their text (docs/reference/file-formats.md). Faults and
// concurrency are lines like any other, so one interpreter serves all runs, shrinking and replays.

import {
  FileTotals,
  linesAfterHeader,
  LineTokens,
  OPERATIONS_HEADER,
  unexpectedToken,
} from '#database/raw-engines/operations/line-tokens'
import { bytesLiteral, formatRange } from '#database/raw-engines/operations/operation-text'
import {
  burstKinds,
  eventKinds,
  regionNames,
  requestKinds,
  type RegionName,
  type RequestKind,
} from '../common/upper-words'

/** Bytes as a string with one character for each, which sorts like them and can be the key of a Map. */
export type ByteString = string

export const toBytes = (bytes: ByteString): Uint8Array => new Uint8Array(Buffer.from(bytes, 'latin1'))
export const toByteString = (bytes: Uint8Array): ByteString =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')

/** One key of a request. The fields that its kind does not use are empty. */
export interface RequestEntry {
  readonly key: ByteString
  /** The value that a compare-and-set expects. */
  readonly expected: ByteString
  readonly value: ByteString
}

/** A call of the engine for one region. */
export interface UpperRequest {
  readonly kind: RequestKind
  readonly region: RegionName
  readonly entries: readonly RequestEntry[]
  /** The bounds of a scan, a count or a deleted range. A missing one is that of the region. */
  readonly start?: ByteString | undefined
  readonly end?: ByteString | undefined
  /** The seconds after which the written values expire. */
  readonly ttl?: number | undefined
  /** The timestamp of a read, or the safe point of a collection: that of the last write, or this many writes earlier. */
  readonly ago?: number | undefined
  /** The number of rows that a scan fetches at once. */
  readonly page?: number | undefined
  /** The bytes that a scan fetches or a count measures at once. */
  readonly bytes?: number | undefined
  /** The number of rows after which a scan is closed. */
  readonly limit?: number | undefined
  /** The number of pages after which a scan waits for `resume`, while the next operations run. */
  readonly pause?: number | undefined
  /** Whether a scan finds its rows among the stored `versions`. */
  readonly versions?: boolean | undefined
  readonly atomic?: boolean | undefined
  /** Whether a get calls `kvGet` for each key, instead of `kvBatchGet`. */
  readonly each?: boolean | undefined
  readonly 'keys-only'?: boolean | undefined
  /** Whether the next line begins without waiting for the answer. */
  readonly '&'?: boolean | undefined
}

/** Something that happens to the store between requests. */
export type UpperEvent =
  | { readonly kind: 'reopen' | 'power-loss' | 'disk-full' }
  | { readonly kind: 'wait'; readonly seconds: number }
  | { readonly kind: 'recreate' | 'resume'; readonly region: RegionName }
  | UpperBurst

/** Many requests that all begin at once, for different keys. */
export interface UpperBurst {
  readonly kind: 'burst'
  readonly region: RegionName
  readonly count: number
  readonly of: (typeof burstKinds)[number]
}

export type UpperOperation = UpperRequest | UpperEvent

/** Operations to run on a store with empty regions. */
export interface UpperList {
  readonly operations: readonly UpperOperation[]
}

export const isRequest = (operation: UpperOperation): operation is UpperRequest => 'entries' in operation
export const isRead = ({ kind }: UpperRequest): boolean => kind === 'get' || kind === 'scan' || kind === 'count'

/** The most requests that `&` joins. The test tries all their orders. */
export const MAX_CONCURRENT_REQUESTS = 6

/** The most requests of a burst. */
const MAX_BURST_REQUESTS = 4_096

/** Whether a request takes effect at one moment, which does not depend on the writes that run with it. */
export const canOverlap = (operation: UpperOperation | undefined): operation is UpperRequest =>
  operation !== undefined &&
  isRequest(operation) &&
  operation.region !== 'txn-region' &&
  operation.kind !== 'count' &&
  operation.each !== true &&
  operation.versions !== true &&
  operation.pause === undefined &&
  operation.ago === undefined

const numberOptions = ['ttl', 'ago', 'page', 'bytes', 'limit', 'pause'] as const
type Option = (typeof numberOptions)[number] | 'atomic' | 'each' | 'versions' | 'keys-only' | '&'

/** The fields of each entry, or `range`, and the options of each kind of request, in the order of its line. */
export const requestSyntax: Readonly<
  Record<
    RequestKind,
    { readonly fields: ReadonlyArray<keyof RequestEntry> | 'range'; readonly options: readonly Option[] }
  >
> = {
  put: { fields: ['key', 'value'], options: ['ttl', '&'] },
  'put-if-absent': { fields: ['key', 'value'], options: ['atomic', 'ttl', '&'] },
  'compare-and-set': { fields: ['key', 'expected', 'value'], options: ['atomic', 'ttl', '&'] },
  delete: { fields: ['key'], options: ['&'] },
  'delete-range': { fields: 'range', options: ['&'] },
  get: { fields: ['key'], options: ['each', 'ago', '&'] },
  scan: { fields: 'range', options: ['page', 'bytes', 'limit', 'versions', 'keys-only', 'ago', 'pause', '&'] },
  count: { fields: 'range', options: ['bytes'] },
  collect: { fields: [], options: ['ago', '&'] },
}

/** The requests that the transactional region takes. They have no options there. */
const transactionalKinds: readonly RequestKind[] = ['put', 'delete', 'get', 'scan']

/** Formats an operation as one line. */
export function formatUpperOperation(operation: UpperOperation): string {
  if (operation.kind === 'wait') return `wait ${operation.seconds}`
  if (operation.kind === 'recreate' || operation.kind === 'resume') return `${operation.kind} ${operation.region}`
  if (operation.kind === 'burst') return `burst ${operation.region} ${operation.count} ${operation.of}`
  if (!isRequest(operation)) return operation.kind
  const { kind, region, entries, start, end } = operation
  const { fields, options } = requestSyntax[kind]
  const bound = (key: ByteString | undefined) => (key === undefined ? undefined : toBytes(key))
  const operands =
    fields === 'range'
      ? [formatRange({ start: bound(start), end: bound(end) })]
      : entries.flatMap((entry) => fields.map((field) => bytesLiteral(toBytes(entry[field]))))
  const optionWords = options.map((option) => {
    const value = operation[option]
    if (typeof value === 'number') return `${option} ${value}`
    return value === true ? option : ''
  })
  return [kind, region, ...operands, ...optionWords].filter((word) => word !== '').join(' ')
}

/** Formats a list as a file. `wrongAt` is the index of the operation to mark as wrong. */
export function formatUpperList({ operations }: UpperList, comments: readonly string[] = [], wrongAt?: number): string {
  const lines = operations.map(
    (each, index) => `${formatUpperOperation(each)}${index === wrongAt ? '  # wrong answer' : ''}`,
  )
  return [OPERATIONS_HEADER, ...comments.map((line) => `# ${line}`), ...lines, ''].join('\n')
}

/**
 * Parses a file with operations for an Engine.
 * @throws SandboxError RUN_FILE_INVALID with the line in its details
 */
export function parseUpperList(source: string): UpperList {
  const totals = new FileTotals(source.length)
  const operations: UpperOperation[] = []
  for (const [index, line] of linesAfterHeader(source).entries()) {
    const tokens = new LineTokens(line, index + 2, totals)
    if (tokens.peek() === undefined) continue
    operations.push(parseOperation(tokens))
    tokens.requireEnd()
  }
  return { operations }
}

function parseOperation(tokens: LineTokens): UpperOperation {
  const kind = parseWord(tokens, [...requestKinds, ...eventKinds])
  if (kind === 'wait') return { kind, seconds: tokens.parseNumber() }
  if (kind === 'reopen' || kind === 'power-loss' || kind === 'disk-full') return { kind }
  const region = parseWord(tokens, regionNames)
  if (kind === 'recreate') return { kind, region }
  if (region === 'txn-region' && !transactionalKinds.some((each) => each === kind)) {
    throw tokens.syntaxError(unexpectedToken(kind, transactionalKinds.join(', ')))
  }
  if (kind === 'resume') return { kind, region }
  if (kind === 'burst') {
    const count = tokens.parseNumber()
    if (count >= 1 && count <= MAX_BURST_REQUESTS) return { kind, region, count, of: parseWord(tokens, burstKinds) }
    throw tokens.syntaxError(unexpectedToken(String(count), `1..${MAX_BURST_REQUESTS}`))
  }
  const { fields, options } = requestSyntax[kind]
  let request: UpperRequest =
    fields === 'range'
      ? { kind, region, entries: [], ...parseBounds(tokens) }
      : { kind, region, entries: parseEntries(tokens, fields) }
  for (const option of region === 'txn-region' ? [] : options) {
    const hasNumber = numberOptions.some((each) => each === option)
    if (tokens.accept(option)) request = { ...request, [option]: hasNumber ? tokens.parseNumber() : true }
  }
  for (const option of ['page', 'bytes', 'limit'] as const)
    if (request[option] === 0) throw tokens.syntaxError(unexpectedToken(`${option} 0`, `${option} 1`))
  return request
}

function parseBounds(tokens: LineTokens): Pick<UpperRequest, 'start' | 'end'> {
  const { start, end } = tokens.parseRange()
  if (end !== undefined && Buffer.compare(start ?? toBytes(''), end) >= 0)
    throw tokens.syntaxError(unexpectedToken(formatRange({ start, end }), "'a'..'f'"))
  return { start: start && toByteString(start), end: end && toByteString(end) }
}

function parseEntries(tokens: LineTokens, fields: ReadonlyArray<keyof RequestEntry>): readonly RequestEntry[] {
  const entries: RequestEntry[] = []
  while (fields.length > 0 && (entries.length === 0 || /^(?:'|0x)/.test(tokens.peek() ?? ''))) {
    const entry = { key: '', expected: '', value: '' }
    for (const field of fields) entry[field] = toByteString(field === 'key' ? tokens.parseKey() : tokens.parseBytes())
    entries.push(entry)
  }
  return entries
}

function parseWord<Word extends string>(tokens: LineTokens, words: readonly Word[]): Word {
  const word = words.find((each) => tokens.accept(each))
  if (word !== undefined) return word
  throw tokens.syntaxError(unexpectedToken(tokens.peek() ?? '', words.join(', ')))
}
