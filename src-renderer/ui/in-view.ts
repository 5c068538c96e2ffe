import { useDocumentVisibility } from '@vueuse/core'
import {
  computed,
  getCurrentInstance,
  onActivated,
  onDeactivated,
  ref,
  watch,
  type ComponentInternalInstance,
  type ComputedRef,
  type WatchHandle,
} from 'vue'

const isInHiddenTab = (component: ComponentInternalInstance | null): boolean =>
  component !== null && (component.isDeactivated || isInHiddenTab(component.parent))

/** Whether the page and the component's tab are visible. Drawing and polling pause otherwise. */
export function useInView(): ComputedRef<boolean> {
  const visibility = useDocumentVisibility()
  // The component may start out hidden, because its code or data can arrive after the user has left its tab.
  const isActive = ref(!isInHiddenTab(getCurrentInstance()))
  onActivated(() => (isActive.value = true))
  onDeactivated(() => (isActive.value = false))
  return computed(() => isActive.value && visibility.value === 'visible')
}

/**
 * Calls `read` whenever the user returns to the component, from another screen or another window. Every component that
 * shows a store's data without following its events needs this, because the data may have changed meanwhile.
 */
export function onShownAgain(read: () => unknown): void {
  watch(useInView(), (isInView) => {
    if (isInView) void read()
  })
}

/**
 * Pauses a watcher while the component is out of view. If its sources have changed meanwhile, it runs once when the user
 * returns. Every watcher of a screen that calls the program needs this, because hidden screens stay in memory.
 */
export function pauseWhenHidden(watcher: WatchHandle): void {
  watch(useInView(), (isInView) => (isInView ? watcher.resume() : watcher.pause()), { immediate: true, flush: 'sync' })
}

/** Freezes a value while the component is out of view, when the URL belongs to another screen. */
export function useLastInView<Value>(value: () => Value): ComputedRef<Value | undefined> {
  const isInView = useInView()
  return computed<Value | undefined>((lastValue) => (isInView.value ? value() : lastValue))
}
