import { useEventListener } from '@vueuse/core'
import { useRouter } from 'vue-router'

/** Counts for all callers, because a form closes before its request has started. Data's own call keeps it counting. */
let inputCount = 0

/**
 * Returns a function to call when the user asks to watch a request. Its result opens the request on Live, unless the user
 * has continued to work while the request was prepared: the next keys would then reach another screen.
 */
export function useOpenOnLive(): () => (trace: string) => Promise<void> {
  const router = useRouter()
  useEventListener(window, ['keydown', 'pointerdown'], () => (inputCount += 1), { capture: true })
  return () => {
    const countBefore = inputCount
    return async (trace) => {
      if (inputCount === countBefore) await router.push({ name: 'live', query: { trace } })
    }
  }
}
