import type { KeyValue } from '#base/bytes/bytes'
import { pushAll } from '#base/collections'
import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyBounds, KeyRange } from '#database/model/key-range'
import type { EngineJob, ReadPath } from '#database/model/raw-engine-work'
import { text } from '#locales/database/text'
import { CallReporter } from '../calls/call-reporter'
import { systemColumnFamily, visibleFamilies } from '../column-family'
import { checkKey, checkRange, checkValue, copyRange, rawEngineLimits, type RawEngineLimits } from '../limits'
import type { EngineOperation } from '../operations/operation'
import { encodeRangeStream, type RangeStreamHeader } from '../range-stream/format'
import { RangeIngester } from '../range-stream/range-ingester'
import type { RangeSelection, RangeSource, IncompleteIngest, IngestOptions, IngestResult } from '../range-transfer'
import type {
  CloseOptions,
  RawEngine,
  RawEngineSupport,
  RawIterator,
  RawSnapshot,
  ReadOptions,
  WriteOptions,
} from '../raw-engine'
import type { KeyPosition, RawEngineProperties, RocksInspection } from '../raw-engine-properties'
import type { RawWriteBatch, RawWriteOperation } from '../raw-write-batch'
import { ManagedReader, ManagedSnapshot } from './managed-reader'
import type { RawDriver } from './raw-driver'

/** The name that recordings use for the system column family, to which a replay may not write. */
const INGEST_NOTES_FAMILY = 'ingest-notes'

/**
 * Turns a driver into a raw engine. It adds what all engines share: input checks, refusing calls after close, waiting
 * for calls in flight, reporting calls, export and ingest.
 */
export class ManagedRawEngine<TSnapshot> extends ManagedReader<TSnapshot> implements RawEngine {
  readonly name: string
  readonly supports: RawEngineSupport
  readonly columnFamilies: readonly string[]
  readonly #errorEmitter = new Emitter<SandboxError>()
  readonly onError = this.#errorEmitter.event
  readonly #ingester: RangeIngester
  #watchWrite = (write: Promise<void>) => write
  #lastSnapshotId = 0
  #closePromise: Promise<void> | undefined

  /** Wraps a driver. Ranges larger than `atomicBytes` (default `atomicIngestBytes`) are ingested in steps. */
  constructor(name: string, supports: RawEngineSupport, driver: RawDriver<TSnapshot>, atomicBytes?: number) {
    super(driver, supports.limits, new CallReporter())
    this.name = name
    this.supports = supports
    this.columnFamilies = visibleFamilies(driver.columnFamilies)
    this.#ingester = new RangeIngester({
      limits: supports.limits,
      atomicBytes,
      checkFamily: (family) => this.checkFamily(family),
      write: (operations) => this.#writeForIngest(operations),
      readAll: (family, range) => this.callDriver(() => readAll(driver, family, range)),
    })
  }

  attach(clock: Pick<Clock, 'monotonicMs'>, watchWrite: (write: Promise<void>) => Promise<void>): void {
    this.calls.clock = clock
    this.#watchWrite = watchWrite
  }

  snapshot(): RawSnapshot {
    this.assertUsable()
    this.#lastSnapshotId += 1
    return new ManagedSnapshot(this, this.driver, this.limits, this.#lastSnapshotId)
  }

  async write(batch: RawWriteBatch, options: WriteOptions = {}): Promise<void> {
    const { operations } = batch
    const { sync = false } = options
    this.#checkWrite(operations, sync)
    if (operations.length === 0) return sync ? this.sync() : undefined
    const write = () => this.callDriver(() => this.driver.write(operations, sync))
    const writing = this.calls.shouldReport(options)
      ? this.calls.runAndReport({ kind: 'write', changes: [...operations], sync }, write, undefined, options)
      : write()
    // An engine that deletes a range key by key may take any time.
    const mayTakeLong = batch.deletesRanges && !this.supports.nativeDeleteRange
    await (mayTakeLong ? writing : this.#watchWrite(writing))
  }

  sync(): Promise<void> {
    const sync = () => this.callDriver(() => this.driver.sync?.() ?? this.driver.flush())
    return this.#watchWrite(this.calls.runAndReport(this.operationToReport('sync'), sync))
  }

  flush(): Promise<void> {
    return this.calls.runAndReport(this.operationToReport('flush'), () => this.callDriver(() => this.driver.flush()))
  }

  async compact({ range = {}, columnFamily }: { readonly range?: KeyBounds | undefined } & ReadOptions = {}) {
    const { family, start, end } = this.#checkedRange(range, columnFamily)
    const compact = () => this.callDriver(() => this.driver.compact(family, start, end))
    await this.calls.runAndReport({ kind: 'compact' }, compact)
  }

  async approximateSize(range: KeyBounds, { columnFamily }: ReadOptions = {}): Promise<number> {
    const { family, start, end } = this.#checkedRange(range, columnFamily)
    const bytes = Math.round(await this.callDriver(() => this.driver.approximateSize(family, start, end)))
    // A user's engine may answer -1 or NaN if it has no estimate.
    return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : 0
  }

  exportRange(
    selection: RangeSelection & { readonly snapshot?: RawSnapshot | undefined } = {},
  ): AsyncIterable<Uint8Array> {
    this.assertUsable()
    const range = copyRange(selection.range ?? {})
    checkRange(range, this.limits)
    const columnFamilies = [...new Set(selection.columnFamilies ?? this.columnFamilies)]
    for (const family of columnFamilies) this.checkFamily(family)
    const given = selection.snapshot
    if (given !== undefined && !(given instanceof ManagedSnapshot && given.engine === this)) {
      throw new SandboxError('INVALID_ARGUMENT', text('engineErrors.foreignSnapshot'))
    }
    return this.#exportChunks({ range, columnFamilies }, given)
  }

  async ingestRange(source: RangeSource, options: IngestOptions = {}): Promise<IngestResult> {
    this.assertUsable()
    if (options.within !== undefined) checkRange(options.within, this.limits)
    return this.#ingester.ingest(source, options)
  }

  async incompleteIngests(): Promise<readonly IncompleteIngest[]> {
    this.assertUsable()
    return this.#ingester.listIncomplete()
  }

  async discardIncompleteIngest(ingest: IncompleteIngest): Promise<void> {
    this.assertUsable()
    await this.#ingester.discard(ingest)
  }

  async checkBackgroundWork(): Promise<void> {
    await this.callDriver(async () => this.driver.checkBackgroundWork?.())
  }

  onJob(listener: (job: EngineJob) => void): () => void {
    return this.driver.onJob?.(listener) ?? (() => undefined)
  }

  async properties(): Promise<RawEngineProperties> {
    const operationsUnderWay = this.callsInFlight
    const { columnFamilies, diskBytes, native } = await this.callDriver(() => this.driver.properties())
    const snapshots = [...this.handles].filter((handle) => handle instanceof ManagedSnapshot)
    const snapshotIteratorCount = snapshots.reduce((sum, snapshot) => sum + snapshot.handles.size, 0)
    const directory = this.driver.directory
    return {
      engine: this.name,
      ...(directory !== undefined && { directory }),
      columnFamilies: columnFamilies.filter(({ name }) => this.columnFamilies.includes(name)),
      ...(diskBytes !== undefined && { diskBytes }),
      openSnapshots: snapshots.length,
      openIterators: this.handles.size - snapshots.length + snapshotIteratorCount,
      operationsUnderWay,
      native,
    }
  }

  async inspect(): Promise<RocksInspection> {
    return this.callDriver(async () => {
      const inspection = await this.driver.inspect?.()
      if (inspection === undefined) throw this.#notSupportedError('inspection', 'propertiesInstead')
      return inspection
    })
  }

  async findPlace(key: Uint8Array, options?: ReadOptions): Promise<KeyPosition | undefined> {
    this.assertUsable()
    const family = this.checkFamily(options?.columnFamily)
    checkKey(key, 'key', this.limits)
    if (!this.supports.inspection) throw this.#notSupportedError('inspection', 'readInstead')
    return this.callDriver(async () => this.driver.findPlace?.(family, key))
  }

  explainRead(range: KeyRange): Promise<ReadPath | undefined> {
    return this.callDriver(async () => this.driver.explainRead?.(range))
  }

  close(options: CloseOptions = {}): Promise<void> {
    this.#closePromise ??= this.#shutDown(options.flush ?? true)
    return this.#closePromise
  }

  assertUsable(): void {
    if (this.#closePromise === undefined) return
    const { name } = this
    const { directory } = this.driver
    if (directory === undefined) throw new SandboxError('ENGINE_CLOSED', text('engineErrors.closed', { name }))
    throw new SandboxError('ENGINE_CLOSED', text('engineErrors.closedIn', { name, path: directory }), {
      details: { directory },
    })
  }

  reportError(error: SandboxError): void {
    this.#errorEmitter.fire(error)
  }

  /** Returns the call that the library really gets, so that a replay makes the same number of writes. */
  protected operationToReport(_method: 'sync' | 'flush'): EngineOperation {
    return { kind: 'flush' }
  }

  #checkWrite(operations: readonly RawWriteOperation[], sync: boolean): void {
    this.assertUsable()
    if (sync && !this.supports.syncWrites) throw this.#notSupportedError('syncWrites', 'flushInstead')
    let lastCheckedFamily: string | undefined
    for (const operation of operations) {
      // The batch has already checked the common limits, so only an engine's own limits need a check here.
      if (this.limits !== rawEngineLimits) checkOperation(operation, this.limits)
      if (operation.columnFamily !== lastCheckedFamily) lastCheckedFamily = this.checkFamily(operation.columnFamily)
    }
  }

  #writeForIngest(operations: readonly RawWriteOperation[]): Promise<void> {
    const write = () => this.callDriver(() => this.driver.write(operations, false))
    if (!this.calls.shouldReport()) return write()
    const changes = operations.map((change) =>
      change.columnFamily === systemColumnFamily ? { ...change, columnFamily: INGEST_NOTES_FAMILY } : change,
    )
    return this.calls.runAndReport({ kind: 'write', changes, sync: false }, write)
  }

  #checkedRange(range: KeyBounds, columnFamily: string | undefined): KeyBounds & { readonly family: string } {
    this.assertUsable()
    const family = this.checkFamily(columnFamily)
    checkRange(range, this.limits)
    return { family, ...copyRange(range) }
  }

  /** Yields the chunks of a range stream. Without a snapshot, it takes its own when the first chunk is read. */
  async *#exportChunks(selection: RangeStreamHeader, given: RawSnapshot | undefined): AsyncGenerator<Uint8Array, void> {
    const snapshot = given ?? this.snapshot()
    const { range } = selection
    try {
      yield* encodeRangeStream(selection, (columnFamily) => pagesOf(snapshot.iterate({ columnFamily, range })))
    } finally {
      if (given === undefined) await snapshot.close()
    }
  }

  #notSupportedError(
    feature: 'syncWrites' | 'inspection',
    alternative: 'flushInstead' | 'propertiesInstead' | 'readInstead',
  ): SandboxError {
    const parts = { what: text(`engineErrors.${feature}`), instead: text(`engineErrors.${alternative}`) }
    return new SandboxError('ENGINE_NOT_SUPPORTED', text('engineErrors.notSupported', { name: this.name, ...parts }))
  }

  /**
   * Closes the readers, flushes if asked, and closes the driver. All steps run even after an error, so that the
   * directory is unlocked.
   */
  async #shutDown(flush: boolean): Promise<void> {
    let firstError: unknown
    const steps = [() => this.closeReads(), ...(flush ? [() => this.driver.flush()] : []), () => this.driver.close()]
    for (const step of steps) {
      await step().catch((thrown: unknown) => {
        firstError ??= thrown
      })
    }
    if (firstError !== undefined) throw SandboxError.from(firstError, 'ENGINE_IO')
  }
}

function checkOperation(operation: RawWriteOperation, limits: RawEngineLimits): void {
  if (operation.kind === 'delete-range') {
    checkRange(operation.range, limits)
    return
  }
  checkKey(operation.key, 'key', limits)
  if (operation.kind === 'put') checkValue(operation.value, limits)
}

async function* pagesOf(iterator: RawIterator): AsyncGenerator<readonly KeyValue[], void> {
  try {
    for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage()) yield page
  } finally {
    await iterator.close()
  }
}

/** Reads a whole range of any column family, even of the system family. */
async function readAll<T>(driver: RawDriver<T>, columnFamily: string, { start, end }: KeyBounds): Promise<KeyValue[]> {
  const options = { reverse: false, limit: Infinity, keysOnly: false, skipLargeValues: false, snapshot: undefined }
  const cursor = driver.openCursor({ columnFamily, start, end, ...options })
  const entries: KeyValue[] = []
  try {
    for (let page = await cursor.readPage(); page.length > 0; page = await cursor.readPage()) pushAll(entries, page)
  } finally {
    await cursor.close()
  }
  return entries
}
