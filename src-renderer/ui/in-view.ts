import { useDocumentVisibility } from '@vueuse/core'
import { computed, getCurrentInstance, onActivated, onDeactivated, ref } from 'vue'
import type { ComponentInternalInstance, ComputedRef } from 'vue'

const isInHiddenTab = (component: ComponentInternalInstance | null): boolean =>
  component !== null && (component.isDeactivated || isInHiddenTab(component.parent))

/** Whether the page and the component's tab are visible. Drawing and polling pause otherwise. */
export function useInView(): ComputedRef<boolean> {
  const visibility = useDocumentVisibility()
  // The code or data of a component can arrive after the user has left its tab.
  const isActive = ref(!isInHiddenTab(getCurrentInstance()))
  onActivated(() => (isActive.value = true))
  onDeactivated(() => (isActive.value = false))
  return computed(() => isActive.value && visibility.value === 'visible')
}

/** Keeps the last value while the component is out of view: then, the address is that of another screen. */
export function useLastInView<Value>(value: () => Value): ComputedRef<Value | undefined> {
  const isInView = useInView()
  return computed<Value | undefined>((last) => (isInView.value ? value() : last))
}
