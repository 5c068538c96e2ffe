import { areSameBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import type { VersionBounds } from '#database/model/replica'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { CommandRequest } from '../command/command-codec'
import type { MvccStore } from '../mvcc/mvcc-store'
import { toMapKey } from '../mvcc/newest-timestamp-cache'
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

/** Collects the changes of several commands for one write. Later commands see the changes of earlier ones. */
export class PendingChanges {
  readonly batch = new RawWriteBatch()
  readonly #newestValues: Map<string, Uint8Array | undefined>
  /** The stored keys of the newest versions that garbage collection may remove because they have expired. */
  readonly #newestVersions = new Map<string, Uint8Array>()
  /** The cached map key of each key array. Requests reuse their arrays, and a lookup is cheaper than encoding again. */
  readonly #mapKeys: ReadonlyMap<Uint8Array, string>
  /** The {@link VersionBounds} field of the same name, updated with all commands so far. */
  maxEndingTs: bigint
  safePoint: bigint
  historyStartTs: bigint | undefined

  private constructor(
    newestValues: Map<string, Uint8Array | undefined>,
    mapKeys: ReadonlyMap<Uint8Array, string>,
    bounds: VersionBounds,
  ) {
    this.#mapKeys = mapKeys
    this.#newestValues = newestValues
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
    const newestValues = new Map<string, Uint8Array | undefined>()
    const mapKeys = new Map<Uint8Array, string>()
    const keys: Uint8Array[] = []
    for (const key of plainKeys) {
      const mapKey = toMapKey(encodeKey(key))
      mapKeys.set(key, mapKey)
      if (newestValues.has(mapKey)) continue
      newestValues.set(mapKey, undefined)
      if (!isNewKey(key)) keys.push(key)
    }
    const storedValues = keys.length === 0 ? [] : await store.getManyStored(keys)
    for (const [position, key] of keys.entries()) newestValues.set(mapKeys.get(key) as string, storedValues[position])
    return new PendingChanges(newestValues, mapKeys, bounds)
  }

  /**
   * Prefetches the stored keys of the values that can expire. Call it if a command removes old versions: later commands must then
   * miss a removed value, as they would in a later batch, even if it has not expired by their own time.
   */
  async prepareRemovals({ rawEngine }: MvccStore): Promise<void> {
    for (const [plainKey, mapKey] of this.#mapKeys) {
      const storedValue = this.#newestValues.get(mapKey)
      if (storedValue === undefined || !isTombstoneOrExpiring(storedValue)) continue
      for await (const { key } of rawEngine.iterate({ range: versionRange(plainKey, undefined) })) {
        this.#newestVersions.set(mapKey, key)
        break
      }
    }
  }

  /** Returns the value of a key, including the changes since {@link open}. */
  valueOf(plainKey: Uint8Array, nowMs: number): Uint8Array | undefined {
    const mapKey = this.#mapKeys.get(plainKey) ?? toMapKey(encodeKey(plainKey))
    assert(this.#newestValues.has(mapKey), 'a command reads only keys that were prefetched')
    const storedValue = this.#newestValues.get(mapKey)
    return storedValue && visibleValue(storedValue, nowMs)
  }

  /** Adds an MVCC version whose key and value are already encoded. Passing the cached map key saves encoding it. */
  putVersion(key: Uint8Array, value: Uint8Array, cachedMapKey?: string): void {
    this.batch.put(key, value)
    if (isTombstoneOrExpiring(value)) {
      const ts = versionTimestamp(key)
      if (ts > this.maxEndingTs) this.maxEndingTs = ts
    }
    if (this.#newestValues.size === 0) return
    const mapKey = cachedMapKey ?? toMapKey(key, key.length - TIMESTAMP_BYTES)
    if (!this.#newestValues.has(mapKey)) return
    this.#newestValues.set(mapKey, value)
    this.#newestVersions.set(mapKey, key)
  }

  /** Adds a new version of a plain key, with the request's timestamp and expiry. */
  put(plainKey: Uint8Array, value: Uint8Array, { ts, expiresAtMs }: CommandRequest): void {
    this.putVersion(encodeVersionKey(plainKey, ts), encodeValue(value, expiresAtMs), this.#mapKeys.get(plainKey))
  }

  /** Adds a tombstone for a plain key, at the request's timestamp. */
  delete(plainKey: Uint8Array, { ts }: CommandRequest): void {
    this.putVersion(encodeVersionKey(plainKey, ts), TOMBSTONE)
  }

  /** Removes a version that no read at or after the safe point needs. */
  deleteVersion(key: Uint8Array): void {
    this.batch.delete(key)
    if (this.#newestVersions.size === 0) return
    const mapKey = toMapKey(key, key.length - TIMESTAMP_BYTES)
    const newestVersion = this.#newestVersions.get(mapKey)
    if (newestVersion !== undefined && areSameBytes(newestVersion, key)) this.#newestValues.set(mapKey, undefined)
  }

  /** Raises the safe point, up to which old versions are removed. It never goes back. */
  raiseSafePoint(ts: bigint): void {
    if (ts > this.safePoint) this.safePoint = ts
  }

  /** Deletes an encoded range. */
  deleteRange(range: KeyRange): void {
    this.batch.deleteRange(range)
    const start = toMapKey(range.start)
    const end = toMapKey(range.end)
    for (const mapKey of this.#newestValues.keys())
      if (mapKey >= start && mapKey < end) this.#newestValues.set(mapKey, undefined)
    for (const [mapKey, version] of this.#newestVersions)
      if (rangeContains(range, version)) this.#newestValues.set(mapKey, undefined)
  }
}
