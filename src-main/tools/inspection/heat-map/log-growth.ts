// Estimates the write load of a remote cluster from the reports that its stores send anyway. Between two reports of a
// region's leader, the committed index grows by the number of entries that were written. Stores report at different
// times, so this growth has to be redistributed into columns that cover the same period for all regions.
//
// For each new set of reports:
// 1. Find the stores whose report is new, and estimate when each was made. Reports have no timestamp.
// 2. For each region whose leader has a new report, queue the growth of its index with the period that it covers.
// 3. End the next column at the oldest last report of the running leaders, because up to then their growth is known. A
//    leader that has been silent for too long is not waited for. If the column would be much narrower than the reports'
//    periods, wait for more reports.
// 4. Give the column its share of each queued growth, as if the writes were spread evenly over their period. Regions
//    whose growth is not known for the whole column are marked as unknown.

import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { isSameRange, type KeyRange } from '#database/model/key-range'
import type { StoreReport } from '../metrics/report-reducer'
import { runningStoreIds } from '../nodes/read-stores'
import type { ClusterFacts, RegionFacts } from '../regions/region-facts'
import type { HeatKeyRange } from './common/heat-map'
import { HeatHistory, LoadSum } from './heat-history'

/** The maximum time between two reports. DingoDB refreshes a report at least every five minutes. */
const MAX_REPORT_INTERVAL_MS = 330_000
/** The time after which an unchanged report without a timestamp counts as new: an idle store's next one looks the same. */
const IDLE_AFTER_MS = 60_000

interface StoreRecord {
  readonly report: StoreReport
  /** The latest time at which the store can have made its last report. */
  readonly atMs: number
  /** The amount by which the store's previous report has turned out to be older than estimated. */
  readonly earlierMs: number
}

interface RegionRecord {
  readonly range: KeyRange
  readonly keys: HeatKeyRange
  /** The start of the period, up to `atMs`, for which the growth of the region's log is known. */
  sinceMs: number
  atMs: number
  index: number
  storeId: number
}

interface Growth {
  readonly keys: HeatKeyRange
  readonly fromMs: number
  readonly toMs: number
  readonly count: number
}

/**
 * Turns the committed indexes in the reports of a remote cluster into columns. Makes no calls. Stores report at different
 * times, so growth waits until all of them have reported on that period. All times are wall times in ms.
 */
export class LogGrowth {
  readonly history = new HeatHistory()
  /** The facts from the latest `update`. */
  clusterFacts: ClusterFacts | undefined
  readonly #stores = new Map<number, StoreRecord>()
  #regions = new Map<number, RegionRecord>()
  #pendingGrowth: Growth[] = []
  #lastColumnEndMs: number | undefined
  #updateQueue: Promise<void> = Promise.resolve()

  /** Updates the history. Call it with every set of maps that is read. */
  update(known: ClusterFacts, clock: Pick<Clock, 'atEndOfTurn'>): Promise<void> {
    const hasNewReports = known.maps.reports !== this.clusterFacts?.maps.reports && known.maps.reports.size > 0
    this.clusterFacts = known
    if (hasNewReports) this.#updateQueue = this.#updateQueue.then(() => this.#processReports(known, clock))
    return this.#updateQueue
  }

  async #processReports({ maps, facts }: ClusterFacts, clock: Pick<Clock, 'atEndOfTurn'>): Promise<void> {
    const nowMs = maps.takenAtMs
    this.#lastColumnEndMs ??= nowMs
    const refreshed = new Set<number>()
    for (const report of maps.reports.values()) if (this.#recordReport(report, nowMs)) refreshed.add(report.storeId)
    const runningIds = runningStoreIds(maps.stores)
    const regions = new Map<number, RegionRecord>()
    let reportedMs = nowMs
    await forEachInSlices(facts, clock, (region) => {
      const regionRecord = this.#recordRegion(region, refreshed)
      regions.set(region.entry.id, regionRecord)
      const leaderId = region.status.lastLeaderId ?? 0
      const atMs = this.#stores.get(leaderId)?.atMs ?? 0
      if (runningIds.has(leaderId) && nowMs - atMs < MAX_REPORT_INTERVAL_MS) reportedMs = Math.min(reportedMs, atMs)
    })
    this.#regions = regions
    await this.#addColumn(this.#lastColumnEndMs, reportedMs, clock)
  }

  /** Records a store's report with an estimate of its time. Returns whether the report is new. */
  #recordReport(report: StoreReport, nowMs: number): boolean {
    const previousRecord = this.#stores.get(report.storeId)
    const passedMs = (report.madeAtMs ?? Number.NaN) - (previousRecord?.report.madeAtMs ?? Number.NaN)
    if (previousRecord !== undefined && !(passedMs > 0) && report.committedSum === previousRecord.report.committedSum) {
      if (passedMs === 0 || nowMs - previousRecord.atMs < IDLE_AFTER_MS) return false
    }
    // The store's own clock measures the time between two reports better than our reads do.
    const expectedMs = previousRecord !== undefined && passedMs > 0 ? previousRecord.atMs + passedMs : nowMs
    const atMs = Math.abs(nowMs - expectedMs) < MAX_REPORT_INTERVAL_MS ? Math.min(nowMs, expectedMs) : nowMs
    const earlierMs = expectedMs - atMs < MAX_REPORT_INTERVAL_MS ? Math.max(0, expectedMs - atMs) : 0
    this.#stores.set(report.storeId, { report: { ...report, regions: new Map() }, atMs, earlierMs })
    return true
  }

  /** Updates a region's record, and queues the growth of its log if its leader has a new report. */
  #recordRegion({ entry, status, stats }: RegionFacts, refreshedStoreIds: ReadonlySet<number>): RegionRecord {
    const seen = withRange(this.#regions.get(entry.id), entry.range)
    const storeId = status.lastLeaderId ?? 0
    const store = this.#stores.get(storeId)
    const index = stats?.raft?.committedIndex
    // A new leader's last report may be from when it was a follower that lagged.
    if (store === undefined || index === undefined || index < seen.index || !refreshedStoreIds.has(storeId)) return seen
    if (seen.index < 0) seen.sinceMs = store.atMs
    else if (store.atMs <= seen.atMs) return seen
    else if (index > seen.index) {
      const fromMs = seen.atMs - (seen.storeId === storeId ? store.earlierMs : 0)
      this.#pendingGrowth.push({ keys: seen.keys, fromMs, toMs: store.atMs, count: index - seen.index })
    }
    return Object.assign(seen, { atMs: store.atMs, index, storeId })
  }

  async #addColumn(fromMs: number, toMs: number, clock: Pick<Clock, 'atEndOfTurn'>): Promise<void> {
    const shortestMs = this.#pendingGrowth.reduce((min, growth) => Math.min(min, growth.toMs - growth.fromMs), Infinity)
    // Narrower columns would claim to know more than the reports say.
    if (toMs - fromMs <= (shortestMs < MAX_REPORT_INTERVAL_MS ? 0.75 * shortestMs : 0)) return
    const sum = new LoadSum()
    await forEachInSlices(this.#pendingGrowth, clock, (growth) => {
      const overlapMs = Math.min(toMs, growth.toMs) - Math.max(fromMs, growth.fromMs)
      if (overlapMs > 0) sum.addRange(growth.keys, (growth.count * overlapMs) / (growth.toMs - growth.fromMs))
    })
    this.#pendingGrowth = this.#pendingGrowth.filter((growth) => growth.toMs > toMs)
    const unknownRanges = [...this.#regions.values()]
      .filter(({ sinceMs, atMs }) => sinceMs > fromMs || atMs < toMs)
      .map(({ keys }) => keys)
    this.history.add({ fromMs, toMs, loads: { entries: sum.load }, silentStoreIds: [], unknown: unknownRanges })
    this.#lastColumnEndMs = toMs
  }
}

/**
 * Returns a region's record with its current range. A new region starts with unknown growth, because its first index
 * does not show when its entries were written.
 */
function withRange(regionRecord: RegionRecord | undefined, range: KeyRange): RegionRecord {
  if (regionRecord !== undefined && isSameRange(regionRecord.range, range)) return regionRecord
  return {
    ...(regionRecord ?? { sinceMs: Infinity, atMs: 0, index: -1, storeId: 0 }),
    // Copy the keys, because those of a region map share large buffers.
    range: { start: Uint8Array.from(range.start), end: Uint8Array.from(range.end) },
    keys: { start: bytesToHex(range.start), end: bytesToHex(range.end) },
  }
}
