import { computed, ref, watch } from 'vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useRequestControls } from '#renderer/services/live/request-controls'
import { requestMoment, type RequestMoment } from '#renderer/services/live/request-moment'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'

/**
 * Returns the paused request's trace id, moment, region and step controls, for use outside the Live screen. Tracking
 * stops while the callback returns false.
 */
export function usePausedRequest(isEnabled: () => boolean) {
  const tracing = useTracingStore()
  const live = useLiveStore()
  const overview = useOverviewStore()
  const traceId = ref<string>()
  const controls = useRequestControls(() => traceId.value)
  const summary = computed(() => tracing.state?.traces.find((each) => each.traceId === traceId.value))

  watch(
    [() => tracing.state, controls.isPaused, isEnabled],
    () => {
      const latestPausedId = tracing.pauses.findLast((each) => each.traceId !== undefined)?.traceId
      // Stay with a running request, because nothing is paused between two steps, such as during an election.
      const isKept = controls.isPaused.value || (latestPausedId === undefined && summary.value?.state === 'running')
      if (!isEnabled()) traceId.value = undefined
      else if (!isKept) traceId.value = latestPausedId
    },
    { immediate: true },
  )

  const region = computed(() => overview.overview?.tiles.find(({ regionId }) => regionId === summary.value?.regionId))
  const moment = computed<RequestMoment | undefined>((last) => {
    const request = live.requests.get(traceId.value ?? '')
    if (request === undefined || request.isMoving) return last?.summary.traceId === traceId.value ? last : undefined
    const trace = { ...request, replicas: { ...request.replicas, followedRegionId: controls.followedRegionId.value } }
    return requestMoment(trace, undefined, { region: region.value, scene: live.network })
  })

  async function finish(): Promise<void> {
    await controls.finish()
    if (!controls.isPaused.value) traceId.value = undefined
  }

  return { ...controls, finish, traceId, moment, region }
}
