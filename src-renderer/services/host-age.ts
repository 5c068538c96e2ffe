import { useIntervalFn } from '@vueuse/core'
import { computed, readonly, ref, toValue, watch, type ComputedRef, type MaybeRefOrGetter, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatDateTime, formatExactAge } from '../ui/format'
import { onShownAgain, useInView } from '../ui/in-view'
import { useMetricsStore } from './stores/metrics-store'
import { useOverviewStore } from './stores/overview-store'
import { useSessionStore } from './stores/session-store'

/** Returns the server's last known wall time in ms, or 0 if it is unknown. It keeps running while disconnected. */
export function useHostNowMs(): ComputedRef<number> {
  const metrics = useMetricsStore()
  const overview = useOverviewStore()
  return computed(() =>
    Math.max(metrics.samples.at(-1)?.atMs ?? 0, (overview.overview?.takenAtMs ?? 0) + overview.outdatedByMs),
  )
}

const TICK_INTERVAL_MS = 100

/**
 * Returns the ms elapsed since an event, ticking locally between the server's updates.
 * @param sinceMs The server's wall time of the event, or undefined to stop counting.
 */
export function useMsSince(sinceMs: () => number | undefined): Readonly<Ref<number>> {
  const nowMs = useHostNowMs()
  const elapsedMs = ref(0)
  const ticker = useIntervalFn(() => (elapsedMs.value += TICK_INTERVAL_MS), TICK_INTERVAL_MS, { immediate: false })
  watch(
    [sinceMs, nowMs],
    ([since, now], [previousSince]) => {
      if (since === undefined) {
        ticker.pause()
        return
      }
      // The server's last known time can be older than the event.
      const serverElapsedMs = Math.max(0, now - since)
      elapsedMs.value = since === previousSince ? Math.max(elapsedMs.value, serverElapsedMs) : serverElapsedMs
      if (!ticker.isActive.value) ticker.resume()
    },
    { immediate: true },
  )
  return readonly(elapsedMs)
}

/** The age below which data counts as fresh. Screens refresh older data. */
const FRESH_MS = 15_000

/** Returns a text for the moment that a saved cluster or a folder shows, or undefined for a running cluster. */
export function usePastMoment(): ComputedRef<string | undefined> {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  return computed(() => {
    if (session.labEvent !== undefined) return t('lab.cursor', { event: session.labEvent })
    const savedAtMs = session.remote?.savedAtMs
    if (savedAtMs === undefined) return undefined
    const at = formatDateTime(savedAtMs, locale.value)
    return t(session.folders ? 'openFolders.changedAt' : 'savedCluster.savedAt', { at })
  })
}

/** Returns a text that says how old some data is. `takenAtMs` is the server's wall time, or undefined without data. */
export function useUpdatedAgo(takenAtMs: MaybeRefOrGetter<number | undefined>): ComputedRef<string> {
  const { t, locale } = useI18n()
  const nowMs = useHostNowMs()
  const pastMoment = usePastMoment()
  return computed(() => {
    if (pastMoment.value !== undefined) return pastMoment.value
    const ageMs = Math.max(0, nowMs.value - (toValue(takenAtMs) ?? nowMs.value))
    if (ageMs < FRESH_MS) return t('shell.updatedFresh', { seconds: FRESH_MS / 1000 })
    return t('shell.updated', { age: formatExactAge(ageMs, locale.value) })
  })
}

/**
 * Calls `read` when visible data is older than `maxAgeMs`, and when the user returns to its screen.
 * @param takenAtMs The server's wall time of the data, or undefined if there is none.
 */
export function refreshWhenStale(
  takenAtMs: MaybeRefOrGetter<number | undefined>,
  maxAgeMs: number,
  read: () => void,
): void {
  const nowMs = useHostNowMs()
  const isInView = useInView()
  const session = useSessionStore()
  onShownAgain(read)
  watch(nowMs, () => {
    if (session.isDisconnected) return
    const dataTimeMs = toValue(takenAtMs)
    if (dataTimeMs !== undefined && isInView.value && nowMs.value - dataTimeMs >= maxAgeMs) read()
  })
}
