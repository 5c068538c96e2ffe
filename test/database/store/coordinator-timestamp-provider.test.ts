import { create } from '@bufbuild/protobuf'
import fc from 'fast-check'
import { beforeEach, describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import { dingoError, errnoOf } from '#database/rpc/errors/dingo-error'
import { CoordinatorTimestampProvider } from '#database/store/coordinator-timestamp-provider'
import type { CoordinatorCalls } from '#database/store/store-node-options'
import { Errno } from '#proto/dingodb/error_pb'
import { TsoResponseSchema, type TsoRequest } from '#proto/dingodb/meta_pb'

/** An oracle that counts on, takes 10 ms for an answer, and can be made to fail. */
class Oracle {
  readonly clock: SimulatedClock
  nextTs = 1000n
  fetches = 0
  underWay = 0
  mostUnderWay = 0
  failure: unknown
  isEmpty = false

  constructor(clock: SimulatedClock) {
    this.clock = clock
  }

  /** Has the signature of `CoordinatorCalls.call`. */
  readonly call = (async (_method: unknown, { count }: TsoRequest, { signal }: { signal: AbortSignal }) => {
    this.fetches++
    this.mostUnderWay = Math.max(this.mostUnderWay, ++this.underWay)
    try {
      await this.clock.sleep(10, signal)
      if (this.failure !== undefined) throw this.failure
      const startTimestamp = { physical: this.nextTs >> 18n, logical: this.nextTs % 2n ** 18n }
      this.nextTs += count
      return create(TsoResponseSchema, this.isEmpty ? {} : { startTimestamp, count })
    } finally {
      this.underWay--
    }
  }) as unknown as CoordinatorCalls['call']
}

describe('CoordinatorTimestampProvider', () => {
  let clock: SimulatedClock
  let oracle: Oracle
  beforeEach(() => {
    clock = new SimulatedClock()
    oracle = new Oracle(clock)
  })
  const provider = () => new CoordinatorTimestampProvider(oracle, clock, 8)
  /** Lets time pass until what is waited for is there. */
  const take = async <Given>(given: Given | Promise<Given>): Promise<Given> => {
    if (!(given instanceof Promise)) return given
    const settled = given.then(
      (value) => ({ value }),
      (thrown: unknown) => ({ thrown }),
    )
    let result: { value: Given } | { thrown: unknown } | undefined
    void settled.then((ended) => (result = ended))
    await clock.runUntil(() => result !== undefined)
    const ended = await settled
    if ('thrown' in ended) throw ended.thrown
    return ended.value
  }

  it('causes no warning about leaks when many transactions commit at once', async () => {
    const warnings: Error[] = []
    const note = (warning: Error) => warnings.push(warning)
    process.on('warning', note)
    const timestamps = provider()
    const commits = []
    for (let turn = 0; turn < 20; turn += 1) {
      commits.push(timestamps.fresh())
      await clock.advance(0)
    }
    await take(Promise.all(commits))
    await new Promise((resolve) => setImmediate(resolve))
    process.off('warning', note)
    expect(warnings).toEqual([])
  })

  it('shares a call for fresh timestamps only among callers that asked before it began', async () => {
    const timestamps = provider()
    const early = [timestamps.fresh(), timestamps.fresh()]
    await clock.advance(1)
    expect(await take(Promise.all([...early, timestamps.fresh()]))).toEqual([1000n, 1001n, 1002n])
    expect(oracle.fetches).toBe(2)
  })

  it('fetches nothing before it is asked, and hands out at once from then on', async () => {
    const timestamps = provider()
    await clock.advance(60_000)
    expect(oracle.fetches).toBe(0)
    expect(await take(timestamps.next(0n))).toBe(1000n)
    expect(timestamps.next(0n)).toBe(1001n)
    expect(oracle.fetches).toBe(1)
  })

  it('fetches the next batch when half of one is used, one at a time', async () => {
    const timestamps = provider()
    await take(timestamps.next(0n))
    for (let ts = 1001n; ts < 1004n; ts++) expect(timestamps.next(0n)).toBe(ts)
    expect(oracle.fetches).toBe(1)
    expect(timestamps.next(0n)).toBe(1004n)
    expect(oracle.fetches).toBe(2)
    expect(timestamps.next(0n)).toBe(1005n)
    await clock.advance(10)
    for (let ts = 1006n; ts < 1012n; ts++) expect(timestamps.next(0n)).toBe(ts)
    expect([oracle.fetches, oracle.mostUnderWay]).toEqual([2, 1])
  })

  it('never makes a caller wait who needs a timestamp every second', async () => {
    const timestamps = provider()
    await take(timestamps.next(0n))
    for (let second = 0; second < 30; second += 1) {
      await clock.advance(1_000)
      expect(timestamps.next(0n)).toBeTypeOf('bigint')
    }
  })

  it('gives many callers at once different timestamps, in their order', async () => {
    const timestamps = provider()
    const given = await take(Promise.all([...Array(50).keys()].map(() => Promise.resolve(timestamps.next(0n)))))
    expect(new Set(given).size).toBe(50)
    expect([...given].sort()).toEqual(given)
    expect(oracle.mostUnderWay).toBe(1)
  })

  it('skips within a batch, and fetches a new batch for timestamps beyond it', async () => {
    const timestamps = provider()
    await take(timestamps.next(0n))
    expect(timestamps.next(1002n)).toBe(1003n)
    expect(timestamps.next(0n)).toBe(1004n)
    await clock.advance(10)
    oracle.nextTs = 5000n
    expect(await take(timestamps.next(4000n))).toBe(5000n)
    expect(timestamps.next(0n)).toBe(5001n)
  })

  it('keeps its batch when one region is ahead of the oracle', async () => {
    const timestamps = provider()
    await take(timestamps.next(0n))
    const refused = take(timestamps.next(1_000_000n))
    await expect(refused).rejects.toThrow('not above 1000000')
    expect(timestamps.next(0n)).toBeTypeOf('bigint')
  })

  it('drops what is left of a batch that is too old', async () => {
    const timestamps = provider()
    await take(timestamps.next(0n))
    await clock.advance(4_000)
    expect(timestamps.next(0n)).toBe(1001n)
    await clock.advance(1_000)
    expect(await take(timestamps.next(0n))).toBe(1008n)
    expect(timestamps.metrics()).toMatchObject({ handedOut: 3, dropped: 1, fetched: 2, available: 7 })
  })

  it('tries again after a failure, and refuses after its time', async () => {
    const timestamps = provider()
    oracle.failure = dingoError(Errno.ERAFT_NOTLEADER, 'there is no leader')
    const waiting = take(timestamps.next(0n))
    await expect(waiting).rejects.toThrow(/ERAFT_NOTLEADER: there is no leader/)
    await expect(waiting.catch((thrown: unknown) => errnoOf(thrown))).resolves.toBe(Errno.ETSO_NOT_AVAILABLE)
    expect(oracle.fetches).toBeGreaterThan(10)
    expect(timestamps.metrics()).toMatchObject({ refused: 1, fetched: 0 })
    const second = take(timestamps.next(0n))
    oracle.failure = undefined
    expect(await second).toBe(1000n)
  })

  it('refuses callers when the coordinators return no timestamps', async () => {
    oracle.isEmpty = true
    await expect(take(provider().next(0n))).rejects.toThrow('returned no timestamps')
  })

  it('refuses those who wait when it is closed', async () => {
    const timestamps = provider()
    const waiting = timestamps.next(0n)
    timestamps.close()
    timestamps.close()
    await expect(take(waiting)).rejects.toThrow('stopping')
    await expect(take(timestamps.next(0n))).rejects.toThrow('stopping')
    expect(clock.pendingCount).toBe(0)
  })

  it('always grows and is always above what was asked for, in any sequence of events', async () => {
    const step = fc.record({ ahead: fc.integer({ min: -20, max: 20 }), waitMs: fc.integer({ min: 0, max: 3000 }) })
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
        clock = new SimulatedClock()
        oracle = new Oracle(clock)
        const timestamps = provider()
        let last = 0n
        for (const { ahead, waitMs } of steps) {
          const after = last + BigInt(ahead)
          oracle.nextTs += BigInt(Math.max(ahead, 0))
          const ts = await take(timestamps.next(after))
          expect(ts).toBeGreaterThan(last)
          expect(ts).toBeGreaterThan(after)
          last = ts
          await clock.advance(waitMs)
        }
      }),
      { numRuns: 50 },
    )
  })
})
