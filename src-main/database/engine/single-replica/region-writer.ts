import { assert } from '#base/errors/assert'
import type { Replica, VersionBounds } from '#database/model/replica'
import type { CallCause, RawEngine } from '#database/raw-engines/raw-engine'
import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { stage, stageOfRawWrite, type Tracer } from '#database/tracing/stage'
import type { TraceProbe, OpenStage, RequestTrace } from '#database/tracing/trace-probe'
import { applyCommands, type ApplyResult } from '../apply/apply-commands'
import { encodeRaftRecord, META_FAMILY, readRaftRecord, raftRecordKey, type RaftRecord } from '../apply/raft-record'
import { decodeCommand, encodeCommand, type RaftCommand } from '../command/command-codec'
import { createCollector } from '../create-collector'
import type { TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import { requestCancelled, replicaNotFound, shortageOf, writesRefused } from '../engine-errors'
import type { EngineListener } from '../engine-listener'
import type { MvccStore } from '../mvcc/mvcc-store'
import type { Collector } from '../mvcc/region-collector'
import { RegionTransactions } from '../transactions/region-transactions'
import type { WriteDatum, WriteResult } from '../write-data'
import { bytesAddedByDatum, bytesAddedByTransaction, memoryFull, type MemoryLimit } from './memory-limit'

type AppliedResult = Exclude<ApplyResult, { readonly kind: 'refused' | 'nothing' }>

interface QueuedWrite {
  readonly context: EngineContext
  /** The data of a raw write, which still needs a timestamp, or the encoded command of a transaction, which has its own. */
  readonly work: WriteDatum | Uint8Array
  readonly resolve: (result: AppliedResult) => void
  readonly reject: (reason: unknown) => void
}

const noopStage: OpenStage = { resumed: undefined, leave: () => undefined }

interface TimestampedWrite extends QueuedWrite {
  readonly command: RaftCommand
}

export interface RegionWriterOptions {
  readonly region: Replica
  readonly store: MvccStore
  readonly timestamps: TimestampProvider
  readonly wallTimeMs: () => number
  readonly probe: TraceProbe
  readonly listener?: Pick<EngineListener, 'written'> | undefined
  /** The limit on the memory for rows. By default, there is none. */
  readonly limit?: MemoryLimit | undefined
}

/** Serializes the writes of an unreplicated region. Writes that arrive while one is in flight form the next batch. */
export class RegionWriter {
  readonly region: Replica
  readonly collector: Collector
  readonly transactions: RegionTransactions
  readonly #store: MvccStore
  readonly #timestamps: TimestampProvider
  readonly #probe: TraceProbe
  readonly #listener: RegionWriterOptions['listener']
  readonly #memoryLimit: MemoryLimit | undefined
  #record: RaftRecord
  /** The lowest timestamp that can be read. It is raised before the write that persists it. */
  #safePoint: bigint
  #queue: QueuedWrite[] = []
  #drainPromise: Promise<void> | undefined
  #lastRawWrite: Promise<void> | undefined
  #isClosed = false

  private constructor(options: RegionWriterOptions, record: RaftRecord) {
    const { region, store, timestamps, wallTimeMs, probe, listener, limit } = options
    this.region = region
    this.#store = store
    this.#timestamps = timestamps
    this.#probe = probe
    this.#listener = listener
    this.#memoryLimit = limit
    this.#record = record
    this.#safePoint = record.safePoint
    this.transactions = new RegionTransactions({
      timestamps,
      term: () => Promise.resolve(0),
      propose: async (context, command) => {
        const result = await this.#enqueue(context, command)
        assert(result.kind === 'answered', 'a transaction has an answer')
        return result.answer
      },
    })
    this.collector = createCollector(store.rawEngine, region.range, {
      transactions: this.transactions,
      appliedIndex: () => this.appliedIndex,
      bounds: () => this.bounds,
      wallTimeMs,
      write: (context, datum) => this.write(context, datum),
    })
  }

  /**
   * Creates a writer that continues from the region's stored record.
   * @throws SandboxError the errors of the raw engine
   */
  static async open(options: RegionWriterOptions): Promise<RegionWriter> {
    return new RegionWriter(options, await readRaftRecord(options.store.rawEngine, options.region.id))
  }

  get bounds(): VersionBounds {
    return { ...this.#record, safePoint: this.#safePoint }
  }

  get appliedIndex(): number {
    return this.#record.applied.last.index
  }

  /** Queues a raw write, and resolves once it is applied. It implements `Engine.asyncWrite`. */
  async write(context: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    const { regionId, trace } = context
    // The stage ends when the write is queued, so its work must not return the bare promise.
    const enqueue = () => ({ applied: this.#enqueue(context, datum) })
    const queuedWrite = await stage(trace, 'engine.asyncWrite:only-replica', { regionId, datum }, enqueue)
    const applyResult = await queuedWrite.applied
    assert(applyResult.kind === 'applied', 'a write has a timestamp')
    const { ts, keyStates } = applyResult
    const result = { ts, keyStates }
    return stage(trace, 'closure.run', { result }, () => result)
  }

  async #enqueue(context: EngineContext, work: QueuedWrite['work']): Promise<AppliedResult> {
    if (this.#isClosed) throw replicaNotFound(this.region.id)
    return new Promise((resolve, reject) => {
      this.#queue.push({ context, work, resolve, reject }) // @stage engine.asyncWrite:rocks engine.asyncWrite:memory
      this.#drainPromise ??= this.#drain()
    })
  }

  /** Refuses queued and new writes, and waits for the batch in flight. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#probe.endRegion(this.region.id)
    const queuedWrites = this.#queue
    this.#queue = []
    for (const { reject } of queuedWrites) reject(replicaNotFound(this.region.id))
    await this.#drainPromise
  }

  /** Writes batches until the queue is empty. It never rejects: errors go to the callers of the writes. */
  async #drain(): Promise<void> {
    // Yield once, so that writes of the same tick share a batch.
    await Promise.resolve()
    while (this.#queue.length > 0) {
      const batch = this.#queue
      this.#queue = []
      try {
        const timestampedWrites = await this.#assignTimestamps(batch)
        await this.#writeBatch(
          this.#memoryLimit === undefined
            ? timestampedWrites
            : await this.#enforceMemoryLimit(this.#memoryLimit, timestampedWrites),
        )
      } catch (error) {
        for (const { reject } of batch) reject(toWriteError(this.region.id, error))
      }
    }
    this.#drainPromise = undefined
  }

  async #assignTimestamps(batch: readonly QueuedWrite[]): Promise<readonly TimestampedWrite[]> {
    const timestampedWrites: TimestampedWrite[] = []
    for (const write of batch) {
      if (write.context.rpc?.aborted === true) {
        write.reject(requestCancelled(this.region.id))
        continue
      }
      const { work } = write
      if (work instanceof Uint8Array) {
        timestampedWrites.push({ ...write, command: decodeCommand(work) })
        continue
      }
      const tsOrPromise = this.#timestamps.next(this.#record.maxAppliedTs)
      const isFetched = typeof tsOrPromise !== 'bigint'
      // A fetch delays all writes of the batch.
      if (isFetched) for (const { context } of batch) context.timer?.begin('timestamp')
      const ts = isFetched ? await tsOrPromise : tsOrPromise
      if (isFetched) for (const { context } of batch) context.timer?.begin('engine')
      const { epoch } = write.context
      const command = decodeCommand(encodeCommand({ regionId: this.region.id, epoch, ts, datum: work }))
      timestampedWrites.push({ ...write, command })
    }
    return timestampedWrites
  }

  /** Rejects the writes that do not fit, and returns the others. */
  async #enforceMemoryLimit(
    limit: MemoryLimit,
    writes: readonly TimestampedWrite[],
  ): Promise<readonly TimestampedWrite[]> {
    let freeBytes = await limit.freeBytes()
    const acceptedWrites: TimestampedWrite[] = []
    for (const write of writes) {
      const bytes = addedBytes(write)
      if (bytes > freeBytes) {
        write.reject(memoryFull(this.region.id))
        continue
      }
      freeBytes -= bytes
      acceptedWrites.push(write)
    }
    return acceptedWrites
  }

  /** Applies the commands, writes their changes and the region's record in one batch, and settles each write. */
  async #writeBatch(writes: readonly TimestampedWrite[]): Promise<void> {
    if (writes.length === 0) return
    const commands = writes.map(({ command }) => command)
    const { batch, results, bounds } = await applyCommands(commands, this.region, this.#store, this.#record)
    if (batch.length > 0) {
      const record = recordAfterBatch(this.#record, bounds)
      this.#safePoint = bounds.safePoint
      batch.put(raftRecordKey(this.region.id), encodeRaftRecord(this.region.id, record), META_FAMILY)
      const write = (cause: CallCause) => (this.#lastRawWrite = this.#writeDurably(batch, cause))
      const traces = writes.flatMap(({ context: { trace } }) =>
        trace === undefined ? [] : [this.#traceUntilClosed(trace)],
      )
      await stageOfRawWrite(traces, 'rawEngine.write:rawWriteAlone', { batch, writes }, write)
      this.#record = record
      this.#listener?.written?.(this.region.id)
    }
    for (const [position, { resolve, reject }] of writes.entries()) {
      const result = results[position]
      assert(result !== undefined && result.kind !== 'nothing', 'each command has a result')
      if (result.kind === 'refused') reject(result.error)
      else resolve(result) // @stage closure.run:rocks closure.run:memory
    }
  }

  async #writeDurably(batch: RawWriteBatch, cause: CallCause): Promise<void> {
    const { rawEngine } = this.#store
    await this.#store.write(batch, { sync: rawEngine.supports.syncWrites, ...cause }) // @stage rawEngine.write:rawWriteAlone
    await syncUnlessWritesDo(rawEngine)
  }

  /**
   * Returns the result of a read once all that it may have seen is durable. A raw engine can show a write before its
   * sync has ended, and a power loss would then take back a value that a client has read.
   */
  async onceDurable<Result>(read: Promise<Result>): Promise<Result> {
    const result = await read
    // The clients of a failed write learn of its error.
    await this.#lastRawWrite?.catch(() => undefined)
    return result
  }

  /** Returns a tracer that skips stages after {@link close}, so that no breakpoint pauses the batch for which it waits. */
  #traceUntilClosed(trace: RequestTrace): Tracer {
    const { traceId } = trace
    return { traceId, enter: (name, describe) => (this.#isClosed ? noopStage : trace.enter(name, describe)) }
  }
}

function addedBytes({ work, command }: TimestampedWrite): number {
  if (!(work instanceof Uint8Array)) return bytesAddedByDatum(work)
  assert(command.transaction !== undefined, 'an encoded command belongs to a transaction')
  return bytesAddedByTransaction(command.transaction.request)
}

/**
 * Makes the writes so far durable on a raw engine that keeps data, but cannot sync a single write. A raw engine without a
 * log then writes all its data.
 */
export async function syncUnlessWritesDo(rawEngine: RawEngine): Promise<void> {
  if (rawEngine.supports.persistent && !rawEngine.supports.syncWrites) await rawEngine.sync()
}

/** Returns the record of a region without Raft after one more batch. Its applied index counts the batches. */
export function recordAfterBatch({ applied }: RaftRecord, bounds: VersionBounds): RaftRecord {
  return { ...bounds, applied: { ...applied, last: { index: applied.last.index + 1, term: 1 } } }
}

/** Replaces an error that a lack of disk space or file descriptors has caused with the one that clients expect. */
export function toWriteError(regionId: number, error: unknown): unknown {
  const shortage = shortageOf(error)
  return shortage === undefined ? error : writesRefused(regionId, shortage, error)
}
