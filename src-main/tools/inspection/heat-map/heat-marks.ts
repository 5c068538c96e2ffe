import { lowerBound } from '#base/collections'
import type { TableNames } from '../keys/key-view'
import type { TimelineEvent } from '../timeline/common/timeline-event'
import { withKeyLabel } from '../timeline/filter-events'
import { hasHeatMark, type HeatMark, type HeatRow } from './common/heat-map'
import type { AxisPart } from './key-axis'

const MAX_MARKS = 200
/** The number of marks that fit side by side in a window. Changes that are closer together share a mark. */
const MARKS_ACROSS = 60

interface MarkedWindow {
  readonly axis: readonly AxisPart[]
  readonly rows: readonly HeatRow[]
  readonly fromMs: number
  readonly spanMs: number
}

/** Groups the changes in a window into ever coarser marks until there are few enough. The events begin with the oldest. */
export function heatMarks(events: readonly TimelineEvent[], window: MarkedWindow, names: TableNames): HeatMark[] {
  const changes = placeChanges(events, window)
  for (let coarseness = 1; ; coarseness *= 2) {
    const marks = new Map<string, HeatMark>()
    for (const change of changes) {
      const timeBucket = Math.floor((change.atMs * MARKS_ACROSS) / (window.spanMs * coarseness))
      const groupKey = [change.kind, Math.floor(change.row / coarseness), timeBucket].join()
      marks.set(groupKey, { ...change, changeCount: 1 + (marks.get(groupKey)?.changeCount ?? 0) })
    }
    if (marks.size <= MAX_MARKS)
      return [...marks.values()].map((mark) => withKeyLabel(mark, names)).sort((left, right) => left.atMs - right.atMs)
  }
}

/** Returns a mark for each changed region in the window, oldest first. A change without a key is at its region's start. */
function placeChanges(events: readonly TimelineEvent[], { axis, rows, fromMs, spanMs }: MarkedWindow): HeatMark[] {
  const changes = events.filter(hasHeatMark).filter(({ atMs }) => atMs >= fromMs)
  const starts = new Map(changes.length === 0 ? [] : axis.map(({ region, start }) => [region.entry.id, start]))
  const marks: HeatMark[] = []
  // Newest first, so that a region which was merged since is found in its neighbour.
  for (const change of changes.reverse()) {
    for (const regionIds of change.job === undefined ? change.regionIds.map((id) => [id]) : [change.regionIds]) {
      const [regionId = 0, otherId = 0] = regionIds
      const key = change.key ?? starts.get(regionId) ?? starts.get(otherId)
      if (key === undefined) continue
      if (change.kind === 'merged' && !starts.has(regionId)) starts.set(regionId, key)
      const row = lowerBound(rows, ({ end }) => end <= key)
      if (change.atMs <= fromMs + spanMs && (rows[row]?.start ?? 'z') <= key)
        marks.push({ ...change, regionIds, count: 1, row, changeCount: 1 })
    }
  }
  return marks.reverse()
}
