import { largerKey, noBytes, smallerKey, type KeyValue } from '#base/bytes/bytes'
import type { ExpiringPair } from '#database/model/expiring-pair'
import type { KeyBounds, KeyRange } from '#database/model/key-range'
import type { CallCause, RawIterator, RawReader } from '#database/raw-engines/raw-engine'
import { stage } from '#database/tracing/stage'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { versionsRemoved } from '../engine-errors'
import type {
  EngineReader,
  EngineScan,
  RangeMeasure,
  EngineScanOptions,
  SplitPosition,
  StoredVersion,
  VersionsOptions,
} from '../engine-reader'
import { findSplitKey } from './find-split-key'
import { measureRange } from './measure-range'
import { readNewestValues, type MvccStore } from './mvcc-store'
import { toMapKey } from './newest-timestamp-cache'
import { NewestVersions } from './newest-versions'
import {
  decodeValue,
  decodeVersionKey,
  encodeKey,
  encodeRange,
  isTombstoneOrExpiring,
  versionTimestamp,
  visibleValue,
} from './version-codec'

/** Reads the newest version up to a timestamp, like DingoDB's KvReader. */
export class MvccReader implements EngineReader {
  readonly #store: MvccStore
  readonly #nowMs: () => number
  readonly #safePoint: () => bigint
  readonly #trace: RequestTrace | undefined
  readonly #cause: CallCause

  /**
   * Creates a reader of a store's versioned keys.
   * @param nowMs returns the wall time that decides whether a value has expired
   * @param safePoint returns the lowest timestamp that can still be read; see `VersionBounds`
   */
  constructor(store: MvccStore, nowMs: () => number, safePoint: () => bigint = () => 0n, trace?: RequestTrace) {
    this.#store = store
    this.#nowMs = nowMs
    this.#safePoint = safePoint
    this.#trace = trace
    this.#cause = trace === undefined ? {} : { traceIds: [trace.traceId] }
  }

  async kvGet(key: Uint8Array, ts?: bigint): Promise<Uint8Array | undefined> {
    return stage(this.#trace, 'rawEngine.get', { keys: [key], ts, encodeKey }, () => this.#get(key, ts))
  }

  async kvBatchGet(keys: readonly Uint8Array[], ts?: bigint): Promise<ReadonlyArray<Uint8Array | undefined>> {
    return stage(this.#trace, 'rawEngine.get:KvBatchGet', { keys, ts, encodeKey }, () => this.#getMany(keys, ts))
  }

  async #get(key: Uint8Array, ts: bigint | undefined): Promise<Uint8Array | undefined> {
    const storedValue = await this.#store.getStored(key, ts, this.#cause)
    this.#checkSafePoint(ts)
    return storedValue && visibleValue(storedValue, this.#nowMs())
  }

  async #getMany(keys: readonly Uint8Array[], ts: bigint | undefined): Promise<ReadonlyArray<Uint8Array | undefined>> {
    if (keys.length === 0) return []
    const snapshot = this.#store.rawEngine.snapshot()
    try {
      this.#checkSafePoint(ts)
      const nowMs = this.#nowMs()
      // Each read copies its value, so a repeated key is read once.
      const mapKeys = keys.map((key) => toMapKey(key))
      const distinct = new Map(keys.map((key, index) => [mapKeys[index], key]))
      // Skip the keys that are known to be new: an import reads its keys before it writes them, and each would take an iterator.
      const isNew = this.#store.newKeyPredicateIfReady({ start: keys.reduce(smallerKey), end: keys.reduce(largerKey) })
      for (const [mapKey, key] of distinct) if (isNew?.(key)) distinct.delete(mapKey)
      const storedValues = await readNewestValues(snapshot, [...distinct.values()], ts, this.#cause) // @stage rawEngine.get:KvBatchGet
      const valuesByKey = new Map(
        [...distinct.keys()].map((mapKey, at) => [mapKey, storedValues[at] && visibleValue(storedValues[at], nowMs)]),
      )
      return mapKeys.map((mapKey) => valuesByKey.get(mapKey))
    } finally {
      await snapshot.close()
    }
  }

  scan({ range, ts, atMs = this.#nowMs(), keysOnly = false }: EngineScanOptions): EngineScan {
    const versions = this.#store.rawEngine.iterate({ range: encodeRange(range) })
    const scan = new MvccScan(versions, ts, keysOnly, atMs)
    try {
      this.#checkSafePoint(ts)
    } catch (error) {
      // A failure to close must not hide the original error.
      scan.close().catch(() => undefined)
      throw error
    }
    return scan
  }

  async versions(
    range: KeyRange,
    { offset = 0, limit = Infinity, maxBytes = Infinity }: VersionsOptions = {},
  ): Promise<readonly StoredVersion[]> {
    const storedVersions: StoredVersion[] = []
    const snapshot = this.#store.rawEngine.snapshot()
    try {
      const { start, end } = encodeRange(range)
      const firstKey = offset === 0 ? start : await storedKeyAt(snapshot, { start, end }, offset)
      if (firstKey === undefined) return storedVersions
      let bytes = 0
      for await (const { key, value } of snapshot.iterate({ range: { start: firstKey, end }, limit })) {
        const { expiresAtMs, ...version } = decodeValue(value)
        const expiry = expiresAtMs === undefined ? {} : { expiresAtMs }
        storedVersions.push({ key: decodeVersionKey(key), ts: versionTimestamp(key), ...version, ...expiry })
        bytes += key.length + value.length
        if (bytes >= maxBytes) break
      }
      return storedVersions
    } finally {
      await snapshot.close()
    }
  }

  measure(range: KeyRange, { maxBytes = Infinity } = {}): Promise<RangeMeasure> {
    return measureRange(this.#store.rawEngine, range, { maxBytes, nowMs: this.#nowMs() })
  }

  findSplitKey(range: KeyRange, position: SplitPosition): Promise<Uint8Array | undefined> {
    return findSplitKey(this.#store.rawEngine, range, position)
  }

  /**
   * Throws if `ts` is below the safe point. Call it after reading: the safe point rises before versions are removed, so
   * the check then catches every removal that affects the read.
   */
  #checkSafePoint(ts: bigint | undefined): void {
    if (ts === undefined) return
    const safePoint = this.#safePoint()
    if (ts < safePoint) throw versionsRemoved(ts, safePoint)
  }
}

async function storedKeyAt(reader: RawReader, range: KeyBounds, position: number): Promise<Uint8Array | undefined> {
  const iterator = reader.iterate({ range, keysOnly: true, limit: position + 1 })
  let keysToSkip = position
  try {
    for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage()) {
      if (keysToSkip < page.length) return page[keysToSkip]?.key
      keysToSkip -= page.length
    }
  } finally {
    await iterator.close()
  }
  return undefined
}

/** Scans the rows that are visible at a timestamp: the newest version of each key, unless it is deleted or expired. */
class MvccScan implements EngineScan {
  readonly #iterator: RawIterator
  readonly #versions: NewestVersions
  readonly #keysOnly: boolean
  readonly #nowMs: number
  #page: readonly KeyValue[] = []
  #position = 0

  constructor(iterator: RawIterator, ts: bigint | undefined, keysOnly: boolean, nowMs: number) {
    this.#iterator = iterator
    this.#versions = new NewestVersions(iterator, ts)
    this.#keysOnly = keysOnly
    this.#nowMs = nowMs
  }

  async next(maxCount: number, maxBytes: number): Promise<readonly ExpiringPair[]> {
    const rows: ExpiringPair[] = []
    let bytes = 0
    while (rows.length < maxCount && (rows.length === 0 || bytes < maxBytes)) {
      if (this.#position === this.#page.length) {
        this.#page = await this.#versions.nextPage()
        this.#position = 0
        if (this.#page.length === 0) break
      }
      const version = this.#page[this.#position++] as KeyValue
      const value = this.#versions.isNewest(version) ? visibleValue(version.value, this.#nowMs) : undefined
      if (value === undefined) continue
      const row = { key: decodeVersionKey(version.key), value: this.#keysOnly ? noBytes : value }
      rows.push(
        isTombstoneOrExpiring(version.value) ? { ...row, expiresAtMs: decodeValue(version.value).expiresAtMs } : row,
      )
      bytes += row.key.length + row.value.length
    }
    return rows
  }

  close(): Promise<void> {
    return this.#iterator.close()
  }
}
