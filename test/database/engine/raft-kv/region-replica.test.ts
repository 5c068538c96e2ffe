import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeCommand } from '#database/engine/command/command-codec'
import type { EngineContext } from '#database/engine/engine-context'
import { proposalError } from '#database/engine/raft-kv/region-replica'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { StageName } from '#database/tracing/common/stages'
import { commandDatum } from '#database/tracing/stage-data'
import type { RequestTrace, StageOutcome } from '#database/tracing/trace-probe'
import { Errno } from '#proto/dingodb/error_pb'
import { replicatedFixture, type ReplicatedFixture } from '../support/replicated-fixture'
import { testReplica, withMembers } from '../support/test-records'

const FIRST = 20001
const SECOND = 20002
const bytes = (content: string) => new TextEncoder().encode(content)
const region = testReplica({ id: 1, range: { start: bytes('a'), end: bytes('z') } })
const context: EngineContext = { regionId: 1, epoch: region.epoch }

let fixture: ReplicatedFixture

const put = (value: string, ownContext = context, storeId = FIRST) =>
  fixture.engine(storeId).asyncWrite(ownContext, { kind: 'put', entries: [{ key: bytes('k'), value: bytes(value) }] })

const transfer = (from: number, to: number) => fixture.settle(fixture.store(from).engine.transferLeader(1, to))

async function storedValue(storeId = FIRST): Promise<string> {
  const reader = await fixture.settle(fixture.engine(storeId).newReader(context))
  return new TextDecoder().decode(await reader.kvGet(bytes('k')))
}

beforeEach(async () => {
  fixture = await replicatedFixture()
  const peers = { voters: fixture.storeIds, learners: [] }
  for (const id of fixture.storeIds) await fixture.settle(fixture.engine(id).addRegion(...withMembers(region, peers)))
  fixture.store(FIRST).engine.campaign(1)
  await fixture.until(() => fixture.engine(FIRST).status(1)?.raftState === 'STATE_LEADER')
  await fixture.settle(put('initial'))
})

afterEach(async () => {
  expect(fixture.failures).toEqual([])
  await fixture.dispose()
})

/** The context of a write that a breakpoint pauses at a stage. */
function pausedAt(paused: StageName) {
  const outcomes = new Map<StageName, StageOutcome | Promise<StageOutcome>>()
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
    enter: (stage) => ({
      resumed: stage === paused ? held : undefined,
      leave: (outcome) => void (outcome && outcomes.set(stage, outcome())),
    }),
    linkEntry: () => undefined,
  }
  return { context: { ...context, trace }, resume, outcomes }
}

const errorOf = (write: Promise<unknown>) =>
  write.then(
    () => Errno.OK,
    (error: unknown) => errnoOf(error),
  )

test('concurrent writes take one timestamp each, in the order of their entries', async () => {
  const next = vi.spyOn(fixture.store(FIRST).timestamps, 'next')
  const results = await fixture.settle(Promise.all(['1', '2', '3'].map((value) => put(value))))
  expect(results.map(({ ts }) => ts)).toEqual(next.mock.results.map(({ value }) => value))
  expect(results.map(({ entry }) => entry?.index)).toEqual([4, 5, 6])
})

test('the trace of an overtaken write shows the command with its new timestamp', async () => {
  const paused = pausedAt('raftManager.route')
  const write = put('paused', paused.context)
  await fixture.advance(10)
  await fixture.settle(put('overtaking'))
  paused.resume()
  const { ts } = await fixture.settle(write)
  const datum = { kind: 'put', entries: [{ key: bytes('k'), value: bytes('paused') }] } as const
  const outcome = await paused.outcomes.get('raftNode.propose')
  expect(outcome?.after).toContainEqual(commandDatum(encodeCommand({ ...context, ts, datum })))
})

test.each<StageName>(['engine.asyncWrite', 'raftManager.route', 'raftNode.propose'])(
  'a write that is paused at %s delays no other, and becomes the newest version afterwards',
  async (stage) => {
    const paused = pausedAt(stage)
    const write = put('paused', paused.context)
    await fixture.advance(10)
    const overtaking = await fixture.settle(put('overtaking'))
    paused.resume()
    expect((await fixture.settle(write)).ts).toBeGreaterThan(overtaking.ts)
    expect(await storedValue()).toBe('paused')
  },
)

test('an overtaken write is dropped if its client gives up while it waits for a new timestamp', async () => {
  const paused = pausedAt('raftNode.propose')
  const rpc = { aborted: false }
  const write = put('paused', { ...paused.context, rpc })
  await fixture.advance(10)
  await fixture.settle(put('overtaking'))
  vi.spyOn(fixture.store(FIRST).timestamps, 'next').mockImplementationOnce(async (after) => {
    rpc.aborted = true
    return after + 1n
  })
  paused.resume()
  await expect(fixture.settle(write)).rejects.toMatchObject({ code: 'CANCELLED' })
  expect(await storedValue()).toBe('overtaking')
})

test('a paused write is refused if its replica no longer leads', async () => {
  const paused = pausedAt('raftNode.propose')
  const write = errorOf(put('paused', paused.context))
  await fixture.advance(10)
  await transfer(FIRST, SECOND)
  paused.resume()
  expect(await fixture.settle(write)).toBe(Errno.ERAFT_NOTLEADER)
  expect(await storedValue(SECOND)).toBe('initial')
})

test('a write with a timestamp from an earlier term gets one above those of the leader in between', async () => {
  const paused = pausedAt('raftNode.propose')
  const write = put('paused', paused.context)
  await fixture.advance(10)
  await transfer(FIRST, SECOND)
  await fixture.settle(put('in between', context, SECOND))
  await transfer(SECOND, FIRST)
  paused.resume()
  await fixture.settle(write)
  expect(await storedValue()).toBe('paused')
})

test('a write that waits for a timestamp is refused as soon as its replica stops leading', async () => {
  vi.spyOn(fixture.store(FIRST).timestamps, 'next').mockReturnValue(new Promise(() => undefined) as never)
  const write = errorOf(put('waiting'))
  await transfer(FIRST, SECOND)
  expect(await fixture.settle(write)).toBe(Errno.ERAFT_NOTLEADER)
})

test('a write that is paused when its replica is removed is refused with ERAFT_NOT_FOUND', async () => {
  const paused = pausedAt('raftNode.propose')
  const write = errorOf(put('paused', paused.context))
  await fixture.advance(10)
  await fixture.settle(fixture.engine(FIRST).removeRegion(1))
  paused.resume()
  expect(await write).toBe(Errno.ERAFT_NOT_FOUND)
})

test('reports EILLEGAL_PARAMTETERS for a command that is too long and passes other errors on', () => {
  expect(errnoOf(proposalError(7, new SandboxError('INVALID_ARGUMENT', 'Too long.')))).toBe(Errno.EILLEGAL_PARAMTETERS)
  expect(proposalError(7, new SandboxError('DISK_FULL', 'Full.')).code).toBe('DISK_FULL')
})
