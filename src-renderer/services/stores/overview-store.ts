import { timestamp, useTimestamp } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { nodeNamesOf } from '#database/model/node-names'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { StoreStatus } from '#tools/inspection/overview/overview'
import { useApiClient } from '../connection/api-client'
import { useCustomQuery } from '../connection/queries'
import { entityLabel } from '../messages/entity-label'
import { useSessionStore } from './session-store'

/** The age from which the verdict on a remote cluster is no longer shown as the present one. */
const MAX_VERDICT_AGE_MS = 15_000

interface LedRegion {
  readonly leaderStoreId: number | undefined
  readonly storeIds: readonly number[]
  readonly learnerStoreIds?: readonly number[]
}

/** The latest overview of the open cluster, with lookups for its stores and their names. */
export const useOverviewStore = defineStore('overview', () => {
  const client = useApiClient()
  /** The procedure of the next read. `refresh` bypasses the program's caches. */
  let procedure: 'overview' | 'refresh' = 'overview'
  const query = useCustomQuery(['inspection.overview'], () => client.inspection[procedure].query(), {
    isManual: true,
    outlastsCluster: true,
    onData: receive,
  })
  const { data: overview, error } = query
  const session = useSessionStore()
  const clockMs = useTimestamp({ interval: 1_000 })
  const receivedAtMs = ref(clockMs.value)
  /** The time since the overview arrived. A saved cluster does not age. */
  const ageMs = computed(() => (!session.capabilities.live ? 0 : Math.max(0, clockMs.value - receivedAtMs.value)))
  /** The age of all data while a remote cluster is disconnected, and otherwise 0. */
  const outdatedByMs = computed(() => (session.isDisconnected ? ageMs.value : 0))
  /** Whether the verdict is too old to describe the present. That of a lost connection stays true until it ends. */
  const isVerdictOld = computed(
    () => session.remote !== undefined && !session.isDisconnected && ageMs.value > MAX_VERDICT_AGE_MS,
  )
  const storesById = computed(
    () => new Map<number, StoreStatus>(overview.value?.stores.map((store) => [store.storeId, store])),
  )
  /** The stores that are offline or silent. If all remote stores are silent, they count as merely unreachable. */
  const downStoreIds = computed(() => {
    const { stores = [], folders } = overview.value ?? {}
    // A store whose folder is not open may well be running.
    if (folders !== undefined) return new Set<number>()
    const canReachStores = session.capabilities.hosted || stores.some(({ answers }) => answers)
    const downStores = stores.filter(({ state, answers }) => state === 'STORE_OFFLINE' || (canReachStores && !answers))
    return new Set(downStores.map(({ storeId }) => storeId))
  })
  const names = computed(() => nodeNamesOf(overview.value))
  /** Returns a store's name, such as `S1`, or its id in a DingoDB cluster. */
  const storeName = (storeId: number): string => entityLabel({ kind: 'store', storeId }, overview.value)
  /** Returns the stores of the same type as the given ones, which can therefore host the same region. */
  function storesLike([firstStoreId = 0]: readonly number[]) {
    const storeType = storesById.value.get(firstStoreId)?.type
    return (overview.value?.stores ?? []).filter(({ type }) => type === storeType)
  }

  /** Returns the present age of a store's last heartbeat. No overview is sent merely because a silent store's has grown. */
  function heartbeatAgeOf(store: StoreStatus | undefined): number | undefined {
    if (store?.heartbeatAgeMs === undefined) return undefined
    const isOfPast = storesById.value.get(store.storeId) !== store
    return store.heartbeatAgeMs + (isOfPast ? 0 : store.answers ? outdatedByMs.value : ageMs.value)
  }

  /** Returns a region's leader, unless it or half of the voters are down. The coordinators notice that only later. */
  function leaderOf({ leaderStoreId, storeIds, learnerStoreIds = [] }: LedRegion): number | undefined {
    // A remote store that does not respond to this program may still serve other clients.
    if (session.remote !== undefined) return leaderStoreId
    const isDown = (storeId = 0) => storesById.value.get(storeId)?.answers === false
    const voterIds = storeIds.filter((storeId) => !learnerStoreIds.includes(storeId))
    return isDown(leaderStoreId) || 2 * voterIds.filter(isDown).length >= voterIds.length ? undefined : leaderStoreId
  }

  function receive(newOverview: JudgedOverview): void {
    // An overview is sent again if only its verdict has changed.
    if (newOverview.takenAtMs !== overview.value?.takenAtMs) receivedAtMs.value = timestamp()
    overview.value = newOverview
  }

  function clear(): void {
    overview.value = undefined
  }

  function read(nextProcedure: typeof procedure): Promise<void> {
    procedure = nextProcedure
    return query.load()
  }
  const load = () => read('overview')
  const refresh = () => read('refresh')

  /** Returns the difference that the stores report between the rows of a region's replicas, if there is one. */
  const differingRowIn = (regionId: number) => overview.value?.differingRows.find((row) => row.regionId === regionId)

  return {
    overview,
    ageMs,
    outdatedByMs,
    heartbeatAgeOf,
    leaderOf,
    differingRowIn,
    error,
    isVerdictOld,
    storesById,
    downStoreIds,
    names,
    storeName,
    storesLike,
    receive,
    clear,
    load,
    refresh,
  }
})
