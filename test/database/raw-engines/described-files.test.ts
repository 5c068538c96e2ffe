import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { inspectionOfParts } from '#database/raw-engines/module/described-files'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { testSettings } from '#tools/simulation/application/run-seed'
import { Replay } from '#tools/simulation/cluster/replay'

const bytes = (text: string) => new TextEncoder().encode(text)
const table = (name: string, level: number, from: string, to: string, columnFamily?: string) =>
  ({ kind: 'table', name, level, bytes: 100, columnFamily, smallestKey: bytes(from), largestKey: bytes(to) }) as const

describe('the answer of describeFiles', () => {
  it('gives each column family its own parts and its range of the shared ones', () => {
    const { columnFamilies, writeAheadLog } = inspectionOfParts(
      [
        { kind: 'memtable', bytes: 10, entries: 2, capacityBytes: 64 },
        { kind: 'memtable', bytes: 70, columnFamily: 'meta' },
        { kind: 'log', name: 'wal', bytes: 33 },
        table('new', 0, 'default\0k', 'meta\0b'),
        table('old', 0, 'default\0a', 'default\0z'),
        table('own', 2, 'c', 'd', 'meta'),
      ],
      ['default', 'lock', 'meta', 'write'],
    )
    const [first, lock, meta, write] = columnFamilies
    expect(writeAheadLog).toEqual({ bytes: 33, files: [{ name: 'wal', bytes: 33 }] })
    expect(first?.files).toMatchObject([
      { name: 'new', number: 3, smallestKey: bytes('k'), lastFamily: 'meta' },
      { name: 'old', number: 2, smallestKey: bytes('a'), largestKey: bytes('z') },
    ])
    expect(first?.levels).toEqual([{ level: 0, files: 2, bytes: 200 }])
    expect(lock?.files).toMatchObject([{ name: 'new', firstFamily: 'default', lastFamily: 'meta' }])
    expect(meta?.files).toMatchObject([{ firstFamily: 'default', largestKey: bytes('b') }, { name: 'own' }])
    expect(meta?.memtables).toMatchObject({ activeBytes: 10, activeEntries: 2, immutableCount: 1, unflushedBytes: 80 })
    expect(write?.files).toEqual([])
  })

  const file = table('1.sst', 1, 'a', 'm', 'default')
  it.each([
    [{ files: [] }, 'it is not an array'],
    [[null], '[0].kind must be memtable, log or table'],
    [[file, { ...file, bytes: NaN }], '[1].bytes must be a whole number from 0'],
    [[{ ...file, level: 100 }], '[0].level must be a whole number from 0 to 99'],
    [[{ ...file, smallestKey: 'a' }], '[0].smallestKey must be a Uint8Array'],
    [[{ ...file, columnFamily: 'other' }], 'other, which was not opened'],
    [[table('1.sst', 1, 'z', 'a', 'default')], 'the smallestKey of 1.sst is above its largestKey'],
    [[table('1.sst', 1, 'a', 'z')], "its keys must begin with a family's name and a zero byte"],
    [[file, file], 'it lists 1.sst twice'],
    [[file, table('2.sst', 1, 'k', 'z', 'default')], '1.sst and 2.sst overlap in level 1'],
    [new Array(10_001).fill(file), 'it has 10001 parts'],
    [[{ ...file, largestKey: new Uint8Array(3 << 20) }], 'its names and keys have more than'],
  ])('is refused with a reason (%#)', (answer, reason) => {
    expect(() => inspectionOfParts(answer, ['default'])).toThrow(reason)
  })
})

describe("a store on a user's engine", async () => {
  const example = await loadEngineModule(resolve('resources/engines/my-engine.mjs'))

  async function start(change: (engine: StorageEngine) => object) {
    const raw: EngineModule = {
      name: 'changed',
      async open(options) {
        const engine = (await example.open(options)) as StorageEngine
        return { ...engine, capabilities: { ...engine.capabilities, parallelCalls: false }, ...change(engine) }
      },
    }
    const settings = { ...testSettings(1, { coordinators: 1, stores: 1 }), rawEngine: raw.name }
    const replay = await Replay.start(settings, { engines: { raw, settings } })
    const cluster = new TestCluster(replay.cluster)
    await cluster.createRegion()
    await cluster.put('ada', 'Lovelace')
    const address = cluster.host.nodes().find(({ role }) => role === 'store')?.serverAddress ?? ''
    return { cluster, store: cluster.client.inspection.node(address) }
  }

  it('reports the file of the example, and the places that may have a key', async () => {
    const { cluster, store } = await start(() => ({}))
    await cluster.run(store.flush())
    const { columnFamilies, userEngine } = await cluster.run(store.engine())
    expect(userEngine).toMatchObject({ describeFiles: true, compact: false })
    const family = columnFamilies.find(({ name }) => name === 'default')
    expect(family).toMatchObject({ memtable: { activeEntries: 1 }, files: [{ name: 'pairs', level: 0 }] })
    const { places } = await cluster.run(store.locateKey(keyOf('ada')))
    expect(places[0]?.path.map(({ file }) => file)).toEqual([undefined, 'pairs'])
  })

  it('reports that the method is missing', async () => {
    const { cluster, store } = await start(() => ({ describeFiles: undefined }))
    expect((await cluster.run(store.engine())).userEngine).toMatchObject({ describeFiles: false })
  })

  it.each([
    ['is wrong', () => 7, 'cannot be drawn: it is not an array', 2],
    ['throws', () => Promise.reject(Object.assign(new Error('oops'), { code: 'ENGINE_CORRUPTION' })), 'oops', 2],
    ['hangs', () => new Promise(() => undefined), 'has not answered within 2 s', 1],
  ])('keeps working if describeFiles %s', async (_name, answer, message, expectedCalls) => {
    let calls = 0
    const { cluster, store } = await start(() => ({ describeFiles: () => ((calls += 1), answer()) }))
    expect((await cluster.run(store.engine())).userEngine?.filesError).toContain(message)
    expect((await cluster.run(store.locateKey(keyOf('ada')))).places[0]?.value).toEqual(bytes('Lovelace'))
    expect(calls).toBe(expectedCalls)
    await cluster.put('ada', 'King')
    await cluster.run(cluster.host.restartNode(20_001))
    expect(await cluster.get('ada')).toBe('King')
  })
})
