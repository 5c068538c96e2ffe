import type { DingoName } from './dingo-name'
import type { RegionEntry } from './region'

/** The coordinators' answer about a region (`Region` in DingoDB's common.proto): its entry, and what stores have reported. */
export interface MappedRegion {
  readonly entry: RegionEntry
  readonly status: ReportedStatus
}

/** The coordinators keep this in memory only. A new leader of the coordinators learns it from the next heartbeats. */
export interface ReportedStatus {
  /** The store that last claimed to lead the region. It stays here when that store is down. */
  readonly lastLeaderId: number | undefined
  readonly raftStatus: DingoName<`REGION_RAFT_${'NONE' | 'HEALTHY' | 'LAGGY' | 'RECOVERING' | 'CONSECUTIVE_ERROR'}`>
  /** Wall time; undefined before the first report. */
  readonly updatedAtMs: number | undefined
  /** Set only in the answer about a single region, not in the map. */
  readonly size: MeasuredSize | undefined
}

/** The size of a region, as its leader last measured it. */
export interface MeasuredSize {
  /** Undefined before the first measurement. */
  readonly sizeBytes: number | undefined
  /** Undefined before the first measurement, and for transactional regions of DingoDB. */
  readonly keyCount: number | undefined
}

/**
 * Returns whether a new region can be used. A leader alone is not enough: the coordinators know the leader before
 * they have committed the region's next state, and until then they refuse to split or move the region.
 */
export const isRegionReady = ({ entry, status }: MappedRegion): boolean =>
  entry.state !== 'REGION_NEW' && status.lastLeaderId !== undefined
