// The cases that need one real disk for all nodes. restored-nodes.slow.test.ts has the others, in the simulation.
import { cp, readFile, readdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { DefinedTable } from '#database/client/table-client'
import { usedIdsNameOf } from '#database/cluster/node/node-config'
import { deleteWorkspace } from '#database/cluster/workspace/delete-workspace'
import { dropAndWait } from '#test/support/operated'
import { RealCluster } from './real-cluster'

const S1 = 20_001
const S2 = 20_002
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
    folderOf,
    whileStopped,
    usedIdsFile: join(dirname(folderOf(C1)), usedIdsNameOf(host.clusterId)),
    backUp: (name: string) => whileStopped(all, (folder) => replace(`${folder}.${name}`, folder)),
    restore: (name: string) => whileStopped(all, (folder) => replace(folder, `${folder}.${name}`)),
    write: (table: DefinedTable) => client.kv.put(keyIn(table), bytes('old')),
    hasRow: async (table: DefinedTable) => (await client.kv.get(keyIn(table))) !== undefined,
  }
}

async function replace(folder: string, source: string): Promise<void> {
  await rm(folder, { recursive: true, force: true })
  await cp(source, folder, { recursive: true })
}

test('after three coordinators are restored, a new table is empty, and dropping it keeps the rows of the forgotten one', async () => {
  const { client, warnings, backUp, restore, write, hasRow } = await start(3, 1)
  await backUp('before')
  const old = await client.tables.create({ name: 'T' })
  await write(old)
  await backUp('after')
  expect(warnings).not.toContain('METADATA_OUTDATED')
  await restore('before')
  const created = await client.tables.create({ name: 'T' })
  expect(await hasRow(created)).toBe(false)
  expect(warnings).toContain('METADATA_OUTDATED')
  await dropAndWait(client, created)
  await restore('after')
  expect(await hasRow(old)).toBe(true)
})

test("a node says how to keep its data if it cannot read its folder's owner", async () => {
  const { whileStopped } = await start(1, 1)
  const starting = whileStopped([S1], (folder) => writeFile(join(folder, 'owner.json'), ''))
  await expect(starting).rejects.toThrow(/delete owner\.json/)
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
