import type { Budget } from '#base/budget'
import { keyAfter, largerKey, noBytes, smallerKey, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { itemsOf, type Pages } from '#base/pages'
import type { CoverageOptions } from '#database/client/client-core'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { readAhead } from '#database/client/read-ahead'
import { TRANSIENT_ERROR_CODES } from '#database/client/regions/region-creations'
import type { PairOptions, ScannedPair } from '#database/client/scanned-pairs'
import { changesRow, readLockedValue, readLockOutcome } from '#database/client/transactions/lock-outcome'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isEmptyRange, type KeyBounds, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey, partitionIdOf } from '#database/model/keys/store-key'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { withPauses } from '../load-pause'
import type { TableNames } from './key-view'
import { redactPage, redactPasswords } from './passwords'

/** The options of {@link scanPages}. */
export interface PairScanOptions extends CoverageOptions, PairOptions {
  /** The snapshot to read from. Without one, each page has the newest rows and may show half a transaction. */
  readonly snapshot?: ClusterSnapshot | undefined
  /**
   * When the next page is requested: `ahead` while the caller works on the one before, or `gentle` after a pause that
   * spares the cluster. By default, it is requested when the caller needs it.
   */
  readonly pace?: 'ahead' | 'gentle' | undefined
  readonly pageSize?: number | undefined
  readonly timeoutMs?: number
  readonly budget?: Budget
  readonly signal?: AbortSignal | undefined
}

/** Reads rows that transactions have written, without side effects. */
export interface TransactionalScans {
  scan(range: KeyRange, options?: PairScanOptions): AsyncIterable<KeyValue>
}

const namespaceRange = (first: string, end: string): KeyRange => ({
  start: Uint8Array.of(first.charCodeAt(0)),
  end: Uint8Array.of(end.charCodeAt(0)),
})

/** The key space, divided into raw and transactional ranges. Transactional keys begin with `t` or `x`. */
const NAMESPACE_RANGES: ReadonlyArray<{ readonly range: KeyBounds; readonly isTransactional: boolean }> = [
  { range: { end: namespaceRange('r', 't').end }, isTransactional: false },
  { range: namespaceRange('t', 'u'), isTransactional: true },
  { range: namespaceRange('u', 'x'), isTransactional: false },
  { range: namespaceRange('x', 'y'), isTransactional: true },
  { range: { start: namespaceRange('x', 'y').end }, isTransactional: false },
]

/** The range that contains the keys of all tables. */
export const WHOLE_KEY_SPACE = namespaceRange('r', 'y')

/**
 * Yields pages of a range's raw and transactional pairs in key order, with passwords hidden.
 * @throws the errors of a scan
 */
export async function* scanPages(
  client: ClusterClient,
  tables: TableNames,
  range: KeyRange,
  { pace, ...options }: PairScanOptions,
): Pages<ScannedPair> {
  const read = (signal: AbortSignal | undefined) => scanAllNamespaces(client, range, { ...options, signal })
  const { signal } = options
  const pages = pace === 'ahead' ? readAhead(client.clock, signal, read) : read(signal)
  for await (const page of pace === 'gentle' ? withPauses(client, pages, signal) : pages) yield redactPage(page, tables)
}

/** Works like {@link scanPages}, but yields the pairs one by one. */
export const scanPairs = (...args: Parameters<typeof scanPages>): AsyncGenerator<ExpiringPair, void, undefined> =>
  itemsOf(scanPages(...args))

/** Yields pages of a range's raw and transactional pairs. It hides no passwords, so use it only for keys. @throws the errors of a scan */
export async function* scanAllNamespaces(
  client: ClusterClient,
  range: KeyRange,
  options: PairScanOptions,
): Pages<ScannedPair> {
  let { limit = Infinity } = options
  for (const { range: namespaceBounds, isTransactional } of NAMESPACE_RANGES) {
    const overlap = {
      start: largerKey(range.start, namespaceBounds.start ?? noBytes),
      end: namespaceBounds.end === undefined ? range.end : smallerKey(range.end, namespaceBounds.end),
    }
    if (limit <= 0 || isEmptyRange(overlap)) continue
    const remaining = { ...options, limit }
    const pages = isTransactional
      ? scanTransactionalRange(client, overlap, remaining)
      : (options.snapshot?.scanRaw(overlap, remaining) ?? client.kv.scanPages(overlap, remaining))
    for await (const page of pages) {
      yield page
      limit -= page.length
    }
  }
}

/** Scans a transactional range. Falls back to a raw scan if the store does not support transactions. */
async function* scanTransactionalRange(
  client: ClusterClient,
  range: KeyRange,
  options: PairScanOptions,
): Pages<ScannedPair> {
  let hasRows = false
  try {
    for await (const page of options.snapshot?.scanRows(range, options) ??
      client.transactionalReads.scanPages(range, options)) {
      hasRows = true
      yield page
    }
  } catch (thrown) {
    // Fall back only before the first row, because a second scan would yield the rows again.
    if (hasRows || errnoOf(thrown) !== Errno.ENOT_SUPPORT) throw thrown
    yield* client.kv.scanPages(range, options)
  }
}

/** Reads a value with its passwords hidden. Returns undefined if there is none. @throws the errors of a scan */
export async function readValue(
  client: ClusterClient,
  tables: TableNames,
  key: Uint8Array,
  options: Pick<PairScanOptions, 'signal'> = {},
): Promise<Uint8Array | undefined> {
  if (!isTransactionalKey(key)) {
    const value = await client.kv.get(key, options)
    return value && redactPasswords({ key, value }, tables).value
  }
  const committedValue = await readCommittedLock(client, key, options)
  if (committedValue !== undefined)
    return committedValue.length === 0 ? undefined : redactPasswords({ key, value: committedValue }, tables).value
  const range = { start: key, end: keyAfter(key) }
  const required = tables.tableOfPartition(partitionIdOf(key) ?? 0) && [range]
  for await (const pair of itemsOf(scanTransactionalRange(client, range, { ...options, required, limit: 1 }))) {
    return redactPasswords(pair, tables).value
  }
  return undefined
}

/** Returns the value in a row's lock if its transaction has committed. It is empty for a deletion. */
async function readCommittedLock(
  { transactionalReads: reads }: ClusterClient,
  key: Uint8Array,
  options: Pick<PairScanOptions, 'signal'>,
): Promise<Uint8Array | undefined> {
  const lock = await reads.lockOf(key, options).catch((thrown: unknown) => {
    // Saved clusters and stores without transactions have no locks.
    if (SandboxError.is(thrown, 'NOT_SAVED') || errnoOf(thrown) === Errno.ENOT_SUPPORT) return undefined
    throw thrown
  })
  if (lock === undefined || !changesRow(lock)) return undefined
  const commitTs = (await readLockOutcome(reads, lock, options)) ?? 0n
  return commitTs > 0n ? readLockedValue(reads, lock, options) : undefined
}

/** Returns the first key that has a value, or else the first key. @throws the errors of a scan */
export async function firstExistingKey(
  client: ClusterClient,
  tables: TableNames,
  keys: readonly Uint8Array[],
  options: Pick<PairScanOptions, 'signal'> = {},
): Promise<Uint8Array> {
  const [firstKey = noBytes] = keys
  if (keys.length < 2) return firstKey
  for (const key of keys) if ((await readValue(client, tables, key, options)) !== undefined) return key
  return firstKey
}

/**
 * Returns the key's expiry as wall time in ms, null if it has none, or undefined if the cluster does not report it.
 * @throws SandboxError RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED, CLIENT_TIMED_OUT
 */
export async function readKeyExpiry(client: ClusterClient, key: Uint8Array): Promise<number | null | undefined> {
  if (isTransactionalKey(key)) return null
  try {
    const [newestVersion] = await client.kv.versions(key, 1)
    return newestVersion && (isValidWallTime(newestVersion.expiresAtMs ?? Infinity) ? newestVersion.expiresAtMs : null)
  } catch (thrown) {
    // After a transient error the caller's write might succeed, and would remove the expiry.
    if (TRANSIENT_ERROR_CODES.has(SandboxError.from(thrown).code)) throw thrown
    // Some stores cannot list versions. Any other problem shows when the value is read or written.
    return undefined
  }
}
