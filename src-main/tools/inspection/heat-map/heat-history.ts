import { HOUR_MS } from '../timeline/common/last-hour'
import type { HeatColumn, HeatKeyRange, HeatMeasure } from './common/heat-map'

/** The maximum number of columns. The last minute then has one per second, and the oldest is about a minute wide. */
const MAX_COLUMNS = 300
/** The maximum number of counts in all columns, at 16 bytes each. Clusters with thousands of busy regions get wider columns. */
const MAX_COUNTS = 1_000_000
/** The minimum number of columns, which is kept even if the counts then exceed their limit. */
const MIN_COLUMNS = 12
const MAX_SAMPLED_KEYS = 400

/** A weighted sample: sorted keys in hex, and the number of accesses that each represents. */
export interface KeySample {
  readonly keys: readonly string[]
  readonly weights: readonly number[]
}

/** The load of one measure in one column. Only ranges that had any are listed. */
export interface ColumnLoad extends KeySample {
  /** The key ranges of the regions as they were at that time. Equal ranges are usually the same object. */
  readonly ranges: readonly HeatKeyRange[]
  readonly counts: readonly number[]
}

/** The recorded load of one period, which is one column of the heat map. */
export interface RecordedColumn extends HeatColumn {
  readonly loads: Partial<Record<HeatMeasure, ColumnLoad>>
  /** Stores whose counts are missing. */
  readonly silentStoreIds: readonly number[]
  /** Regions whose counts are missing. */
  readonly unknown: readonly HeatKeyRange[]
}

/** Adds up the load of a column. */
export class LoadSum {
  readonly #counts = new Map<HeatKeyRange, number>()
  readonly #weights = new Map<string, number>()

  addRange(range: HeatKeyRange, count: number): void {
    this.#counts.set(range, (this.#counts.get(range) ?? 0) + count)
  }

  addKey(key: string, weight: number): void {
    this.#weights.set(key, (this.#weights.get(key) ?? 0) + weight)
  }

  add({ ranges, counts, keys, weights }: ColumnLoad): void {
    for (const [index, range] of ranges.entries()) this.addRange(range, counts[index] ?? 0)
    for (const [index, key] of keys.entries()) this.addKey(key, weights[index] ?? 0)
  }

  get load(): ColumnLoad {
    return { ranges: [...this.#counts.keys()], counts: [...this.#counts.values()], ...downsample(this.#weights) }
  }
}

/** Downsamples keys at equal intervals of load, so that busy keys and ranges keep their weight. */
function downsample(weightsByKey: ReadonlyMap<string, number>): KeySample {
  const all = [...weightsByKey.keys()].sort()
  if (all.length <= MAX_SAMPLED_KEYS) return { keys: all, weights: all.map((key) => weightsByKey.get(key) ?? 0) }
  const weightStep = [...weightsByKey.values()].reduce((sum, weight) => sum + weight, 0) / MAX_SAMPLED_KEYS
  const keys: string[] = []
  const weights: number[] = []
  let carriedWeight = weightStep / 2
  for (const key of all) {
    carriedWeight += weightsByKey.get(key) ?? 0
    const steps = Math.floor(carriedWeight / weightStep)
    if (steps === 0) continue
    carriedWeight -= steps * weightStep
    keys.push(key)
    weights.push(steps * weightStep)
  }
  return { keys, weights }
}

/** The columns of the last hour, in bounded memory: the older they are, the wider they get. */
export class HeatHistory {
  /** The columns, oldest first. The array is replaced, not changed, so readers can keep it across an `await`. */
  columns: readonly RecordedColumn[] = []

  /** Appends a column, which must begin where the last one ended. Drops and merges old columns to stay within the limits. */
  add(column: RecordedColumn): void {
    const columns = [...this.columns.filter(({ toMs }) => toMs > column.toMs - HOUR_MS), column]
    const isTooLarge = columns.length > MIN_COLUMNS && countRanges(columns) > MAX_COUNTS
    // Merge at most twice: that frees more than one column takes, and does not block the event loop for long.
    if (isTooLarge) mergeNarrowest(columns)
    if (isTooLarge || columns.length > MAX_COLUMNS) mergeNarrowest(columns)
    this.columns = columns
  }
}

function countRanges(columns: readonly RecordedColumn[]): number {
  let size = 0
  for (const { loads, unknown } of columns) {
    size += unknown.length + rangeCountOf(loads.writes) + rangeCountOf(loads.reads) + rangeCountOf(loads.entries)
  }
  return size
}

const rangeCountOf = (load: ColumnLoad | undefined): number => load?.ranges.length ?? 0

/** Merges the two neighbours that are narrowest for their age. */
function mergeNarrowest(columns: RecordedColumn[]): void {
  const nowMs = columns.at(-1)?.toMs ?? 0
  let mergeIndex = 0
  let minWidth = Infinity
  for (let index = 1; index < columns.length; index++) {
    const { toMs } = columns[index] as RecordedColumn
    const width = (toMs - (columns[index - 1] as RecordedColumn).fromMs) / (nowMs - toMs + 1)
    if (width < minWidth) {
      mergeIndex = index - 1
      minWidth = width
    }
  }
  const [olderColumn, newerColumn] = columns.slice(mergeIndex, mergeIndex + 2)
  if (olderColumn === undefined || newerColumn === undefined) return
  const loads: RecordedColumn['loads'] = {}
  for (const measure of Object.keys(newerColumn.loads) as HeatMeasure[]) {
    const sum = new LoadSum()
    for (const load of [olderColumn.loads[measure], newerColumn.loads[measure]]) if (load !== undefined) sum.add(load)
    loads[measure] = sum.load
  }
  columns.splice(mergeIndex, 2, {
    fromMs: olderColumn.fromMs,
    toMs: newerColumn.toMs,
    loads,
    silentStoreIds: [...new Set([...olderColumn.silentStoreIds, ...newerColumn.silentStoreIds])],
    unknown: [...new Set([...olderColumn.unknown, ...newerColumn.unknown])],
  })
}
