import { copyBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { familiesToOpen } from '#database/raw-engines/column-family'
import type { CursorRequest, RawCursor } from '#database/raw-engines/core/raw-driver'
import { copyRange } from '#database/raw-engines/limits'
import { MemoryDriver, type MemorySnapshot } from '#database/raw-engines/memory/memory-driver'
import { SortedTree } from '#database/raw-engines/memory/sorted-tree'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'

/** One batch that an Engine has written. Its times count the events of the test. */
export interface JournalEntry {
  readonly operations: readonly RawWriteOperation[]
  readonly writtenAt: number
  /** The time from which the batch survives a power loss, or Infinity. */
  syncedAt: number
}

/** The test's control over the raw engine. */
export interface JournalHooks {
  /** Returns the next logical time. */
  tick(): number
  /** Lets other requests continue for a while. */
  delay(): Promise<void>
  /** Inspects a batch, and returns whether the disk has room for it. */
  accepts(operations: readonly RawWriteOperation[]): boolean
}

/**
 * The raw engine below a tested Engine. It keeps its rows in memory, and a journal of its batches: after a power loss,
 * a correct raw engine has a prefix of them that includes the synced ones.
 */
export class JournalDriver extends MemoryDriver {
  readonly journal: JournalEntry[]
  /** The snapshots and iterators that are open, each with the stack of the call that has opened it. */
  readonly openHandles = new Map<object, { readonly kind: 'snapshot' | 'iterator'; readonly stack: Error }>()
  readonly #hooks: JournalHooks
  #syncedCount: number

  /** Creates a driver with the rows of an earlier one's batches. */
  constructor(survivors: readonly JournalEntry[], hooks: JournalHooks) {
    const families = familiesToOpen(['meta', 'data', 'lock', 'write'])
    super(new Map(families.map((name) => [name, new SortedTree()])), undefined)
    this.#hooks = hooks
    this.journal = survivors.map((entry) => ({ ...entry, syncedAt: 0 }))
    this.#syncedCount = survivors.length
    // MemoryDriver writes synchronously.
    for (const { operations } of survivors) void super.write(operations)
  }

  override get(columnFamily: string, key: Uint8Array, at: MemorySnapshot | undefined) {
    return this.#delayed(() => super.get(columnFamily, key, at))
  }

  override getMany(columnFamily: string, keys: readonly Uint8Array[], at: MemorySnapshot | undefined) {
    return this.#delayed(() => super.getMany(columnFamily, keys, at))
  }

  override openCursor(request: CursorRequest<MemorySnapshot>): RawCursor {
    const cursor = super.openCursor(request)
    this.openHandles.set(cursor, { kind: 'iterator', stack: new Error() })
    return {
      readPage: () => this.#delayed(() => cursor.readPage()),
      seek: (key) => cursor.seek(key),
      close: () => {
        this.openHandles.delete(cursor)
        return cursor.close()
      },
    }
  }

  override createSnapshot(): MemorySnapshot {
    const snapshot = super.createSnapshot()
    this.openHandles.set(snapshot, { kind: 'snapshot', stack: new Error() })
    return snapshot
  }

  override async releaseSnapshot(snapshot: MemorySnapshot): Promise<void> {
    this.openHandles.delete(snapshot)
  }

  override write(operations: readonly RawWriteOperation[], sync = false): Promise<void> {
    return this.#delayed(() => {
      if (!this.#hooks.accepts(operations)) throw new SandboxError('DISK_FULL', text('upperTests.diskFull'))
      // The engine may use its batch and its buffers again.
      this.journal.push({
        operations: operations.map(copyOperation),
        writtenAt: this.#hooks.tick(),
        syncedAt: Infinity,
      })
      if (sync) this.#markSynced(this.journal.length)
      return super.write(operations)
    })
  }

  override flush(): Promise<void> {
    const count = this.journal.length
    return this.#delayed(async () => this.#markSynced(count))
  }

  #markSynced(count: number): void {
    const now = this.#hooks.tick()
    for (const entry of this.journal.slice(this.#syncedCount, count)) entry.syncedAt = now
    this.#syncedCount = Math.max(this.#syncedCount, count)
  }

  /** Runs a call at some moment between its beginning and its answer, as the threads of a real raw engine do. */
  async #delayed<Result>(call: () => Promise<Result>): Promise<Result> {
    await this.#hooks.delay()
    const result = await call()
    await this.#hooks.delay()
    return result
  }
}

function copyOperation(operation: RawWriteOperation): RawWriteOperation {
  if (operation.kind === 'delete-range') return { ...operation, range: copyRange(operation.range) }
  const key = copyBytes(operation.key)
  return operation.kind === 'put' ? { ...operation, key, value: copyBytes(operation.value) } : { ...operation, key }
}
