// Reading many regions without transactions as of one moment.
//
// One timestamp for all regions is not enough. Stores reserve timestamps in advance, so a write that begins after a read
// can still get a timestamp below the read's. Within a region, though, the order is exact: a later write has a greater
// timestamp, under any leader. So a read at the timestamp of the region's last write, its READ POINT, returns the same
// rows for ever. What remains is to find read points that belong together:
//
// 1. Ask each leader for its read point, and then ask all again. If none has changed, the table had that state between
//    the two rounds.
// 2. Otherwise repeat that with a LEASE on each leader. During a lease, the store fetches a new timestamp for each write.
//    Between the rounds, take a timestamp T, and lower the read points of the second round to T. A write that was
//    acknowledged before T is then included, and a write that began after T is not.
//
// Writes never wait for a reader, and only pay for a lease during those two rounds. A reader waits for no write.
//
// Deleting a range removes all its versions at once. The region then raises its `historyStartTs` above the read point,
// which `verify` notices.

import { compareBytes, smallerKey } from '#base/bytes/bytes'
import { lowerBound, minBigInt } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { text } from '#locales/database/text'
import { ReadPointService, type GetReadPointResponse } from '#proto/sandbox/read_point_pb'
import { isEmptyRange, rangeContains, type KeyRange } from '../model/key-range'
import { formatStoreKey, isTransactionalKey } from '../model/keys/store-key'
import { RetryBackOff } from './calls/back-off'
import type { OperationOptions } from './calls/deadline'
import { missingRegionError, type ClientCore, type CoverageOptions } from './client-core'

/** The timestamp at which to read the keys of a range. It is 0 if the range has had no write. */
export interface ReadPoint {
  readonly range: KeyRange
  readonly timestamp: bigint
}

/** Read points that belong together, in key order. */
export interface Moment {
  readonly points: readonly ReadPoint[]
  /** The wall time in ms at which values count as expired. */
  readonly atMs: number
}

type Answer = ReadPoint & Pick<GetReadPointResponse, 'historyStartTs' | 'wallTimeMs' | 'leaseId' | 'hadLease'>

interface Question {
  readonly range: KeyRange
  readonly leaseId?: number
}

const MAX_CONCURRENT_CALLS = 64
/** The time limit of a call that begins after regions that do not answer have used up the time of the round. */
const LATE_CALL_TIMEOUT_MS = 2_000
const MIN_LEASE_MS = 1_000
/** A lease must outlast two rounds, also on a machine that has become busier. */
const LEASE_PER_ROUND_TIME = 4

/** The read points of one snapshot of our own stores. Methods throw the errors of `RegionCaller.call`. */
export class ReadPoints {
  readonly #core: ClientCore
  #points: ReadPoint[]
  #atMs: number | undefined
  readonly #failures: Array<{ readonly range: KeyRange; readonly error: unknown }> = []
  readonly #usedPoints = new Set<ReadPoint>()
  /** The last point that was taken after others. It belongs with them only if their regions have had no write since. */
  #latePoint: ReadPoint | undefined

  constructor(core: ClientCore, earlier?: Moment) {
    this.#core = core
    this.#points = [...(earlier?.points ?? [])]
    this.#atMs = earlier?.atMs
  }

  /** The points so far, or undefined if there are none. */
  get moment(): Moment | undefined {
    return this.#atMs === undefined ? undefined : { points: this.#points, atMs: this.#atMs }
  }

  /**
   * Takes the read points of all regions in the ranges. A region that does not answer fails only when it is read.
   * @param takeTimestamp returns a timestamp that is above all earlier ones of the cluster, and below all later ones; or
   * undefined without coordinators
   * @throws SandboxError CLIENT_TIMED_OUT if leaders or regions keep changing
   */
  async take(
    ranges: readonly KeyRange[],
    takeTimestamp: () => Promise<bigint | undefined>,
    options: OperationOptions & CoverageOptions,
  ): Promise<void> {
    const { clock, random } = this.#core
    let answers = await this.#askAll(await this.#splitByRegion(ranges, options), options)
    const deadline = this.#core.deadline(options)
    const backOff = new RetryBackOff(deadline, random)
    let limitTs: bigint | undefined
    for (let attempt = 1; answers.length > 1; attempt++) {
      const before = answers
      const startedMs = clock.monotonicMs()
      answers = await this.#askAll(before, options)
      const fits = ({ range, timestamp, historyStartTs, hadLease }: Answer) =>
        timestamp === pointAt(before, range.start)?.timestamp ||
        (hadLease && limitTs !== undefined && historyStartTs <= limitTs)
      if (answers.every(fits)) break
      const leaseMs = Math.ceil(Math.max(MIN_LEASE_MS, LEASE_PER_ROUND_TIME * (clock.monotonicMs() - startedMs)))
      if (attempt > 1) await backOff.pause(() => deadline.timeoutError(undefined, text('requestErrors.findingMoment')))
      answers = await this.#askAll(answers, options, leaseMs * attempt)
      limitTs = await takeTimestamp()
    }
    this.#points = answers.map(({ range, timestamp }) => ({
      range,
      timestamp: minBigInt(timestamp, limitTs ?? timestamp),
    }))
    this.#atMs = earliestTimeOf(answers)
  }

  /** Returns the present read points of ranges that are each within a region, without those that do not answer. */
  async peek(ranges: readonly KeyRange[], options: OperationOptions): Promise<readonly bigint[]> {
    const answers = await this.#askAll(
      ranges.map((range) => ({ range })),
      options,
    )
    return answers.map(({ timestamp }) => timestamp)
  }

  /** Yields the parts of a range in key order, each with its timestamp. It takes missing read points one by one. */
  async *partsOf(range: KeyRange, options: OperationOptions & CoverageOptions): AsyncGenerator<ReadPoint, void, void> {
    for (let rest = range; !isEmptyRange(rest);) {
      let point = pointAt(this.#points, rest.start)
      if (point === undefined) {
        const start = await this.#core.firstCoveredKey(rest, this.#core.deadline(options), options)
        if (start === undefined) return
        rest = { start, end: range.end }
        point = pointAt(this.#points, start) ?? (await this.#takeLate(rest, options))
      }
      this.#usedPoints.add(point)
      const end = smallerKey(range.end, point.range.end)
      yield { range: { start: rest.start, end }, timestamp: point.timestamp }
      rest = { start: end, end: range.end }
    }
  }

  /**
   * Checks that the parts that were read belong to one moment, and have lost no rows since.
   * @throws SandboxError CLIENT_INCOMPLETE_READ
   */
  async verify(options: OperationOptions): Promise<void> {
    const check = async (point: ReadPoint) => {
      const { range, timestamp } = point
      // Nothing can vanish from an empty range. With transactions, `timestamp` only counts the range deletions.
      const canLoseRows = timestamp > 0n || isTransactionalKey(range.start)
      for (const now of await this.#ask({ range }, options)) {
        if (now.timestamp < timestamp || (canLoseRows && now.historyStartTs > timestamp))
          throw changedError('rangeDeleted', range)
        if (this.#latePoint !== undefined && point !== this.#latePoint && now.timestamp !== timestamp)
          throw changedError('changedDuringRead', range)
      }
    }
    const semaphore = new Semaphore(MAX_CONCURRENT_CALLS)
    const checks = [...this.#usedPoints].map((point) => semaphore.run(() => check(point)))
    await Promise.allSettled(checks)
    await Promise.all(checks)
  }

  /** Takes the read point of the region in which `range` begins. */
  async #takeLate({ start, end }: KeyRange, options: OperationOptions): Promise<ReadPoint> {
    const failure = this.#failures.find(({ range }) => rangeContains(range, start))
    if (failure !== undefined) throw failure.error
    const answer = await this.#askFirst({ range: { start, end } }, options)
    const position = lowerBound(this.#points, ({ range }) => compareBytes(range.start, start) < 0)
    const range = { start, end: smallerKey(answer.range.end, this.#points[position]?.range.start ?? end) }
    this.#latePoint = { range, timestamp: answer.timestamp }
    this.#points.splice(position, 0, this.#latePoint)
    this.#atMs ??= earliestTimeOf([answer])
    return this.#latePoint
  }

  async #splitByRegion(ranges: readonly KeyRange[], options: OperationOptions & CoverageOptions): Promise<Question[]> {
    const parts: Question[] = []
    let { required } = options
    for (const { start, end } of ranges.toSorted((left, right) => compareBytes(left.start, right.start))) {
      for (let rest = { start, end }; !isEmptyRange(rest);) {
        const deadline = this.#core.deadline(options)
        try {
          const key = await this.#core.firstCoveredKey(rest, deadline, { required })
          if (key === undefined) break
          const { range } = await this.#core.routeOf(key, deadline)
          parts.push({ range: { start: key, end: smallerKey(end, range.end) } })
          rest = { start: range.end, end }
        } catch (thrown) {
          // The read reports the gap when it gets there.
          if (required === undefined || !SandboxError.is(thrown, 'CLIENT_INCOMPLETE_READ')) throw thrown
          required = undefined
        }
      }
    }
    return parts
  }

  /** Runs one round, and keeps the errors for the read. Ends the leases of the last round, and begins new ones if `leaseMs` is set. */
  async #askAll(questions: readonly Question[], options: OperationOptions, leaseMs = 0): Promise<Answer[]> {
    const deadline = this.#core.deadline(options)
    const semaphore = new Semaphore(MAX_CONCURRENT_CALLS)
    const askInTime = (question: Question) => {
      const timeoutMs = Math.max(deadline.remainingMs, Math.min(deadline.timeoutMs, LATE_CALL_TIMEOUT_MS))
      return this.#ask(question, { ...options, timeoutMs }, leaseMs).catch((error: unknown) => {
        this.#failures.push({ range: question.range, error })
        return []
      })
    }
    return (await Promise.all(questions.map((question) => semaphore.run(() => askInTime(question))))).flat()
  }

  /** Asks the regions of a range, which are several after a split. */
  async #ask(question: Question, options: OperationOptions, leaseMs = 0): Promise<Answer[]> {
    const answers: Answer[] = []
    for (let { range } = question; !isEmptyRange(range);) {
      const answer = await this.#askFirst({ ...question, range }, options, leaseMs)
      answers.push(answer)
      range = { start: answer.range.end, end: range.end }
    }
    return answers
  }

  async #askFirst({ range, leaseId = 0 }: Question, options: OperationOptions, leaseMs = 0): Promise<Answer> {
    const { getReadPoint: method } = ReadPointService.method
    const { response, route } = await this.#core.caller
      .call(
        { method, key: range.start, effect: 'read', request: (context) => ({ context, leaseMs, leaseId }) },
        this.#core.deadline(options),
      )
      .catch((thrown: unknown) => {
        throw SandboxError.is(thrown, 'CLIENT_NO_REGION') ? missingRegionError(range.start) : thrown
      })
    return { ...response, range: { start: range.start, end: smallerKey(range.end, route.range.end) } }
  }
}

/** Returns the point whose range has the key. The points must be in key order. */
function pointAt(points: readonly ReadPoint[], key: Uint8Array): ReadPoint | undefined {
  const point = points[lowerBound(points, ({ range }) => compareBytes(range.end, key) <= 0)]
  return point !== undefined && rangeContains(point.range, key) ? point : undefined
}

/** The earliest time is used, so that a store whose clock is ahead hides no rows of the others. */
const earliestTimeOf = (answers: readonly Answer[]): number | undefined =>
  answers.length === 0 ? undefined : Number(answers.map(({ wallTimeMs }) => wallTimeMs).reduce(minBigInt))

const changedError = (reason: 'rangeDeleted' | 'changedDuringRead', { start }: KeyRange): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text(`requestErrors.${reason}`, { key: formatStoreKey(start) }), {
    details: { reason },
  })
