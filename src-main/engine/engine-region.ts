import type { KeyRange } from '../shared/model/key-range'
import type { Tracer } from '../tracing/stage'
import type { Epoch } from '../shared/model/epoch'
import type { RegionEvent } from './region-change'
import type { Freeze } from '../shared/model/replica'

export interface EngineRegionState {
  readonly name: string
  /** If false, commands fail. Only allowed if the group no longer needs this replica. */
  readonly mayApply: boolean
}

/** A live view of a region's metadata. */
export interface EngineRegion {
  readonly id: number
  /** Compared with each command when it is applied. */
  readonly epoch: Epoch
  /** Not encoded. */
  readonly range: KeyRange
  readonly state: EngineRegionState
  /**
   * For a replica that was lost with its disk: no leader was elected in this or a later term before the loss. 0 if the
   * group had never been used, so that this replica may found it.
   */
  readonly lostBeforeTerm?: number | undefined
  /** Of this replica, see `memberIdOf`. Default 0. */
  readonly incarnation?: number | undefined
  /** As last recorded, with those that the last change removed. Undefined if the engine does not record them. */
  readonly members?: EngineRegionPeers | undefined
  /** The last job that changed the region's range, state or peers. */
  readonly lastChangeJobId?: number | undefined
  /** Set while another region is about to take this one over. Then no command is applied. */
  readonly frozen?: Freeze | undefined
}

/** Member ids, see `memberIdOf`. */
export interface EngineRegionPeers {
  readonly voters: readonly number[]
  readonly learners: readonly number[]
}

/** Callbacks for events of a replica. Must not throw. */
export interface EngineListener {
  /** This replica has applied all earlier entries and accepts writes. */
  readonly leaderStarted?: (regionId: number, term: number) => void
  readonly leaderStopped?: (regionId: number) => void
  /** 0 if unknown. */
  readonly leaderChanged?: (regionId: number, leaderStoreId: number) => void
  /** Not repeated after a crash. @param trace undefined unless the change is traced */
  readonly regionsChanged?: (event: RegionEvent, trace?: Tracer) => void
  /** The replica accepts no requests until the region is added again. */
  readonly failed?: (regionId: number, error: Error) => void
}
