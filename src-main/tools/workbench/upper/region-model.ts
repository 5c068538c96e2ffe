// The model of a correct Engine. It shares no code with the real ones, and its states are immutable, so that the search
// for an order of concurrent requests can go back.

import { bytesLiteral } from '#database/raw-engines/operations/operation-text'
import { isRead, toBytes, type ByteString, type RequestEntry, type UpperRequest } from './upper-operation'

interface ModelRow {
  readonly value: ByteString
  readonly expiresAtMs?: number | undefined
}

/** A row in an answer. The answer to a get has an undefined value for a missing key. */
export interface AnsweredRow {
  readonly key: ByteString
  readonly value: ByteString | undefined
  readonly expiresAtMs?: number | undefined
}

/** The rows of a read, or any other answer as text, such as `yes no` for the keys of a conditional write. */
export type Answer = readonly AnsweredRow[] | string

/** The rows of a region after one write. */
export interface RegionVersion {
  readonly rows: ReadonlyMap<ByteString, ModelRow>
  /** The timestamp of the write, or undefined if there was none, or if it had no answer. */
  readonly ts: bigint | undefined
}

/** The latest versions of a region that can still be read, newest first. */
export type RegionModel = readonly [RegionVersion, ...RegionVersion[]]

export const EMPTY_REGION: RegionModel = [{ rows: new Map(), ts: undefined }]
/** The greatest value of the option `ago`. */
export const MAX_AGO = 4

/** Returns the version that the option `ago` means, or the oldest one that has a timestamp. */
export const versionOf = (model: RegionModel, ago: number | undefined): RegionVersion | undefined =>
  ago === undefined ? undefined : model.slice(0, ago + 1).findLast(({ ts }) => ts !== undefined)

/**
 * Returns the correct answer to a request, and the region after it.
 * @param ts the timestamp that the engine has given a write
 */
export function execute(
  model: RegionModel,
  request: UpperRequest,
  nowMs: number,
  ts?: bigint,
): { readonly answer: Answer; readonly next: RegionModel } {
  const { rows } = versionOf(model, request.ago) ?? model[0]
  const liveRow = (key: ByteString) => {
    const row = rows.get(key)
    return (row?.expiresAtMs ?? Infinity) > nowMs ? row : undefined
  }
  const keysInRange = () => [...rows.keys()].filter((key) => isInRange(request, key)).sort()
  if (isRead(request)) return { answer: read(request, liveRow, keysInRange), next: model }
  if (request.kind === 'collect') return { answer: '', next: [model[0], ...model.slice(1, (request.ago ?? 0) + 1)] }

  const { answer, changed } = decide(request, (key) => liveRow(key)?.value)
  const nextRows = new Map(rows)
  if (request.kind === 'delete-range') {
    // Unlike a delete, this also removes the old versions.
    for (const key of keysInRange()) nextRows.delete(key)
    return { answer, next: [{ rows: nextRows, ts }] }
  }
  if (changed.length === 0) return { answer, next: model }
  for (const { key, value } of changed) {
    if (request.kind === 'delete' || (request.kind === 'compare-and-set' && value === '')) nextRows.delete(key)
    else nextRows.set(key, { value, expiresAtMs: expiryOf(request, nowMs) })
  }
  return { answer, next: [{ rows: nextRows, ts }, ...model.slice(0, MAX_AGO)] }
}

/** Returns when the values of a write expire. That is between two seconds of the test, so that no read is on the border. */
export const expiryOf = ({ ttl }: UpperRequest, nowMs: number): number | undefined =>
  ttl === undefined ? undefined : nowMs + 1000 * ttl - 500

/** Formats the `keyStates` of a write as an answer. */
export const formatKeyStates = (states: readonly boolean[]): string =>
  states.map((state) => (state ? 'yes' : 'no')).join(' ')

/**
 * Formats the answer to a count. The number of bytes depends on an engine's format, so only 0 means something. A count that
 * stops early need not find the last key.
 */
export function formatMeasure(
  request: UpperRequest,
  count: number,
  bounds: readonly [first: ByteString | undefined, last: ByteString | undefined],
  hasBytes: boolean,
): string {
  const [minKey, maxKey] = bounds.map((key) => (key === undefined ? 'nothing' : bytesLiteral(toBytes(key))))
  const last = request.bytes === undefined ? `, maxKey ${maxKey}` : ''
  return `keyCount ${count}, minKey ${minKey}${last}, currentBytes ${hasBytes ? 'above 0' : 0}`
}

/** Returns whether two answers are equal, including the times at which their rows expire. */
export function isSameAnswer(left: Answer, right: Answer): boolean {
  if (typeof left === 'string' || typeof right === 'string') return left === right
  const fields = ['key', 'value', 'expiresAtMs'] as const
  return (
    left.length === right.length && left.every((row, at) => fields.every((field) => row[field] === right[at]?.[field]))
  )
}

const isInRange = ({ start = '', end }: UpperRequest, key: ByteString) =>
  key >= start && (end === undefined || key < end)

function read(
  request: UpperRequest,
  liveRow: (key: ByteString) => ModelRow | undefined,
  keysInRange: () => readonly ByteString[],
): Answer {
  if (request.kind === 'get') return request.entries.map(({ key }) => ({ key, value: liveRow(key)?.value }))
  const rows = keysInRange().flatMap((key) => {
    const row = liveRow(key)
    return row === undefined ? [] : [{ ...row, key, value: request['keys-only'] === true ? '' : row.value }]
  })
  return request.kind === 'count'
    ? formatMeasure(request, rows.length, [rows[0]?.key, rows.at(-1)?.key], rows.length > 0)
    : rows.slice(0, request.limit)
}

/** Decides which entries of a write take effect. All conditions refer to the rows before the write. */
function decide(
  { kind, region, entries, atomic = false }: UpperRequest,
  valueOf: (key: ByteString) => ByteString | undefined,
): { readonly answer: string; readonly changed: readonly RequestEntry[] } {
  if (kind === 'put' && region === 'txn-region' && entries.some(({ value }) => value === ''))
    return { answer: 'EVALUE_EMPTY', changed: [] }
  if (kind === 'put' || region === 'txn-region') return { answer: '', changed: entries }
  const exists = entries.map(({ key }) => valueOf(key) !== undefined)
  if (kind === 'delete') return { answer: formatKeyStates(exists), changed: entries }
  const isMet = entries.map(({ key, expected }, at) =>
    kind === 'put-if-absent' ? !exists[at] : (valueOf(key) ?? '') === expected,
  )
  const firstUnmet = isMet.indexOf(false)
  if (!atomic || firstUnmet < 0)
    return { answer: formatKeyStates(isMet), changed: entries.filter((_, at) => isMet[at]) }
  return { answer: exists[firstUnmet] ? formatKeyStates(entries.map(() => false)) : 'EKEY_NOT_FOUND', changed: [] }
}
