import type { RawWriteOperation } from '../raw-engines/raw-write-batch'
import type { Tracer } from '../tracing/stage'
import type { RegionEvent } from './region-change'

/** Callbacks for events of a replica. Must not throw. */
export interface EngineListener {
  /** This replica has applied all earlier entries and accepts writes. */
  readonly leaderStarted?: (regionId: number, term: number) => void
  readonly leaderStopped?: (regionId: number) => void
  /** Called when a region's leader changes. `leaderStoreId` is 0 if the leader is unknown. */
  readonly leaderChanged?: (regionId: number, leaderStoreId: number) => void
  /** From now on, reads may show the next commands. `written` follows, without operations if the write fails, unless the replica fails. */
  readonly writing?: (regionId: number) => void
  /** Commands were applied with these operations. Called in order, before their clients get an answer. */
  readonly written?: (regionId: number, operations: readonly RawWriteOperation[]) => void
  /**
   * Called after a change of regions was written. The call is not repeated after a crash.
   * @param trace undefined unless the change is traced
   */
  readonly regionsChanged?: (event: RegionEvent, trace?: Tracer) => void
  /** The replica has applied the entry of a consistency check. It applies no later entry until this call returns. */
  readonly checkReached?: (regionId: number, logIndex: number) => void
  /** The replica accepts no requests until the region is added again. */
  readonly failed?: (regionId: number, error: Error) => void
}
