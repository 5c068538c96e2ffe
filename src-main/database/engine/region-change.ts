import type { Epoch } from '../model/epoch'
import type { KeyRange } from '../model/key-range'
import type { Freeze, HistoryRaise } from '../model/replica'

interface RegionChangeBase {
  /** The id of the coordinators' job that ordered the change. Later jobs have greater ids. */
  readonly jobId: number
}

/** A split, in which the new region `childId` takes the keys before `key`. */
export interface SplitChange extends RegionChangeBase {
  readonly kind: 'split'
  readonly childId: number
  /** The key at which the region is split, as clients write it. */
  readonly key: Uint8Array
}

/** The first step of a merge: the region stops accepting requests, because `targetId` will take its range. */
export interface FreezeChange extends RegionChangeBase {
  readonly kind: 'freeze'
  readonly targetId: number
}

/** The rollback of a merge. It ends a freeze, or prevents a late one by changing the region's epoch. */
export interface UnfreezeChange extends RegionChangeBase {
  readonly kind: 'unfreeze'
}

/** The second step of a merge: the region takes the range of a neighbour that is frozen on every store. */
export interface MergeChange extends RegionChangeBase {
  readonly kind: 'merge'
  readonly sourceId: number
  readonly sourceRange: KeyRange
  readonly sourceEpoch: Epoch
  readonly source: Freeze
}

/** A split or a step of a merge, which is replicated as a log entry. */
export type RegionChange = SplitChange | FreezeChange | UnfreezeChange | MergeChange

/** The notification that a change of regions has been written. */
export type RegionEvent =
  | { readonly kind: 'changed'; readonly regionId: number }
  /** `isHere` is false if this store must not create the child's replica. */
  | { readonly kind: 'split'; readonly regionId: number; readonly childId: number; readonly isHere: boolean }
  /** The region has the keys of others, whose replicas here are no longer needed. With `isRestored`, a snapshot brought them. */
  | {
      readonly kind: 'merged'
      readonly regionId: number
      readonly sourceIds: readonly number[]
      readonly isRestored?: true
      readonly historyRaise?: HistoryRaise | undefined
    }
