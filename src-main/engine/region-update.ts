import type { KeyValue } from '../shared/bytes'
import type { KeyRange } from '../shared/model/key-range'
import type { Epoch } from '../shared/model/epoch'
import type { EngineRegion, EngineRegionPeers } from './engine-region'
import type { Freeze } from '../shared/model/replica'

/** New values for the record of a region. Everything else stays. */
export interface RegionUpdate {
  readonly regionId: number
  /** For a new region, which otherwise equals its parent. */
  readonly parentId?: number
  readonly range?: KeyRange
  readonly epoch?: Epoch
  readonly members?: EngineRegionPeers
  /** `merged` regions have no keys and are about to disappear. */
  readonly state?: 'normal' | 'frozen' | 'merged'
  /** Only for the state `frozen`. */
  readonly frozen?: Freeze
  readonly jobId?: number
}

/** The store's records of its regions. They change in the batch of the log entry that changes the regions. */
export interface RegionRecords {
  /** Whether a split may create the region here: it has no replica, and none was deleted. */
  isUnknown(regionId: number): boolean
  /** Regions with keys in the range, without one of them. */
  regionsIn(range: KeyRange, exceptId: number): readonly EngineRegion[]
  /** Keeps a range for the snapshot of a region, until its next update or {@link release}. */
  reserve(regionId: number, range: KeyRange): void
  release(regionId: number): void
  /**
   * Makes the changes visible together, after `write` has written the records.
   *
   * @param write gets keys and values for the column family `meta`
   */
  update(updates: readonly RegionUpdate[], write: (records: readonly KeyValue[]) => Promise<void>): Promise<void>
}
