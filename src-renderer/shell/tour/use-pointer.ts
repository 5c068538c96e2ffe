import { useMutationObserver, useResizeObserver } from '@vueuse/core'
import { shallowRef, watch, type Ref } from 'vue'
import type { StatementPlace } from '#app/browser/common/design-statements'

function selectorOf(place: StatementPlace): string {
  if (place.target !== undefined) return `[data-place="${place.target}"]`
  return place.kind === 'inside' ? `[data-part="${place.part}"]` : '[data-part][aria-current="step"]'
}

/**
 * Marks the element of a place with `data-pointed`, and scrolls it into view. Screens load and redraw on their own,
 * so it looks again after each change. Returns the element, or undefined while the screen does not show it.
 */
export function usePointer(place: () => StatementPlace | undefined): Readonly<Ref<HTMLElement | undefined>> {
  const pointed = shallowRef<HTMLElement>()
  const screen = () => place() && document.querySelector('main')

  function find(): void {
    const wanted = place()
    pointed.value = (wanted && screen()?.querySelector<HTMLElement>(selectorOf(wanted))) ?? undefined
  }
  watch(place, find, { immediate: true, flush: 'post' })
  useMutationObserver(screen, find, { subtree: true, childList: true, attributeFilter: ['aria-current'] })
  watch(
    pointed,
    (element, previous) => {
      previous?.removeAttribute('data-pointed')
      element?.setAttribute('data-pointed', '')
    },
    { immediate: true },
  )
  // The parent's size changes when the parts around the element receive their contents.
  useResizeObserver(
    () => [pointed.value, pointed.value?.parentElement],
    () => pointed.value?.scrollIntoView({ block: 'nearest' }),
  )
  return pointed
}
