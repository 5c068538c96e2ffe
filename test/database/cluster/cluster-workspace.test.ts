import { chmod, mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Disk, Env } from '#base/env'
import { realEnv } from '#base/env/real'
import { simulatedEnv } from '#base/env/simulated'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import { choosePorts, portsAfter, wantedPorts } from '#database/cluster/cluster-ports'
import { topologyNodes } from '#database/cluster/cluster-topology'
import { nodeConfigs } from '#database/cluster/node-configs'
import { DEFAULT_NODE_SETTINGS } from '#database/cluster/node/node-settings'
import { program } from '#database/cluster/program'
import { openClusterWorkspace } from '#database/cluster/workspace/cluster-workspace'
import { WORKSPACE_VERSION } from '#database/cluster/workspace/formats'
import { needsUnix } from '#test/support/skip'

let env: Env
let disk: Disk
beforeEach(() => {
  env = simulatedEnv({ seed: 1 }).addNode('host').env
  disk = env.disk
})

const open = (options: Partial<ClusterOptions> = {}) =>
  openClusterWorkspace({ env, directory: '/w', isolation: 'inline', ...options })
const reopen = async (first: Partial<ClusterOptions>, second: Partial<ClusterOptions> = {}) => {
  await (await open(first)).close()
  return open(second)
}
const readStored = async () =>
  JSON.parse(new TextDecoder().decode(await disk.readFile('/w/workspace.json'))) as Record<string, unknown>
const store = (value: unknown) => disk.replaceFile('/w/workspace.json', new TextEncoder().encode(JSON.stringify(value)))

describe('openClusterWorkspace', () => {
  it('writes the record of a new cluster', async () => {
    const { record } = await open({ topology: { coordinators: 1, stores: 2 }, engine: 'level' })
    expect(await readStored()).toEqual({ version: WORKSPACE_VERSION, writtenBy: program.build, ...record })
    expect(record).toMatchObject({
      topology: { coordinators: 1, stores: 2 },
      engine: 'level',
      host: '127.0.0.1',
      settings: DEFAULT_NODE_SETTINGS,
      ports: [
        { nodeId: 22_001, serverPort: 22_001, raftPort: 22_101 },
        { nodeId: 20_001, serverPort: 20_001, raftPort: 20_101 },
        { nodeId: 20_002, serverPort: 20_002, raftPort: 20_102 },
      ],
    })
  })

  it('reopens the same cluster without any options', async () => {
    const first = await open({ topology: { coordinators: 1, stores: 9 }, engine: 'memory', basePort: 30_000 })
    await first.close()
    const second = await open()
    expect(second.record).toEqual(first.record)
  })

  it('reopens a cluster whose stores have changed, also with the number of stores that it was created with', async () => {
    const first = await open({ topology: { coordinators: 1, stores: 2 } })
    expect(await first.addStore()).toBe(20_003)
    await first.close()
    const second = await open({ topology: { stores: 2 } })
    expect(second.record).toMatchObject({ topology: { stores: 3 }, ports: [{}, {}, {}, { serverPort: 20_003 }] })
    await second.close()
    await expect(open({ topology: { stores: 4 } })).rejects.toMatchObject({ code: 'WORKSPACE_MISMATCH' })
  })

  it('deletes the folder of a removed store at the next start, if the program died before', async () => {
    const first = await open({ topology: { coordinators: 1, stores: 2 } })
    await disk.makeDirectory('/w/store-1/data')
    await disk.makeDirectory('/w/store-2/data')
    await first.removeStore(20_002)
    await first.close()
    const second = await open()
    expect(await disk.status('/w/store-2')).toBeUndefined()
    expect(await disk.status('/w/store-1/data')).toBeDefined()
    expect(await second.addStore()).toBe(20_003)
  })

  it('keeps a later folder that only has the name of a removed store', async () => {
    const first = await open({ topology: { coordinators: 1, stores: 2 } })
    await first.removeStore(20_002)
    await first.deleteRemovedFolders()
    await first.close()
    await disk.makeDirectory('/w/store-2/from-a-backup')
    await open()
    expect(await disk.status('/w/store-2/from-a-backup')).toBeDefined()
  })

  it('does not quote the arguments of an engine that differs', async () => {
    const engineWith = (argument: string) => ({ command: ['python3', 'mine.py', argument], settings: {} })
    await expect(reopen({ engine: engineWith('--pw=old') }, { engine: engineWith('--pw=new') })).rejects.toMatchObject({
      details: { mismatches: ['its engine mine.py has another path or other arguments'] },
    })
  })

  it('gives a new store no port of another one, even if that is down', async () => {
    const { network } = env
    // As if store 1 had been started on the port that follows those of store 2.
    const first = await open({ topology: { coordinators: 1, stores: 2 }, basePort: 30_000 })
    const ports = first.record.ports.map((own) => (own.nodeId === 20_001 ? { ...own, serverPort: 30_203 } : own))
    const choice = await choosePorts(network, '127.0.0.1', [portsAfter(ports, 20_003)], ports)
    expect(choice.ports[0]?.serverPort).not.toBe(30_203)
    expect(choice.ports[0]?.raftPort).toBe(30_303)
  })

  it('locks the workspace while it is open', async () => {
    const first = await open()
    await expect(open()).rejects.toMatchObject({ code: 'DISK_LOCKED' })
    await first.close()
    await (await open()).close()
  })

  it('refuses to open the workspace of a different cluster, and names all differences', async () => {
    const asked = { topology: { stores: 5 }, engine: 'level' as const }
    await expect(reopen({}, asked)).rejects.toMatchObject({
      code: 'WORKSPACE_MISMATCH',
      details: { mismatches: ['it has 3 stores, not 5', 'its engine is rocksdb, not level'] },
    })
    // The workspace must be unlocked after the error.
    await (await open()).close()
  })

  it("runs the user's own engine only if this start names or allows it, because the folder may come from someone else", async () => {
    const engine = { module: '/home/me/mine.mjs' }
    const asked: unknown[] = []
    const allowsEngine = (isAllowed: boolean) => (own: unknown) => {
      asked.push(own)
      return Promise.resolve(isAllowed)
    }
    const refusal = { code: 'WORKSPACE_RUNS_CODE', details: { directory: '/w', module: engine.module } }
    await expect(reopen({ engine })).rejects.toMatchObject(refusal)
    await expect(open({ allowsEngine: allowsEngine(false) })).rejects.toMatchObject(refusal)
    const allowed = await open({ allowsEngine: allowsEngine(true) })
    expect([allowed.record.engine, asked]).toEqual([engine, [engine, engine]])
  })

  it('keeps settings, and saves changed ones', async () => {
    await (await open({ settings: { storeHeartbeatMs: 500 } })).close()
    await (await open({ settings: { readMode: 'lease' } })).close()
    const { record } = await open()
    expect(record.settings).toEqual({ ...DEFAULT_NODE_SETTINGS, storeHeartbeatMs: 500, readMode: 'lease' })
  })

  it('listens on 127.0.0.1 unless this start names another address, even if the record contains one', async () => {
    const named = await open({ host: '10.0.0.1' })
    expect(named.record.host).toBe('10.0.0.1')
    await named.close()
    const unnamed = await open()
    expect(unnamed).toMatchObject({ record: { host: '127.0.0.1' }, formerHost: '10.0.0.1' })
    await unnamed.close()
    expect(await open()).toMatchObject({ record: { host: '127.0.0.1' }, formerHost: undefined })
  })

  it.each([
    ['An older', 'commit 4241db3b6', { version: 1 }],
    ['An older', 'commit ac3438249', { version: 3 }],
    ['An older', 'commit 20eab7a6b', { version: 4 }],
    ['An older', 'commit 570e3fd5b', { version: 5 }],
    ['A newer', 'version 7.0.0 or later', { version: WORKSPACE_VERSION + 1, writtenBy: '7.0.0' }],
    ['A newer', 'the latest version', { version: WORKSPACE_VERSION + 1, writtenBy: '\u001b[2J' }],
  ])(
    'refuses a workspace in an unknown format, and does not even lock it: %s version wrote it, and the advice names %s',
    async (words, advice, fields) => {
      await (await open()).close()
      await store({ ...(await readStored()), ...fields })
      const stored = await readStored()
      const lock = vi.spyOn(disk, 'lock')
      await expect(open()).rejects.toMatchObject({
        code: 'WORKSPACE_VERSION',
        message: expect.stringMatching(
          `^${words} version of this program wrote.*${advice}.*new cluster in another folder`,
        ) as string,
      })
      expect(await readStored()).toEqual(stored)
      expect(lock).not.toHaveBeenCalled()
    },
  )

  it('uses defaults for settings that the user has left out', async () => {
    await (await open()).close()
    const stored = await readStored()
    await store({ ...stored, settings: { raft: { tickMs: 50 } } })
    const { record } = await open()
    expect(record.settings).toEqual({
      ...DEFAULT_NODE_SETTINGS,
      raft: { ...DEFAULT_NODE_SETTINGS.raft, tickMs: 50 },
    })
  })

  it('knows which nodes have run and lost their folders', async () => {
    const first = await open()
    const folders = first.record.ports.map(({ nodeId }) => ({
      nodeId,
      name: String(nodeId),
      directory: `/w/${nodeId}`,
    }))
    const lost = async (workspace: typeof first) => {
      const all = await Promise.all(
        folders.map(
          async (node) =>
            [node.nodeId, (await workspace.generations.beforeStart(node, () => undefined)) === 'lost'] as const,
        ),
      )
      return all.flatMap(([nodeId, isLost]) => (isLost ? [nodeId] : []))
    }
    expect(await lost(first)).toEqual([])
    const started = folders.filter(({ nodeId }) => nodeId < 22_000)
    await Promise.all(started.map((node) => first.generations.afterStart(node)))
    expect(await lost(first)).toEqual([])
    await disk.remove('/w/20003')
    await disk.remove('/w/20002')
    // Files of a failed start do not replace the lost data.
    await disk.makeDirectory('/w/20002/data')
    expect(await lost(first)).toEqual([20_002, 20_003])
    await first.close()
    const again = await open()
    expect(await lost(again)).toEqual([20_002, 20_003])
  })

  it('refuses a folder with nodes but without a record', async () => {
    await (await open()).close()
    await disk.makeDirectory('/w/store-2')
    await disk.remove('/w/workspace.json')
    await expect(open()).rejects.toMatchObject({
      code: 'WORKSPACE_DAMAGED',
      message: expect.stringContaining('has nodes (store-2), but its workspace.json is missing') as string,
    })
  })

  it('refuses a damaged record, and names the invalid field', async () => {
    await (await open()).close()
    const stored = await readStored()
    await store({ ...stored, topology: { coordinators: 3, stores: 'many' } })
    await expect(open()).rejects.toMatchObject({
      code: 'WORKSPACE_DAMAGED',
      message: expect.stringContaining('topology.stores') as string,
    })
    await disk.replaceFile('/w/workspace.json', new TextEncoder().encode('{"version": 1, "clu'))
    await expect(open()).rejects.toMatchObject({ code: 'WORKSPACE_DAMAGED' })
  })

  it('rejects invalid options before it writes anything', async () => {
    const refused: Array<Partial<ClusterOptions>> = [
      { topology: { coordinators: 0 } },
      { topology: { coordinators: 6 } },
      { topology: { stores: 10 } },
      { topology: { stores: 1.5 } },
      { basePort: 65_400 },
      { host: '0.0.0.0' },
      { isolation: 'worker' },
    ]
    for (const options of refused) await expect(open(options)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(await disk.status('/w')).toBeUndefined()
  })

  it('kills processes that an earlier program left behind before it chooses ports', async () => {
    const first = await open({ topology: { coordinators: 1, stores: 1 } })
    await first.close()
    const directories: string[] = []
    const asked = openClusterWorkspace(
      { env, directory: '/w', isolation: 'inline' },
      {
        killLeftoverProcesses: async (nodes) => {
          await expect(env.disk.lock('/w')).rejects.toMatchObject({ code: 'DISK_LOCKED' })
          directories.push(...nodes)
          throw new Error('It does not end.')
        },
      },
    )
    await expect(asked).rejects.toThrow('It does not end.')
    expect(directories).toEqual(['/w/coordinator-1', '/w/store-1'])
    // The workspace must be unlocked after the error.
    await (await open()).close()
  })

  it('removes an ephemeral workspace at the next start if its program was killed, and not otherwise', async () => {
    const node = simulatedEnv({ seed: 1 }).addNode('host')
    const openIn = (world: Env) => openClusterWorkspace({ env: world, directory: undefined, isolation: 'inline' })
    const killed = await openIn(node.env)
    await node.env.disk.makeDirectory(`${killed.directory}/store-1/data`)
    // Killed before it was locked, or not locked yet.
    const halfMade = killed.directory.replace(/[0-9a-f]+$/, 'ffffffff')
    await node.env.disk.makeDirectory(halfMade)
    node.kill()
    const world = node.restart()
    const first = await openIn(world)
    const second = await openIn(world)
    expect(await world.disk.status(killed.directory)).toBeUndefined()
    for (const directory of [halfMade, first.directory, second.directory]) {
      expect(await world.disk.status(directory)).toMatchObject({ kind: 'directory' })
    }
  })

  it('removes the rest of an ephemeral workspace whose removal was interrupted', async () => {
    const node = simulatedEnv({ seed: 1 }).addNode('host')
    const openIn = () => openClusterWorkspace({ env: node.env, directory: undefined, isolation: 'inline' })
    const { directory, close } = await openIn()
    const status = (name: string) => node.env.disk.status(`${directory}/${name}`)
    for (const remove of [close, openIn]) {
      await node.env.disk.makeDirectory(`${directory}/store-1/data`)
      const path = (removed: string) => removed === directory
      const fault = node.disk.faults.add({ fault: { kind: 'fail' }, operations: ['remove'], path })
      // A sweep ignores the error.
      await remove().catch(() => undefined)
      expect(fault.hits).toBe(1)
      fault.remove()
      // Without the record, no sweep would remove the rest.
      expect(await status('store-1')).toBeUndefined()
      expect(await status('workspace.json')).toBeDefined()
    }
    await openIn()
    expect(await node.env.disk.status(directory)).toBeUndefined()
  })

  it('gives an ephemeral cluster its own folder, and removes it at the end', async () => {
    const first = await open({ directory: undefined })
    const second = await open({ directory: undefined })
    expect(first.directory).not.toBe(second.directory)
    expect(await disk.status(first.directory)).toMatchObject({ kind: 'directory' })
    await first.close()
    await first.close()
    expect(await disk.status(first.directory)).toBeUndefined()
    expect(await disk.status(second.directory)).toMatchObject({ kind: 'directory' })
  })
})

// Windows folders inherit their permissions.
describe('permissions of workspace folders', needsUnix('file modes'), () => {
  let directory: string
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'workspace-'))
    await chmod(directory, 0o755)
  })
  afterEach(() => rm(directory, { recursive: true, force: true }))

  const modeOf = async (path: string) => ((await stat(path)).mode & 0o777).toString(8)
  const openReal = async () => (await open({ env: realEnv(), directory, basePort: 0 })).close()

  it('makes a workspace folder private when it is opened', async () => {
    await openReal()
    expect(await modeOf(directory)).toBe('700')
    expect(await modeOf(join(directory, 'workspace.json'))).toBe('600')
  })

  it('keeps the mode of a workspace folder that contains other files', async () => {
    await writeFile(join(directory, 'package.json'), '{}')
    await openReal()
    expect(await modeOf(directory)).toBe('755')
    expect(await modeOf(join(directory, 'workspace.json'))).toBe('600')
  })
})

describe('ports of a cluster', () => {
  const { network } = realEnv()
  const servers: Server[] = []
  const occupy = () =>
    new Promise<number>((resolve) => {
      const server = createServer()
      servers.push(server)
      server.listen(0, '127.0.0.1', () => {
        const address = server.address()
        resolve(typeof address === 'object' && address !== null ? address.port : 0)
      })
    })
  afterEach(() => {
    for (const server of servers.splice(0)) server.close()
  })

  it("uses the ports of DingoDB's scripts, or ports above the base port", () => {
    const nodes = topologyNodes({ coordinators: 1, stores: 1 })
    expect(nodes.map((node) => wantedPorts(node, undefined))).toEqual([
      { nodeId: 22_001, serverPort: 22_001, raftPort: 22_101 },
      { nodeId: 20_001, serverPort: 20_001, raftPort: 20_101 },
    ])
    expect(nodes.map((node) => wantedPorts(node, 30_000))).toEqual([
      { nodeId: 22_001, serverPort: 30_001, raftPort: 30_101 },
      { nodeId: 20_001, serverPort: 30_201, raftPort: 30_301 },
    ])
  })

  it('never assigns a port twice in the largest cluster', () => {
    for (const basePort of [undefined, 30_000]) {
      const ports = topologyNodes({ coordinators: 5, stores: 9 }).flatMap((node) => {
        const { serverPort, raftPort } = wantedPorts(node, basePort)
        return [serverPort, raftPort]
      })
      expect(new Set(ports).size).toBe(28)
    }
  })

  it('uses free ports if the base port is 0', async () => {
    const wanted = topologyNodes({ coordinators: 2, stores: 2 }).map((node) => wantedPorts(node, 0))
    const { ports, changes } = await choosePorts(network, '127.0.0.1', wanted)
    const all = ports.flatMap(({ serverPort, raftPort }) => [serverPort, raftPort])
    expect(new Set(all).size).toBe(8)
    expect(all).not.toContain(0)
    expect(changes).toEqual([])
  })

  it('replaces taken ports by free ones, and reports them', async () => {
    const taken = await occupy()
    const other = await occupy()
    servers.pop()?.close()
    const { ports, changes } = await choosePorts(network, '127.0.0.1', [
      { nodeId: 1, serverPort: taken, raftPort: other },
      { nodeId: 2, serverPort: taken, raftPort: taken },
    ])
    expect(ports[0]).toMatchObject({ nodeId: 1, raftPort: other })
    expect(changes.map(({ nodeId, use, wantedPort }) => ({ nodeId, use, wantedPort }))).toEqual([
      { nodeId: 1, use: 'server', wantedPort: taken },
      { nodeId: 2, use: 'server', wantedPort: taken },
      { nodeId: 2, use: 'raft', wantedPort: taken },
    ])
    const all = ports.flatMap(({ serverPort, raftPort }) => [serverPort, raftPort])
    expect(new Set(all).size).toBe(4)
    expect(all).not.toContain(taken)
    expect(all).not.toContain(0)
  })

  it('releases the chosen ports before the nodes listen', async () => {
    const port = await occupy()
    servers.pop()?.close()
    const wanted = [{ nodeId: 1, serverPort: port, raftPort: port + 1 }]
    const first = await choosePorts(network, '127.0.0.1', wanted)
    expect(await choosePorts(network, '127.0.0.1', first.ports)).toEqual({ ports: first.ports, changes: [] })
  })
})

describe('the engines of single stores', () => {
  const mine = { module: '/home/me/mine.mjs' }

  it('go to the last stores, which then check their rows, also after a restart', async () => {
    const workspace = await reopen(
      { topology: { coordinators: 1, stores: 4 }, storeEngines: ['rocksdb', 'level', mine] },
      { storeEngines: [mine] },
    )
    expect(nodeConfigs(workspace).map(({ engine, checksRows = false }) => [engine, checksRows])).toEqual([
      ['rocksdb', false],
      ['rocksdb', false],
      ['rocksdb', false],
      ['level', true],
      [mine, true],
    ])
  })

  it('are recorded until their store is removed', async () => {
    const workspace = await open()
    const storeId = await workspace.addStore(mine)
    expect(await readStored()).toMatchObject({ storeEngines: [{ storeId, engine: mine }] })
    await workspace.removeStore(storeId)
    expect(await readStored()).toMatchObject({ storeEngines: [] })
  })

  it('run only if this start names or allows each of them', async () => {
    const storeEngines = [mine, { command: ['other'] }]
    await expect(reopen({ storeEngines }, { engine: 'rocksdb', storeEngines: [mine] })).rejects.toMatchObject({
      code: 'WORKSPACE_RUNS_CODE',
      message: expect.stringContaining('--store-engine exec:other'),
    })
    await expect(open({ allowsEngine: async (engine) => 'command' in engine })).rejects.toMatchObject({ details: mine })
    expect((await open({ allowsEngine: async () => true })).record.storeEngines).toHaveLength(2)
  })

  it('get the settings of this start, because those of the folder may come from someone else', async () => {
    const { record } = await reopen(
      { storeEngines: [{ ...mine, settings: { plugin: 'x' } }] },
      { storeEngines: [mine] },
    )
    expect(record.storeEngines).toEqual([{ storeId: 20_003, engine: mine }])
  })

  it('are refused if there are too few stores, or the cluster exists without them', async () => {
    await expect(open({ topology: { stores: 1 }, storeEngines: ['level', mine] })).rejects.toThrow('too few stores')
    await expect(reopen({}, { storeEngines: ['level'] })).rejects.toThrow('none of its stores runs on level')
  })
})
