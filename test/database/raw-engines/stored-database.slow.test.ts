import { readdir, readFile, rm } from 'node:fs/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { keyAfter } from '#base/bytes/bytes'
import { RealDisk } from '#base/env/real'
import { SeededRandom } from '#base/env/seeded-random'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import { rangeContains, type KeyBounds, type KeyRange } from '#database/model/key-range'
import { salvageLogFile } from '#database/raw-engines/native-files/log-file'
import { damageOf, StoredDatabase } from '#database/raw-engines/native-files/stored-database'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { damageOne, type Files } from './support/damaged-files'
import { temporaryDirectory } from './support/fixtures'

type Rows = ReadonlyMap<string, string>

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')
const bytesOf = (text: string) => new Uint8Array(Buffer.from(text, 'hex'))

/** Leaves an engine with tables in several levels, range deletions and a log. Returns its files and its rows. */
async function written(library: 'rocksdb' | 'level', seed: number) {
  const random = new SeededRandom(seed)
  const directory = await temporaryDirectory()
  onTestFinished(() => rm(directory, { recursive: true }))
  const engine = await openRawEngine(library, { disk: new RealDisk(), directory, columnFamilies: ['meta'] })
  const key = () => Uint8Array.of(random.integer(1, 6), random.integer(0, 255))
  const value = () => random.bytes(random.chance(0.005) ? 70_000 : 200).fill(7, random.integer(0, 200))
  for (let round = 0; round < 6; round += 1) {
    for (let count = 0; count < 40; count += 1) {
      const batch = new RawWriteBatch()
      for (let row = 0; row < 10; row += 1) batch.put(key(), value())
      batch.delete(key()).put(key(), value(), 'meta')
      const start = key()
      if (random.chance(0.1)) batch.deleteRange({ start, end: Uint8Array.of(start[0]!, 255, 0) })
      await engine.write(batch)
    }
    if (round < 5) await engine.flush()
    if (round === 2) await engine.compact()
  }
  // LevelDB's keys begin with the number of their family.
  const prefix = library === 'level' ? '01' : ''
  const rows = new Map<string, string>()
  for await (const pair of engine.iterate()) rows.set(prefix + hex(pair.key), hex(pair.value))
  await engine.close({ flush: false })
  const files: Files = new Map()
  for (const name of await readdir(directory)) files.set(name, new Uint8Array(await readFile(`${directory}/${name}`)))
  return { files, rows, bounds: { start: bytesOf(`${prefix}01`), end: bytesOf(`${prefix}07`) } }
}

const open = (files: Files) =>
  StoredDatabase.open({
    path: 'db',
    sizes: new Map([...files].map(([name, { length }]) => [name, length])),
    read: (name, position, length) => Promise.resolve(files.get(name)!.subarray(position, position + length)),
  })

async function scan(database: StoredDatabase, bounds: KeyBounds, isReverse = false) {
  const rows: Array<[string, string]> = []
  for await (const page of database.scan('default', bounds, { isReverse }))
    for (const { key, value } of page) rows.push([hex(key), hex(value)])
  return rows
}

/** Reads all rows, and continues after each damaged block. */
async function salvage(database: StoredDatabase, bounds: KeyRange) {
  const rows = new Map<string, string>()
  const lostRanges: KeyRange[] = []
  for (let { start } = bounds; ;) {
    try {
      for await (const page of database.scan('default', { ...bounds, start }))
        for (const { key, value } of page) rows.set(hex(key), hex(value))
      return { rows, lostRanges }
    } catch (thrown) {
      const range = damageOf(thrown)?.lost?.range
      if (range === undefined) throw thrown
      lostRanges.push(range)
      start = range.end
    }
  }
}

const damage = (files: Files, random: SeededRandom): Files =>
  damageOne(
    files,
    [...files.keys()].filter((each) => /\.(?:sst|ldb|log)$|^MANIFEST|^CURRENT$/.test(each)),
    random,
  )

const outside = (rows: Rows, ranges: readonly KeyRange[]) =>
  [...rows].filter(([key]) => !ranges.some((range) => rangeContains(range, bytesOf(key))))

describe.each(['rocksdb', 'level'] as const)('the files of %s', (library) => {
  it.each([1, 2, 3])('give the rows that the library has, in any range and direction (seed %i)', async (seed) => {
    const { files, rows, bounds } = await written(library, seed)
    const database = await open(files)
    expect([database.logDamage, await database.verify(() => undefined)]).toEqual([[], []])
    expect(await scan(database, bounds)).toEqual([...rows])
    const random = new SeededRandom(seed)
    for (let count = 0; count < 30; count += 1) {
      const [first, last] = [random.pick([...rows.keys()]), random.pick([...rows.keys()])].sort() as [string, string]
      const range = { start: bytesOf(first), end: count % 2 === 0 ? bytesOf(last) : keyAfter(bytesOf(last)) }
      const expected = [...rows].filter(([key]) => rangeContains(range, bytesOf(key)))
      expect(await scan(database, range)).toEqual(expected)
      expect(await scan(database, range, true)).toEqual(expected.reverse())
      expect(hex((await database.get('default', range.start))!)).toBe(rows.get(first))
    }
  })

  it('give no wrong row without a warning after random damage', async () => {
    const { files, rows, bounds } = await written(library, 4)
    const counts = { warned: 0, inPart: 0 }
    for (let seed = 1; seed <= 300; seed += 1) {
      const database = await open(damage(files, new SeededRandom(seed)))
      const found = await salvage(database, bounds)
      const verified = await database.verify(() => undefined)
      for (const range of found.lostRanges) expect(verified.map(({ lost }) => lost?.range)).toContainEqual(range)
      if (database.logDamage.length > 0) counts.warned += 1
      else expect([...found.rows], `seed ${seed}`).toEqual(outside(rows, found.lostRanges))
      if (found.lostRanges.length > 0 && found.rows.size > 0) counts.inPart += 1
    }
    expect(Math.min(counts.warned, counts.inPart)).toBeGreaterThan(10)
  })

  it('give all rows from the tables that are there, if the MANIFEST is lost', async () => {
    const { files, rows, bounds } = await written(library, 5)
    for (const name of files.keys()) if (name.startsWith('MANIFEST')) files.delete(name)
    const database = await open(files)
    expect(database.logDamage.map(({ kind }) => kind)).toContain('writes')
    expect(await scan(database, bounds)).toEqual([...rows])
  })

  it('give all rows, or say that writes may be lost, after any cut of the MANIFEST', async () => {
    const { files, rows, bounds } = await written(library, 7)
    files.delete('SYNCED.json')
    const name = [...files.keys()].find((each) => each.startsWith('MANIFEST'))!
    const bytes = files.get(name)!
    const ends = [...salvageLogFile(bytes, 0)].flatMap(({ offset }) => [offset, offset + 9])
    for (const end of ends) {
      const database = await open(new Map(files).set(name, bytes.subarray(0, end)))
      const isWarned = database.logDamage.some(({ kind }) => kind === 'writes')
      expect(isWarned || String(await scan(database, bounds)) === String([...rows]), `cut at ${end}`).toBe(true)
    }
  })

  it('notice a log that is shorter than its node has recorded', async () => {
    const { files } = await written(library, 8)
    const name = [...files.keys()].sort().findLast((each) => each.endsWith('.log'))!
    files.set('SYNCED.json', Buffer.from(JSON.stringify({ minBytes: { [name]: 1 } }))).set(name, new Uint8Array())
    expect((await open(files)).logDamage).toMatchObject([{ kind: 'writes', path: `db/${name}` }])
  })

  it('give the writes after a damaged record of the log', async () => {
    const { files, rows, bounds } = await written(library, 6)
    const name = [...files.keys()].sort().findLast((each) => each.endsWith('.log'))!
    files.get(name)![100]! ^= 1
    const database = await open(files)
    expect(database.logDamage).toMatchObject([{ kind: 'writes', path: `db/${name}` }])
    const found = new Map(await scan(database, bounds))
    expect([...rows].filter(([key, value]) => found.get(key) !== value).length).toBeLessThanOrEqual(10)
  })
})
