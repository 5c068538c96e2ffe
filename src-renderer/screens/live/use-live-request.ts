import { computed, watch, watchEffect } from 'vue'
import { useRoute } from 'vue-router'
import type { InsideStops } from '#database/tracing/common/inside-stops'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useRequestControls, useStepChoicesStore, type RequestControls } from '#renderer/services/live/request-controls'
import { parseIdParam } from '#renderer/services/url-params'

/**
 * Takes a request from step to step, and passes the user's choices for these steps to the live store.
 *
 * @param inside returns undefined unless the view "Inside a store" is shown
 */
export function useLiveRequest(
  traceId: () => string | undefined,
  inside: () => InsideStops | undefined = () => undefined,
): RequestControls {
  const live = useLiveStore()
  const route = useRoute()
  const stepChoices = useStepChoicesStore()
  const controls = useRequestControls(traceId, inside)
  watch(traceId, () => (stepChoices.keptIds = []), { immediate: true })
  watch(
    () => ({ traceId: traceId(), regionId: route.name === 'live' ? parseIdParam(route.query['region']) : undefined }),
    (followedTrace) => (stepChoices.followed = followedTrace),
    { immediate: true, flush: 'sync' },
  )

  watchEffect(
    () =>
      (live.choices = { keptIds: stepChoices.keptIds, regionId: controls.followedRegionId.value, inside: inside() }),
  )

  /** Whether the last step is shown. Nothing is paused any more, and "Next step" leads to the result. */
  const isAtLastStep = computed(() => {
    const { taken, summary } = live.requests.get(traceId() ?? '') ?? {}
    return taken !== undefined && summary?.state !== 'running'
  })

  return {
    ...controls,
    isStepping: computed(() => controls.isStepping.value || live.isMoving),
    isPaused: computed(() => controls.isPaused.value || live.isMoving || isAtLastStep.value),
  }
}
