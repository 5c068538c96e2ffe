import type { Decision } from '../../rpc/generated/sandbox/scheduling_pb'
import type { Plain } from '../../rpc/messages/plain'
import { bytesToHex } from '../../shared/hex'
import type { HeatMark, HeatRow } from '../../shared/model/heat-map'
import type { TableNames } from '../key-view'
import { decisionView } from '../scheduling-view'
import type { AxisPart } from './key-axis'
import { firstPassing } from './key-axis'
import type { PlacedChange } from './log-growth'

const MOST_MARKS = 200
/** Changes that are closer than this share of the window would overlap. */
const MARKS_ACROSS = 60

/** Finds the keys of the schedulers' changes. Leaves out those of dropped tables. @param decisions oldest first */
export function placeDecisions(
  decisions: ReadonlyArray<Plain<Decision>>,
  axis: readonly AxisPart[],
  names: TableNames,
): PlacedChange[] {
  const starts = new Map(decisions.length === 0 ? [] : axis.map(({ region, start }) => [region.entry.id, start]))
  const splits = decisions.filter(({ change }) => change === 'split')
  const placed: PlacedChange[] = []
  // Newest first, so that a region which was merged since is found in its neighbour.
  for (const made of [...decisions].reverse()) {
    const decision = decisionView(made, names)
    const { change: kind, regionId, targetRegionId, atMs, toStoreId } = decision
    if (kind === undefined) continue
    let key = kind === 'split' ? bytesToHex(made.splitKey) : starts.get(regionId)
    if (kind === 'merge') {
      // Schedulers only remove boundaries that they have made.
      const split = splits.findLast((each) => each.id < made.id && isAbout(each, regionId))
      key = split === undefined ? starts.get(targetRegionId) : bytesToHex(split.splitKey)
      if (key !== undefined && !starts.has(regionId)) starts.set(regionId, key)
    }
    if (key !== undefined) placed.push({ kind, atMs, key, regionId, toStoreId: toStoreId || undefined, decision })
  }
  return placed.reverse()
}

const isAbout = ({ regionId, targetRegionId }: Plain<Decision>, id: number): boolean =>
  regionId === id || targetRegionId === id

/** Groups the changes in a window, more coarsely until there are few enough. @param changes oldest first */
export function heatMarks(
  changes: readonly PlacedChange[],
  rows: readonly HeatRow[],
  fromMs: number,
  spanMs: number,
): HeatMark[] {
  const single = changes.flatMap(({ key, ...change }) => {
    const row = firstPassing(rows, ({ end }) => end > key)
    const isShown = change.atMs >= fromMs && change.atMs <= fromMs + spanMs && (rows[row]?.start ?? 'z') <= key
    return isShown ? { ...change, row, count: 1 } : []
  })
  for (let coarseness = 1; ; coarseness *= 2) {
    const marks = new Map<string, HeatMark>()
    for (const mark of single) {
      const moment = Math.floor((mark.atMs * MARKS_ACROSS) / (spanMs * coarseness))
      const name = [mark.kind, Math.floor(mark.row / coarseness), moment].join()
      marks.set(name, { ...mark, count: 1 + (marks.get(name)?.count ?? 0) })
    }
    if (marks.size <= MOST_MARKS) return [...marks.values()].sort((left, right) => left.atMs - right.atMs)
  }
}
