import { create } from '@bufbuild/protobuf'
import { StoreMetricsSchema, type RegionMetrics } from '#proto/dingodb/common_pb'
import { ReportReducer, type StoreReport } from '#tools/inspection/metrics/report-reducer'
import type { CoordinatorList } from '#tools/inspection/nodes/coordinator-list'
import { storeIdLookup } from '#tools/inspection/regions/replica-raft'

export const noCoordinators: CoordinatorList = {
  nodes: [],
  addresses: [],
  leaderAddress: '',
  hasTimestampLeader: false,
}

/** The reports of the stores, in which each region appears only on the store in its `leaderStoreId`. */
export function reportsOfLeaders(all: readonly RegionMetrics[]): ReadonlyMap<number, StoreReport> {
  const leaders = new Map(all.map(({ id, leaderStoreId }) => [Number(id), Number(leaderStoreId)]))
  const reducer = new ReportReducer(leaders, storeIdLookup([]))
  const storeIds = [...new Set(all.map(({ leaderStoreId }) => leaderStoreId))].filter((id) => id > 0n)
  return new Map(
    storeIds.map((id) => {
      const own = all.filter(({ leaderStoreId }) => leaderStoreId === id)
      const regionMetricsMap = Object.fromEntries(own.map((metrics) => [String(metrics.id), metrics]))
      return [Number(id), reducer.reduce(create(StoreMetricsSchema, { id, regionMetricsMap }))]
    }),
  )
}
