import type { LocationQuery } from 'vue-router'
import type { HeatKeyRange, HeatMap, HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'

const MIN_SPAN_MS = 10_000
const MAX_SPAN_MS = 3_600_000

/** The part of the map that the user has zoomed or moved to. Without any field, it is all keys in the latest period. */
export interface HeatZoom {
  readonly keys?: HeatKeyRange | undefined
  readonly spanMs?: number | undefined
  /** The wall time at the right edge, or undefined to follow the newest column. */
  readonly untilMs?: number | undefined
}

/** The heat map's URL parameters. */
export type HeatField = 'measure' | 'keys' | 'span' | 'until' | 'spot'

const HEX_KEY_PATTERN = '((?:[0-9a-f]{2})*)'
const TIME = '(\\d{1,15})'
const matchParts = (param: unknown, ...parts: readonly string[]) =>
  typeof param === 'string' ? new RegExp(`^${parts.join('-')}$`).exec(param)?.slice(1) : undefined

/** Clamps a time span to the range that a map supports. */
export const clampSpan = (spanMs: number): number => Math.round(Math.min(MAX_SPAN_MS, Math.max(MIN_SPAN_MS, spanMs)))

/** Whether the map shows anything other than all keys in the latest period. */
export const isHeatZoomed = (zoom: HeatZoom): boolean => Object.values(zoom).some((field) => field !== undefined)

/** Reads the zoom from the address, and ignores invalid fields. */
export function heatZoomOf(query: LocationQuery): HeatZoom {
  const [start = '', end = ''] = matchParts(query['keys'], HEX_KEY_PATTERN, HEX_KEY_PATTERN) ?? []
  const [span] = matchParts(query['span'], TIME) ?? []
  const [until] = matchParts(query['until'], TIME) ?? []
  return {
    keys: start < end ? { start, end } : undefined,
    spanMs: span === undefined ? undefined : clampSpan(Number(span)),
    untilMs: until === undefined ? undefined : Number(until),
  }
}

/** Converts a zoom to URL parameters. It is the inverse of {@link heatZoomOf}. */
export const heatZoomFields = ({ keys, spanMs, untilMs }: HeatZoom) => ({
  keys: keys && `${keys.start}-${keys.end}`,
  span: spanMs === undefined ? undefined : clampSpan(spanMs),
  until: untilMs === undefined ? undefined : Math.round(untilMs),
})

/** Parses the `spot` URL parameter. Returns undefined if it is invalid. */
export function parseSpot(param: unknown): HeatSpotQuery | undefined {
  const [start = '', end = '', from, to] = matchParts(param, HEX_KEY_PATTERN, HEX_KEY_PATTERN, TIME, TIME) ?? []
  const fromMs = Number(from)
  const toMs = Number(to)
  return start < end && fromMs < toMs ? { keys: { start, end }, fromMs, toMs } : undefined
}

/** Formats a spot as a URL parameter. */
export const formatSpot = ({ keys, fromMs, toMs }: HeatSpotQuery): string =>
  [keys.start, keys.end, Math.round(fromMs), Math.round(toMs)].join('-')

/** Returns the key range of the rows from `first` to `last`, inclusive. */
export function keysOfRows({ rows }: HeatMap, first: number, last: number): HeatKeyRange | undefined {
  const top = rows[first]
  const bottom = rows[last]
  return top && bottom && { start: top.start, end: bottom.end }
}

/** Returns the key range and period of a cell, or undefined if the map has no such cell. */
export function spotOfCell(map: HeatMap, row: number, column: number): HeatSpotQuery | undefined {
  const keys = keysOfRows(map, row, row)
  const period = map.columns[column]
  return keys && period && { keys, fromMs: period.fromMs, toMs: period.toMs }
}

/** Returns `untilMs`, or undefined once it reaches the newest column, so that the map is live again. */
export const untilOrLive = (untilMs: number, newestMs: number): number | undefined =>
  untilMs >= newestMs - 500 ? undefined : untilMs
