import { createHash } from 'node:crypto'
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { SeededRandom } from '#base/env'
import type { FolderAccess } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { CommandLine } from '#test/app/cli/support'
import { damageOne, type Files } from '#test/database/raw-engines/support/damaged-files'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { openFolders } from '#tools/folders/open-folders'
import { foldersOf } from '#tools/inspection/cluster-source'
import { accessTo, readArchive } from './memory-folders'

export { accessTo, readArchive }

export const FIXTURES = join(import.meta.dirname, '..', '..', 'dingodb', 'stopped')

export const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

/** Returns the files of some folders of a real DingoDB, each below its name. */
export async function dingoFolders(...names: readonly string[]): Promise<Files> {
  const files: Files = new Map()
  for (const name of names)
    for (const [path, bytes] of await readArchive(join(FIXTURES, `${name}.tar.gz`))) files.set(`${name}/${path}`, bytes)
  return files
}

/** Reads all files below a directory of the disk. */
export async function filesIn(directory: string): Promise<Files> {
  const files: Files = new Map()
  for (const path of (await readdir(directory, { recursive: true })).sort())
    if ((await stat(join(directory, path))).isFile())
      files.set(path.replaceAll('\\', '/'), await readFile(join(directory, path)))
  return files
}

export async function writeFiles(directory: string, files: Files): Promise<void> {
  for (const [path, bytes] of files) {
    await mkdir(dirname(join(directory, path)), { recursive: true })
    await writeFile(join(directory, path), bytes)
  }
}

/** Describes the names, times and bytes of everything below a directory. */
export async function stateOf(directory: string): Promise<readonly string[]> {
  const paths = ['.', ...(await readdir(directory, { recursive: true })).sort()]
  const describe = async (path: string) => {
    const stats = await stat(join(directory, path))
    const bytes = stats.isFile() ? await readFile(join(directory, path)) : ''
    return `${path} ${stats.mtimeMs} ${createHash('sha256').update(bytes).digest('hex')}`
  }
  return Promise.all(paths.map(describe))
}

export const open = async (access: FolderAccess, ...paths: readonly string[]): Promise<ClusterClient> =>
  (await openFolders(paths, { access, clock: new SleepDrivenClock(), random: new SeededRandom(1) })).client

/** Returns the keys and values of a range, in hex. */
export async function rowsOf(client: ClusterClient, range: KeyRange): Promise<Map<string, string>> {
  const rows = new Map<string, string>()
  const scan = isTransactionalKey(range.start) ? client.transactionalReads.scan(range) : client.kv.scan(range)
  for await (const { key, value } of scan) rows.set(hex(key), hex(value))
  return rows
}

/** Damages one file in each of many copies, and requires that every row is right, or that the reader has warned of it. */
export async function expectNoSilentDamage(files: Files, paths: readonly string[], copies: number): Promise<void> {
  const sound = await open(accessTo(files), ...paths)
  const ranges = (await sound.regions.list()).map(({ entry }) => entry.range)
  const allRows = async (client: ClusterClient) =>
    (await Promise.all(ranges.map((range) => rowsOf(client, range)))).flatMap((rows) => [...rows])
  const rows = await allRows(sound)
  const names = [...files].flatMap(([name, { length }]) =>
    length > 0 && !/LOG|OPTIONS|snapshot/.test(name) ? name : [],
  )
  // Tables are few, but have most of the bytes.
  names.push(...names.flatMap((name) => (/\.(?:sst|ldb)$/.test(name) ? [name, name, name] : [])))
  const counts = { refused: 0, warned: 0, inPart: 0, whole: 0 }
  for (let seed = 1; seed <= copies; seed += 1) {
    const damaged = damageOne(files, names, new SeededRandom(seed))
    const client = await open(accessTo(damaged), ...paths).catch((thrown: unknown) => {
      // owner.json has no checksum, so another digit in it means another format or another cluster.
      if (!SandboxError.is(thrown) || !['FOLDER_UNKNOWN', 'WORKSPACE_VERSION', 'FOLDERS_DIFFER'].includes(thrown.code))
        throw thrown
    })
    const source = client && foldersOf(client)
    if (client === undefined || source === undefined) {
      counts.refused += 1
      continue
    }
    const listed = (await client.regions.list()).map(({ entry }) => entry.id)
    const mayLackAny = source.damage.some(({ loses }) => loses === 'writes') || source.tornFiles.length > 0
    // Without their records, a read does not find the regions.
    const found = await allRows(client).catch((thrown: unknown) => {
      if (!mayLackAny || !SandboxError.is(thrown) || thrown.code === 'INTERNAL') throw thrown
      return []
    })
    const isNamed = ([key = '']: readonly string[]) =>
      source.skippedRows.some(({ range }) => rangeContains(range, Buffer.from(key, 'hex')))
    if (!mayLackAny) {
      expect(listed, `seed ${seed}`).toHaveLength(ranges.length)
      expect(
        found.filter((row) => !isNamed(row)).join() === rows.filter((row) => !isNamed(row)).join(),
        `seed ${seed}`,
      ).toBe(true)
      // A row in a range that is named as missing must not be an older one.
      const values = new Map(rows)
      expect(
        found.filter(isNamed).filter(([key, value]) => values.get(key) !== value),
        `seed ${seed}`,
      ).toEqual([])
    }
    counts[mayLackAny ? 'warned' : source.skippedRows.length > 0 ? 'inPart' : 'whole'] += 1
    await source.verify()
    const line = new CommandLine()
    line.folderAccess = accessTo(damaged)
    const { stderr } = await line.run(
      'region',
      'show',
      String(listed[0] ?? 1),
      ...paths.flatMap((path) => ['--folder', path]),
    )
    expect(stderr, `seed ${seed}`).not.toContain('INTERNAL')
  }
  expect(Math.min(counts.warned, counts.inPart, counts.whole), JSON.stringify(counts)).toBeGreaterThan(copies / 50)
}
