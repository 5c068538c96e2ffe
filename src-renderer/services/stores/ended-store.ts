import { defineStore } from 'pinia'
import { shallowReactive, watch } from 'vue'
import type { Entity } from '../entity'
import { useOverviewStore } from './overview-store'
import { useSessionStore } from './session-store'
import { useTablesStore } from './tables-store'

/** Knows which tables, regions and stores have ended while the cluster was open, so that no screen returns to them. */
export const useEndedStore = defineStore('ended', () => {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const tables = useTablesStore()

  /** Collects the ids that have left a list. An id that was never listed may be newer than the list. */
  function useEndedIds(listedIds: () => readonly number[] | undefined): ReadonlySet<number> {
    const endedIds = shallowReactive(new Set<number>())
    watch(
      [listedIds, () => session.generation],
      ([ids, generation], [earlierIds = [], earlierGeneration]) => {
        if (generation !== earlierGeneration || ids === undefined) return endedIds.clear()
        const presentIds = new Set(ids)
        for (const id of earlierIds) if (!presentIds.has(id)) endedIds.add(id)
        for (const id of ids) endedIds.delete(id)
      },
      { flush: 'sync' },
    )
    return endedIds
  }

  const tableIds = useEndedIds(() => tables.schemas && [...tables.tablesById.keys()])
  const storeIds = useEndedIds(() => overview.overview?.stores.map(({ storeId }) => storeId))
  const regionIds = useEndedIds(() =>
    overview.overview?.tiles.filter(({ tableId }) => !tables.droppedIds.has(tableId)).map(({ regionId }) => regionId),
  )

  function hasEnded(entity: Entity | undefined): boolean {
    if (entity?.kind === 'table') return tableIds.has(entity.tableId) || tables.droppedIds.has(entity.tableId)
    if (entity?.kind === 'store') return storeIds.has(entity.storeId)
    return (entity?.kind === 'region' || entity?.kind === 'entry') && regionIds.has(entity.regionId)
  }

  return { hasEnded }
})
