import { beforeEach, describe, expect, it } from 'vitest'
import { storeSample } from '#app/session/metrics-samples'
import { StoreService } from '#proto/dingodb/store_pb'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { longestWaitOf, type SlowRequestQuery } from '#tools/inspection/slow-requests/common/slow-request'
import { readSlowRequests } from '#tools/inspection/slow-requests/read-slow-requests'

const DELAY_MS = 300
const bytes = (text: string) => new TextEncoder().encode(text)

let cluster: SteppedCluster
let fromMs: number
beforeEach(async () => {
  cluster = await SteppedCluster.withRegion()
  await cluster.put('first', 'fetches timestamps')
  fromMs = cluster.env.clock.wallTimeMs() + 1
})

function list(query: Partial<SlowRequestQuery> = {}) {
  const reader = new ClusterReader({ kind: 'local', client: cluster.client })
  return cluster.run(readSlowRequests(reader, undefined, { limit: 100, fromMs, ...query }))
}

/** The slowest request, with its longest wait. */
async function slowest(method?: string) {
  const request = (await list()).requests.find((each) => (method ?? each.method) === each.method)!
  return { ...request, wait: longestWaitOf(request)!.kind, waitMs: longestWaitOf(request)!.ms }
}

async function slowLinksToFollowers() {
  for (const follower of cluster.followers)
    await cluster.run(cluster.host.faults.delayLink(cluster.leaderId, follower, DELAY_MS))
}

describe('the wait that a slow request names', () => {
  it('is the sync of the log if the disk of the leader is slow', async () => {
    await cluster.run(cluster.host.faults.slowDisk(cluster.leaderId, DELAY_MS))
    await cluster.put('ada', '1')
    const request = await slowest()
    expect(request).toMatchObject({ method: 'KvPut', wait: 'log', storeId: cluster.leaderId, outcome: 'served' })
    expect(request.key).toContain('ada')
    expect(request.client).toBeTruthy()
    expect(request.waitMs).toBeGreaterThanOrEqual(DELAY_MS)
    expect(request.durationMs - request.waitMs).toBeLessThan(DELAY_MS / 10)
  })

  it('is the sync of the log for writes that queue behind a slow sync, too', async () => {
    await cluster.run(cluster.host.faults.slowDisk(cluster.leaderId, DELAY_MS))
    const first = cluster.client.kv.put(keyOf('ada'), bytes('1'))
    await cluster.run(cluster.env.clock.sleep(20))
    await cluster.run(Promise.all([first, cluster.client.kv.put(keyOf('bob'), bytes('2'))]))
    const request = await slowest()
    expect([request.key, request.wait]).toEqual([expect.stringContaining('bob'), 'log'])
    expect(request.waitMs).toBeGreaterThan(1.5 * DELAY_MS)
  })

  it('is the sync of the log for a read of an entry that only the followers have saved', async () => {
    await cluster.run(cluster.host.faults.slowDisk(cluster.leaderId, DELAY_MS))
    const write = cluster.client.kv.put(keyOf('ada'), bytes('1'))
    await cluster.run(cluster.env.clock.sleep(50))
    await cluster.get('ada')
    await cluster.run(write)
    expect(await slowest('KvGet')).toMatchObject({ wait: 'log' })
  })

  it('is the majority if the disks of the followers are slow', async () => {
    for (const follower of cluster.followers) await cluster.run(cluster.host.faults.slowDisk(follower, DELAY_MS))
    await cluster.put('ada', '1')
    expect(await slowest()).toMatchObject({ wait: 'majority' })
  })

  it('is the majority for writes and reads if the links are slow', async () => {
    await slowLinksToFollowers()
    await cluster.put('ada', '1')
    await cluster.get('ada')
    for (const method of ['KvPut', 'KvGet']) {
      const request = await slowest(method)
      expect(request.wait).toBe('majority')
      expect(request.waitMs).toBeGreaterThanOrEqual(DELAY_MS)
    }
  })

  it('is the timestamp if the store must fetch new ones over a slow link', async () => {
    for (const { nodeId, role } of cluster.host.nodes())
      if (role === 'coordinator') await cluster.run(cluster.host.faults.delayLink(cluster.leaderId, nodeId, DELAY_MS))
    // A store does not use timestamps that are more than 5 s old.
    await cluster.run(cluster.env.clock.sleep(6_000))
    await cluster.put('ada', '1')
    expect(await slowest()).toMatchObject({ wait: 'timestamp' })
  })

  it('is the leader after an election', async () => {
    const killedId = cluster.leaderId
    await cluster.run(cluster.host.killNode(killedId))
    const startedMs = cluster.env.clock.monotonicMs()
    await cluster.put('ada', '1')
    const waitedMs = cluster.env.clock.monotonicMs() - startedMs
    const request = await slowest()
    expect(request).toMatchObject({ method: 'KvPut', wait: 'leader', outcome: 'served' })
    expect(request.durationMs).toBeGreaterThan(0.9 * waitedMs)
    expect(request.durationMs).toBeLessThanOrEqual(waitedMs)
    expect((await list()).unreadStores.map(({ storeId }) => storeId)).toEqual([killedId])
  })

  it('is the leader for a client that only repeats its request during an election', async () => {
    const request = { context: await cluster.run(cluster.context()), kv: { key: keyOf('ada'), value: bytes('1') } }
    const followers = cluster.host.nodes().filter(({ nodeId }) => cluster.followers.includes(nodeId))
    await cluster.run(cluster.host.killNode(cluster.leaderId))
    const { clock } = cluster.env
    const startedMs = clock.monotonicMs()
    for (let attempt = 0; ; attempt++) {
      const channel = cluster.channels.to(followers[attempt % 2]!.serverAddress)
      if ((await cluster.run(channel.unary(StoreService.method.kvPut, request))).error === undefined) break
      await cluster.run(clock.sleep(100))
    }
    const waitedMs = clock.monotonicMs() - startedMs
    const kept = await slowest()
    expect(kept).toMatchObject({ wait: 'leader', outcome: 'served' })
    expect(kept.attempts).toBeGreaterThan(2)
    expect(Math.abs(kept.durationMs - waitedMs)).toBeLessThan(150)
    expect((await list()).requests.filter(({ storeId }) => storeId === kept.storeId)).toHaveLength(1)
  })

  it('is the leader for a client that gives up while a region has no majority', async () => {
    const request = { context: await cluster.run(cluster.context()), key: keyOf('ada') }
    const [survivor, other] = cluster.followers
    const channel = cluster.channels.to(cluster.host.nodes().find(({ nodeId }) => nodeId === survivor)!.serverAddress)
    for (const nodeId of [cluster.leaderId, other!]) await cluster.run(cluster.host.killNode(nodeId))
    for (let attempt = 0; attempt < 12; attempt++) {
      await cluster.run(channel.unary(StoreService.method.kvGet, request))
      await cluster.run(cluster.env.clock.sleep(500))
    }
    const [kept] = (await list({ onlyFailed: true })).requests
    expect(kept).toMatchObject({ attempts: 12, durationMs: expect.closeTo(5_500, -2) })
  })

  it('is the lock while another transaction holds it, and after it has ended', async () => {
    const range = { start: bytes('t-test--'), end: bytes('t-test-.') }
    await cluster.run(cluster.client.regions.create({ name: 'accounts', range }))
    const key = bytes('t-test--ada')
    const holder = await cluster.run(cluster.client.transactions.begin({ isPessimistic: true }))
    const waiter = await cluster.run(cluster.client.transactions.begin({ isPessimistic: true }))
    await cluster.run(holder.lock(key))
    const waiting = waiter.lock(key)
    await cluster.run(cluster.env.clock.sleep(2_000))
    expect(await slowest()).toMatchObject({ method: 'TxnPessimisticLock', wait: 'lock', outcome: 'locked' })
    await cluster.run(holder.rollback())
    await cluster.run(waiting)
    const request = await slowest()
    expect(request).toMatchObject({ method: 'TxnPessimisticLock', wait: 'lock', outcome: 'served' })
    expect(request.waitMs).toBeGreaterThan(1_900)
    // Metrics has a spike to click on.
    const { serverAddress: address } = cluster.host.nodes().find(({ nodeId }) => nodeId === request.storeId)!
    const { methods } = await cluster.run(cluster.client.inspection.node(address).metrics())
    expect(methods.find(({ method }) => method === 'txnPessimisticLock')!.boundsMs.at(-1)).toBeGreaterThan(1_900)
    expect((await list({ onlyFailed: true })).requests.filter(({ outcome }) => outcome === 'locked')).toEqual([])
  })
})

it('does not call it a wait if a client keeps asking a follower of a healthy leader', async () => {
  const follower = cluster.host.nodes().find(({ nodeId }) => nodeId === cluster.followers[0])!
  const request = { context: await cluster.run(cluster.context()), key: keyOf('ada') }
  for (let attempt = 0; attempt < 3; attempt++) {
    await cluster.run(cluster.channels.to(follower.serverAddress).unary(StoreService.method.kvGet, request))
    await cluster.run(cluster.env.clock.sleep(1_000))
  }
  const { requests } = await list({ onlyFailed: true })
  expect(requests).toMatchObject(Array(3).fill({ attempts: 1, error: { details: { name: 'ERAFT_NOTLEADER' } } }))
  expect(requests[0]!.durationMs).toBeLessThan(10)
})

it.each([0, 1])(
  'does not take the redirects of a healthy leader for a wait after a transfer to follower %i',
  async (target) => {
    const { leaderId, followers, regionId, env } = cluster
    const follower = cluster.host.nodes().find(({ nodeId }) => nodeId === followers[0])!
    const request = { context: await cluster.run(cluster.context()), key: keyOf('ada') }
    const getWhileRedirected = async () => {
      const channel = cluster.channels.to(follower.serverAddress)
      while ((await channel.unary(StoreService.method.kvGet, request)).error?.storeId === BigInt(leaderId));
    }
    const asking = getWhileRedirected()
    await cluster.run(env.clock.sleep(1_200))
    await cluster.run(Promise.all([asking, cluster.client.regions.transferLeadership(regionId, followers[target]!)]))
    expect((await list()).requests.filter(({ durationMs }) => durationMs > 50)).toEqual([])
  },
)

it('does not join one redirect with a later request to the same store, which has become the leader', async () => {
  const follower = cluster.host.nodes().find(({ nodeId }) => nodeId === cluster.followers[0])!
  const request = { context: await cluster.run(cluster.context()), key: keyOf('ada') }
  const get = () => cluster.run(cluster.channels.to(follower.serverAddress).unary(StoreService.method.kvGet, request))
  await get()
  await cluster.run(cluster.client.regions.transferLeadership(cluster.regionId, follower.nodeId))
  await cluster.run(cluster.env.clock.sleep(500))
  expect((await get()).error).toBeUndefined()
  expect((await list()).requests).toMatchObject([{ attempts: 1 }, { attempts: 1 }])
  expect((await slowest()).durationMs).toBeLessThan(100)
})

it('lists a commit as failed if the store does not know its transaction', async () => {
  const range = { start: bytes('t-test--'), end: bytes('t-test-.') }
  cluster.regionId = await cluster.run(cluster.client.regions.create({ name: 'accounts', range }))
  await cluster.settle()
  const { startTs } = await cluster.run(cluster.client.transactions.begin())
  const context = await cluster.run(cluster.context())
  const request = { context, startTs, commitTs: startTs + 1n, keys: [bytes('t-test--ada')] }
  await cluster.run(cluster.leaderChannel.unary(StoreService.method.txnCommit, request))
  expect((await list({ onlyFailed: true })).requests).toMatchObject([{ method: 'TxnCommit', outcome: 'refused' }])
})

it('selects the requests that were in flight during a period, and counts those beyond the limit', async () => {
  await cluster.run(cluster.host.faults.slowDisk(cluster.leaderId, DELAY_MS))
  const { clock } = cluster.env
  await cluster.put('early', '1')
  const duringMs = clock.wallTimeMs() + DELAY_MS / 2
  await cluster.put('during', '2')
  await cluster.put('late', '3')
  const { requests } = await list({ fromMs: duringMs, toMs: duringMs + 1 })
  expect(requests.map(({ key }) => key)).toEqual([expect.stringContaining('during')])
  expect(await list({ limit: 1 })).toMatchObject({ requests: [{}], omittedCount: 2 })
})

it('leaves out a request that a breakpoint has paused', async () => {
  await cluster.controller.setMode('non-stop')
  const traceId = await cluster.tracePut('ada', '1', true)
  await cluster.stepThrough(traceId)
  await cluster.isOver(traceId)
  expect((await list()).requests.filter(({ durationMs }) => durationMs > 100)).toEqual([])
})

it('counts the rows of a batch for Metrics, not its one request', async () => {
  const leader = cluster.client.inspection.node(cluster.leaderChannel.address)
  const before = await cluster.run(leader.metrics())
  const kvs = Array.from({ length: 200 }, (_none, row) => ({ key: keyOf(`row ${row}`), value: bytes('1') }))
  const context = await cluster.run(cluster.context())
  await cluster.run(cluster.leaderChannel.unary(StoreService.method.kvBatchPut, { context, kvs }))
  const after = await cluster.run(leader.metrics())
  const { writtenRowsPerSecond } = storeSample(cluster.leaderId, before, after)
  expect((writtenRowsPerSecond! * (after.readAtMs - before.readAtMs)) / 1000).toBeCloseTo(200)
})
