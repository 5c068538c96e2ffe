import type { HeatMap } from '#tools/inspection/heat-map/common/heat-map'
import type { HeatLayout } from './heat-layout'

/** The number of colour tokens, from `--color-heat-1`. Their lightness changes evenly, so the order needs no hue. */
const COLOUR_STOPS = 6
/** The multiple of the average load that the strongest colour needs, so that an even load looks calm. */
const MIN_TOP_TO_AVERAGE_RATIO = 4

/**
 * Returns the value that gets the strongest colour: 1, 2 or 4 times a power of ten.
 * @param previousTop The previous result. It is kept if close enough, so that a live map does not flicker.
 */
export function heatScaleTop({ cells, most, rows, columns }: HeatMap, previousTop?: number): number {
  const columnSums = columns.map((_column, column) =>
    rows.reduce((sum, _row, row) => sum + Math.max(0, cells[row * columns.length + column] ?? 0), 0),
  )
  const nonZeroSums = columnSums.filter((sum) => sum > 0).sort((left, right) => left - right)
  const averageCellLoad = (nonZeroSums[Math.floor(nonZeroSums.length / 2)] ?? 0) / Math.max(1, rows.length)
  const neededTop = Math.max(most, averageCellLoad * Math.min(MIN_TOP_TO_AVERAGE_RATIO, rows.length))
  if (neededTop <= 0) return 1
  if (previousTop !== undefined && neededTop <= previousTop * 1.25 && neededTop > previousTop / 2.25) return previousTop
  const powerOfTen = 10 ** Math.floor(Math.log10(neededTop))
  return ([1, 2, 4].find((step) => step * powerOfTen * 1.25 >= neededTop) ?? 10) * powerOfTen
}

/** The fraction of the maximum that gets the middle colour. Less than half, so that light loads differ beside heavy ones. */
export const HEAT_MIDDLE = 0.4

/** Returns the position of a value on the colour scale, from 0 to 1. */
const heatLevel = (value: number, top: number): number => Math.min(1, value / top) ** (-1 / Math.log2(HEAT_MIDDLE))

/** Draws the cells in the colours of the theme. Unknown ones stay transparent, so that the hatching behind them shows. */
export function drawHeat(canvas: HTMLCanvasElement, layout: HeatLayout, scaleTop: number): void {
  const context = canvas.getContext('2d')
  if (context === null) return
  const style = getComputedStyle(document.documentElement)
  const colourOfToken = (name: string) => style.getPropertyValue(`--color-${name}`).trim()
  const stops = Array.from({ length: COLOUR_STOPS }, (_none, stop) => colourOfToken(`heat-${stop + 1}`))
  const zero = colourOfToken('heat-none')
  const colours = Array.from({ length: 101 }, (_none, level) => interpolateColour(stops, level / 100))
  const { width, height } = canvas
  const rowTopPx = (row: number) => Math.round(layout.y(row) * height)
  context.clearRect(0, 0, width, height)
  for (const [column, { fromMs, toMs }] of layout.map.columns.entries()) {
    const left = Math.round(layout.x(fromMs) * width)
    const right = Math.round(layout.x(toMs) * width)
    for (const row of layout.map.rows.keys()) {
      const value = layout.value(row, column)
      if (value < 0) continue
      context.fillStyle = value === 0 ? zero : (colours[Math.round(heatLevel(value, scaleTop) * 100)] ?? zero)
      context.fillRect(left, rowTopPx(row), right - left, rowTopPx(row + 1) - rowTopPx(row))
    }
  }
}

/** Interpolates between `#rrggbb` colours at a level from 0 to 1. */
function interpolateColour(stops: readonly string[], level: number): string {
  const stopPosition = level * (stops.length - 1)
  const below = Math.min(stops.length - 2, Math.floor(stopPosition))
  const channel = (stop: number, at: number) => Number.parseInt(stops[stop]?.slice(at, at + 2) ?? '', 16)
  const mixedChannels = [1, 3, 5].map(
    (at) => channel(below, at) * (below + 1 - stopPosition) + channel(below + 1, at) * (stopPosition - below),
  )
  return `rgb(${mixedChannels.map(Math.round).join(' ')})`
}
