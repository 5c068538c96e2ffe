import { beforeEach, expect, test } from 'vitest'
import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import type { EngineContext } from '#database/engine/engine-context'
import { replicaNotFound } from '#database/engine/engine-errors'
import { RegionLeadership } from '#database/engine/raft-kv/region-leadership'
import { WriteQueue } from '#database/engine/raft-kv/write-queue'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { StageName } from '#database/tracing/common/stages'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { Errno } from '#proto/dingodb/error_pb'

const REGION = 7
const datums = [{ kind: 'put', entries: [{ key: new Uint8Array([1]), value: new Uint8Array([2]) }] }] as const
const context: EngineContext = { regionId: REGION, epoch: { confVersion: 1, version: 1 } }

let clock: SimulatedClock
let leadership: RegionLeadership
let queue: WriteQueue
let proposed: number

beforeEach(() => {
  clock = new SimulatedClock()
  leadership = new RegionLeadership(REGION, clock, {})
  leadership.roleChanged({ leader: 1, role: 'leader' }, 1)
  leadership.applied([{ index: 1, term: 1, type: 'command', data: new Uint8Array() }])
  let ts = 0n
  proposed = 0
  queue = new WriteQueue({
    regionId: REGION,
    clock,
    leadership,
    timestamps: { next: () => (ts += 1n) },
    machine: { maxAppliedTs: 0n },
    failure: () => undefined,
    leaderWaitMs: 1_000,
    route: () => ({
      commitTimeOf: () => undefined,
      propose: () => {
        proposed += 1
        const result = { kind: 'applied', ts: BigInt(proposed), keyStates: [] } as const
        return Promise.resolve({ kind: 'applied', index: proposed + 1, term: 1, result })
      },
    }),
  })
})

/** The context of a write that a breakpoint pauses at a stage. */
function pausedAt(paused: StageName): { readonly context: EngineContext; resume(): void } {
  let resume = (): void => undefined
  const held = new Promise<{ kind: 'deliver' }>((resolve) => {
    resume = () => {
      resolve({ kind: 'deliver' })
    }
  })
  const trace: RequestTrace = {
    traceId: 'paused',
    operation: 'KvPut',
    pausedMs: 0,
    enter: (stage) => ({ resumed: stage === paused ? held : undefined, leave: () => undefined }),
    linkEntry: () => undefined,
  }
  return { context: { ...context, trace }, resume }
}

const errorOf = (write: Promise<unknown>) =>
  write.then(
    () => Errno.OK,
    (error: unknown) => errnoOf(error),
  )

test('a write that is paused at engine.asyncWrite does not hold up other writes', async () => {
  const paused = pausedAt('engine.asyncWrite')
  const first = queue.write(paused.context, datums)
  await queue.write(context, datums)
  expect(proposed).toBe(1)
  paused.resume()
  await first
  expect(proposed).toBe(2)
})

test('writes behind a paused one are refused when leadership is lost', async () => {
  const paused = pausedAt('raftNode.propose')
  const first = errorOf(queue.write(paused.context, datums))
  const second = errorOf(queue.write(context, datums))
  await new Promise<void>((resolve) => void queueMicrotask(resolve))
  leadership.roleChanged({ leader: 2, role: 'follower' }, 2)
  expect(await second).toBe(Errno.ERAFT_NOTLEADER)
  paused.resume()
  expect(await first).toBe(Errno.ERAFT_NOTLEADER)
  expect(proposed).toBe(0)
})

test('a write with a timestamp from an earlier term is refused, although its replica leads again', async () => {
  const paused = pausedAt('raftNode.propose')
  const write = errorOf(queue.write(paused.context, datums))
  await clock.settle()
  leadership.roleChanged({ leader: 2, role: 'follower' }, 2)
  leadership.roleChanged({ leader: 1, role: 'leader' }, 3)
  leadership.applied([{ index: 3, term: 3, type: 'command', data: new Uint8Array() }])
  paused.resume()
  expect(await write).toBe(Errno.ERAFT_NOTLEADER)
  expect(proposed).toBe(0)
  expect(await errorOf(queue.write(context, datums))).toBe(Errno.OK)
})

test('a write that is paused when the replica ends is refused with the reason of the end', async () => {
  const paused = pausedAt('raftNode.propose')
  const write = errorOf(queue.write(paused.context, datums))
  for (let turn = 0; turn < 10; turn += 1) await Promise.resolve()
  leadership.end()
  queue.close(() => replicaNotFound(REGION))
  paused.resume()
  expect(await write).toBe(Errno.ERAFT_NOT_FOUND)
})
