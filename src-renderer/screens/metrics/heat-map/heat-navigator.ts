import type { HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'
import type { HeatBox, HeatLayout } from './heat-layout'
import { keysOfRows, clampSpan, spotOfCell, untilOrLive, type HeatZoom } from './heat-view'

/** Zooms and pans a heat map. Each method returns the next zoom, or undefined if the move is impossible. */
export class HeatNavigator {
  readonly #layout: HeatLayout
  readonly #zoom: HeatZoom
  readonly #newestMs: number

  /** Starts from the current zoom. `newestMs` is the wall time of the newest column. */
  constructor(layout: HeatLayout, zoom: HeatZoom, newestMs: number) {
    this.#layout = layout
    this.#zoom = zoom
    this.#newestMs = newestMs
  }

  /** Zooms in to half of the keys, keeping the keys at `y` in place. */
  zoomIn(y: number): HeatZoom | undefined {
    const layout = this.#layout
    const rowCount = layout.map.rows.length
    if (rowCount < 2) return undefined
    let firstRow = layout.rowAt(y / 2)
    let lastRow = layout.rowAt(y / 2 + 0.499)
    if (lastRow - firstRow === rowCount - 1) firstRow = lastRow = layout.rowAt(y)
    return { ...this.#zoom, keys: keysOfRows(layout.map, firstRow, lastRow) }
  }

  /** Zooms out to more keys or, once all keys are shown, to the whole period. */
  zoomOut(): HeatZoom | undefined {
    const { keys, spanMs, untilMs } = this.#zoom
    if (keys !== undefined) return { ...this.#zoom, keys: this.#layout.map.around.wider }
    return spanMs === undefined && untilMs === undefined ? undefined : {}
  }

  /** Pans up or down by half of the shown keys. */
  panKeys(side: 'above' | 'below'): HeatZoom | undefined {
    const keys = this.#layout.map.around[side]
    return keys && { ...this.#zoom, keys }
  }

  /** Pans by a fraction of the shown time. A negative `fraction` moves into the past. */
  panTime(fraction: number): HeatZoom | undefined {
    const { map, spanMs } = this.#layout
    const hasEarlier = (map.columns[0]?.fromMs ?? Infinity) <= map.fromMs + map.intervalMs
    if (fraction < 0 ? !hasEarlier : this.#zoom.untilMs === undefined) return undefined
    return { ...this.#zoom, untilMs: untilOrLive(map.untilMs + fraction * spanMs, this.#newestMs) }
  }

  /** Scales the shown time span by `factor`, keeping the moment at `x` in place. */
  scaleTime(factor: number, x: number): HeatZoom {
    const spanMs = clampSpan(this.#layout.spanMs * factor)
    const untilMs = untilOrLive(this.#layout.timeAt(x) + (1 - x) * spanMs, this.#newestMs)
    return { ...this.#zoom, spanMs, untilMs }
  }

  /** Zooms to a rectangle. If it reaches the right edge, a live map stays live. */
  zoomToBox({ left, right, top, bottom }: HeatBox): HeatZoom {
    const layout = this.#layout
    const firstRow = layout.rowAt(top)
    const last = layout.rowAt(bottom)
    return {
      keys: last - firstRow === layout.map.rows.length - 1 ? this.#zoom.keys : keysOfRows(layout.map, firstRow, last),
      spanMs: (right - left) * layout.spanMs,
      untilMs: right > 0.97 ? this.#zoom.untilMs : layout.timeAt(right),
    }
  }
}

/** Returns the cell next to a spot, or undefined beyond an edge. Without a spot, it picks the newest column's peak. */
export function neighbourSpot(
  layout: HeatLayout,
  spot: HeatSpotQuery | undefined,
  [right, down]: readonly [number, number],
): HeatSpotQuery | undefined {
  const rows = spot && layout.rowsOf(spot.keys)
  const newest = layout.map.columns.length - 1
  if (spot === undefined || rows === undefined) return spotOfCell(layout.map, layout.busiestRow(newest), newest)
  const column = layout.columnAt((spot.fromMs + spot.toMs) / 2)
  return spotOfCell(layout.map, rows[down > 0 ? 1 : 0] + down, column + right)
}
