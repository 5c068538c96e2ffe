import { describe, expect, it } from 'vitest'
import { storeIdsOf } from '#database/model/region'
import { schedulingSettings } from '#database/model/scheduling'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { expectKnownStages, stageOf, stagesOf } from './known-stages'
import { newBreakpoint } from './tracing-harness'

const cluster = await SteppedCluster.withRegion()
const { splitRegion, mergeRegion, changePeerRegion, transferLeaderRegion } = CoordinatorService.method

describe('stages of changes of a region', () => {
  const coordinator = () => cluster.host.nodes().find(({ role }) => role === 'coordinator')!
  const channel = () => cluster.channels.to(coordinator().serverAddress)
  const isDone = (traceId: string) =>
    cluster.controller.state.traces.some((trace) => trace.traceId === traceId && trace.state === 'done')

  it('a split is one trace over the coordinators and all stores', async () => {
    const traceId = cluster.newTraceId()
    const splitFromRegionId = BigInt(cluster.regionId)
    const splitRequest = { splitFromRegionId, splitWatershedKey: keyOf('m') }
    await cluster.run(channel().unary(splitRegion, { splitRequest }, { traceId, untimed: true }))
    await cluster.until(() => isDone(traceId))
    const trace = await cluster.traceWith(traceId, 'region.startChild', 3)
    expect(trace.summary).toMatchObject({ operation: 'SplitRegion', regionId: cluster.regionId })
    expectKnownStages(trace.stages)
    expect(stagesOf(trace, coordinator().nodeId)).toEqual([
      'coordinator.validateSplit',
      'coordinator.commitMeta',
      'coordinator.pushRegionCmd',
      // The new region, and then its leader.
      'coordinator.applyReport',
      'coordinator.applyReport',
      'coordinator.finishJob',
    ])
    expect(stagesOf(trace, cluster.leaderId).filter((stage) => stage !== 'raft.send')).toEqual([
      'region.validateSplit',
      'raftNode.propose',
      'log.append',
      'log.sync',
      'raftNode.commit',
      'raft.announceCommit',
      'raft.announceCommit',
      'stateMachine.onApply',
      'region.split',
      'rawEngine.write',
      'region.reportChange',
      'region.startChild',
      'raft.campaign',
    ])
    const split = stageOf(trace, 'region.split', cluster.followers[0]!)
    expect(split.before).toHaveLength(1)
    expect(split.after.map(({ name }) => name)).toContain(split.before[0]!.name)
    expect(split.after).toHaveLength(2)
  })

  it('a transfer is one trace, up to the first entry of the new leader', async () => {
    const traceId = cluster.newTraceId()
    const [next] = cluster.followers
    const before = cluster.leaderId
    const request = { regionId: BigInt(cluster.regionId), leaderStoreId: BigInt(next!) }
    await cluster.run(channel().unary(transferLeaderRegion, request, { traceId, untimed: true }))
    await cluster.until(() => isDone(traceId))
    await cluster.settle()
    expect(cluster.leaderId).toBe(next)
    const trace = cluster.controller.trace(traceId)
    expectKnownStages(trace.stages)
    expect(stagesOf(trace, before).slice(0, 3)).toEqual(['region.validateTransfer', 'raft.handOver', 'raft.send'])
    expect(stagesOf(trace, next!).filter((stage) => stage !== 'raft.send')).toEqual([
      'raft.receive',
      'log.append',
      'log.sync',
      'raftNode.commit',
      'raft.announceCommit',
      'stateMachine.onApply',
      'rawEngine.write',
    ])
  })

  it('moving a replica is one trace, up to the deletion of the old one', async () => {
    const four = await SteppedCluster.start({ coordinators: 1, stores: 4 })
    const regionId = await four.createRegion()
    const traceId = four.newTraceId()
    const { entry, status } = await four.run(four.client.regions.get(regionId))
    const storeIds = storeIdsOf(entry)
    const leaderId = status.lastLeaderId!
    const stores = four.host.nodes().filter(({ role }) => role === 'store')
    const free = stores.find((store) => !storeIds.includes(store.nodeId))!.nodeId
    const old = storeIds.find((storeId) => storeId !== leaderId)!
    const peers = [...storeIds.filter((storeId) => storeId !== old), free].map((id) => ({ storeId: BigInt(id) }))
    const request = { changePeerRequest: { regionDefinition: { id: BigInt(regionId), peers } }, sandbox: true }
    const { serverAddress, nodeId } = four.host.nodes().find(({ role }) => role === 'coordinator')!
    await four.run(four.channels.to(serverAddress).unary(changePeerRegion, request, { traceId, untimed: true }))
    await four.until(() =>
      four.controller.state.traces.some((trace) => trace.traceId === traceId && trace.state === 'done'),
    )
    const trace = four.controller.trace(traceId)
    expect(trace.summary.operation).toBe('MigratePeer')
    expectKnownStages(trace.stages)
    expect(stagesOf(trace, nodeId).at(-1)).toBe('coordinator.finishJob')
    expect(stagesOf(trace, free)).toEqual(
      expect.arrayContaining(['region.saveMeta', 'snapshot.install', 'region.peersChanged']),
    )
    expect(stagesOf(trace, old)).toContain('region.reportDeleted')
    const onLeader = stagesOf(trace, leaderId).filter((stage) => /^raft.(add|catch|change|confirm|remove)/.test(stage))
    expect(onLeader).toEqual(['raft.addLearner', 'raft.catchUp', 'raft.changeVoters', 'raft.confirmMembers'])
    const afterwards = stagesOf(trace, leaderId)
    expect(afterwards.indexOf('snapshot.save')).toBeGreaterThan(afterwards.indexOf('raft.addLearner'))
    expect(afterwards.indexOf('raft.leaveJoint')).toBeGreaterThan(afterwards.indexOf('raft.changeVoters'))
    // The learner, both groups of voters, only the new ones, and the end of the removed member.
    expect(afterwards.filter((stage) => stage === 'region.peersChanged')).toHaveLength(4)
    expect(stageOf(trace, 'region.validatePeers', leaderId).operation).toBe('MigratePeer')
  })

  it('removing and adding a replica have names of their own', async () => {
    const { entry } = await cluster.run(cluster.client.regions.get(cluster.regionId))
    const storeIds = storeIdsOf(entry)
    const without = storeIds.filter((storeId) => storeId !== cluster.followers[0])
    for (const [operation, after] of [
      ['RemovePeer', without],
      ['AddPeer', storeIds],
    ] as const) {
      const traceId = cluster.newTraceId()
      await cluster.run(cluster.client.regions.setStores(cluster.regionId, after, { traceId, wait: true }))
      await cluster.until(() => isDone(traceId))
      const trace = cluster.controller.trace(traceId)
      expect(trace.summary.operation).toBe(operation)
      expectKnownStages(trace.stages)
    }
  })

  it('a merge freezes the source everywhere before the target takes its keys', async () => {
    const traceId = cluster.newTraceId()
    const sourceRegionId = BigInt(await cluster.run(cluster.client.regions.split(keyOf('f'), { wait: true })))
    const target = (await cluster.run(cluster.client.regions.scan({ start: keyOf('f'), end: keyOf('g') })))[0]!
    const mergeRequest = { sourceRegionId, targetRegionId: BigInt(target.id) }
    await cluster.run(channel().unary(mergeRegion, { mergeRequest }, { traceId, untimed: true }))
    await cluster.until(() => isDone(traceId))
    const trace = await cluster.traceWith(traceId, 'region.removeSource', 3)
    expectKnownStages(trace.stages)
    const order = trace.stages.map(({ stage }) => stage)
    expect(order.filter((stage) => stage === 'region.freeze')).toHaveLength(3)
    expect(order.filter((stage) => stage === 'region.merge')).toHaveLength(3)
    expect(order.lastIndexOf('region.freeze')).toBeLessThan(order.indexOf('coordinator.decideMerge'))
    expect(order.indexOf('coordinator.decideMerge')).toBeLessThan(order.indexOf('region.merge'))
  })

  it('a breakpoint pauses a split on one follower only', async () => {
    const [slow] = cluster.followers
    const { breakpointId } = await cluster.controller.addBreakpoint(
      newBreakpoint({ stage: 'region.split', nodeId: slow!, operation: 'SplitRegion' }),
    )
    await cluster.controller.setMode('non-stop')
    const splitting = cluster.client.regions.split(keyOf('t'), { wait: true })
    const pause = await cluster.nextPause()
    expect(pause).toMatchObject({ stage: 'region.split', nodeId: slow })
    const childId = await cluster.run(splitting)
    await cluster.controller.removeBreakpoint(breakpointId)
    await cluster.released()
    expect(childId).toBeGreaterThan(0)
  })
})

it('ends the recorded traces of the changes that the schedulers make, which only the stores trace', async () => {
  const scheduled = await SteppedCluster.withRegion()
  const { controller, client } = scheduled
  const schedule = async (settings: Record<string, string>, operation: string) => {
    await scheduled.run(client.scheduling.configure({ ...schedulingSettings({ mode: 'on' }), ...settings }))
    await scheduled.until(() => controller.state.traces.some((trace) => trace.operation === operation))
    await scheduled.run(scheduled.env.clock.sleep(15_000))
  }
  for (let row = 0; row < 12; row += 1) await scheduled.put(`row ${row}`, 'a')
  await scheduled.run(controller.setRule({ oneIn: 1, regionId: undefined, keys: undefined, operation: undefined }))
  await schedule({ split_policy: 'KEYS', split_keys_number: '4' }, 'SplitRegion')
  const states = controller.state.traces.map(({ operation, state }) => `${operation} ${state}`)
  expect(new Set(states)).toEqual(new Set(['SplitRegion done', 'TransferLeaderRegion done']))
})
