import type { Tracer } from '../tracing/stage'
import type { RegionEvent } from './region-change'

/** Callbacks for the events of an engine's replicas. They must not throw. */
export interface EngineListener {
  /** Reports that a replica has become the leader, has applied all earlier entries, and accepts writes. */
  readonly leaderStarted?: (regionId: number, term: number) => void
  readonly leaderStopped?: (regionId: number) => void
  /** Reports a region's new leader. `leaderStoreId` is 0 if the leader is unknown. */
  readonly leaderChanged?: (regionId: number, leaderStoreId: number) => void
  /** Reports that commands were applied, before their clients get a response. */
  readonly written?: (regionId: number) => void
  /** Reports a change of regions after it was written, with its trace if it has one. The call is not repeated after a crash. */
  readonly regionsChanged?: (event: RegionEvent, trace?: Tracer) => void
  /** Reports that a replica has reached the entry of a consistency check. It applies no later entry until this call returns. */
  readonly checkReached?: (regionId: number, logIndex: number) => void
  /** Reports that a replica has failed. It accepts no requests until the region is added again. */
  readonly failed?: (regionId: number, error: Error) => void
}
