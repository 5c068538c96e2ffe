import { noBytes } from '#base/bytes/bytes'
import type { StoredVersion } from '#database/engine/engine-reader'
import { intersectRanges } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { messageOf, type PlainFields } from '#database/rpc/messages/plain'
import { definitionMessage } from '#database/rpc/messages/region'
import { regionCommandMessage } from '#database/rpc/messages/region-command'
import { text } from '#locales/database/text'
import { StoreRegionState, type RegionMetrics } from '#proto/dingodb/common_pb'
import {
  DebugResponseSchema,
  DebugType,
  DebugTypeSchema,
  DumpRegionResponse_ValueFlag as Flag,
  DumpRegionResponseSchema,
  type DebugRequest,
  type DebugResponse,
  type DebugService,
  type DumpRegionRequest,
  type DumpRegionResponse_KV,
} from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { RegionController } from '../controller/region-controller'
import type { CoordinatorTimestampProvider } from '../coordinator-timestamp-provider'
import type { GarbageCollector } from '../garbage-collector'
import type { RegionChangeRecorder } from '../meta/region-change-recorder'
import { replicaMessage, storedRangeOf } from '../meta/replica-record'
import { readRaftMeta } from '../meta/store-meta-manager'
import type { StoreServiceContext } from '../service/region-handler'
import { storageContext, type Storage } from '../storage'
import { requireRegionById } from './node-service'

/** The parts of a store that DebugService uses. */
export interface InspectionContext extends Pick<StoreServiceContext, 'regions' | 'storage' | 'server' | 'report'> {
  readonly meta: { readonly changes: Pick<RegionChangeRecorder, 'list'> }
  readonly controller: Pick<RegionController, 'commands'>
  readonly timestamps: Pick<CoordinatorTimestampProvider, 'metrics'>
  readonly garbage: Pick<GarbageCollector, 'stats' | 'removals'>
  readonly rawEngine: Pick<RawEngine, 'columnFamilies' | 'compact'>
}

type DebugResult = PlainFields<DebugResponse>
type RegionMetricsFields = PlainFields<RegionMetrics>

/** The maximum number of versions in one response of DumpRegion. An offset gets the rest. */
const MAX_DUMPED_VERSIONS = 1000
const MAX_DUMPED_BYTES = 16 * 1024 * 1024

/**
 * Creates the handlers of DebugService (debug.proto). Thread pools, vector indexes, and region changes
 * that bypass the coordinators are not supported.
 */
export function createDebugService(context: InspectionContext): ServiceHandlers<typeof DebugService> {
  const { regions, storage, rawEngine } = context
  const handlers = createDebugHandlers(context)
  return {
    async debug(request) {
      const handler = handlers[request.type]
      if (handler !== undefined) return messageOf(DebugResponseSchema, await handler(request))
      const name = DebugType[request.type] ?? String(request.type)
      const supportedTypes = DebugTypeSchema.values.filter(({ number }) => number in handlers).map(({ name }) => name)
      const message = text('storeRequests.debugType', { name, supportedTypes: supportedTypes.join(', ') })
      throw dingoError(Errno.ENOT_SUPPORT, message, { details: { type: name } })
    },

    async dumpRegion(request) {
      const region = requireRegionById(regions, request.regionId)
      const kvs = await dumpRegion(storage, region, request)
      return messageOf(DumpRegionResponseSchema, { data: { kvs }, tableId: region.tableId })
    },

    async snapshot({ regionId }) {
      const region = requireRegionById(regions, regionId)
      await storage.replicationOf(region, Errno.ERAFT_NOT_NEED_SNAPSHOT).saveSnapshot(region.id)
      return {}
    },

    async transferLeader({ regionId, peer }) {
      const region = requireRegionById(regions, regionId)
      const targetStoreId = toNumber(peer?.storeId ?? 0n, 'The id of the store to lead')
      if (storage.leadsAlone(region) && storage.statusOf(region)?.leaderPeerId === targetStoreId) return {}
      await storage.replicationOf(region, Errno.ERAFT_TRANSFER_LEADER).transferLeader(region.id, targetStoreId)
      return {}
    },

    async compact({ cfName }) {
      const { columnFamilies } = rawEngine
      if (cfName !== '' && !columnFamilies.includes(cfName)) {
        const message = text('storeRequests.noColumnFamily', { cfName, columnFamilies: columnFamilies.join(', ') })
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
      }
      for (const columnFamily of cfName === '' ? columnFamilies : [cfName]) await rawEngine.compact({ columnFamily })
      return {}
    },

    getMemoryStats: () => ({}),
  }
}

function createDebugHandlers(
  context: InspectionContext,
): Readonly<Partial<Record<DebugType, (request: DebugRequest) => DebugResult | Promise<DebugResult>>>> {
  const { storage, server, report, meta, controller, timestamps, garbage } = context
  /** Returns the regions that a request names, or all if it names none. Like DingoDB, it skips unknown ones. */
  const requestedRegions = ({ regionIds }: DebugRequest) =>
    regionIds.length === 0
      ? context.regions.list()
      : [...new Set(regionIds)].flatMap((id) => context.regions.find(Number(id)) ?? [])
  const isRequested = ({ regionIds }: DebugRequest, regionId: number | bigint) =>
    regionIds.length === 0 || regionIds.includes(BigInt(regionId))

  return {
    [DebugType.STORE_REGION_META_STAT]: (request) => {
      const regions = requestedRegions(request)
      const stateCounts: Record<string, number> = {}
      for (const { state } of regions) {
        stateCounts[state] = (stateCounts[state] ?? 0) + 1
      }
      const isLeader = (region: Replica) => region.leaderStoreId === server.storeId
      const leaderRegoinIds = regions.filter(isLeader).map(({ id }) => id)
      const followerRegoinIds = regions.filter((region) => !isLeader(region)).map(({ id }) => id)
      const leaderCount = leaderRegoinIds.length
      const followerCount = followerRegoinIds.length
      return {
        regionMetaStat: { stateCounts, leaderCount, leaderRegoinIds, followerCount, followerRegoinIds },
      }
    },

    [DebugType.STORE_REGION_META_DETAILS]: (request) => ({
      regionMetaDetails: { regions: requestedRegions(request).map(replicaMessage) },
    }),

    [DebugType.STORE_REGION_CONTROL_COMMAND]: (request) => ({
      regionControlCommand: {
        regionCmds: controller.commands
          .filter(({ regionId }) => isRequested(request, regionId))
          .map(regionCommandMessage),
      },
    }),

    [DebugType.STORE_RAFT_META]: async (request) => {
      const raftMetas = await Promise.all(
        requestedRegions(request).map((region) => readRaftMeta(storage.rawEngineOf(region), region.id)),
      )
      return { raftMeta: { raftMetas: raftMetas.flatMap((raftMeta) => raftMeta ?? []) } }
    },

    [DebugType.STORE_REGION_METRICS]: (request) => ({
      regionMetrics: { regionMetricses: requestedRegions(request).flatMap(({ id }) => report.regionMetrics(id) ?? []) },
    }),

    [DebugType.STORE_REGION_ACTUAL_METRICS]: async (request) => {
      // Measure the regions one after another, because each is read completely.
      const regionMetricses: RegionMetricsFields[] = []
      const { regions } = context
      for (const id of request.regionIds.length === 0
        ? regions.list().map((region) => region.id)
        : new Set(request.regionIds)) {
        const region = regions.find(Number(id))
        // As in DingoDB, a region without a replica here has only zeros.
        regionMetricses.push(region === undefined ? { id } : await measureRegion(context, region))
      }
      return { regionActualMetrics: { regionMetricses } }
    },

    [DebugType.STORE_METRICS]: () => ({ storeMetrics: { metrics: { storeOwnMetrics: report.storeOwnMetrics() } } }),

    [DebugType.STORE_REGION_CHANGE_RECORD]: (request) => ({
      regionChangeRecord: { records: meta.changes.list().filter(({ regionId }) => isRequested(request, regionId)) },
    }),

    [DebugType.GC_METRICS]: (request) => ({
      gcMetrics: {
        totalDeleteCount: garbage.stats.versions,
        regionHistories: [...garbage.removals]
          .filter(([id]) => isRequested(request, id))
          .map(([id, { startedAtMs, endedAtMs, safePoint, versions }]) => ({
            regionId: id,
            lastDeleteHistory: {
              startTimeMs: startedAtMs,
              endTimeMs: endedAtMs,
              deleteCount: versions,
              safePointTs: safePoint,
            },
          })),
      },
    }),

    [DebugType.TS_PROVIDER_METRICS]: () => {
      const metrics = timestamps.metrics()
      return {
        tsProviderMetrics: {
          getTsCount: metrics.handedOut,
          getTsFailCount: metrics.refused,
          renewEpoch: metrics.fetched,
          activeCount: metrics.available,
          actualActiveCount: metrics.available,
          deadCount: metrics.dropped,
          actualDeadCount: metrics.dropped,
          lastPhysical: metrics.lastPhysicalMs,
        },
      }
    },

    [DebugType.RAFT_LOG_META]: (request) => ({
      raftLogMetas: requestedRegions(request).flatMap((region) => {
        const status = storage.statusOf(region)
        // Regions without Raft have no log.
        if (status === undefined || storage.leadsAlone(region)) return []
        const { firstIndex, lastIndex } = status
        return [{ regionId: region.id, firstIndex, lastIndex }]
      }),
    }),
  }
}

/** Measures a region by reading all its keys, instead of using the cached stats. */
async function measureRegion({ storage }: InspectionContext, region: Replica): Promise<RegionMetricsFields> {
  const reader = await storage.newReader(storageContext(region, 'local'))
  const { keyCount, minKey, maxKey } = await reader.measure(region.range)
  const bytes = await storage.rawEngineOf(region).approximateSize(storedRangeOf(region))
  return {
    id: region.id,
    leaderStoreId: region.leaderStoreId,
    storeRegionState: StoreRegionState[region.state],
    regionDefinition: definitionMessage(region),
    rowCount: keyCount,
    minKey: minKey ?? noBytes,
    maxKey: maxKey ?? noBytes,
    regionSize: bytes,
  }
}

const flagsByVersionKind: Readonly<Record<StoredVersion['kind'], Flag>> = {
  put: Flag.PUT,
  'put-with-ttl': Flag.PUT_WITH_TTL,
  delete: Flag.DELETE,
}

/**
 * Returns a page of a region's MVCC versions, newest first for each key. It also works on followers.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, and the errors of the engine
 */
async function dumpRegion(
  storage: Storage,
  region: Replica,
  request: DumpRegionRequest,
): Promise<Array<PlainFields<DumpRegionResponse_KV>>> {
  const offset = toNumber(request.offset, 'The offset')
  const requestedLimit = toNumber(request.limit, 'The limit')
  if (offset < 0 || requestedLimit < 0) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.dumpBounds', { offset, requestedLimit }))
  }
  const { startKey = noBytes, endKey = noBytes } = request.range ?? {}
  // Without a range, the dump covers all keys of the region.
  const end = endKey.length === 0 ? region.range.end : endKey
  const range = intersectRanges({ start: startKey, end }, region.range)
  if (range === undefined) return []
  const limit = requestedLimit === 0 ? MAX_DUMPED_VERSIONS : Math.min(requestedLimit, MAX_DUMPED_VERSIONS)
  const reader = await storage.newReader(storageContext(region, 'local'))
  const versions = await reader.versions(range, { offset, limit, maxBytes: MAX_DUMPED_BYTES })
  return versions.map(({ key, value, ts, kind, expiresAtMs }) => {
    return { key, value, ts, flag: flagsByVersionKind[kind], ttl: expiresAtMs ?? 0 }
  })
}
