import { onTestFinished, describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { DebugService } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { untilDone } from '#test/support/sleep-driven-clock'
import { ClusterReader } from '#tools/inspection/cluster-reader'

async function open(options: FakeDingoDBOptions = {}): Promise<FakeDingoDB> {
  const cluster = await FakeDingoDB.open(options)
  onTestFinished(() => cluster.close())
  return cluster
}

describe('the fake DingoDB', () => {
  it('serves maps, tables and metrics over gRPC to the reader of all screens', async () => {
    const cluster = await open({ overGrpc: true, release: '0.9.0' })
    const client = cluster.client()
    onTestFinished(() => client.close())
    const { stores, regions, reports, names } = await new ClusterReader({ kind: 'local', client }, cluster.clock).maps()
    expect(stores).toHaveLength(3)
    expect(regions.length).toBe(cluster.regions.size)
    expect(names.tables.map(({ name }) => name)).toContain('ACCOUNTS')
    const counted = regions.filter(({ entry, status }) => {
      return (reports.get(status.lastLeaderId ?? 0)?.regions.get(entry.id)?.leaderStats?.keyCount ?? 0) > 0
    })
    // The tables without transactions.
    expect(counted.map(({ entry }) => entry.id)).toEqual([1065, 1066])
  })

  it('resets answers that are larger than the window of the client', async () => {
    const cluster = await open({ overGrpc: true })
    const channels = new GrpcChannels({ env: cluster, maxMessageBytes: 1_024 })
    onTestFinished(() => channels.close())
    const leader = channels.to(cluster.leaderOf('meta')?.address ?? '')
    expect((await leader.unary(CoordinatorService.method.getRegionCount, {})).regionCount).toBe(77n)
    await expect(leader.unary(CoordinatorService.method.getRegionMap, {})).rejects.toThrow('is too large')
  })

  it('has an empty MetaService since 1.0, and no methods of later releases', async () => {
    const cluster = await open({ release: '1.0.0' })
    const client = cluster.client()
    expect(await client.tables.list()).toEqual([])
    const channels = cluster.channels()
    const leader = channels.to(cluster.leaderOf('meta')?.address ?? '')
    const store = channels.to(cluster.stores[0]?.address ?? '')
    const unimplemented = { code: 'RPC_FAILED', details: { grpcCode: 'UNIMPLEMENTED' } }
    await expect(leader.unary(CoordinatorService.method.getJobList, {})).rejects.toMatchObject(unimplemented)
    await expect(store.unary(DebugService.method.dumpRegionMemoryLock, {})).rejects.toMatchObject(unimplemented)
    await expect(store.unary(InspectionService.method.getEngine, {})).rejects.toMatchObject(unimplemented)
  })

  it('announces addresses that lead nowhere, and redirects to them', async () => {
    const clock = new SimulatedClock()
    const cluster = await open({ announcedHost: 'host.docker.internal', clock })
    const [follower] = cluster.coordinators
    const channel = cluster.channels().to(follower?.address ?? '')
    const answer = await clock.finish(channel.unary(MetaService.method.getSchemas, {}))
    expect(answer.error?.errcode).toBe(Errno.ERAFT_NOTLEADER)
    expect(answer.error?.leaderLocation).toMatchObject({ host: 'host.docker.internal', port: 22_002 })
    const client = cluster.client({ coordinators: [follower?.address ?? ''] })
    await expect(clock.finish(client.inspection.storeMap())).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
  })

  it('answers with nothing, as another node, or never', async () => {
    const cluster = await open()
    const [store] = cluster.stores
    if (store === undefined) throw new Error('There is no store.')
    const node = cluster.client().inspection.node(store.address)
    store.identity = { ...store.identity, id: 7 }
    expect((await node.nodeInfo())?.id).toBe(7)
    store.behaviour = 'empty-answers'
    expect(await node.nodeInfo()).toBeUndefined()
    store.behaviour = 'silent'
    await expect(untilDone(cluster.clock, node.nodeInfo({ timeoutMs: 20 }))).rejects.toMatchObject({
      code: 'RPC_DEADLINE_EXCEEDED',
    })
  })

  it('has replicas that disagree with the coordinators', async () => {
    const cluster = await open()
    const [region, extra] = cluster.regions.values()
    const [store, other] = cluster.stores
    if (region === undefined || extra === undefined || store === undefined || other === undefined) throw new Error()
    store.differences.set(region.id, { version: 9 })
    other.differences.set(region.id, 'missing')
    extra.storeIds = extra.storeIds.filter((id) => id !== store.id)
    store.differences.set(extra.id, {})
    const { inspection } = cluster.client()
    const [first, second] = await inspection.node(store.address).regionInfo([region.id, extra.id])
    expect(first?.definition?.epoch?.version).toBe(9n)
    expect(second?.id).toBe(BigInt(extra.id))
    await expect(inspection.node(other.address).regionInfo([region.id])).rejects.toMatchObject({
      details: { errno: Errno.EREGION_NOT_FOUND },
    })
  })
})
