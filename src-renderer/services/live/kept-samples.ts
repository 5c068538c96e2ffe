import { useEventListener } from '@vueuse/core'
import { shallowRef, watch, type ShallowRef } from 'vue'
import { transformer } from '#app/api/common/transformer'
import { useLiveStore } from './live-store'

/**
 * Keeps the nodes' answers for the moments of a log, also across a reload, because the nodes cannot give them again.
 * Another log begins with `none`.
 */
export function useKeptSamples<Samples>(name: string, none: Samples): ShallowRef<Samples> {
  const live = useLiveStore()
  const samples = shallowRef(none) as ShallowRef<Samples>
  const storageKey = () => `live-${name}-${live.logId}`
  watch(
    () => live.logId,
    () => {
      const kept = sessionStorage.getItem(storageKey())
      sessionStorage.removeItem(storageKey())
      samples.value = kept === null ? none : (transformer.deserialize(kept) as Samples)
    },
    { immediate: true, flush: 'sync' },
  )
  useEventListener(window, 'pagehide', () => {
    try {
      sessionStorage.setItem(storageKey(), transformer.serialize(samples.value))
    } catch {
      // The storage is full. Earlier moments then say that they have no sample.
    }
  })
  return samples
}
