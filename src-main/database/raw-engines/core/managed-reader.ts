import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CallReporter } from '../calls/call-reporter'
import { defaultColumnFamily, systemColumnFamily, visibleFamilies } from '../column-family'
import { checkKey, checkLimit, checkRange, copyRange, type RawEngineLimits } from '../limits'
import type { ReadPoint } from '../operations/operation'
import type { IterateOptions, RawIterator, RawReader, RawSnapshot, ReadOptions } from '../raw-engine'
import { ManagedIterator, type Handle, type HandleOwner } from './managed-iterator'
import type { RawCursor, RawDriver } from './raw-driver'

const noValues: ReadonlyArray<Uint8Array | undefined> = []
const emptyCursor: RawCursor = { readPage: async () => [], seek: () => undefined, close: async () => undefined }
/** The reporter of a snapshot that was taken before a recording began. A replay could not repeat its reads. */
const silentReporter = new CallReporter()

/** Implements the reads of engines and snapshots. It counts calls in flight, so that closing can wait for them. */
export abstract class ManagedReader<TSnapshot> implements RawReader, HandleOwner {
  readonly handles = new Set<Handle>()
  readonly calls: CallReporter
  protected readonly driver: RawDriver<TSnapshot>
  protected readonly limits: RawEngineLimits
  readonly #snapshot: TSnapshot | undefined
  readonly #readPoint: ReadPoint
  #callsInFlight = 0
  #onIdle: (() => void) | undefined

  constructor(
    driver: RawDriver<TSnapshot>,
    limits: RawEngineLimits,
    calls: CallReporter,
    snapshot?: { readonly id: number; readonly handle: TSnapshot },
  ) {
    this.driver = driver
    this.limits = limits
    this.calls = calls
    this.#snapshot = snapshot?.handle
    this.#readPoint = snapshot?.id ?? 'now'
  }

  /**
   * Throws if this engine or snapshot has been closed.
   * @throws SandboxError ENGINE_CLOSED, ENGINE_HANDLE_CLOSED
   */
  abstract assertUsable(): void

  abstract reportError(error: SandboxError): void

  async get(key: Uint8Array, options?: ReadOptions): Promise<Uint8Array | undefined> {
    this.assertUsable()
    const family = this.checkFamily(options?.columnFamily)
    checkKey(key, 'key', this.limits)
    const get = () => this.callDriver(() => this.driver.get(family, key, this.#snapshot))
    if (!this.calls.shouldReport(options)) return get()
    const operation = { kind: 'get', at: this.#readPoint, columnFamily: family, keys: [key] } as const
    return this.calls.runAndReport(operation, get, (value) => [value], options)
  }

  async getMany(keys: readonly Uint8Array[], options?: ReadOptions): Promise<ReadonlyArray<Uint8Array | undefined>> {
    this.assertUsable()
    const family = this.checkFamily(options?.columnFamily)
    for (const key of keys) checkKey(key, 'key', this.limits)
    if (keys.length === 0) return noValues
    const getMany = () => this.callDriver(() => this.driver.getMany(family, keys, this.#snapshot))
    if (!this.calls.shouldReport(options)) return getMany()
    const operation = { kind: 'get', at: this.#readPoint, columnFamily: family, keys } as const
    return this.calls.runAndReport(operation, getMany, (values) => values, options)
  }

  iterate(options: IterateOptions = {}): RawIterator {
    this.assertUsable()
    const { range = {}, reverse = false, limit = Infinity, keysOnly = false, skipLargeValues = false } = options
    const columnFamily = this.checkFamily(options.columnFamily)
    checkRange(range, this.limits)
    checkLimit(limit)
    if (limit === 0) return new ManagedIterator(this, emptyCursor)
    // Copy the bounds, because libraries read them during the whole iteration.
    const { start, end } = copyRange(range)
    const request = { columnFamily, start, end, reverse, limit, keysOnly, skipLargeValues, snapshot: this.#snapshot }
    const cursor = this.driver.openCursor(request)
    if (!this.calls.shouldReport(options)) return new ManagedIterator(this, cursor)
    const operation = { kind: 'scan', at: this.#readPoint, columnFamily, range, reverse, limit } as const
    const beganMs = this.calls.nowMs()
    return new ManagedIterator(this, cursor, (entryCount) => this.calls.report(operation, beganMs, entryCount, options))
  }

  /** Checks that a column family exists, and returns its name, which defaults to `default`. */
  protected checkFamily(name: string = defaultColumnFamily): string {
    const { columnFamilies } = this.driver
    if (name !== systemColumnFamily && columnFamilies.includes(name)) return name
    const known = visibleFamilies(columnFamilies)
    throw new SandboxError(
      'ENGINE_UNKNOWN_COLUMN_FAMILY',
      text('engineErrors.unknownFamily', { family: name, known: known.join(', ') }),
      { details: { columnFamily: name, known } },
    )
  }

  protected get callsInFlight(): number {
    return this.#callsInFlight
  }

  protected async callDriver<T>(call: () => Promise<T>): Promise<T> {
    this.assertUsable()
    this.#callsInFlight += 1
    try {
      return await call()
    } catch (thrown) {
      this.reportError(SandboxError.from(thrown, 'ENGINE_IO'))
      throw thrown
    } finally {
      this.#callsInFlight -= 1
      if (this.#callsInFlight === 0) this.#onIdle?.()
    }
  }

  /** Closes iterators and snapshots, and waits for running calls. Throws the first error afterwards. */
  protected async closeReads(): Promise<void> {
    const outcomes = await Promise.allSettled([...this.handles].map((handle) => handle.close()))
    if (this.#callsInFlight > 0) await new Promise<void>((resolve) => (this.#onIdle = resolve))
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }
}

/** A driver's snapshot, which closes its iterators and waits for its reads before it is released. */
export class ManagedSnapshot<TSnapshot> extends ManagedReader<TSnapshot> implements RawSnapshot {
  readonly engine: HandleOwner
  readonly #id: number
  readonly #driverSnapshot: TSnapshot
  #closePromise: Promise<void> | undefined

  /** Takes a snapshot, which the reports of calls name by `id`. */
  constructor(engine: ManagedReader<TSnapshot>, driver: RawDriver<TSnapshot>, limits: RawEngineLimits, id: number) {
    const driverSnapshot = driver.createSnapshot()
    const calls = engine.calls.shouldReport() ? engine.calls : silentReporter
    super(driver, limits, calls, { id, handle: driverSnapshot })
    this.#id = id
    this.engine = engine
    this.#driverSnapshot = driverSnapshot
    engine.handles.add(this)
    calls.report({ kind: 'snapshot', snapshot: id }, calls.nowMs())
  }

  close(): Promise<void> {
    this.#closePromise ??= this.calls.runAndReport({ kind: 'release', snapshot: this.#id }, () => this.#release())
    return this.#closePromise
  }

  assertUsable(): void {
    this.engine.assertUsable()
    if (this.#closePromise === undefined) return
    throw new SandboxError('ENGINE_HANDLE_CLOSED', text('engineErrors.closedSnapshot'))
  }

  reportError(error: SandboxError): void {
    this.engine.reportError(error)
  }

  async #release(): Promise<void> {
    try {
      await this.closeReads()
    } finally {
      await this.driver.releaseSnapshot(this.#driverSnapshot)
      this.engine.handles.delete(this)
    }
  }
}
