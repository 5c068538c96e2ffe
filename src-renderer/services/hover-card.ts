import { shallowRef } from 'vue'
import type { Entity } from './entity'

/** One card serves all chips, because lists have hundreds. */
export const hovered = shallowRef<{ readonly entity: Entity; readonly element: HTMLElement }>()

export function showHoverCard(entity: Entity, element: HTMLElement): void {
  hovered.value = { entity, element }
}

/** Hides the card if it belongs to this element. */
export function hideHoverCard(element: HTMLElement): void {
  if (hovered.value?.element === element) hovered.value = undefined
}
