import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'

/** The nodes of a cluster, and the number of its regions. All addresses are `host:port`. */
export interface ClusterSummary {
  readonly coordinators: string[]
  /** The address of the leading coordinator; empty if there is none. */
  readonly leader: string
  readonly stores: Array<{
    readonly storeId: number
    readonly serverAddress: string
    /** The store's `StoreState`, such as `STORE_NORMAL`. */
    readonly state: string
  }>
  readonly regionCount: number
}

/**
 * Reads a cluster's nodes and its number of regions. The responses are small, however many regions there are.
 * @throws the errors of the client
 */
export async function readSummary({ inspection }: Pick<ClusterClient, 'inspection'>): Promise<ClusterSummary> {
  const [coordinators, stores, regionCount] = await Promise.all([
    inspection.coordinatorMap(),
    inspection.stores(),
    inspection.regionCount(),
  ])
  return {
    coordinators: coordinators.coordinatorLocations.map(formatLocation),
    leader: formatLocation(coordinators.leaderLocation),
    stores: stores.map(({ id, serverLocation, state }) => ({
      storeId: id,
      serverAddress: formatLocation(serverLocation),
      state,
    })),
    regionCount,
  }
}
