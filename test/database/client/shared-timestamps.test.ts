import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { Deadline, type OperationOptions } from '#database/client/calls/deadline'
import type { ClientCore } from '#database/client/client-core'
import { newTimestamp } from '#database/client/transactions/transaction-calls'
import { SharedTimestampCalls } from '#database/rpc/shared-timestamp-calls'
import { TsoResponseSchema, type TsoRequest } from '#proto/dingodb/meta_pb'

/** Creates a client whose calls to the TSO wait until the test answers them. */
function setUp() {
  const clock = new SimulatedClock()
  const calls: Array<{
    count: bigint
    deadline: Deadline
    answer(firstTs: bigint, count?: bigint): void
    fail(error: Error): void
  }> = []
  const callCoordinator = (_method: unknown, request: TsoRequest, deadline: Deadline) =>
    new Promise((resolve, reject) => {
      const { remainingMs } = deadline
      if (remainingMs < Infinity) clock.setTimer(remainingMs, () => reject(new Error(`no answer in ${remainingMs} ms`)))
      const answer = (logical: bigint, count = request.count) =>
        resolve(create(TsoResponseSchema, { startTimestamp: { logical }, count }))
      calls.push({ count: request.count, deadline, answer, fail: reject })
    })
  const core = { callCoordinator, timestampCalls: new SharedTimestampCalls(clock) } as unknown as ClientCore
  const ask = (count: bigint, options: OperationOptions = {}) =>
    newTimestamp(core, new Deadline(clock, options.timeoutMs ?? 1_000, options), count)
  return { clock, calls, ask, endTurn: () => clock.advance(0) }
}

it('gives each caller of a turn the last timestamp of its own part of one call', async () => {
  const { calls, ask, endTurn } = setUp()
  const timestamps = Promise.all([ask(16n), ask(1n), ask(16n, { timeoutMs: 1_005 })])
  await endTurn()
  expect(calls).toMatchObject([{ count: 33n }])
  calls[0]?.answer(100n)
  expect(await timestamps).toEqual([115n, 116n, 132n])
})

it('neither joins nor waits for a call that has already been sent', async () => {
  const { calls, ask, endTurn } = setUp()
  void ask(1n)
  await endTurn()
  const later = ask(1n)
  await endTurn()
  expect(calls).toHaveLength(2)
  calls[1]?.answer(200n)
  expect(await later).toBe(200n)
})

it.each([
  ['an earlier deadline', { timeoutMs: 999 }],
  ['a much later deadline', { timeoutMs: 1_020 }],
  ['no deadline', { timeoutMs: Infinity }],
  ['another signal', { signal: new AbortController().signal }],
  ['a trace', { traceId: 'trace' }],
])('sends a separate call for a caller with %s', async (_name, options) => {
  const { calls, ask, endTurn } = setUp()
  void Promise.all([ask(1n), ask(5n, options), ask(1n)])
  await endTurn()
  expect(calls).toHaveLength(2)
  expect(calls.find(({ count }) => count === 5n)?.deadline).toMatchObject(options)
})

it('limits the number of timestamps in a shared call', async () => {
  const { calls, ask, endTurn } = setUp()
  for (let caller = 0; caller < 257; caller += 1) void ask(16n)
  await endTurn()
  expect(calls).toMatchObject([{ count: 4096n }, { count: 16n }])
})

it('lets each caller ask alone if the TSO returns too few timestamps', async () => {
  const { calls, ask, endTurn } = setUp()
  const timestamps = Promise.all([ask(1n), ask(1n)])
  await endTurn()
  calls[0]?.answer(100n, 1n)
  await endTurn()
  calls[1]?.answer(101n)
  calls[2]?.answer(102n)
  expect(await timestamps).toEqual([101n, 102n])
})

it('lets a caller continue until its own deadline after that of the shared call', async () => {
  const { clock, calls, ask } = setUp()
  const outcomes = Promise.allSettled([ask(1n), ask(1n, { timeoutMs: 1_005 })])
  await clock.advance(1_002)
  calls[1]?.answer(100n)
  expect(await outcomes).toMatchObject([{ status: 'rejected' }, { value: 100n }])
})

it('reports the error of the shared call if the retry also runs out of time', async () => {
  const { clock, ask } = setUp()
  const outcomes = Promise.allSettled([ask(1n), ask(1n, { timeoutMs: 1_005 })])
  await clock.advance(1_005)
  expect((await outcomes)[1]).toMatchObject({ reason: { message: 'no answer in 1000 ms' } })
})

it('reports the error of a retry that fails before its deadline', async () => {
  const { clock, calls, ask } = setUp()
  const outcomes = Promise.allSettled([ask(1n), ask(1n, { timeoutMs: 1_005 })])
  await clock.advance(1_002)
  calls[1]?.fail(new Error('refused'))
  expect((await outcomes)[1]).toMatchObject({ reason: { message: 'refused' } })
})
