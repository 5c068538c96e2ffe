import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import type { StoreOwnMetrics } from '#proto/dingodb/common_pb'
import type { ReplicaReports } from '../coordinator-node-options'

interface LeaderReport {
  readonly storeId: number
  readonly term: number
  readonly replica: ReplicaReport
}

/** Metrics that stores reported about themselves and their regions. Kept in the leader's memory only: heartbeats renew them. */
export class RegionReports implements ReplicaReports {
  readonly #replicasByStore = new Map<number, Map<number, ReplicaReport>>()
  readonly #leaders = new Map<number, LeaderReport>()
  readonly #storeMetrics = new Map<number, StoreOwnMetrics>()
  /** The ids of each store's regions. A store is missing until it has sent this leader a full list. */
  readonly #regionIdsByStore = new Map<number, Set<number>>()

  clear(): void {
    this.#replicasByStore.clear()
    this.#regionIdsByStore.clear()
    this.#leaders.clear()
    this.#storeMetrics.clear()
  }

  /**
   * Records a store's report. A full report replaces its earlier ones, and a partial one adds to them.
   * @param mayLead whether to believe the store's claim to lead a region
   */
  report(
    storeId: number,
    replicas: readonly ReplicaReport[],
    isPartial: boolean,
    mayLead: (replica: ReplicaReport) => boolean = () => true,
  ): void {
    const ofStore = (isPartial ? this.#replicasByStore.get(storeId) : undefined) ?? new Map<number, ReplicaReport>()
    this.#replicasByStore.set(storeId, ofStore)
    if (!isPartial) this.recordRegionIds(storeId, [])
    for (const replica of replicas) {
      const { regionId } = replica
      if (replica.state === 'DELETED') {
        ofStore.delete(regionId)
        this.#regionIdsByStore.get(storeId)?.delete(regionId)
      } else {
        ofStore.set(regionId, replica)
        this.#regionIdsByStore.get(storeId)?.add(regionId)
      }
      const term = replica.raft?.term ?? 0
      const knownLeader = this.#leaders.get(regionId)
      if (replica.leaderStoreId === storeId && mayLead(replica)) {
        if (knownLeader === undefined || knownLeader.storeId === storeId || term >= knownLeader.term) {
          this.#leaders.set(regionId, { storeId, term, replica })
        }
      } else if (knownLeader?.storeId === storeId) {
        // The store stepped down. The new leader will report.
        this.#leaders.delete(regionId)
      }
    }
    if (isPartial) return
    // A full report lists all regions of the store: it no longer leads the others.
    for (const [regionId, leader] of this.#leaders) {
      if (leader.storeId === storeId && !ofStore.has(regionId)) this.#leaders.delete(regionId)
    }
  }

  recordStoreMetrics(storeId: number, metrics: StoreOwnMetrics): void {
    this.#storeMetrics.set(storeId, metrics)
  }

  /** Records the ids of all regions of a store, which reports their metrics in several parts. */
  recordRegionIds(storeId: number, regionIds: readonly number[]): void {
    this.#regionIdsByStore.set(storeId, new Set(regionIds))
  }

  mayHave(storeId: number, regionId: number): boolean {
    return this.#regionIdsByStore.get(storeId)?.has(regionId) ?? true
  }

  /** Returns the store that leads the region, or 0 if it is unknown. */
  leaderOf(regionId: number): number {
    return this.#leaders.get(regionId)?.storeId ?? 0
  }

  replicaOn(storeId: number, regionId: number): ReplicaReport | undefined {
    return this.#replicasByStore.get(storeId)?.get(regionId)
  }

  /** Returns the latest report from the region's leader. */
  leaderReport(regionId: number): ReplicaReport | undefined {
    return this.#leaders.get(regionId)?.replica
  }

  leaderReports(): readonly ReplicaReport[] {
    return [...this.#leaders.values()].map(({ replica }) => replica)
  }

  leaderCount(storeId: number): number {
    let count = 0
    for (const leader of this.#leaders.values()) if (leader.storeId === storeId) count += 1
    return count
  }

  /** Returns the replica reports of a store, by region id. */
  ofStore(storeId: number): ReadonlyMap<number, ReplicaReport> {
    return this.#replicasByStore.get(storeId) ?? new Map<number, ReplicaReport>()
  }

  storeMetricsOf(storeId: number): StoreOwnMetrics | undefined {
    return this.#storeMetrics.get(storeId)
  }

  get storeIds(): readonly number[] {
    return [...this.#replicasByStore.keys()].sort((left, right) => left - right)
  }

  forgetStore(storeId: number): void {
    this.#replicasByStore.delete(storeId)
    this.#regionIdsByStore.delete(storeId)
    this.#storeMetrics.delete(storeId)
    for (const [regionId, leader] of this.#leaders) if (leader.storeId === storeId) this.#leaders.delete(regionId)
  }
}
