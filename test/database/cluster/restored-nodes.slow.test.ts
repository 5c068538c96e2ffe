import { posix } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Disk } from '#base/env'
import { itemsOf } from '#base/pages'
// Nodes whose folders are replaced by older copies, in the simulation. restored-folders.real.test.ts has the cases that
// need one real disk for all nodes.
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { DefinedTable } from '#database/client/table-client'
import { usedIdsNameOf } from '#database/cluster/node/node-config'
import * as runtime from '#database/cluster/node/node-runtime'
import { TracedJobs } from '#database/coordinator/control/traced-jobs'
import { UsedIdsFile } from '#database/coordinator/control/used-ids-file'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { dropAndWait } from '#test/support/operated'
import { createRegion, keyOf, raftStates } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003
const C1 = 22_001
const { createNodeFactory } = runtime
const bytes = (text: string) => new TextEncoder().encode(text)

const usedIdsFileOf = (folder: string, clusterId: number) => posix.join(folder, '..', usedIdsNameOf(clusterId))

/** Gives simulated coordinators the file of used ids, which only real ones have. */
function keepUsedIds(): void {
  const spy = vi.spyOn(runtime, 'createNodeFactory').mockImplementation((platform) =>
    createNodeFactory({
      ...platform,
      openUsedIds: (disk, { directory, clusterId }, onWarning) =>
        new UsedIdsFile(disk, usedIdsFileOf(directory, clusterId), onWarning),
    }),
  )
  onTestFinished(() => spy.mockRestore())
}

async function replace(disk: Disk, folder: string, source: string): Promise<void> {
  if ((await disk.status(folder)) !== undefined) await disk.remove(folder)
  await disk.makeDirectory(folder)
  for (const { name, kind } of await disk.list(source)) {
    if (kind === 'directory') await replace(disk, `${folder}/${name}`, `${source}/${name}`)
    else await disk.replaceFile(`${folder}/${name}`, await disk.readFile(`${source}/${name}`))
  }
}

function partsOf({ simulated, host, client, env }: TestCluster) {
  const warnings: string[] = []
  host.subscribe((event) => {
    if (event.kind === 'warning') warnings.push(event.warning.code)
  })
  const node = (id: number) => host.nodes().find(({ nodeId }) => nodeId === id)
  const folderOf = (id: number) => node(id)?.directory ?? ''
  const diskOf = (id: number) => simulated.machine(id).disk
  const whileStopped = async (id: number, work: (disk: Disk, folder: string) => Promise<void>) => {
    await host.stopNode(id)
    await work(diskOf(id), folderOf(id))
    await host.startNode(id)
  }
  /** A call that fails counts as "not yet". */
  const until = async (isSo: () => Promise<boolean> | boolean) => {
    const endsAtMs = env.clock.monotonicMs() + 120_000
    while (!(await Promise.resolve(isSo()).catch(() => false))) {
      if (env.clock.monotonicMs() > endsAtMs) throw new Error(`This did not become true: ${String(isSo)}`)
      await env.clock.sleep(100)
    }
  }
  const keyIn = (table: DefinedTable) => client.tables.keys(table).encode(bytes('a'))
  return {
    simulated,
    host,
    client,
    warnings,
    node,
    folderOf,
    diskOf,
    whileStopped,
    until,
    usedIdsFile: usedIdsFileOf(folderOf(C1), host.clusterId),
    backUp: (name: string, id = C1) => whileStopped(id, (disk, folder) => replace(disk, `${folder}.${name}`, folder)),
    restore: (name: string, id = C1) => whileStopped(id, (disk, folder) => replace(disk, folder, `${folder}.${name}`)),
    restartAll: () => host.stop().then(() => host.start()),
    succeeds: (change: () => Promise<unknown>) => until(() => change().then(() => true)),
    untilLeads: (regionId: number, storeId: number) =>
      until(async () => (await client.regions.get(regionId)).status.lastLeaderId === storeId),
    untilEqual: (regionId: number) => until(async () => new Set(await raftStates(host, client, regionId)).size === 1),
    write: (table: DefinedTable) => client.kv.put(keyIn(table), bytes('old')),
    hasRow: async (table: DefinedTable) => (await client.kv.get(keyIn(table))) !== undefined,
  }
}

/** Returns the body of a test that runs in the time of a cluster with one coordinator. */
const withStores = (stores: number, body: (parts: ReturnType<typeof partsOf>) => Promise<void>) => async () => {
  keepUsedIds()
  const cluster = await TestCluster.start({ coordinators: 1, stores })
  cluster.stopChecks()
  await cluster.run(body(partsOf(cluster)))
}

test(
  'after the coordinator is restored, a new table without Raft is empty, and dropping it keeps the rows of the forgotten one',
  withStores(1, async ({ client, warnings, backUp, restore, write, hasRow }) => {
    await backUp('before')
    const old = await client.tables.create({ name: 'T', engine: 'rocks' })
    await write(old)
    await backUp('after')
    expect(warnings).not.toContain('METADATA_OUTDATED')
    await restore('before')
    const created = await client.tables.create({ name: 'T', engine: 'rocks' })
    expect(await hasRow(created)).toBe(false)
    expect(warnings).toContain('METADATA_OUTDATED')
    await dropAndWait(client, created)
    await restore('after')
    expect(await hasRow(old)).toBe(true)
  }),
)

test(
  'a restored coordinator does not reuse ids that only a stopped store knows',
  withStores(2, async ({ host, client, backUp, restore, succeeds, write, hasRow }) => {
    await backUp('before')
    await write(await client.tables.create({ name: 'T', replicas: 1, storeId: S2 }))
    await host.killNode(S2)
    await restore('before')
    const created = await client.tables.create({ name: 'T', replicas: 1, storeId: S1 })
    await host.startNode(S2)
    const [region] = await client.regions.list()
    await succeeds(() => client.regions.setStores(region?.entry.id ?? 0, [S2], { wait: true }))
    expect(await hasRow(created)).toBe(false)
  }),
)

test(
  'without the file of used ids, a restored coordinator skips the ids that stores report',
  withStores(1, async ({ host, client, diskOf, usedIdsFile, backUp, restore, untilLeads, write, hasRow }) => {
    const kept = await createRegion(host, client)
    await backUp('before')
    await write(await client.tables.create({ name: 'T' }))
    await dropAndWait(client, await client.tables.create({ name: 'DROPPED' }))
    await diskOf(C1).remove(usedIdsFile)
    await restore('before')
    await untilLeads(kept, S1)
    for (const name of ['T', 'U']) expect(await hasRow(await client.tables.create({ name }))).toBe(false)
  }),
)

test(
  'a table is empty if it is created right after a coordinator is restored with its file of used ids',
  withStores(1, async ({ client, diskOf, usedIdsFile, backUp, restore, write, hasRow }) => {
    await backUp('before')
    const usedIds = await diskOf(C1).readFile(usedIdsFile)
    await write(await client.tables.create({ name: 'OLD' }))
    await diskOf(C1).replaceFile(usedIdsFile, usedIds)
    await restore('before')
    expect(await hasRow(await client.tables.create({ name: 'NEW' }))).toBe(false)
  }),
)

test(
  'a restored coordinator refuses the id of a forgotten region if a client chooses it',
  withStores(1, async ({ simulated, host, client, backUp, restore, restartAll }) => {
    await backUp('before')
    const regionId = BigInt(await createRegion(host, client))
    await restore('before')
    await restartAll()
    const request = { regionId, regionName: 'new', replicaNum: 1n, range: { startKey: keyOf('a'), endKey: keyOf('z') } }
    const coordinator = simulated.createChannels().to(host.addresses().coordinators[0] ?? '')
    const { error } = await coordinator.unary(CoordinatorService.method.createRegion, request, { timeoutMs: 30_000 })
    expect(error?.errcode).toBe(Errno.EREGION_UNAVAILABLE)
    expect(error?.errmsg).toContain('in use')
  }),
)

test(
  'an export after a restore has the rows whose timestamps are ahead of the clock',
  withStores(1, async ({ simulated, host, client, usedIdsFile, whileStopped, backUp, restore }) => {
    await createRegion(host, client)
    await backUp('before')
    const timestampBound = Math.floor(simulated.env.clock.wallTimeMs()) - TIMESTAMP_EPOCH_MS + 3_600_000
    const usedIds = bytes(JSON.stringify({ ids: {}, autoIncrements: {}, timestampBound }))
    await whileStopped(C1, (disk) => disk.replaceFile(usedIdsFile, usedIds))
    await client.kv.put(keyOf('a'), bytes('1'))
    await restore('before')
    const keys = []
    const range = { start: keyOf('a'), end: keyOf('b') }
    for await (const { key } of itemsOf(client.open(ClusterSnapshot, 'copy', { ranges: [range] }).scanRaw(range, {})))
      keys.push(key)
    expect(keys).toHaveLength(1)
  }),
)

test(
  'a restored coordinator learns of later splits and merges, so that all keys can be read and written',
  withStores(3, async ({ host, client, backUp, restore, restartAll, succeeds, until }) => {
    await createRegion(host, client)
    const range = { start: keyOf('a'), end: keyOf('y') }
    const regionIds = async () => (await client.regions.scan(range)).map(({ id }) => id)
    const keys = ['a', 'h', 'x'].map(keyOf)
    for (const key of keys) await client.kv.put(key, bytes('1'))
    await succeeds(() => client.regions.split(keyOf('g'), { wait: true }))
    await backUp('before')
    const [source = 0, target = 0] = await regionIds()
    await succeeds(() => client.regions.merge(source, target, { wait: true }))
    await succeeds(() => client.regions.split(keyOf('m'), { wait: true }))
    const latestIds = await regionIds()
    await restore('before')
    await until(async () => (await regionIds()).join() === latestIds.join())
    await restartAll()
    for (const key of keys) {
      expect(await client.kv.get(key)).toEqual(bytes('1'))
      await client.kv.put(key, bytes('2'))
    }
  }),
)

test.each(['kept', 'dropped'])(
  'a restored coordinator learns of a merge and a new split at the same key, if a part of their neighbour is %s',
  (part) =>
    withStores(1, async ({ host, client, backUp, restore, succeeds, until }) => {
      await createRegion(host, client)
      const regionIds = async () =>
        (await client.regions.scan({ start: keyOf('a'), end: keyOf('z') })).map(({ id }) => id)
      const split = (name: string) => succeeds(() => client.regions.split(keyOf(name), { wait: true }))
      const keys = ['b', 'h'].map(keyOf)
      for (const key of keys) await client.kv.put(key, bytes('1'))
      for (const name of ['g', 'm']) await split(name)
      await backUp('before')
      const [left = 0, right = 0] = await regionIds()
      await succeeds(() => client.regions.merge(right, left, { wait: true }))
      for (const name of ['g', 't']) await split(name)
      const [first = 0, , , last = 0] = await regionIds()
      if (part === 'dropped') await client.regions.drop(last)
      await until(async () => (await host.nodeStatus(S1)).regionCount === (part === 'dropped' ? 3 : 4))
      await restore('before')
      await until(async () => (await regionIds()).includes(first))
      for (const key of keys) expect(await client.kv.get(key)).toEqual(bytes('1'))
    })(),
)

test(
  'a restored coordinator learns of a split although a part of its neighbour is gone',
  withStores(1, async ({ host, client, backUp, restore, succeeds, until }) => {
    await createRegion(host, client)
    const regionIds = async () =>
      (await client.regions.scan({ start: keyOf('a'), end: keyOf('z') })).map(({ id }) => id)
    const split = (name: string) => succeeds(() => client.regions.split(keyOf(name), { wait: true }))
    await client.kv.put(keyOf('b'), bytes('1'))
    await split('m')
    await backUp('before')
    await split('f')
    await split('t')
    const [first = 0, , , last = 0] = await regionIds()
    await client.regions.drop(last)
    await until(async () => (await host.nodeStatus(S1)).regionCount === 3)
    await restore('before')
    await until(async () => (await regionIds()).includes(first))
    expect(await client.kv.get(keyOf('b'))).toEqual(bytes('1'))
  }),
)

test(
  'a restored coordinator gives the child of a forgotten split the table of its own parent',
  withStores(1, async ({ simulated, host, client, backUp, restore, succeeds, until }) => {
    const coordinator = simulated.createChannels().to(host.addresses().coordinators[0] ?? '')
    await client.regions.create({ name: 'left', range: { start: keyOf('a'), end: keyOf('m') }, replicas: 1 })
    const right = {
      regionName: 'right',
      replicaNum: 1n,
      tableId: 77n,
      range: { startKey: keyOf('m'), endKey: keyOf('z') },
    }
    await coordinator.unary(CoordinatorService.method.createRegion, right, { timeoutMs: 30_000 })
    const list = () => client.regions.scan({ start: keyOf('a'), end: keyOf('z') })
    await succeeds(() => client.kv.put(keyOf('n'), bytes('1')))
    await backUp('before')
    for (const name of ['g', 't']) await succeeds(() => client.regions.split(keyOf(name), { wait: true }))
    await restore('before')
    await until(async () => (await list()).length === 4)
    const regions = await Promise.all((await list()).map(({ id }) => client.regions.get(id)))
    expect(regions.map(({ entry }) => entry.tableId)).toEqual([0, 0, 77, 77])
  }),
)

test(
  'a restored coordinator leaves a new merge to its job, which records the source as deleted',
  withStores(2, async ({ simulated, host, client, backUp, restore, succeeds, until }) => {
    const range = { start: keyOf('a'), end: keyOf('z') }
    const regionIds = async () => (await client.regions.scan(range)).map(({ id }) => id)
    const regionId = await client.regions.create({ name: 'merged', range, replicas: 1 })
    await succeeds(() => client.regions.split(keyOf('g'), { wait: true }))
    await backUp('before')
    // Each heartbeat with this unknown region makes the coordinator look for forgotten changes.
    const isOnFirst = (await client.regions.get(regionId)).entry.peers[0]?.storeId === S1
    await client.tables.create({ name: 'T', replicas: 1, storeId: isOnFirst ? S2 : S1 })
    await restore('before')
    const [source = 0, target = 0] = await regionIds()
    const { version } = (await client.regions.get(target)).entry.epoch
    const { applyReport } = TracedJobs.prototype
    // As a pause at the stage coordinator.applyReport does, this holds the report of the merge after it was recorded.
    const spy = vi.spyOn(TracedJobs.prototype, 'applyReport').mockImplementation(async function (
      this: TracedJobs,
      plan,
      storeId,
      replicas,
    ) {
      if (replicas.some(({ region }) => region?.id === target && region.epoch.version > version))
        await simulated.env.clock.sleep(70_000)
      return applyReport.call(this, plan, storeId, replicas)
    })
    onTestFinished(() => spy.mockRestore())
    await succeeds(() => client.regions.merge(source, target))
    await simulated.env.clock.sleep(65_000)
    spy.mockRestore()
    await until(async () => (await regionIds()).length === 1)
    const coordinator = simulated.createChannels().to(host.addresses().coordinators[0] ?? '')
    const { regionmap } = await coordinator.unary(
      CoordinatorService.method.getDeletedRegionMap,
      {},
      { timeoutMs: 30_000 },
    )
    expect(regionmap?.regions.map(({ id }) => Number(id))).toEqual([source])
  }),
)

test.each(['kept', 'lost'])(
  'a restored coordinator can move, split and drop a region that has moved since, if its file of used ids is %s',
  (file) =>
    withStores(2, async ({ host, client, diskOf, usedIdsFile, backUp, restore, until, untilLeads }) => {
      const range = { start: keyOf('a'), end: keyOf('z') }
      const regionId = await client.regions.create({ name: 'moved', range, replicas: 1 })
      await backUp('before')
      await client.vectors.create({ name: 'V', dimension: 2 })
      const known = (await client.regions.list()).map(({ entry }) => entry.id)
      const moveTo = async (storeId: number) => {
        await client.regions.setStores(regionId, [storeId], { wait: true })
        await untilLeads(regionId, storeId)
      }
      await untilLeads(regionId, S1)
      for (const storeId of [S2, S1, S2]) await moveTo(storeId)
      if (file === 'lost') await diskOf(C1).remove(usedIdsFile)
      // Only S1 knows the ids of its commands, and it would take a new one with such an id for a repeat.
      await host.stopNode(S1)
      await restore('before')
      await until(async () => (await client.regions.get(regionId)).entry.peers[0]?.storeId === S2)
      await Promise.all([moveTo(S1), host.startNode(S1)])
      await client.regions.split(keyOf('m'), { wait: true })
      await client.regions.drop(regionId)
      await until(async () => (await client.regions.list()).length === 1)
      expect(known).not.toContain((await client.regions.list())[0]?.entry.id)
    })(),
)

test(
  'a store that is restored while the others run catches up',
  withStores(3, async ({ host, client, warnings, backUp, restore, untilEqual }) => {
    const regionId = await createRegion(host, client)
    await backUp('before', S3)
    await client.kv.put(keyOf('a'), bytes('1'))
    await untilEqual(regionId)
    await restore('before', S3)
    expect(warnings).toContain('NODE_FOLDER_OUTDATED')
    await untilEqual(regionId)
    expect(await client.kv.get(keyOf('a'))).toEqual(bytes('1'))
  }),
)

test(
  'a store that is restored unnoticed while the others run says how it can catch up',
  withStores(3, async ({ host, client, node, folderOf, diskOf, backUp, restore, restartAll, until, untilEqual }) => {
    const regionId = await createRegion(host, client)
    await backUp('before', S3)
    await client.kv.put(keyOf('a'), bytes('1'))
    await untilEqual(regionId)
    await diskOf(S3).replaceFile(`${folderOf(S3)}.before/started`, bytes('1000'))
    // It may fail during its start.
    await restore('before', S3).catch(() => undefined)
    await until(() => node(S3)?.lastError !== undefined)
    expect(node(S3)?.lastError?.message).toContain('stop all nodes and start them again')
    await restartAll()
    expect(await client.kv.get(keyOf('a'))).toEqual(bytes('1'))
    await untilEqual(regionId)
  }),
)
