import { describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { physicalMs } from '#database/client/transactions/transaction-calls'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { operated } from '#test/support/operated'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'
import { findNodeFailures, SilentStoreTracker } from '#tools/inspection/timeline/find-failures'
import { transferLeader } from '#tools/operations/steps/transfer-leader'

const HOUR_MS = 3_600_000
const value = Uint8Array.of(1)
type Role = 'store' | 'coordinator'

/** A cluster with one region. */
class Cluster extends TestCluster {
  static async withRegion(): Promise<Cluster> {
    const cluster = await Cluster.start({ coordinators: 3, stores: 3 })
    await cluster.createRegion()
    await cluster.put('ada', 'London')
    return cluster
  }

  idsOf(role: Role): readonly number[] {
    return this.host.nodes().flatMap((node) => (node.role === role ? node.nodeId : []))
  }

  /** Returns the leader of the region or of the coordinators, and its term. */
  async leader(role: Role) {
    for (const { nodeId, serverAddress } of this.host.nodes().filter((node) => node.role === role)) {
      const [entry] = await this.run(this.client.inspection.node(serverAddress).raftStatus(role === 'store' ? [] : [0]))
      const status = entry?.raftStatus
      if (status !== undefined && status.peerId === status.leaderPeerId) return { nodeId, term: status.term }
    }
    throw new Error(`No ${role} leads.`)
  }

  pass(ms: number): Promise<void> {
    return this.run(this.env.clock.sleep(ms))
  }

  /** Writes once a second, and returns the time until the last write that failed or had to wait has ended. */
  async writeFor(ms: number): Promise<number> {
    const { clock } = this.env
    const startMs = clock.monotonicMs()
    let outageMs = 0
    while (clock.monotonicMs() < startMs + ms) {
      const beganMs = clock.monotonicMs()
      const isWritten = await this.run(this.client.kv.put(keyOf('ada'), value, { timeoutMs: 60_000 })).then(
        () => true,
        () => false,
      )
      if (!isWritten || clock.monotonicMs() - beganMs > 1_000) outageMs = clock.monotonicMs() - startMs
      await this.pass(1_000)
    }
    return outageMs
  }

  async disconnect(nodeIds: readonly number[], others: readonly number[]): Promise<void> {
    for (const from of nodeIds) for (const to of others) await this.run(this.host.faults.disconnectLink(from, to))
  }

  doctor() {
    return this.run(
      diagnoseCluster(this.client)
        .then(verdictJson)
        .then(({ findings }) => findings),
    )
  }

  newClient(): ClusterClient {
    const { coordinators } = this.host.addresses()
    return new ClusterClient({ ...this.env, channels: this.simulated.createChannels(), coordinators })
  }

  /** Creates a table for transactions, and returns one of its keys. */
  async lockableKey(): Promise<Uint8Array> {
    const table = await this.run(this.client.tables.create({ name: 'accounts', namespace: 'x' }))
    return this.client.tables.keys(table).encode(value)
  }

  async lock(key: Uint8Array, client = this.client) {
    const transaction = await this.run(client.transactions.begin({ isPessimistic: true, lockLifeMs: 8_000 }))
    await this.run(transaction.put(key, value))
    return transaction
  }

  setClocksAhead(ms: number): void {
    for (const { nodeId } of this.host.nodes()) this.simulated.machine(nodeId).clock.setWallOffset(ms)
  }

  async timestamp(): Promise<bigint> {
    return (await this.run(this.client.transactions.begin())).startTs
  }

  async jumpAndReturn(ms: number): Promise<bigint> {
    this.setClocksAhead(ms)
    const ts = await this.timestamp()
    this.setClocksAhead(0)
    return ts
  }

  async replaceLeadingCoordinator(): Promise<void> {
    const { nodeId } = await this.leader('coordinator')
    await this.run(this.host.stopNode(nodeId))
    await this.run(this.host.startNode(nodeId))
  }
}

describe.each(['store', 'coordinator'] as const)('a leading %s', (role) => {
  const otherRole = role === 'store' ? 'coordinator' : 'store'

  it('gives way within 15 s if its disk hangs, and doctor names the file', async () => {
    const cluster = await Cluster.withRegion()
    const { nodeId } = await cluster.leader(role)
    cluster.simulated.machine(nodeId).disk.faults.add({ fault: { kind: 'hang' } })
    expect(await cluster.writeFor(25_000)).toBeLessThan(15_000)
    const [first, ...others] = await cluster.doctor()
    expect(first).toMatchObject({ problem: 'node-disk-hangs', severity: 'error' })
    expect(first?.message).toContain(`/${role}-${nodeId % 10}`)
    expect(others.map(({ advice }) => advice).join()).not.toMatch(/--address|Start|network/)
  })

  it('is named by doctor while its links to its followers are slow', async () => {
    const cluster = await Cluster.withRegion()
    const { nodeId } = await cluster.leader(role)
    const delayLinks = async (ms: number) => {
      for (const other of cluster.idsOf(role))
        if (other !== nodeId) await cluster.run(cluster.host.faults.delayLink(nodeId, other, ms))
    }
    // A sudden delay of this length would look like an outage, and cause an election.
    for (const ms of [400, 800, 1_200]) {
      await delayLinks(ms)
      await cluster.writeFor(8_000)
    }
    // A coordinator must confirm its leadership before it answers, which takes longer than doctor waits.
    const [problem, name] = role === 'store' ? ['node-links-slow', `Store ${nodeId}`] : ['no-coordinator', `:${nodeId}`]
    expect((await cluster.doctor()).find((finding) => finding.problem === problem)?.message).toContain(name)
    await delayLinks(0)
    await cluster.writeFor(40_000)
    expect(await cluster.doctor()).toEqual([])
  })

  it('rejoins when its disk answers again', async () => {
    const cluster = await Cluster.withRegion()
    const { nodeId } = await cluster.leader(role)
    const fault = { kind: 'delay', delayMs: 20_000 } as const
    cluster.simulated.machine(nodeId).disk.faults.add({ fault, operations: ['sync', 'write'], count: 1 })
    await cluster.writeFor(25_000)
    expect((await cluster.leader(role)).nodeId).not.toBe(nodeId)
    await cluster.pass(30_000)
    expect(await cluster.doctor()).toEqual([])
  })

  it('keeps leading if its disk is only slow, and doctor warns of that', async () => {
    const cluster = await Cluster.withRegion()
    const leader = await cluster.leader(role)
    await cluster.run(cluster.host.faults.slowDisk(leader.nodeId, 7_000))
    await cluster.writeFor(30_000)
    expect(await cluster.leader(role)).toEqual(leader)
    expect((await cluster.doctor())[0]?.problem).toBe('node-disk-slow')
  })

  it('keeps leading if the laptop sleeps during a sync', async () => {
    const cluster = await Cluster.withRegion()
    const leader = await cluster.leader(role)
    await cluster.pass(5_000)
    await cluster.run(cluster.host.faults.slowDisk(leader.nodeId, 1_500))
    const put = cluster.client.tables.create({ name: 'other' }).catch(() => undefined)
    await cluster.pass(100)
    for (const { nodeId } of cluster.host.nodes()) await cluster.run(cluster.host.pauseNode(nodeId))
    await cluster.pass(600_000)
    for (const { nodeId } of cluster.host.nodes()) await cluster.run(cluster.host.resumeNode(nodeId))
    await cluster.run(put)
    await cluster.pass(10_000)
    expect(await cluster.leader(role)).toEqual(leader)
  })

  it(`hands over within 15 s if it is cut off from each ${otherRole}`, async () => {
    const cluster = await Cluster.withRegion()
    await cluster.disconnect([(await cluster.leader(role)).nodeId], cluster.idsOf(otherRole))
    expect(await cluster.writeFor(25_000)).toBeLessThan(15_000)
  })

  it('keeps leading if its followers are cut off, too, and when the links return', async () => {
    const cluster = await Cluster.withRegion()
    const leader = await cluster.leader(role)
    await cluster.disconnect(cluster.idsOf(role), cluster.idsOf(otherRole))
    await cluster.pass(20_000)
    await cluster.run(cluster.host.faults.reconnectAll())
    await cluster.pass(10_000)
    expect(await cluster.leader(role)).toEqual(leader)
  })
})

it('names a store that is cut off from the coordinators', async () => {
  const cluster = await Cluster.withRegion()
  await cluster.disconnect([20002], cluster.idsOf('coordinator'))
  await cluster.pass(15_000)
  expect(await cluster.doctor()).toMatchObject([{ problem: 'node-cut-off', storeIds: [20002] }])
  const overview = await cluster.run(
    new QuickOverviews(new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)).read(),
  )
  expect(
    findNodeFailures(
      { overview, verdict: overview.verdict, maps: { stores: [] }, coordinatorIds: new Map() },
      new SilentStoreTracker(),
    ),
  ).toMatchObject([{ kind: 'store-faulty', nodeIds: [20002] }])
})

it('hands out timestamps although a commit takes longer than their reserve', async () => {
  const cluster = await Cluster.withRegion()
  await cluster.run(cluster.host.faults.slowDisk((await cluster.leader('coordinator')).nodeId, 3_500))
  await cluster.pass(10_000)
  await cluster.timestamp()
  await cluster.put('ada', 'Rome')
})

it('names the disks if they take the majority of the coordinators', async () => {
  const cluster = await Cluster.withRegion()
  for (const nodeId of [22001, 22002]) cluster.simulated.machine(nodeId).disk.faults.add({ fault: { kind: 'hang' } })
  await cluster.writeFor(20_000)
  const [finding] = await cluster.doctor()
  expect(finding?.message).toMatch(/disks of \S+22001, \S+22002 hang/)
  expect(finding?.advice).toMatch(/^Check that disk/)
})

it('transfers leadership away from a hanging disk, but not to one', async () => {
  const cluster = await Cluster.withRegion()
  expect((await cluster.leader('store')).nodeId).toBe(20001)
  cluster.simulated.machine(20001).disk.faults.add({ fault: { kind: 'hang' } })
  await cluster.run(transferLeader(operated(cluster.client), 1001, 20002, {}))
  await expect(cluster.run(transferLeader(operated(cluster.client), 1001, 20001, {}))).rejects.toThrow('its disk hangs')
})

it('names a coordinator that its leader does not reach', async () => {
  const cluster = await Cluster.withRegion()
  await cluster.disconnect([22003], [22001])
  await cluster.pass(10_000)
  const [finding] = await cluster.doctor()
  expect(finding?.problem).toBe('coordinator-cut-off')
  expect(finding?.message).toContain('22003')
})

it('finds the new leader after the disk of the old one is full', async () => {
  const cluster = await Cluster.withRegion()
  const { disk } = cluster.simulated.machine((await cluster.leader('store')).nodeId)
  disk.faults.add({ fault: { kind: 'fail', code: 'DISK_FULL' }, operations: ['write'] })
  expect(await cluster.writeFor(20_000)).toBeLessThan(15_000)
})

it("forgets a follower's clock that was ahead", async () => {
  const cluster = await Cluster.withRegion()
  const clocks = [22002, 22003].map((nodeId) => cluster.simulated.machine(nodeId).clock)
  for (const clock of clocks) clock.setWallOffset(HOUR_MS)
  await cluster.writeFor(8_000)
  for (const clock of clocks) clock.setWallOffset(0)
  const earlierTs = await cluster.timestamp()
  await cluster.replaceLeadingCoordinator()
  expect(physicalMs((await cluster.timestamp()) - earlierTs)).toBeLessThan(10_000)
})

it('names a lock that blocks others for 30 s, but not one that has expired', async () => {
  const cluster = await Cluster.withRegion()
  const client = cluster.newClient()
  await cluster.lock(await cluster.lockableKey(), client)
  await cluster.pass(30_000)
  expect(await cluster.doctor()).toMatchObject([
    { problem: 'blocking-locks', details: [expect.stringContaining('accounts')] },
  ])
  await cluster.run(client.close())
  await cluster.pass(10_000)
  expect(await cluster.doctor()).toEqual([])
})

it('keeps the lock of a running transaction through a long outage of the coordinators', async () => {
  const cluster = await Cluster.start({ coordinators: 1, stores: 3 })
  const key = await cluster.lockableKey()
  const [nodeId = 0] = cluster.idsOf('coordinator')
  const rival = cluster.newClient()
  // The rival comes at different moments between two heartbeats.
  for (const outageMs of [60_000, 61_500, 63_000, 64_500, 66_000]) {
    const transaction = await cluster.run(cluster.client.transactions.begin({ isPessimistic: true }))
    await cluster.run(transaction.put(key, value))
    await cluster.run(cluster.host.stopNode(nodeId))
    await cluster.pass(outageMs)
    await cluster.run(cluster.host.startNode(nodeId))
    const rivalWrite = rival.transactions.run((other) => other.put(key, value), { isPessimistic: true })
    const commit = cluster.env.clock.sleep(8_000).then(() => transaction.commit())
    const [outcome] = await cluster.run(Promise.allSettled([commit, rivalWrite]))
    expect(outcome, `after ${outageMs} ms`).toMatchObject({ status: 'fulfilled' })
  }
})

describe('after the clock was an hour ahead', () => {
  it.each([false, true])('the lock of a dead client expires (new leader: %s)', async (changesLeader) => {
    const cluster = await Cluster.withRegion()
    const key = await cluster.lockableKey()
    const aheadTs = await cluster.jumpAndReturn(HOUR_MS)
    const dyingClient = cluster.newClient()
    await cluster.lock(key, dyingClient)
    await cluster.run(dyingClient.close())
    if (changesLeader) await cluster.replaceLeadingCoordinator()
    await cluster.pass(10_000)
    expect(await cluster.run((await cluster.lock(key)).commit())).toBeGreaterThan(aheadTs)
  })

  it('elections do not make the time of locks run faster', async () => {
    const cluster = await Cluster.withRegion()
    const aheadTs = await cluster.jumpAndReturn(HOUR_MS)
    const startMs = cluster.env.clock.monotonicMs()
    for (let count = 0; count < 5; count += 1) {
      await cluster.replaceLeadingCoordinator()
      await cluster.timestamp()
      await cluster.pass(4_000)
    }
    const passedMs = Number(physicalMs(await cluster.timestamp()) - physicalMs(aheadTs))
    const rate = passedMs / (cluster.env.clock.monotonicMs() - startMs)
    expect(rate).toBeLessThan(1)
    expect(rate).toBeGreaterThan(0.8)
  })

  it('a transaction from before keeps its lock', async () => {
    const cluster = await Cluster.withRegion()
    const key = await cluster.lockableKey()
    const transaction = await cluster.lock(key)
    await cluster.jumpAndReturn(HOUR_MS)
    await cluster.pass(2_500)
    await expect(cluster.lock(key, cluster.newClient())).rejects.toThrow()
    await cluster.run(transaction.commit())
  })
})

describe('after the clock was a year ahead', () => {
  const KEEP_MS = 60_000
  const key = keyOf('ada')

  async function startCluster(): Promise<Cluster> {
    const cluster = await Cluster.start({ coordinators: 1, stores: 3 }, { keepVersionsMs: KEEP_MS })
    await cluster.createRegion()
    return cluster
  }

  const jump = (cluster: Cluster) => cluster.jumpAndReturn(365 * 24 * HOUR_MS)
  const readAt = (cluster: Cluster, ts: bigint) => cluster.run(cluster.client.kv.get(key, { timestamp: ts }))

  /** Overwrites a value, and returns a timestamp at which it is still visible. */
  async function overwrite(cluster: Cluster): Promise<bigint> {
    await cluster.run(cluster.client.kv.put(key, value))
    const ts = await cluster.timestamp()
    // The store drops the timestamps that it has reserved.
    await cluster.pass(6_000)
    await cluster.put('ada', 'later')
    return ts
  }

  it('old versions are still removed', async () => {
    const cluster = await startCluster()
    await jump(cluster)
    const ts = await overwrite(cluster)
    await cluster.pass(KEEP_MS / 2)
    expect(await readAt(cluster, ts)).toEqual(value)
    await cluster.pass(KEEP_MS)
    await expect(readAt(cluster, ts)).rejects.toThrow('old versions are removed')
  })

  it.each([0, 30_000])('a read from before the jump keeps its versions (ahead for %i ms)', async (aheadForMs) => {
    const cluster = await startCluster()
    const ts = await overwrite(cluster)
    cluster.setClocksAhead(365 * 24 * HOUR_MS)
    await cluster.timestamp()
    await cluster.pass(aheadForMs)
    cluster.setClocksAhead(0)
    await cluster.pass(45_000 - aheadForMs)
    expect(await readAt(cluster, ts)).toEqual(value)
  })

  it('a read from before the jump keeps its versions when the coordinator restarts', async () => {
    const cluster = await startCluster()
    const ts = await overwrite(cluster)
    cluster.setClocksAhead(365 * 24 * HOUR_MS)
    await cluster.timestamp()
    cluster.setClocksAhead(0)
    for (const nodeId of cluster.idsOf('coordinator')) {
      await cluster.run(cluster.host.stopNode(nodeId))
      await cluster.run(cluster.host.startNode(nodeId))
    }
    await cluster.pass(40_000)
    expect(await readAt(cluster, ts)).toEqual(value)
  })

  it('a row lives until its TTL ends by the wall clock, although the safe point is past that', async () => {
    const cluster = await startCluster()
    const { kv } = cluster.client
    await cluster.run(kv.put(keyOf('bob'), value, { ttlMs: HOUR_MS }))
    await jump(cluster)
    const ts = await overwrite(cluster)
    await cluster.pass(2 * KEEP_MS)
    await expect(readAt(cluster, ts)).rejects.toThrow('old versions are removed')
    expect(await cluster.run(kv.putIfAbsent(keyOf('bob'), Uint8Array.of(2)))).toBe(false)
    expect(await cluster.run(kv.get(keyOf('bob')))).toEqual(value)
  })
})

it('lets the wall clock catch up with timestamps that are ahead', async () => {
  const cluster = await Cluster.start({ coordinators: 1, stores: 1 })
  await cluster.jumpAndReturn(10_000)
  await cluster.pass(110_000)
  const oracleMs = Number(physicalMs(await cluster.timestamp())) + TIMESTAMP_EPOCH_MS
  expect(oracleMs).toBeCloseTo(cluster.env.clock.wallTimeMs(), -2)
})
