import { describe, expect, it } from 'vitest'
import type { EngineTimes } from '#database/engine/engine-context'
import { TransactionCollector } from '#database/engine/transactions/transaction-collector'
import type { Replica } from '#database/model/replica'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { regionsInLog } from '#test/database/raft/log/support/regions-in-log'
import { replicatedFixture } from '../support/replicated-fixture'
import { testReplica, withMembers } from '../support/test-records'

const bytes = (content: string) => new TextEncoder().encode(content)
const region = testReplica({
  id: 1,
  epoch: { confVersion: 1, version: 1 },
  range: { start: bytes('a'), end: bytes('z') },
})
const context = { regionId: 1, epoch: region.epoch }
const datum = { kind: 'put' as const, entries: [{ key: bytes('b'), value: bytes('1') }] }
const errnoOfWork = (work: Promise<unknown>) =>
  work.then(
    () => Errno.OK,
    (error: unknown) => errnoOf(error),
  )

describe('RaftKvEngine', () => {
  it('leads soon after campaign() and reports it once it accepts writes', async () => {
    const events: string[] = []
    const fixture = await replicatedFixture({
      listener: (storeId) => ({
        leaderStarted: (regionId, term) => events.push(`${storeId} leads ${regionId} in ${term}`),
        leaderStopped: (regionId) => events.push(`${storeId} led ${regionId}`),
      }),
    })
    const peers = { voters: fixture.storeIds, learners: [] }
    for (const storeId of fixture.storeIds)
      await fixture.settle(fixture.engine(storeId).addRegion(...withMembers(region, peers)))
    // Deciding when to campaign is up to the store: before its election timeout, no replica does so itself.
    await fixture.advance(900)
    expect(events).toEqual([])
    const begun = fixture.nowMs()
    fixture.engine(20002).replication!.campaign(1)
    await fixture.until(() => events.length > 0)
    expect(fixture.nowMs() - begun).toBeLessThan(100)
    expect(events).toEqual(['20002 leads 1 in 2'])
    const times: EngineTimes = { write: undefined }
    await fixture.settle(fixture.engine(20002).asyncWrite({ ...context, times }, datum))
    const { proposedMs = 0, committedMs = 0, applyBeganMs = 0, storeWriteMs = 0, appliedMs = 0 } = times.write ?? {}
    // The entry was written and acknowledged by a follower in between.
    expect(committedMs).toBeGreaterThan(proposedMs)
    expect([committedMs, applyBeganMs, storeWriteMs, appliedMs]).toEqual(
      [committedMs, applyBeganMs, storeWriteMs, appliedMs].sort((a, b) => a - b),
    )
    fixture.cutOff(20002)
    await fixture.until(() => events.length > 2)
    expect(events).toContain('20002 led 1')
    expect(fixture.failures).toEqual([])
    await fixture.dispose()
  })

  it('makes a write wait for a new leader to become ready, up to the configured time', async () => {
    const fixture = await replicatedFixture({ settings: { leaderWaitMs: 300 } })
    const peers = { voters: fixture.storeIds, learners: [] }
    await fixture.settle(
      Promise.all(fixture.storeIds.map((storeId) => fixture.engine(storeId).addRegion(...withMembers(region, peers)))),
    )
    fixture.engine(20001).replication!.campaign(1)
    await fixture.until(() => fixture.engine(20001).status(1)?.raftState === 'STATE_LEADER')
    fixture.cutOff(20001)
    const begun = fixture.nowMs()
    const waiting = [1, 2, 3].map(() => errnoOfWork(fixture.engine(20001).asyncWrite(context, datum)))
    const believed = fixture.engine(20001).newReader({ ...context, readMode: 'leader' })
    expect(await errnoOfWork(believed)).toBe(Errno.ERAFT_NOT_CONSISTENT_READ)
    expect(await fixture.settle(Promise.all(waiting))).toEqual(waiting.map(() => Errno.ERAFT_NOTLEADER))
    expect(fixture.nowMs() - begun).toBeLessThan(600)
    await fixture.dispose()
  })

  it('reports ERAFT_INIT for a region that cannot be opened and opens it later when possible', async () => {
    const fixture = await replicatedFixture({ storeIds: [20001] })
    const peers = { voters: [20001], learners: [] }
    const { engine, manager } = fixture.store(20001)
    await fixture.settle(manager.close())
    expect(await errnoOfWork(fixture.settle(engine.addRegion(...withMembers(region, peers))))).toBe(Errno.ERAFT_INIT)
    await fixture.restart(20001, 'crash')
    await fixture.settle(fixture.engine(20001).addRegion(...withMembers(region, peers)))
    await fixture.until(() => fixture.engine(20001).status(1)?.raftState === 'STATE_LEADER')
    const { entry } = await fixture.settle(fixture.engine(20001).asyncWrite(context, datum))
    expect(entry?.index).toBeGreaterThan(1)
    await fixture.dispose()
  })

  it('removes old versions in the way of the present range, which a joining replica learns only later', async () => {
    const fixture = await replicatedFixture({ storeIds: [20001] })
    const engine = fixture.engine(20001)
    const joining: { -readonly [Name in keyof Replica]: Replica[Name] } = { ...region }
    await fixture.settle(engine.addRegion(...withMembers(joining, { voters: [20001], learners: [] })))
    await fixture.until(() => engine.status(1)?.raftState === 'STATE_LEADER')
    await fixture.settle(engine.asyncWrite(context, datum))
    const before = engine.collector?.(1)
    expect(engine.collector?.(1)).toBe(before)
    joining.range = { start: bytes('x'), end: bytes('y') }
    expect(engine.collector?.(1)).toBeInstanceOf(TransactionCollector)
    await fixture.dispose()
  })

  it('refuses waiting writes with ERAFT_NOT_FOUND when their replica is removed', async () => {
    const fixture = await replicatedFixture()
    const peers = { voters: fixture.storeIds, learners: [] }
    for (const storeId of fixture.storeIds)
      await fixture.settle(fixture.engine(storeId).addRegion(...withMembers(region, peers)))
    const engine = fixture.engine(20001)
    engine.replication!.campaign(1)
    await fixture.until(() => engine.status(1)?.raftState === 'STATE_LEADER')
    fixture.cutOff(20001)
    // No entry of its term is applied, so the writes wait.
    const waiting = [1, 2, 3].map(() => errnoOfWork(engine.asyncWrite(context, datum)))
    await fixture.settle(engine.removeRegion(1))
    expect(await fixture.settle(Promise.all(waiting))).toEqual(waiting.map(() => Errno.ERAFT_NOT_FOUND))
    await fixture.dispose()
  })

  it('refuses writes with EREQUEST_FULL when too many are waiting', async () => {
    const fixture = await replicatedFixture({ storeIds: [20001], settings: { maxWaitingBytes: 100 } })
    const engine = fixture.engine(20001)
    await fixture.settle(engine.addRegion(...withMembers(region, { voters: [20001], learners: [] })))
    await fixture.until(() => engine.status(1)?.raftState === 'STATE_LEADER')
    await fixture.settle(engine.asyncWrite(context, datum))
    const writes = Array.from({ length: 20 }, () => errnoOfWork(engine.asyncWrite(context, datum)))
    const outcomes = await fixture.settle(Promise.all(writes))
    expect(outcomes[0]).toBe(Errno.OK)
    expect(new Set(outcomes)).toEqual(new Set([Errno.OK, Errno.EREQUEST_FULL]))
    await fixture.dispose()
  })

  describe('with two regions that share a small backlog', () => {
    const other = testReplica({ id: 2, epoch: region.epoch, range: { start: bytes('z'), end: bytes('zz') } })
    const contexts = [context, { ...context, regionId: 2 }]
    const large = (key: string) => ({
      kind: 'put' as const,
      entries: [{ key: bytes(key), value: new Uint8Array(2_000) }],
    })

    async function start(storeIds: number[]) {
      const fixture = await replicatedFixture({ storeIds, settings: { maxBacklogBytes: 3_000 } })
      const engine = fixture.engine(20001)
      for (const each of [region, other]) {
        for (const storeId of storeIds)
          await fixture.settle(
            fixture.engine(storeId).addRegion(...withMembers(each, { voters: storeIds, learners: [] })),
          )
        fixture.store(20001).manager.find(each.id)?.campaign()
        await fixture.until(() => engine.status(each.id)?.raftState === 'STATE_LEADER')
      }
      await fixture.advance(500)
      const write = (at: 0 | 1) => errnoOfWork(engine.asyncWrite(contexts[at]!, large(at === 0 ? 'b' : 'za')))
      return { fixture, write }
    }

    it('refuses a write while the regions together fill it', async () => {
      const { fixture, write } = await start([20001])
      expect(await fixture.settle(Promise.all([write(0), write(1), write(1)]))).toEqual([
        Errno.OK,
        Errno.OK,
        Errno.EREQUEST_FULL,
      ])
      expect(await fixture.settle(write(1))).toBe(Errno.OK)
      await fixture.dispose()
    })

    it('takes no more entries on a follower whose disk is behind, until it has caught up', async () => {
      const { fixture, write } = await start([20001, 20002, 20003])
      const lastIndexOn = (storeId: number) => fixture.engine(storeId).status(2)?.lastIndex
      const delay = fixture.disk(20003).faults.add({ fault: { kind: 'delay', delayMs: 500 } })
      for (const at of [0, 1] as const) expect(await fixture.settle(write(at))).toBe(Errno.OK)
      expect(await fixture.settle(write(1))).toBe(Errno.OK)
      await fixture.advance(100)
      expect(lastIndexOn(20003)).toBe((lastIndexOn(20001) ?? 0) - 1)
      delay.remove()
      await fixture.until(() => lastIndexOn(20003) === lastIndexOn(20001))
      await fixture.dispose()
    })
  })

  it('reports a full disk, loses no data and continues after the region is added again', async () => {
    const fixture = await replicatedFixture({ storeIds: [20001] })
    const engine = fixture.engine(20001)
    const peers = { voters: [20001], learners: [] }
    await fixture.settle(engine.addRegion(...withMembers(region, peers)))
    await fixture.until(() => engine.status(1)?.raftState === 'STATE_LEADER')
    await fixture.settle(engine.asyncWrite(context, datum))
    const full = fixture.disk(20001).faults.add({ fault: { kind: 'fail', code: 'DISK_FULL' }, operations: ['write'] })
    // The entry may be in the log.
    expect(await fixture.settle(errnoOfWork(engine.asyncWrite(context, datum)))).toBe(Errno.ERAFT_COMMITLOG)
    expect(await errnoOfWork(engine.asyncWrite(context, datum))).toBe(Errno.ESYSTEM_DISK_CAPACITY_FULL)
    expect(await errnoOfWork(engine.newReader(context))).toBe(Errno.ERAFT_NOTLEADER)
    expect(await fixture.settle(errnoOfWork(engine.addRegion(...withMembers(region, peers))))).toBe(Errno.ERAFT_INIT)
    expect(await errnoOfWork(engine.asyncWrite(context, datum))).toBe(Errno.ESYSTEM_DISK_CAPACITY_FULL)
    full.remove()
    await fixture.settle(engine.addRegion(...withMembers(region, peers)))
    expect(await errnoOfWork(engine.addRegion(...withMembers(region, peers)))).toBe(Errno.EREGION_EXIST)
    await fixture.until(() => engine.status(1)?.raftState === 'STATE_LEADER')
    const reader = await fixture.settle(engine.newReader(context))
    expect(await reader.kvGet(bytes('b'))).toEqual(bytes('1'))
    await fixture.settle(engine.asyncWrite(context, datum))
    await fixture.dispose()
  })

  it('removes a region whose first removal was interrupted', async () => {
    const fixture = await replicatedFixture({ storeIds: [20001] })
    await fixture.settle(fixture.engine(20001).addRegion(...withMembers(region, { voters: [20001], learners: [] })))
    await fixture.until(() => fixture.engine(20001).status(1)?.raftState === 'STATE_LEADER')
    fixture.disk(20001).faults.add({ fault: { kind: 'fail' }, operations: ['sync'], count: 1 })
    await expect(fixture.settle(fixture.engine(20001).removeRegion(1))).rejects.toMatchObject({
      code: 'RAFT_LOG_FAILED',
    })
    await fixture.restart(20001, 'crash')
    await fixture.settle(fixture.engine(20001).removeRegion(1))
    // The log must not reappear after a power loss.
    await fixture.restart(20001, 'crash')
    expect(await regionsInLog(fixture.disk(20001))).toEqual([])
    await fixture.dispose()
  })
})
