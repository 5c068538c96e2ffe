import { areSameBytes } from '#base/bytes/bytes'
import { BytesMap } from '#base/bytes/bytes-map'
import { assert } from '#base/errors/assert'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { decodeMemcomparable } from '#database/model/keys/memcomparable'
import type { VersionBounds } from '#database/model/replica'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { CommandRequest } from '../command/command-codec'
import type { MvccStore } from '../mvcc/mvcc-store'
import {
  encodeKey,
  encodeValue,
  encodeVersionKey,
  isTombstoneOrExpiring,
  TIMESTAMP_BYTES,
  TOMBSTONE,
  versionRange,
  versionTimestamp,
  visibleValue,
} from '../mvcc/version-codec'

/** A key that the commands read, with its newest version. */
interface ReadKey {
  readonly plainKey: Uint8Array
  storedValue: Uint8Array | undefined
  /** The stored key of the version, if it is new, or if garbage collection may remove it because it has expired. */
  versionKey: Uint8Array | undefined
}

/** Collects the changes of several commands for one write. Later commands see the changes of earlier ones. */
export class PendingChanges {
  readonly batch = new RawWriteBatch()
  readonly #readKeys: BytesMap<ReadKey>
  /** The {@link VersionBounds} field of the same name, updated with all commands so far. */
  maxEndingTs: bigint
  safePoint: bigint
  historyStartTs: bigint | undefined

  private constructor(readKeys: BytesMap<ReadKey>, bounds: VersionBounds) {
    this.#readKeys = readKeys
    this.maxEndingTs = bounds.maxEndingTs
    this.safePoint = bounds.safePoint
    this.historyStartTs = bounds.historyStartTs
  }

  /**
   * Prefetches the newest versions of the keys that the commands will read, and returns an empty set of changes.
   * @param range the range of the region
   * @param plainKeys the keys to prefetch, which may contain duplicates
   * @param bounds the version bounds before the first command
   */
  static async open(
    store: MvccStore,
    range: KeyRange,
    plainKeys: readonly Uint8Array[],
    bounds: VersionBounds,
  ): Promise<PendingChanges> {
    const isNewKey = store.newKeyPredicate(range, plainKeys.length)
    const readKeys = new BytesMap<ReadKey>()
    const storedKeys: ReadKey[] = []
    for (const plainKey of plainKeys) {
      const readKey = { plainKey, storedValue: undefined, versionKey: undefined }
      if (readKeys.setIfAbsent(plainKey, readKey) === readKey && !isNewKey(plainKey)) storedKeys.push(readKey)
    }
    const storedValues =
      storedKeys.length === 0 ? [] : await store.getManyStored(storedKeys.map((each) => each.plainKey))
    for (const [position, readKey] of storedKeys.entries()) readKey.storedValue = storedValues[position]
    return new PendingChanges(readKeys, bounds)
  }

  /**
   * Prefetches the stored keys of the values that can expire. Call it if a command removes old versions: later commands must then
   * miss a removed value, as they would in a later batch, even if it has not expired by their own time.
   */
  async prepareRemovals({ rawEngine }: MvccStore): Promise<void> {
    for (const readKey of this.#readKeys.values()) {
      const { plainKey, storedValue } = readKey
      if (storedValue === undefined || !isTombstoneOrExpiring(storedValue)) continue
      for await (const { key } of rawEngine.iterate({ range: versionRange(plainKey, undefined) })) {
        readKey.versionKey = key
        break
      }
    }
  }

  /** Returns the value of a key, including the changes since {@link open}. */
  valueOf(plainKey: Uint8Array, nowMs: number): Uint8Array | undefined {
    const readKey = this.#readKeys.get(plainKey)
    assert(readKey !== undefined, 'a command reads only keys that were prefetched')
    return readKey.storedValue && visibleValue(readKey.storedValue, nowMs)
  }

  /** Adds an MVCC version whose key and value are already encoded. */
  putVersion(key: Uint8Array, value: Uint8Array): void {
    this.#putVersion(key, value, this.#readKeyOf(key))
  }

  #putVersion(key: Uint8Array, value: Uint8Array, readKey: ReadKey | undefined): void {
    this.batch.put(key, value)
    if (isTombstoneOrExpiring(value)) {
      const ts = versionTimestamp(key)
      if (ts > this.maxEndingTs) this.maxEndingTs = ts
    }
    if (readKey === undefined) return
    readKey.storedValue = value
    readKey.versionKey = key
  }

  #readKeyOf(versionKey: Uint8Array): ReadKey | undefined {
    if (this.#readKeys.size === 0) return undefined
    const plainKey = decodeMemcomparable(versionKey.subarray(0, -TIMESTAMP_BYTES))
    return plainKey && this.#readKeys.get(plainKey)
  }

  /** Adds a new version of a plain key, with the request's timestamp and expiry. */
  put(plainKey: Uint8Array, value: Uint8Array, { ts, expiresAtMs }: CommandRequest): void {
    this.#putVersion(encodeVersionKey(plainKey, ts), encodeValue(value, expiresAtMs), this.#readKeys.get(plainKey))
  }

  /** Adds a tombstone for a plain key, at the request's timestamp. */
  delete(plainKey: Uint8Array, { ts }: CommandRequest): void {
    this.#putVersion(encodeVersionKey(plainKey, ts), TOMBSTONE, this.#readKeys.get(plainKey))
  }

  /** Removes a version that no read at or after the safe point needs. */
  deleteVersion(key: Uint8Array): void {
    this.batch.delete(key)
    const readKey = this.#readKeyOf(key)
    if (readKey?.versionKey !== undefined && areSameBytes(readKey.versionKey, key)) readKey.storedValue = undefined
  }

  /** Raises the safe point, up to which old versions are removed. It never goes back. */
  raiseSafePoint(ts: bigint): void {
    if (ts > this.safePoint) this.safePoint = ts
  }

  /** Deletes an encoded range. */
  deleteRange(range: KeyRange): void {
    this.batch.deleteRange(range)
    for (const readKey of this.#readKeys.values()) {
      const encodedKey = encodeKey(readKey.plainKey)
      if (rangeContains(range, encodedKey) || rangeContains(range, readKey.versionKey ?? encodedKey))
        readKey.storedValue = undefined
    }
  }
}
