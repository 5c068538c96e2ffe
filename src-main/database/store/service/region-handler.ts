import type { DescMethodUnary, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import type { EngineTimes } from '#database/engine/engine-context'
import { isTransactional } from '#database/engine/transactions/transaction-records'
import { isPlaceholderRange } from '#database/model/key-range'
import { isIndexRegion } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import type { CallContext, UnaryHandler } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { firstKeyOf as firstKeyOfRequest } from '#database/rpc/messages/request-keys'
import type { TraceProbe } from '#database/tracing/trace-probe'
import { WaitTimer } from '#database/tracing/wait-timer'
import { text } from '#locales/database/text'
import type { TimeInfoSchema } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { StoreService, type Context } from '#proto/dingodb/store_pb'
import type { StoreReporter } from '../heartbeat/store-report'
import type { Attempt, SlowRequests } from '../inspection/slow-requests'
import type { StoreMetrics } from '../inspection/store-metrics'
import type { StoreServerMeta } from '../meta/store-meta-manager'
import type { StoreReplicas } from '../meta/store-region-meta'
import type { Storage, StorageContext } from '../storage'
import type { StoreNodeOptions } from '../store-node-options'
import type { LockWaits } from './lock-waits'
import { withHints, type StoreLocations } from './region-hints'
import { requireRegion, type RequestCheck, type ServiceSettings, checkEpoch, checkState } from './request-checks'
import type { ReadThrottle, RequestKind, RequestsInFlight } from './requests-in-flight'
import type { ScanSessions } from './scan-sessions'
import { beginRequestTrace, type ServiceTrace } from './service-trace'
import type { TransactionStreams } from './transaction-streams'
import { usedKeysCounter } from './used-keys'

/** The parts of a store that its services use. */
export interface StoreServiceContext extends Pick<
  StoreNodeOptions,
  'faults' | 'onDataError' | 'hasLostKeys' | 'stalls' | 'hasUserEngine'
> {
  readonly clock: Clock
  readonly regions: StoreReplicas
  readonly storage: Storage
  readonly server: StoreLocations & Pick<StoreServerMeta, 'isClusterReadOnly' | 'limits'>
  readonly report: Pick<StoreReporter, 'regionMetrics' | 'storeOwnMetrics'>
  readonly requests: RequestsInFlight
  readonly reads: ReadThrottle
  readonly scans: ScanSessions
  readonly streams: TransactionStreams
  readonly lockWaits: Pick<LockWaits, 'recordResponse'>
  readonly metrics: StoreMetrics
  readonly slowRequests: Pick<SlowRequests, 'record'>
  readonly probe: TraceProbe
  /** The settings, which are read for every request because ControlConfig can change them. */
  readonly settings: ServiceSettings
}

/** The context of a request until its region is found. Its times are on the monotonic clock. */
interface RequestContext {
  /** The RPC that brought the request. */
  readonly rpc: CallContext
  /** The request's trace, or undefined if it is not traced. */
  readonly serviceTrace: ServiceTrace | undefined
  readonly arrivedMs: number
  /** When the request left the queue of reads, or `arrivedMs` if it did not wait. */
  startedMs: number
  readonly timer: WaitTimer
}

/** The context of a request to a region. It keeps the checked epoch, so that later steps fail after a split. */
export interface RegionRequestContext extends RequestContext, Omit<StorageContext, 'rpc' | 'timer'> {
  /** When the write began, on the monotonic clock; undefined for reads. */
  writeStartedMs: number | undefined
  readonly times: EngineTimes
}

type StoreMethods = (typeof StoreService)['method']
type RegionMethodName = {
  [Name in keyof StoreMethods]: StoreMethods[Name] extends DescMethodUnary
    ? MessageShape<StoreMethods[Name]['input']> extends { context?: Context | undefined }
      ? Name
      : never
    : never
}[keyof StoreMethods]

/** Describes how a method that is addressed to a region is executed. */
export interface RegionHandlerOptions<Method extends DescMethodUnary> {
  readonly kind: RequestKind
  /** Returns whether a request has nothing to do. As in DingoDB, it then succeeds without the remaining checks. */
  readonly isEmpty?: (request: Request<Method>) => boolean
  readonly execute: (request: Request<Method>, call: RegionRequestContext) => Promise<Response<Method>>
  /** Returns the key by which traces and the list of slow requests name a request. Methods of StoreService need not set it. */
  readonly firstKey?: (request: object, region: Replica) => Uint8Array | undefined
  /** The checks that traces list. Methods of StoreService need not set them. */
  readonly checks?: readonly RequestCheck[]
  /**
   * Returns the keys of a successful call for the heat map, with undefined for the region as a whole. Methods of
   * StoreService need not set it.
   */
  readonly usedKeys?: (
    call: RegionRequestContext,
    request: Request<Method>,
    response: Response<Method>,
  ) => ReadonlyArray<Uint8Array | undefined>
}

type Request<Method extends DescMethodUnary> = MessageShape<Method['input']>
type Response<Method extends DescMethodUnary> = MessageInitShape<Method['output']>

/** Creates the handler of one method of StoreService; see {@link methodHandler}. */
export function regionHandler<Name extends RegionMethodName>(
  name: Name,
  context: StoreServiceContext,
  options: RegionHandlerOptions<StoreMethods[Name]>,
): UnaryHandler<StoreMethods[Name]> {
  return methodHandler(StoreService.method[name], context, options, (region) => {
    checkRegionKind(region, name, options.kind)
  })
}

/**
 * Creates the handler of one method. Its `execute` checks the request, calls Storage and answers. The wrappers that are
 * listed here do everything else: a request passes them from first to last, and its response in reverse. They can refuse a
 * write, but only a breakpoint makes it wait there. So to follow a write, continue at its `execute`.
 * @param checkKind throws if the method does not suit the region's kind of data
 */
export function methodHandler<Method extends DescMethodUnary>(
  method: Method,
  store: StoreServiceContext,
  options: RegionHandlerOptions<Method>,
  checkKind: (region: Replica) => void,
): UnaryHandler<Method> {
  const storeWrappers = [withReadThrottle, withMetrics, withTracing]
  // Between the two lists, `withRegion` finds the region.
  const regionWrappers = [withErrorHints, withRegionChecks, withRequestLimit, withTimeInfo, withKeyCounts]

  const { firstKey } = options
  const firstKeyOf: ServedMethod['firstKeyOf'] = (request) => {
    if (firstKey === undefined) return firstKeyOfRequest(request)
    const region = store.regions.find(Number(request.context?.regionId ?? 0n))
    return region && firstKey(request, region)
  }
  // The wrappers use only the fields that the messages of all methods share.
  const served = {
    ...options,
    name: method.localName,
    protocolName: method.name,
    checkKind,
    firstKeyOf,
  } as unknown as ServedMethod
  const handleInRegion = regionWrappers.reduceRight((next, wrap) => wrap(next, store, served), served.execute)
  const findRegion = withRegion(handleInRegion, store, served)
  const handleInStore = storeWrappers.reduceRight((next, wrap) => wrap(next, store, served), findRegion)

  const { probe, clock, stalls, hasUserEngine } = store
  return function handle(request, rpc) {
    const isTraced = probe.isOn || rpc.traceId !== undefined
    const serviceTrace = isTraced
      ? beginRequestTrace(probe, method, request, rpc, firstKeyOf(request as Attempt['request']), options.checks)
      : undefined
    const arrivedMs = clock.monotonicMs()
    const timer = new WaitTimer(clock, stalls, arrivedMs, hasUserEngine)
    return handleInStore(request, { rpc, serviceTrace, arrivedMs, startedMs: arrivedMs, timer }) as Promise<
      Response<Method>
    >
  }
}

type Handler<Call> = (request: Message & { context?: Context }, call: Call) => Promise<{ responseInfo?: object }>
type Wrapper<Call, NextCall = Call> = (
  next: Handler<NextCall>,
  store: StoreServiceContext,
  method: ServedMethod,
) => Handler<Call>

interface ServedMethod extends Omit<RegionHandlerOptions<DescMethodUnary>, 'execute'> {
  /** The name in generated code, such as `kvPut`, and in the protocol, such as `KvPut`. */
  readonly name: string
  readonly protocolName: string
  readonly firstKeyOf: Attempt['firstKeyOf']
  readonly execute: Handler<RegionRequestContext>
  readonly checkKind: (region: Replica) => void
}

/** Delays a read if enough others have begun in this turn of the event loop. */
const withReadThrottle: Wrapper<RequestContext> = (next, { reads, clock }, { kind }) => {
  if (kind === 'write') return next
  return function throttleRead(request, call) {
    const admitted = reads.acquire()
    if (admitted === undefined) return next(request, call)
    return admitted.then(() => {
      call.startedMs = clock.monotonicMs()
      return next(request, call)
    })
  }
}

/** Records the method's latency and errors, keeps the request if it is slow or fails, and reports damaged data to the node. */
const withMetrics: Wrapper<RequestContext> = (next, store, { name, protocolName: method, firstKeyOf }) => {
  const { metrics, slowRequests, stalls, clock, onDataError } = store
  const methodMetrics = metrics.method(name)
  return async function recordMetrics(request, call) {
    const { rpc, arrivedMs, timer } = call
    let response: object | undefined
    let thrown: unknown
    stalls?.beginWork()
    timer.begin('engine', call.startedMs)
    try {
      return (response = await next(request, call))
    } catch (error) {
      thrown = error
      methodMetrics.errors++
      if (SandboxError.is(error, 'ENGINE_CORRUPTION')) onDataError?.(error)
      throw error
    } finally {
      const endedMs = clock.monotonicMs()
      const pausedMs = call.serviceTrace?.pausedMs ?? 0
      timer.stop(endedMs)
      stalls?.endWork()
      const attempt = { method, request, firstKeyOf, rpc, response, thrown, arrivedMs, endedMs, waits: timer.waits }
      // A request that a breakpoint has paused was not slow by itself.
      const earlierMs = pausedMs === 0 ? slowRequests.record(attempt) : 0
      // The wait for a lock or a leader counts, so that the slowest requests are the spikes of the chart.
      methodMetrics.latency.record(earlierMs + endedMs - call.startedMs - pausedMs)
    }
  }
}

/** Gives a traced request its first and last stage, at which breakpoints can pause it. */
const withTracing: Wrapper<RequestContext> = (next, { regions, clock }) => {
  return function traceRequest(request, call) {
    const { serviceTrace, startedMs } = call
    if (serviceTrace === undefined) return next(request, call)
    return serviceTrace.beginValidation().then(async () => {
      const region = regions.find(Number(request.context?.regionId ?? 0n))
      try {
        const response = await next(request, call)
        await serviceTrace.respond(region, response, clock.monotonicMs() - startedMs)
        return response
      } catch (thrown) {
        await serviceTrace.respondError(region, thrown, clock.monotonicMs() - startedMs)
        throw thrown
      }
    })
  }
}

/** Finds the region that the request names, and adds it to the context. */
const withRegion: Wrapper<RequestContext, RegionRequestContext> = (next, { regions, server, settings }, { kind }) => {
  return function findRegion(request, { rpc, serviceTrace, arrivedMs, startedMs, timer }) {
    const region = requireRegion(regions, request.context, server.storeId)
    return next(request, {
      region,
      regionId: region.id,
      epoch: region.epoch,
      readMode: kind === 'read' ? settings.readMode : undefined,
      rpc,
      trace: serviceTrace?.trace,
      serviceTrace,
      arrivedMs,
      startedMs,
      writeStartedMs: undefined,
      times: { write: undefined },
      timer,
    })
  }
}

/** Adds the leader's address or the current region to an error, so that the client knows where to retry. */
const withErrorHints: Wrapper<RegionRequestContext> = (next, { server }) => {
  return async function addErrorHints(request, call) {
    try {
      return await next(request, call)
    } catch (thrown) {
      throw withHints(thrown, call.region, server) // @stage service.respond:respondError
    }
  }
}

/** Refuses a method that the region cannot serve, and answers an empty request at once. */
const withRegionChecks: Wrapper<RegionRequestContext> = (next, store, { kind, checkKind, isEmpty }) => {
  return function checkRegion(request, call) {
    checkKind(call.region)
    if (kind === 'write' && store.hasLostKeys === true) checkNotLeadingWithLostKeys(call.region, store.server.storeId)
    return isEmpty?.(request) === true ? Promise.resolve({}) : next(request, call)
  }
}

/** Refuses a request if its region has too many in flight. */
const withRequestLimit: Wrapper<RegionRequestContext> = (next, { requests, settings }, { kind }) => {
  return async function limitRequests(request, call) {
    requests.enter(call.regionId, kind, settings.maxPendingRequests)
    try {
      return await next(request, call)
    } finally {
      requests.leave(call.regionId, kind)
    }
  }
}

/** Adds to the response how long each part of the request took. */
const withTimeInfo: Wrapper<RegionRequestContext> = (next, { clock }) => {
  return async function addTimeInfo(request, call) {
    const response = await next(request, call)
    const timeInfo = timeInfoOf(call, clock.monotonicMs())
    response.responseInfo = { ...response.responseInfo, timeInfo } // @stage service.respond
    return response
  }
}

/** Counts the keys that a request has used, for the heat map, and records the locks that it has met. */
const withKeyCounts: Wrapper<RegionRequestContext> = (next, { metrics, lockWaits }, { name, kind, usedKeys }) => {
  const countUsedKeys = usedKeysCounter(name, metrics.keyLoads[kind])
  return async function countKeys(request, call) {
    // A split can change the range while the request runs.
    const { range } = call.region
    const response = await next(request, call)
    lockWaits.recordResponse(request, response)
    countUsedKeys(range, request, response, usedKeys?.(call, request, response))
    return response
  }
}

/** Notes that a write has passed its checks, for its trace and its timings. Call it just before Storage. */
export function noteChecksPassed({ clock }: StoreServiceContext, call: RegionRequestContext): void {
  call.writeStartedMs = clock.monotonicMs()
  call.serviceTrace?.endValidation(call.region)
}

/**
 * Checks that a method suits the region's kind of data. Transactions and raw pairs do not see each other,
 * and the rows of an index region have a format that only IndexService writes.
 *
 * Raw reads of a transactional region are allowed, and find nothing: DingoDB has no such check, and its SQL layer
 * retries failed reads for a minute.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
function checkRegionKind(region: Replica, method: RegionMethodName, kind: RequestKind): void {
  const { id, range } = region
  if (isIndexRegion(region) && kind === 'write') {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeErrors.indexRegion', { region: id, method }), {
      details: { regionId: id, method },
    })
  }
  // A joining or merged replica has no range. Later checks refuse the request with an error that makes the client look
  // up the region again.
  if (isPlaceholderRange(range)) return
  const hasTransactions = isTransactional(range)
  if (hasTransactions === method.startsWith('txn') || (hasTransactions && kind === 'read')) return
  const message = hasTransactions
    ? text('storeErrors.onlyTransactions', { region: id, method })
    : text('storeErrors.noTransactions', { region: id })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { regionId: id, method } })
}

/**
 * Checks the region's epoch and state again. Call it after waiting or reading: the data of a region that was split,
 * moved or deleted meanwhile may be gone.
 * @throws SandboxError DINGODB_ERROR EREGION_VERSION; those of `checkState`
 */
export function checkRegionUnchanged(
  { server }: StoreServiceContext,
  { region }: RegionRequestContext,
  request: { readonly context?: Context | undefined },
): void {
  checkEpoch(region, request.context?.regionEpoch, server)
  checkState(region)
}

/** A follower passes, because it redirects the client. @throws SandboxError DINGODB_ERROR ESYSTEM_CLUSTER_READ_ONLY */
function checkNotLeadingWithLostKeys({ leaderStoreId }: Replica, storeId: number): void {
  if (leaderStoreId !== storeId) return
  throw dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, text('dataErrors.noWritesWithLostKeys'), {
    advice: text('advice.acceptLoss'),
  })
}

/**
 * Builds the field `time_info` of a response, with the meanings of DingoDB's common/tracker.h. Without a Raft log, the
 * whole write counts as store write time.
 */
function timeInfoOf(
  { arrivedMs, startedMs, writeStartedMs, times: { write } }: RegionRequestContext,
  endedMs: number,
): MessageInitShape<typeof TimeInfoSchema> {
  const totalRpcTimeNs = toNanoseconds(endedMs - arrivedMs)
  if (writeStartedMs === undefined) {
    return { totalRpcTimeNs, serviceQueueWaitTimeNs: toNanoseconds(startedMs - arrivedMs) }
  }
  if (write === undefined) {
    return {
      totalRpcTimeNs,
      prepairCommitTimeNs: toNanoseconds(writeStartedMs - startedMs),
      storeWriteTimeNs: toNanoseconds(endedMs - writeStartedMs),
    }
  }
  const { proposedMs, applyBeganMs, storeWriteMs, appliedMs } = write
  const committedMs = write.committedMs ?? applyBeganMs
  return {
    totalRpcTimeNs,
    prepairCommitTimeNs: toNanoseconds(proposedMs - startedMs),
    raftCommitTimeNs: toNanoseconds(committedMs - proposedMs),
    raftQueueWaitTimeNs: toNanoseconds(applyBeganMs - committedMs),
    raftApplyTimeNs: toNanoseconds(appliedMs - applyBeganMs),
    storeWriteTimeNs: toNanoseconds(appliedMs - storeWriteMs),
  }
}

const toNanoseconds = (ms: number): bigint => (ms === 0 ? 0n : BigInt(Math.round(ms * 1e6)))
