import { copyBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { copyRange } from '#database/raw-engines/limits'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import { batchesOf } from '#database/raw-engines/operations/bulk-operations'
import type {
  OperationResult,
  ReadPoint,
  EngineOperation,
  OperationList,
} from '#database/raw-engines/operations/operation'
import type { RawEngine, RawReader, RawSnapshot } from '#database/raw-engines/raw-engine'
import { RawWriteBatch, type RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import type { EngineLauncher } from './engine-launcher'
import { poisonChange } from './poison'
import { scanDuringCompaction } from './scan-during-compaction'

/** Runs operations on an engine, across reopenings. */
export class EngineSession {
  readonly #launcher: EngineLauncher
  readonly #snapshots = new Map<number, RawSnapshot>()
  #engine: RawEngine
  /** The column families so far, or undefined if each opening has all. */
  #columnFamilies: readonly string[] | undefined

  private constructor(launcher: EngineLauncher, engine: RawEngine, columnFamilies: readonly string[] | undefined) {
    this.#launcher = launcher
    this.#engine = engine
    this.#columnFamilies = columnFamilies
  }

  /** Opens the engine. With a list, it leaves out the column families that the list adds later. */
  static async start(launcher: EngineLauncher, list?: OperationList): Promise<EngineSession> {
    const columnFamilies = list && initialFamilies(list)
    return new EngineSession(launcher, await launcher.open(columnFamilies), columnFamilies)
  }

  get engine(): RawEngine {
    return this.#engine
  }

  /** Runs one operation, and returns the data that it has read, if any. */
  async run(operation: EngineOperation): Promise<OperationResult> {
    const engine = this.#engine
    switch (operation.kind) {
      case 'write':
        await this.#write(operation.changes, operation.sync)
        return undefined
      case 'put-many':
      case 'delete-many':
        for (const changes of batchesOf(operation)) await this.#write(changes, operation.sync ?? false)
        return undefined
      case 'get': {
        const { columnFamily, keys, at } = operation
        const [firstKey, ...otherKeys] = keys
        if (firstKey === undefined) return []
        const reader = this.#readerAt(at)
        // A single key uses `get`, as most callers do. Several keys use one `getMany`.
        return otherKeys.length === 0
          ? [await reader.get(firstKey, { columnFamily })]
          : reader.getMany(keys, { columnFamily })
      }
      case 'scan': {
        const { at, columnFamily, range, reverse, limit } = operation
        if (operation.compacting)
          return scanDuringCompaction(engine, this.#readerAt(at), { columnFamily, range, reverse, limit })
        const entries = []
        for await (const entry of this.#readerAt(at).iterate({ columnFamily, range, reverse, limit }))
          entries.push(entry)
        return entries
      }
      case 'snapshot':
        this.#snapshots.set(operation.snapshot, engine.snapshot())
        return undefined
      case 'release':
        await this.#snapshots.get(operation.snapshot)?.close()
        this.#snapshots.delete(operation.snapshot)
        return undefined
      case 'flush':
        await engine.flush()
        return undefined
      case 'compact':
        await engine.compact()
        return undefined
      case 'reopen':
        await this.close()
        await this.open(operation.adding)
        return undefined
      case 'kill':
        this.#snapshots.clear()
        if (this.#launcher.kill !== undefined) this.#launcher.kill()
        else if (engine instanceof ModuleRawEngine) await engine.kill()
        else await this.close({ flush: false })
        await this.open()
        return undefined
    }
  }

  /** Opens the engine again after {@link close}, optionally with one more column family. */
  async open(addedFamily?: string): Promise<void> {
    // The new name comes first, to expose an engine that identifies column families by their position.
    if (addedFamily !== undefined) this.#columnFamilies &&= [addedFamily, ...this.#columnFamilies]
    this.#engine = await this.#launcher.open(this.#columnFamilies)
  }

  async close(options: { readonly flush?: boolean } = {}): Promise<void> {
    this.#snapshots.clear()
    await this.#engine.close(options)
  }

  async #write(changes: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    const batch = copyToBatch(changes)
    const { syncWrites } = this.#engine.supports
    await this.#engine.write(batch, { sync: sync && syncWrites })
    // Callers may reuse their buffers, so overwrite them to expose an engine that keeps them without copying.
    for (const change of batch.operations) poisonChange(change)
    // Without synchronous writes, only a flush makes a write durable.
    if (sync && !syncWrites) await this.#engine.flush()
  }

  #readerAt(readPoint: ReadPoint): RawReader {
    if (readPoint === 'now') return this.#engine
    const snapshot = this.#snapshots.get(readPoint)
    if (snapshot !== undefined) return snapshot
    throw new SandboxError('INVALID_ARGUMENT', text('engines.noSnapshot', { number: readPoint }))
  }
}

/** Returns the column families of the first opening: all but those that a `reopen` adds before their first use. */
function initialFamilies({ columnFamilies, operations }: OperationList): readonly string[] {
  const addedLater = new Set<string | undefined>()
  for (const operation of operations.toReversed()) {
    if (operation.kind === 'reopen') addedLater.add(operation.adding)
    else if ('columnFamily' in operation) addedLater.delete(operation.columnFamily)
    else if (operation.kind === 'write') for (const change of operation.changes) addedLater.delete(change.columnFamily)
  }
  return columnFamilies.filter((name) => !addedLater.has(name))
}

/** Returns a batch with copies of all keys and values, so that an engine cannot change the originals. */
function copyToBatch(changes: readonly RawWriteOperation[]): RawWriteBatch {
  const batch = new RawWriteBatch()
  for (const { columnFamily, ...change } of changes) {
    if (change.kind === 'put') batch.put(copyBytes(change.key), copyBytes(change.value), columnFamily)
    else if (change.kind === 'delete') batch.delete(copyBytes(change.key), columnFamily)
    else batch.deleteRange(copyRange(change.range), columnFamily)
  }
  return batch
}
