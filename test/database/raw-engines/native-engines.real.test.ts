import { execFile, spawn } from 'node:child_process'
import { cp, mkdir, readFile, readdir, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { RealDisk } from '#base/env/real'
import { RawLevelEngine } from '#database/raw-engines/level/raw-level-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { bytes, fillEngine, keysOf, numberKey, putAll } from '#tools/workbench/conformance/conformance-context'
import { temporaryDirectory } from './support/fixtures'

const root = join(import.meta.dirname, '..', '..', '..')
const tableFile = /\.(sst|ldb)$/

describe.each([
  ['rocks', RawRocksEngine, `new (require('rocksdb-native'))(process.argv[1]).ready()`],
  ['level', RawLevelEngine, `new (require('classic-level').ClassicLevel)(process.argv[1]).open()`],
] as const)('native engine: %s', (name, engineClass, openBare) => {
  if (name === 'rocks') requireCapabilityOfAll('rocksdb')
  let place = ''
  let directory = ''
  let engines: RawEngine[] = []
  const open = async (columnFamilies = ['alpha']): Promise<RawEngine> => {
    const engine = await engineClass.open({ directory, disk: new RealDisk(), columnFamilies })
    engines.push(engine)
    return engine
  }

  beforeEach(async () => {
    place = await temporaryDirectory()
    directory = join(place, 'deep', 'data')
    engines = []
  })
  afterEach(async () => {
    for (const engine of engines) await engine.close({ flush: false })
    await rm(place, { recursive: true, force: true })
  })

  it('survives closing during other calls many times', async () => {
    const first = await open()
    await putAll(first, { earlier: '1' })
    await first.close()
    const storm = join(root, 'test/database/raw-engines/support/close-storm.ts')
    const script = `import { runTypeScript } from ${JSON.stringify(join(root, 'test/support/run-typescript.mjs'))}
      await runTypeScript(${JSON.stringify(storm)}, process.argv.slice(1))`
    for (const leave of ['close', 'leave']) {
      const args = ['--input-type=module', '-e', script, name, directory, '5', leave]
      const outcome = await promisify(execFile)(process.execPath, args, { cwd: root }).then(
        () => 'ended well',
        (error: { code?: number; signal?: string; stderr: string }) => `${error.code} ${error.signal}: ${error.stderr}`,
      )
      expect(outcome).toBe('ended well')
    }
    expect(await keysOf(await open())).toContain('earlier')
  })

  it('refuses a directory that another process has open, and opens it after that process has ended', async () => {
    const first = await open()
    await putAll(first, { a: '1' })
    await first.close()
    const script = `${openBare}.then(() => console.log('open'), (e) => console.log(e)); setInterval(() => {}, 1000)`
    // The binding itself requires the column families of a RocksDB.
    const families = `{columnFamilies: ['__engine', 'alpha']}`
    const child = spawn(
      process.execPath,
      ['-e', script.replace('(process.argv[1])', `(process.argv[1], ${families})`), directory],
      {
        cwd: root,
      },
    )
    const said = await new Promise<string>((resolve) => child.stdout.once('data', (data) => resolve(String(data))))
    expect(said.trim()).toBe('open')
    await expect(open()).rejects.toMatchObject({ code: 'ENGINE_LOCKED', details: { directory } })
    const gone = new Promise((resolve) => child.once('exit', resolve))
    child.kill('SIGKILL')
    await gone
    expect(await keysOf(await open())).toEqual(['a'])
  })

  it('keeps flushed data of all column families if the log is lost, as in a power loss', async () => {
    const engine = await open()
    await fillEngine(engine, 500, 100)
    await putAll(engine, { a: '1' }, 'alpha')
    await engine.flush()
    const copy = await cutCopy()
    await engine.close({ flush: false })
    directory = copy
    const again = await open()
    expect(await keysOf(again)).toHaveLength(500)
    expect(await keysOf(again, { columnFamily: 'alpha' })).toEqual(['a'])
  })

  it('reports an error if a flush cannot write its table file', async () => {
    const engine = await open()
    await putAll(engine, { a: '1' })
    const suffix = name === 'rocks' ? 'sst' : 'ldb'
    // Blocks the names of the next table files.
    for (let number = 1; number <= 50; number += 1) {
      await mkdir(join(directory, `${String(number).padStart(6, '0')}.${suffix}`))
    }
    await expect(engine.flush()).rejects.toMatchObject({ code: 'ENGINE_IO' })
  })

  it('reports a damaged table file instead of ending an iteration early', async () => {
    const engine = await open()
    await fillEngine(engine, 5000, 100)
    await engine.close()
    for (const file of await readdir(directory)) {
      if (!tableFile.test(file)) continue
      const table = await readFile(join(directory, file))
      if (table.length > 10_000) await writeFile(join(directory, file), table.fill(7, 3000, 6000))
    }
    const again = await open()
    const reported: string[] = []
    again.onError(({ code }) => reported.push(code))
    const iterator = again.iterate()
    const walk = async (): Promise<void> => {
      for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage());
    }
    await expect(walk()).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
    await expect(iterator.next()).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
    const keys = Array.from({ length: 5000 }, (_, number) => numberKey(number))
    await expect(again.getMany(keys)).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
    expect(reported).toEqual(['ENGINE_CORRUPTION', 'ENGINE_CORRUPTION'])
    if (name !== 'rocks') return
    // A compaction that fails stops the engine.
    await again.checkBackgroundWork()
    await fillEngine(again, 5000, 100)
    await expect(again.compact()).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
    await expect(again.checkBackgroundWork()).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
  })

  it('refuses a directory with a damaged manifest and unlocks it', async () => {
    const engine = await open()
    await fillEngine(engine, 100, 100)
    await engine.close()
    const manifest = (await readdir(directory)).find((file) => file.startsWith('MANIFEST')) as string
    const sound = await readFile(join(directory, manifest))
    await writeFile(join(directory, manifest), 'not a manifest')
    await expect(open()).rejects.toMatchObject({ code: 'ENGINE_OPEN_FAILED', details: { directory } })
    await writeFile(join(directory, manifest), sound)
    expect(await keysOf(await open())).toHaveLength(100)
  })

  it('refuses invalid names of column families', async () => {
    for (const family of ['', '__engine', '1st', 'a b', 'a,b', 'x'.repeat(64)]) {
      await expect(open([family])).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    }
    await expect(open(Array.from({ length: 128 }, (_, index) => `f${index}`))).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    })
  })

  /** A copy of the directory with empty logs. */
  async function cutCopy(): Promise<string> {
    const copy = join(place, 'copy')
    await cp(directory, copy, { recursive: true })
    for (const file of await readdir(copy)) if (/^\d+\.log$/.test(file)) await truncate(join(copy, file), 0)
    return copy
  }
})

describe('RawLevelEngine', () => {
  it('syncs its directory after LevelDB has renamed CURRENT, at the first open and at later ones', async () => {
    const directory = await temporaryDirectory()
    const current = () => readFile(join(directory, 'CURRENT'), 'utf8').catch(() => 'no CURRENT')
    const synced: string[] = []
    class WatchedDisk extends RealDisk {
      override async syncDirectory(path: string): Promise<void> {
        await super.syncDirectory(path)
        if (path === directory) synced.push(await current())
      }
    }
    for (let opening = 0; opening < 2; opening++) {
      const engine = await RawLevelEngine.open({ directory, disk: new WatchedDisk() })
      expect(synced.at(-1)).toBe(await current())
      await engine.close()
    }
    expect(new Set(synced).size).toBe(2)
    await rm(directory, { recursive: true })
  })

  it("completes each sync on macOS with one of Node's, which empties the drive's cache", async () => {
    const directory = await temporaryDirectory()
    const disk = new RealDisk()
    const engine = await RawLevelEngine.open({ directory, disk })
    const syncDirectory = vi.spyOn(disk, 'syncDirectory')
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
    onTestFinished(() => platform.mockRestore())
    const batch = new RawWriteBatch().put(bytes('a'), bytes('1'))
    await engine.write(batch)
    expect(syncDirectory).toHaveBeenCalledTimes(0)
    await engine.write(batch, { sync: true })
    await engine.sync()
    expect(syncDirectory).toHaveBeenCalledTimes(2)
    await engine.close()
    await rm(directory, { recursive: true })
  })

  it('refuses a LevelDB of another program', async () => {
    const directory = await temporaryDirectory()
    const { ClassicLevel } = await import('classic-level')
    const foreign = new ClassicLevel(directory)
    await foreign.put('a', 'b')
    await foreign.close()
    const open = (): Promise<RawEngine> => RawLevelEngine.open({ directory, disk: new RealDisk() })
    await expect(open()).rejects.toMatchObject({ code: 'ENGINE_OPEN_FAILED' })
    await expect(open()).rejects.toThrow(/another program/)
    await rm(directory, { recursive: true })
  })

  it('applies a large delete range in one batch with other operations', async () => {
    const directory = await temporaryDirectory()
    const engine = await RawLevelEngine.open({ directory, disk: new RealDisk() })
    await fillEngine(engine, 20_000, 10)
    await engine.write(new RawWriteBatch().deleteRange({}).put(bytes('after'), bytes('1')))
    expect(await keysOf(engine)).toEqual(['after'])
    await engine.close()
    await rm(directory, { recursive: true })
  })
})
