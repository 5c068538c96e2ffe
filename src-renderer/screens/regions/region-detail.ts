import { onActivated, onDeactivated, ref, shallowRef, watch } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { refreshWhenStale } from '#renderer/services/host-age'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { ClusterOverview } from '#tools/inspection/health/overview'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'

/** The age at which the detail is reloaded. The overview does not report every change, such as log positions. */
const MAX_AGE_MS = 3_000

/**
 * Loads a region's detail and, while visible, reloads it when the overview changes or the data gets old. Loads nothing
 * while `regionId` returns undefined.
 */
export function useRegionDetail(regionId: () => number | undefined) {
  const client = useApiClient()
  const overview = useOverviewStore()
  /** The region's last known detail, which is kept after the region is deleted. */
  const detail = shallowRef<RegionDetail>()
  const error = shallowRef<SerializedSandboxError>()
  const isGone = ref(false)
  let isShown = true
  let requestInFlight: { needsAnother: boolean } | undefined
  let previousState: string | undefined

  /** Loads the detail. Calls made while a request is in flight are coalesced into one more request. */
  async function load(): Promise<void> {
    const id = regionId()
    if (id === undefined) return
    if (requestInFlight !== undefined) {
      requestInFlight.needsAnother = true
      return
    }
    const thisRequest = { needsAnother: false }
    requestInFlight = thisRequest
    do {
      thisRequest.needsAnother = false
      const response = await client.inspection.regionDetail.query({ regionId: id }).catch(toApiError)
      // The user has chosen another region.
      if (requestInFlight !== thisRequest) return
      if ('code' in response) {
        error.value = response
        isGone.value = response.code === 'CLIENT_NOT_FOUND'
      } else {
        detail.value = response
        error.value = undefined
        isGone.value = false
      }
    } while (thisRequest.needsAnother)
    requestInFlight = undefined
  }

  function onOverview(newOverview: ClusterOverview): void {
    const tile = newOverview.tiles.find((each) => each.regionId === regionId())
    const state = JSON.stringify([tile, [...overview.downStoreIds]])
    const hasChanged = state !== previousState
    previousState = state
    if (isShown && !isGone.value && (hasChanged || detail.value === undefined)) void load()
  }

  pauseWhenHidden(
    watch(
      regionId,
      () => {
        requestInFlight = undefined
        previousState = undefined
        detail.value = undefined
        error.value = undefined
        isGone.value = false
        void load()
      },
      { immediate: true },
    ),
  )
  watch(
    () => overview.overview,
    (newOverview) => newOverview && onOverview(newOverview),
  )
  refreshWhenStale(
    () => (isGone.value ? undefined : detail.value?.takenAtMs),
    MAX_AGE_MS,
    () => {
      if (requestInFlight === undefined) void load()
    },
  )
  onActivated(() => {
    if (isShown) return
    isShown = true
    void load()
  })
  onDeactivated(() => {
    isShown = false
  })

  return { detail, error, isGone, load }
}
