import { maxBigInt, minBigInt, pushAll } from '#base/collections'
import { assert } from '#base/errors/assert'
import type { KeyRange } from '#database/model/key-range'
import { timestampWallMs, timestampAt } from '#database/model/keys/timestamp'
import type { VersionBounds } from '#database/model/replica'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { EngineContext } from '../engine-context'
import type { WriteDatum } from '../write-data'
import { decodeValue, isTombstoneOrExpiring, versionTimestamp } from './version-codec'
import { VersionRun, VersionWalk, type KeyVersions, type VersionSlice } from './version-walk'

/** The average size from which versions are always removed as ranges, which are compacted at once. */
const LARGE_VERSION_BYTES = 64 * 1024
/** The largest slice whose values are read with one call. The values of a larger slice are read one by one. */
const MAX_BATCH_READ_BYTES = 4 * 1024 * 1024
/** The maximum number of versions per delete range in engines that must visit each deleted key. */
const MAX_VISITED_RUN_LENGTH = 8 * 1024

/** The parts of a replica that garbage collection uses. */
export interface CollectedReplica {
  readonly rawEngine: RawEngine
  /** Returns the region's range, with encoded bounds. */
  range(): KeyRange
  bounds(): VersionBounds
  /** Returns the time by which values expire. After a jump of a clock, the safe point may be far ahead of it. */
  wallTimeMs(): number
  write(context: EngineContext, datum: WriteDatum): Promise<unknown>
}

/** The amount of garbage that one batch has removed. */
export interface RemovedVersions {
  readonly versions: number
  /** The estimated size of the removed versions. */
  readonly bytes: number
}

/** The garbage collector of a region. It removes data that no read at or after a safe point needs. */
export interface Collector {
  /** The lowest safe point that may allow a removal, or undefined if there is no garbage until the next write or expiry. */
  readonly removableAt: bigint | undefined
  /**
   * Removes the garbage up to a safe point, in batches.
   * @param context names the current epoch; if that changes, the region refuses further removals
   * @param pause awaited after each batch
   * @throws SandboxError those of `Engine.asyncWrite`, and ENGINE_*; earlier removals remain
   */
  collect(context: EngineContext, safePoint: bigint, pause: (removed: RemovedVersions) => Promise<void>): Promise<void>
}

interface LastWalk {
  readonly safePoint: bigint
  /** The replica's newest applied timestamp when the iteration began. */
  readonly maxAppliedTs: bigint
  /** The lowest safe point that allows another removal, apart from values that expire; undefined if none does. */
  readonly removableAt: bigint | undefined
  /** The safe point at which the first value expires. */
  readonly expiryAt: bigint | undefined
}

/**
 * Removes versions that no read at or after the safe point needs. For each key, the newest version up to the safe point
 * hides all older ones. If it is a tombstone or has expired, it is removed as well, but only after the older ones:
 * otherwise a deleted key could reappear.
 */
export class RegionCollector implements Collector {
  readonly #replica: CollectedReplica
  #lastWalk: LastWalk | undefined

  constructor(replica: CollectedReplica) {
    this.#replica = replica
  }

  get removableAt(): bigint | undefined {
    const { maxAppliedTs } = this.#replica.bounds()
    const lastWalk = this.#lastWalk
    if (lastWalk === undefined) return maxAppliedTs === 0n ? undefined : 0n
    const examinedTs = maxBigInt(lastWalk.maxAppliedTs, lastWalk.safePoint)
    const { removableAt, expiryAt } = lastWalk
    const hasExpired = expiryAt !== undefined && timestampWallMs(expiryAt) <= this.#replica.wallTimeMs()
    const newVersionsAt = maxAppliedTs > examinedTs ? examinedTs + 1n : undefined
    return minDefined(minDefined(removableAt, newVersionsAt), hasExpired ? expiryAt : undefined)
  }

  async collect(
    context: EngineContext,
    safePoint: bigint,
    pause: (removed: RemovedVersions) => Promise<void>,
  ): Promise<void> {
    const { rawEngine } = this.#replica
    const bounds = this.#replica.bounds()
    const maxRunLength = rawEngine.supports.nativeDeleteRange ? Infinity : MAX_VISITED_RUN_LENGTH
    const walk = new VersionWalk(rawEngine, this.#replica.range(), safePoint, maxRunLength)
    const expiredUntilMs = Math.min(timestampWallMs(safePoint), this.#replica.wallTimeMs())
    const deadVersions = new DeadVersionFinder(this.#lastWalk, bounds.maxEndingTs, expiredUntilMs)
    let removableAt: bigint | undefined
    for (let slice = await walk.next(); slice !== undefined; slice = await walk.next()) {
      const { datum, removed } = await this.#planRemoval(slice, safePoint, deadVersions)
      if (datum !== undefined) await this.#replica.write(context, datum)
      for (const { coversMoreAt, oldestAbove } of slice.keys) {
        const mayBeDeadAt = oldestAbove !== undefined && oldestAbove <= bounds.maxEndingTs ? oldestAbove : undefined
        removableAt = minDefined(removableAt, minDefined(coversMoreAt, mayBeDeadAt))
      }
      await pause(removed)
    }
    const { expiryAt } = deadVersions
    this.#lastWalk = { safePoint, maxAppliedTs: bounds.maxAppliedTs, removableAt, expiryAt }
  }

  /** Builds the write that removes a slice's garbage: short runs key by key, long or large ones as ranges. */
  async #planRemoval(slice: VersionSlice, safePoint: bigint, deadVersions: DeadVersionFinder): Promise<Removal> {
    const { rawEngine } = this.#replica
    const candidates = slice.keys.filter(({ base }) => base !== undefined && deadVersions.mayBeDead(base))
    if (candidates.length === 0 && slice.keys.every(({ covered }) => covered === undefined)) return NO_REMOVAL
    const sliceBytes = await rawEngine.approximateSize(slice.range)
    const deadKeys = await this.#findDeadKeys(candidates, sliceBytes <= MAX_BATCH_READ_BYTES, deadVersions)

    const keys: Uint8Array[] = []
    const ranges: KeyRange[] = []
    let versions = 0
    let bytes = 0
    const averageBytes = sliceBytes / Math.max(1, slice.count)
    for (const keyVersions of slice.keys) {
      const run = removableRun(keyVersions, deadKeys.has(keyVersions))
      if (run === undefined) continue
      assert(run.newestTs <= safePoint, 'versions above the safe point stay')
      versions += run.count
      if (run.isListed && averageBytes < LARGE_VERSION_BYTES) {
        pushAll(keys, run.keys)
        bytes += run.count * averageBytes
      } else {
        ranges.push(run.range)
        bytes += await rawEngine.approximateSize(run.range)
      }
    }
    if (versions === 0) return NO_REMOVAL
    const datum: WriteDatum = { kind: 'delete-versions', safePoint, keys, ranges }
    return { datum, removed: { versions, bytes: Math.round(bytes) } }
  }

  /** Returns the keys whose base version is a tombstone or has expired. */
  async #findDeadKeys(
    keys: readonly KeyVersions[],
    isReadTogether: boolean,
    deadVersions: DeadVersionFinder,
  ): Promise<ReadonlySet<KeyVersions>> {
    const deadKeys = new Set<KeyVersions>()
    if (keys.length === 0) return deadKeys
    // Reading through a snapshot leaves the cache to client reads.
    const snapshot = this.#replica.rawEngine.snapshot()
    try {
      const groupSize = isReadTogether ? keys.length : 1
      for (let groupStart = 0; groupStart < keys.length; groupStart += groupSize) {
        const group = keys.slice(groupStart, groupStart + groupSize)
        const values = await snapshot.getMany(group.map(({ base }) => base as Uint8Array))
        for (const [position, keyVersions] of group.entries()) {
          const value = values[position]
          if (value !== undefined && deadVersions.isDead(value)) deadKeys.add(keyVersions)
        }
      }
    } finally {
      await snapshot.close()
    }
    return deadKeys
  }
}

/**
 * Finds tombstones and expired versions. Reads only values that are new since the last iteration, or all if one has
 * expired since.
 */
class DeadVersionFinder {
  readonly #fromTs: bigint
  readonly #toTs: bigint
  readonly #nowMs: number
  #expiryAt: bigint | undefined

  constructor(lastWalk: LastWalk | undefined, maxEndingTs: bigint, nowMs: number) {
    const hasAnyExpired = lastWalk?.expiryAt !== undefined && timestampWallMs(lastWalk.expiryAt) <= nowMs
    this.#fromTs = lastWalk === undefined || hasAnyExpired ? 0n : minBigInt(lastWalk.safePoint, lastWalk.maxAppliedTs)
    this.#toTs = maxEndingTs
    this.#nowMs = nowMs
    this.#expiryAt = hasAnyExpired ? undefined : lastWalk?.expiryAt
  }

  /** The safe point at which the first remaining value expires. */
  get expiryAt(): bigint | undefined {
    return this.#expiryAt
  }

  /** Whether the version may be a tombstone or have expired, so that its value must be read. */
  mayBeDead(version: Uint8Array): boolean {
    const ts = versionTimestamp(version)
    return ts > this.#fromTs && ts <= this.#toTs
  }

  isDead(storedValue: Uint8Array): boolean {
    if (!isTombstoneOrExpiring(storedValue)) return false
    const { expiresAtMs } = decodeValue(storedValue)
    if (expiresAtMs === undefined || expiresAtMs <= this.#nowMs) return true
    this.#expiryAt = minDefined(this.#expiryAt, timestampAt(expiresAtMs))
    return false
  }
}

interface Removal {
  readonly datum: WriteDatum | undefined
  readonly removed: RemovedVersions
}

const NO_REMOVAL: Removal = { datum: undefined, removed: { versions: 0, bytes: 0 } }

function removableRun({ base, covered }: KeyVersions, isBaseDead: boolean): VersionRun | undefined {
  if (base === undefined || !isBaseDead) return covered
  if (covered === undefined) return new VersionRun(base)
  covered.addNewer(base)
  return covered
}

function minDefined(left: bigint | undefined, right: bigint | undefined): bigint | undefined {
  if (left === undefined || right === undefined) return left ?? right
  return left < right ? left : right
}
