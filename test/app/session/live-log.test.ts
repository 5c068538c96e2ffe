import { beforeEach, describe, expect, it } from 'vitest'
import { shownStep } from '#renderer/services/live/shown-step'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { keyOf, putJson } from '#test/support/raft-region'
import { WatchedCluster } from './watched-cluster'

let cluster: WatchedCluster
beforeEach(async () => {
  cluster = await WatchedCluster.withRegion()
})

describe('LiveLog', () => {
  it('returns the present state of all replicas, with the keys of their last entries', async () => {
    const { leaderId, followers, regionId } = cluster
    await cluster.until(() => followers.every((storeId) => (cluster.now(storeId)?.appliedIndex ?? 0) > 2))
    const moments = cluster.stores.flatMap((storeId) => cluster.now(storeId) ?? [])
    expect(moments.map(({ storeId }) => storeId).sort()).toEqual(cluster.stores)
    const leader = moments.find(({ storeId }) => storeId === leaderId)
    expect(leader).toMatchObject({ regionId, role: 'leader', silentMs: 0, votes: [] })
    const { lastIndex = 0 } = leader ?? {}
    expect(leader?.followers).toEqual(followers.map((storeId) => ({ storeId, savedIndex: lastIndex })))
    for (const { entries } of moments) {
      expect(entries.map(({ kind, key }) => [kind, key])).toEqual([
        ['term-start', undefined],
        ['put', 'r-test--ada'],
      ])
    }
  })

  it('counts the heartbeats that arrive: none in a sleeping region, and none over a cut link', async () => {
    const { leaderId, followers } = cluster
    const [cutOff = 0] = followers
    const counts = () => followers.map((storeId) => cluster.now(storeId)?.heartbeats ?? 0)
    async function receivers(): Promise<readonly boolean[]> {
      const before = counts()
      await cluster.simulated.simulation.clock.advance(1_600)
      return counts().map((count, at) => count > (before[at] ?? 0))
    }
    expect(await receivers()).toEqual([true, true])
    await cluster.until(() => followers.every((storeId) => cluster.now(storeId)?.isQuiescent === true))
    expect(await receivers()).toEqual([false, false])
    await cluster.run(cluster.host.faults.disconnectLink(leaderId, cutOff))
    await cluster.put('grace', '2')
    expect(await receivers()).toEqual([false, true])
    expect(cluster.now(followers[1] ?? 0)?.isQuiescent).toBe(false)
  })

  it('reports the election after the leader was killed, with every vote', async () => {
    const { leaderId: killed, followers } = cluster
    const term = cluster.now(killed)?.term ?? 0
    cluster.moments.length = 0
    await cluster.run(cluster.host.killNode(killed))
    await cluster.until(() => cluster.leaderId !== 0)
    const winner = cluster.leaderId
    const [voter = 0] = followers.filter((storeId) => storeId !== winner)
    const next = term + 1
    const ballot = (isPreVote: boolean) => [
      { storeId: winner, kind: 'votes-requested', term: next, isPreVote },
      { storeId: winner, kind: 'vote-received', voter: winner, isGranted: true, isPreVote },
      { storeId: voter, kind: 'vote-granted', candidate: winner, term: next, isPreVote },
      { storeId: winner, kind: 'vote-received', voter, isGranted: true, isPreVote },
    ]
    expect(cluster.events).toEqual([
      { storeId: winner, kind: 'election-timeout' },
      ...ballot(true),
      ...ballot(false),
      { storeId: winner, kind: 'elected' },
    ])
    const timeout = cluster.moments.find(({ event }) => event?.kind === 'election-timeout')
    expect(timeout?.silentMs).toBeGreaterThanOrEqual(2_000)
    const last = cluster.moments.findLast(({ event }) => event?.kind === 'vote-received')
    expect(last).toMatchObject({
      role: 'candidate',
      term: next,
      votedFor: winner,
      votes: [winner, voter].map((storeId) => ({ storeId, granted: true })),
    })
  })

  it('reports that two voters refuse a store that does not hear the leader', async () => {
    const { leaderId, followers } = cluster
    const [deaf = 0, other = 0] = followers
    await cluster.run(cluster.host.faults.disconnectLink(leaderId, deaf, 'one-way'))
    const refusals = () => cluster.events.filter(({ kind }) => kind === 'vote-refused')
    await cluster.until(() => refusals().length >= 2)
    const refusal = { kind: 'vote-refused', candidate: deaf, isPreVote: true, reason: 'has-leader' }
    expect(refusals()).toEqual(
      expect.arrayContaining([leaderId, other].map((storeId) => expect.objectContaining({ storeId, ...refusal }))),
    )
    expect(cluster.leaderId).toBe(leaderId)
  })

  it('reports which entries of a former leader are replaced', async () => {
    const { leaderId: former, followers } = cluster
    const { lastIndex = 0 } = cluster.now(former) ?? {}
    for (const storeId of followers) await cluster.run(cluster.host.faults.disconnectLink(former, storeId))
    // The former leader appends it first. Then the client repeats it at the new one.
    await cluster.put('grace', '2')
    expect(cluster.now(former)?.lastIndex).toBe(lastIndex + 1)
    await cluster.until(() => cluster.now(former)?.role !== 'leader')
    await cluster.run(cluster.host.faults.reconnectAll())
    await cluster.until(() => cluster.events.some(({ kind }) => kind === 'entries-replaced'))
    const ofFormer = cluster.events.filter(({ storeId }) => storeId === former)
    expect(ofFormer).toContainEqual({ storeId: former, kind: 'stepped-down', reason: 'no-quorum' })
    expect(ofFormer.at(-1)).toEqual({
      storeId: former,
      kind: 'entries-replaced',
      from: lastIndex + 1,
      to: lastIndex + 1,
    })
    await cluster.until(() => cluster.now(former)?.appliedIndex === cluster.now(cluster.leaderId)?.lastIndex)
    expect(cluster.now(former)?.entries).toEqual(cluster.now(cluster.leaderId)?.entries)
  })

  it('names the entry with which a region splits', async () => {
    await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    await cluster.until(() => cluster.now(cluster.leaderId)?.entries.at(-1)?.kind === 'split')
  })

  it('names the stores of members that replace earlier ones', async () => {
    const { stores, regionId, client } = cluster
    const [returning = 0] = cluster.followers
    const others = stores.filter((storeId) => storeId !== returning)
    for (const storeIds of [others, stores])
      await cluster.run(client.regions.setStores(regionId, storeIds, { wait: true }))
    await cluster.run(client.regions.transferLeadership(regionId, returning))
    await cluster.until(() => cluster.leaderId === returning && cluster.now(returning)?.followers.length === 2)
    const named = cluster.moments.flatMap(({ leaderId, votedFor, votes, followers, event }) => [
      ...[leaderId, votedFor, ...[...votes, ...followers].map(({ storeId }) => storeId)],
      ...Object.entries(event ?? {}).flatMap(([field, id]) => (/candidate|leader|voter/.test(field) ? [id] : [])),
    ])
    expect(new Set(named)).toEqual(new Set([0, ...stores]))
  })

  it('watches a store again after its restart', async () => {
    const [storeId = 0] = cluster.followers
    await cluster.run(cluster.host.restartNode(storeId))
    cluster.moments.length = 0
    await cluster.put('grace', '2')
    await cluster.until(() => cluster.now(storeId)?.entries.at(-1)?.key === 'r-test--grace')
  })

  it('keeps the region of each page, also if many pages follow other ones', async () => {
    const others = Array.from({ length: 6 }, (_none, at) => cluster.regionId + 1 + at)
    for (const regionId of others) {
      cluster.live.subscribe(regionId)
    }
    await cluster.put('grace', '2')
    const [storeId = 0] = cluster.stores
    await cluster.until(() => cluster.now(storeId)?.entries.at(-1)?.key === 'r-test--grace')
  })

  it('collects nothing when no page has followed for a while', async () => {
    cluster.unfollow()
    await cluster.simulated.simulation.clock.advance(15_000)
    cluster.moments.length = 0
    await cluster.put('grace', '2')
    await cluster.simulated.simulation.clock.advance(1_000)
    expect(cluster.moments).toEqual([])
  })
})

it('resumes a request whose breakpoint was removed before the log had its pause', async () => {
  const { controller } = cluster.stepping
  const { breakpointId } = await controller.addBreakpoint(newBreakpoint({ stage: 'service.validate' }))
  cluster.delays.delayMs = () => 300
  await cluster.stepping.run({ operation: 'KvPut', json: putJson('ada', '2') }, { step: false })
  await cluster.until(() => controller.state.isFrozen)
  await controller.removeBreakpoint(breakpointId)
  await cluster.until(() => controller.state.traces[0]?.state === 'done')
})

it('takes the sixteen steps of a write, also if each report of a node takes two seconds', async () => {
  const { controller } = cluster.stepping
  cluster.delays.delayMs = () => 2_000
  const { traceId } = await cluster.stepping.run({ operation: 'KvPut', json: putJson('ada', '2') }, { step: 'each' })
  await cluster.until(() => controller.state.pauses.length > 0)
  const numbers = []
  for (let step; (step = shownStep({ ...controller.progressOf(traceId)!, ...controller.trace(traceId) }));) {
    numbers.push(step.number)
    await cluster.run(controller.advance(traceId, []))
  }
  expect(numbers).toEqual(Array.from({ length: 16 }, (_none, at) => at + 1))
})

it('does not wait for a store that is being removed', async () => {
  const { nodeId } = await cluster.run(cluster.host.addStore())
  const kinds: string[] = []
  cluster.host.log.onEvent(({ body }) => /removed|closed/.test(body.kind) && kinds.push(body.kind))
  await cluster.run(cluster.host.removeStore(nodeId))
  expect(kinds).toEqual(['removed', 'closed'])
})
