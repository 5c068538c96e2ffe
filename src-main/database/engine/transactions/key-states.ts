import { noBytes } from '#base/bytes/bytes'
import { BytesMap } from '#base/bytes/bytes-map'
import { assert } from '#base/errors/assert'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import type { RawReader } from '#database/raw-engines/raw-engine'
import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { Op, type LockInfo, type WriteInfo } from '#proto/dingodb/store_pb'
import type { RecordKey } from '#proto/sandbox/transaction_pb'
import { toMapKey } from '../mvcc/newest-timestamp-cache'
import { encodeRange, encodeVersionKey } from '../mvcc/version-codec'
import { isPutOrDelete } from './isolation'
import { readCommits, type CommitRecord, type CommitQuery } from './read-commits'
import { decodeLock, encodeLock, encodeWrite, lockKey, transactionFamilies } from './transaction-records'

const { data: DATA, lock: LOCK, write: WRITE } = transactionFamilies
const NO_RECORDS: readonly CommitRecord[] = []

/** The longest value that is stored inline, as in DingoDB. Longer values have an entry of their own. */
export const MAX_SHORT_VALUE_BYTES = 256

/** A key whose state a request needs, and how much of that state. */
export interface KeyToLoad {
  readonly key: Uint8Array
  readonly startTs: bigint
  /** Whether the key's current value is needed. */
  readonly withValue?: boolean | undefined
  /** Whether the transaction's own lock, if the key has it, is enough to decide. */
  readonly ownLockDecides?: boolean | undefined
}

/** The lock and the recent commit records of one key. */
export interface KeyState {
  readonly key: Uint8Array
  readonly lock: LockInfo | undefined
  /**
   * The records since the transaction began and the last commit before it, newest first. They are not loaded if the
   * transaction's own lock decides.
   */
  readonly records: readonly CommitRecord[]
}

interface StoredState extends KeyState {
  asked: KeyToLoad
  lock: LockInfo | undefined
  records: readonly CommitRecord[]
  /** The long values that a request may need, by start_ts. */
  values?: Map<bigint, Uint8Array>
}

/**
 * An in-memory view of the keys that a batch of requests touches. Each request sees the changes of earlier ones, and
 * every change is also added to a write batch.
 */
export class KeyStates {
  readonly #states: BytesMap<StoredState>
  readonly #batch: RawWriteBatch

  private constructor(states: BytesMap<StoredState>, batch: RawWriteBatch) {
    this.#states = states
    this.#batch = batch
  }

  /**
   * Loads the locks and commit records of the given keys.
   * @param keysToLoad all keys that the requests will use; duplicates are allowed
   * @param isNewKey returns true for a key that is known to have no lock and no records
   * @throws SandboxError ENGINE_CORRUPTION, and the errors of the engine
   */
  static async open(
    reader: RawReader,
    keysToLoad: readonly KeyToLoad[],
    batch: RawWriteBatch,
    isNewKey: (key: Uint8Array) => boolean = () => false,
  ): Promise<KeyStates> {
    const states = new BytesMap<StoredState>()
    const keysToRead: StoredState[] = []
    for (const asked of keysToLoad) {
      const state = { key: asked.key, asked, lock: undefined, records: NO_RECORDS }
      const known = states.setIfAbsent(asked.key, state)
      if (known !== state) known.asked = mergeKeysToLoad(known.asked, asked)
      else if (!isNewKey(asked.key)) keysToRead.push(state)
    }
    const lockKeys = keysToRead.map(({ key }) => lockKey(key))
    const storedLocks = lockKeys.length === 0 ? [] : await reader.getMany(lockKeys, { columnFamily: LOCK })
    const commitQueries = new Map<string, CommitQuery>()
    for (const [position, state] of keysToRead.entries()) {
      const { key, startTs, ownLockDecides } = state.asked
      const lock = storedLocks[position]
      state.lock = lock && decodeLock(lock)
      if (ownLockDecides === true && state.lock?.lockTs === startTs) continue
      commitQueries.set(toMapKey(key), { key, isLast: isCommitBefore(startTs) })
    }
    const commits = await readCommits(reader, commitQueries)
    for (const state of keysToRead) state.records = commits.get(toMapKey(state.key)) ?? NO_RECORDS
    await readLongValues(
      reader,
      keysToRead.filter(({ asked }) => asked.withValue === true),
    )
    return new KeyStates(states, batch)
  }

  /** Returns the state of a key, which must have been passed to {@link open}. */
  get(key: Uint8Array): KeyState {
    return this.#requireState(key)
  }

  /** Returns the locks of those keys that have one, in the order of the keys. */
  locksOf(keys: readonly Uint8Array[]): readonly LockInfo[] {
    return keys.flatMap((key) => this.#requireState(key).lock ?? [])
  }

  /** Returns the newest committed value of a key that was loaded `withValue`. */
  valueOf(key: Uint8Array): Uint8Array | undefined {
    const state = this.#requireState(key)
    return committedValue(state, newestCommit(state.records)?.info)
  }

  /** Adds a lock, or replaces the transaction's own one. `value` is the new value if the lock is for a put. */
  lock(lock: LockInfo, value?: Uint8Array): void {
    const { key, lockTs } = lock
    const state = this.#requireState(key)
    assert(
      state.lock === undefined || state.lock.lockTs === lockTs,
      'a lock never replaces that of another transaction',
    )
    const isShort = value !== undefined && value.length <= MAX_SHORT_VALUE_BYTES
    const storedLock = isShort ? { ...lock, shortValue: value } : lock
    if (value !== undefined && !isShort) this.putValue(key, lockTs, value)
    state.lock = storedLock
    this.#batch.put(lockKey(key), encodeLock(storedLock), LOCK)
  }

  unlock(key: Uint8Array): void {
    this.#requireState(key).lock = undefined
    this.#batch.delete(lockKey(key), LOCK)
  }

  /** Makes the locked value visible, and removes the lock. */
  commit(lock: LockInfo, commitTs: bigint): void {
    const { key, lockTs: startTs, lockType: op, shortValue } = lock
    assert(op !== Op.Lock, 'only a prewritten lock is committed')
    this.putRecord(key, commitTs, writeInfoOf(startTs, op, shortValue))
    this.unlock(key)
  }

  /** Removes the transaction's lock and value, and writes a rollback record to block its later prewrite or commit. */
  rollBack(key: Uint8Array, startTs: bigint): void {
    const { lock, records } = this.#requireState(key)
    if (lock?.lockTs === startTs) {
      if (lock.lockType === Op.Put && lock.shortValue.length === 0) {
        this.#batch.delete(encodeVersionKey(key, startTs), DATA)
      }
      this.unlock(key)
    }
    // Another transaction may have committed at this timestamp, and DingoDB overwrites that commit. We keep it: a late
    // prewrite conflicts with it, too.
    if (records.some(({ commitTs }) => commitTs === startTs)) return
    this.putRecord(key, startTs, writeInfoOf(startTs, Op.Rollback))
  }

  /** Writes a commit or rollback record to the column family `write`. */
  putRecord(key: Uint8Array, commitTs: bigint, info: WriteInfo): void {
    const state = this.#requireState(key)
    const otherRecords = state.records.filter((record) => record.commitTs !== commitTs)
    const position = otherRecords.findIndex((record) => record.commitTs < commitTs)
    state.records = otherRecords.toSpliced(position < 0 ? otherRecords.length : position, 0, { commitTs, info })
    this.#batch.put(encodeVersionKey(key, commitTs), encodeWrite(info), WRITE)
  }

  /** Writes a value that is too long to be inline to the column family `data`. */
  putValue(key: Uint8Array, startTs: bigint, value: Uint8Array): void {
    cacheLongValue(this.#requireState(key), startTs, value)
    this.#batch.put(encodeVersionKey(key, startTs), value, DATA)
  }

  /** Deletes the records and locks of all transactions in a range. */
  deleteRange(range: KeyRange): void {
    for (const state of this.#states.values()) {
      if (!rangeContains(range, state.key)) continue
      state.lock = undefined
      state.records = []
    }
    for (const family of Object.values(transactionFamilies)) this.#batch.deleteRange(encodeRange(range), family)
  }

  /** Removes a record that no read and no request needs. */
  removeRecord({ key, commitTs, valueStartTs }: RecordKey): void {
    const state = this.#states.get(key)
    if (state !== undefined) state.records = state.records.filter((record) => record.commitTs !== commitTs)
    this.#batch.delete(encodeVersionKey(key, commitTs), WRITE)
    if (valueStartTs > 0n) this.#batch.delete(encodeVersionKey(key, valueStartTs), DATA)
  }

  #requireState(key: Uint8Array): StoredState {
    const state = this.#states.get(key)
    assert(state !== undefined, 'a request changes only keys that it has named')
    return state
  }
}

/** Creates a commit or rollback record. Each replica does that for each key, and `create` takes several times as long. */
export const writeInfoOf = (startTs: bigint, op: Op, shortValue: Uint8Array = noBytes): WriteInfo => ({
  $typeName: 'dingodb.pb.store.WriteInfo',
  startTs,
  op,
  shortValue,
})

function mergeKeysToLoad(one: KeyToLoad, other: KeyToLoad): KeyToLoad {
  return {
    key: one.key,
    startTs: one.startTs < other.startTs ? one.startTs : other.startTs,
    withValue: one.withValue === true || other.withValue === true,
    ownLockDecides: one.startTs === other.startTs && one.ownLockDecides === true && other.ownLockDecides === true,
  }
}

const isCommitBefore =
  (startTs: bigint) =>
  ({ commitTs, info }: CommitRecord): boolean =>
    commitTs < startTs && isPutOrDelete(info)

function cacheLongValue(state: StoredState, startTs: bigint, value: Uint8Array): void {
  state.values ??= new Map()
  state.values.set(startTs, value)
}

function committedValue({ values }: StoredState, info: WriteInfo | undefined): Uint8Array | undefined {
  if (info?.op !== Op.Put) return undefined
  return info.shortValue.length > 0 ? info.shortValue : values?.get(info.startTs)
}

/** Loads the long values of the newest commits, and of the locks, which a request of the batch may commit. */
async function readLongValues(reader: RawReader, states: readonly StoredState[]): Promise<void> {
  const valuesToRead: Array<{ readonly state: StoredState; readonly startTs: bigint }> = []
  for (const state of states) {
    const newest = newestCommit(state.records)?.info
    if (newest?.op === Op.Put && newest.shortValue.length === 0) valuesToRead.push({ state, startTs: newest.startTs })
    const { lock } = state
    if (lock?.lockType === Op.Put && lock.shortValue.length === 0) valuesToRead.push({ state, startTs: lock.lockTs })
  }
  if (valuesToRead.length === 0) return
  const keys = valuesToRead.map(({ state, startTs }) => encodeVersionKey(state.key, startTs))
  const storedValues = await reader.getMany(keys, { columnFamily: DATA })
  for (const [position, { state, startTs }] of valuesToRead.entries()) {
    const value = storedValues[position]
    if (value !== undefined) cacheLongValue(state, startTs, value)
  }
}

/** Returns the newest put or delete among the records, or undefined if the key was never written. */
export const newestCommit = (records: readonly CommitRecord[]): CommitRecord | undefined =>
  records.find(({ info }) => isPutOrDelete(info))
