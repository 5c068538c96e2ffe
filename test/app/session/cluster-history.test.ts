import { beforeEach, describe, expect, it } from 'vitest'
import { ClusterHistory, type HistoryEvent } from '#app/session/cluster-history'
import { Emitter } from '#base/emitter'
import type { LoggedEvent, ClusterNodeInfo } from '#database/cluster/cluster-events'
import type { LeaderChange } from '#database/cluster/node/leader-changes'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { WatchedCluster } from './watched-cluster'

describe('ClusterHistory of a cluster', () => {
  let cluster: WatchedCluster
  let beganMs: number
  const since = () => cluster.history.list({ regionId: cluster.regionId, sinceMs: beganMs })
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
      { by: 'user', kind: 'node-killed', nodeId: killed, regions: [] },
      { by: 'cluster', kind: 'leader-lost', nodeId: killed, regions: [{ regionId, term }] },
      { by: 'cluster', kind: 'election-started', nodeId: winner, regions: [{ regionId, term: term + 1 }] },
      { by: 'cluster', kind: 'leader-elected', nodeId: winner, regions: [{ regionId, term: term + 1 }] },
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
    const links = since().filter((event) => event.links.length > 0)
    expect(links.map((event) => [event.by, event.kind, event.links.length])).toEqual([
      ['user', 'links-cut', 4],
      ['user', 'links-repaired', 4],
    ])
  })
})

describe('ClusterHistory', () => {
  const clusterEvents = new Emitter<CausedEvent<LoggedEvent>>()
  const log = (body: LoggedEvent, nodeId = 0) =>
    clusterEvents.fire({ id: { nodeId, incarnation: 1, sequence: 1 }, causes: [], atMs: 1, body })
  let reports: HistoryEvent[]
  let history: ClusterHistory
  beforeEach(() => {
    clusterEvents.clear()
    reports = []
    history = new ClusterHistory()
    clusterEvents.event((event) => history.record(event))
    history.onEvent((event) => reports.push(event))
    log({ kind: 'progress', progress: { phase: 'ready', done: 1, total: 1 } })
  })

  const changes = (nodeId: number, kind: LeaderChange['kind'], regionIds: readonly number[], term: number) => {
    log({ kind: 'leaders', changes: regionIds.map((regionId) => ({ kind, regionId, term })) }, nodeId)
  }
  const enters = (nodeId: number, state: ClusterNodeInfo['state']) => {
    log({ kind: 'node', node: { nodeId, state } as ClusterNodeInfo })
  }
  const summary = () => history.list({}).map((event) => [event.kind, event.nodeId, event.regions.length])

  it('reports each disk that the user slows down, and when it is fast again', () => {
    const slow = (...disks: ReadonlyArray<readonly [nodeId: number, delayMs: number]>) =>
      log({ kind: 'disks', slow: disks.map(([nodeId, delayMs]) => ({ nodeId, delayMs })) })
    slow([1, 500])
    slow([1, 500], [2, 500])
    slow([1, 50], [2, 500])
    slow([1, 50])
    slow()
    expect(history.list({}).map(({ by, kind, nodeId }) => [by, kind, nodeId])).toEqual([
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
      ['leader-elected', 1, 1_000],
      ['node-killed', 1, 0],
      ['leader-lost', 1, 1_000],
      ['election-started', 3, 500],
      ['leader-elected', 3, 500],
      ['election-started', 2, 500],
      ['leader-elected', 2, 500],
    ])
    expect(history.list({ regionId: 7 }).at(-1)).toMatchObject({ nodeId: 3, regions: [{ regionId: 7, term: 6 }] })
    expect(reports.at(-1)?.id).toBe(history.list({}).at(-1)?.id)
  })

  it('keeps two elections of the same region apart', () => {
    changes(1, 'election-started', [7], 5)
    changes(1, 'election-started', [7], 6)
    expect(history.list({}).map(({ regions }) => regions)).toEqual([
      [{ regionId: 7, term: 5 }],
      [{ regionId: 7, term: 6 }],
    ])
  })

  it('does not report a lost leader when the former one hears of its successor', () => {
    changes(1, 'elected', [7], 5)
    changes(2, 'elected', [7], 6)
    changes(1, 'stepped-down', [7], 6)
    expect(summary().map(([kind]) => kind)).toEqual(['leader-elected', 'leader-elected'])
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
    expect(history.list({}).map(({ by, kind }) => `${by} ${kind}`)).toEqual([
      'user node-killed',
      'user node-started',
      'cluster node-failed',
      'cluster node-killed',
      'user node-started',
      'user node-stopped',
      'cluster node-killed',
    ])
  })
})
