import type { KeyValue } from '#base/bytes/bytes'
import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { defaultColumnFamily, systemColumnFamily } from '../column-family'
import { ModuleRawEngine } from '../module/open-module-engine'
import type { ReadPoint, EngineOperation } from '../operations/operation'
import type { IngestWriteObserver } from '../range-transfer'
import type {
  CallCause,
  CloseOptions,
  IterateOptions,
  RawEngine,
  RawEngineSupport,
  RawIterator,
  RawReader,
  RawSnapshot,
  ReadOptions,
  WriteOptions,
} from '../raw-engine'
import type { RawWriteBatch } from '../raw-write-batch'

/** The name that recordings use for the system column family, to which a replay may not write. */
const INGEST_NOTES_FAMILY = 'ingest-notes'
const SYNCED_EMPTY_WRITE: EngineOperation = { kind: 'write', changes: [], sync: true }

/** A completed call of a raw engine. */
export interface EngineCall extends CallCause {
  readonly operation: EngineOperation
  /** The monotonic time at which the call began. */
  readonly beganMs: number
  readonly endedMs: number
  /** The values of a get, the number of entries of a scan, or why the call failed. */
  readonly result: ReadonlyArray<Uint8Array | undefined> | number | Error | undefined
}

/** Times engine calls and reports them: all calls while `onCall` has listeners, traced calls always. */
class CallReporter {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #callEmitter = new Emitter<EngineCall>()
  readonly onCall = this.#callEmitter.event
  readonly #tracedCallEmitter = new Emitter<EngineCall>()
  readonly onTracedCall = this.#tracedCallEmitter.event

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  shouldReport({ traceIds }: CallCause = {}): boolean {
    return this.#callEmitter.hasListeners || traceIds !== undefined
  }

  nowMs(): number {
    return this.#clock.monotonicMs()
  }

  report(
    operation: EngineOperation,
    beganMs: number,
    result?: EngineCall['result'],
    { traceIds }: CallCause = {},
  ): void {
    const call = { operation, beganMs, endedMs: this.nowMs(), result, traceIds }
    this.#callEmitter.fire(call)
    if (traceIds !== undefined) this.#tracedCallEmitter.fire(call)
  }

  async runAndReport<Result>(
    operation: EngineOperation,
    call: () => Promise<Result>,
    resultOf: (result: Result) => EngineCall['result'] = () => undefined,
    cause?: CallCause,
  ): Promise<Result> {
    const beganMs = this.nowMs()
    try {
      const result = await call()
      this.report(operation, beganMs, resultOf(result), cause)
      return result
    } catch (thrown) {
      this.report(operation, beganMs, thrown instanceof Error ? thrown : new Error(String(thrown)), cause)
      throw thrown
    }
  }
}

abstract class WatchedReader implements RawReader {
  protected readonly reporter: CallReporter
  readonly #reader: RawReader
  readonly #readPoint: ReadPoint

  constructor(reader: RawReader, reporter: CallReporter, readPoint: ReadPoint) {
    this.#reader = reader
    this.reporter = reporter
    this.#readPoint = readPoint
  }

  get(key: Uint8Array, options?: ReadOptions): Promise<Uint8Array | undefined> {
    const call = () => this.#reader.get(key, options)
    return this.reporter.shouldReport(options)
      ? this.reporter.runAndReport(this.#toGetOperation([key], options), call, (value) => [value], options)
      : call()
  }

  getMany(keys: readonly Uint8Array[], options?: ReadOptions): Promise<ReadonlyArray<Uint8Array | undefined>> {
    const call = () => this.#reader.getMany(keys, options)
    return this.reporter.shouldReport(options)
      ? this.reporter.runAndReport(this.#toGetOperation(keys, options), call, (values) => values, options)
      : call()
  }

  iterate(options: IterateOptions = {}): RawIterator {
    const iterator = this.#reader.iterate(options)
    if (!this.reporter.shouldReport(options)) return iterator
    const { columnFamily = defaultColumnFamily, range = {}, reverse = false, limit = Infinity } = options
    const operation = { kind: 'scan', at: this.#readPoint, columnFamily, range, reverse, limit } as const
    return new WatchedIterator(iterator, this.reporter, operation, options)
  }

  #toGetOperation(
    keys: readonly Uint8Array[],
    { columnFamily = defaultColumnFamily }: ReadOptions = {},
  ): EngineOperation {
    return { kind: 'get', at: this.#readPoint, columnFamily, keys }
  }
}

/** Wraps a raw engine, and reports its calls for recording and tracing. */
export class WatchedEngine extends WatchedReader implements RawEngine {
  readonly name: string
  readonly supports: RawEngineSupport
  readonly columnFamilies: readonly string[]
  readonly onError: RawEngine['onError']
  readonly exportRange: RawEngine['exportRange']
  readonly ingestRange: RawEngine['ingestRange']
  readonly incompleteIngests: RawEngine['incompleteIngests']
  readonly discardIncompleteIngest: RawEngine['discardIncompleteIngest']
  readonly approximateSize: RawEngine['approximateSize']
  readonly checkBackgroundWork: RawEngine['checkBackgroundWork']
  readonly properties: RawEngine['properties']
  readonly inspect: RawEngine['inspect']
  readonly findPlace: RawEngine['findPlace']
  readonly close: (options?: CloseOptions) => Promise<void>
  /** Subscribes to all completed calls, and returns a function that unsubscribes. */
  readonly onCall: (listener: (call: EngineCall) => void) => () => void
  /** Subscribes only to the calls that traced requests make. */
  readonly onTracedCall: WatchedEngine['onCall']
  readonly #engine: RawEngine
  readonly #watchWrite: (write: Promise<void>) => Promise<void>
  readonly #innerSnapshots = new WeakMap<RawSnapshot, RawSnapshot>()
  #lastSnapshotId = 0

  /** Wraps an engine. `watchWrite` receives each write that should end soon, and returns it. */
  constructor(engine: RawEngine, clock: Pick<Clock, 'monotonicMs'>, watchWrite = (write: Promise<void>) => write) {
    super(engine, new CallReporter(clock), 'now')
    this.#engine = engine
    this.#watchWrite = watchWrite
    this.onCall = this.reporter.onCall
    this.onTracedCall = this.reporter.onTracedCall
    this.name = engine.name
    this.supports = engine.supports
    this.columnFamilies = engine.columnFamilies
    this.onError = engine.onError
    const observeWrite: IngestWriteObserver = (operations, write) => {
      if (!this.reporter.shouldReport()) return write()
      const changes = operations.map((change) =>
        change.columnFamily === systemColumnFamily ? { ...change, columnFamily: INGEST_NOTES_FAMILY } : change,
      )
      return this.reporter.runAndReport({ kind: 'write', changes, sync: false }, write)
    }
    this.ingestRange = (source, options) => engine.ingestRange(source, { ...options, observeWrite })
    this.incompleteIngests = () => engine.incompleteIngests()
    this.discardIncompleteIngest = (ingest) => engine.discardIncompleteIngest(ingest, { observeWrite })
    this.approximateSize = (...args) => engine.approximateSize(...args)
    this.checkBackgroundWork = () => engine.checkBackgroundWork()
    this.properties = () => engine.properties()
    this.inspect = () => engine.inspect()
    this.findPlace = (...args) => engine.findPlace(...args)
    this.close = (options) => engine.close(options)
    // The engine accepts only its own snapshots.
    this.exportRange = ({ snapshot, ...selection } = {}) =>
      engine.exportRange({ ...selection, snapshot: snapshot && (this.#innerSnapshots.get(snapshot) ?? snapshot) })
  }

  write(batch: RawWriteBatch, options: WriteOptions = {}): Promise<void> {
    // An engine that deletes a range key by key may take any time.
    const mayTakeLong = !this.supports.nativeDeleteRange && batch.operations.some(({ kind }) => kind === 'delete-range')
    const write = () => this.#engine.write(batch, options)
    const call = mayTakeLong ? write : () => this.#watchWrite(write())
    if (!this.reporter.shouldReport(options)) return call()
    const operation = { kind: 'write', changes: [...batch.operations], sync: options.sync ?? false } as const
    return this.reporter.runAndReport(operation, call, undefined, options)
  }

  snapshot(): RawSnapshot {
    const snapshot = this.#engine.snapshot()
    if (!this.reporter.shouldReport()) return snapshot
    this.#lastSnapshotId += 1
    this.reporter.report({ kind: 'snapshot', snapshot: this.#lastSnapshotId }, this.reporter.nowMs())
    const watchedSnapshot = new WatchedSnapshot(snapshot, this.reporter, this.#lastSnapshotId)
    this.#innerSnapshots.set(watchedSnapshot, snapshot)
    return watchedSnapshot
  }

  sync(): Promise<void> {
    return this.reporter.runAndReport(this.#operationToReport('sync'), () => this.#watchWrite(this.#engine.sync()))
  }

  flush(): Promise<void> {
    return this.reporter.runAndReport(this.#operationToReport('flush'), () => this.#engine.flush())
  }

  compact(options?: Parameters<RawEngine['compact']>[0]): Promise<void> {
    return this.reporter.runAndReport({ kind: 'compact' }, () => this.#engine.compact(options))
  }

  /** Returns the call that a user's engine really gets, so that a replay makes the same number of writes. */
  #operationToReport(method: 'sync' | 'flush'): EngineOperation {
    const engine = this.#engine
    const isEmulatedByWrite =
      engine instanceof ModuleRawEngine &&
      (engine.missingMethods.includes('flush') || (method === 'sync' && engine.supports.syncWrites))
    return isEmulatedByWrite ? SYNCED_EMPTY_WRITE : { kind: 'flush' }
  }
}

class WatchedSnapshot extends WatchedReader implements RawSnapshot {
  readonly #snapshot: RawSnapshot
  readonly #snapshotId: number

  constructor(snapshot: RawSnapshot, reporter: CallReporter, snapshotId: number) {
    super(snapshot, reporter, snapshotId)
    this.#snapshot = snapshot
    this.#snapshotId = snapshotId
  }

  close(): Promise<void> {
    return this.reporter.runAndReport({ kind: 'release', snapshot: this.#snapshotId }, () => this.#snapshot.close())
  }
}

/** An iterator that is reported as one call when it ends. */
class WatchedIterator implements RawIterator {
  readonly #iterator: RawIterator
  readonly #reporter: CallReporter
  readonly #operation: EngineOperation
  readonly #cause: CallCause
  readonly #beganMs: number
  #entryCount = 0
  #isReported = false

  constructor(iterator: RawIterator, reporter: CallReporter, operation: EngineOperation, cause: CallCause) {
    this.#iterator = iterator
    this.#reporter = reporter
    this.#operation = operation
    this.#cause = cause
    this.#beganMs = reporter.nowMs()
  }

  async next(): Promise<KeyValue | undefined> {
    const entry = await this.#iterator.next()
    if (entry === undefined) this.#reportOnce()
    else this.#entryCount += 1
    return entry
  }

  async nextPage(): Promise<readonly KeyValue[]> {
    const page = await this.#iterator.nextPage()
    if (page.length === 0) this.#reportOnce()
    this.#entryCount += page.length
    return page
  }

  seek(key: Uint8Array): void {
    this.#iterator.seek(key)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<KeyValue, void, undefined> {
    try {
      for (let page = await this.nextPage(); page.length > 0; page = await this.nextPage()) yield* page
    } finally {
      await this.close()
    }
  }

  async close(): Promise<void> {
    this.#reportOnce()
    await this.#iterator.close()
  }

  #reportOnce(): void {
    if (!this.#isReported) this.#reporter.report(this.#operation, this.#beganMs, this.#entryCount, this.#cause)
    this.#isReported = true
  }
}
