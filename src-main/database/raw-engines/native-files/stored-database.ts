// Reads the files of a RocksDB or LevelDB database without either library; docs/contributing/decisions.md says why.
// CURRENT names the MANIFEST, which lists the table files. The newest writes are only in the write-ahead logs.
//
// Damage in a table has a range of keys. Reads of that range fail, and all others work. Damage in a log or in the
// MANIFEST has none: all that can be read is used, and any key may be wrong.

import { LRUCache } from 'lru-cache'
import { keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { getOrInsert, maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import {
  intersectRanges,
  MAX_KEY_LENGTH,
  rangesOverlap,
  type KeyBounds,
  type KeyRange,
} from '#database/model/key-range'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { salvageLogFile } from './log-file'
import { decodeWriteBatch, LoggedWrites } from './logged-writes'
import { Manifest, type ListedTable } from './manifest'
import { mergeRuns, runOfDeletions, type MergeOptions, type Run } from './merge-runs'
import { parseSyncedFiles, SYNCED_FILE_NAME } from './native-log-checker'
import { EntryType, TableFile, UnreadableBytes, type DataBlock, type TableEntry } from './table-file'

/** The most blocks of the indexes that stay in memory. One takes about 500 bytes. */
const CACHED_INDEX_BLOCKS = 40_000
/** The number of indexes that stay in memory whatever their size, or each page of a scan would read them again. */
const MIN_CACHED_INDEXES = 8
/** The number of tables whose last read stays in memory. The next page of a scan begins in the same blocks. */
const ACTIVE_TABLES = 24
/** The fewest bytes that a read takes from a table. A block can have only 4 KiB. */
const READ_AHEAD_BYTES = 256 * 1024
const MAX_OPTIONS_BYTES = 1024 * 1024
const allKeys: KeyRange = { start: noBytes, end: new Uint8Array(2 * MAX_KEY_LENGTH).fill(0xff) }
const pointTypes: ReadonlySet<number> = new Set([EntryType.value, EntryType.deletion, EntryType.singleDeletion])

/** The files of one directory, which do not change. */
export interface StoredFiles {
  /** The directory, as messages name it. */
  readonly path: string
  /** The size of each file in bytes, by its name. */
  readonly sizes: ReadonlyMap<string, number>
  /** Reads `length` bytes of a file, or up to its end. It throws SandboxError ENGINE_CORRUPTION for bad sectors. */
  read(name: string, position: number, length: number): Promise<Uint8Array>
}

/** Bytes of a database that cannot be read. */
export interface FileDamage {
  /** A sentence that names the file and the offset. */
  readonly reason: Text
  readonly path: string
  /**
   * `keys`: the keys in `lost` cannot be read. `writes`: writes of unknown keys are lost. `torn`: the last write is
   * incomplete, as after a crash. `unused`: no key is affected, but the node may fail to open the file.
   */
  readonly kind: 'keys' | 'writes' | 'torn' | 'unused'
  readonly lost?: { readonly family: string; readonly range: KeyRange }
}

/** The damage that has made a read fail, by its error. */
const damageByError = new WeakMap<object, FileDamage>()

/** Returns the damage in a table that an error of {@link StoredDatabase.scan} reports. */
export const damageOf = (thrown: unknown): FileDamage | undefined => damageByError.get(Object(thrown) as object)

function errorOf(damage: FileDamage): SandboxError {
  const error = new SandboxError('ENGINE_CORRUPTION', damage.reason, { details: { path: damage.path } })
  damageByError.set(error, damage)
  return error
}

type Table = ListedTable & { readonly name: string }

interface OpenTable {
  readonly file: TableFile
  /** The blocks and the range deletions of the file. */
  readonly runs: readonly Run[]
}

/** A database on disk, which is only read. Its methods throw the errors of {@link StoredFiles.read}. */
export class StoredDatabase {
  /** The damage in the MANIFEST and in the logs. {@link verify} finds that in the tables. */
  readonly logDamage: FileDamage[] = []
  readonly #files: StoredFiles
  readonly #manifest = new Manifest()
  readonly #tables: Table[] = []
  readonly #addedDamage: Array<Required<FileDamage>> = []
  /** The writes that are only in the logs, by the id of their column family. */
  readonly #loggedWrites = new Map<number, LoggedWrites>()
  readonly #openTables = new LRUCache<Table, OpenTable>({
    maxSize: CACHED_INDEX_BLOCKS,
    sizeCalculation: ({ file: { blocks, rangeDeletions } }) =>
      Math.min(10 + blocks.length + rangeDeletions.length, CACHED_INDEX_BLOCKS / MIN_CACHED_INDEXES),
  })
  readonly #lastBytes = new LRUCache<Table, { start: number; bytes: Uint8Array }>({ max: ACTIVE_TABLES })
  readonly #lastBlocks = new LRUCache<Table, { start: number; entries: readonly TableEntry[] }>({ max: ACTIVE_TABLES })

  private constructor(files: StoredFiles) {
    this.#files = files
  }

  /** Whether a directory has files of such a database. */
  static isIn({ sizes }: Pick<StoredFiles, 'sizes'>): boolean {
    return [...sizes.keys()].some((name) => /^(?:MANIFEST-\d+|\d+\.(?:sst|ldb))$/.test(name))
  }

  /** Reads the MANIFEST and the write-ahead logs, but no table unless the MANIFEST is damaged. */
  static async open(files: StoredFiles): Promise<StoredDatabase> {
    const database = new StoredDatabase(files)
    const manifestName = await database.#readManifest()
    await database.#compareWithSyncedFiles(manifestName)
    await database.#findTables(manifestName, await database.#readLogs(manifestName))
    return database
  }

  /** The names of the column families. LevelDB has only `default`. */
  get families(): readonly string[] {
    return [...this.#manifest.familyIds.keys()]
  }

  /**
   * Returns the pairs in a range, in pages that are not empty. A family that does not exist has none. Never change the
   * pairs, which are views of blocks that later reads can share.
   * @throws SandboxError ENGINE_CORRUPTION after all pairs before a damaged block; see {@link damageOf}
   */
  scan(family: string, { start, end }: KeyBounds, options: MergeOptions = {}): AsyncGenerator<readonly KeyValue[]> {
    const familyId = this.#manifest.familyIds.get(family) ?? NaN
    const range = { start: start ?? allKeys.start, end: end ?? allKeys.end }
    const logged = this.#loggedWrites.get(familyId)?.runs ?? []
    const tables = this.#tables
      .filter((table) => table.familyId === familyId && rangesOverlap(table.range, range))
      .map((table) => [{ range: table.range, read: () => this.#open(table) }])
    const lost = this.#addedDamage
      .filter((damage) => damage.lost.family === family)
      .map((damage) => [{ range: damage.lost.range, read: () => Promise.reject(errorOf(damage)) }])
    return mergeRuns([...logged, ...tables, ...lost], range, options)
  }

  /** Makes reads fail for keys that were lost earlier, although their files are intact now. */
  addDamage(damage: Required<FileDamage>): void {
    this.#addedDamage.push(damage)
  }

  /** Returns the value of a key. @throws as {@link scan} */
  async get(family: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    for await (const [pair] of this.scan(family, { start: key, end: keyAfter(key) })) return pair?.value
    return undefined
  }

  /** The size of all table files in bytes. */
  get tableBytes(): number {
    return this.#tables.reduce((sum, { size }) => sum + size, 0)
  }

  /**
   * Checks all blocks of all tables, and returns their damage.
   * @param onRead gets the number of bytes after each block, and can throw to stop the check
   */
  async verify(onRead: (bytes: number) => void): Promise<readonly FileDamage[]> {
    const found: FileDamage[] = []
    const note = (thrown: unknown): undefined => {
      const damage = damageOf(thrown)
      if (damage === undefined) throw thrown
      found.push(damage)
    }
    for (const table of this.#tables) {
      const { file } = (await this.#open(table).catch(note)) ?? {}
      if (file === undefined) continue
      for (const block of [...file.blocks, ...file.unusedBlocks]) {
        const range = 'range' in block ? (block as DataBlock).range : undefined
        await this.#reading(table, range, file.verify(block)).catch(note)
        onRead(block.end - block.start)
      }
    }
    return found
  }

  #runsOf(table: Table, file: TableFile): readonly Run[] {
    // RocksDB can store a whole deletion in each of the files that it touches.
    const deletions = file.rangeDeletions.flatMap(({ key, value, sequence }) => {
      const range = intersectRanges({ start: key, end: value }, table.range)
      return range === undefined ? [] : { ...range, sequence: file.isIngested ? table.maxSequence : sequence }
    })
    const blocks = file.blocks.map((block) => ({
      range: block.range,
      read: async () => ({ entries: await this.#readBlock(table, file, block) }),
    }))
    return [blocks, runOfDeletions(deletions)]
  }

  async #readBlock(table: Table, file: TableFile, block: DataBlock): Promise<readonly TableEntry[]> {
    const read = async () => {
      const entries = await file.readEntries(block)
      if (!entries.every(({ type }) => pointTypes.has(type))) throw new UnreadableBytes(block.start)
      return file.isIngested ? entries.map((entry) => ({ ...entry, sequence: table.maxSequence })) : entries
    }
    const last = this.#lastBlocks.get(table)
    if (last?.start === block.start) return last.entries
    const entries = await this.#reading(table, block.range, read())
    this.#lastBlocks.set(table, { start: block.start, entries })
    return entries
  }

  async #readBytes(table: Table, start: number, length: number): Promise<Uint8Array> {
    const last = this.#lastBytes.get(table)
    if (last !== undefined && start >= last.start && start + length <= last.start + last.bytes.length)
      return last.bytes.subarray(start - last.start, start - last.start + length)
    // A disk with bad sectors loses only the blocks in them.
    for (const wantedLength of [Math.max(length, READ_AHEAD_BYTES), length]) {
      try {
        const bytes = await this.#files.read(table.name, start, wantedLength)
        this.#lastBytes.set(table, { start, bytes })
        return bytes.subarray(0, length)
      } catch (thrown) {
        if (!SandboxError.is(thrown, 'ENGINE_CORRUPTION')) throw thrown
      }
    }
    throw new UnreadableBytes(start)
  }

  async #open(table: Table): Promise<OpenTable> {
    const cached = this.#openTables.get(table)
    if (cached !== undefined) return cached
    const { name, size, range } = table
    const read = (position: number, length: number) => this.#readBytes(table, position, length)
    const presentSize = this.#files.sizes.get(name) ?? 0
    const open = () =>
      presentSize < size ? Promise.reject(new UnreadableBytes(presentSize)) : TableFile.open({ size, read }, range)
    const file = await this.#reading(table, range, open())
    const opened = { file, runs: this.#runsOf(table, file) }
    this.#openTables.set(table, opened)
    return opened
  }

  /** Gives a failed read of a table the error that names the file and the lost keys. */
  async #reading<Result>(table: Table, range: KeyRange | undefined, read: Promise<Result>): Promise<Result> {
    try {
      return await read
    } catch (thrown) {
      if (!(thrown instanceof UnreadableBytes)) throw thrown
      const [family = ''] = [...this.#manifest.familyIds].find(([, id]) => id === table.familyId) ?? []
      const described = this.#describe(table.name, thrown.offset, range === undefined ? 'unused' : 'keys')
      throw errorOf(range === undefined ? described : { ...described, lost: { family, range } })
    }
  }

  #describe(name: string, offset: number, kind: FileDamage['kind']): FileDamage {
    const path = `${this.#files.path}/${name}`
    const size = this.#files.sizes.get(name)
    if (size === undefined) return { kind, path, reason: text('dataErrors.fileMissing', { path }) }
    const isShort = offset >= size || kind === 'torn'
    const place = { path, offset: Math.min(offset, size) }
    return { kind, path, reason: text(isShort ? 'dataErrors.fileShort' : 'dataErrors.fileDamaged', place) }
  }

  /** Records the first damage of each file. */
  #noteLogDamage(name: string, offset: number, kind: 'writes' | 'torn' | 'unused'): void {
    const damage = this.#describe(name, offset, kind)
    if (!this.logDamage.some(({ path, kind: known }) => path === damage.path && known === kind))
      this.logDamage.push(damage)
  }

  /** Returns the files whose names match, by the number in the name. */
  #numbered(pattern: RegExp): ReadonlyArray<{ readonly name: string; readonly number: number }> {
    return [...this.#files.sizes.keys()]
      .flatMap((name) => (pattern.test(name) ? { name, number: Number(pattern.exec(name)?.[1]) } : []))
      .sort((left, right) => left.number - right.number)
  }

  #readWhole(name: string): Promise<Uint8Array> {
    if (!this.#files.sizes.has(name)) return Promise.resolve(noBytes)
    return this.#files.read(name, 0, Infinity).catch((thrown: unknown) => {
      if (!SandboxError.is(thrown, 'ENGINE_CORRUPTION')) throw thrown
      this.#noteLogDamage(name, 0, 'writes')
      return noBytes
    })
  }

  /** Returns the name of the MANIFEST. */
  async #readManifest(): Promise<string> {
    let name = new TextDecoder().decode((await this.#readWhole('CURRENT')).subarray(0, 100)).trim()
    const manifests = this.#numbered(/^MANIFEST-(\d+)$/)
    if (!manifests.some((each) => each.name === name)) {
      // The newest MANIFEST may be one that was never finished.
      this.#noteLogDamage('CURRENT', 0, 'writes')
      name = manifests.at(-1)?.name ?? 'MANIFEST'
    }
    let editCount = 0
    for (const item of salvageLogFile(await this.#readWhole(name), 0)) {
      try {
        if (item.kind === 'write') this.#manifest.apply(item.payload)
        else this.#noteLogDamage(name, item.offset, item.kind === 'torn' ? 'torn' : 'writes')
        editCount += 1
      } catch {
        this.#noteLogDamage(name, item.offset, 'writes')
      }
    }
    if (editCount === 0) this.#noteLogDamage(name, 0, 'writes')
    if (this.#manifest.comparator !== new Manifest().comparator) this.#noteLogDamage(name, 0, 'writes')
    return name
  }

  /** A node of this program records how long its logs are at least. */
  async #compareWithSyncedFiles(manifestName: string): Promise<void> {
    const { minBytes } = parseSyncedFiles(await this.#readWhole(SYNCED_FILE_NAME))
    for (const [name, bytes] of Object.entries(minBytes ?? {})) {
      const isNeeded = name === manifestName || Number(/^(\d+)\.log$/.exec(name)?.[1]) >= this.#manifest.firstNeededLog
      if (isNeeded && (this.#files.sizes.get(name) ?? 0) < bytes) this.#noteLogDamage(name, Infinity, 'writes')
    }
  }

  /** Adds the column families whose edits are lost. RocksDB's file of options lists all in the order of their ids. */
  async #readFamiliesOfOptions(): Promise<void> {
    const { familyIds, firstLogs } = this.#manifest
    const options = await this.#readWhole(this.#numbered(/^OPTIONS-(\d+)$/).at(-1)?.name ?? '')
    const sections = new TextDecoder()
      .decode(options.subarray(0, MAX_OPTIONS_BYTES))
      .matchAll(/^\[CFOptions "(\w+)"\]/gm)
    for (const [id, [, name = '']] of [...sections].entries()) {
      if (!familyIds.has(name)) familyIds.set(name, id)
      if (!firstLogs.has(id)) firstLogs.set(id, 0)
    }
  }

  /** Takes the tables from the MANIFEST. If that has lost edits, it takes all that are there, as RocksDB's repair does. */
  async #findTables(manifestName: string, lacksFirstWrites: boolean): Promise<void> {
    const present = this.#numbered(/^(\d+)\.(?:sst|ldb)$/)
    const names = new Map(present.map(({ name, number }) => [number, name]))
    const { tables } = this.#manifest
    const kinds = this.logDamage.flatMap(({ path, kind }) => (path.endsWith('.log') ? [] : kind))
    // A crash also leaves tables that are not listed. But it removes no file that is.
    const hasLostItsEnd =
      present.some(({ number }) => !tables.has(number)) &&
      (kinds.includes('torn') || lacksFirstWrites || [...tables.keys()].some((number) => !names.has(number)))
    if (hasLostItsEnd) this.#noteLogDamage(manifestName, Infinity, 'writes')
    const isListComplete = !hasLostItsEnd && !kinds.includes('writes')
    if (!isListComplete) await this.#readFamiliesOfOptions()
    for (const table of this.#manifest.tables.values()) {
      const extension = table.maxSequence === 0 && !present.some(({ name }) => name.endsWith('.sst')) ? 'ldb' : 'sst'
      const name = names.get(table.number) ?? `${String(table.number).padStart(6, '0')}.${extension}`
      if (isListComplete || names.has(table.number)) this.#tables.push({ ...table, name })
      else this.#noteLogDamage(name, 0, 'writes')
    }
    for (const { name, number } of isListComplete ? [] : present) {
      if (this.#manifest.tables.has(number)) continue
      const table = {
        name,
        number,
        familyId: 0,
        size: this.#files.sizes.get(name) ?? 0,
        range: allKeys,
        maxSequence: 0,
      }
      const opened = await this.#open(table).catch((thrown: unknown) => {
        if (damageOf(thrown) === undefined) throw thrown
        this.#noteLogDamage(name, 0, 'writes')
      })
      if (opened === undefined) continue
      const { family } = opened.file
      this.#manifest.familyIds.set(family.name, family.id)
      this.#tables.push({ ...table, familyId: family.id })
    }
  }

  /** Returns whether writes are missing between those that the MANIFEST knows of and the first one in a log. */
  async #readLogs(manifestName: string): Promise<boolean> {
    const { firstLogs, firstNeededLog, lastSequence, sequenceBeforeLogs, tableSequences } = this.#manifest
    const logs = this.#numbered(/^(\d+)\.log$/).filter(({ number }) => number >= firstNeededLog)
    // A recovery records a number that no log has. The log that it opens comes just before its new MANIFEST.
    const isOfRealLog = firstNeededLog >= Number(manifestName.slice('MANIFEST-'.length)) - 1
    let lacksFirstWrites = isOfRealLog && logs[0]?.number !== firstNeededLog
    if (lacksFirstWrites) this.#noteLogDamage(`${String(firstNeededLog).padStart(6, '0')}.log`, 0, 'writes')
    else if (maxOf(logs.map(({ number }) => number)) < maxOf(firstLogs.values()))
      this.#noteLogDamage('*.log', 0, 'writes')
    let nextSequence = sequenceBeforeLogs + 1
    let previous: string | undefined
    // Only the sequence numbers show that an earlier log has lost its end, or is missing.
    const expectNoGapBefore = (sequence: number, name?: string, offset = Infinity) => {
      while (nextSequence < sequence && tableSequences.has(nextSequence)) nextSequence += 1
      if (nextSequence >= sequence) return
      lacksFirstWrites ||= previous === undefined
      if (!this.logDamage.some(({ kind }) => kind === 'writes'))
        this.#noteLogDamage(previous ?? '*.log', previous === name ? offset : Infinity, 'writes')
    }
    for (const { name, number } of logs) {
      for (const item of salvageLogFile(await this.#readWhole(name), number)) {
        const batch = item.kind === 'write' ? decodeWriteBatch(item.payload) : undefined
        if (batch === undefined) {
          this.#noteLogDamage(name, item.offset, item.kind === 'torn' ? 'torn' : 'writes')
          previous = name
          continue
        }
        expectNoGapBefore(batch.sequence, name, item.offset)
        nextSequence = batch.sequence + batch.writes.length
        previous = name
        for (const write of batch.writes) {
          if (number < (firstLogs.get(write.familyId) ?? 0)) continue
          getOrInsert(this.#loggedWrites, write.familyId, () => new LoggedWrites()).add(write)
        }
      }
    }
    expectNoGapBefore(lastSequence + 1)
    return lacksFirstWrites
  }
}
