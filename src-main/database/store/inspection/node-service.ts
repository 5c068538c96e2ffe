import type { MessageInitShape } from '@bufbuild/protobuf'
import { raftStatusMessage } from '#database/engine/raft-status-message'
import type { Replica } from '#database/model/replica'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { nodeFaultsMessage } from '#database/rpc/messages/node-identity'
import { text } from '#locales/database/text'
import { ClusterRole } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { LogLevel, type LogDetailSchema, type NodeService } from '#proto/dingodb/node_pb'
import type { KnownDifferences } from '../consistency/known-differences'
import type { RegionController } from '../controller/region-controller'
import { replicaMessage } from '../meta/replica-record'
import type { StoreReplicas } from '../meta/store-region-meta'
import type { StoreServiceContext } from '../service/region-handler'

/** Creates the handlers of a store's NodeService (node.proto). Failpoints and vector indexes are not supported. */
export function createNodeService({
  regions,
  storage,
  server,
  controller,
  faults,
  consistency,
}: Pick<StoreServiceContext, 'regions' | 'storage' | 'server' | 'faults'> & {
  readonly controller: Pick<RegionController, 'isCreating'>
  readonly consistency: { readonly differences: Pick<KnownDifferences, 'list'> }
}): ServiceHandlers<typeof NodeService> {
  let logLevel = LogLevel.INFO
  let logDetail: MessageInitShape<typeof LogDetailSchema> = {}

  return {
    getNodeInfo: async () => ({
      ...nodeFaultsMessage(await faults?.(), consistency.differences.list()),
      nodeInfo: {
        id: BigInt(server.storeId),
        role: ClusterRole.STORE,
        serverLocation: server.serverLocationOf(server.storeId),
        raftLocation: server.raftLocationOf(server.storeId),
      },
    }),

    getRegionInfo: ({ regionIds }) => ({ regions: selectRegions(regions, regionIds).map(replicaMessage) }),

    getRaftStatus({ regionIds }) {
      // A region that is still being created must not be reported as missing, or a store that lost its disk would
      // bootstrap its group a second time (LostReplicas).
      const creating = regionIds.map(Number).find((id) => regions.find(id) === undefined && controller.isCreating(id))
      if (creating !== undefined) {
        throw dingoError(Errno.EREGION_UNAVAILABLE, text('storeRequests.stillCreating', { creating }), {
          details: { regionId: creating },
        })
      }
      return {
        entries: selectRegions(regions, regionIds).flatMap((region) => {
          const status = storage.statusOf(region)
          if (status === undefined) return []
          const raftStatus = raftStatusMessage(status, (storeId) => server.raftLocationOf(storeId))
          return [{ regionId: BigInt(region.id), raftStatus }]
        }),
      }
    },

    getLogLevel: () => ({ logLevel, logDetail }),

    // The log level is only stored for getLogLevel, and has no effect.
    changeLogLevel: (request) => {
      logLevel = request.logLevel
      logDetail = request.logDetail ?? logDetail
      return {}
    },

    // These empty responses only show that the node is alive.
    dingoMetrics: () => ({}),
    getMemoryStats: () => ({}),
  }
}

/**
 * Returns the regions with these ids, or all if there are no ids. Each comes only once, so that a short request cannot
 * ask for a huge answer.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
 */
function selectRegions(regions: StoreReplicas, regionIds: readonly bigint[]): readonly Replica[] {
  return regionIds.length === 0 ? regions.list() : [...new Set(regionIds)].map((id) => requireRegionById(regions, id))
}

/**
 * Returns this store's replica of a region.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
 */
export function requireRegionById(regions: StoreReplicas, regionId: bigint): Replica {
  const region = regions.find(Number(regionId))
  if (region !== undefined) return region
  throw dingoError(Errno.EREGION_NOT_FOUND, text('dataErrors.noReplica', { region: String(regionId) }), {
    advice: text('advice.lookUp'),
    details: { regionId },
  })
}
