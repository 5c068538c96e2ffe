import { cp, readFile, readdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { DefinedTable } from '#database/client/table-client'
import { usedIdsNameOf } from '#database/cluster/node/node-config'
import { deleteWorkspace } from '#database/cluster/workspace/delete-workspace'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { dropAndWait } from '#test/support/operated'
import { keyOf } from '#test/support/raft-region'
import { RealCluster, until } from './real-cluster'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003
const C1 = 22_001
const bytes = (text: string) => new TextEncoder().encode(text)

async function start(coordinators: number, stores: number) {
  const cluster = new RealCluster({ topology: { coordinators, stores }, isolation: 'inline', schedulers: 'off' })
  onTestFinished(() => cluster.remove())
  await cluster.start()
  const { host, client } = cluster
  const warnings: string[] = []
  host.subscribe((event) => {
    if (event.kind === 'warning') warnings.push(event.warning.code)
  })
  const node = (id: number) => host.nodes().find(({ nodeId }) => nodeId === id)
  const folderOf = (id: number) => node(id)?.directory ?? ''
  const all = Array.from({ length: coordinators }, (_, place) => C1 + place)
  const whileStopped = async (ids: readonly number[], work: (folder: string) => Promise<void>) => {
    await Promise.all(ids.map((id) => host.stopNode(id)))
    for (const id of ids) await work(folderOf(id))
    await Promise.all(ids.map((id) => host.startNode(id)))
  }
  const keyIn = (table: DefinedTable) => client.tables.keys(table).encode(bytes('a'))
  return {
    cluster,
    host,
    client,
    warnings,
    node,
    folderOf,
    whileStopped,
    usedIdsFile: join(dirname(folderOf(C1)), usedIdsNameOf(host.clusterId)),
    backUp: (name: string, ids = all) => whileStopped(ids, (folder) => replace(`${folder}.${name}`, folder)),
    restore: (name: string, ids = all) => whileStopped(ids, (folder) => replace(folder, `${folder}.${name}`)),
    write: (table: DefinedTable) => client.kv.put(keyIn(table), bytes('old')),
    hasRow: async (table: DefinedTable) => (await client.kv.get(keyIn(table))) !== undefined,
  }
}

async function replace(folder: string, source: string): Promise<void> {
  await rm(folder, { recursive: true, force: true })
  await cp(source, folder, { recursive: true })
}

test.each([
  [3, 'raft'],
  [1, 'rocks'],
] as const)(
  'after %i coordinators are restored, a new %s table is empty, and dropping it keeps the rows of the forgotten one',
  async (coordinators, engine) => {
    const { client, warnings, backUp, restore, write, hasRow } = await start(coordinators, 1)
    await backUp('before')
    const old = await client.tables.create({ name: 'T', engine })
    await write(old)
    await backUp('after')
    expect(warnings).not.toContain('METADATA_OUTDATED')
    await restore('before')
    const created = await client.tables.create({ name: 'T', engine })
    expect(await hasRow(created)).toBe(false)
    expect(warnings).toContain('METADATA_OUTDATED')
    await dropAndWait(client, created)
    await restore('after')
    expect(await hasRow(old)).toBe(true)
  },
)

test('a restored coordinator does not reuse ids that only a stopped store knows', async () => {
  const { host, client, backUp, restore, write, hasRow } = await start(1, 2)
  await backUp('before')
  await write(await client.tables.create({ name: 'T', replicas: 1, storeId: S2 }))
  await host.killNode(S2)
  await restore('before')
  const created = await client.tables.create({ name: 'T', replicas: 1, storeId: S1 })
  await host.startNode(S2)
  const [region] = await client.regions.list()
  await until(() =>
    client.regions.setStores(region?.entry.id ?? 0, [S2], { wait: true }).then(
      () => true,
      () => false,
    ),
  )
  expect(await hasRow(created)).toBe(false)
})

test('without the file of used ids, a restored coordinator skips the ids that stores report', async () => {
  const { cluster, client, usedIdsFile, backUp, restore, write, hasRow } = await start(1, 1)
  const kept = await cluster.createRegion()
  await backUp('before')
  await write(await client.tables.create({ name: 'T' }))
  await dropAndWait(client, await client.tables.create({ name: 'DROPPED' }))
  await rm(usedIdsFile)
  await restore('before')
  await until(async () => (await cluster.leaderOf(kept)) === S1)
  for (const name of ['T', 'U']) expect(await hasRow(await client.tables.create({ name }))).toBe(false)
})

test('a table is empty if it is created right after a coordinator is restored with its file of used ids', async () => {
  const { client, usedIdsFile, backUp, restore, write, hasRow } = await start(1, 1)
  await backUp('before')
  await cp(usedIdsFile, `${usedIdsFile}.before`)
  await write(await client.tables.create({ name: 'OLD' }))
  await cp(`${usedIdsFile}.before`, usedIdsFile)
  await restore('before')
  expect(await hasRow(await client.tables.create({ name: 'NEW' }))).toBe(false)
})

test('a restored coordinator refuses the id of a forgotten region if a client chooses it', async () => {
  const { cluster, backUp, restore } = await start(1, 1)
  await backUp('before')
  const regionId = BigInt(await cluster.createRegion())
  await restore('before')
  await cluster.close()
  await cluster.start()
  const channels = new GrpcChannels({ env: cluster.env })
  onTestFinished(() => channels.close())
  const request = { regionId, regionName: 'new', replicaNum: 1n, range: { startKey: keyOf('a'), endKey: keyOf('z') } }
  const coordinator = channels.to(cluster.host.addresses().coordinators[0] ?? '')
  const { error } = await coordinator.unary(CoordinatorService.method.createRegion, request, { timeoutMs: 30_000 })
  expect(error?.errcode).toBe(Errno.EREGION_UNAVAILABLE)
  expect(error?.errmsg).toContain('in use')
})

test('an export after a restore has the rows whose timestamps are ahead of the clock', async () => {
  const { cluster, client, usedIdsFile, whileStopped, backUp, restore } = await start(1, 1)
  await cluster.createRegion()
  await backUp('before')
  const timestampBound = Date.now() - TIMESTAMP_EPOCH_MS + 3_600_000
  await whileStopped([C1], () =>
    writeFile(usedIdsFile, JSON.stringify({ ids: {}, autoIncrements: {}, timestampBound })),
  )
  await cluster.put('a', '1')
  await restore('before')
  const keys = []
  for await (const { key } of client.snapshot('copy').scanRaw({ start: keyOf('a'), end: keyOf('b') }, {}))
    keys.push(key)
  expect(keys).toHaveLength(1)
})

test("a node says how to keep its data if it cannot read its folder's owner", async () => {
  const { whileStopped } = await start(1, 1)
  const starting = whileStopped([S1], (folder) => writeFile(join(folder, 'owner.json'), ''))
  await expect(starting).rejects.toThrow(/delete owner\.json/)
})

test('a restored coordinator can split and drop a region that has moved since', async () => {
  const { cluster, client, backUp, restore } = await start(1, 2)
  const range = { start: keyOf('a'), end: keyOf('z') }
  const regionId = await client.regions.create({ name: 'moved', range, replicas: 1 })
  await backUp('before')
  await client.vectors.create({ name: 'V', dimension: 2 })
  const known = (await client.regions.list()).map(({ entry }) => entry.id)
  const moveTo = async (storeId: number) => {
    await client.regions.setStores(regionId, [storeId], { wait: true })
    await until(async () => (await cluster.leaderOf(regionId)) === storeId)
  }
  await until(async () => (await cluster.leaderOf(regionId)) === S1)
  for (const storeId of [S2, S1, S2]) await moveTo(storeId)
  await restore('before')
  await until(async () => (await client.regions.get(regionId)).entry.peers[0]?.storeId === S2)
  await moveTo(S1)
  await client.regions.split(keyOf('m'), { wait: true })
  await client.regions.drop(regionId)
  await until(async () => (await client.regions.list()).length === 1)
  expect(known).not.toContain((await client.regions.list())[0]?.entry.id)
})

test('a store that is restored while the others run catches up', async () => {
  const { cluster, warnings, backUp, restore } = await start(1, 3)
  const regionId = await cluster.createRegion()
  await backUp('before', [S3])
  await cluster.put('a', '1')
  await cluster.untilEqual(regionId)
  await restore('before', [S3])
  expect(warnings).toContain('NODE_FOLDER_OUTDATED')
  await cluster.untilEqual(regionId)
  expect(await cluster.get('a')).toBe('1')
})

test('a store that is restored unnoticed while the others run says how it can catch up', async () => {
  const { cluster, node, folderOf, backUp, restore } = await start(1, 3)
  const regionId = await cluster.createRegion()
  await backUp('before', [S3])
  await cluster.put('a', '1')
  await cluster.untilEqual(regionId)
  await writeFile(join(`${folderOf(S3)}.before`, 'started'), '1000')
  // It may fail during its start.
  await restore('before', [S3]).catch(() => undefined)
  await until(() => node(S3)?.lastError !== undefined)
  expect(node(S3)?.lastError?.message).toContain('stop all nodes and start them again')
  await cluster.close()
  await cluster.start()
  expect(await cluster.get('a')).toBe('1')
  await cluster.untilEqual(regionId)
})

test('a node refuses the folder of another node or cluster, and claims one that names no owner', async () => {
  const { host, folderOf, whileStopped } = await start(1, 2)
  const other = await start(1, 1)
  await whileStopped([S2], (folder) => rm(join(folder, 'owner.json')))
  await Promise.all([host.stopNode(S2), other.host.stopNode(S1), other.host.stopNode(C1)])
  for (const [id, source] of [
    [S1, folderOf(S2)],
    [S1, other.folderOf(S1)],
    [C1, other.folderOf(C1)],
  ] as const) {
    const starting = whileStopped([id], (folder) => replace(folder, source))
    await expect(starting).rejects.toMatchObject({ code: 'NODE_FOLDER_MISMATCH' })
  }
})

test('a node refuses its own folder in another format, and leaves its files as they are', async () => {
  const { folderOf, whileStopped } = await start(1, 1)
  const listFiles = () => readdir(join(folderOf(S1), 'raft'), { recursive: true })
  let files: string[] = []
  const starting = whileStopped([S1], async (folder) => {
    const owner = JSON.parse(await readFile(join(folder, 'owner.json'), 'utf8')) as object
    await writeFile(join(folder, 'owner.json'), JSON.stringify({ ...owner, version: undefined }))
    files = await listFiles()
  })
  await expect(starting).rejects.toMatchObject({ code: 'WORKSPACE_VERSION' })
  await expect(starting).rejects.toThrow('in a format that this version cannot read')
  expect(await listFiles()).toEqual(files)
})

test('deleting a cluster deletes its file of used ids', async () => {
  const { cluster, usedIdsFile } = await start(1, 1)
  await cluster.close()
  await deleteWorkspace(cluster.env.disk, dirname(usedIdsFile))
  await expect(readdir(dirname(usedIdsFile))).rejects.toMatchObject({ code: 'ENOENT' })
})
