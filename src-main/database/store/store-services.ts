import type { DescService } from '@bufbuild/protobuf'
import { text } from '#locales/database/text'
import { DebugService } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { PushService } from '#proto/dingodb/push_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { UtilService } from '#proto/dingodb/util_pb'
import { ConsistencyService } from '#proto/sandbox/consistency_pb'
import { ReadPointService } from '#proto/sandbox/read_point_pb'
import { SplitKeyService } from '#proto/sandbox/scheduling_pb'
import type { ServiceHandlers } from '../rpc/call'
import { dingoError, toErrorMessage } from '../rpc/errors/dingo-error'
import { withFatalRequestGuard } from '../rpc/fatal-requests'
import { plainOf } from '../rpc/messages/plain'
import type { ServiceRegistry } from '../rpc/service-registry'
import type { ConsistencyChecker } from './consistency/consistency-checker'
import type { RegionController } from './controller/region-controller'
import type { CoordinatorTimestampProvider } from './coordinator-timestamp-provider'
import { createDebugService, type InspectionContext } from './inspection/debug-service'
import { createNodeService } from './inspection/node-service'
import type { StoreServerMeta } from './meta/store-meta-manager'
import { createReadPointService } from './service/read-point-service'
import type { StoreServiceContext } from './service/region-handler'
import { createStoreService, helloHandlers } from './service/store-service'
import { storageContext } from './storage'
import { createUtilService } from './vectors/util-service'
import { vectorReadHandlers } from './vectors/vector-reads'
import { vectorSearchHandlers } from './vectors/vector-search'
import { vectorWriteHandlers } from './vectors/vector-writes'

/** The service registries of a store's two ports: one for clients and coordinators, and one for Raft. */
export interface StorePorts {
  readonly server: ServiceRegistry
  readonly raft: ServiceRegistry
}

/** Registers a store's services. The transport serves the Raft messages of peers. */
export function registerStoreServices(
  ports: StorePorts,
  guard: ServiceGuard,
  context: StoreServiceContext &
    InspectionContext & {
      readonly controller: RegionController
      readonly server: StoreServerMeta
      readonly consistency: ConsistencyChecker
      readonly timestamps: CoordinatorTimestampProvider
    },
): void {
  const nodeService = guard.wrap<typeof NodeService>(createNodeService(context))
  ports.server
    .add(
      StoreService,
      guard.wrap<typeof StoreService>(withFatalRequestGuard(StoreService, createStoreService(context))),
    )
    .add(
      IndexService,
      guard.wrap<typeof IndexService>(withFatalRequestGuard(IndexService, createIndexService(context))),
    )
    .add(UtilService, guard.wrap<typeof UtilService>(createUtilService()))
    .add(NodeService, nodeService)
    .add(DebugService, guard.wrap<typeof DebugService>(createDebugService(context)))
    .add(SplitKeyService, guard.wrap<typeof SplitKeyService>(createSplitKeyService(context)))
    .add(ReadPointService, guard.wrap<typeof ReadPointService>(createReadPointService(context)))
    .add(ConsistencyService, guard.wrap<typeof ConsistencyService>(context.consistency.service))
    .add(PushService, guard.wrap<typeof PushService>(createPushService(context.controller, context.server)))
  ports.raft.add(NodeService, nodeService)
}

/** Creates the handlers of index.proto. Every store serves vectors here; DingoDB has separate index nodes. */
function createIndexService(context: StoreServiceContext): ServiceHandlers<typeof IndexService> {
  const transactionMethods = Object.keys(IndexService.method).filter((name) => name.startsWith('txn'))
  return {
    ...Object.fromEntries(transactionMethods.map((name) => [name, refuseTransaction])),
    ...helloHandlers(context),
    ...vectorWriteHandlers(context),
    ...vectorReadHandlers(context),
    ...vectorSearchHandlers(context),
  }
}

function refuseTransaction(): never {
  throw dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noTransactions'))
}

/** Creates the handler that finds the key at which a region can be split. */
function createSplitKeyService({
  regions,
  storage,
  server,
}: Pick<StoreServiceContext, 'regions' | 'storage' | 'server'>): ServiceHandlers<typeof SplitKeyService> {
  return {
    async findSplitKey(request) {
      const { regionId, ...splitPosition } = plainOf(request)
      const region = regions.find(regionId)
      if (region?.leaderStoreId !== server.storeId) {
        throw dingoError(Errno.ERAFT_NOTLEADER, text('storeRequests.notLeader', { regionId }))
      }
      const reader = await storage.newReader(storageContext(region, 'local'))
      const key = await reader.findSplitKey(region.range, splitPosition)
      return key === undefined ? {} : { key }
    },
  }
}

/** Creates the handlers for the coordinators' calls to a store (push.proto). An accepted command is on disk, but not finished. */
function createPushService(controller: RegionController, server: StoreServerMeta): ServiceHandlers<typeof PushService> {
  return {
    async pushStoreOperation({ storeOperation }, { traceId }) {
      if (storeOperation === undefined) {
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.emptyPush'))
      }
      const { storeId, regionCmds } = storeOperation
      if (storeId !== 0n && storeId !== BigInt(server.storeId)) {
        const message = text('storeRequests.pushForOtherStore', {
          storeId: text.node(Number(storeId)),
          ownStoreId: text.node(server.storeId),
        })
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { storeId: server.storeId } })
      }
      const responses = await controller.submit(regionCmds, traceId)
      return {
        regionCmdResults: responses.map(({ message, refusal }) => ({
          regionCmdId: message.id,
          regionCmdType: message.regionCmdType,
          ...(refusal && { error: toErrorMessage(refusal) }),
        })),
      }
    },

    pushHeartbeat({ heartbeatResponse }) {
      // Anyone can push, and a map with a high epoch would shut out the true ones. The next heartbeat fetches the map.
      server.update(undefined, heartbeatResponse?.clusterState)
      return {}
    },
  }
}

/** The state of a node's services. In `silent`, they never respond, as if the process had died. */
type ServiceState = 'starting' | 'open' | 'stopped' | 'silent'

type AnyHandler = (request: unknown, call: unknown) => unknown

/** Returns a promise that never settles. A shared one would keep all its waiters in memory. */
const neverSettle = () => new Promise<never>(() => undefined)

/** Admits requests only while the node runs. A store that is still loading would answer "region not found". */
export class ServiceGuard {
  #state: ServiceState = 'starting'

  /** Changes the state, unless it is `silent`, which is final. */
  set(state: ServiceState): void {
    if (this.#state !== 'silent') this.#state = state
  }

  /** Wraps handlers so that they return EREGION_UNAVAILABLE unless the state is `open`, and never respond if it is `silent`. */
  wrap<Service extends DescService>(handlers: ServiceHandlers<Service>): ServiceHandlers<Service> {
    const guardedHandlers: Record<string, AnyHandler> = {}
    for (const [name, handler] of Object.entries(handlers as Readonly<Record<string, AnyHandler | undefined>>)) {
      if (handler !== undefined) guardedHandlers[name] = (request, call) => this.#handle(handler, request, call)
    }
    return guardedHandlers as ServiceHandlers<Service>
  }

  #handle(handler: AnyHandler, request: unknown, call: unknown): unknown {
    if (this.#state === 'silent') return neverSettle()
    if (this.#state !== 'open') throw storeClosedError()
    const response = handler(request, call)
    if (!(response instanceof Promise)) return response
    return response.then(
      (value: unknown) => (this.#state === 'silent' ? neverSettle() : value),
      (thrown: unknown) => {
        if (this.#state === 'silent') return neverSettle()
        throw thrown
      },
    )
  }
}

const storeClosedError = (): Error =>
  dingoError(Errno.EREGION_UNAVAILABLE, text('storeErrors.closed'), { advice: text('advice.soonOrOther') })
