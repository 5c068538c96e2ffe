import { beforeEach, describe, expect, it } from 'vitest'
import type { LoggedEvent, ClusterNodeInfo } from '#database/cluster/cluster-events'
import type { LeaderChange } from '#database/cluster/node/leader-changes'
import { WatchedCluster } from '#test/app/session/watched-cluster'
import { filterEvents } from '#tools/inspection/timeline/filter-events'
import { LogRecorder } from '#tools/inspection/timeline/log-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'

describe('the log of a cluster in its timeline', () => {
  let cluster: WatchedCluster
  let beganMs: number
  const since = () => cluster.timeline.events.filter(({ atMs }) => atMs >= beganMs)
  beforeEach(async () => {
    cluster = await WatchedCluster.withRegion()
    await cluster.simulated.simulation.clock.advance(5_000)
    beganMs = cluster.env.clock.wallTimeMs()
  })

  it('shows that the user killed the leader, and how the region got another one', async () => {
    const { leaderId: killed, regionId } = cluster
    const term = cluster.now(killed)?.term ?? 0
    await cluster.run(cluster.host.killNode(killed))
    await cluster.until(() => ![0, killed].includes(cluster.leaderId))
    const winner = cluster.leaderId
    await cluster.until(() => since().length === 4)
    expect(since()).toMatchObject([
      { by: 'user', kind: 'node-killed', nodeIds: [killed], regionIds: [] },
      { by: 'cluster', kind: 'leader-lost', nodeIds: [killed], terms: { [regionId]: term } },
      { by: 'cluster', kind: 'election-started', nodeIds: [winner], terms: { [regionId]: term + 1 } },
      { by: 'cluster', kind: 'led', nodeIds: [winner], terms: { [regionId]: term + 1 } },
    ])
  })

  it('joins the stalls of nodes that share a thread, and leaves out that of a node that the user has paused', () => {
    const timeline = new Timeline(new AbortController().signal)
    const recorder = new LogRecorder(timeline)
    const record = (nodeId: number, atMs: number, body: object) =>
      recorder.record({ id: { nodeId }, atMs, body } as never)
    record(0, 0, { kind: 'progress', progress: { phase: 'ready' } })
    record(20_002, 10_000, { kind: 'stall', durationMs: 2_380 })
    record(20_001, 10_002, { kind: 'stall', durationMs: 2_790 })
    record(0, 20_000, { kind: 'node', node: { nodeId: 20_003, state: 'paused' } })
    record(0, 25_000, { kind: 'node', node: { nodeId: 20_003, state: 'running' } })
    record(20_003, 25_001, { kind: 'stall', durationMs: 4_900 })
    expect(timeline.events).toMatchObject([
      { kind: 'stalled', nodeIds: [20_001, 20_002], stalledMs: 2_300 },
      { kind: 'node-paused' },
      { kind: 'node-resumed' },
    ])
  })

  it('reports no lost leader for a region that was deleted before', async () => {
    const { leaderId, regionId } = cluster
    let isRemoved = false
    cluster.host.log.onEvent(({ id, body }) => {
      isRemoved ||= id.nodeId === leaderId && body.kind === 'leaders' && body.changes.at(-1)?.kind === 'region-removed'
    })
    await cluster.run(cluster.client.regions.drop(regionId))
    await cluster.until(() => isRemoved)
    await cluster.run(cluster.host.killNode(leaderId))
    expect(since()).toMatchObject([{ kind: 'node-killed' }])
  })

  it('joins the links that are cut together, and names those that are repaired', async () => {
    const [first = 0, second = 0, third = 0] = cluster.stores
    await cluster.run(cluster.host.faults.disconnectLink(third, first))
    await cluster.run(cluster.host.faults.disconnectLink(third, second))
    await cluster.run(cluster.host.faults.reconnectAll())
    const links = since().filter((event) => event.links !== undefined)
    expect(links.map((event) => [event.by, event.kind, event.links?.length])).toEqual([
      ['user', 'links-cut', 4],
      ['user', 'links-repaired', 4],
    ])
  })
})

describe('LogRecorder', () => {
  let timeline: Timeline
  let recorder: LogRecorder
  const log = (body: LoggedEvent, nodeId = 0) =>
    recorder.record({ id: { nodeId, incarnation: 1, sequence: 1 }, causes: [], atMs: 1, body })
  beforeEach(() => {
    timeline = new Timeline(new AbortController().signal)
    recorder = new LogRecorder(timeline)
    log({ kind: 'progress', progress: { phase: 'ready', done: 1, total: 1 } })
  })

  const changes = (nodeId: number, kind: LeaderChange['kind'], regionIds: readonly number[], term: number) => {
    log({ kind: 'leaders', changes: regionIds.map((regionId) => ({ kind, regionId, term })) }, nodeId)
  }
  const enters = (nodeId: number, state: ClusterNodeInfo['state']) => {
    log({ kind: 'node', node: { nodeId, state } as ClusterNodeInfo })
  }
  const summary = () => timeline.events.map((event) => [event.kind, event.nodeIds[0], event.regionIds.length])

  it('reports each disk that the user slows down, and when it is fast again', () => {
    const slow = (...disks: ReadonlyArray<readonly [nodeId: number, delayMs: number]>) =>
      log({ kind: 'disks', slow: disks.map(([nodeId, delayMs]) => ({ nodeId, delayMs })) })
    slow([1, 500])
    slow([1, 500], [2, 500])
    slow([1, 50], [2, 500])
    slow([1, 50])
    slow()
    expect(timeline.events.map(({ by, kind, nodeIds }) => [by, kind, ...nodeIds])).toEqual([
      ['user', 'disk-slowed', 1],
      ['user', 'disk-slowed', 2],
      ['user', 'disk-slowed', 1],
      ['user', 'disk-repaired', 2],
      ['user', 'disk-repaired', 1],
    ])
  })

  it('joins the elections of a thousand regions whose store is lost', () => {
    const regionIds = Array.from({ length: 1_000 }, (_, index) => index + 1)
    changes(1, 'elected', regionIds, 5)
    enters(1, 'running')
    enters(1, 'killed')
    for (const regionId of regionIds) {
      const winner = 2 + (regionId % 2)
      changes(winner, 'election-started', [regionId], 6)
      changes(winner, 'elected', [regionId], 6)
    }
    expect(summary()).toEqual([
      ['led', 1, 1_000],
      ['node-killed', 1, 0],
      ['leader-lost', 1, 1_000],
      ['election-started', 3, 500],
      ['led', 3, 500],
      ['election-started', 2, 500],
      ['led', 2, 500],
    ])
    expect(filterEvents(timeline.events, { regionId: 7 }, []).at(-1)).toMatchObject({
      nodeIds: [3],
      regionIds: [7],
      terms: { 7: 6 },
    })
  })

  it('keeps two elections of the same region apart', () => {
    changes(1, 'election-started', [7], 5)
    changes(1, 'election-started', [7], 6)
    expect(timeline.events.map(({ terms }) => terms)).toEqual([{ 7: 5 }, { 7: 6 }])
  })

  it('does not report a lost leader when the former one hears of its successor', () => {
    changes(1, 'elected', [7], 5)
    changes(2, 'elected', [7], 6)
    changes(1, 'stepped-down', [7], 6)
    expect(summary().map(([kind]) => kind)).toEqual(['led', 'led'])
  })

  it('blames the user for a killed node, but not for one that crashed or did not stop in time', () => {
    for (const state of [
      'running',
      'killed',
      'starting',
      'running',
      'failed',
      // Before it starts again.
      'killed',
      'starting',
      'stopping',
      'killed',
    ] as const)
      enters(1, state)
    expect(timeline.events.map(({ by, kind }) => `${by} ${kind}`)).toEqual([
      'user node-killed',
      'user restarted',
      'cluster node-failed',
      'cluster node-killed',
      'user restarted',
      'user node-stopped',
      'cluster node-killed',
    ])
  })
})
