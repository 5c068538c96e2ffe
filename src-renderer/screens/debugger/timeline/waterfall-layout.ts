import { stageId } from '../../../../src-main/shared/trace-order'
import { groupBy } from '../../../../src-main/shared/collections'
import type { TraceView } from '../../../../src-main/tracing/tracing-views'
import type { StageEvent } from '../../../../src-main/tracing/stage-event'
import type { TraceLane } from '../lanes'
import { parentStage } from '../stage-catalogue'
import { timeScale } from './time-scale'
import type { TimeScale } from './time-scale'

export interface WaterfallBar {
  readonly id: string
  readonly event: StageEvent
  readonly fromPx: number
  readonly widthPx: number
  /** Within its node, from 0. Concurrent stages have different lines. */
  readonly line: number
  readonly isCritical: boolean
  readonly isPart: boolean
}

export interface WaterfallGroup {
  readonly lane: TraceLane
  /** The number of the group's first line in the whole picture. */
  readonly firstLine: number
  readonly lines: number
  readonly bars: readonly WaterfallBar[]
}

export interface WaterfallLayout {
  readonly scale: TimeScale
  readonly groups: readonly WaterfallGroup[]
  readonly lines: number
}

/** Keeps short stages clickable. */
const MIN_PX = 4
const GAP_PX = 1
/** Further concurrent stages share the last line. */
const MAX_LINES = 6

export function waterfallLayout(
  { stages, criticalPath }: Pick<TraceView, 'stages' | 'criticalPath'>,
  lanes: readonly TraceLane[],
  widthPx: number,
): WaterfallLayout {
  const scale = timeScale(stages, Math.max(1, widthPx - MIN_PX))
  const critical = new Set(criticalPath)
  const byNode = groupBy(stages, ({ nodeId }) => nodeId)
  const groups: WaterfallGroup[] = []
  let firstLine = 0
  for (const lane of lanes) {
    const own = byNode.get(lane.nodeId)
    if (own === undefined) continue
    const ends: number[] = []
    const bars = own.map((event): WaterfallBar => {
      // Without the pause.
      const fromPx = scale.place(event.startedAtMs + event.heldMs)
      const widthOfBar = Math.max(MIN_PX, scale.place(event.endedAtMs) - fromPx)
      const free = ends.findIndex((end) => end + GAP_PX <= fromPx)
      const line = free !== -1 ? free : Math.min(ends.length, MAX_LINES - 1)
      ends[line] = Math.max(ends[line] ?? 0, fromPx + widthOfBar)
      const id = stageId(event)
      return {
        id,
        event,
        fromPx,
        widthPx: widthOfBar,
        line,
        isCritical: critical.has(id),
        isPart: parentStage(event.stage) !== undefined,
      }
    })
    groups.push({ lane, firstLine, lines: Math.max(1, ends.length), bars })
    firstLine += Math.max(1, ends.length)
  }
  return { scale, groups, lines: firstLine }
}
