import type { KeyValue } from '#base/bytes/bytes'
import type { ExpiringPair } from '../model/expiring-pair'
import type { KeyRange } from '../model/key-range'

/** One MVCC version of a key. */
export interface StoredVersion extends KeyValue {
  readonly ts: bigint
  readonly kind: 'put' | 'put-with-ttl' | 'delete'
  /** The wall time at which the value expires, or undefined without a TTL. */
  readonly expiresAtMs?: number | undefined
}

/** The rows that a scan of a region returns. */
export interface EngineScanOptions {
  readonly range: KeyRange
  /** The timestamp to read at, or undefined for the newest versions. */
  readonly ts?: bigint | undefined
  /** The wall time in ms at which values count as expired. The default is now. */
  readonly atMs?: number | undefined
  /** Whether to leave the values empty. */
  readonly keysOnly?: boolean | undefined
}

/** The part of the stored versions that one call returns. */
export interface VersionsOptions {
  /** The number of versions to skip. The default is 0. */
  readonly offset?: number | undefined
  readonly limit?: number | undefined
  /** The size limit of the result. The version that reaches it is still included. */
  readonly maxBytes?: number | undefined
}

/** A cursor over a snapshot, for one caller at a time. */
export interface EngineScan {
  /** Returns the next rows, up to the limits. The result is empty only at the end of the scan. */
  next(maxCount: number, maxBytes: number): Promise<readonly ExpiringPair[]>
  close(): Promise<void>
}

/** The number, size and bounds of the live keys in a range. */
export interface RangeMeasure {
  readonly keyCount: number
  /** The size of the counted keys and their values, without old versions. */
  readonly currentBytes: number
  /** Whether large values were not read, so that `currentBytes` is only a lower bound. */
  readonly hasUnreadValues?: boolean
  readonly minKey?: Uint8Array
  /** The last key. It is undefined if there is none, or if counting stopped early and the last 64 keys are deleted. */
  readonly maxKey?: Uint8Array
  /** The first key that was not counted, or undefined if all were counted. */
  readonly endKey?: Uint8Array
}

/**
 * The position of a split key: after a number of stored bytes, or after a number of keys. The unused number is 0. If
 * both are 0, or no key follows `afterBytes`, the key that halves the bytes is used.
 */
export interface SplitPosition {
  readonly afterBytes: number
  readonly afterKeys: number
}

/** A reader of a region's rows, which skips deleted and expired keys. */
export interface EngineReader {
  /** Returns the value of a key at timestamp `ts`, by default the newest, or undefined if it has none. */
  kvGet(key: Uint8Array, ts?: bigint): Promise<Uint8Array | undefined>
  /** Returns the values in the order of the keys. */
  kvBatchGet(keys: readonly Uint8Array[], ts?: bigint): Promise<ReadonlyArray<Uint8Array | undefined>>
  /** Opens a scan on a snapshot, which later writes do not affect. */
  scan(options: EngineScanOptions): EngineScan
  /** Returns the stored versions of a range in key order, newest first for each key. */
  versions(range: KeyRange, options?: VersionsOptions): Promise<readonly StoredVersion[]>
  /**
   * Counts the keys of a range, and stops after `maxBytes` stored bytes. Large values are not read, so expired ones count
   * until they are removed.
   */
  measure(range: KeyRange, options?: { readonly maxBytes?: number }): Promise<RangeMeasure>
  /** Returns a key that divides a range at the given position, or undefined if there is none. */
  findSplitKey(range: KeyRange, position: SplitPosition): Promise<Uint8Array | undefined>
}

/** Returns a reader as a plain object, whose methods survive a spread. */
export const plainReader = (reader: EngineReader): EngineReader => ({
  kvGet: (key, ts) => reader.kvGet(key, ts),
  kvBatchGet: (keys, ts) => reader.kvBatchGet(keys, ts),
  scan: (options) => reader.scan(options),
  versions: (range, options) => reader.versions(range, options),
  measure: (range, options) => reader.measure(range, options),
  findSplitKey: (range, position) => reader.findSplitKey(range, position),
})
