import { beforeEach, describe, expect, it } from 'vitest'
import type { StageName } from '#database/tracing/common/stages'
import { StoreService } from '#proto/dingodb/store_pb'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { newBreakpoint } from './tracing-harness'

const onLeader: readonly StageName[] = [
  'service.validate',
  'storage.kvPut',
  'engine.asyncWrite',
  'raftManager.route',
  'raftNode.propose',
  'log.append',
  'log.record',
  'log.sync',
  'raft.send',
  'raftNode.commit',
  'stateMachine.onApply',
  'rawEngine.write',
  'rawEngine.columnFamily',
  'closure.run',
  'storage.writeCallback',
  'service.respond',
]
/** At these stages the other replicas are a quorum without the leader, so the response arrives. */
const besideTheQuorum: ReadonlySet<StageName> = new Set<StageName>(['log.append', 'log.record', 'log.sync'])
const onFollower: readonly StageName[] = [
  'raft.receive',
  'log.append',
  'log.sync',
  'raft.ack',
  'stateMachine.onApply',
  'rawEngine.write',
]

const cluster = await SteppedCluster.withRegion()

describe('breakpoints in a cluster', () => {
  beforeEach(async () => {
    await cluster.controller.setMode('non-stop')
    await cluster.settle()
  })

  it.each(onLeader)('a breakpoint at %s on the leader pauses a put and resumes it when removed', async (stage) => {
    const traceId = cluster.newTraceId()
    const { breakpointId } = await cluster.controller.addBreakpoint(
      newBreakpoint({ stage, nodeId: cluster.leaderId, operation: 'KvPut' }),
    )
    let isAnswered = false
    const put = cluster.putAtLeader(traceId, `held at ${stage}`).then(() => (isAnswered = true))
    const pause = await cluster.nextPause(traceId)
    expect(pause).toMatchObject({ stage, nodeId: cluster.leaderId, breakpointId })
    await cluster.simulated.simulation.clock.advance(1_000)
    if (!besideTheQuorum.has(stage)) expect(isAnswered).toBe(false)
    await cluster.controller.removeBreakpoint(breakpointId)
    await cluster.run(put)
    await cluster.released()
    expect(await cluster.get(`held at ${stage}`)).toBe(`value of held at ${stage}`)
  })

  it.each(onFollower)('a breakpoint at %s on a follower pauses the entry only there', async (stage) => {
    const traceId = cluster.newTraceId()
    const follower = cluster.followers[0]!
    const { breakpointId } = await cluster.controller.addBreakpoint(
      newBreakpoint({ stage, nodeId: follower, operation: 'KvPut' }),
    )
    await cluster.run(cluster.putAtLeader(traceId, `beside ${stage}`))
    expect(await cluster.nextPause(traceId)).toMatchObject({ stage, nodeId: follower, breakpointId })
    await cluster.controller.removeBreakpoint(breakpointId)
    await cluster.traceWith(traceId, 'rawEngine.write', 3)
    await cluster.released()
  })

  it('a minute in all-stop mode causes no election, even if followers are disconnected', async () => {
    await cluster.controller.setMode('all-stop')
    const { term, leaderId, host } = cluster
    const traceId = cluster.newTraceId()
    const { breakpointId } = await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'raftNode.commit' }))
    const put = cluster.putAtLeader(traceId, 'read for a minute')
    await cluster.nextPause(traceId)
    for (const follower of cluster.followers) await host.faults.disconnectLink(leaderId, follower)
    await cluster.simulated.simulation.clock.advance(60_000)
    await host.faults.reconnectAll()
    await cluster.controller.removeBreakpoint(breakpointId)
    expect((await cluster.run(put)).error).toBeUndefined()
    await cluster.released()
    await cluster.settle()
    expect(cluster.term).toBe(term)
  })

  it('a paused write that another has overtaken gets a newer timestamp', async () => {
    const traceId = cluster.newTraceId()
    const { breakpointId } = await cluster.controller.addBreakpoint(
      newBreakpoint({ stage: 'raftNode.propose', operation: 'KvCompareAndSet' }),
    )
    const { kvCompareAndSet } = StoreService.method
    const bytes = (text: string) => new TextEncoder().encode(text)
    const held = cluster.leaderChannel.unary(
      kvCompareAndSet,
      {
        context: await cluster.run(cluster.context()),
        kv: { key: keyOf('ordered'), value: bytes('compared') },
        expectValue: bytes('put'),
      },
      { traceId, untimed: true },
    )
    await cluster.nextPause(traceId)
    await cluster.run(cluster.client.kv.put(keyOf('ordered'), bytes('put')))
    await cluster.controller.removeBreakpoint(breakpointId)
    expect((await cluster.run(held)).keyState).toBe(true)
    // With its first timestamp, the put's version would hide it.
    expect(await cluster.get('ordered')).toBe('compared')
  })
})
