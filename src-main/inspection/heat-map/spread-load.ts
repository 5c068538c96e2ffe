import type { HeatKeys } from '../../shared/model/heat-map'
import type { ColumnLoad, RecordedColumn } from './heat-history'
import type { AxisPart } from './key-axis'
import { firstPassing, keysWithin, overlapping } from './key-axis'

interface Place {
  readonly first: number
  readonly end: number
  /** Whether one part has all keys of the range. */
  readonly isExact: boolean
}

/** Puts recorded load onto the parts of today's key axis, whichever regions had the keys then. */
export class LoadSpreader {
  /** Whether any count had to be divided. */
  isEstimate = false
  readonly #parts: readonly AxisPart[]
  readonly #places = new Map<HeatKeys, Place>()

  constructor(parts: readonly AxisPart[]) {
    this.#parts = parts
  }

  /** Adds to `counts`, which has a number for each part. */
  spread(load: ColumnLoad | undefined, counts: Float64Array): void {
    if (load === undefined) return
    for (let at = 0; at < load.ranges.length; at++) {
      const range = load.ranges[at] as HeatKeys
      const count = load.counts[at] as number
      const place = this.#placeOf(range)
      if (place.isExact) counts[place.first] = (counts[place.first] as number) + count
      else if (place.first < place.end) this.#divide(load, range, count, place, counts)
    }
  }

  /** Sets the flags of the parts whose load may be missing in a column. */
  markUnknown({ silentStoreIds, unknown }: RecordedColumn, flags: Uint8Array): void {
    for (const range of unknown) {
      const { first, end } = this.#placeOf(range)
      flags.fill(1, first, end)
    }
    if (silentStoreIds.length === 0) return
    // Any replica may have been the leader.
    for (const [at, { region }] of this.#parts.entries()) {
      if (region.storeIds.some((storeId) => silentStoreIds.includes(storeId))) flags[at] = 1
    }
  }

  #placeOf(range: HeatKeys): Place {
    let place = this.#places.get(range)
    if (place === undefined) {
      const [first, end] = overlapping(this.#parts, range)
      const part = this.#parts[first]
      place = { first, end, isExact: part !== undefined && part.start <= range.start && range.end <= part.end }
      this.#places.set(range, place)
    }
    return place
  }

  /** By the sample, or else evenly. */
  #divide(load: ColumnLoad, range: HeatKeys, count: number, { first, end }: Place, counts: Float64Array): void {
    this.isEstimate = true
    const [from, to] = keysWithin(load.keys, range)
    if (from === to) {
      for (let at = first; at < end; at++) counts[at] = (counts[at] as number) + count / (end - first)
      return
    }
    const weights = load.weights.slice(from, to)
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    for (const [index, key] of load.keys.slice(from, to).entries()) {
      const at = firstPassing(this.#parts, (part) => part.end > key)
      if ((this.#parts[at]?.start ?? 'z') > key) continue
      counts[at] = (counts[at] as number) + (count * (weights[index] as number)) / total
    }
  }
}

/** The part of a column that lies between two times, from 0 to 1. */
export const shareOfColumn = (column: RecordedColumn, fromMs: number, toMs: number): number =>
  Math.max(0, Math.min(toMs, column.toMs) - Math.max(fromMs, column.fromMs)) / (column.toMs - column.fromMs)
