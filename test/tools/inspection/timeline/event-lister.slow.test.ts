import { isMessage } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import { GetStoreMapResponseSchema } from '#proto/dingodb/coordinator_pb'
import type { FakeRegion } from '#test/support/fake-dingodb/regions'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { EventLister } from '#tools/inspection/timeline/event-lister'
import type { EventFilter } from '#tools/inspection/timeline/filter-events'
import { LogRecorder } from '#tools/inspection/timeline/log-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const kindOf = ({ kind }: TimelineEvent): string => kind

/** Starts a cluster with a region on three stores. `kinds` returns the kinds of its events, oldest first. */
async function localCluster() {
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology: { coordinators: 1, stores: 3 } })
  const { host, env } = simulated
  const timeline = new Timeline(new AbortController().signal)
  const recorder = new LogRecorder(timeline)
  host.log.onEvent((event) => recorder.record(event))
  await simulated.run(host.start())
  const cluster = new TestCluster(simulated)
  const regionId = await cluster.createRegion()
  const reader = new ClusterReader({ kind: 'local', client: cluster.client }, env.clock)
  const lister = new EventLister(timeline, reader)
  const list = (filter: EventFilter = {}) => cluster.run(lister.list(filter))
  const kinds = async (filter?: EventFilter) => {
    await cluster.run(env.clock.sleep(100).then(() => reader.maps()))
    return (await list(filter)).events.map(kindOf).reverse()
  }
  const { lastLeaderId } = (await cluster.run(cluster.client.regions.get(regionId))).status
  const followerId = lastLeaderId === 20_001 ? 20_002 : 20_001
  return { cluster, host, regionId, followerId, list, kinds, before: await kinds() }
}

describe('the events of a local cluster', () => {
  it('have a store twice that is killed twice within ten seconds', async () => {
    const { cluster, host, followerId, kinds } = await localCluster()
    await cluster.run(host.killNode(followerId))
    await cluster.run(host.startNode(followerId))
    await cluster.run(host.killNode(followerId))
    expect(await kinds({ nodeId: followerId })).toEqual(['region-created', 'node-killed', 'restarted', 'node-killed'])
  })

  it('have one event for a creation, a handover or a split, without the elections that these cause', async () => {
    const { cluster, regionId, followerId, kinds, before } = await localCluster()
    const { regions } = cluster.client
    expect(before).toEqual(['coordinator-elected', 'region-created'])
    await cluster.run(regions.planTransfer(regionId, followerId, { wait: true }))
    const childId = await cluster.run(regions.split(keyOf('m'), { wait: true }))
    await cluster.put('a', '1')
    expect(await kinds()).toEqual([...before, 'led', 'split'])
    // The history of a new region includes the jobs of its parent.
    expect((await kinds({ regionId: childId })).toSorted()).toEqual(['led', 'led', 'region-created', 'split'])
  })

  it('keep their order if the clock is set back', async () => {
    const { cluster, host, followerId, kinds, before } = await localCluster()
    await cluster.run(host.killNode(followerId))
    await cluster.run(host.startNode(followerId))
    await kinds()
    for (const node of cluster.simulated.simulation.nodes) node.clock.setWallOffset(-3_600_000)
    await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    await cluster.put('a', '1')
    const listedKinds = (await kinds()).filter((kind) => !['led', 'coordinator-elected', 'warning'].includes(kind))
    expect(listedKinds).toEqual([before.at(-1), 'node-killed', 'restarted', 'split'])
  })

  it('do not wait for coordinators that hang, keep the known changes, and say that others may be missing', async () => {
    const { cluster, host, list } = await localCluster()
    await cluster.run(host.pauseNode(22_001))
    const startedAtMs = cluster.env.clock.monotonicMs()
    const { events, isPending } = await list()
    expect(cluster.env.clock.monotonicMs() - startedAtMs).toBeLessThan(1_000)
    expect([events.map(kindOf).slice(0, 2), isPending]).toEqual([['node-paused', 'region-created'], true])
    await cluster.run(cluster.env.clock.sleep(3_000))
    expect((await list()).error).toBeDefined()
  })
})

describe('the events of a remote cluster', () => {
  async function remoteCluster(wrap?: (channels: RpcChannels) => RpcChannels) {
    const { clock, cluster, reader, timeline, overviews } = await troubledCluster('gc-off', wrap)
    const lister = new EventLister(timeline, reader)
    const poll = async (afterMs = 10_000) => {
      await clock.advance(afterMs)
      await clock.finish(overviews.read())
      return (await clock.finish(lister.list({}))).events.map(kindOf).reverse()
    }
    await poll()
    return { cluster, poll }
  }

  it('have a store twice that is killed twice within ten seconds', async () => {
    const { cluster, poll } = await remoteCluster()
    const store = cluster.store(20_003)
    await cluster.stop(store)
    await poll(1_000)
    await cluster.start(store)
    await poll(1_000)
    await cluster.stop(store)
    expect((await poll(1_000)).filter((kind) => kind.startsWith('store-'))).toHaveLength(2)
  })

  it('have a store that joins, and a new leader of the coordinators', async () => {
    let hasJoined = false
    const { cluster, poll } = await remoteCluster((channels) =>
      wrapChannels(channels, (channel) => async (method, request, options) => {
        const response = await channel.unary(method, request, options)
        if (!hasJoined && isMessage(response, GetStoreMapResponseSchema)) response.storemap?.stores.pop()
        return response
      }),
    )
    hasJoined = true
    cluster.leaders.meta = 0
    // The list of coordinators is cached for longer than the other maps.
    for (let polls = 0; polls < 3; polls++) await poll()
    expect(await poll()).toEqual(expect.arrayContaining(['coordinator-elected', 'joined']))
  })

  it('have each change of a region once, between the failures before and after it', async () => {
    const { cluster, poll } = await remoteCluster()
    const region: FakeRegion = [...cluster.regions.values()].find(({ name }) => name.startsWith('T_'))!
    const [coordinator] = cluster.coordinators.filter((each) => each !== cluster.leaderOf('meta'))
    await cluster.stop(coordinator!)
    await poll()
    await cluster.start(coordinator!)
    region.range = { ...region.range, end: Uint8Array.of(...region.range.start, 0x80) }
    await poll()
    await cluster.stop(coordinator!)
    expect(await poll()).toEqual(['coordinator-silent', 'split', 'coordinator-silent'])
  })
})
