import { columnResizingFeature, columnSizingFeature, tableFeatures, useTable } from '@tanstack/vue-table'
import { clamp } from '@vueuse/core'
import { computed, watch, type Ref } from 'vue'
import { COLUMN_WIDTH_LIMITS } from '#app/session/common/preference-choices'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import type { PairView } from '#tools/inspection/keys/pair-page'
import { headingWidthPx, textWidthPx, type ListColumn } from './grid-columns'

/** A column with its position in the list. */
export interface PlacedColumn extends ListColumn {
  /** The column's position, from 0. */
  readonly place: number
  readonly leftPx: number
  readonly widthPx: number
  /** Whether the column stays in view while the others scroll sideways. */
  readonly isFixed: boolean
  /** The inline CSS, as one string so that Vue can compare it cheaply. */
  readonly style: string
  /** Lets the width follow the mouse or the finger of this event. */
  readonly startResize: (event: Event) => void
}

const features = tableFeatures({ columnSizingFeature, columnResizingFeature })

const PADDING_PX = 20
const LOCK_MARK_PX = 16
/** The limits for fitting a column. A key has room for a SHA-256 hash in hex. */
const MAX_FITTED_PX = { key: 520, other: 360 }
const MIN_VALUE_PX = 160
/** The part of the view that fixed key columns may take. */
const MAX_FIXED_SHARE = 0.4

/**
 * Gives each column the width of its widest listed value, or the width that the user has chosen.
 * @param tableName returns the name under which the preferences keep the widths
 */
export function useColumnLayout(
  columns: Readonly<Ref<readonly ListColumn[]>>,
  tableName: () => string,
  viewWidthPx: Readonly<Ref<number>>,
) {
  const rowsStore = useRowsStore()
  const preferences = usePreferencesStore()

  /** The widths so far. They only grow, so that a filter does not move the columns. */
  const measured = computed(() => ({
    table: tableName(),
    rows: new WeakSet<PairView>(),
    widthsPx: columns.value.map(headingWidthPx),
  }))
  const contentWidthsPx = computed<readonly number[]>((known) => {
    const { rows, widthsPx } = measured.value
    for (const pair of rowsStore.regions.flatMap((region) => region.rows.filter((row) => !rows.has(row)))) {
      rows.add(pair)
      columns.value.forEach(({ preview }, place) => {
        const markPx = place === 0 && pair.isLocked === true ? LOCK_MARK_PX : 0
        widthsPx[place] = Math.max(widthsPx[place] ?? 0, textWidthPx(preview(pair)) + markPx)
      })
    }
    return known?.join() === widthsPx.join() ? known : [...widthsPx]
  })

  const definitions = computed(() => {
    const saved = preferences.columnWidths.filter(({ table }) => table === tableName())
    const chosenPx = new Map(saved.map(({ column, widthPx }) => [column, widthPx]))
    const widthsPx = columns.value.map(({ id, source, isKey }, place) => {
      const maxPx = source === 'value' ? MIN_VALUE_PX : MAX_FITTED_PX[isKey ? 'key' : 'other']
      return chosenPx.get(id) ?? Math.min(maxPx, (contentWidthsPx.value[place] ?? 0) + PADDING_PX)
    })
    const sparePx = Math.max(
      0,
      widthsPx.reduce((rest, widthPx) => rest - widthPx, Math.floor(viewWidthPx.value)),
    )
    return columns.value.map(({ id, source }, place) => {
      const size = (widthsPx[place] ?? 0) + (source === 'value' && !chosenPx.has(id) ? sparePx : 0)
      return { id: String(place), size, minSize: COLUMN_WIDTH_LIMITS.minPx }
    })
  })
  const layout = useTable({ features, columns: definitions, data: [], columnResizeMode: 'onChange' })

  const placedColumns = computed((): readonly PlacedColumn[] =>
    layout.getLeafHeaders().flatMap((header, place) => {
      const column = columns.value[place]
      if (column === undefined) return []
      const leftPx = header.column.getStart()
      const widthPx = header.column.getSize()
      const isFixed = column.isKey === true && leftPx + widthPx <= viewWidthPx.value * MAX_FIXED_SHARE
      const style = `left: ${leftPx}px; width: ${widthPx}px`
      return { ...column, place, leftPx, widthPx, isFixed, style, startResize: header.getResizeHandler() }
    }),
  )

  // The preferences own the widths, so the library has one only during a drag.
  watch(
    () => layout.atoms.columnResizing.get(),
    ({ isResizingColumn }, { isResizingColumn: place, startSize }) => {
      if (isResizingColumn !== false || place === false) return
      const column = placedColumns.value[Number(place)]
      if (column !== undefined && column.widthPx !== startSize) resize(column, column.widthPx)
      layout.resetColumnSizing(true)
    },
  )

  /** Changes a column's width, or fits it again if the width is undefined. */
  function resize({ id: column }: ListColumn, wantedPx: number | undefined): void {
    const { minPx, maxPx, count } = COLUMN_WIDTH_LIMITS
    const table = tableName()
    const choices =
      wantedPx === undefined ? [] : [{ table, column, widthPx: clamp(Math.round(wantedPx), minPx, maxPx) }]
    const others = preferences.columnWidths.filter((each) => each.table !== table || each.column !== column)
    void preferences.change({ columnWidths: [...others, ...choices].slice(-count) })
  }

  return { placedColumns, resize }
}
