import { useEventListener } from '@vueuse/core'
import { computed, ref, type Ref } from 'vue'
import { HORIZONTAL_STEP_PX } from '#renderer/ui/grid/data-grid'
import type { PlacedColumn } from './use-column-layout'

const rightEdgeOf = (column: PlacedColumn | undefined) => (column === undefined ? 0 : column.leftPx + column.widthPx)

/** Works out which columns to draw: the fixed ones, those near the view, and the active one for screen readers. */
export function useColumnView(
  scroller: Readonly<Ref<HTMLElement | null>>,
  columns: Readonly<Ref<readonly PlacedColumn[]>>,
  viewWidthPx: Readonly<Ref<number>>,
  activePlace: Readonly<Ref<number>>,
) {
  const scrollLeftPx = ref(0)
  useEventListener(scroller, 'scroll', () => (scrollLeftPx.value = scroller.value?.scrollLeft ?? 0), { passive: true })
  const totalWidthPx = computed(() => rightEdgeOf(columns.value.at(-1)))

  const drawnColumns = computed<readonly PlacedColumn[]>((known) => {
    const fromPx = scrollLeftPx.value - HORIZONTAL_STEP_PX
    // The width is 0 before the first layout.
    const toPx = scrollLeftPx.value + (viewWidthPx.value || window.innerWidth) + HORIZONTAL_STEP_PX
    const drawn = columns.value.filter(
      (column) =>
        column.isFixed || column.place === activePlace.value || (rightEdgeOf(column) > fromPx && column.leftPx < toPx),
    )
    return known?.length === drawn.length && drawn.every((column, at) => column === known[at]) ? known : drawn
  })

  function revealActiveColumn(): void {
    const column = columns.value[activePlace.value]
    const element = scroller.value
    if (column === undefined || element === null) return
    const fixedPx = rightEdgeOf(columns.value.findLast(({ isFixed }) => isFixed))
    const leastPx = Math.max(element.scrollLeft, rightEdgeOf(column) - element.clientWidth)
    element.scrollLeft = Math.max(0, Math.min(leastPx, column.leftPx - fixedPx))
  }

  return { drawnColumns, scrollLeftPx, totalWidthPx, revealActiveColumn }
}
