import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import { projectDirectory, requireCapabilityOfAll } from '#test/support/capabilities'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyOf } from '#test/support/raft-region'
import { nightly, onlyNightly } from '#test/support/thorough'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { temporaryDirectory } from '../raw-engines/support/fixtures'
import { RealCluster } from './real-cluster'

const STORE = 20_001
const COORDINATOR = 22_001
const VALUE = 'an acknowledged value'

async function setUp(engine: NonNullable<ClusterOptions['engine']>, stores = 1) {
  const directory = await temporaryDirectory()
  const cluster = new RealCluster({ engine, directory, isolation: 'inline', topology: { coordinators: 1, stores } })
  onTestFinished(() => cluster.remove().then(() => rm(directory, { recursive: true })))
  await cluster.start()
  /** Kills a node, flips a bit in each occurrence of `text` in its files, and starts it again. */
  const crash = async (text?: string, nodeId = STORE, ending = '.log') => {
    await cluster.host.killNode(nodeId)
    const data = join(directory, nodeId === STORE ? 'store-1' : 'coordinator-1', 'data')
    for (const name of (await readdir(data)).filter((each) => each.endsWith(ending))) {
      // The engine of an inline node may still finish a flush.
      const bytes = await readFile(join(data, name)).catch(() => Buffer.alloc(0))
      const at = text === undefined ? -1 : bytes.indexOf(text)
      if (at >= 0) await writeFile(join(data, name), bytes.with(at, bytes.readUInt8(at) ^ 1))
    }
    await cluster.host.startNode(nodeId)
  }
  const restart = () => cluster.host.stopNode(STORE).then(() => cluster.host.startNode(STORE))
  const faults = async () => {
    const reader = new ClusterReader({ kind: 'remote', client: cluster.client }, cluster.env.clock)
    const { faults, stores: seen } = await new QuickOverviews(reader).read()
    if (seen.filter(({ answers }) => answers).length < stores) return 'a store does not answer'
    return [...new Map(faults.toReversed().map(({ kind, reason }) => [kind, `${kind}: ${reason}`])).values()]
      .toReversed()
      .join()
  }
  const createLonelyTable = () => cluster.client.tables.create({ name: 'LONELY', engine: 'rocks', storeId: STORE })
  return { cluster, directory, crash, restart, faults, createLonelyTable }
}

describe.each(['rocksdb', ...onlyNightly('level')] as const)('a damaged write-ahead log of %s', (engine) => {
  if (engine === 'rocksdb') requireCapabilityOfAll(engine)

  it('is reported with its tables until the user deletes the record, and Raft replays its writes', async () => {
    const { cluster, directory, crash, restart, faults, createLonelyTable } = await setUp(engine)
    await createLonelyTable()
    await cluster.createRegion()
    await crash()
    await expect.poll(faults).toBe('')
    await cluster.put('a', VALUE)
    // LevelDB would continue in the next block, with a later applied index.
    for (const key of ['b', 'c']) await cluster.put(key, 'x'.repeat(40_000))
    await crash(VALUE)
    expect(await cluster.get('a')).toBe(VALUE)
    await restart()
    await expect.poll(faults).toMatch(/^node-lost-writes: These tables may have lost rows: LONELY\. .*\.log is damaged/)
    await rm(join(directory, 'store-1', 'damaged-1'), { recursive: true })
    await expect.poll(faults).toBe('')
  })

  it('names the tables of a second damage while the first record exists', async () => {
    const { cluster, crash, faults, createLonelyTable } = await setUp(engine)
    await createLonelyTable()
    await cluster.createRegion()
    await cluster.put('a', VALUE)
    await crash(VALUE)
    await cluster.client.tables.create({ name: 'LATER', engine: 'rocks' })
    await cluster.put('b', 'a second value')
    await crash('a second value')
    await expect.poll(faults).toMatch(/^node-lost-writes: .*LATER/)
  })

  it('is replaced by the data of the other stores if they have everything', async () => {
    const { cluster, crash, restart, faults } = await setUp(engine, 3)
    const regionId = await cluster.createRegion()
    await cluster.put('a', VALUE)
    await cluster.untilEqual(regionId)
    await crash(VALUE)
    await cluster.untilEqual(regionId)
    await restart()
    await expect.poll(faults).toMatch(/^node-restored: .*damaged-1/)
  })

  it('does not make a coordinator lose a table', async () => {
    const { crash, faults, createLonelyTable } = await setUp(engine)
    await createLonelyTable()
    await crash('LONELY', COORDINATOR)
    await expect.poll(faults).toMatch(/^node-recovered/)
    await expect(createLonelyTable()).rejects.toMatchObject({ details: { name: 'ETABLE_EXISTS' } })
  })
})

describe('a store whose damaged log had changes of regions', () => {
  requireCapabilityOfAll('rocksdb')

  it('does not bring a dropped replica back', async () => {
    const { cluster, crash, faults } = await setUp('rocksdb')
    const regionId = await cluster.createRegion()
    await cluster.put('a', VALUE)
    await cluster.client.regions.drop(regionId)
    await expect.poll(() => cluster.host.nodeStatus(STORE)).toMatchObject({ regionCount: 0 })
    await crash(VALUE)
    await expect.poll(faults).toBe('')
  })

  it('rebuilds new ones from its Raft log, and names the tables without one', async () => {
    const { cluster, crash, faults, createLonelyTable } = await setUp('rocksdb')
    await createLonelyTable()
    await cluster.createRegion()
    await cluster.put('a', VALUE)
    await crash('LONELY')
    expect(await cluster.get('a')).toBe(VALUE)
    await expect.poll(faults).toMatch(/^node-lost-writes: .* LONELY\./)
  })
})

describe('a damaged table file', () => {
  /** Writes rows that fill a block each, and flips a bit in the row "c". */
  async function damageRow(engine: 'level' | 'rocksdb', stores: number) {
    const parts = await setUp(engine, stores)
    const { cluster, crash, restart } = parts
    const filler = randomBytes(9_000).toString('base64')
    await cluster.createRegion()
    for (const key of 'abcde') await cluster.put(key, key === 'c' ? VALUE + filler : filler)
    await restart()
    await crash(VALUE, STORE, engine === 'level' ? '.ldb' : '.sst')
    return { ...parts, filler, record: join(parts.directory, 'store-1', 'known-damage.json') }
  }

  // Every run has the next test for LevelDB, and those of RocksDB.
  it(
    'of LevelDB is reported and not read, also after a restart, until the user accepts the loss',
    nightly,
    async () => {
      const { cluster, restart, faults, filler, record } = await damageRow('level', 1)
      await expect(cluster.get('c')).rejects.toThrow('damaged block')
      await expect(cluster.client.kv.delete(keyOf('c'))).rejects.toThrow('accepts no writes')
      await restart()
      await expect.poll(faults).toMatch(/^node-damaged: .*\.ldb is damaged/)
      expect(await cluster.get('e')).toBe(filler)
      await rm(record)
      await expect(cluster.get('c')).rejects.toThrow('damaged block')
      await restart()
      expect(await cluster.get('c')).toBeUndefined()
      await expect.poll(faults).toBe('')
    },
  )

  it('of LevelDB is replaced with the data of the other stores, which ends its record', async () => {
    const { cluster, faults, filler } = await damageRow('level', 3)
    await expect.poll(faults, { timeout: 20_000 }).toMatch(/^node-restored: /)
    expect(await cluster.get('c')).toBe(VALUE + filler)
  })

  describe('of RocksDB', () => {
    requireCapabilityOfAll('rocksdb')

    it('is not read, and is recorded', async () => {
      const { cluster, record } = await damageRow('rocksdb', 1)
      await expect(cluster.get('c')).rejects.toThrow()
      await expect.poll(() => readFile(record, 'utf8')).toContain('checksum mismatch')
    })
  })
})

it("says after a crash that a user's engine cannot detect a damaged log", async () => {
  const folder = await temporaryDirectory()
  onTestFinished(() => rm(folder, { recursive: true }))
  const module = join(folder, 'engine.mjs')
  const example = await readFile(join(projectDirectory, 'resources/engines/my-engine.mjs'), 'utf8')
  await writeFile(module, example.replace('reportsDamagedLog: true', 'reportsDamagedLog: false'))
  const { crash, restart, faults, createLonelyTable } = await setUp({ module, settings: {} })
  await createLonelyTable()
  await crash()
  await expect.poll(faults).toMatch(/^node-unchecked: .* LONELY\./)
  await restart()
  await expect.poll(faults).toBe('')
})

it("does not read the files of a user's engine as LevelDB's, even if they have the same names", async () => {
  const module = join(projectDirectory, 'resources/engines/my-engine.mjs')
  const { directory, restart, faults } = await setUp({ module, settings: {} })
  const data = join(directory, 'store-1', 'data')
  await writeFile(join(data, 'CURRENT'), 'MANIFEST-000001\n')
  // To LevelDB, these would be records with wrong checksums.
  await writeFile(join(data, 'MANIFEST-000001'), 'mine\x01\x00\x01!'.repeat(10))
  await restart()
  await expect.poll(faults).toBe('')
})
