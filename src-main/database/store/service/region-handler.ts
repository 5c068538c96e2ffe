import type { DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import type { EngineTimes } from '#database/engine/engine-context'
import { isTransactional } from '#database/engine/transactions/transaction-records'
import { isPlaceholderRange } from '#database/model/key-range'
import { isIndexRegion } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import type { CallContext, UnaryHandler } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { StoreService, type Context } from '#proto/dingodb/store_pb'
import type { StoreReporter } from '../heartbeat/store-report'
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
import { timeInfoOf } from './time-info'
import type { TransactionStreams } from './transaction-streams'
import { usedKeysCounter } from './used-keys'

/** The parts of a store that its services use. */
export interface StoreServiceContext extends Pick<StoreNodeOptions, 'faults' | 'onDataError' | 'hasLostKeys'> {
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
  readonly probe: TraceProbe
  /** The settings, which are read for every request because ControlConfig can change them. */
  readonly settings: ServiceSettings
}

/** The context of a request to a region. It keeps the checked epoch, so that later steps fail after a split. */
export interface RegionRequestContext extends StorageContext {
  /** The RPC that brought the request. */
  readonly rpc: CallContext
  /** The request's trace, or undefined if it is not traced. */
  readonly serviceTrace: ServiceTrace | undefined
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
 * Creates the handler of one method: finds the region, limits requests in flight, records metrics, and adds hints for
 * clients to errors.
 * @param checkKind throws if the method does not suit the region's kind of data
 */
export function methodHandler<Method extends DescMethodUnary>(
  method: Method,
  context: StoreServiceContext,
  { kind, isEmpty, execute, checks, usedKeys }: RegionHandlerOptions<Method>,
  checkKind: (region: Replica) => void,
): UnaryHandler<Method> {
  const { regions, server, clock, requests, reads, settings, probe, lockWaits } = context
  const methodMetrics = context.metrics.method(method.localName)
  const countKeys = usedKeysCounter(method.localName, context.metrics.keyLoads[kind])

  return async function handle(request: Request<Method>, rpc: CallContext): Promise<Response<Method>> {
    const isTraced = probe.isOn || rpc.traceId !== undefined
    const serviceTrace = isTraced ? beginRequestTrace(probe, method, request, rpc, checks) : undefined
    const arrivedMs = clock.monotonicMs()
    if (kind === 'read') await reads.acquire()
    const startedMs = kind === 'read' ? clock.monotonicMs() : arrivedMs
    let region: Replica | undefined
    try {
      if (serviceTrace !== undefined) await serviceTrace.beginValidation()
      const { context: requestContext } = request as { context?: Context }
      region = requireRegion(regions, requestContext, server.storeId)
      checkKind(region)
      if (kind === 'write' && context.hasLostKeys === true) checkNotLeadingWithLostKeys(region, server.storeId)
      if (isEmpty?.(request) === true) {
        const response = {} as Response<Method>
        if (serviceTrace !== undefined) await serviceTrace.respond(region, response, 0)
        return response
      }
      const { range } = region
      requests.enter(region.id, kind, settings.maxPendingRequests)
      try {
        const call: RegionRequestContext = {
          region,
          regionId: region.id,
          epoch: region.epoch,
          readMode: kind === 'read' ? settings.readMode : undefined,
          rpc,
          trace: serviceTrace?.trace,
          serviceTrace,
          writeStartedMs: undefined,
          times: { write: undefined },
        }
        const response = await execute(request, call)
        lockWaits.recordResponse(request, response)
        countKeys(range, request, response, usedKeys?.(call, request, response))
        const endedMs = clock.monotonicMs()
        const timings = { arrivedMs, startedMs, writeStartedMs: call.writeStartedMs, endedMs }
        const responseInfo = {
          ...(response as { responseInfo?: object }).responseInfo,
          timeInfo: timeInfoOf(timings, call.times.write),
        }
        Object.assign(response, { responseInfo }) // @stage service.respond
        if (serviceTrace !== undefined) await serviceTrace.respond(region, response, clock.monotonicMs() - startedMs)
        return response
      } finally {
        requests.leave(region.id, kind)
      }
    } catch (thrown) {
      methodMetrics.errors++
      if (SandboxError.is(thrown, 'ENGINE_CORRUPTION')) context.onDataError?.(thrown)
      const error = region === undefined ? thrown : withHints(thrown, region, server) // @stage service.respond:respondError
      if (serviceTrace !== undefined) await serviceTrace.respondError(region, error, clock.monotonicMs() - startedMs)
      throw error
    } finally {
      methodMetrics.latency.record(clock.monotonicMs() - startedMs - (serviceTrace?.pausedMs ?? 0))
    }
  }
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
