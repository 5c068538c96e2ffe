import type { Timer } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { estimateStoredBytes } from '#database/engine/mvcc/version-layout'
import { isPlaceholderRange } from '#database/model/key-range'
import { appliesCommands, type Replica } from '#database/model/replica'
import type { ReplicaStats } from '#database/rpc/messages/replica-report'
import { storedRangeOf } from '../meta/replica-record'
import type { StoreMetaManager } from '../meta/store-meta-manager'
import type { StoreContext } from '../store-node-options'

const REFRESH_INTERVAL_MS = 60_000
/** The factor by which a region must grow to be measured again early. A growing region is thus read only a few times. */
const REMEASURE_GROWTH_FACTOR = 1.25
/** The maximum number of bytes that are read from a region to count its keys. */
const MAX_SAMPLE_BYTES = 512 * 1024
/** The maximum number of bytes that one round reads. The next round starts with the remaining regions. */
const MAX_BYTES_PER_ROUND = 64 * 1024 * 1024

const REGIONS_PER_YIELD = 200

/** The pause after reading a region as a multiple of its duration, so that requests get the thread and the disk. */
const PAUSE_FACTOR = 4
const MAX_PAUSE_MS = 100

/**
 * Collects the sizes and key counts of a store's regions. It skips unchanged regions and reads at most 512 KiB of each,
 * so the cost does not grow with the data.
 */
export class RegionStatsCollector {
  readonly #context: StoreContext
  readonly #statsByRegion = new Map<number, ReplicaStats>()
  #timer: Timer | undefined
  #runningRound: Promise<void> | undefined
  #isStopped = false

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** Measures the regions at once, and then periodically. */
  start(): void {
    this.#timer = this.#context.env.clock.setRepeatingTimer(REFRESH_INTERVAL_MS, () => void this.refresh())
    void this.refresh()
  }

  /** Stops measuring. It is safe to call twice. */
  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  /** Resolves when the running round, if any, has ended. */
  idle(): Promise<void> {
    return this.#runningRound ?? Promise.resolve()
  }

  /** Returns the latest stats of a region, or undefined if it has not been measured yet. */
  find(regionId: number): ReplicaStats | undefined {
    return this.#statsByRegion.get(regionId)
  }

  /** Measures the changed regions, or joins the round that is already running. Never rejects. */
  refresh(): Promise<void> {
    this.#runningRound ??= this.#measureAllRegions().finally(() => (this.#runningRound = undefined))
    return this.#runningRound
  }

  /** Measures and reports regions that have grown a lot or were split, so that large ones are split soon. */
  refreshGrown(): void {
    if (this.#runningRound !== undefined) return
    const changedRegionIds = this.#context.storage.takeChanged()
    if (changedRegionIds.length === 0) return
    this.#runningRound = this.#measureGrownRegions(changedRegionIds).finally(() => (this.#runningRound = undefined))
  }

  async #measureGrownRegions(regionIds: readonly number[]): Promise<void> {
    const { env, meta, storage, report, onWarning } = this.#context
    for (const regionId of regionIds) {
      const region = meta.find(regionId)
      if (this.#isStopped || region === undefined || !isMeasurable(region, meta)) continue
      try {
        const lastStats = this.#statsByRegion.get(regionId)
        const rawEngine = storage.rawEngineOf(region)
        const sizeBytes = await estimateStoredBytes(rawEngine, storedRangeOf(region))
        const isNearlyUnchanged =
          lastStats?.epochVersion === region.epoch.version && sizeBytes < REMEASURE_GROWTH_FACTOR * lastStats.sizeBytes
        if (isNearlyUnchanged) continue
        const startedAtMs = env.clock.monotonicMs()
        await this.#measureRegion(region)
        report(regionId)
        await this.#pauseAfter(startedAtMs)
      } catch (thrown) {
        if (!this.#isStopped && isMeasurable(region, meta)) onWarning(SandboxError.from(thrown))
      }
    }
  }

  async #measureAllRegions(): Promise<void> {
    const { env, meta, onWarning } = this.#context
    const { clock } = env
    let remainingBytes = MAX_BYTES_PER_ROUND
    for (const regionId of this.#statsByRegion.keys())
      if (meta.find(regionId) === undefined) this.#statsByRegion.delete(regionId)
    for (const [position, region] of this.#regionsStalestFirst().entries()) {
      // Unchanged regions need no I/O, so the loop would never yield.
      if (position % REGIONS_PER_YIELD === REGIONS_PER_YIELD - 1) await endOfTurn(clock)
      if (this.#isStopped || remainingBytes <= 0) return
      const startedAtMs = clock.monotonicMs()
      try {
        remainingBytes -= await this.#measureRegion(region)
      } catch (thrown) {
        // The region may be removed while it is read.
        const isGone = this.#isStopped || !isMeasurable(region, meta)
        if (!isGone) onWarning(SandboxError.from(thrown))
      }
      await this.#pauseAfter(startedAtMs)
    }
  }

  async #pauseAfter(startedAtMs: number): Promise<void> {
    const { clock } = this.#context.env
    const pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (clock.monotonicMs() - startedAtMs))
    if (pauseMs >= 1) await clock.sleep(pauseMs)
  }

  #regionsStalestFirst(): readonly Replica[] {
    const collectedAtMs = ({ id }: Replica) => this.#statsByRegion.get(id)?.collectedAtMs ?? 0
    return [...this.#context.meta.list()].sort((left, right) => collectedAtMs(left) - collectedAtMs(right))
  }

  /** Measures a region unless it is unchanged. Returns the approximate number of bytes read. */
  async #measureRegion(region: Replica): Promise<number> {
    const { env, meta, storage } = this.#context
    const status = storage.statusOf(region)
    if (status === undefined || status.raftState === 'STATE_ERROR' || !isMeasurable(region, meta)) return 0
    const appliedIndex = status.appliedIndex
    const epochVersion = region.epoch.version
    const lastStats = this.#statsByRegion.get(region.id)
    if (lastStats?.appliedIndex === appliedIndex && lastStats.epochVersion === epochVersion) return 0
    const { id: regionId, epoch, range } = region
    const rawEngine = storage.rawEngineOf(region)
    const sizeBytes = await estimateStoredBytes(rawEngine, storedRangeOf(region))
    const reader = await storage.engineOf(region).newReader({ regionId, epoch, readMode: 'local' })
    const { endKey, hasUnreadValues, ...sampleStats } = await reader.measure(range, { maxBytes: MAX_SAMPLE_BYTES })
    const sampleBytes = endKey && (await estimateStoredBytes(rawEngine, encodeRange({ ...range, end: endKey })))
    const scaleToRegion = (sampleValue: number) =>
      sampleBytes === undefined ? sampleValue : extrapolate(sampleValue, sizeBytes, sampleBytes)
    // RocksDB estimates a size of 0 for a region that has only a few keys.
    const reportedBytes = sizeBytes || sampleStats.currentBytes
    this.#statsByRegion.set(regionId, {
      ...sampleStats,
      keyCount: scaleToRegion(sampleStats.keyCount),
      currentBytes:
        hasUnreadValues === true ? reportedBytes : Math.min(reportedBytes, scaleToRegion(sampleStats.currentBytes)),
      sizeBytes: reportedBytes,
      appliedIndex,
      epochVersion,
      collectedAtMs: env.clock.wallTimeMs(),
    })
    return Math.min(sizeBytes, MAX_SAMPLE_BYTES)
  }
}

/** Scales a count from a sample to the whole region. Returns it unchanged if the size of the sample is unknown. */
function extrapolate(sampleValue: number, regionBytes: number, sampleBytes: number): number {
  return sampleBytes > 0 ? Math.round(sampleValue * Math.max(1, regionBytes / sampleBytes)) : sampleValue
}

const isMeasurable = (region: Replica, { regions }: StoreMetaManager): boolean =>
  regions.find(region.id) === region && appliesCommands(region) && !isPlaceholderRange(region.range)
