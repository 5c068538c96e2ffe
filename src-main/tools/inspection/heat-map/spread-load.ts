import { getOrInsert, lowerBound } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import type { HeatKeyRange } from './common/heat-map'
import type { ColumnLoad, RecordedColumn } from './heat-history'
import { keysWithin, overlappingIndexes, type AxisPart } from './key-axis'

interface PartSpan {
  readonly first: number
  readonly end: number
  /** Whether one part has all keys of the range. */
  readonly isExact: boolean
}

/** Maps recorded load onto the parts of the current key axis, even if other regions had the keys then. */
export class LoadSpreader {
  /** Whether any count had to be divided. */
  isEstimate = false
  readonly #parts: readonly AxisPart[]
  readonly #spansByRange = new Map<HeatKeyRange, PartSpan>()

  constructor(parts: readonly AxisPart[]) {
    this.#parts = parts
  }

  /** Looks up the parts of many new ranges in advance and yields in between, which {@link spread} would not do. */
  async prepare({ ranges }: ColumnLoad, clock: Pick<Clock, 'atEndOfTurn'>): Promise<void> {
    if (ranges.length > this.#spansByRange.size) await forEachInSlices(ranges, clock, (range) => this.#spanOf(range))
  }

  /** Adds a share of the load to `counts`, which has a number for each part. */
  spread(load: ColumnLoad, share: number, counts: Float64Array): void {
    for (let rangeIndex = 0; rangeIndex < load.ranges.length; rangeIndex++) {
      const range = load.ranges[rangeIndex] as HeatKeyRange
      const count = load.counts[rangeIndex] as number
      const span = this.#spanOf(range)
      if (span.isExact) counts[span.first] = (counts[span.first] as number) + count * share
      else if (span.first < span.end) this.#divide(load, rangeIndex, share, counts)
    }
  }

  /** Sets the flags of the parts whose load may be missing in a column. */
  markUnknown({ silentStoreIds, unknown }: RecordedColumn, flags: Uint8Array): void {
    for (const range of unknown) {
      const { first, end } = this.#spanOf(range)
      flags.fill(1, first, end)
    }
    if (silentStoreIds.length === 0) return
    // Any replica may have been the leader.
    for (const [partIndex, { region }] of this.#parts.entries()) {
      if (region.storeIds.some((storeId) => silentStoreIds.includes(storeId))) flags[partIndex] = 1
    }
  }

  #spanOf(range: HeatKeyRange): PartSpan {
    return getOrInsert(this.#spansByRange, range, () => {
      const [first, end] = overlappingIndexes(this.#parts, range)
      const part = this.#parts[first]
      return { first, end, isExact: part !== undefined && part.start <= range.start && range.end <= part.end }
    })
  }

  /** Divides the count of the load's range at `rangeIndex`: by the sample, or else evenly. */
  #divide(load: ColumnLoad, rangeIndex: number, share: number, counts: Float64Array): void {
    this.isEstimate = true
    const range = load.ranges[rangeIndex] as HeatKeyRange
    const count = load.counts[rangeIndex] as number
    const [from, to] = keysWithin(load.keys, range)
    const weights = load.weights.slice(from, to)
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    // A downsampled sample falls only a little short of the count. If it is far short, most requests had no key.
    const sampledCount = total < count / 2 ? total : count
    if (sampledCount < count) {
      const { first, end } = this.#spanOf(range)
      const each = (share * (count - sampledCount)) / (end - first)
      for (let partIndex = first; partIndex < end; partIndex++) counts[partIndex] = (counts[partIndex] as number) + each
    }
    for (const [index, key] of load.keys.slice(from, to).entries()) {
      const partIndex = lowerBound(this.#parts, (part) => part.end <= key)
      if ((this.#parts[partIndex]?.start ?? 'z') > key) continue
      counts[partIndex] = (counts[partIndex] as number) + (share * sampledCount * (weights[index] as number)) / total
    }
  }
}

/** Returns the fraction of a column's period that is between two times, from 0 to 1. */
export const shareOfColumn = (column: RecordedColumn, fromMs: number, toMs: number): number =>
  Math.max(0, Math.min(toMs, column.toMs) - Math.max(fromMs, column.fromMs)) / (column.toMs - column.fromMs)
