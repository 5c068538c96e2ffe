// The types of the heat map, which shows a cluster's load with key ranges as rows and time as columns.

import { MAX_SAMPLED_KEY_LENGTH } from '#database/model/key-range'
import type { TimelineEvent } from '../../timeline/common/timeline-event'

/**
 * The kinds of load that a heat map can show. Clusters that this program runs count written and read keys; remote ones
 * report only the number of new Raft log entries.
 */
export const heatMeasures = ['writes', 'reads', 'entries'] as const
export type HeatMeasure = (typeof heatMeasures)[number]

/** The value of a cell about which nothing is known, for instance because a store did not answer. */
export const UNKNOWN_HEAT = -1
export const MAX_HEAT_ROWS = 400
export const MAX_HEAT_COLUMNS = 400

/** Returns a sampled key in hex without its checksum. Only this part says where the key is among the others. */
export const withoutChecksum = (key: string): string => key.slice(0, 2 * MAX_SAMPLED_KEY_LENGTH)

/** A range `[start, end)` of store keys in lower-case hex, so that they can be compared as strings. */
export interface HeatKeyRange {
  readonly start: string
  readonly end: string
}

/** The request for a heat map: the measure, the period, the keys and the resolution. */
export interface HeatWindow {
  /** The measure to show. A cluster that lacks it answers with its first measure. */
  readonly measure: HeatMeasure
  /** The length of the window, which is at most an hour. */
  readonly spanMs: number
  /** The wall time at which the window ends. Default: the end of the newest column. */
  readonly untilMs?: number | undefined
  /** The key range to show. Default: all keys. */
  readonly keys?: HeatKeyRange | undefined
  /** The limit for the sum of the rows' heights. */
  readonly rows: number
  /** The limit for the number of columns. */
  readonly columns: number
}

/** A row of the heat map: a part of a region, a whole region, or several neighbouring regions. */
export interface HeatRow extends HeatKeyRange {
  /** The row's height relative to the other rows, as a whole number. */
  readonly height: number
  /** The row's first key without the table, such as `m`; empty at the start of a table. */
  readonly label: string
  /** Whether the row is one key, which gets much of the load. */
  readonly isHotKey: boolean
  /** The first of the regions that now hold the row's keys. */
  readonly regionId: number
  readonly regionCount: number
}

/** A group of neighbouring rows that belong to one table. */
export interface HeatGroup {
  /** The name of the table, or of the first one if small tables share rows; empty if it is unknown. */
  readonly tableName: string
  readonly tableCount: number
  readonly firstRow: number
  readonly rowCount: number
}

/** The period of a column, in wall time. Columns follow each other without gaps, but differ in width. */
export interface HeatColumn {
  readonly fromMs: number
  readonly toMs: number
}

const markedKinds = ['split', 'merged', 'moved', 'led'] as const
type MarkedEvent = TimelineEvent & { readonly kind: (typeof markedKinds)[number] }

/** Whether an event has a sign at its key. The others, which include the elections in the log, are lines across the map. */
export const hasHeatMark = (event: TimelineEvent): event is MarkedEvent =>
  markedKinds.some((kind) => kind === event.kind) && event.terms === undefined && event.job?.state !== 'failed'

/** The newest of the changes that are close together on the map. */
export interface HeatMark extends MarkedEvent {
  /** The position in `rows`. A split or merge concerns the upper edge of its row. */
  readonly row: number
  /** The number of changes that share the mark. */
  readonly changeCount: number
}

/** A region as it is now, and the load on its keys in the window. */
export interface HotRegion extends HeatKeyRange {
  readonly regionId: number
  readonly tableId: number | undefined
  readonly tableName: string
  /** The region's boundaries without the table; empty at the ends of the table. */
  readonly startLabel: string
  readonly endLabel: string
  readonly count: number
  /** Whether the region's load keeps moving to larger keys. */
  readonly isAppending: boolean
}

/** A hot key: one that occurs often in the sample. */
export interface HotKey {
  /** The key in hex. */
  readonly key: string
  readonly label: string
  readonly tableName: string
  readonly regionId: number
  /** The estimated load on the key. */
  readonly count: number
}

/** The summary of the load in a window. */
export interface HeatTotals {
  readonly count: number
  /** The number of regions, including idle ones. */
  readonly regionCount: number
  /** The number of regions that had any load. */
  readonly activeRegionCount: number
  /** The number of busiest regions that together have half of `count`. */
  readonly regionsWithHalf: number
  /** The tables of the regions in `regionsWithHalf`; empty if there are more than three, or if one is unknown. */
  readonly tablesWithHalf: readonly string[]
  /** The load of the quietest region. */
  readonly leastCount: number
  /** Up to 20 regions, busiest first. */
  readonly regions: readonly HotRegion[]
  /** Up to 5 keys, busiest first. Empty for remote clusters. */
  readonly keys: readonly HotKey[]
}

/** The period, in wall time, that the heat map's headline summarizes: the last part of a live window, or all of a past one. */
export interface HeatSummary {
  readonly fromMs: number
  readonly toMs: number
  /** Whether the load is still running. It is always false for an earlier window. */
  readonly isCurrent: boolean
  readonly totals: HeatTotals
}

/** The heat map for a {@link HeatWindow}. */
export interface HeatMap {
  /**
   * The origin of the data. A `remote` map has no rows within regions. `none` is the empty map of saved and simulated
   * clusters.
   */
  readonly source: 'own' | 'remote' | 'none'
  readonly measure: HeatMeasure
  /** The start of the window, in wall time. The columns may cover only a part of the window. */
  readonly fromMs: number
  readonly untilMs: number
  /** The time since the end of the newest column that was recorded; undefined before the first. */
  readonly ageMs: number | undefined
  /** The approximate time between two columns. */
  readonly intervalMs: number
  /** The rows, in key order. */
  readonly rows: readonly HeatRow[]
  /** The key at which the last row ends, without the table; empty at the end of a table. */
  readonly endLabel: string
  readonly groups: readonly HeatGroup[]
  /** The columns, oldest first. */
  readonly columns: readonly HeatColumn[]
  /**
   * The load per second, or {@link UNKNOWN_HEAT}, at `row * columns.length + column`. A row of several regions has the
   * value of its busiest one, so that it stays visible among thousands; {@link HeatSpot} has the sum.
   */
  readonly cells: readonly number[]
  /** The largest value in `cells`. */
  readonly most: number
  /** The markers of region changes, oldest first; at most 200. */
  readonly marks: readonly HeatMark[]
  readonly totals: HeatTotals
  readonly judged: HeatSummary
  /**
   * The key ranges for navigation: `wider` zooms out (undefined for all keys); `above` and `below` move by half a
   * window (undefined at the edge).
   */
  readonly around: Readonly<Record<'wider' | 'above' | 'below', HeatKeyRange | undefined>>
}

/** The request for the stats of a cell: its row's keys and its column's period. */
export interface HeatSpotQuery extends HeatColumn {
  readonly keys: HeatKeyRange
}

/** The stats of one key range during one period. */
export interface HeatSpot {
  /** The sums of the measures that the cluster has. */
  readonly figures: ReadonlyArray<{
    readonly measure: HeatMeasure
    readonly count: number
    readonly perSecond: number
    /** The spot's share of the whole cluster's load at that time, from 0 to 1. */
    readonly share: number
    /** The busiest of the regions that now hold these keys, or undefined without load. */
    readonly busiest: { readonly regionId: number; readonly count: number } | undefined
  }>
  /** Whether the stats come from the sample, because the keys were only a part of a region. */
  readonly isEstimate: boolean
  /** Whether a part of the load is unknown, so that the true values may be higher. */
  readonly isIncomplete: boolean
  /** The busiest region that now holds these keys, or undefined if their table was dropped. */
  readonly regionId: number | undefined
  readonly regionCount: number
  readonly tableName: string
  /** The spot's boundaries without the table; empty at the ends of the table. */
  readonly startLabel: string
  readonly endLabel: string
}
