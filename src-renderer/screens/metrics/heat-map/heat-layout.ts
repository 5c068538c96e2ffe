import { maxOf } from '#base/collections'
import type { HeatKeyRange, HeatMap, HeatMark, HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'

/** The minimum span of the time axis. Above it, a short recording is stretched over the whole width. */
const MIN_SHOWN_MS = 20_000
const LABEL_PX = 18
const TICK_PX = 110
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800]
/** The maximum number of border lines. More would hide the cells. */
const MAX_BORDER_LINES = 40

/** A rectangle in fractions of the map's width and height, from 0 to 1. */
export interface HeatBox {
  readonly left: number
  readonly right: number
  readonly top: number
  readonly bottom: number
}

/** A label on the key axis, left of the map. */
export interface HeatLabel {
  readonly id: string
  readonly row: number
  readonly y: number
  /** The index in `groups` if the label names a table. Other labels have a `text`. */
  readonly group?: number
  /** The first key of its row, or else the region that begins there. */
  readonly text?: string
  /** Whether the table has one of the busiest cells. */
  readonly isBusy?: boolean
}

/** Maps a heat map's rows and columns to positions and back. Positions are fractions from 0 to 1. */
export class HeatLayout {
  readonly map: HeatMap
  readonly fromMs: number
  readonly spanMs: number
  readonly #rowTops: readonly number[]

  constructor(map: HeatMap) {
    this.map = map
    const recordedFromMs = Math.min(map.columns[0]?.fromMs ?? 0, map.untilMs - MIN_SHOWN_MS)
    this.fromMs = Math.max(map.fromMs, recordedFromMs)
    this.spanMs = Math.max(1, map.untilMs - this.fromMs)
    const tops = [0]
    let total = 0
    for (const { height } of map.rows) tops.push((total += height))
    this.#rowTops = tops.map((top) => top / Math.max(1, total))
  }

  /** Returns the upper edge of a row, or 1 after the last row. */
  y(row: number): number {
    return this.#rowTops[row] ?? 1
  }

  /** Returns the vertical centre of a row. */
  middle(row: number): number {
    return (this.y(row) + this.y(row + 1)) / 2
  }

  /** Returns the horizontal position of a wall time, clamped to the map. */
  x(atMs: number): number {
    return Math.min(1, Math.max(0, (atMs - this.fromMs) / this.spanMs))
  }

  timeAt(x: number): number {
    return this.fromMs + x * this.spanMs
  }

  /** Returns the row nearest to a vertical position. */
  rowAt(y: number): number {
    const row = this.map.rows.findIndex((_row, index) => y < this.y(index + 1))
    return row === -1 ? this.map.rows.length - 1 : row
  }

  /** Returns the column nearest to a wall time. */
  columnAt(atMs: number): number {
    const column = this.map.columns.findIndex(({ toMs }) => atMs < toMs)
    return column === -1 ? this.map.columns.length - 1 : column
  }

  /** Returns a cell's load per second, or a negative number if it is unknown. */
  value(row: number, column: number): number {
    return this.map.cells[row * this.map.columns.length + column] ?? -1
  }

  /** Returns the first and last rows that overlap a key range, or undefined if none does. */
  rowsOf({ start, end }: HeatKeyRange): readonly [number, number] | undefined {
    const rows = this.map.rows.flatMap((row, index) => (row.start < end && start < row.end ? index : []))
    const firstRow = rows[0]
    const lastRow = rows.at(-1)
    return firstRow === undefined || lastRow === undefined ? undefined : [firstRow, lastRow]
  }

  /** Returns the rectangle of a spot, or undefined if the spot is outside the map. */
  boxOf({ keys, fromMs, toMs }: HeatSpotQuery): HeatBox | undefined {
    const rows = this.rowsOf(keys)
    const left = this.x(fromMs)
    const right = this.x(toMs)
    return rows && left < right ? { left, right, top: this.y(rows[0]), bottom: this.y(rows[1] + 1) } : undefined
  }

  /** Whether a mark is in the cell of a spot. */
  isMarkInSpot({ row, atMs }: HeatMark, spot: HeatSpotQuery | undefined): boolean {
    if (spot === undefined || this.map.rows[row]?.start !== spot.keys.start) return false
    return atMs >= Math.floor(spot.fromMs) && atMs <= Math.ceil(spot.toMs)
  }

  /** Returns the row with the highest load in a column, or in the whole map. */
  busiestRow(column?: number): number {
    const { rows, columns, cells, most } = this.map
    if (column === undefined) return Math.max(0, Math.floor(cells.indexOf(most) / Math.max(1, columns.length)))
    const values = rows.map((_row, row) => this.value(row, column))
    return Math.max(0, values.indexOf(maxOf(values)))
  }

  /** Returns the right edge of a row's last busy cell. Unlike the peak, it does not jump around under a steady load. */
  busyUntil(row: number): number {
    const values = this.map.columns.map((_column, column) => this.value(row, column))
    const threshold = maxOf(values) / 2
    return this.x(this.map.columns.findLast((_column, column) => this.value(row, column) >= threshold)?.toMs ?? 0)
  }

  /** Returns the rows at which tables and regions begin. A list that is too long to draw is left empty. */
  borders(): { readonly tables: readonly number[]; readonly regions: readonly number[] } {
    const { rows, groups } = this.map
    const tables = groups.slice(1).map(({ firstRow }) => firstRow)
    const regions = rows.flatMap(({ regionId }, at) => (at > 0 && regionId !== rows[at - 1]?.regionId ? at : []))
    return {
      tables: tables.length > MAX_BORDER_LINES ? [] : tables,
      regions: regions.length > MAX_BORDER_LINES ? [] : regions,
    }
  }

  /** Returns the vertical spans of the regions that have their own rows and enough room for a name. */
  regionSpans(heightPx: number): ReadonlyArray<{ regionId: number; top: number; bottom: number }> {
    const { rows } = this.map
    return rows.flatMap(({ regionId, regionCount }, firstRow) => {
      if (regionCount !== 1 || regionId === rows[firstRow - 1]?.regionId) return []
      const top = this.y(firstRow)
      const bottom = this.y(rows.findLastIndex((row) => row.regionId === regionId) + 1)
      return (bottom - top) * heightPx < LABEL_PX ? [] : { regionId, top, bottom }
    })
  }

  /** Chooses the key-axis labels that fit, by priority: busy tables, large tables, small ones, region starts, other keys. */
  labels(heightPx: number): readonly HeatLabel[] {
    const { rows, groups } = this.map
    const placedLabels: HeatLabel[] = []
    const addIfRoom = (label: HeatLabel, roomPx: number) => {
      const y = Math.min(label.y, 1 - LABEL_PX / heightPx)
      if (placedLabels.every((right) => Math.abs(right.y - y) * heightPx >= roomPx)) placedLabels.push({ ...label, y })
    }
    const addKey = (row: number, roomPx: number) => {
      const { start = '', label = '', regionId = 0, regionCount = 0 } = rows[row] ?? {}
      const isRegion = regionCount === 1 && regionId !== rows[row - 1]?.regionId
      const text = label || (isRegion ? `R${regionId}` : '')
      if (text !== '') addIfRoom({ id: `key ${start}`, row, text, y: this.y(row) }, roomPx)
    }
    const { cells, columns, most } = this.map
    const tables = groups.map(({ firstRow: row, rowCount }, group) => {
      const tableCells = cells.slice(row * columns.length, (row + rowCount) * columns.length)
      const isBusy = most > 0 && tableCells.some((value) => value >= most / 2)
      return { row, group, isBusy, rank: Number(isBusy) + this.y(row + rowCount) - this.y(row) }
    })
    for (const { row, group, isBusy } of tables.sort((left, right) => right.rank - left.rank)) {
      addIfRoom({ id: `table ${rows[row]?.start ?? ''}`, row, group, isBusy, y: this.y(row) }, LABEL_PX)
    }
    for (const row of this.borders().regions) addKey(row, LABEL_PX)
    for (const row of rows.keys()) addKey(row, 2 * LABEL_PX)
    return placedLabels.sort((left, right) => left.y - right.y)
  }

  /** Returns the round wall times whose labels fit under the map. */
  ticks(widthPx: number): readonly number[] {
    const seconds = TICK_SECONDS.find((each) => ((each * 1000) / this.spanMs) * widthPx >= TICK_PX) ?? 1800
    const stepMs = seconds * 1000
    const firstRow = Math.ceil(this.fromMs / stepMs)
    const times = Array.from({ length: Math.ceil(this.spanMs / stepMs) }, (_none, index) => (firstRow + index) * stepMs)
    return times.filter((atMs) => this.x(atMs) * widthPx > 28 && (1 - this.x(atMs)) * widthPx > 72)
  }
}
