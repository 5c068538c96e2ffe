import { groupBy, minOf } from '#base/collections'
import type { Clock } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { sortInSlices } from '#base/env/time/in-slices'
import type { ClusterFacts } from '../regions/region-facts'
import type { TimelineEvent } from '../timeline/common/timeline-event'
import {
  UNKNOWN_HEAT,
  type HeatMap,
  type HeatMeasure,
  type HeatSpot,
  type HeatSpotQuery,
  type HeatWindow,
} from './common/heat-map'
import type { KeySample, RecordedColumn } from './heat-history'
import { heatMarks } from './heat-marks'
import { keysAround, layOutRows, sampleWithin, type RowLayout } from './heat-rows'
import { heatTotals } from './heat-totals'
import { edgeLabel, partsWithin, regionAxis, tableNameOfPart, type AxisPart } from './key-axis'
import { findRecentPeriod, RECENT_HEAT_MS } from './recent-period'
import { RegionCuts } from './region-cuts'
import { LoadSpreader, shareOfColumn } from './spread-load'

/** The number of counts, keys or parts to process between two yields, which is about 5 ms of work. */
const WORK_PER_YIELD = 20_000

/** Everything known about the load of a cluster. */
export interface HeatRecording {
  readonly source: 'own' | 'remote'
  readonly measures: readonly [HeatMeasure, ...HeatMeasure[]]
  readonly columns: readonly RecordedColumn[]
  readonly clusterFacts: ClusterFacts
  /** The interval to assume until there is a column. */
  readonly usualIntervalMs: number
}

type ViewClock = Pick<Clock, 'atEndOfTurn' | 'wallTimeMs'>

/** Reduces a recording to the data that the page shows. It yields to the event loop regularly, and makes no calls. */
export class HeatView {
  readonly #clock: ViewClock
  readonly #cuts = new RegionCuts()
  #workSinceYield = 0

  constructor(clock: ViewClock) {
    this.#clock = clock
  }

  /** Builds the heat map for a window of time and keys, with marks for the events, which begin with the oldest. */
  async map(recording: HeatRecording, window: HeatWindow, events: readonly TimelineEvent[] = []): Promise<HeatMap> {
    const { source, measures, clusterFacts } = recording
    const { names } = clusterFacts.maps
    const measure = measures.includes(window.measure) ? window.measure : measures[0]
    const newest = recording.columns.at(-1)
    const nowMs = this.#clock.wallTimeMs()
    const untilMs = window.untilMs ?? newest?.toMs ?? nowMs
    const fromMs = untilMs - window.spanMs
    const columns = recording.columns.filter((column) => shareOfColumn(column, fromMs, untilMs) > 0)
    const axis = await regionAxis(clusterFacts, this.#clock)
    const regions = partsWithin(axis, window.keys)
    const sample = await this.#sampleOf(columns, measure, fromMs, untilMs)
    const cutRegion = (region: AxisPart, height: number) =>
      this.#cuts.divide(`${measure} ${window.spanMs}`, region, sampleWithin(sample, region), height)
    const spreader = new LoadSpreader(regions)
    const load = await this.#sumLoad(columns, measure, spreader, regions, [fromMs, untilMs])
    const layout = layOutRows(regions, load.counts, window.rows, cutRegion, names)
    await this.#yieldAfterWork(regions.length + sample.keys.length)
    const columnGroups = joinColumns(columns, window)
    const cells = await this.#cellsOf(columnGroups, measure, layout)
    const totalsSince = async (sinceMs: number) => {
      const recentColumns = columns.filter(({ toMs }) => toMs > sinceMs)
      const keys = sinceMs === fromMs ? sample : await this.#sampleOf(recentColumns, measure, sinceMs, untilMs)
      const { counts } =
        sinceMs === fromMs ? load : await this.#sumLoad(recentColumns, measure, spreader, regions, [sinceMs, untilMs])
      const samples = recentColumns.flatMap(({ loads }) => loads[measure] ?? [])
      const periodTotals = heatTotals({ regions, counts, sample: keys, samples }, clusterFacts.maps)
      await this.#yieldAfterWork(WORK_PER_YIELD)
      return periodTotals
    }
    const totals = await totalsSince(fromMs)
    const wholeWindow = { fromMs: Math.max(fromMs, columns[0]?.fromMs ?? fromMs), toMs: untilMs, totals }
    const recentMs = source === 'remote' && newest ? Math.max(1, newest.toMs - newest.fromMs) : RECENT_HEAT_MS
    const judged =
      window.untilMs === undefined
        ? await findRecentPeriod(wholeWindow, recentMs, totalsSince)
        : { ...wholeWindow, isCurrent: false }
    // The coordinators also remember changes from before the cluster was opened.
    const changes = events.filter(({ atMs }) => atMs >= (recording.columns[0]?.fromMs ?? fromMs))
    // Take the interval from the last three columns, because the newest may span a pause.
    const widthsMs = recording.columns.slice(-3).map((column) => column.toMs - column.fromMs)
    return {
      source,
      measure,
      fromMs,
      untilMs,
      cells,
      totals,
      judged,
      ageMs: newest && Math.max(0, nowMs - newest.toMs),
      intervalMs: newest === undefined ? recording.usualIntervalMs : minOf(widthsMs),
      rows: layout.rows,
      endLabel: edgeLabel(regions.at(-1), 'end', names),
      groups: layout.groups,
      columns: columnGroups.map(timesOf),
      most: cells.reduce((peak, cell) => Math.max(peak, cell), 0),
      marks: heatMarks(changes, { axis, rows: layout.rows, fromMs, spanMs: window.spanMs }, names),
      around: keysAround(axis, window.keys),
    }
  }

  /** Returns the load in one spot of the map, which is a key range during a period. */
  async spot({ clusterFacts, measures, ...recording }: HeatRecording, query: HeatSpotQuery): Promise<HeatSpot> {
    const { fromMs, toMs, keys } = query
    const columns = recording.columns.filter((column) => shareOfColumn(column, fromMs, toMs) > 0)
    const parts = partsWithin(await regionAxis(clusterFacts, this.#clock), keys)
    const spreader = new LoadSpreader(parts)
    const stats: Array<HeatSpot['figures'][number]> = []
    for (const measure of measures) {
      const { counts, all } = await this.#sumLoad(columns, measure, spreader, parts, [fromMs, toMs])
      const count = counts.reduce((sum, partCount) => sum + partCount, 0)
      const peak = counts.reduce((largest, partCount) => Math.max(largest, partCount), 0)
      const regionId = peak > 0 ? parts[counts.indexOf(peak)]?.region.entry.id : undefined
      stats.push({
        measure,
        count: Math.round(count),
        perSecond: perSecond(count, toMs - fromMs),
        share: count === 0 ? 0 : Math.min(1, count / all),
        busiest: regionId === undefined ? undefined : { regionId, count: Math.round(peak) },
      })
    }
    const unknownFlags = new Uint8Array(parts.length)
    for (const column of columns) spreader.markUnknown(column, unknownFlags)
    return {
      figures: stats,
      isEstimate: spreader.isEstimate,
      isIncomplete: columns.length === 0 || unknownFlags.includes(1),
      regionId: stats.find(({ busiest }) => busiest)?.busiest?.regionId ?? parts[0]?.region.entry.id,
      regionCount: parts.length,
      tableName: tableNameOfPart(parts[0]),
      startLabel: edgeLabel(parts[0], 'start', clusterFacts.maps.names),
      endLabel: edgeLabel(parts.at(-1), 'end', clusterFacts.maps.names),
    }
  }

  /** Returns the load of each part between two times, and that of the whole cluster. */
  async #sumLoad(
    columns: readonly RecordedColumn[],
    measure: HeatMeasure,
    spreader: LoadSpreader,
    parts: readonly AxisPart[],
    times: readonly [number, number],
  ): Promise<{ readonly counts: Float64Array; readonly all: number }> {
    const counts = new Float64Array(parts.length)
    let all = 0
    for (const column of columns) {
      const load = column.loads[measure]
      const share = shareOfColumn(column, ...times)
      if (load === undefined) continue
      await spreader.prepare(load, this.#clock)
      spreader.spread(load, share, counts)
      all += share * load.counts.reduce((sum, count) => sum + count, 0)
      await this.#yieldAfterWork(load.ranges.length + load.keys.length)
    }
    return { counts, all }
  }

  async #sampleOf(
    columns: readonly RecordedColumn[],
    measure: HeatMeasure,
    fromMs: number,
    toMs: number,
  ): Promise<KeySample> {
    const weightOf = new Map<string, number>()
    for (const column of columns) {
      const { keys = [], weights = [] } = column.loads[measure] ?? {}
      const share = shareOfColumn(column, fromMs, toMs)
      for (const [at, key] of keys.entries()) weightOf.set(key, (weightOf.get(key) ?? 0) + share * (weights[at] ?? 0))
      await this.#yieldAfterWork(keys.length)
    }
    const keys = await sortInSlices([...weightOf.keys()], this.#clock, (left, right) => (left < right ? -1 : 1))
    return { keys, weights: keys.map((key) => weightOf.get(key) ?? 0) }
  }

  /** Returns the cells row by row. Each has the rate of its row's busiest part, or `UNKNOWN_HEAT`. */
  async #cellsOf(joined: readonly RecordedColumn[][], measure: HeatMeasure, layout: RowLayout): Promise<number[]> {
    const { rows, parts, rowOfPart } = layout
    const cells = Array.from({ length: rows.length * joined.length }, () => 0)
    const spreader = new LoadSpreader(parts)
    for (const [columnIndex, members] of joined.entries()) {
      const { fromMs, toMs } = timesOf(members)
      const { counts } = await this.#sumLoad(members, measure, spreader, parts, [fromMs, toMs])
      const unknownFlags = new Uint8Array(parts.length)
      for (const column of members) spreader.markUnknown(column, unknownFlags)
      const rowPeaks = new Float64Array(rows.length)
      for (let index = 0; index < parts.length; index++) {
        const row = rowOfPart[index] as number
        const count = counts[index] as number
        if (count > 0) rowPeaks[row] = Math.max(rowPeaks[row] as number, count)
        else if (unknownFlags[index] === 1 && rowPeaks[row] === 0) rowPeaks[row] = UNKNOWN_HEAT
      }
      for (const [row, count] of rowPeaks.entries()) {
        cells[row * joined.length + columnIndex] = count > 0 ? perSecond(count, toMs - fromMs) : count
      }
      await this.#yieldAfterWork(parts.length / 4)
    }
    return cells
  }

  async #yieldAfterWork(amount: number): Promise<void> {
    this.#workSinceYield += amount
    if (this.#workSinceYield < WORK_PER_YIELD) return
    this.#workSinceYield = 0
    await endOfTurn(this.#clock)
  }
}

/** Merges columns at fixed boundaries, so that a column keeps its members while the window moves on. */
function joinColumns(columns: readonly RecordedColumn[], window: HeatWindow): RecordedColumn[][] {
  if (columns.length <= window.columns) return columns.map((column) => [column])
  for (let stepMs = window.spanMs / window.columns; ; stepMs *= 1.1) {
    const width = stepMs
    const columnGroups = groupBy(columns, ({ toMs }) => Math.floor(toMs / width))
    if (columnGroups.size <= window.columns) return [...columnGroups.values()]
  }
}

const timesOf = (members: readonly RecordedColumn[]) => ({
  fromMs: members[0]?.fromMs ?? 0,
  toMs: members.at(-1)?.toMs ?? 0,
})

/** Returns a rate per second, rounded to three digits to keep responses small. */
const perSecond = (count: number, spanMs: number): number => Number(((count * 1_000) / spanMs).toPrecision(3))
