import type { KeyLoads, RegionLoad } from '../../rpc/generated/sandbox/inspection_pb'
import { bytesToHex } from '../../shared/hex'
import type { HeatKeys } from '../../shared/model/heat-map'
import { HeatHistory, LoadSum } from './heat-history'

/** Samples of the metrics come every 250 ms at most, and not exactly on time. */
const LEAST_COLUMN_MS = 900
const MOST_KNOWN_RANGES = 50_000

/** Turns the counts that our own stores hand over into columns. All times are wall times in ms. */
export class StoreCounts {
  readonly history = new HeatHistory()
  readonly #ranges = new Map<string, HeatKeys>()
  #untilMs: number
  #answered: ReadonlySet<number> = new Set()

  constructor(sinceMs: number) {
    this.#untilMs = sinceMs
  }

  /** Whether it is time for the next column. Also true if the clock was set back. */
  isDue(nowMs: number): boolean {
    return Math.abs(nowMs - this.#untilMs) >= LEAST_COLUMN_MS
  }

  /** @param answers by the id of each store that was asked; undefined if it did not answer */
  add(answers: ReadonlyMap<number, KeyLoads | undefined>, nowMs: number): void {
    if (nowMs <= this.#untilMs) {
      this.history.columns = this.history.columns.filter(({ toMs }) => toMs < nowMs)
      this.#untilMs = this.history.columns.at(-1)?.toMs ?? nowMs - LEAST_COLUMN_MS
    }
    const fromMs = this.#untilMs
    const [writes, reads] = [new LoadSum(), new LoadSum()]
    const answered = new Set<number>()
    for (const [storeId, loads] of answers) {
      if (loads === undefined) continue
      answered.add(storeId)
      // After a silence, the counts also cover earlier columns.
      const isLate = !this.#answered.has(storeId) && this.history.columns.length > 0
      const share = isLate ? Math.min(1, (nowMs - fromMs) / loads.spanMs) : 1
      for (const load of loads.writes) this.#addLoad(writes, load, share)
      for (const load of loads.reads) this.#addLoad(reads, load, share)
    }
    // A store that has just ended took its last counts with it. After that, it serves nothing.
    const silentStoreIds = [...new Set([...answers.keys(), ...this.#answered])].filter((id) => !answered.has(id))
    const loads = { writes: writes.load, reads: reads.load }
    this.history.add({ fromMs, toMs: nowMs, loads, silentStoreIds, unknown: [] })
    this.#answered = answered
    this.#untilMs = nowMs
  }

  #addLoad(sum: LoadSum, { startKey, endKey, count, keys }: RegionLoad, share: number): void {
    const [start, end] = [bytesToHex(startKey), bytesToHex(endKey)]
    const name = `${start} ${end}`
    let range = this.#ranges.get(name)
    if (range === undefined) {
      if (this.#ranges.size >= MOST_KNOWN_RANGES) this.#ranges.clear()
      range = { start, end }
      this.#ranges.set(name, range)
    }
    sum.addRange(range, count * share)
    for (const key of keys) sum.addKey(bytesToHex(key), (count * share) / keys.length)
  }
}
