import { create, type MessageInitShape } from '@bufbuild/protobuf'
import { bytesToHex } from '#base/bytes/hex'
import { minBigInt } from '#base/collections'
import { forEachInSlices } from '#base/env/time/in-slices'
import { TIMESTAMP_EPOCH_MS, timestampAt } from '#database/model/keys/timestamp'
import { peerOn } from '#database/model/region'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { VERSION_TAG } from '#database/rpc/messages/node-identity'
import { messageOf } from '#database/rpc/messages/plain'
import { replicaReportMessage } from '#database/rpc/messages/replica-report'
import { storeOf } from '#database/rpc/messages/store'
import { text } from '#locales/database/text'
import {
  CoordinatorMapSchema,
  CoordinatorState,
  LocationSchema,
  StoreInState,
  StoreMetricsSchema,
  StoreSchema,
} from '#proto/dingodb/common_pb'
import {
  CreateStoreResponseSchema,
  IdEpochType,
  UpdateGCSafePointRequest_GcFlagType,
  type CoordinatorService,
  type HelloRequest,
  type HelloResponseSchema,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ClusterFlagsSchema } from '#proto/sandbox/coordinator_meta_pb'
import { handleStoreHeartbeat } from '../liveness/heartbeat'
import type { MetaDraft } from '../meta/meta-state'
import { clusterFlags, counterOf, jobs, regions, stores, timestampBounds, type MetaView } from '../meta/meta-table'
import { cleanStoreOperations } from '../model/plan-drop'
import { joiningStore } from '../model/plan-peer-change'
import { requireKnown } from '../model/request-checks'
import { requireStore } from '../model/stores'
import { isSchedulingSetting } from '../scheduling/scheduling-settings'
import { requestFields } from './request-fields'
import { clusterStateOf, memoryInfoOf, storeMapOf, type GetServiceContext } from './service-context'

const KEYRING_BYTES = 16

type Handlers = ServiceHandlers<typeof CoordinatorService>

/** Creates the CoordinatorService handlers for coordinators, stores and the whole cluster. */
export function clusterHandlers(service: GetServiceContext): Handlers {
  const hello = async (request: HelloRequest): Promise<MessageInitShape<typeof HelloResponseSchema>> => {
    const { leadership, control, machine } = service()
    if (request.isJustVersionInfo) return { versionInfo: { gitTagName: VERSION_TAG } }
    // A follower answers with both an error and the map, as in DingoDB. The state is NEW even for a healthy coordinator.
    const error = await leadership.ready().then(
      () => undefined,
      (thrown: unknown) => toErrorMessage(thrown),
    )
    return {
      ...(error !== undefined && { error }),
      state: CoordinatorState.COORDINATOR_NEW,
      statusDetail: 'OK',
      ...(request.getMemoryInfo && { memoryInfo: memoryInfoOf(machine) }),
      clusterState: clusterStateOf(control.state),
    }
  }

  return {
    hello,
    getMemoryInfo: (request) => hello({ ...request, getMemoryInfo: true, isJustVersionInfo: false }),

    storeHeartbeat: (request) => handleStoreHeartbeat(service(), request),

    async getCoordinatorMap(request) {
      const { leadership, node, control } = service()
      if (request.getCoordinatorMap) await leadership.readBarrier()
      const leaderLocation = leadership.leader?.serverLocation
      const location = leaderLocation && create(LocationSchema, leaderLocation)
      const coordinators = node.coordinators.map(({ id, serverLocation }) => ({
        id,
        state: CoordinatorState.COORDINATOR_NORMAL,
        location: serverLocation,
      }))
      const epoch = counterOf(control.state, IdEpochType.EPOCH_COORINATOR)
      return {
        epoch,
        // DingoDB has four Raft groups where we have one, so all four have the same leader.
        ...(location !== undefined && {
          leaderLocation: location,
          kvLeaderLocation: location,
          tsoLeaderLocation: location,
          autoIncrementLeaderLocation: location,
        }),
        coordinatorLocations: node.coordinators.map(({ serverLocation }) => serverLocation),
        ...(request.getCoordinatorMap && { coordinatorMap: messageOf(CoordinatorMapSchema, { epoch, coordinators }) }),
      }
    },

    getStoreMap(request) {
      const { control, liveness } = service()
      return control.read((state) => {
        const epoch = counterOf(state, IdEpochType.EPOCH_STORE)
        const storemap = storeMapOf(state, liveness, epoch)
        const wanted = request.filterStoreTypes
        const listed = storemap.stores.filter(({ storeType }) => wanted.length === 0 || wanted.includes(storeType))
        return { epoch, storemap: { ...storemap, stores: listed } }
      })
    },

    createStore() {
      const { control, context, keyrings } = service()
      return control.run((draft) => {
        let storeId = draft.nextId(IdEpochType.ID_NEXT_STORE)
        while (draft.get(stores, storeId) !== undefined) storeId = draft.nextId(IdEpochType.ID_NEXT_STORE)
        const keyring = bytesToHex(keyrings.bytes(KEYRING_BYTES))
        const emptyStore = storeOf(create(StoreSchema))
        draft.put(stores, storeId, {
          ...emptyStore,
          id: storeId,
          keyring,
          state: 'STORE_NEW',
          changeCount: 1,
          createdAtMs: context.wallTimeMs(),
        })
        return messageOf(CreateStoreResponseSchema, { storeId, keyring })
      })
    },

    async deleteStore(request) {
      const { control, context, liveness, reports } = service()
      const { storeId } = requestFields(request)
      await control.run((draft) => {
        const store = requireStoreWithKeyring(draft, storeId, request.keyring)
        const isUsed =
          draft.list(jobs).some((job) => joiningStore(job) === storeId) ||
          draft.list(regions).some((region) => peerOn(region, storeId) !== undefined)
        if (isUsed || (store.inState === 'STORE_IN' && store.state === 'STORE_NORMAL')) {
          throw dingoError(Errno.ESTORE_IN_USE, text('coordinatorRequests.storeInUse', { storeId: text.node(storeId) }))
        }
        draft.delete(stores, storeId)
        cleanStoreOperations(draft, context, storeId)
      })
      liveness.forget(storeId)
      reports.forgetStore(storeId)
      return {}
    },

    updateStore(request) {
      const { storeId } = requestFields(request)
      requireKnown(StoreInState, request.storeInState, text('coordinatorRequests.nouns.storeInState'))
      const inState = enumName(StoreInState, request.storeInState)
      return service().control.run((draft) => {
        const store = requireStoreWithKeyring(draft, storeId, request.keyring)
        if (store.inState !== inState)
          draft.put(stores, storeId, { ...store, inState, changeCount: store.changeCount + 1 })
        return {}
      })
    },

    async getStoreMetrics(request) {
      const { control, reports, clock } = service()
      const { storeId, regionId } = requestFields(request)
      if (regionId > 0 && storeId === 0) {
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.metricsNeedStore'))
      }
      const { epoch, reported } = await control.read((state) => ({
        epoch: counterOf(state, IdEpochType.EPOCH_STORE),
        reported: (storeId === 0 ? state.list(stores) : [requireStore(state, storeId)]).map(({ id }) => ({
          message: messageOf(StoreMetricsSchema, { id, storeOwnMetrics: reports.storeMetricsOf(id) }),
          replicas: regionId === 0 ? [...reports.ofStore(id).values()] : [reports.replicaOn(id, regionId) ?? []].flat(),
        })),
      }))
      // Convert the reports in slices, so that heartbeats can be processed in between.
      for (const { message, replicas } of reported) {
        await forEachInSlices(replicas, clock, (replica) => {
          message.regionMetricsMap[replica.regionId] = replicaReportMessage(replica)
        })
      }
      return { epoch, storeMetrics: reported.map(({ message }) => message) }
    },

    getStoreOwnMetrics(request) {
      const { control, reports } = service()
      const { storeIds: requestedIds } = requestFields(request)
      return control.read((state) => {
        for (const storeId of requestedIds) requireStore(state, storeId)
        const storeIds = requestedIds.length === 0 ? state.list(stores).map(({ id }) => id) : [...new Set(requestedIds)]
        return { storeOwnMetrics: storeIds.flatMap((id) => reports.storeMetricsOf(id) ?? []) }
      })
    },

    configCoordinator(request) {
      return service().control.run((draft) => {
        if (!request.setForceReadOnly) return {}
        const { isForceReadOnly, forceReadOnlyReason } = request
        draft.put(clusterFlags, 0, { ...flagsOf(draft), isForceReadOnly, forceReadOnlyReason })
        return {}
      })
    },

    /**
     * Changes scheduling settings. Each result has `is_already_set` on success, and `is_error_occurred` for an unknown
     * setting or an invalid value.
     */
    controlConfig({ controlConfigVariable }) {
      const results = controlConfigVariable.map(({ name, value }) => {
        const isAlreadySet = isSchedulingSetting(name, value)
        return { name, value, isAlreadySet, isErrorOccurred: !isAlreadySet }
      })
      const validSettings = results.flatMap(({ name, value, isAlreadySet }) => (isAlreadySet ? [[name, value]] : []))
      return service().control.run((draft) => {
        const flags = flagsOf(draft)
        const schedulingSettings = { ...flags.schedulingSettings, ...Object.fromEntries(validSettings) } as Record<
          string,
          string
        >
        if (validSettings.length > 0) draft.put(clusterFlags, 0, { ...flags, schedulingSettings })
        return { controlConfigVariable: results }
      })
    },

    async updateGCSafePoint(request) {
      requireKnown(UpdateGCSafePointRequest_GcFlagType, request.gcFlag, text('coordinatorRequests.nouns.gcFlag'))
      const { control, oracle } = service()
      await control.ready()
      // A safe point in the future would end long transactions, and the resolving of old locks, until that time.
      const nowTs = timestampAt(TIMESTAMP_EPOCH_MS + oracle.timeMs())
      return control.run((draft) => {
        raiseCounter(draft, IdEpochType.ID_GC_SAFE_POINT, minBigInt(request.safePoint, nowTs))
        // If the request omits this safe point, the coordinators resolve older locks first.
        raiseCounter(draft, IdEpochType.ID_GC_RESOLVE_LOCK_SAFE_POINT, minBigInt(request.resolveLockSafePoint, nowTs))
        if (request.gcFlag !== UpdateGCSafePointRequest_GcFlagType.GC_NONE) {
          const gcStop = request.gcFlag === UpdateGCSafePointRequest_GcFlagType.GC_STOP
          draft.put(clusterFlags, 0, { ...flagsOf(draft), gcStop })
        }
        return {
          newSafePoint: counterOf(draft, IdEpochType.ID_GC_SAFE_POINT),
          gcStop: flagsOf(draft).gcStop,
          newResolveLockSafePoint: counterOf(draft, IdEpochType.ID_GC_RESOLVE_LOCK_SAFE_POINT),
        }
      })
    },

    async getGCSafePoint() {
      const { control, oracle, settings, transactionSafePoint } = service()
      await control.ready()
      const { keepVersionsMs } = settings
      const nowMs = oracle.timeMs()
      const next = keepVersionsMs === 0 ? 0n : timestampAt(TIMESTAMP_EPOCH_MS + oracle.pastTimeMs(keepVersionsMs))
      const shouldAdvance = (view: MetaView): boolean =>
        view.get(clusterFlags, 0)?.gcStop !== true && next > counterOf(view, IdEpochType.ID_GC_SAFE_POINT)
      const currentSafePoint = counterOf(control.state, IdEpochType.ID_GC_SAFE_POINT)
      void transactionSafePoint.advance(next < currentSafePoint ? currentSafePoint : next)
      const responseOf = (state: MetaView) => ({
        safePoint: counterOf(state, IdEpochType.ID_GC_SAFE_POINT),
        gcStop: state.get(clusterFlags, 0)?.gcStop ?? false,
        resolveLockSafePoint: counterOf(state, IdEpochType.ID_GC_RESOLVE_LOCK_SAFE_POINT),
      })
      // The safe point advances only on request, so an idle cluster writes nothing. It is committed before the answer, so a later
      // leader never returns a smaller one.
      if (!shouldAdvance(control.state)) return control.read(responseOf)
      return control.run((draft) => {
        if (shouldAdvance(draft)) draft.setCounter(IdEpochType.ID_GC_SAFE_POINT, next)
        // This clock may be set back, or be ahead of the next leader's. Timestamps must still be above the safe point.
        if (nowMs > (draft.get(timestampBounds, 0) ?? 0)) draft.put(timestampBounds, 0, nowMs)
        return responseOf(draft)
      })
    },
  }
}

/** Sets a counter only if the value is higher, because a safe point never goes back. */
function raiseCounter(draft: MetaDraft, type: IdEpochType, value: bigint): void {
  if (value > counterOf(draft, type)) draft.setCounter(type, value)
}

function flagsOf(draft: MetaDraft) {
  return draft.get(clusterFlags, 0) ?? create(ClusterFlagsSchema)
}

function requireStoreWithKeyring(draft: MetaDraft, storeId: number, keyring: string) {
  const store = requireStore(draft, storeId)
  if (store.keyring === keyring) return store
  throw dingoError(Errno.EKEYRING_ILLEGAL, text('coordinatorRequests.wrongKeyring', { storeId: text.node(storeId) }))
}
