import type { SchedulerName } from './scheduling'

/** A decision of a scheduler. src-main/database/coordinator/scheduling/decision.ts lists the reasons. */
export interface DecisionView {
  /** The coordinators' job; 0 if nothing was changed. */
  readonly jobId: number
  /** Wall time. */
  readonly atMs: number
  readonly scheduler: SchedulerName
  readonly reason: string
  /** Undefined if there is nothing to change. */
  readonly change: 'split' | 'merge' | 'move' | 'transfer' | undefined
  readonly regionId: number
  /** The region that a merge leaves, or that a split creates; 0 for others. */
  readonly targetRegionId: number
  readonly fromStoreId: number
  readonly toStoreId: number
  /** The key at which the region is split, as users read it. */
  readonly splitKey: string
  readonly figures: Readonly<Record<string, number>>
  /** Regions that could not be chosen. */
  readonly rejections: ReadonlyArray<{ readonly regionId: number; readonly reason: string }>
  /** Why the coordinators refused the change. */
  readonly error: string
}
