import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { tableJobOf } from '../../../../src-main/shared/table-job'
import { idInAddress } from '../../../services/address-number'
import { useLiveStore } from '../../../services/live-store'
import type { LiveRegion } from '../use-live-region'
import { useJobFaults } from './use-job-faults'
import { useJobView } from './use-job-view'

/** Returns the picture and the offered faults of a table that is created or deleted at the shown moment. */
export function useTableJob(region: LiveRegion) {
  const route = useRoute()
  const router = useRouter()
  const live = useLiveStore()
  const viewOf = useJobView()
  const { suggestionsOf } = useJobFaults()

  const job = computed(() => {
    const request = live.shown?.request
    return request && tableJobOf(request.stages, request.pausedIds, request.stage)
  })
  const followed = computed(() => {
    const regions = job.value?.regions ?? []
    const wanted = idInAddress(route.query['region']) ?? region.regionId.value
    return regions.find(({ regionId }) => regionId === wanted) ?? regions[0]
  })

  return {
    /** It is undefined for all other requests. */
    view: computed(() => job.value && viewOf(job.value, followed.value)),
    /** Whether the usual cards of Live are those of the region in the picture. */
    hasUsualCards: computed(() => followed.value?.regionId === region.regionId.value),
    suggestions: computed(() => job.value && suggestionsOf(job.value, followed.value)),
    follow: (regionId: number) => void router.replace({ query: { ...route.query, region: regionId } }),
  }
}
