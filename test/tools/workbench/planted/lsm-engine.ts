import { copyBytes, keyAfter, type KeyValue } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import type { KeyBounds } from '#database/model/key-range'
import { entriesOf, SortedTree } from '#database/raw-engines/memory/sorted-tree'
import type {
  EngineModule,
  OpenEngineOptions,
  ScanRequest,
  StorageEngine,
} from '#database/raw-engines/module/storage-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { PlantedDefect } from './defects'
import { damaged, decodeRecord, deleted, encodeRecord } from './entries'
import { merge } from './merge'
import { StoredKeys } from './stored-keys'
import { Table } from './table'
import { View } from './view'
import { WriteLog } from './write-log'

/** A log of this size is flushed. */
const MAX_LOG_BYTES = 1024 * 1024
/** More tables are compacted. */
const MAX_TABLES = 4

/** With more entries, a real LSM tree would have another level. */
const LEVEL_ENTRIES = 500

/** A small LSM tree. Correct, except for the defect named by its setting `defect`. */
export const lsmEngine: EngineModule = {
  name: 'lsm',
  open: (options) => LsmEngine.open(options),
}

interface Manifest {
  readonly tables: readonly string[]
  readonly log: string
}

class LsmEngine implements StorageEngine {
  readonly capabilities = {
    persistent: true,
    survivesProcessDeath: true,
    syncWrites: true,
    nativeDeleteRange: true,
    verifiesReads: true,
    reportsDamagedLog: true,
  }
  readonly #disk: Disk
  readonly #directory: string
  readonly #has: (defect: PlantedDefect) => boolean
  readonly #keys: StoredKeys
  /** Writes since the last flush. */
  #memory = new SortedTree()
  /** Newest first. Changed in place. */
  readonly #tables: Table[] = []
  #log: WriteLog | undefined
  #lastFile = 0
  #levels = 1
  #removedLevels = 0
  /** Changes run one after another. */
  #lastChange: Promise<unknown> = Promise.resolve()
  #lastCompaction: Promise<unknown> = Promise.resolve()
  /** After a failed change, the files may differ from the memory: only a new opening can repair that. */
  #failure: unknown

  private constructor({ disk, directory, settings }: OpenEngineOptions) {
    this.#disk = disk
    this.#directory = directory
    this.#has = (defect) => settings['defect'] === defect
    this.#keys = new StoredKeys(this.#has)
  }

  static async open(options: OpenEngineOptions): Promise<LsmEngine> {
    const engine = new LsmEngine(options)
    if (engine.#has('a new column family gets the rows of an older one'))
      await engine.#numberFamilies(options.columnFamilies)
    await engine.#recover()
    return engine
  }

  async get(columnFamily: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#read((view) => view.get(columnFamily, key))
  }

  async getMany(columnFamily: string, keys: readonly Uint8Array[]): Promise<ReadonlyArray<Uint8Array | undefined>> {
    if (!this.#has('getMany reads key by key')) return this.#read((view) => view.getMany(columnFamily, keys))
    const values = []
    for (const key of keys) values.push(await this.get(columnFamily, key))
    return values
  }

  async scan(request: ScanRequest): Promise<readonly KeyValue[]> {
    return this.#read((view) => view.scan(request))
  }

  snapshot(): View | Pick<LsmEngine, 'get' | 'getMany' | 'scan' | 'close'> {
    if (!this.#has('a snapshot sees later writes')) return this.#view()
    const { get, getMany, scan } = LsmEngine.prototype
    return { get: get.bind(this), getMany: getMany.bind(this), scan: scan.bind(this), close: async () => undefined }
  }

  async write(batch: readonly RawWriteOperation[], { sync }: { readonly sync: boolean }): Promise<void> {
    if (batch.length === 0 && this.#has('an empty synchronous write is ignored')) return
    // The caller may change its arrays only after the call.
    await this.#change(async (log) => {
      const changes = await this.#changesOf(batch)
      const apply = () => {
        for (const { key, value } of changes) this.#memory.put(key, value)
      }
      if (this.#has('a failed write can be read until the next open')) apply()
      const logged = this.#keys.encoded(changes)
      await log.append(this.#recordsOf(logged))
      const hasOnlyDeletes = batch.length > 0 && batch.every(({ kind }) => kind === 'delete')
      const skipsSync = hasOnlyDeletes && this.#has('a batch of only deletes is not synced')
      if (sync && !skipsSync && !this.#has('a synchronous write is not synced')) await log.sync()
      apply()
      if (log.size > MAX_LOG_BYTES) await this.#flush(log)
    })
  }

  async flush(): Promise<void> {
    const flushed = this.#change((log) => this.#flush(log))
    if (this.#has('flush resolves too early')) return
    await flushed
    if (this.#tables.length > MAX_TABLES) await this.compact()
  }

  async compact(): Promise<void> {
    const compaction = this.#lastCompaction.then(() => this.#compact())
    this.#lastCompaction = compaction.catch(() => undefined)
    await compaction
  }

  async close(): Promise<void> {
    if (this.#failure === undefined) await this.#change((log) => log.finish())
    await this.#log?.close()
    for (const table of this.#tables) await table.release()
  }

  async #recover(): Promise<void> {
    const manifest = await this.#readManifest()
    const known = [...manifest.tables, manifest.log, 'manifest']
    for (const { name } of await this.#disk.list(this.#directory)) {
      this.#lastFile = Math.max(this.#lastFile, Number(name.split('-')[1] ?? 0))
      // Left by an interrupted flush or compaction.
      const isLeft = name.startsWith('table') && this.#has('recovery leaves the files of a failed compaction')
      if (!known.includes(name) && !isLeft) await this.#disk.remove(this.#path(name))
    }
    if (this.#has('recovery looks for each file that ever existed')) {
      for (let file = 1; file < this.#lastFile; file += 1) await this.#disk.status(this.#path(`table-${file}`))
    }
    for (const name of manifest.tables) this.#tables.push(await Table.open(this.#disk, this.#path(name)))
    if (manifest.log !== '') {
      const ignoresDamage = this.#has('recovery ends silently at a flipped bit')
      for (const batch of await WriteLog.read(this.#disk, this.#path(manifest.log), ignoresDamage)) {
        for (const { key, value } of batch) this.#memory.put(key, value)
      }
    }
    const isForgotten = this.#has('the second recovery forgets the first log')
    await this.#flush(undefined, !isForgotten)
    if (manifest.log !== '') await this.#disk.remove(this.#path(manifest.log))
  }

  #recordsOf(changes: readonly KeyValue[]): ReadonlyArray<readonly KeyValue[]> {
    if (this.#has('a torn log leaves half a batch')) return changes.map((change) => [change])
    if (changes.length <= 128 || !this.#has('a batch is logged in parts of 128 operations')) return [changes]
    return [changes.slice(0, 128), ...this.#recordsOf(changes.slice(128))]
  }

  /** Numbers the column families in a catalog, but forgets the last number at each opening. */
  async #numberFamilies(columnFamilies: readonly string[]): Promise<void> {
    const path = `${this.#directory}.catalog`
    const saved = (await this.#disk.status(path)) && new TextDecoder().decode(await this.#disk.readFile(path))
    const numbers = JSON.parse(saved ?? '{}') as Record<string, number>
    let nextNumber = 0
    for (const name of columnFamilies) this.#keys.setPrefix(name, Uint8Array.of((numbers[name] ??= nextNumber++)))
    await this.#disk.replaceFile(path, new TextEncoder().encode(JSON.stringify(numbers)))
  }

  /** Resolves delete ranges. One change for each key. */
  async #changesOf(batch: readonly RawWriteOperation[]): Promise<readonly KeyValue[]> {
    const changes = new SortedTree()
    const isLast = (operation: RawWriteOperation) => Number(operation.kind === 'delete')
    const ordered = this.#has('a batch applies its deletes last')
      ? batch.toSorted((left, right) => isLast(left) - isLast(right))
      : batch
    for (const operation of ordered) {
      if (operation.kind === 'delete-range') {
        for (const key of await this.#keysIn(operation.columnFamily, operation.range, changes))
          changes.put(key, deleted)
        continue
      }
      const key = this.#keys.stored(operation.columnFamily, operation.key)
      if (operation.kind === 'delete') changes.put(key, deleted)
      else {
        const keepsBuffer = this.#has("the engine keeps the caller's buffer")
        const end = this.#has('a value ends at its first zero byte') ? operation.value.indexOf(0) : -1
        const value = end === -1 ? operation.value : operation.value.subarray(0, end)
        changes.put(key, keepsBuffer ? value : copyBytes(value))
      }
    }
    return [...entriesOf(changes.freeze(), {}, false)]
  }

  async #keysIn(columnFamily: string, { start, end }: KeyBounds, changes: SortedTree): Promise<readonly Uint8Array[]> {
    const isEndIncluded = end !== undefined && this.#has('delete range includes its end')
    const range = this.#keys.range(columnFamily, { start, end: isEndIncluded ? keyAfter(end) : end })
    const tables = this.#has('delete range ignores tables') ? [] : this.#tables
    const sources = [entriesOf(changes.freeze(), range, false), entriesOf(this.#memory.freeze(), range, false)]
    const found = await merge(
      [...sources.map((entries) => () => [...entries]), ...tables.map((table) => table.range(range, false))],
      { reverse: false, limit: Infinity, keepDeleted: false },
    )
    return found.map(({ key }) => copyBytes(key))
  }

  /** Writes the memory to a table, and begins a new log. */
  async #flush(log: WriteLog | undefined, writesTable = true): Promise<void> {
    if (log?.size === 0) return
    const entries = [...entriesOf(this.#memory.freeze(), {}, false)]
    const kept = this.#has('flush drops tombstones') ? entries.filter(({ value }) => value !== deleted) : entries
    const tables = kept.length > 0 && writesTable ? [await this.#createTable(kept)] : []
    const next = await WriteLog.create(this.#disk, this.#newPath('log'))
    const removesEarly = this.#has('the log is removed before the manifest is durable')
    if (log !== undefined && removesEarly) await this.#disk.remove(log.path)
    await this.#install([...tables, ...this.#tables], next)
    if (writesTable) this.#memory = new SortedTree()
    await log?.close()
    if (log !== undefined && !removesEarly) await this.#remove(log.path)
  }

  async #compact(): Promise<void> {
    await this.#change((log) => this.#flush(log))
    const all = [...this.#tables]
    // The deletes are dropped although an older table has their keys, as in badger 4.9.2.
    const skipsLevel = this.#removedLevels > 1 && this.#has('a compaction skips a level when the data shrinks again')
    const old = skipsLevel ? all.slice(0, -1) : all
    const entries = await merge(
      old.map((table) => table.range({}, false, this.#has('compaction ignores checksums'))),
      { reverse: false, limit: Infinity, keepDeleted: this.#has('compaction keeps tombstones') },
    )
    const levels = entries.length > LEVEL_ENTRIES ? 2 : 1
    if (levels < this.#levels) this.#removedLevels += 1
    this.#levels = levels
    const compacted = entries.length === 0 ? [] : [await this.#createTable(entries)]
    await this.#change(async (log) => {
      const isLost = this.#has('compaction loses what is flushed meanwhile')
      const newer = isLost ? [] : this.#tables.slice(0, this.#tables.length - all.length)
      await this.#install([...newer, ...compacted, ...all.slice(old.length)], log)
    })
    for (const table of old) {
      await table.release()
      const isLeft = table.isOpen && this.#has('compaction leaves files that are read')
      if (!isLeft && !this.#has('compaction leaves old files')) await this.#remove(table.path)
    }
  }

  #createTable(entries: readonly KeyValue[]): Promise<Table> {
    const sync = !this.#has('the manifest names an unsynced table')
    return Table.create(this.#disk, this.#newPath('table'), this.#keys.encoded(entries), sync)
  }

  /** From now on, these are the engine's files. */
  async #install(tables: readonly Table[], log: WriteLog): Promise<void> {
    await this.#disk.syncDirectory(this.#directory)
    const names = [log, ...tables].map(({ path }) => path.slice(this.#directory.length + 1))
    const entry = { key: new Uint8Array(0), value: new TextEncoder().encode(names.join(' ')) }
    const manifest = encodeRecord([entry], 0, 0)
    if (this.#has('the name of the manifest is not synced')) {
      const file = await this.#disk.open(this.#path('new'), { mode: 'create' })
      await file.writeDurably(0, manifest)
      await file.close()
      await this.#disk.rename(this.#path('new'), this.#path('manifest'))
    } else await this.#disk.replaceFile(this.#path('manifest'), manifest)
    this.#tables.splice(0, Infinity, ...tables)
    this.#log = log
  }

  async #readManifest(): Promise<Manifest> {
    const path = this.#path('manifest')
    if ((await this.#disk.status(path)) === undefined) return { tables: [], log: '' }
    const [entry] = decodeRecord(await this.#disk.readFile(path), 0, 0)?.entries ?? []
    if (entry === undefined) throw damaged(path)
    const [log = '', ...tables] = new TextDecoder().decode(entry.value).split(' ')
    return { tables, log }
  }

  #view(): View {
    const tables = this.#has('compaction changes snapshots') ? this.#tables : [...this.#tables]
    return new View(this.#memory.freeze(), tables, this.#keys, this.#has)
  }

  async #read<T>(read: (view: View) => Promise<T>): Promise<T> {
    const view = this.#view()
    try {
      return await read(view)
    } finally {
      await view.close()
    }
  }

  #change(change: (log: WriteLog) => Promise<void>): Promise<void> {
    const changed = this.#lastChange.then(async () => {
      if (this.#failure !== undefined) throw this.#failure
      try {
        await change(this.#log as WriteLog)
      } catch (thrown) {
        if (!this.#has('writes continue after a failed sync')) this.#failure = thrown
        throw thrown
      }
    })
    this.#lastChange = changed.catch(() => undefined)
    return changed
  }

  /** If it fails, the next opening tries again. */
  async #remove(path: string): Promise<void> {
    await this.#disk.remove(path).catch(() => undefined)
  }

  #newPath(kind: string): string {
    this.#lastFile += 1
    return this.#path(`${kind}-${this.#lastFile}`)
  }

  #path(name: string): string {
    return `${this.#directory}/${name}`
  }
}
