import type { KeyValue } from '#base/bytes/bytes'
import type { KeyRange } from '../model/key-range'

/** A write that sets keys, whether they exist or not. */
export interface PutDatum {
  readonly kind: 'put'
  readonly entries: readonly KeyValue[]
  /** The wall time at which the values expire, or undefined if they never do. */
  readonly expiresAtMs?: number | undefined
}

interface ConditionalDatum {
  /**
   * The wall time at which existing values are checked for expiry. Default: the time in the write's timestamp, which
   * may be some seconds older.
   */
  readonly decidedAtMs?: number | undefined
}

/** A write that sets missing keys; with `isAtomic`, all or none. The result's `keyStates` says which were set. */
export interface PutIfAbsentDatum extends ConditionalDatum {
  readonly kind: 'put-if-absent'
  readonly entries: readonly KeyValue[]
  readonly isAtomic: boolean
  readonly expiresAtMs?: number | undefined
}

/**
 * A write that sets keys that have the expected value; with `isAtomic`, all or none. An empty expected value also
 * matches a missing key, and an empty new value deletes the key. The result's `keyStates` says which were set.
 */
export interface CompareAndSetDatum extends ConditionalDatum {
  readonly kind: 'compare-and-set'
  readonly entries: readonly KeyValue[]
  readonly expectedValues: readonly Uint8Array[]
  readonly isAtomic: boolean
  readonly expiresAtMs?: number | undefined
}

/** A write that deletes keys. The result's `keyStates` says which existed. */
export interface DeleteBatchDatum extends ConditionalDatum {
  readonly kind: 'delete-batch'
  readonly keys: readonly Uint8Array[]
}

/** A write that deletes all keys in some ranges. */
export interface DeleteRangeDatum {
  readonly kind: 'delete-range'
  readonly ranges: readonly KeyRange[]
}

/**
 * A write of the garbage collector, which removes versions that no read at or after the safe point needs. Earlier reads
 * are then refused.
 */
export interface DeleteVersionsDatum {
  readonly kind: 'delete-versions'
  readonly safePoint: bigint
  /** The encoded keys of the versions, including their timestamps. */
  readonly keys: readonly Uint8Array[]
  /** The longer runs of versions, each of one key. Their bounds are encoded in the same way. */
  readonly ranges: readonly KeyRange[]
}

/** A non-transactional write to a region. */
export type WriteDatum =
  | PutDatum
  | PutIfAbsentDatum
  | CompareAndSetDatum
  | DeleteBatchDatum
  | DeleteRangeDatum
  | DeleteVersionsDatum

/** The outcome of a write that an engine has applied. */
export interface WriteResult {
  /** The timestamp of the written versions. */
  readonly ts: bigint
  /** The outcome for each key of a put-if-absent, compare-and-set or delete-batch; otherwise empty. */
  readonly keyStates: readonly boolean[]
  /** The log entry that carried the write, or undefined for an engine without a log. */
  readonly entry?: { readonly index: number; readonly term: number } | undefined
}

/** The monotonic times at which a write reached each of its steps. */
export interface WriteTimings {
  readonly proposedMs: number
  /** The timing of the entry's commit, if it is known. */
  readonly committedMs?: number | undefined
  /** The time at which the state machine began to apply the write's batch. */
  readonly applyBeganMs: number
  readonly storeWriteMs: number
  readonly appliedMs: number
}
