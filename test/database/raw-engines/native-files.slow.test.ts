import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RealDisk } from '#base/env/real'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { findTableDamage } from '#database/raw-engines/native-files/level-table'
import { scanLogFile } from '#database/raw-engines/native-files/log-file'
import { NativeLogChecker } from '#database/raw-engines/native-files/native-log-checker'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { temporaryDirectory } from './support/fixtures'

const BOOT_MS = 1_000_000
const LOG = /\.log$/
const MANIFEST = /^MANIFEST/

const flipped = (bytes: Uint8Array, at: number, bit = 0) => bytes.with(at, (bytes.at(at) ?? 0) ^ (1 << bit))
const withHole = (bytes: Uint8Array) => bytes.fill(0, 8192, 12_288)

/** Leaves an engine as a crash does. Its first row is in a table, and the others are in its log. */
async function crashed(library: 'rocksdb' | 'level', rows = 100, valueBytes = 1_000) {
  const disk = new RealDisk()
  const directory = await temporaryDirectory()
  const copies = await temporaryDirectory()
  for (const each of [directory, copies]) onTestFinished(() => rm(each, { recursive: true }))
  const open = (lostRanges: readonly KeyRange[] = []) =>
    openRawEngine(library, { disk, directory, columnFamilies: ['meta'], lostRanges })
  const logs = new NativeLogChecker(disk, directory, BOOT_MS)
  const engine = await open()
  for (let row = 0; row < rows; row += 1) {
    await engine.write(new RawWriteBatch().put(Uint8Array.of(1, row), new Uint8Array(valueBytes).fill(97)))
    if (row === 0) await engine.flush()
  }
  await logs.recordFiles()
  await engine.close({ flush: false })
  const pathOf = async (name: RegExp) =>
    `${directory}/${(await readdir(directory)).sort().findLast((each) => name.test(each)) ?? ''}`
  const read = async (name: RegExp) => new Uint8Array(await readFile(await pathOf(name)))
  const change = async (name: RegExp, edit: (bytes: Uint8Array) => Uint8Array | undefined) => {
    const bytes = edit(await read(name))
    await (bytes === undefined ? rm(await pathOf(name)) : writeFile(await pathOf(name), bytes))
  }
  const expectPrefix = async () => {
    const reopened = await open()
    const found = []
    for await (const { key } of reopened.iterate()) found.push(key[1])
    await reopened.close()
    expect(found).toEqual([...found.keys()])
    expect(found.length).toBeGreaterThan(0)
  }
  return {
    logs,
    rebooted: new NativeLogChecker(disk, directory, 2 * BOOT_MS),
    copies,
    open,
    read,
    change,
    expectPrefix,
  }
}

describe.each(['rocksdb', 'level'] as const)('the files of %s', (library) => {
  if (library === 'rocksdb') requireCapabilityOfAll(library)

  it.each([LOG, MANIFEST])('show each flipped bit in %s as damage, but not a truncation', async (name) => {
    const bytes = await (await crashed(library, 4, 10)).read(name)
    const afterFlips = new Set<string>()
    const afterCuts = new Set<string>()
    for (const at of bytes.keys()) {
      for (let bit = 0; bit < 8; bit += 1) afterFlips.add(scanLogFile(flipped(bytes, at, bit)).tail)
      afterCuts.add(scanLogFile(bytes.subarray(0, at)).tail)
    }
    expect([...afterFlips]).toEqual(['damaged'])
    expect([...afterCuts]).toEqual(['none', 'torn'])
  })

  it.each([
    ['has a flipped bit', (bytes: Uint8Array) => flipped(bytes, 40_000)],
    ['has an empty page', withHole],
    ['is empty', () => new Uint8Array()],
    ['is missing', () => undefined],
  ])('are damaged if the log %s, and keep a prefix of the writes', async (_, edit) => {
    const { logs, copies, change, expectPrefix } = await crashed(library)
    await change(LOG, edit)
    const cut = (await logs.check(library))?.cut
    if (cut === undefined) throw new Error('The damage was not found.')
    await logs.truncateAtDamage(cut, copies)
    await expectPrefix()
    expect(await logs.check(library)).toBeUndefined()
  })

  it.each([
    ['the last edit is damaged', MANIFEST, (bytes: Uint8Array) => flipped(bytes, -3)],
    ['the last edit is cut off', MANIFEST, (bytes: Uint8Array) => bytes.subarray(0, -3)],
    ['the MANIFEST is missing', MANIFEST, () => undefined],
    ['CURRENT is missing', /^CURRENT/, () => undefined],
  ])('cannot be used if %s', async (_, name, edit) => {
    const { logs, change } = await crashed(library)
    await change(name, edit)
    expect(Object.keys((await logs.check(library)) ?? {})).toEqual(['reason'])
  })

  it.each([
    ['a short log', (bytes: Uint8Array) => bytes.subarray(0, 50_001)],
    ['zeros at the end', (bytes: Uint8Array) => bytes.fill(0, 51_200)],
    ['an unwritten page', withHole],
  ])('are not damaged if a power loss leaves %s, and keep a prefix of the writes', async (_, edit) => {
    const { rebooted, change, expectPrefix } = await crashed(library)
    await change(LOG, edit)
    expect(await rebooted.check(library)).toBeUndefined()
    await expectPrefix()
  })

  it.each([1, 3])('are damaged if row %i of 3, which has many zeros, has a flipped bit', async (damagedRow) => {
    const { rebooted, open, change } = await crashed(library, 1)
    const engine = await open()
    for (const row of [1, 2, 3])
      await engine.write(new RawWriteBatch().put(Buffer.from(`row ${row}`), new Uint8Array(2_000)))
    await engine.close({ flush: false })
    await change(LOG, (bytes) => flipped(bytes, Buffer.from(bytes).indexOf(`row ${damagedRow}`) + 100))
    expect(await rebooted.check(library)).toHaveProperty('cut')
  })

  it('are not damaged after any order of writes, flushes, compactions and restarts', async () => {
    const { logs, open } = await crashed(library)
    for (let steps = 0; steps < 64; steps += 1) {
      const engine = await open()
      const write = (family: string) =>
        engine.write(new RawWriteBatch().put(Uint8Array.of(1), randomBytes(40_000), family))
      if (steps & 1) await write('meta')
      if (steps & 2) await write('default')
      // LevelDB may delete a file meanwhile.
      if (steps & 4) await logs.recordFiles().catch(() => undefined)
      if (steps & 8) await engine.compact()
      if (steps & 16) await write('default')
      await engine.close({ flush: (steps & 32) > 0 })
      expect(await logs.check(library), String(steps)).toBeUndefined()
    }
  })
})

describe('a table of LevelDB', () => {
  const TABLE = /\.ldb$/
  const keys = Array.from({ length: 200 }, (_, row) => Uint8Array.of(1, row))
  const corruption = { code: 'ENGINE_CORRUPTION' }

  /** Writes one table that is large enough for a compressed index. */
  async function oneTable() {
    const files = await crashed('level', keys.length)
    const engine = await files.open()
    await engine.compact()
    await engine.close({ flush: false })
    const [listed, ...others] = (await files.logs.readManifest()).tables.values()
    expect(others).toEqual([])
    return { ...files, table: await files.read(TABLE), range: listed!.range }
  }

  it('is found damaged after a bit flips in any block, or after it is truncated', async () => {
    const { table, range } = await oneTable()
    expect(await findTableDamage(table, range)).toBeUndefined()
    for (let at = 0; at < table.length - 44; at += 5) {
      const damage = await findTableDamage(flipped(table, at), range)
      expect(damage).toBeDefined()
      expect(damage?.salvage && (await findTableDamage(damage.salvage.bytes, range))).toBeUndefined()
    }
    expect(await findTableDamage(table.subarray(0, -1), range)).toEqual({ offset: table.length - 49 })
  })

  it('loses only the keys of a damaged block, and no kind of read passes them', async () => {
    const { table, range, change, open } = await oneTable()
    const { bytes, lostRanges } = (await findTableDamage(flipped(table, table.length >> 1), range))!.salvage!
    await change(TABLE, () => bytes)
    const lostKeys = keys.filter((key) => rangeContains(lostRanges[0]!, Uint8Array.of(1, ...key)))
    expect(lostKeys.length).toBeLessThan(10)
    const engine = await open(lostRanges)
    onTestFinished(() => engine.close())
    await engine.compact()
    for (const reader of [engine, engine.snapshot()]) {
      await expect(reader.get(lostKeys[1]!)).rejects.toMatchObject(corruption)
      await expect(reader.getMany(keys)).rejects.toMatchObject(corruption)
      await expect(reader.iterate().nextPage()).rejects.toMatchObject(corruption)
      expect(await reader.getMany(keys.filter((key) => !lostKeys.includes(key)))).not.toContain(undefined)
    }
    await expect(engine.ingestRange(() => engine.exportRange())).rejects.toMatchObject(corruption)
  })

  it('is not opened if the numbers of the column families are lost', async () => {
    const { table, range, open } = await oneTable()
    const damage = await findTableDamage(flipped(table, 0), range)
    await expect(open(damage?.salvage?.lostRanges)).rejects.toMatchObject(corruption)
  })

  it('is no longer read once the library has reported damage, because scans would skip the block', async () => {
    const { table, change, open } = await oneTable()
    await change(TABLE, (bytes) => bytes.fill(255, table.length >> 2, table.length >> 1))
    const engine = await open()
    onTestFinished(() => engine.close({ flush: false }))
    await expect(engine.getMany(keys)).rejects.toMatchObject(corruption)
    await expect(engine.get(keys[0]!)).rejects.toMatchObject(corruption)
  })
})
