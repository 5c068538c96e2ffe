import type { KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ReadPoint } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import type { RawEngine, RawIterator, RawReader, RawSnapshot } from '#database/raw-engines/raw-engine'
import type { RawWriteBatch, RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { withoutMiddleSteps, type FindingStep } from '../common/finding-steps'
import { formatBeginning, abbreviateBytes } from '../operations/format-answers'

const MAX_SHOWN_CHANGES = 6
const MAX_SHOWN_ROWS = 4

interface LoggedCall {
  readonly operation: TextValue
  answer?: TextValue | undefined
  error?: unknown
}

/** Records a conformance rule's engine calls for its finding, without changing their results or timing. */
export class RuleLog {
  readonly #calls: LoggedCall[] = []
  readonly #onCall: (operation: TextValue) => void
  #snapshotCount = 0

  /** Creates an empty log. `onCall` runs before each call, because the call may crash the engine. */
  constructor(onCall: (operation: TextValue) => void) {
    this.#onCall = onCall
  }

  /** Returns the calls up to the one that threw this error, or else up to the last one. */
  stepsToError(error: unknown): readonly FindingStep[] {
    return this.#stepsTo(this.#calls.findIndex((call) => error !== undefined && call.error === error))
  }

  /** Returns the calls up to the last one that has returned something. */
  stepsToAnswer(): readonly FindingStep[] {
    return this.#stepsTo(this.#calls.findLastIndex(({ answer }) => answer !== undefined))
  }

  /** Opens an engine whose calls are recorded. */
  async open(openEngine: () => Promise<RawEngine>): Promise<RawEngine> {
    const engine = await this.#runLogged(text('engines.open'), openEngine)
    return withOverrides<RawEngine>(engine, {
      ...this.#wrapReader(engine, 'now'),
      write: (batch, options) => this.#runLogged(formatWrite(batch, options?.sync), () => engine.write(batch, options)),
      snapshot: () => this.#takeLoggedSnapshot(engine),
      sync: () => this.#runLogged('sync', () => engine.sync()),
      flush: () => this.#runLogged('flush', () => engine.flush()),
      compact: (options) => this.#runLogged('compact', () => engine.compact(options)),
      close: (options) =>
        this.#runLogged(text(options?.flush === false ? 'engines.step.abandon' : 'engineErrors.close'), () =>
          engine.close(options),
        ),
      approximateSize: (range, options) =>
        this.#runLogged(
          text('engines.step.estimate', { rows: formatScan('now', { ...options, range }).replace('scan ', '') }),
          () => engine.approximateSize(range, options),
          (count) => text('engines.bytesOfRange', { count }),
        ),
      inspect: () => this.#runLogged('describeFiles', () => engine.inspect()),
      properties: () =>
        this.#runLogged(
          text('engineErrors.readProperties'),
          () => engine.properties(),
          ({ diskBytes }) => (diskBytes === undefined ? '' : text('engines.bytesOnDisk', { count: diskBytes })),
        ),
    })
  }

  #stepsTo(index: number): readonly FindingStep[] {
    const calls = index < 0 ? this.#calls : this.#calls.slice(0, index + 1)
    // The answer of the last call is omitted, because the finding itself shows it.
    return withoutMiddleSteps(
      calls.map(({ operation, answer }, position) =>
        position === calls.length - 1 || answer === undefined || answer === '' ? { operation } : { operation, answer },
      ),
    )
  }

  #wrapReader(reader: RawReader, at: ReadPoint): RawReader {
    const formatGet = (keys: readonly Uint8Array[], columnFamily = 'default') =>
      formatOperation({ kind: 'get', at, columnFamily, keys: keys.map(abbreviate) }).trimEnd()
    return {
      get: (key, options) =>
        this.#runLogged(
          formatGet([key], options?.columnFamily),
          () => reader.get(key, options),
          (value) => formatBeginning([value]),
        ),
      getMany: (keys, options) =>
        this.#runLogged(formatGet(keys, options?.columnFamily), () => reader.getMany(keys, options), formatBeginning),
      iterate: (options) => {
        const scanText = formatScan(at, options)
        return this.#wrapIterator(
          this.#runLogged(scanText, () => reader.iterate(options)),
          scanText,
        )
      },
    }
  }

  #takeLoggedSnapshot(engine: RawEngine): RawSnapshot {
    this.#snapshotCount += 1
    const snapshotId = this.#snapshotCount
    const snapshot = this.#runLogged(`snapshot ${snapshotId}`, () => engine.snapshot())
    return {
      ...this.#wrapReader(snapshot, snapshotId),
      close: () => this.#runLogged(`release ${snapshotId}`, () => snapshot.close()),
    }
  }

  /** Wraps an iterator so that its consecutive reads are logged as one step. */
  #wrapIterator(iterator: RawIterator, operation: string): RawIterator {
    let call = this.#calls.at(-1)
    let firstRows: KeyValue[] = []
    let count = 0
    const loggedRead = <Result>(next: () => Promise<Result>, rowsOf: (result: Result) => readonly KeyValue[]) => {
      if (call === undefined || call !== this.#calls.at(-1)) {
        call = this.#addCall(text('engines.step.continueScan', { operation }))
        firstRows = []
        count = 0
      }
      return this.#recordResult(call, next, (result) => {
        const rows = rowsOf(result)
        count += rows.length
        if (count > MAX_SHOWN_ROWS) return text('engines.step.rows', { count })
        firstRows = [
          ...firstRows,
          ...rows.map(({ key, value }) => ({ key: abbreviate(key).slice(), value: abbreviate(value).slice() })),
        ]
        return formatBeginning(firstRows)
      })
    }
    return {
      next: () =>
        loggedRead(
          () => iterator.next(),
          (row) => (row === undefined ? [] : [row]),
        ),
      nextPage: () =>
        loggedRead(
          () => iterator.nextPage(),
          (rows) => rows,
        ),
      seek: (key) => {
        this.#runLogged(text('engines.step.seek', { key: formatBeginning([key]) }), () => {
          iterator.seek(key)
        })
      },
      close: () => iterator.close(),
      [Symbol.asyncIterator]: () => {
        const rows = iterator[Symbol.asyncIterator]()
        const next = () =>
          loggedRead(
            () => rows.next(),
            (result) => (result.done === true ? [] : [result.value]),
          )
        return withOverrides(rows, { next })
      },
    }
  }

  #addCall(operation: TextValue): LoggedCall {
    const call = { operation }
    this.#calls.push(call)
    this.#onCall(operation)
    return call
  }

  #runLogged<Result>(
    operation: TextValue,
    run: () => Result,
    formatResult?: (result: Awaited<Result>) => TextValue,
  ): Result {
    return this.#recordResult(this.#addCall(operation), run, formatResult)
  }

  #recordResult<Result>(
    call: LoggedCall,
    run: () => Result,
    formatResult?: (result: Awaited<Result>) => TextValue,
  ): Result {
    const recordError = (error: unknown) => {
      call.error = error
      call.answer = text('engines.step.error', { code: SandboxError.from(error).code })
    }
    try {
      const result = run()
      void Promise.resolve(result).then((value) => {
        call.answer = formatResult?.(value)
      }, recordError)
      return result
    } catch (thrown) {
      recordError(thrown)
      throw thrown
    }
  }
}

/** Returns a proxy with some methods replaced. The others are bound to the target, because they use its private fields. */
function withOverrides<Target extends object>(target: Target, overrides: Partial<Target>): Target {
  return new Proxy(target, {
    get(_target, name) {
      if (Object.hasOwn(overrides, name)) return Reflect.get(overrides, name) as unknown
      const value: unknown = Reflect.get(target, name)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
}

const abbreviate = (bytes: Uint8Array): Uint8Array => abbreviateBytes(bytes, undefined)

function formatScan(at: ReadPoint, options: Parameters<RawReader['iterate']>[0] = {}): string {
  const { columnFamily = 'default', range = {}, reverse = false, limit = Infinity } = options
  const bounds = { start: range.start && abbreviate(range.start), end: range.end && abbreviate(range.end) }
  return formatOperation({ kind: 'scan', at, columnFamily, range: bounds, reverse, limit })
}

function formatWrite({ operations }: RawWriteBatch, sync = false): TextValue {
  if (operations.length === 0) return text('engines.step.writeNothing')
  if (operations.length > MAX_SHOWN_CHANGES) return text('engines.step.writeMany', { count: operations.length })
  return formatOperation({ kind: 'write', changes: operations.map(abbreviateChange), sync })
}

function abbreviateChange(change: RawWriteOperation): RawWriteOperation {
  if (change.kind === 'put') return { ...change, key: abbreviate(change.key), value: abbreviate(change.value) }
  if (change.kind === 'delete') return { ...change, key: abbreviate(change.key) }
  const { start, end } = change.range
  return { ...change, range: { start: start && abbreviate(start), end: end && abbreviate(end) } }
}
