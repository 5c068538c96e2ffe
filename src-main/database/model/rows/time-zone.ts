import { minOf } from '#base/collections'
import { DAY_MS, dateToEpochDay } from './calendar'

/** The start of 1900 in UTC, where Java's time zone history begins. Before it, Java uses today's standard offset. */
const HISTORY_START_MS = -2_208_988_800_000
/** 15 January 2024, the first of the twelve days that are sampled to find a zone's standard offset. */
const FIRST_SAMPLE_MS = 1_705_276_800_000

/** The start of the last whole day that a `Date` can hold. */
const LAST_DAY_MS = 8.64e15 - DAY_MS
const MAX_CACHED_DAYS = 10_000

/** A time zone with the same UTC offsets as in Java, in which DingoDB's SQL layer writes timestamps. */
export class TimeZone {
  readonly name: string
  readonly #format: Intl.DateTimeFormat | undefined
  #standardOffsetMs: number | undefined
  /** The offsets by UTC day since 1970, except on days when the clocks change. `Intl` takes 10 µs for each. */
  readonly #offsetsByDay = new Map<number, number>()

  /**
   * Creates the zone with an IANA name such as `Asia/Shanghai`, or a fixed offset such as `GMT+08:00`.
   * @throws RangeError for an unknown name
   */
  constructor(name: string) {
    this.name = name
    const [, sign, hours, minutes] = /^(?:GMT|UTC)?([+-])(\d\d):(\d\d)$/.exec(name) ?? []
    if (name === 'UTC' || sign !== undefined) {
      this.#standardOffsetMs = (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours ?? 0) + Number(minutes ?? 0))
      return
    }
    this.#format = new Intl.DateTimeFormat('en-US', {
      timeZone: name,
      calendar: 'gregory',
      numberingSystem: 'latn',
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
      second: 'numeric',
    })
  }

  /** The offset in ms of a zone that has only one, such as UTC. */
  get fixedOffsetMs(): number | undefined {
    return this.#format === undefined ? this.#standardOffsetMs : undefined
  }

  /** Returns the zone's offset from UTC in ms, positive east of Greenwich. */
  offsetAt(utcMs: number): number {
    const format = this.#format
    if (format === undefined || utcMs < HISTORY_START_MS) return this.#standardOffset()
    const day = Math.floor(Math.min(utcMs, LAST_DAY_MS) / DAY_MS)
    const cachedOffset = this.#offsetsByDay.get(day)
    if (cachedOffset !== undefined) return cachedOffset
    const offset = offsetOf(format, day * DAY_MS)
    if (offset !== offsetOf(format, (day + 1) * DAY_MS)) return offsetOf(format, utcMs)
    if (this.#offsetsByDay.size >= MAX_CACHED_DAYS) this.#offsetsByDay.clear()
    this.#offsetsByDay.set(day, offset)
    return offset
  }

  /**
   * Returns the possible offsets of a local time: none if the clocks skipped it, and two if they repeated it, the
   * earlier time first.
   */
  offsetsOfLocal(localMs: number): readonly number[] {
    const before = this.offsetAt(localMs - DAY_MS)
    const after = this.offsetAt(localMs + DAY_MS)
    return (before === after ? [before] : [before, after]).filter(
      (offset) => this.offsetAt(localMs - offset) === offset,
    )
  }

  /** Returns the zone's offset without daylight saving time. */
  #standardOffset(): number {
    const format = this.#format
    if (format === undefined || this.#standardOffsetMs !== undefined) return this.#standardOffsetMs ?? 0
    const offsets = Array.from({ length: 12 }, (_, month) => offsetOf(format, FIRST_SAMPLE_MS + month * 30 * DAY_MS))
    this.#standardOffsetMs = minOf(offsets)
    return this.#standardOffsetMs
  }
}

function offsetOf(format: Intl.DateTimeFormat, utcMs: number): number {
  // The formatted time looks like `8/15/2024, 20:34:56`.
  const [month = 1, day = 1, year = 0, hour = 0, minute = 0, second = 0] = (
    format.format(utcMs).match(/\d+/g) ?? []
  ).map(Number)
  const localSeconds = dateToEpochDay({ year, month, day }, 'gregorian') * 86_400 + hour * 3600 + minute * 60 + second
  return (localSeconds - Math.floor(utcMs / 1000)) * 1000
}
