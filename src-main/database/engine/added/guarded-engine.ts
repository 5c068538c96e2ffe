// Runs an Engine that a user has added, so that its mistakes fail only its own regions.
//
// Every call goes through `#call`. If the engine throws, returns something of the wrong type, or does not answer, the
// state of that region is unknown. So the region fails: until the store restarts, all its requests get an error with the
// author's line. Its rows stay, and it can still be deleted. The store also remains its leader, so that clients get this
// error at once, instead of waiting for an election. A batch that reaches beyond the engine's regions is refused.
//
// The guard also does what is the same for all engines with one replica: it reports the leader, refuses requests for
// unknown regions, and marks the stages at which a request enters and leaves the engine. For a replicated Engine,
// RaftKvEngine reports the leader and marks those stages; see replicated-engine.ts.

import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, messageOfThrown, withUserLine, type SourceLine, type UserSource } from '#base/user-source'
import type { Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { RaftNodeStatus } from '#database/raft/node/raft-node-status'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { stage } from '#database/tracing/stage'
import type { RequestTrace, TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { Engine, EngineTransactions, RegisteredEngine, TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import {
  engineClosed,
  notLeader,
  outcomeUnknown,
  regionExists,
  replicaNotFound,
  requestCancelled,
} from '../engine-errors'
import type { EngineListener } from '../engine-listener'
import { plainReader, type EngineReader, type EngineScan } from '../engine-reader'
import type { Collector } from '../mvcc/region-collector'
import { toWriteError } from '../single-replica/region-writer'
import { ONLY_TERM, RocksEngine, singleReplicaStatus } from '../single-replica/single-replica-engine'
import type { WriteDatum, WriteResult } from '../write-data'
import { answerShapes, type Shape } from './answer-shapes'
import { createMvcc } from './create-mvcc'
import { OwnedKeys } from './owned-keys'
import type { EngineHost, RaftListener, UpperEngineModule } from './upper-engine-module'

/** How long an added engine may take to answer, without its waits for the store. Clients wait longer, so they get the error. */
export const ANSWER_TIMEOUT_MS = 5_000
const TICK_MS = 100
const MAX_QUOTED_LENGTH = 500
const REQUIRED_METHODS = ['addRegion', 'removeRegion', 'deleteData', 'asyncWrite', 'newReader', 'close'] as const
/** The methods whose time grows with the size of a region. They may take any time while they keep the store busy. */
const LONG_METHODS: ReadonlySet<string> = new Set([
  'addRegion',
  'deleteData',
  'collect',
  'scan',
  'versions',
  'measure',
  'findSplitKey',
  'readTransactions',
])
/** The codes of errors that an engine only passes on: refusals for the client, and faults of the raw engine. */
const STORE_ERROR_CODES = /^(DINGODB_ERROR|CANCELLED|DISK_.*|ENGINE_(IO|CLOSED|CORRUPTION))$/
const REFUSALS: readonly string[] = ['EKEY_NOT_FOUND', 'EILLEGAL_PARAMTETERS', 'ENOT_SUPPORT']

/** A user's module, and its source. */
export interface LoadedEngine {
  readonly module: UpperEngineModule
  readonly source: UserSource
}

export interface GuardedEngineOptions {
  readonly name: string
  /** The engine's module, or undefined if the store has regions of this engine, but has not loaded it. */
  readonly loaded: LoadedEngine | undefined
  /** The errors of the modules that have not loaded, which may explain why `loaded` is undefined. */
  readonly loadErrors?: readonly SandboxError[]
  readonly clock: Clock
  readonly storeId: number
  readonly rawEngine: RawEngine
  readonly timestamps: TimestampProvider
  readonly probe: TraceProbe
  readonly listener?: EngineListener | undefined
  /** The store's RaftKvEngine, if the regions of this engine are replicated. */
  readonly raft?: RegisteredEngine | undefined
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** A shorter wait than {@link ANSWER_TIMEOUT_MS}, for a test that has already seen the engine exceed that. */
  readonly timeoutMs?: number
  /** Reports that the engine or one of its regions has failed. The store continues. */
  readonly onFailure: (error: SandboxError) => void
}

interface GuardedRegion {
  readonly id: number
  /** The number of writes since the region was started. The store measures the region again when it has changed. */
  writeCount: number
  failure?: SandboxError
}

interface PendingCall {
  readonly region: GuardedRegion
  readonly method: string
  readonly reject: (error: unknown) => void
  readonly answer: () => Promise<unknown>
  waitedMs: number
}

/** An added Engine as an entry of Storage. Calls for a failed region throw DINGODB_ERROR EINTERNAL. */
export class GuardedEngine implements RegisteredEngine {
  readonly name: string
  readonly rawEngine: RawEngine
  readonly transactions: EngineTransactions | undefined
  readonly #options: GuardedEngineOptions
  readonly #host: EngineHost
  readonly #regions = new Map<number, GuardedRegion>()
  readonly #pendingCalls = new Set<PendingCall>()
  readonly #ownedKeys = new OwnedKeys()
  /** The calls for which the engine waits: to the raw engine, for a timestamp, or between collections. */
  readonly #storeCalls = new Set<{ ticks: number }>()
  readonly #raftListeners: RaftListener[] = []
  /** The user's engine, or the error that has kept it from being created. */
  readonly #engine: Engine | SandboxError
  /** The error that has failed all regions. */
  #engineFailure: SandboxError | undefined
  #timer: Timer | undefined
  #isClosed = false

  constructor(options: GuardedEngineOptions) {
    this.name = options.name
    this.rawEngine = options.rawEngine
    this.#options = options
    this.#host = this.#createHost()
    this.#engine = this.#createEngine()
    if (SandboxError.is(this.#engine)) {
      this.#engineFailure = this.#engine
      options.onFailure(this.#engine)
    }
    // An engine that does not run must answer transactions with its failure, too.
    if (SandboxError.is(this.#engine) || this.#engine.transactions !== undefined)
      this.transactions = this.#guardTransactions()
  }

  /** Whether the engine was created, and has not failed as a whole. */
  get isRunning(): boolean {
    return this.#engineFailure === undefined
  }

  get isReplicated(): boolean {
    return this.#options.raft !== undefined
  }

  /** Whether the engine has the optional method `collector`. */
  get hasCollector(): boolean {
    return !SandboxError.is(this.#engine) && this.#engine.collector !== undefined
  }

  /** The errors that requests get now. An engine that is not loaded counts only while it has regions. */
  get failures(): readonly SandboxError[] {
    if (this.#engineFailure === undefined) return [...this.#regions.values()].flatMap(({ failure }) => failure ?? [])
    return this.#options.loaded === undefined && this.#regions.size === 0 ? [] : [this.#engineFailure]
  }

  /** The ids of the regions whose requests get one of the {@link failures}. */
  get failedRegionIds(): readonly number[] {
    return [...this.#regions.values()].flatMap((region) => (this.#failureOf(region) === undefined ? [] : region.id))
  }

  async addRegion(replica: Replica, peers: Members | undefined): Promise<void> {
    const { listener, storeId } = this.#options
    if (this.#isClosed) throw engineClosed()
    if (this.#regions.has(replica.id)) throw regionExists(replica.id)
    const region = { id: replica.id, writeCount: 0 }
    // Replicated rows may change only through the log.
    if (!this.isReplicated) this.#ownedKeys.add(replica)
    await this.#callDespiteFailure(region, 'addRegion', (engine) => engine.addRegion(replica, peers))
    if (this.#isClosed) throw engineClosed()
    this.#regions.set(region.id, region)
    listener?.leaderChanged?.(region.id, storeId)
    listener?.leaderStarted?.(region.id, ONLY_TERM)
  }

  async removeRegion(id: number): Promise<void> {
    const region = this.#regions.get(id)
    if (region === undefined) return
    this.#regions.delete(id)
    this.#options.probe.endRegion(id)
    await this.#drain(region)
    await this.#release(region, 'removeRegion', (engine) => engine.removeRegion(id))
    this.#options.listener?.leaderStopped?.(id)
  }

  async deleteData(replica: Replica): Promise<void> {
    if (this.#regions.has(replica.id)) throw regionExists(replica.id)
    const region = { id: replica.id, writeCount: 0 }
    if (!this.isReplicated) this.#ownedKeys.add(replica)
    await this.#callDespiteFailure(region, 'deleteData', (engine) => engine.deleteData(replica))
    // The user has dropped the table, so its rows must go even if the engine cannot delete them.
    if (this.#failureOf(region) !== undefined && !this.isReplicated) await this.#host.mvcc.deleteRegion(replica)
    this.#ownedKeys.delete(replica.id)
  }

  async asyncWrite(context: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    const trace = this.#traceInMethod(context, 'asyncWrite')
    await stage(trace, 'engine.asyncWrite:added', { engine: this.name, datum })
    const write = (engine: Engine) => engine.asyncWrite(context, datum) // @stage engine.asyncWrite:added
    const { ts, keyStates, entry } = await this.#write(context, 'asyncWrite', write, answerShapes.asyncWrite(datum))
    const result = { ts, keyStates, ...(this.isReplicated && { entry }) }
    return stage(trace, 'closure.run', { result }, () => result)
  }

  async newReader(context: EngineContext): Promise<EngineReader> {
    await stage(this.#traceInMethod(context, 'newReader'), 'engine.newReader:added', { engine: this.name })
    const region = this.#requireRegion(context.regionId)
    const reader = await this.#call(region, 'newReader', (engine) => engine.newReader(context), answerShapes.newReader) // @stage engine.newReader:added
    return {
      kvGet: (key, ts) => this.#call(region, 'kvGet', () => reader.kvGet(key, ts), answerShapes.kvGet),
      kvBatchGet: (keys, ts) =>
        this.#call(region, 'kvBatchGet', () => reader.kvBatchGet(keys, ts), answerShapes.kvBatchGet(keys.length)),
      scan: (options) => this.#guardScan(region, () => reader.scan(options)),
      versions: (range, options) =>
        this.#call(region, 'versions', () => reader.versions(range, options), answerShapes.versions),
      measure: (range, options) =>
        this.#call(region, 'measure', () => reader.measure(range, options), answerShapes.measure),
      findSplitKey: (range, position) =>
        this.#call(region, 'findSplitKey', () => reader.findSplitKey(range, position), answerShapes.findSplitKey),
    }
  }

  collector(regionId: number): Collector | undefined {
    const region = this.#regions.get(regionId)
    if (region === undefined || this.#failureOf(region) !== undefined) return undefined
    try {
      const collector = (this.#engine as Engine).collector?.(regionId)
      if (collector === undefined) return undefined
      return {
        removableAt: collector.removableAt,
        collect: (context, safePoint, pause) =>
          this.#write(context, 'collect', () =>
            collector.collect(context, safePoint, async (removed) => {
              await this.#awaitStore(pause(removed))
              // The removal of the region waits for this call.
              this.#requireRegion(regionId)
            }),
          ),
      }
    } catch (thrown) {
      this.#handleThrown(region, 'collector', thrown)
      return undefined
    }
  }

  status(regionId: number): RaftNodeStatus | undefined {
    const region = this.#regions.get(regionId)
    if (region === undefined) return undefined
    const status = singleReplicaStatus(this.#options.storeId, region.writeCount)
    return this.#failureOf(region) === undefined ? status : { ...status, raftState: 'STATE_ERROR' }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const regionId of this.#regions.keys()) this.#options.probe.endRegion(regionId)
    this.#regions.clear()
    try {
      await this.#drain()
      await this.#release({ id: 0, writeCount: 0 }, 'close', (engine) => engine.close())
    } finally {
      this.#timer?.cancel()
      for (const { reject } of this.#pendingCalls) reject(engineClosed())
    }
  }

  /** Calls the author's listeners if the region is one of this engine. If one throws, the region fails. */
  reportLeadership(regionId: number, isLeader: boolean): void {
    const region = this.#regions.get(regionId)
    if (region === undefined || this.#failureOf(region) !== undefined) return
    const method = 'onLeadershipChange'
    try {
      for (const listener of this.#raftListeners) listener[method]?.(regionId, isLeader)
    } catch (thrown) {
      const line = this.#source?.lineOf(thrown) ?? this.#source?.lineOfMethod(method)
      this.#fail(region, text('addedEngines.threw', { method, error: quote(thrown) }), line)
    }
  }

  /** Fails all regions, after an error of the engine that belongs to no call, such as one in a timer. */
  failAll(thrown: unknown): void {
    if (this.#engineFailure !== undefined) return
    const reason = text('addedEngines.uncaught', { error: quote(thrown) })
    this.#engineFailure = this.#failure(0, reason, this.#source?.lineOf(thrown))
    for (const { reject } of this.#pendingCalls) reject(this.#engineFailure)
    this.#pendingCalls.clear()
    this.#options.onFailure(this.#engineFailure)
  }

  get #source(): UserSource | undefined {
    return this.#options.loaded?.source
  }

  #createEngine(): Engine | SandboxError {
    const { loaded, name, loadErrors = [] } = this.#options
    if (loaded === undefined) {
      return dingoError(Errno.EENGINE_NOT_FOUND, text('addedEngines.notLoaded', { name }), {
        advice:
          loadErrors.length === 0
            ? text('addedEngines.addAgain')
            : [...loadErrors.flatMap((error) => error.text ?? []), text('addedEngines.correctIt')],
      })
    }
    const method = 'createEngine'
    const line = loaded.source.lineOfMethod(method)
    try {
      const engine = loaded.module.createEngine(this.#host)
      const missing = REQUIRED_METHODS.filter((required) => typeof engine?.[required] !== 'function')
      if (missing.length > 0)
        return this.#failure(0, text('addedEngines.noMethods', { methods: missing.join(', ') }), line)
      if (this.isReplicated && this.#raftListeners.length === 0)
        return this.#failure(0, text('addedEngines.withoutRaft'), line)
      return engine.replication === undefined ? engine : this.#failure(0, text('addedEngines.replicates'), line)
    } catch (thrown) {
      return this.#failure(
        0,
        text('addedEngines.threw', { method, error: quote(thrown) }),
        loaded.source.lineOf(thrown) ?? line,
      )
    }
  }

  #createHost(): EngineHost {
    const { name: engine, clock, storeId, probe, settings = {} } = this.#options
    const rawEngine = this.#countingWaits(this.rawEngine, {
      write: async (batch, options) => {
        this.#ownedKeys.check(batch.operations)
        await this.rawEngine.write(batch, options)
      },
      close() {
        throw new SandboxError('INVALID_ARGUMENT', text('addedEngines.closesRawEngine'))
      },
    })
    const timestamps = this.#countingWaits(this.#options.timestamps)
    const wallTimeMs = () => clock.wallTimeMs()
    const atCaller = (context: EngineContext) => ({ ...context, trace: this.#traceAtCaller(context) })
    return {
      rawEngine,
      timestamps,
      wallTimeMs,
      settings,
      refuse: (code, message) => {
        // Other codes would make clients look for another leader, or repeat the write.
        if (!REFUSALS.includes(code)) throw new TypeError(`The code must be one of ${REFUSALS.join(', ')}`)
        throw dingoError(Errno[code], message ?? text('addedEngines.refused', { name: engine }))
      },
      mvcc: createMvcc({ rawEngine, timestamps, wallTimeMs, atCaller }),
      stage: async (context, name, data = {}, work) =>
        stage(this.#traceAtCaller(context), 'engine.custom', { engine, name: String(name), data }, work), // @stage engine.custom
      createRocksEngine: () => new RocksEngine({ env: { clock }, rawEngine, timestamps, storeId, probe }),
      createRaftKvEngine: (listener = {}) => this.#offerRaft(listener),
    }
  }

  #offerRaft(listener: RaftListener): Engine {
    const { raft } = this.#options
    if (raft === undefined) throw new SandboxError('INVALID_ARGUMENT', text('addedEngines.notDeclaredReplicated'))
    this.#raftListeners.push(listener)
    const leftToStore = async (): Promise<void> => undefined
    return {
      addRegion: leftToStore,
      removeRegion: leftToStore,
      deleteData: leftToStore,
      close: leftToStore,
      asyncWrite: async (context, datum) => this.#awaitStore(raft.asyncWrite(context, datum)),
      newReader: async (context) => plainReader(this.#countingWaits(await this.#awaitStore(raft.newReader(context)))),
      transactions: raft.transactions && this.#countingWaits(raft.transactions),
    }
  }

  #guardTransactions(): EngineTransactions {
    const partOf = (engine: Engine) => engine.transactions as EngineTransactions
    return {
      transact: (context, request) =>
        this.#write(context, 'transact', (engine) => partOf(engine).transact(context, request)),
      readTransactions: async (context, scope, read) =>
        this.#call(this.#requireRegion(context.regionId), 'readTransactions', (engine) =>
          partOf(engine).readTransactions(context, scope, read),
        ),
    }
  }

  #guardScan(region: GuardedRegion, open: () => EngineScan): EngineScan {
    try {
      const scan = open()
      return {
        next: (maxCount, maxBytes) =>
          this.#call(region, 'scan', () => scan.next(maxCount, maxBytes), answerShapes.next),
        close: () => this.#release(region, 'scan', () => scan.close()),
      }
    } catch (thrown) {
      throw this.#handleThrown(region, 'scan', thrown)
    }
  }

  async #write<Result>(
    context: EngineContext,
    method: string,
    work: (engine: Engine) => Promise<Result>,
    shape?: Shape,
  ): Promise<Result> {
    const region = this.#requireRegion(context.regionId)
    if (context.rpc?.aborted === true) throw requestCancelled(region.id)
    const hadFailed = this.#failureOf(region) !== undefined
    try {
      return await this.#call(region, method, work, shape)
    } catch (thrown) {
      const failure = this.#failureOf(region)
      // The write may already be in the log.
      if (this.isReplicated && !hadFailed && failure !== undefined) throw outcomeUnknown(region.id, failure)
      throw toWriteError(region.id, thrown)
    } finally {
      region.writeCount += 1
    }
  }

  /** Calls the engine. If it throws, hangs, or its answer does not have this shape, the region fails. */
  #call<Result>(
    region: GuardedRegion,
    method: string,
    work: (engine: Engine) => Promise<Result>,
    shape?: Shape,
  ): Promise<Result> {
    const failure = this.#failureOf(region)
    if (failure !== undefined) return Promise.reject(this.#redirectionFrom(region) ?? failure)
    const checkedAnswer = async () => {
      const result = await work(this.#engine as Engine)
      if (shape?.(result) !== false) return result
      throw this.#fail(region, text('addedEngines.wrongType', { method }), this.#source?.lineOfMethod(method))
    }
    const answer = new Promise<Result>((resolve, reject) => {
      const call: PendingCall = { region, method, reject, answer: () => answer, waitedMs: 0 }
      this.#pendingCalls.add(call)
      this.#timer ??= this.#options.clock.setRepeatingTimer(TICK_MS, () => this.#tick())
      void checkedAnswer()
        .then(resolve, (thrown: unknown) => reject(this.#handleThrown(region, method, thrown)))
        .finally(() => this.#pendingCalls.delete(call))
    })
    return answer
  }

  /** Works like `#call`, for steps that the store must finish. A failure is already reported, and later requests get it. */
  async #callDespiteFailure(
    region: GuardedRegion,
    method: string,
    work: (engine: Engine) => Promise<void>,
  ): Promise<void> {
    try {
      await this.#call(region, method, work)
    } catch (thrown) {
      if (this.#failureOf(region) === undefined) throw thrown
    }
  }

  /** Lets the engine release timers and iterators. After a failure it may hang, so the store then does not wait for it. */
  async #release(region: GuardedRegion, method: string, work: (engine: Engine) => Promise<void>): Promise<void> {
    const engine = this.#engine
    if (this.#failureOf(region) === undefined) return this.#callDespiteFailure(region, method, work)
    // The failure is already reported, and a further error would only follow from it.
    if (!SandboxError.is(engine)) (async () => work(engine))().catch(() => undefined)
  }

  /** Waits for the calls of one region or of all, so that no write lands after the region's end. */
  async #drain(region?: GuardedRegion): Promise<void> {
    const calls = [...this.#pendingCalls].filter((call) => call.region === (region ?? call.region))
    await Promise.allSettled(calls.map(({ answer }) => answer()))
  }

  /** Counts the time of the calls in flight. A slow disk, missing coordinators and breakpoints are not the engine's fault. */
  #tick(): void {
    if (this.#pendingCalls.size === 0) {
      this.#timer?.cancel()
      this.#timer = undefined
    }
    for (const storeCall of this.#storeCalls) storeCall.ticks += 1
    if (this.#options.probe.hasPauses || [...this.#storeCalls].some(({ ticks }) => ticks > 1)) return
    const { timeoutMs = ANSWER_TIMEOUT_MS } = this.#options
    // Only the oldest call of a region counts, because the others may be queued after it.
    const countedRegions = new Set<GuardedRegion>()
    for (const call of this.#pendingCalls) {
      if (countedRegions.has(call.region) || (LONG_METHODS.has(call.method) && this.#storeCalls.size > 0)) continue
      countedRegions.add(call.region)
      call.waitedMs += TICK_MS
      if (call.waitedMs < timeoutMs) continue
      const { region, method } = call
      this.#fail(
        region,
        text('addedEngines.silent', { method, seconds: ANSWER_TIMEOUT_MS / 1000 }),
        this.#source?.lineOfMethod(method),
      )
    }
  }

  /** Wraps a part of the store, and the iterators and snapshots that it returns, to learn when the engine waits for them. */
  #countingWaits<Part extends object>(part: Part, overrides: Partial<Part> = {}): Part {
    const get = (target: Part, property: string | symbol) => {
      const member: unknown = Reflect.get(Object.hasOwn(overrides, property) ? overrides : target, property)
      if (typeof member !== 'function') return member
      return (...parameters: unknown[]) => {
        const result: unknown = member.apply(target, parameters)
        if (result instanceof Promise) return this.#awaitStore(result)
        return typeof result === 'object' && result !== null ? this.#countingWaits(result) : result
      }
    }
    return new Proxy(part, { get })
  }

  async #awaitStore<Result>(storeCall: Promise<Result>): Promise<Result> {
    const entry = { ticks: 0 }
    this.#storeCalls.add(entry)
    try {
      return await storeCall
    } finally {
      this.#storeCalls.delete(entry)
    }
  }

  /** Returns the error for the caller. Unless the engine has only passed on an error of the store, the region fails. */
  #handleThrown(region: GuardedRegion, method: string, thrown: unknown): SandboxError {
    if (SandboxError.is(thrown) && STORE_ERROR_CODES.test(thrown.code)) {
      // Refusals are frequent, and have the line that has called `refuse`.
      if (thrown.code !== 'DINGODB_ERROR') withUserLine(thrown, method, () => this.#source?.lineOfMethod(method))
      return thrown
    }
    const line = this.#source?.lineOf(thrown) ?? this.#source?.lineOfMethod(method)
    return this.#fail(region, text('addedEngines.threw', { method, error: quote(thrown) }), line)
  }

  #fail(region: GuardedRegion, reason: Text, line: SourceLine | undefined): SandboxError {
    if (region.failure !== undefined) return region.failure
    region.failure = this.#failure(region.id, reason, line)
    for (const call of this.#pendingCalls) {
      if (call.region !== region) continue
      this.#pendingCalls.delete(call)
      call.reject(region.failure)
    }
    this.#options.onFailure(region.failure)
    return region.failure
  }

  /** Creates the error of a failed region, or of the whole engine if `regionId` is 0. */
  #failure(regionId: number, cause: Text, line: SourceLine | undefined): SandboxError {
    const { name } = this
    const reason = line === undefined ? cause : text('addedEngines.atLine', { cause, line: formatSourceLine(line) })
    const description =
      regionId === 0
        ? text('addedEngines.failed', { name, reason })
        : text('addedEngines.regionFailed', { name, region: regionId, reason })
    return dingoError(Errno.EINTERNAL, description, {
      advice: text('addedEngines.correctIt'),
      details: { engine: name, isSilent: cause.id === 'addedEngines.silent', ...line },
    })
  }

  /** Returns the error that sends a client on, if the replica follows. The leader's Engine may still work. */
  #redirectionFrom({ id }: GuardedRegion): SandboxError | undefined {
    const status = this.#options.raft?.status(id)
    return status?.raftState === 'STATE_FOLLOWER' ? notLeader(id, status.leaderPeerId) : undefined
  }

  #failureOf(region: GuardedRegion): SandboxError | undefined {
    return this.#engineFailure ?? region.failure
  }

  #requireRegion(regionId: number): GuardedRegion {
    const region = this.#regions.get(regionId)
    if (region === undefined) throw replicaNotFound(regionId)
    return region
  }

  #traceInMethod({ trace }: EngineContext, method: string): RequestTrace | undefined {
    return this.isReplicated ? undefined : trace && this.#traceAt(trace, this.#source?.lineOfMethod(method))
  }

  #traceAtCaller({ trace }: EngineContext): RequestTrace | undefined {
    return trace && this.#traceAt(trace, this.#source?.lineOf(new Error()))
  }

  /** Returns the same trace, but its stages show this line of the author's code. */
  #traceAt(trace: RequestTrace, line: SourceLine | undefined): RequestTrace {
    const source = line && this.#source?.excerpt(line)
    return { ...trace, enter: (name, describe) => trace.enter(name, () => ({ ...describe(), source })) }
  }
}

/** Returns the text of anything that an engine can throw. */
function quote(thrown: unknown): string {
  return (thrown instanceof Error ? String(thrown) : messageOfThrown(thrown)).slice(0, MAX_QUOTED_LENGTH)
}
