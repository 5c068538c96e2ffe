import { AsyncLocalStorage } from 'node:async_hooks'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as Library from '#app/library/library'
import { projectDirectory, requireCapabilityOfAll } from '#test/support/capabilities'

const BUILT = join(projectDirectory, 'out', 'main', 'library.cjs')
const library = createRequire(import.meta.url)(BUILT) as typeof Library
const { connect, SandboxError, startCluster } = library

requireCapabilityOfAll('rocksdb')

async function rowsOf(scan: AsyncIterable<Library.Row>): Promise<string[]> {
  const rows: string[] = []
  for await (const { key, value } of scan) rows.push(`${String(key)}=${String(value)}`)
  return rows
}

async function listenOn(address: string): Promise<void> {
  const server = createServer().listen(Number(address.split(':')[1]), '127.0.0.1')
  await once(server, 'listening')
  server.close()
}

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'library-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
  return folder
}

async function started(options: Library.ClusterOptions): Promise<Library.Cluster> {
  const cluster = await startCluster(options)
  onTestFinished(() => cluster.close())
  return cluster
}

it('exports only what its page describes', () => {
  expect(Object.keys(library).toSorted()).toEqual([
    'SandboxError',
    'connect',
    'createHistory',
    'models',
    'simulate',
    'startCluster',
    'testEngine',
  ])
})

describe('a cluster of the library', () => {
  let cluster: Library.Cluster
  let client: Library.Client

  beforeAll(async () => {
    cluster = await startCluster({ stores: 4, coordinators: 1, timeoutMs: 60_000 })
    client = cluster.client
  })
  afterAll(() => cluster.close())

  it('writes, reads, scans and deletes rows in several regions', async () => {
    const table = await client.createTable('rows', { splitAt: ['m'] })
    for (const name of ['zoe', 'ada', 'mary']) await table.put(name, name.toUpperCase())
    await table.put(Uint8Array.of(0xff), new Uint8Array())
    expect(await table.get(Uint8Array.of(0xff))).toHaveLength(0)
    expect(await rowsOf(table.scan({ end: 'zz' }))).toEqual(['ada=ADA', 'mary=MARY', 'zoe=ZOE'])
    expect(await rowsOf(table.scan({ start: 'b', end: 'zoe' }))).toEqual(['mary=MARY'])
    expect([await table.delete('ada'), await table.delete('ada'), await table.get('ada')]).toEqual([
      true,
      false,
      undefined,
    ])
    expect(await client.tables()).toContain('rows')
    expect(String(await (await client.table('rows')).get('zoe'))).toBe('ZOE')
  })

  it('splits and moves regions, and keeps their rows', async () => {
    const table = await client.createTable('moving', { splitAt: ['m'] })
    await table.put('ada', '1')
    const newId = await table.split('d')
    const regions = await table.regions()
    expect(regions.map(({ start, end }) => `${String(start)}..${String(end ?? '')}`)).toEqual(['..d', 'd..m', 'm..'])
    const { id, stores } = regions[0]!
    expect(id).toBe(newId)
    const to = ['S1', 'S2', 'S3', 'S4'].find((name) => !stores.includes(name))
    await table.move(id, { from: stores[0], to })
    expect((await table.regions())[0]?.stores).toEqual([...stores.slice(1), to].toSorted())
    expect(String(await table.get('ada'))).toBe('1')
    await expect(table.move(id, { to })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect((await client.createTable('other')).move(id, { from: to })).rejects.toThrow('has no region')
  })

  it('commits a transaction as a whole, and repeats it after a conflict', async () => {
    const accounts = await client.createTable('accounts', { transactional: true, splitAt: ['b'] })
    await Promise.all([accounts.put('a', '10'), accounts.put('b', '0')])
    const transfer = () =>
      client.transaction(async (transaction) => {
        for (const [key, amount] of [
          ['a', -1],
          ['b', 1],
        ] as const)
          await transaction.put(accounts, key, String(Number(String(await transaction.get(accounts, key))) + amount))
        return rowsOf(transaction.scan(accounts))
      })
    const seen = await Promise.all([transfer(), transfer(), transfer()])
    expect(seen.map(String).toSorted()).toEqual(['a=7,b=3', 'a=8,b=2', 'a=9,b=1'])
    const failing = client.transaction(async (transaction) => {
      await transaction.delete(accounts, 'a')
      throw new RangeError('Not today.')
    })
    await expect(failing).rejects.toThrow(RangeError)
    expect(await rowsOf(accounts.scan())).toEqual(['a=7', 'b=3'])
    const plain = await client.createTable('plain')
    await expect(client.transaction((transaction) => transaction.put(plain, 'a', '1'))).rejects.toThrow(
      'not for transactions',
    )
  })

  it("runs a transaction in its caller's context, and takes instances of classes as rows", async () => {
    class Person {
      id = 1
      readonly #colour = 'teal'
      get COLOUR() {
        return this.#colour
      }
      get age() {
        throw new Error('This is no column.')
      }
      greet() {
        return 'Hello'
      }
    }
    const table = await client.createTable('instances', {
      transactional: true,
      columns: { id: 'INTEGER', colour: 'VARCHAR' },
    })
    const storage = new AsyncLocalStorage()
    const seen = await storage.run(7, () =>
      client.transaction(async (transaction) => {
        await transaction.putRow(table, new Person())
        return storage.getStore()
      }),
    )
    expect([seen, await table.getRow(1)]).toEqual([7, { id: 1, colour: 'teal' }])
    await table.putRows([Object.create({ id: 2, colour: 'red', save: () => undefined })])
    expect(await table.getRow(2)).toEqual({ id: 2, colour: 'red' })
  })

  it('traces a put and a get, also at the same time', async () => {
    const table = await client.createTable('traced')
    const leader = await table.leaderOf('ada')
    const [{ stages }, { value }] = await Promise.all([table.tracePut('ada', 'London'), table.traceGet('ada')])
    expect(stages).toContainEqual(expect.objectContaining({ stage: 'rawEngine.write', node: leader }))
    expect(String(value)).toBe('London')
  })

  it('says that a table was dropped, and does not drop or write to a new one with its name', async () => {
    const old = await client.createTable('again')
    await old.put('a', '1')
    await old.drop()
    const table = await client.createTable('again')
    for (const use of [() => old.put('a', '2'), () => old.get('a'), () => old.drop(), () => old.leaderOf('a')])
      await expect(use()).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    await expect(rowsOf(old.scan())).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    expect(await rowsOf(table.scan())).toEqual([])
  })

  it('gives other clients only reads, unless they allow changes', async () => {
    const own = await client.createTable('shared', { transactional: true })
    await own.put('a', '1')
    const reader = await connect(cluster.addresses.coordinators)
    onTestFinished(() => reader.close())
    const table = await reader.table('shared')
    expect(String(await table.get('a'))).toBe('1')
    const [region] = await table.regions()
    const changes = [
      () => table.put('a', '2'),
      () => table.delete('a'),
      () => table.split('k'),
      () => table.move(region!.id, { from: region!.stores[0] }),
      () => table.tracePut('a', '2'),
      () => table.drop(),
      () => reader.createTable('new'),
      () => reader.transaction((transaction) => transaction.put(table, 'a', '2')),
    ]
    const refusal = { code: 'CLIENT_READ_ONLY', message: expect.stringContaining('allowChanges') as string }
    for (const change of changes) await expect(change()).rejects.toMatchObject(refusal)
    await expect(client.transaction((transaction) => transaction.get(table, 'a'))).rejects.toThrow('same client')
    const writer = await connect(cluster.addresses.coordinators.join(), { allowChanges: true })
    onTestFinished(() => writer.close())
    await (await writer.table('shared')).put('a', '3')
    expect(String(await own.get('a'))).toBe('3')
  })

  it.each(['kill', 'stop', 'pause', 'disconnect'] as const)(
    'elects another leader after %s, and keeps the port of the old one until the repair',
    async (fault) => {
      const table = await client.createTable(`after_${fault}`)
      await table.put('ada', 'London')
      const leader = await table.leaderOf('ada')
      await cluster[fault](leader)
      const { address = '' } = cluster.nodes().find(({ name }) => name === leader) ?? {}
      await expect(listenOn(address)).rejects.toMatchObject({ code: 'EADDRINUSE' })
      await expect.poll(() => table.leaderOf('ada')).not.toBe(leader)
      expect(String(await table.get('ada'))).toBe('London')
      await cluster.repair()
      expect(new Set(cluster.nodes().map(({ state }) => state))).toEqual(new Set(['running']))
    },
  )

  it('needs none of the globals that a test can replace', async () => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const names = ['AbortController', 'AbortSignal', 'TextEncoder', 'TextDecoder', 'URL', 'structuredClone', 'Buffer']
    const use = async () => {
      const other = await connect(cluster.addresses.coordinators, { allowChanges: true })
      const table = await other.createTable('faked', { transactional: true })
      await Promise.all([table.put('a', '1'), other.transaction((each) => each.put(table, 'b', '2'))])
      return rowsOf(table.scan()).finally(other.close)
    }
    for (const name of names) vi.stubGlobal(name, undefined)
    expect(await use().finally(() => vi.unstubAllGlobals())).toEqual(['a=1', 'b=2'])
  })

  it('returns the values of a transaction as they are, and errors with the line of the caller', async () => {
    const table = await client.createTable('stacks')
    const result = new Map([['self', () => 1]])
    expect(await client.transaction(async () => result)).toBe(result)
    await expect(client.transaction(() => Promise.reject(result as never))).rejects.toBe(result)
    const failure = { stack: expect.stringContaining(basename(import.meta.filename)) }
    await expect(table.get(7 as never)).rejects.toMatchObject(failure)
    await expect(table.scan({ start: 7 as never }).next()).rejects.toMatchObject(failure)
    await expect(table.get(Symbol() as never)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })

  it('refuses wrong arguments with their codes', async () => {
    const table = await client.createTable('strict')
    const wrong = [
      () => table.put('a', 7 as never),
      () => table.put('a', 'b', { ttl: 5 } as never),
      () => rowsOf(table.scan({ prefix: 'a' } as never)),
      () => client.createTable(undefined as never),
      () => cluster.kill('leader'),
      () => cluster.delay('S1', 'S2', -1),
      () => cluster.delay('S1', 'S2', undefined as never),
      () => cluster.slowDisk('S1', undefined as never),
      () => (cluster.kill as (...nodes: string[]) => Promise<void>)('S1', 'S2'),
      () => (cluster.reconnect as (node: string) => Promise<void>)('S1'),
      () => cluster.watch({ open: true } as never),
      () => client.transaction(undefined as never),
      () => startCluster(3 as never),
      () => connect('nowhere'),
    ]
    for (const call of wrong) await expect(call()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    const error: unknown = await cluster.kill('S9').catch((thrown: unknown) => thrown)
    expect([error instanceof SandboxError, SandboxError.is(error, 'NODE_NOT_FOUND')]).toEqual([true, true])
    await expect(connect('127.0.0.1:1')).rejects.toMatchObject({ code: 'COORDINATOR_NOT_REACHED' })
  })
})

it('runs clusters side by side, and keeps the data of one that has a folder', async () => {
  const directory = await temporaryFolder()
  const small = { stores: 1, coordinators: 1 }
  const [kept, other] = await Promise.all([started({ ...small, directory }), started({ ...small, engine: 'memory' })])
  await (await kept.client.createTable('people')).put('ada', 'London')
  expect(await other.client.tables()).toEqual([])
  await kept.kill('S1')
  await kept.close()
  const [timeline = ''] = (await readdir(directory)).filter((name) => name.startsWith('timeline-'))
  expect(await readFile(join(directory, timeline), 'utf8')).toContain('node-killed')
  const { client } = await started({ directory })
  expect(String(await (await client.table('people')).get('ada'))).toBe('London')
})

it('runs your own raw engine and your own Engine in a process, whose port stays reserved after a kill', async () => {
  const engines = join(projectDirectory, 'resources', 'engines')
  const { client, addresses, kill, start } = await started({
    stores: 1,
    coordinators: 1,
    storeEngines: [pathToFileURL(join(engines, 'my-engine.mjs'))],
    addedEngines: [join(engines, 'my-upper-engine.mjs')],
  })
  const table = await client.createTable('own', { engine: 'my-upper-engine' })
  await table.put('ada', 'London')
  expect(String(await table.get('ada'))).toBe('London')
  await kill('S1')
  await expect(listenOn(addresses.stores[0]!)).rejects.toMatchObject({ code: 'EADDRINUSE' })
  await expect(connect(addresses.stores)).rejects.toThrow('Nothing accepts connections')
  await start('S1')
})

it.each([
  [{ store: 3 }, 'no option store'],
  [{ stores: 10 }, '1 … 9'],
  [{ stores: 3n }, '3n'],
  [{ engine: 'rocks' }, 'rocksdb'],
  [{ engine: './missing.mjs' }, 'missing.mjs'],
  [{ engine: { engine: 'level', settings: { a: 'b' } } }, 'takes no settings'],
])('starts nothing with wrong options, such as number %#', async (options, said) => {
  const directory = join(await temporaryFolder(), 'cluster')
  await expect(startCluster({ ...(options as Library.ClusterOptions), directory })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(said),
  })
  expect(existsSync(directory)).toBe(false)
})

it('leaves no thread, port or file after it has closed, not even of its screens, or of a killed or paused node', async () => {
  const root = await temporaryFolder()
  const home = join(root, 'home')
  const temporary = join(root, 'temporary')
  await Promise.all([mkdir(home), mkdir(temporary)])
  const program = `const cluster = await require(${JSON.stringify(BUILT)}).startCluster()
    await (await cluster.client.createTable('people')).tracePut('ada', 'London')
    await cluster.watch()
    await cluster.kill('S1')
    await cluster.pause('C1')
    await cluster[Symbol.asyncDispose]()
    const { workers, libuv } = process.report.getReport()
    console.log(workers.length, libuv.filter(({ type, is_active }) => type === 'tcp' && is_active).length)`
  const env = { PATH: process.env['PATH'], SystemRoot: process.env['SystemRoot'] }
  const folders = { HOME: home, USERPROFILE: home, APPDATA: home, TMPDIR: temporary, TEMP: temporary }
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['-e', `(async () => {${program}})()`], {
    env: { ...env, ...folders },
  })
  expect({ stdout, stderr }).toEqual({ stdout: '0 0\n', stderr: '' })
  expect([await readdir(home), await readdir(temporary)]).toEqual([[], []])
})
