import { onBeforeUnmount, onMounted } from 'vue'

let keptOffsetPx = 0

/**
 * Keeps the scroll position of Learn when a change of cluster recreates the screen. That happens a moment after a lesson,
 * and the card that the user is about to click must not move.
 */
export function keepScrollOffset(scroller: () => HTMLElement | null | undefined): void {
  onBeforeUnmount(() => (keptOffsetPx = scroller()?.scrollTop ?? 0))
  onMounted(() => {
    const element = scroller()
    if (element) element.scrollTop = keptOffsetPx
    keptOffsetPx = 0
  })
}
