import type { Store } from '#database/model/store'
import { HEARTBEAT_LATE_MS } from '../nodes/read-stores'
import type { ClusterFacts } from '../regions/region-facts'

/** The state of a store when it last responded to this program. */
export interface LastResponse {
  /** The wall time of the store's last response. */
  readonly atMs: number
  /** The number of regions that the store led at that time. */
  readonly leaderCount: number
  /** The first five of the regions that the store led. */
  readonly led: ReadonlyArray<{ readonly regionId: number; readonly tableName: string | undefined }>
  /** Whether the store's heartbeats have continued since. If so, it is running, and only this machine cannot reach it. */
  readonly hasHeartbeats: boolean
}

/** The facts about a cluster that depend on earlier overviews. */
export interface EarlierAnswers {
  /** The last answers of stores that do not answer now but did before, by store id. */
  readonly lastAnswers: ReadonlyMap<number, LastResponse>
  /** The time of each store's latest known heartbeat, by store id. A new leader of the coordinators knows no earlier ones. */
  readonly heartbeatsMs: ReadonlyMap<number, number>
  /** The `host:port` of the last known leader of the coordinators, if it no longer responds. */
  readonly lostLeader: string | undefined
}

/** The nodes that answer: coordinators by `host:port`, stores by id. */
interface RespondingNodes {
  readonly coordinators: ReadonlyMap<string, unknown>
  readonly stores: ReadonlySet<number>
}

interface TrackedStore extends Omit<LastResponse, 'hasHeartbeats'> {
  /** The time of the store's latest heartbeat when it first failed to respond, by the coordinators' clock. */
  readonly heartbeatMs?: number
}

/** Remembers a cluster's earlier overviews, to know which nodes have stopped responding. */
export class OverviewHistory {
  readonly #heartbeatsMs = new Map<number, number>()
  #trackedStores = new Map<number, TrackedStore>()
  /** The times of the last heartbeats of stores that seemed to be down, by store id. */
  #downStoreHeartbeats = new Map<number, number>()
  /** The wall time since which each running store has been OFFLINE, by store id. */
  #unheardSinceMs: ReadonlyMap<number, number> = new Map()
  #leaderAddress: string | undefined
  #lostLeaderAddress: string | undefined

  /** Returns the ids of the stores that seemed to be down in the last overview, and have sent a heartbeat since. */
  returnedStores(stores: readonly Store[]): ReadonlySet<number> {
    const hasReturned = ({ id, lastSeenAtMs }: Store) => lastSeenAtMs > (this.#downStoreHeartbeats.get(id) ?? Infinity)
    return new Set(stores.filter(hasReturned).map(({ id }) => id))
  }

  /** Returns the ids of the running stores that have been OFFLINE for longer than a change of the coordinators' leader explains. */
  cutOffStores({ stores, takenAtMs }: Pick<ClusterFacts['maps'], 'stores' | 'takenAtMs'>): ReadonlySet<number> {
    const sinceMs = (id: number) => this.#unheardSinceMs.get(id) ?? takenAtMs
    const unheardIds = stores.flatMap(({ id, isUnheard }) => (isUnheard === true ? id : []))
    this.#unheardSinceMs = new Map(unheardIds.map((id) => [id, sinceMs(id)]))
    return new Set(unheardIds.filter((id) => takenAtMs - sinceMs(id) >= HEARTBEAT_LATE_MS))
  }

  /** Records an overview that was taken at the wall time `nowMs`, and returns how it relates to the earlier ones. */
  update(clusterFacts: ClusterFacts, checks: RespondingNodes, nowMs: number): EarlierAnswers {
    const leaderAddress = clusterFacts.maps.coordinators.leaderAddress
    const isSilent = (address: string | undefined) => address !== undefined && !checks.coordinators.has(address)
    this.#lostLeaderAddress = [this.#leaderAddress, this.#lostLeaderAddress].find(isSilent)
    if (!isSilent(leaderAddress)) this.#leaderAddress = leaderAddress
    return {
      lastAnswers: this.#updateStores(clusterFacts, checks, nowMs),
      heartbeatsMs: this.#heartbeatsMs,
      lostLeader: this.#lostLeaderAddress,
    }
  }

  #updateStores(
    { maps, shares }: ClusterFacts,
    respondingNodes: RespondingNodes,
    nowMs: number,
  ): ReadonlyMap<number, LastResponse> {
    const stores = new Map<number, TrackedStore>()
    const silentStores = new Map<number, LastResponse>()
    this.#downStoreHeartbeats = new Map()
    for (const { id: storeId, state, lastSeenAtMs: reportedMs } of maps.stores) {
      const lastSeenAtMs = reportedMs || (this.#heartbeatsMs.get(storeId) ?? 0)
      this.#heartbeatsMs.set(storeId, lastSeenAtMs)
      const trackedStore = this.#trackedStores.get(storeId)
      if (respondingNodes.stores.has(storeId)) {
        const { leaders = 0, firstLed = [] } = shares.get(storeId) ?? {}
        const led = firstLed.map(({ entry, tableName }) => ({ regionId: entry.id, tableName }))
        stores.set(storeId, { atMs: nowMs, leaderCount: leaders, led })
      } else if (trackedStore !== undefined) {
        const { heartbeatMs = lastSeenAtMs, ...lastResponse } = trackedStore
        stores.set(storeId, { ...lastResponse, heartbeatMs })
        // One more heartbeat proves nothing, because the map can date from before the store stopped.
        silentStores.set(storeId, { ...lastResponse, hasHeartbeats: lastSeenAtMs - heartbeatMs > HEARTBEAT_LATE_MS })
      }
      if (state !== 'STORE_NORMAL' || silentStores.get(storeId)?.hasHeartbeats === false) {
        this.#downStoreHeartbeats.set(storeId, lastSeenAtMs)
      }
    }
    this.#trackedStores = stores
    return silentStores
  }
}
