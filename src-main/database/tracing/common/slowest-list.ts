/** The number of entries that are kept of each second. */
const MAX_PER_SECOND = 5
const MAX_ENTRIES = 500
/** The age up to which every second keeps its entries. Metrics has its finest samples for as long. */
const RECENT_MS = 60_000
const MAX_AGE_MS = 3_600_000

interface Ranked<Entry> {
  readonly entry: Entry
  readonly rankMs: number
  readonly endedMs: number
}

const byRank = (one: Ranked<unknown>, other: Ranked<unknown>): number => other.rankMs - one.rankMs

/**
 * Keeps the five slowest requests of each second in the last minute, and the slowest of the hour before, 500 in all. One
 * list for all times would lose each new spike to an older and higher one. All times are monotonic.
 */
export class SlowestList<Entry> {
  #earlier: Array<Ranked<Entry>> = []
  /** The entries of the current second, slowest first. */
  #current: Array<Ranked<Entry>> = []
  #currentUntilMs = -Infinity

  /** Whether {@link add} would keep a request. It is cheap, so that callers describe only the few that are kept. */
  accepts(rankMs: number, endedMs: number): boolean {
    return endedMs >= this.#currentUntilMs || rankMs > (this.#current[MAX_PER_SECOND - 1]?.rankMs ?? -Infinity)
  }

  /** Adds a request that has just ended. `rankMs` is its duration, or less if it matters less. */
  add(entry: Entry, rankMs: number, endedMs: number): void {
    if (endedMs >= this.#currentUntilMs) this.#beginSecond(endedMs)
    this.#current = [...this.#current, { entry, rankMs, endedMs }].sort(byRank).slice(0, MAX_PER_SECOND)
  }

  delete(entry: Entry): void {
    this.#current = this.#current.filter((each) => each.entry !== entry)
    const position = this.#earlier.findLastIndex((each) => each.entry === entry)
    if (position >= 0) this.#earlier.splice(position, 1)
  }

  /** Returns the entries of the hour before `nowMs`, slowest first. */
  list(nowMs: number): Entry[] {
    return [...this.#earlier, ...this.#current]
      .filter(({ endedMs }) => nowMs - endedMs <= MAX_AGE_MS)
      .sort(byRank)
      .map(({ entry }) => entry)
  }

  #beginSecond(nowMs: number): void {
    const entries = [...this.#earlier, ...this.#current].filter(({ endedMs }) => nowMs - endedMs <= MAX_AGE_MS)
    const recent = entries.filter(({ endedMs }) => nowMs - endedMs <= RECENT_MS)
    const older = entries.filter(({ endedMs }) => nowMs - endedMs > RECENT_MS).sort(byRank)
    this.#earlier = [...older.slice(0, MAX_ENTRIES - MAX_PER_SECOND - recent.length), ...recent]
    this.#current = []
    this.#currentUntilMs = nowMs + 1_000
  }
}
