import { cp, readdir, rm, truncate } from 'node:fs/promises'
import { basename } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { RealDisk } from '#base/env/real'
import { RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { needs } from '#test/support/capabilities'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { ConformanceContext, put } from './conformance/conformance-context'
import { singleReplicaFixture } from './support/single-replica-fixture'

/** Notes how much of each file has been synced. */
class WatchedDisk extends RealDisk {
  syncedBytes = new Map<string, number>()
  syncCount = 0

  override async open(...args: Parameters<RealDisk['open']>) {
    const file = await super.open(...args)
    const sync = file.sync.bind(file)
    file.sync = async () => {
      const size = await file.size()
      await sync()
      this.syncCount += 1
      this.syncedBytes = new Map(this.syncedBytes).set(basename(file.path), size)
    }
    return file
  }
}

const columnFamilies = ['meta', 'data', 'lock', 'write']

const start = (directory: string, disk = new RealDisk()) =>
  startOn(() => RawRocksEngine.open({ directory, columnFamilies, disk }))

async function startOn(openRawEngine: () => Promise<RawEngine>) {
  const fixture = await singleReplicaFixture(
    (options) => new RocksEngine(options),
    openRawEngine,
    async () => undefined,
  )
  const store = new ConformanceContext(fixture)
  return { store, region: await store.addRegion(), close: () => fixture.dispose() }
}

it(
  'keeps every row that RocksEngine has acknowledged or shown in a power loss, with shared syncs',
  await needs('rocksdb'),
  async () => {
    const place = await temporaryDiskDirectory('power-loss-')
    onTestFinished(() => rm(place, { recursive: true, force: true }))
    const disk = new WatchedDisk()
    const { store, region, close } = await start(`${place}/data`, disk)
    /** For each state of the disk, the rows that clients have learnt of meanwhile. */
    const knownRows = new Map<WatchedDisk['syncedBytes'], string[]>()
    const learn = (rows: string[]) =>
      knownRows.set(disk.syncedBytes, [...(knownRows.get(disk.syncedBytes) ?? []), ...rows])
    const writeInTurn = async (client: number) => {
      for (const key of ['a', 'b', 'c'].map((letter) => letter + client)) {
        await store.write(region, put({ [key]: '1' }))
        learn([`${key}=1`])
      }
    }
    let isWriting = true
    const writing = Promise.all(Array.from({ length: 20 }, (_, client) => writeInTurn(client)))
    void writing.finally(() => (isWriting = false))
    while (isWriting) learn(await store.pairs(region))
    expect(disk.syncCount).toBeLessThan(10)
    // Windows cannot read the lock file of an open database.
    await cp(`${place}/data`, `${place}/running`, { recursive: true, filter: (path) => !path.endsWith('LOCK') })
    await close()

    for (const [position, [syncedBytes, rows]] of [...knownRows].entries()) {
      const copy = `${place}/${position}`
      await cp(`${place}/running`, copy, { recursive: true })
      for (const name of await readdir(copy))
        if (/^\d+\.log$/.test(name)) await truncate(`${copy}/${name}`, syncedBytes.get(name) ?? 0)
      const restarted = await start(copy)
      expect(await restarted.store.pairs(restarted.region)).toEqual(expect.arrayContaining(rows))
      await restarted.close()
    }
  },
)

it('keeps an acknowledged row in a crash on a raw engine without a log', async () => {
  const place = await temporaryDiskDirectory('crash-')
  onTestFinished(() => rm(place, { recursive: true, force: true }))
  const startIn = (name: string) =>
    startOn(() =>
      RawMemEngine.open({ columnFamilies, storage: { disk: new RealDisk(), directory: `${place}/${name}` } }),
    )
  const { store, region, close } = await startIn('data')
  await store.write(region, put({ a: '1' }))
  await cp(`${place}/data`, `${place}/crashed`, { recursive: true, filter: (path) => !/lock[^/\\]*$/i.test(path) })
  await close()

  const restarted = await startIn('crashed')
  expect(await restarted.store.pairs(restarted.region)).toEqual(['a=1'])
  await restarted.close()
})
