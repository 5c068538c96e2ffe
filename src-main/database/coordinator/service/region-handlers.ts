import { forEachInSlices } from '#base/env/time/in-slices'
import type { SandboxError } from '#base/errors/sandbox-error'
import { ALL_TENANTS, storeIdsOf, type RegionEntry } from '#database/model/region'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { keyRangeOf, regionOf } from '#database/rpc/messages/region'
import { replicaReportMessage } from '#database/rpc/messages/replica-report'
import { indexFieldsOf } from '#database/rpc/messages/vector-index'
import { peerOperation } from '#database/tracing/common/stages'
import { text } from '#locales/database/text'
import {
  IndexType,
  RawEngine,
  RegionType,
  StorageEngine,
  type IndexParameter,
  type Region as RegionMessage,
  type RegionMetrics,
} from '#proto/dingodb/common_pb'
import { CoordinatorService, IdEpochType, type CreateRegionRequest } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { counterOf, deletedRegions, regions } from '../meta/meta-table'
import { requireNotReplaced } from '../model/adopt-forgotten-changes'
import { documentsNotSupported, requireIndexParameter, requireVectorRange } from '../model/index-parameters'
import { regionsInRange, requireFreeRange } from '../model/key-ranges'
import { dropRegions } from '../model/plan-drop'
import { planMerge } from '../model/plan-merge'
import { planPeerChange } from '../model/plan-peer-change'
import { planSplit } from '../model/plan-split'
import { planTransfer } from '../model/plan-transfer'
import {
  nextRegionId,
  planRegion,
  requireRegion,
  requireRoomForRegions,
  requireWritable,
  takeRegionId,
} from '../model/regions'
import { ReplicaDeletions } from '../model/replica-deletions'
import { replicaCount, requireCount, requireKnown } from '../model/request-checks'
import { LeaderOrder, requireAddedEngine, selectStores } from '../model/stores'
import { allocateIds, planJobs } from './allocate-ids'
import { requestFields, requireField } from './request-fields'
import type { GetServiceContext, CoordinatorServiceContext } from './service-context'

/** The maximum number of ids in one CreateRegionId call (DingoDB, max_create_id_count). */
const MAX_REGION_IDS = 2_048
/** The number of replicas that must remain for DingoDB to remove a leader (coordinator_control_coor.cc). */
const MIN_REPLICAS_WITHOUT_LEADER = 3

/** Creates the CoordinatorService handlers for regions. */
export function regionHandlers(service: GetServiceContext): ServiceHandlers<typeof CoordinatorService> {
  return {
    getRegionMap(request) {
      const { tenantId: wanted } = requestFields(request)
      return buildRegionMap(service(), regions, ({ tenantId }) => wanted === ALL_TENANTS || tenantId === wanted)
    },

    getDeletedRegionMap() {
      return buildRegionMap(service(), deletedRegions, () => true)
    },

    getRegionCount() {
      return service().control.read((state) => ({ regionCount: BigInt(state.list(regions).length) }))
    },

    queryRegion(request) {
      const { control, messages } = service()
      const { regionId } = requestFields(request)
      return control.read((state) => ({
        region: messages.region(state, requireRegion(state, requireField(regionId, 'region_id')), true),
      }))
    },

    scanRegions({ key, rangeEnd, limit }) {
      const { control, context, messages } = service()
      if (key.length === 0) {
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noScanStart'))
      }
      // Some clients send 2^63-1 to ask for all, which needs no exact conversion.
      const maxRegions = Math.max(0, Number(limit))
      const isUnbounded = rangeEnd.length === 1 && rangeEnd[0] === 0
      const end = rangeEnd.length === 0 ? undefined : isUnbounded ? null : rangeEnd
      return control.read((state) => ({
        regions: regionsInRange(state, key, end, maxRegions).map((region) => {
          // A list of regions must still show the others. A request then looks up its key.
          if (end === undefined) requireNotReplaced(state, context, region)
          return { regionId: BigInt(region.id), ...messages.routingInfo(state, region) }
        }),
      }))
    },

    async createRegion(request, call) {
      const { context } = service()
      const { createRegion: method } = CoordinatorService.method
      const metaCall = { operation: 'CreateRegion', method, request, call } as const
      return planJobs(service(), metaCall, (draft) => ({ regionId: BigInt(createRegion(draft, context, request)) }))
    },

    async dropRegion(request, call) {
      const { context } = service()
      const { regionId } = requestFields(request)
      const metaCall = { operation: 'DropRegion', method: CoordinatorService.method.dropRegion, request, call } as const
      await planJobs(service(), metaCall, (draft) => {
        const region = requireRegion(draft, regionId)
        dropRegions(draft, context, [region])
        return region
      })
      return {}
    },

    dropRegionPermanently(request, call) {
      if (request.enableStoreVerify) throw noStoreCheckError('enable_store_verify')
      const { context } = service()
      const { regionId } = requestFields(request)
      return allocateIds(service(), call, (draft) => {
        const deletedRegion = draft.get(deletedRegions, regionId)
        if (deletedRegion === undefined) dropRegions(draft, context, [requireRegion(draft, regionId)])
        else forgetDeleted(draft, context, deletedRegion)
        return {}
      })
    },

    createRegionId(request, call) {
      const count = requireCount(request.count, text('coordinatorRequests.nouns.ids'), MAX_REGION_IDS)
      return allocateIds(service(), call, (draft) => ({
        regionIds: Array.from({ length: count }, () => BigInt(nextRegionId(draft))),
      }))
    },

    getRegionMetrics(request) {
      const { control, reports } = service()
      const { regionId } = requestFields(request)
      return control.read((state) => {
        if (regionId !== 0) requireRegion(state, regionId)
        const regionIds = regionId === 0 ? state.list(regions).map(({ id }) => id) : [regionId]
        return { regionMetrics: regionIds.flatMap((id) => reports.leaderReport(id) ?? []).map(replicaReportMessage) }
      })
    },

    getOrphanRegion(request) {
      const { control, reports } = service()
      const { storeId } = requestFields(request)
      return control.read(() => {
        // As in DingoDB, the map is keyed by store id, so only one orphan per store is reported.
        const orphanRegions: Record<string, RegionMetrics> = {}
        for (const id of storeId === 0 ? reports.storeIds : [storeId]) {
          for (const replica of reports.ofStore(id).values()) {
            if (replica.state === 'ORPHAN') orphanRegions[String(id)] = replicaReportMessage(replica)
          }
        }
        return { orphanRegions }
      })
    },

    async splitRegion(request, call) {
      const { context } = service()
      const { splitRequest } = requestFields(request)
      const {
        splitFromRegionId: regionId,
        splitToRegionId: childId,
        splitWatershedKey,
      } = requireField(splitRequest, 'split_request')
      if (childId > 0) {
        throw dingoError(Errno.EREGION_NOT_FOUND, text('coordinatorRequests.noSplitRegion', { childId }))
      }
      const { splitRegion: method } = CoordinatorService.method
      await planJobs(service(), { operation: 'SplitRegion', regionId, method, request, call }, (draft) =>
        planSplit(draft, context, regionId, splitWatershedKey),
      )
      return {}
    },

    async mergeRegion(request, call) {
      const { context } = service()
      const { sourceRegionId: sourceId, targetRegionId: targetId } = requireField(
        requestFields(request).mergeRequest,
        'merge_request',
      )
      const { mergeRegion: method } = CoordinatorService.method
      await planJobs(
        service(),
        { operation: 'MergeRegion', regionId: sourceId, targetId, method, request, call },
        (draft) => planMerge(draft, context, sourceId, targetId),
      )
      return {}
    },

    async changePeerRegion(request, call) {
      if (request.changePeerRequest?.verifyPeerOnStore === true) throw noStoreCheckError('verify_peer_on_store')
      const { control, context } = service()
      const definition = request.changePeerRequest?.regionDefinition
      const requestedRegion = regionOf(requireField(definition, 'region_definition'))
      const regionId = requestedRegion.id
      const storeIds = storeIdsOf(requestedRegion)
      const { changePeerRegion: method } = CoordinatorService.method
      const currentPeers = control.state.get(regions, regionId)?.peers ?? []
      const operation = peerOperation(currentPeers.length, storeIds.length)
      await planJobs(service(), { operation, regionId, method, request, call }, (draft) => {
        if (!request.sandbox && requireRegion(draft, regionId).peers.length === storeIds.length) {
          throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.severalPeers'))
        }
        const jobId = planPeerChange(draft, context, regionId, storeIds)
        const removesLeader = !storeIds.includes(context.reports.leaderOf(regionId))
        if (!request.sandbox && removesLeader && storeIds.length < MIN_REPLICAS_WITHOUT_LEADER) {
          throw dingoError(Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER, text('coordinatorRequests.removesLeader'))
        }
        return jobId
      })
      return {}
    },

    async transferLeaderRegion(request, call) {
      const { context } = service()
      const { regionId, leaderStoreId: storeId, isForce } = requestFields(request)
      const { transferLeaderRegion: method } = CoordinatorService.method
      await planJobs(service(), { operation: 'TransferLeaderRegion', regionId, method, request, call }, (draft) =>
        planTransfer(
          draft,
          context,
          requireField(regionId, 'region_id'),
          requireField(storeId, 'leader_store_id'),
          isForce,
        ),
      )
      return {}
    },
  }
}

/** Returns the map of the wanted regions as of one moment. It is built in slices, so that heartbeats are not delayed. */
async function buildRegionMap(
  { control, messages, clock }: CoordinatorServiceContext,
  table: typeof regions,
  isWanted: (region: RegionEntry) => boolean,
): Promise<{ epoch: bigint; regionmap: { epoch: bigint; regions: RegionMessage[] } }> {
  const { state, epoch, rows } = await control.read((view) => ({
    state: view,
    epoch: counterOf(view, IdEpochType.EPOCH_REGION),
    rows: view.list(table),
  }))
  const regionMessages: RegionMessage[] = []
  await forEachInSlices(rows, clock, (region) => {
    if (isWanted(region)) regionMessages.push(messages.region(state, region, false))
  })
  return { epoch, regionmap: { epoch, regions: regionMessages } }
}

function createRegion(draft: MetaDraft, context: ControlContext, request: CreateRegionRequest): number {
  if (request.splitFromRegionId !== 0n) {
    throw dingoError(Errno.ENOT_SUPPORT, text('coordinatorRequests.createdForSplit'))
  }
  const fields = requestFields({ ...request, indexParameter: undefined })
  const range = requireFreeRange(draft, request.range && keyRangeOf(request.range))
  requireWritable(draft)
  requireRoomForRegions(draft, context, 1)
  const id = takeRegionId(draft, context, fields.regionId)
  const { regionType, rawEngine, storeEngine, storeIds, resourceTag, regionName } = fields
  requireKnown(RegionType, regionType, text('coordinatorRequests.nouns.regionType'))
  requireKnown(StorageEngine, storeEngine, text('coordinatorRequests.nouns.engine'))
  const indexParameter = indexParameterFor(request)
  if (regionType === RegionType.INDEX_REGION) requireVectorRange(range, fields.partId)
  const addedEngine = request.sandbox
  if (addedEngine !== undefined) requireAddedEngine(draft, addedEngine, storeEngine, [range])
  const count = replicaCount(storeEngine, fields.replicaNum)
  const peers = selectStores(draft, context, {
    count,
    storeType: 'NODE_TYPE_STORE',
    resourceTag,
    storeIds,
    addedEngine,
  })
  planRegion(draft, context, {
    id,
    type: enumName(RegionType, regionType),
    name: request.useRegionNameDirect ? regionName : `${regionName}[${id}]`,
    range,
    peers: new LeaderOrder(draft, peers).next(),
    rawEngine: enumName(RawEngine, rawEngine),
    storeEngine: enumName(StorageEngine, storeEngine),
    addedEngine,
    schemaId: fields.schemaId,
    tableId: fields.tableId,
    indexId: fields.indexId,
    partitionId: fields.partId,
    tenantId: fields.tenantId,
    ...indexFieldsOf(indexParameter),
  })
  return id
}

/** Returns the checked index parameter of a new region. A scalar index's parameter is passed on unread. */
function indexParameterFor({ regionType, indexParameter }: CreateRegionRequest): IndexParameter | undefined {
  if (regionType === RegionType.DOCUMENT_REGION) throw documentsNotSupported()
  if (regionType === RegionType.INDEX_REGION) return requireIndexParameter(indexParameter)
  if (indexParameter?.indexType !== IndexType.VECTOR) return indexParameter
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.needsIndexType'))
}

/** Forgets a region that all its stores have deleted. A store that still has it needs the record. */
function forgetDeleted(draft: MetaDraft, context: ControlContext, region: RegionEntry): void {
  if (new ReplicaDeletions(draft, context).pendingCount(region) > 0) {
    const message = text('regionErrors.stillDeleted', { region: region.id })
    throw dingoError(Errno.EREGION_DELETING, message, { advice: text('advice.afterDeletion') })
  }
  draft.delete(deletedRegions, region.id)
}

/** Refuses a field that asks for a check on the stores. Ignoring it would make the change that the caller wants to prevent. */
const noStoreCheckError = (field: string): SandboxError =>
  dingoError(Errno.ENOT_SUPPORT, text('coordinatorRequests.noStoreCheck', { field }))
