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
// Deleting a range removes all its versions at once. That raises the region's `historyStartTs`, so the reader asks for it
// again after it has read a region. A split keeps that value. A merge raises it for one of its two regions, and could so hide
// a deletion there. The store therefore reports the old and the new value, and any other change counts as a deletion.

import { compareBytes, smallerKey } from '#base/bytes/bytes'
import { lowerBound, minBigInt } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { text } from '#locales/database/text'
import { ReadPointService, type GetReadPointResponse } from '#proto/sandbox/read_point_pb'
import { isEmptyRange, rangeContains, rangeCovers, type KeyRange } from '../model/key-range'
import { isTransactionalKey } from '../model/keys/store-key'
import { RetryBackOff } from './calls/back-off'
import type { OperationOptions } from './calls/deadline'
import { missingRegionError, type ClientCore, type CoverageOptions } from './client-core'

/** The state of a range's region at one moment. */
export interface ReadPoint {
  readonly range: KeyRange
  /** The timestamp at which to read. It is 0 with transactions, and if the range has had no write. */
  readonly timestamp: bigint
  /** The wall time in ms at which values count as expired. */
  readonly atMs: number
  readonly historyStartTs: bigint
}

type Answer = ReadPoint & Pick<GetReadPointResponse, 'leaseId' | 'hadLease' | 'historyRaises'>

interface Question {
  readonly range: KeyRange
  readonly leaseId?: number
}

const MAX_CONCURRENT_CALLS = 64
/** The time limit of a call that begins after regions that do not answer have used up the time of the round. */
const LATE_CALL_TIMEOUT_MS = 2_000
/** The wait for all regions before a read with a limit, which may never reach those that do not answer. */
const LIMITED_WAIT_MS = 1_000
/** If the clocks of two stores differ by less than this, both judge expiry at one time, so that rows expire together. */
const SAME_CLOCK_MS = 1_000
const MIN_LEASE_MS = 1_000
/** A lease must outlast two rounds, also on a machine that has become busier. */
const LEASE_PER_ROUND_TIME = 4

/** The read points of one snapshot of our own stores. Methods throw the errors of `RegionCaller.call`. */
export class ReadPoints {
  readonly #core: ClientCore
  #points: ReadPoint[]
  /** The time that was spent on regions that did not answer. */
  #waitedMs = 0
  /** The points whose ranges were read, but not checked afterwards. */
  readonly #uncheckedPoints = new Set<ReadPoint>()
  /** The last point that was taken after others. It belongs with them only if their regions have had no write since. */
  #latePoint: ReadPoint | undefined

  constructor(core: ClientCore, earlier: readonly ReadPoint[] = []) {
    this.#core = core
    this.#points = [...earlier]
  }

  /** The points so far, in key order. */
  get points(): readonly ReadPoint[] {
    return this.#points
  }

  /**
   * Takes the read points of all regions in the ranges. A region that does not answer is asked again when it is read.
   * @param takeTimestamp returns a timestamp that is above all earlier ones of the cluster, and below all later ones; or
   * undefined without coordinators
   * @throws SandboxError CLIENT_TIMED_OUT if leaders or regions keep changing
   */
  async take(
    ranges: readonly KeyRange[],
    takeTimestamp: () => Promise<bigint | undefined>,
    { isLimited, ...readOptions }: OperationOptions & CoverageOptions & { readonly isLimited: boolean },
  ): Promise<void> {
    const { clock, random } = this.#core
    const { timeoutMs } = this.#core.deadline(readOptions)
    const options = { ...readOptions, timeoutMs: isLimited ? Math.min(timeoutMs, LIMITED_WAIT_MS) : timeoutMs }
    let answers = await this.#askAll(await this.#splitByRegion(ranges, readOptions), options)
    const deadline = this.#core.deadline(readOptions)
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
    this.#points = answers.map((answer) => pointOf(answer, answers[0], limitTs))
  }

  /** Returns the present read points of ranges that are each within a region, without those that do not answer. */
  async peek(ranges: readonly KeyRange[], options: OperationOptions): Promise<readonly bigint[]> {
    const answers = await this.#askAll(
      ranges.map((range) => ({ range })),
      options,
    )
    return answers.map(({ timestamp }) => timestamp)
  }

  /**
   * Yields the parts of a range in key order, each with its point, and checks each once it is read. It takes missing
   * points one by one.
   * @throws as {@link verify}
   */
  async *partsOf(range: KeyRange, options: OperationOptions & CoverageOptions): AsyncGenerator<ReadPoint, void, void> {
    for (let rest = range; !isEmptyRange(rest);) {
      let point = pointAt(this.#points, rest.start)
      if (point === undefined) {
        const start = await this.#core.firstCoveredKey(rest, this.#core.deadline(options), options)
        if (start === undefined) return
        rest = { start, end: range.end }
        point = pointAt(this.#points, start) ?? (await this.#takeLate(rest, options))
      }
      this.#uncheckedPoints.add(point)
      const end = smallerKey(range.end, point.range.end)
      yield { ...point, range: { start: rest.start, end } }
      await this.#check(point, options)
      rest = { start: end, end: range.end }
    }
  }

  /**
   * Checks that the parts that were read belong to one moment, and have lost no rows since.
   * @throws SandboxError CLIENT_INCOMPLETE_READ
   */
  async verify(options: OperationOptions): Promise<void> {
    const late = this.#latePoint
    const earlierPoints = late === undefined ? [] : this.#points.filter((point) => point !== late)
    const semaphore = new Semaphore(MAX_CONCURRENT_CALLS)
    const checks = [...new Set([...earlierPoints, ...this.#uncheckedPoints])].map((point) =>
      semaphore.run(() => this.#check(point, options, late !== undefined && point !== late)),
    )
    await Promise.allSettled(checks)
    await Promise.all(checks)
  }

  async #check(point: ReadPoint, { signal, timeoutMs }: OperationOptions, mustBeUnchanged = false): Promise<void> {
    const { range, timestamp } = point
    const wasEmpty = timestamp === 0n && !isTransactionalKey(range.start)
    for (const now of await this.#ask({ range }, { signal, timeoutMs })) {
      if (!wasEmpty && (now.timestamp < timestamp || !hasSameHistory(point, now)))
        throw changedError('rangeDeleted', range)
      if (mustBeUnchanged && now.timestamp !== timestamp) throw changedError('changedDuringRead', range)
    }
    this.#uncheckedPoints.delete(point)
  }

  /** Takes the read point of the region in which `range` begins. */
  async #takeLate({ start, end }: KeyRange, options: OperationOptions): Promise<ReadPoint> {
    const timeoutMs = timeLeft(this.#core.deadline(options).timeoutMs, this.#waitedMs)
    const answer = await this.#askFirst({ range: { start, end } }, { ...options, timeoutMs })
    const position = lowerBound(this.#points, ({ range }) => compareBytes(range.start, start) < 0)
    const range = { start, end: smallerKey(answer.range.end, this.#points[position]?.range.start ?? end) }
    this.#latePoint = pointOf({ ...answer, range }, this.#points[0])
    this.#points.splice(position, 0, this.#latePoint)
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

  /** Runs one round, without the regions that do not answer. Ends the leases of the last round, and begins new ones if `leaseMs` is set. */
  async #askAll(questions: readonly Question[], options: OperationOptions, leaseMs = 0): Promise<Answer[]> {
    const deadline = this.#core.deadline(options)
    const semaphore = new Semaphore(MAX_CONCURRENT_CALLS)
    const askInTime = (question: Question) => {
      const elapsedMs = () => deadline.timeoutMs - deadline.remainingMs
      const timeoutMs = timeLeft(deadline.timeoutMs, elapsedMs())
      // The read asks again, and reports the error.
      return this.#ask(question, { ...options, timeoutMs }, leaseMs).catch(() => {
        this.#waitedMs = Math.max(this.#waitedMs, elapsedMs())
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
    const end = smallerKey(range.end, route.range.end)
    const atMs = Number(response.wallTimeMs)
    return { ...response, range: { start: range.start, end }, atMs }
  }
}

/** Returns the point whose range has the key. The points must be in key order. */
function pointAt(points: readonly ReadPoint[], key: Uint8Array): ReadPoint | undefined {
  const point = points[lowerBound(points, ({ range }) => compareBytes(range.end, key) <= 0)]
  return point !== undefined && rangeContains(point.range, key) ? point : undefined
}

/** Whether only merges have changed `historyStartTs` for the keys of `now` since the point was taken. */
function hasSameHistory(point: ReadPoint, now: Answer): boolean {
  let expectedTs = point.historyStartTs
  for (const raise of now.historyRaises)
    if (raise.fromTs === expectedTs && rangeCovers(raise, now.range)) expectedTs = raise.toTs
  return expectedTs === now.historyStartTs
}

/** Returns the point of an answer, with the time of the first point if their stores have the same clock. */
function pointOf(answer: Answer, first: ReadPoint = answer, limitTs = answer.timestamp): ReadPoint {
  const { range, timestamp, historyStartTs } = answer
  const atMs = Math.abs(answer.atMs - first.atMs) < SAME_CLOCK_MS ? first.atMs : answer.atMs
  return { range, timestamp: minBigInt(timestamp, limitTs), atMs, historyStartTs }
}

/** Returns the time limit of a call after `waitedMs` of `timeoutMs` were spent on regions that do not answer. */
const timeLeft = (timeoutMs: number, waitedMs: number): number =>
  Math.max(timeoutMs - waitedMs, Math.min(timeoutMs, LATE_CALL_TIMEOUT_MS))

const changedError = (reason: 'rangeDeleted' | 'changedDuringRead', { start }: KeyRange): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text(`requestErrors.${reason}`, { key: text.key(start) }), {
    details: { reason },
  })
