import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { forEachInSlices } from '#base/env/time/in-slices'
import type { KeyLoads, RegionLoad } from '#proto/sandbox/inspection_pb'
import type { HeatKeyRange } from './common/heat-map'
import { HeatHistory, LoadSum } from './heat-history'

/** This is below a second, because metrics are sampled every 250 ms at most, and not exactly on time. */
const MIN_COLUMN_MS = 900
const MAX_KNOWN_RANGES = 50_000
/** The number of regions above which adding a column yields before it sorts the sample and merges old columns. */
const YIELD_ABOVE_REGIONS = 1_000

/** Turns the counts that our own stores report into columns. All times are wall times in ms. */
export class StoreCounts {
  readonly history = new HeatHistory()
  readonly #internedRanges = new Map<string, HeatKeyRange>()
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  #lastColumnEndMs: number
  #lastResponderIds: ReadonlySet<number> = new Set()

  constructor(sinceMs: number, clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#clock = clock
    this.#lastColumnEndMs = sinceMs
  }

  /** Whether it is time for the next column. Also true if the clock was set back. */
  isDue(nowMs: number): boolean {
    return Math.abs(nowMs - this.#lastColumnEndMs) >= MIN_COLUMN_MS
  }

  /** Adds a column that ends at `nowMs`, from the counts of each store that was asked: undefined if it did not respond. */
  async add(responses: ReadonlyMap<number, KeyLoads | undefined>, nowMs: number): Promise<void> {
    if (nowMs <= this.#lastColumnEndMs) {
      this.history.columns = this.history.columns.filter(({ toMs }) => toMs < nowMs)
      this.#lastColumnEndMs = this.history.columns.at(-1)?.toMs ?? nowMs - MIN_COLUMN_MS
    }
    const fromMs = this.#lastColumnEndMs
    this.#lastColumnEndMs = nowMs
    let regionCount = 0
    const writes = new LoadSum()
    const reads = new LoadSum()
    const responderIds = new Set<number>()
    for (const [storeId, loads] of responses) {
      if (loads === undefined) continue
      responderIds.add(storeId)
      // If a store did not respond last time, its counts also cover earlier columns.
      const isLate = !this.#lastResponderIds.has(storeId) && this.history.columns.length > 0
      const share = isLate ? Math.min(1, (nowMs - fromMs) / loads.spanMs) : 1
      regionCount += loads.writes.length + loads.reads.length
      await forEachInSlices(loads.writes, this.#clock, (load) => this.#addLoad(writes, load, share))
      await forEachInSlices(loads.reads, this.#clock, (load) => this.#addLoad(reads, load, share))
    }
    // A store that has just stopped has lost its last counts. After that, it serves nothing.
    const silentStoreIds = [...new Set([...responses.keys(), ...this.#lastResponderIds])].filter(
      (id) => !responderIds.has(id),
    )
    if (regionCount > YIELD_ABOVE_REGIONS) await endOfTurn(this.#clock)
    const loads = { writes: writes.load, reads: reads.load }
    if (regionCount > YIELD_ABOVE_REGIONS) await endOfTurn(this.#clock)
    this.history.add({ fromMs, toMs: nowMs, loads, silentStoreIds, unknown: [] })
    this.#lastResponderIds = responderIds
  }

  #addLoad(sum: LoadSum, { startKey, endKey, count, keys }: RegionLoad, share: number): void {
    const start = bytesToHex(startKey)
    const end = bytesToHex(endKey)
    const rangeKey = `${start} ${end}`
    let range = this.#internedRanges.get(rangeKey)
    if (range === undefined) {
      if (this.#internedRanges.size >= MAX_KNOWN_RANGES) this.#internedRanges.clear()
      range = { start, end }
      this.#internedRanges.set(rangeKey, range)
    }
    sum.addRange(range, count * share)
    for (const key of keys) if (key.length > 0) sum.addKey(bytesToHex(key), (count * share) / keys.length)
  }
}
