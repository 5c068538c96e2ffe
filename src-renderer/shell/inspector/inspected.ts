import { watch } from 'vue'
import type { ClusterNodeInfo } from '#database/cluster/cluster-events'
import { useApiClient, type ApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import type { Entity } from '#renderer/services/entity'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { ValueView } from '#tools/inspection/keys/keyspace'
import type { CoordinatorStatus, StoreStatus } from '#tools/inspection/overview/overview'
import type { RaftLogEntryDetail } from '#tools/inspection/regions/raft-log'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import type { JobDetail } from '#tools/inspection/regions/region-jobs'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'

/** The data that the inspector shows for each kind of entity. */
export type InspectorData =
  | { readonly kind: 'store'; readonly store: StoreStatus | undefined; readonly node: ClusterNodeInfo | undefined }
  | {
      readonly kind: 'coordinator'
      readonly coordinator: CoordinatorStatus | undefined
      readonly node: ClusterNodeInfo | undefined
    }
  | { readonly kind: 'region'; readonly detail: RegionDetail }
  | { readonly kind: 'table'; readonly detail: TableDetail }
  | { readonly kind: 'key'; readonly key: KeyView; readonly value: ValueView }
  | { readonly kind: 'entry'; readonly entry: RaftLogEntryDetail; readonly regionId: number; readonly storeId: number }
  | { readonly kind: 'job'; readonly job: JobDetail }

/** Fetches an entity's details. Returns undefined for nodes, whose data arrives through events. */
async function fetchDetails(client: ApiClient, entity: Entity): Promise<InspectorData | undefined> {
  switch (entity.kind) {
    case 'region':
      return { kind: 'region', detail: await client.inspection.regionDetail.query({ regionId: entity.regionId }) }
    case 'table':
      return { kind: 'table', detail: await client.tables.detail.query({ tableId: entity.tableId }) }
    case 'key': {
      const key = { kind: 'raw', hex: entity.hex } as const
      const [view, value] = await Promise.all([
        client.keyspace.resolve.query({ key }),
        client.keyspace.value.query({ key }),
      ])
      return { kind: 'key', key: view, value }
    }
    case 'entry': {
      const { regionId, storeId, index } = entity
      const entry = await client.inspection.raftLogEntry.query({ regionId, storeId, index })
      return { kind: 'entry', entry, regionId, storeId }
    }
    case 'job':
      return { kind: 'job', job: await client.inspection.job.query({ jobId: entity.jobId }) }
    default:
      return undefined
  }
}

/** Loads the inspector's data for an entity, and reloads it when the overview shows a change to it. */
export function useInspected(entity: () => Entity | undefined) {
  const client = useApiClient()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const {
    data: details,
    error,
    isLoading,
    load,
  } = useCustomQuery(
    ['inspection.regionDetail', 'tables.detail', 'keyspace.value', 'inspection.raftLogEntry', 'inspection.job'],
    (target) => fetchDetails(client, target),
    { input: entity, isEnabled: () => session.isRunning },
  )

  function nodeOf(nodeId: number): ClusterNodeInfo | undefined {
    return session.view?.nodes.find((node) => node.nodeId === nodeId)
  }

  /** Returns the entity's data. Nodes need no request, because events keep them current. */
  function inspected(): InspectorData | undefined {
    const now = entity()
    switch (now?.kind) {
      case 'store':
        return { kind: 'store', store: overview.storesById.get(now.storeId), node: nodeOf(now.storeId) }
      case 'coordinator': {
        const coordinator = overview.overview?.coordinators.find(({ nodeId }) => nodeId === now.nodeId)
        return { kind: 'coordinator', coordinator, node: nodeOf(now.nodeId) }
      }
      default:
        return details.value
    }
  }

  watch(
    () => {
      const currentEntity = entity()
      if (currentEntity?.kind === 'region') {
        return JSON.stringify(overview.overview?.tiles.find(({ regionId }) => regionId === currentEntity.regionId))
      }
      // Jobs have no events, but change the overview.
      const isRunning = currentEntity?.kind === 'job' && details.value?.kind === 'job' && !details.value.job.isFinished
      return isRunning ? String(overview.overview?.takenAtMs) : undefined
    },
    (fingerprint, previous) => {
      if (previous !== undefined && fingerprint !== undefined) void load()
    },
  )

  return { inspected, error, isLoading, load }
}
