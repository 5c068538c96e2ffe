import { computed, watch } from 'vue'
import { useRegionChangeStore } from '#renderer/parts/regions/region-change-store'
import { useApiQuery } from '#renderer/services/connection/queries'
import { refreshWhenStale } from '#renderer/services/host-age'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useInView } from '#renderer/ui/in-view'

/** The age at which the detail is reloaded. The overview does not report every change, such as log positions. */
const MAX_AGE_MS = 3_000

/**
 * Loads a region's detail and, while visible, reloads it when the overview changes or the data gets old. Loads nothing
 * while `regionId` returns undefined.
 */
export function useRegionDetail(regionId: () => number | undefined) {
  const overview = useOverviewStore()
  /** The region's last known detail, which is kept after the region is deleted. */
  const {
    data: detail,
    error,
    isLoading,
    refresh,
  } = useApiQuery('inspection.regionDetail', {
    input: () => {
      const id = regionId()
      return id === undefined ? undefined : { regionId: id }
    },
  })
  const isGone = computed(() => error.value?.code === 'CLIENT_NOT_FOUND')
  const session = useSessionStore()
  const isOutdated = computed(() => error.value !== undefined || session.isDisconnected)

  function reportedState(): string {
    const tile = overview.overview?.tiles.find((each) => each.regionId === regionId())
    return JSON.stringify([tile, [...overview.downStoreIds]])
  }

  const isInView = useInView()
  const changes = useRegionChangeStore()
  let requestedState = reportedState()
  watch(isLoading, (isReading) => isReading && (requestedState = reportedState()), { flush: 'sync' })
  // Changes during a read are coalesced into one more read.
  watch([() => overview.overview, isLoading], ([newOverview], [oldOverview]) => {
    const isRetry = newOverview !== oldOverview && detail.value === undefined
    if (!isInView.value || changes.isOpeningLive) return
    if (!isGone.value && (isRetry || requestedState !== reportedState())) void refresh()
  })
  refreshWhenStale(
    () => (isGone.value ? undefined : detail.value?.takenAtMs),
    MAX_AGE_MS,
    () => void refresh(),
  )

  return { detail, error, isGone, isOutdated, load: refresh }
}
