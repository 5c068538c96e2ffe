import { assert, describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { itemsOf } from '#base/pages'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { readClusterRecord } from '#database/cluster/cluster-record'
import { nodeConfigs } from '#database/cluster/node-configs'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { simulatedNodeFactory } from '#tools/simulation/cluster/simulated-node-process'

const STORES = [20_001, 20_002, 20_003] as const
const COORDINATORS = [22_001, 22_002, 22_003] as const
const [S1, S2, S3] = STORES
const [C1, C2, C3] = COORDINATORS

class Cluster extends TestCluster {
  regionId = 0

  static async withRow(engine?: 'rocks'): Promise<Cluster> {
    // These tests build logs of equal lengths, which the early compaction of `start` would disturb.
    const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), {
      topology: { coordinators: 3, stores: 3 },
    })
    await simulated.run(simulated.host.start())
    const cluster = new Cluster(simulated)
    cluster.regionId = await cluster.createRegion(engine)
    await cluster.put('ada', 'old')
    await cluster.pass(1_000)
    return cluster
  }

  /** Stops the cluster, and copies all folders. The returned function stops it again, and restores some of them. */
  async backUp() {
    await this.run(this.host.stop())
    const backups = new Map(this.host.nodes().map(({ nodeId }) => [nodeId, this.simulated.backUp(nodeId)]))
    return async (...nodeIds: readonly number[]) => {
      await this.run(this.host.stop())
      for (const nodeId of nodeIds) await this.run(this.simulated.loseDisk(nodeId, backups.get(nodeId)))
    }
  }

  /** Takes a backup, and then changes the row while the given nodes are down. */
  async changeAfterBackup(...down: readonly number[]) {
    const restore = await this.backUp()
    await this.startExcept(...down)
    for (const value of ['1', '2', '3', 'new']) await this.put('ada', value)
    await this.pass(1_000)
    return restore
  }

  async startExcept(...down: readonly number[]): Promise<void> {
    const nodeIds = [...COORDINATORS, ...STORES].filter((nodeId) => !down.includes(nodeId))
    await this.run(Promise.all(nodeIds.map((nodeId) => this.host.startNode(nodeId))))
    await this.pass(20_000)
  }

  /** Starts nodes on their folders without the workspace, as `dingo-sandbox node` does. */
  async startByHand(...nodeIds: readonly number[]) {
    const { directory, clusterId } = this.host
    const record = await this.run(readClusterRecord(this.env.disk, directory))
    assert(record !== undefined)
    const ignore = () => undefined
    const listener = { onFailure: ignore, onWarning: ignore, onShutdown: ignore, onReport: ignore }
    const nodes = nodeConfigs({ directory, record, addedEngines: [], ids: { clusterId } })
      .filter(({ nodeId }) => nodeIds.includes(nodeId))
      .map((config) =>
        simulatedNodeFactory(this.simulated)(config, [], {
          ...listener,
          onStoreRequest: async () => undefined,
        }),
      )
    await this.run(Promise.all(nodes.map((node) => node.start())))
    return nodes
  }

  pass(ms: number): Promise<void> {
    return this.run(this.env.clock.sleep(ms))
  }

  remove(nodeId: number, name: string): Promise<void> {
    const { name: folder, disk } = this.simulated.machine(nodeId)
    return this.run(disk.remove(`/cluster/${folder}/${name}`))
  }

  async commitIndex(storeId: number, regionId: number) {
    const [status] = await this.run(this.client.inspection.node(`127.0.0.1:${storeId}`).raftStatus([regionId]))
    return status?.raftStatus?.committedIndex
  }

  async doctor() {
    const { findings } = await this.run(diagnoseCluster(this.client).then(verdictJson))
    return { problems: findings.map(({ problem }) => problem), text: JSON.stringify(findings) }
  }
}

describe('coordinators that are all restored', () => {
  const split = (cluster: Cluster, name: string) =>
    cluster.run(cluster.client.regions.split(keyOf(name), { wait: true }))
  const merge = (cluster: Cluster, source = 0, target = 0) =>
    cluster.run(cluster.client.regions.merge(source, target, { wait: true }))
  const regionIds = async (cluster: Cluster) =>
    (await cluster.run(cluster.client.regions.scan({ start: keyOf('a'), end: keyOf('z') }))).map(({ id }) => id)

  it('learn of later splits and merges, so that all keys can be read and written', async () => {
    const cluster = await Cluster.withRow()
    await split(cluster, 'g')
    const [source, target] = await regionIds(cluster)
    const restore = await cluster.changeAfterBackup()
    await merge(cluster, source, target)
    for (const name of ['m', 'c']) await split(cluster, name)
    const latestIds = await regionIds(cluster)
    await restore(...COORDINATORS)
    await cluster.startExcept()
    expect(await regionIds(cluster)).toEqual(latestIds)
    expect(await cluster.get('ada')).toBe('new')
    for (const name of ['ada', 'hal', 'zoe']) await cluster.put(name, 'newer')
    await split(cluster, 'b')
    expect((await cluster.doctor()).problems).toEqual(['node-was-outdated'])
  })

  it('fail an export if no region that they know is left, and doctor says how to get the rows', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup()
    await split(cluster, 'g')
    const [child, parent] = await regionIds(cluster)
    await merge(cluster, parent, child)
    await restore(...COORDINATORS)
    await cluster.startExcept()
    expect((await cluster.doctor()).text).toMatch(/table export NAME --folder/)
    const range = { start: keyOf('a'), end: keyOf('y') }
    const rows = itemsOf(
      cluster.client.open(ClusterSnapshot, 'copy', { ranges: [range] }).scanRaw(range, { required: [range] }),
    )
    await expect(cluster.run(rows.next())).rejects.toThrow('The coordinators are older than the stores')
  })
})

describe('a restored store', () => {
  it('elects no leader with a store that is behind, and catches up when the newer one returns', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup()
    await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    await cluster.run(cluster.host.killNode(S3))
    await cluster.put('zoe', 'new')
    await restore(S2)
    const { disk } = cluster.simulated.machine(S2)
    const oldLog = [...disk.visibleFiles('/cluster/store-2/raft').values()]
    await cluster.startExcept(S1)
    await expect(cluster.get('zoe')).rejects.toThrow()
    expect((await cluster.doctor()).text).toContain('it needs an answer from node 20001')

    // It must still know after another restart.
    await cluster.run(cluster.host.restartNode(S2))
    await cluster.startExcept()
    expect((await cluster.doctor()).problems).toEqual(['node-was-outdated'])
    expect([...disk.visibleFiles('/cluster/store-2/outdated-1/raft').values()]).toEqual(oldLog)
    await cluster.remove(S2, 'outdated-1')
    expect((await cluster.doctor()).problems).toEqual([])
    await cluster.run(cluster.host.killNode(S1))
    expect([await cluster.get('ada'), await cluster.get('zoe')]).toEqual(['new', 'new'])
  })

  it.each(['stopNode', 'killNode'] as const)('is also noticed if its folder was copied before %s', async (end) => {
    const cluster = await Cluster.withRow()
    const backup = cluster.simulated.backUp(S2)
    await cluster.run(cluster.host[end](S2))
    await cluster.run(cluster.host.stop())
    await cluster.run(cluster.simulated.loseDisk(S2, backup))
    await cluster.startExcept()
    expect((await cluster.doctor()).problems).toEqual(['node-was-outdated'])
  })

  it('is also noticed if only its subfolders were restored', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup()
    await restore(S2)
    await cluster.remove(S2, 'started')
    await cluster.startExcept()
    expect((await cluster.doctor()).problems).toEqual(['node-was-outdated'])
  })

  it.each([undefined, 'rocks'] as const)(
    'continues with a warning if no member is newer (engine %s)',
    async (engine) => {
      const cluster = await Cluster.withRow(engine)
      const restore = await cluster.changeAfterBackup()
      await restore(...STORES, ...COORDINATORS)
      await cluster.startExcept()
      expect(await cluster.get('ada')).toBe('old')
      const { problems, text } = await cluster.doctor()
      expect(problems).toEqual(['node-was-outdated'])
      expect(text).toContain(`No node had newer data for region ${cluster.regionId}`)
    },
  )

  it.each(['the newest folders are put back', 'one record is deleted'])(
    'waits if the newer stores are no majority, until %s',
    async (remedy) => {
      const cluster = await Cluster.withRow()
      const restore = await cluster.changeAfterBackup()
      const putBack = await cluster.backUp()
      await restore(S1, S2)
      await cluster.startExcept()
      await expect(cluster.get('ada')).rejects.toThrow()
      expect((await cluster.doctor()).text).toContain('later writes are on node 20003')

      await cluster.run(cluster.host.stop())
      await (remedy === 'one record is deleted' ? cluster.remove(S1, 'outdated.json') : putBack(S1, S2))
      await cluster.startExcept()
      expect(await cluster.get('ada')).toBe('new')
      expect((await cluster.doctor()).problems).toEqual(['node-was-outdated'])
    },
  )

  it('keeps a region that its copy has only as a command and a log', async () => {
    const cluster = await Cluster.withRow()
    // The record of a new replica is not synced, because a restart repeats the command.
    for (const nodeId of STORES) await cluster.run(cluster.host.killNode(nodeId))
    const restore = await cluster.changeAfterBackup()
    await restore(...STORES)
    await cluster.startExcept()
    expect(await cluster.get('ada')).toBe('old')
  })

  it('creates a new replica that was ordered while an old one of that region waited', async () => {
    const cluster = await Cluster.withRow()
    const { client, host, regionId } = cluster
    const restore = await cluster.changeAfterBackup()
    await cluster.run(client.regions.setStores(regionId, [S1, S3], { wait: true }))
    await restore(S2)
    await cluster.startExcept(S2)
    await cluster.run(host.faults.disconnectLink(S1, S2))
    await cluster.run(host.startNode(S2))
    const countReplicas = async () => (await client.inspection.node(`127.0.0.1:${S2}`).regionInfo([])).length
    await cluster.until(async () => (await countReplicas()) === 0)
    await cluster.pass(200)
    await cluster.run(client.regions.setStores(regionId, STORES))
    await cluster.pass(500)
    await cluster.run(host.faults.reconnectAll())
    await cluster.pass(60_000)
    expect(await cluster.run(countReplicas())).toBe(1)
    expect(await cluster.run(client.inspection.jobs())).toEqual([])
  })

  it('ends the outage after two folders were moved away by mistake', async () => {
    const cluster = await Cluster.withRow()
    const putBack = await cluster.backUp()
    for (const nodeId of [S1, S2]) await cluster.run(cluster.simulated.loseDisk(nodeId))
    await cluster.startExcept()
    await putBack(S1)
    await cluster.startExcept()
    expect(await cluster.get('ada')).toBe('old')
  })
})

describe('a restored coordinator', () => {
  it('is named as the reason if the cluster cannot start', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup()
    await restore(C1, C2)
    await expect(cluster.run(cluster.host.start())).rejects.toThrow(/later writes are on node 22003.*outdated\.json/)
  })

  it('gets the advice to repair the network if only a link keeps it from rejoining', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup()
    await restore(C2)
    await cluster.startExcept(C2)
    await cluster.run(cluster.host.faults.disconnectLink(C1, C2))
    await cluster.startExcept()
    expect((await cluster.doctor()).text).toContain(`"repair-network","nodes":["127.0.0.1:${C2}"]`)
  })

  it('elects no leader with a coordinator that is behind, which doctor explains', async () => {
    const cluster = await Cluster.withRow()
    const restore = await cluster.changeAfterBackup(C3)
    await cluster.run(cluster.client.tables.create({ name: 'later' }))
    await restore(C2)
    await cluster.startExcept(C1)
    expect((await cluster.doctor()).text).toContain('older than its last run')
    await cluster.startExcept()
    await cluster.run(cluster.host.killNode(C1))
    expect(await cluster.run(cluster.client.tables.list())).toMatchObject([{ name: 'later' }])
  })
})

describe('a restore that the workspace cannot notice', () => {
  /** S2 forgets the last writes, and elects a leader with S3, which never had them. Then S1 returns. */
  async function diverge(laterWrites: number) {
    const cluster = await Cluster.withRow()
    await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    const restore = await cluster.changeAfterBackup(S3)
    const putBack = await cluster.backUp()
    await restore(S2)
    await cluster.run(cluster.simulated.hideRestore(S2))
    await cluster.startExcept(S1)
    for (let count = 0; count < laterWrites; count += 1) await cluster.put('alan', String(count))
    await cluster.startExcept()
    return { cluster, putBack }
  }

  it.each([0, 20])(
    'is reported by the replica with the lost writes, which keeps them (%i later writes)',
    async (laterWrites) => {
      const { cluster, putBack } = await diverge(laterWrites)
      expect((await cluster.doctor()).text).toContain('Store 20001 may have the only copy of committed writes')
      for (let count = 0; count < 20; count += 1) await cluster.put('alan', 'later')
      await cluster.run(cluster.host.stop())
      await cluster.startExcept()
      expect((await cluster.doctor()).problems).toContain('node-diverged')

      await putBack(S2)
      await cluster.run(cluster.simulated.hideRestore(S2))
      await cluster.remove(S1, 'diverged.json')
      await cluster.run(cluster.simulated.loseDisk(S3))
      await cluster.startExcept()
      expect(await cluster.get('ada')).toBe('new')
      expect((await cluster.doctor()).problems).toEqual([])
    },
  )

  it.each(['a removal', 'a merge', 'a restore of its own folder'])('keeps that replica despite %s', async (change) => {
    const { cluster } = await diverge(0)
    const { regions } = cluster.client
    const [diverged = 0, other = 0] = await cluster.run(
      Promise.all(
        ['ada', 'zoe'].map(async (key) => (await regions.scan({ start: keyOf(key), end: keyOf(`${key}z`) }))[0]?.id),
      ),
    )
    const before = await cluster.commitIndex(S1, diverged)
    if (change === 'a removal') await cluster.run(regions.setStores(diverged, [S2, S3]))
    if (change === 'a merge') await cluster.run(Promise.allSettled([regions.merge(diverged, other)]))
    if (change === 'a restore of its own folder') {
      const restore = await cluster.changeAfterBackup()
      await restore(S1)
      await cluster.startExcept()
    }
    await cluster.pass(120_000)
    expect(before).toEqual(expect.any(BigInt))
    expect(await cluster.commitIndex(S1, diverged)).toEqual(before)
  })

  /** As in `diverge`, but S1 is still down, and has missed so much that the logs will match. The nodes are started by hand. */
  async function divergeInEqualTerms() {
    const workspace = await Cluster.withRow()
    const restore = await workspace.changeAfterBackup(S3)
    await restore(S2)
    await workspace.run(workspace.simulated.hideRestore(S2))
    await workspace.startExcept(S1)
    for (let count = 0; count < 20; count += 1) await workspace.put('alan', String(count))
    for (const nodeId of [S2, S3, ...COORDINATORS]) await workspace.run(workspace.host.killNode(nodeId))
    const cluster = new Cluster(workspace.simulated)
    const stores = (await cluster.startByHand(...COORDINATORS, S2, S3)).slice(-2)
    await cluster.pass(20_000)
    expect((await cluster.doctor()).problems).not.toContain('rows-differ')
    return { cluster, stores, regionId: workspace.regionId }
  }

  it.each(['follows', 'leads', 'is removed'])('is found by the rows, which a replica keeps if it %s', async (role) => {
    const { cluster, regionId } = await divergeInEqualTerms()
    const { regions } = cluster.client
    let [newest] = await cluster.startByHand(S1)
    await cluster.pass(3_000)
    if (role === 'leads') await cluster.run(regions.transferLeadership(regionId, S1))
    await cluster.pass(20_000)
    const before = await cluster.commitIndex(S1, regionId)
    await cluster.put('ada', 'later')
    await newest?.kill()
    ;[newest] = await cluster.startByHand(S1)
    await cluster.pass(20_000)
    const { problems, text } = await cluster.doctor()
    if (role === 'is removed') await cluster.run(regions.setStores(regionId, [S2, S3]))
    await cluster.pass(120_000)
    expect(await cluster.commitIndex(S1, regionId)).toBe(before ?? 'a known index')
    expect(problems).toEqual(expect.arrayContaining(['node-diverged', 'rows-differ']))
    expect(text).not.toContain('remove-replica')
    expect((await cluster.doctor()).problems).toContain('node-diverged')

    // The advice gives up that replica.
    await newest?.kill()
    cluster.simulated.machine(S1).replaceDisk()
    await cluster.startByHand(S1)
    await cluster.pass(80_000)
    await cluster.run(regions.checkConsistency(keyOf('ada')))
    expect((await cluster.doctor()).problems).toEqual([])
  })

  it.each(['ab', 'm'])('is found by the rows after a split at %s that comes before the check', async (key) => {
    const { cluster } = await divergeInEqualTerms()
    await cluster.startByHand(S1)
    await cluster.pass(2_000)
    await cluster.run(cluster.client.regions.split(keyOf(key), { wait: true }))
    await cluster.pass(60_000)
    expect((await cluster.doctor()).problems).toContain('node-diverged')
  })

  it('keeps both histories if only two replicas are compared, and compares again when the user asks', async () => {
    const { cluster, stores } = await divergeInEqualTerms()
    await stores[1]?.kill()
    const [newest] = await cluster.startByHand(S1)
    await cluster.pass(60_000)
    expect((await cluster.doctor()).text).toMatch(
      /20001 and Store 20002 may have the only copy.*read that advice first.*third folder.*Move no folder yet/,
    )
    for (const store of [newest, stores[0]]) await store?.kill()
    for (const storeId of [S1, S2]) await cluster.remove(storeId, 'diverged.json')
    await cluster.startByHand(S3)
    await cluster.pass(12_000)
    await cluster.startByHand(S1, S2)
    await cluster.pass(60_000)
    expect((await cluster.doctor()).text).toContain('Store 20001 may have the only copy')
    expect(await cluster.get('alan')).toBe('19')
  })

  it('is not suspected because of a longer log that was never committed', async () => {
    const cluster = await Cluster.withRow()
    for (const nodeId of [S2, S3]) await cluster.run(cluster.host.killNode(nodeId))
    await cluster.run(
      Promise.allSettled([1, 2, 3, 4].map((value) => cluster.client.kv.put(keyOf('ada'), Uint8Array.of(value)))),
    )
    await cluster.run(cluster.host.stop())
    await cluster.startExcept(S1)
    await cluster.startExcept()
    expect((await cluster.doctor()).problems).toEqual([])
  })
})

it('does not take a folder for outdated after a power loss at any moment of a start', async () => {
  const cluster = await Cluster.withRow()
  const { host, simulated } = cluster
  for (let writes = 1; writes <= 12; writes += 1) {
    await cluster.run(host.killNode(S2))
    const { disk } = simulated.machine(S2)
    const onCrash = () => void host.killNode(S2)
    disk.crashAt({
      mutation: disk.mutationCount + writes,
      moment: 'before',
      options: { writes: 'none', names: 'none' },
      onCrash,
    })
    await cluster.run(Promise.allSettled([host.startNode(S2)]))
    disk.crashAt(undefined)
  }
  await cluster.run(host.stop())
  await cluster.startExcept()
  expect((await cluster.doctor()).problems).toEqual([])
})
