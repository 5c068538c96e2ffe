// Turns the versions in a store's folder into rows. The versions of a key lie together, newest first. So a key whose
// first versions may have been in a damaged block has no row here, even if older versions can still be read.
//
// A transactional row is its newest commit. A lock counts, too, if the folders show that its transaction has committed.

import { compareBytes, keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import {
  decodeValue,
  decodeVersionKey,
  encodeRange,
  isSameUserKey,
  isTombstoneOrExpiring,
  keyAfterVersions,
  TIMESTAMP_BYTES,
  versionKeyAt,
  visibleValue,
} from '#database/engine/mvcc/version-codec'
import { isPutOrDelete } from '#database/engine/transactions/isolation'
import { decodeLock, decodeWrite, MAX_TS, transactionFamilies } from '#database/engine/transactions/transaction-records'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { rangeContains, rangesOverlap, type KeyBounds, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import { DELETED } from '#database/raw-engines/native-files/merge-runs'
import type { FileDamage } from '#database/raw-engines/native-files/stored-database'
import { text } from '#locales/tools/text'
import { Op, type LockInfo } from '#proto/dingodb/store_pb'
import type { MissingRows } from '../inspection/folder-source'
import { isPage, type NodeFolder, type PageOrDamage } from './node-folder'

type KeyDamage = Required<FileDamage>

/** The options of {@link readRows}. */
export interface RowOptions {
  readonly limit: number
  readonly keysOnly: boolean
  /** The wall time that decides which rows have expired. */
  readonly nowMs: number
  /** Whether the folders show that the transaction of a lock has committed. */
  readonly hasCommitted: (lock: LockInfo) => Promise<boolean>
  /** Gets each damage that costs rows, and can throw to end the read. */
  readonly onDamage: (damage: KeyDamage) => Promise<void>
}

const MAX_PAGE_BYTES = 512 * 1024

/** Reads one column family pair by pair. `current` needs no `await` within a page, which is most of the time. */
class Cursor {
  /** The damage that the cursor has passed last. */
  lastDamage: KeyDamage | undefined
  readonly #items: AsyncGenerator<PageOrDamage>
  readonly #onDamage: RowOptions['onDamage'] | undefined
  #page: readonly KeyValue[] = []
  #position = 0

  constructor(items: AsyncGenerator<PageOrDamage>, onDamage?: RowOptions['onDamage']) {
    this.#items = items
    this.#onDamage = onDamage
  }

  get current(): KeyValue | undefined {
    return this.#page[this.#position]
  }

  advance(): void {
    this.#position += 1
  }

  /** Reads the next page, and returns its first pair. At the end, it returns undefined. */
  async fill(): Promise<KeyValue | undefined> {
    for (let item = await this.#items.next(); item.done !== true; item = await this.#items.next()) {
      if (isPage(item.value)) {
        this.#page = item.value
        this.#position = 0
        return this.current
      }
      this.lastDamage = item.value
      await this.#onDamage?.(item.value)
    }
    return undefined
  }

  /** Whether the last damage may have had newer versions of a stored key. */
  hidesNewer(storedKey: Uint8Array): boolean {
    const end = this.lastDamage?.lost.range.end
    return end !== undefined && compareBytes(storedKey.subarray(0, -TIMESTAMP_BYTES), end) < 0
  }
}

/**
 * Reads a page of the rows in a range of one region.
 * @returns the rows, and whether the page has ended before the range
 * @throws the errors of `NodeFolder` and of `onDamage`
 */
export async function readRows(
  folder: NodeFolder,
  range: KeyRange,
  options: RowOptions,
): Promise<{ readonly rows: ExpiringPair[]; readonly hasMore: boolean }> {
  const rows: ExpiringPair[] = []
  let bytes = 0
  const add = (row: ExpiringPair) => {
    rows.push(options.keysOnly ? { ...row, value: noBytes } : row)
    bytes += row.key.length + row.value.length
    return rows.length < options.limit && bytes < MAX_PAGE_BYTES
  }
  const visit = isTransactionalKey(range.start) ? visitTransactionalRows : visitRawRows
  return { hasMore: !(await visit(folder, encodeRange(range), options, add)), rows }
}

/** Visits rows until `add` returns false. Returns whether it has reached the end of the range. */
type Visitor = (
  folder: NodeFolder,
  storedRange: KeyRange,
  options: RowOptions,
  add: (row: ExpiringPair) => boolean,
) => Promise<boolean>

/** Describes a stored pair that cannot be decoded, or whose value is missing, as the damage of that one key. */
function damagedPair(
  { directory: { path } }: NodeFolder,
  family: string,
  key: Uint8Array,
  thrown?: unknown,
): KeyDamage {
  if (thrown !== undefined && !SandboxError.is(thrown, 'ENGINE_CORRUPTION')) throw thrown
  const range =
    key.length > TIMESTAMP_BYTES
      ? { start: versionKeyAt(key, MAX_TS), end: keyAfterVersions(key) }
      : { start: key, end: keyAfter(key) }
  return { kind: 'keys', path, reason: text('folders.damagedRow', { path }), lost: { family, range } }
}

const visitRawRows: Visitor = async (folder, storedRange, { nowMs, onDamage }, add) => {
  const versions = new Cursor(folder.scan(defaultColumnFamily, storedRange), onDamage)
  let previousKey: Uint8Array = noBytes
  for (let pair = await versions.fill(); pair !== undefined; pair = versions.current ?? (await versions.fill())) {
    versions.advance()
    const { key, value: stored } = pair
    if (isSameUserKey(key, previousKey)) continue
    previousKey = key
    if (versions.hidesNewer(key)) continue
    let row: ExpiringPair | undefined
    try {
      const value = visibleValue(stored, nowMs)
      row = value && { key: decodeVersionKey(key), value }
      if (row && isTombstoneOrExpiring(stored)) row = { ...row, expiresAtMs: decodeValue(stored).expiresAtMs }
    } catch (thrown) {
      await onDamage(damagedPair(folder, defaultColumnFamily, key, thrown))
    }
    if (row !== undefined && !add(row)) return false
  }
  return true
}

const visitTransactionalRows: Visitor = async (folder, storedRange, { keysOnly, hasCommitted, onDamage }, add) => {
  const { lock: lockFamily, write: writeFamily, data: dataFamily } = transactionFamilies
  // Each commit leaves a deleted lock. Without them, every page would search the rest of the range for its next lock.
  const locks = new Cursor(folder.scan(lockFamily, storedRange, { withDeleted: true }), onDamage)
  const writes = new Cursor(folder.scan(writeFamily, storedRange, { withDeleted: true }), onDamage)
  // A damaged block of long values costs no row if it has only old ones.
  let values: Cursor | undefined
  const readLongValue = async (key: Uint8Array) => {
    values ??= new Cursor(folder.scan(dataFamily, { start: key, end: storedRange.end }))
    let pair = values.current ?? (await values.fill())
    for (; pair !== undefined && compareBytes(pair.key, key) < 0; pair = values.current ?? (await values.fill()))
      values.advance()
    if (pair !== undefined && compareBytes(pair.key, key) === 0) return pair.value
    await onDamage((await damageAt(folder, dataFamily, key)) ?? damagedPair(folder, dataFamily, key))
    return undefined
  }
  let lock = await locks.fill()
  let write = await writes.fill()
  for (let first = earlierOf(lock, write); first !== undefined; first = earlierOf(lock, write)) {
    const { key } = first
    const lockOfKey = first === lock && lock.value !== DELETED ? lock : undefined
    if (first === lock) {
      locks.advance()
      lock = locks.current ?? (await locks.fill())
    }
    let row: ExpiringPair | undefined
    // The commits that can be read before any damage, newest first.
    const commits: Uint8Array[] = []
    for (; write !== undefined && isSameUserKey(write.key, key); write = writes.current ?? (await writes.fill())) {
      if (write.value !== DELETED && !writes.hidesNewer(key)) commits.push(write.value)
      writes.advance()
    }
    try {
      const newest = (lockOfKey && (await committedWriteOf(lockOfKey.value, hasCommitted))) ?? newestWriteOf(commits)
      if (newest?.op !== Op.Put) continue
      const isLong = newest.shortValue.length === 0 && !keysOnly
      const value = isLong ? await readLongValue(versionKeyAt(key, newest.startTs)) : newest.shortValue
      row = value && { key: decodeVersionKey(key), value }
    } catch (thrown) {
      await onDamage(damagedPair(folder, writeFamily, key, thrown))
    }
    if (row !== undefined && !add(row)) return false
  }
  return true
}

/** A lock has the greatest timestamp, so it comes before the commits of its key. */
const earlierOf = (lock: KeyValue | undefined, write: KeyValue | undefined): KeyValue | undefined =>
  lock !== undefined && (write === undefined || compareBytes(lock.key, write.key) <= 0) ? lock : write

function newestWriteOf(commits: readonly Uint8Array[]) {
  for (const stored of commits) {
    const write = decodeWrite(stored)
    if (isPutOrDelete(write)) return write
  }
  return undefined
}

/** Returns the write of a lock, if its transaction has committed. */
async function committedWriteOf(stored: Uint8Array, hasCommitted: RowOptions['hasCommitted']) {
  const lock = decodeLock(stored)
  const { lockType: op, lockTs: startTs, shortValue } = lock
  return (op === Op.Put || op === Op.Delete) && (await hasCommitted(lock)) ? { op, startTs, shortValue } : undefined
}

async function damageAt(folder: NodeFolder, family: string, key: Uint8Array): Promise<KeyDamage | undefined> {
  for await (const item of folder.scan(family, { start: key, end: keyAfter(key) })) if (!isPage(item)) return item
  return undefined
}

/** Returns all stored pairs of a family in a range of user keys. @throws the errors of `NodeFolder` and of `onDamage` */
export async function* storedPairs(
  folder: NodeFolder,
  family: string,
  range: KeyRange,
  onDamage: RowOptions['onDamage'],
): AsyncGenerator<KeyValue> {
  for await (const item of folder.scan(family, encodeRange(range))) {
    if (isPage(item)) yield* item
    else await onDamage(item)
  }
}

/** Whether a damage is in the rows of a range of user keys. */
export function affectsRows({ lost }: FileDamage, range: KeyRange): boolean {
  const families = isTransactionalKey(range.start) ? Object.values(transactionFamilies) : [defaultColumnFamily]
  return families.some((family) => family === lost?.family && rangesOverlap(lost.range, encodeRange(range)))
}

/**
 * Finds the keys of a region that a damage covers. The index of a table has shortened keys, which name no row, so this
 * looks for the nearest readable row on each side.
 */
export async function missingRowsOf(
  folder: NodeFolder,
  { lost, reason }: KeyDamage,
  region: { readonly id: number; readonly range: KeyRange },
): Promise<MissingRows> {
  const { family, range } = lost
  const stored = encodeRange(region.range)
  const findKey = async (bounds: KeyBounds, isReverse: boolean, isWhole: (pair: KeyValue) => boolean) => {
    for await (const item of folder.scan(family, bounds, { isReverse }))
      for (const pair of isPage(item) ? item : []) {
        try {
          if (isWhole(pair) && rangeContains(stored, pair.key)) return decodeVersionKey(pair.key)
        } catch {
          // A pair that cannot be decoded is no row either.
        }
      }
    return undefined
  }
  // A row that was read before the damage needs none of its older versions. A long value may be that of any version.
  const hasItsRow = ({ key, value }: KeyValue) =>
    family === transactionFamilies.data
      ? compareBytes(keyAfterVersions(key), range.start) <= 0
      : family !== transactionFamilies.write || isPutOrDelete(decodeWrite(value))
  const previousKey = await findKey({ start: stored.start, end: range.start }, true, hasItsRow)
  const isAfter = ({ key }: KeyValue) => compareBytes(key.subarray(0, -TIMESTAMP_BYTES), range.end) >= 0
  const nextKey = await findKey({ start: range.end, end: stored.end }, false, isAfter)
  const start = previousKey === undefined ? region.range.start : keyAfter(previousKey)
  return { regionId: region.id, range: { start, end: nextKey ?? region.range.end }, previousKey, nextKey, reason }
}
