import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { tableJobOf } from '#database/tracing/common/table-job'
import { tablePhasesOf } from '#database/tracing/common/table-steps'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useLiveStore } from '#renderer/services/live/live-store'
import { hasEnded } from '#renderer/services/live/request-moment'
import { parseIdParam } from '#renderer/services/url-params'
import type { LiveRegion } from '../use-live-region'
import { useJobFaults } from './use-job-faults'
import { hasFinishedSteps, useJobView } from './use-job-view'

/** Provides the picture and the suggested faults for a table's creation or deletion at the shown moment. */
export function useTableJob(region: LiveRegion) {
  const { t } = useI18n()
  const route = useRoute()
  const router = useRouter()
  const live = useLiveStore()
  const keysText = useRegionKeysText()
  const viewOf = useJobView()
  const { suggestionsOf } = useJobFaults()

  const job = computed(() => {
    const request = live.shown?.request
    return request && tableJobOf(request.stages, request.pausedIds, request.stage, request.step?.storeIds)
  })
  const followedRegion = computed(() => {
    const regions = job.value?.regions ?? []
    const requestedRegionId = parseIdParam(route.query['region']) ?? region.regionId.value
    return regions.find(({ regionId }) => regionId === requestedRegionId) ?? regions[0]
  })

  /** The region's name, taken from the job: the overview lacks it before it is saved and after its table is dropped. */
  const regionName = computed(() => {
    const table = job.value?.table
    const keys = followedRegion.value?.keys
    return table && keys ? t('regions.title', { table, keys: keysText(keys, 'sentence') }) : table
  })

  /** The request, if it is a table job that is neither paused at a step nor failed. */
  const unpausedRequest = computed(() => {
    const request = live.shown?.request
    return job.value && request?.step === undefined && request?.summary.error === undefined ? request : undefined
  })

  const phases = computed(() => {
    const allPhases = tablePhasesOf(unpausedRequest.value?.stages ?? [])
    if (allPhases === undefined) return undefined
    const names = allPhases.map((phase) => t(`live.phase.${phase}`))
    if (hasEnded(unpausedRequest.value)) return { names, at: allPhases.length }
    const isSaved = followedRegion.value?.state.before !== undefined
    return { names, at: isSaved ? allPhases.findIndex((phase) => phase.endsWith('-replicas')) : 0 }
  })

  const explanationIds = computed(() => {
    if (job.value === undefined || unpausedRequest.value === undefined) return undefined
    const { kind } = job.value
    const idsOf = (state: 'waiting' | 'done' | 'late') => ({
      title: `jobPicture.why.${state}-${kind}.title`,
      text: `jobPicture.why.${state}-${kind}.text`,
    })
    if (!hasEnded(unpausedRequest.value)) return idsOf('waiting')
    if (followedRegion.value?.isDone !== true) return undefined
    return idsOf(followedRegion.value.replicas.every(hasFinishedSteps) ? 'done' : 'late')
  })

  return {
    regionName,
    /** The names of the job's phases and the index of the current one, or undefined while a step is shown. */
    phases,
    /** The message ids of the explanation's title and text, or undefined while a step is shown. */
    explanationIds,
    /** Whether the job has begun and not ended, even if nothing is paused. */
    isInProgress: computed(() => job.value !== undefined && !hasEnded(live.shown?.request)),
    /** The picture of the job. It is undefined for all other requests. */
    view: computed(() => job.value && viewOf(job.value, followedRegion.value)),
    /** Whether the Live screen's regular store cards belong to the region that the job's diagram shows. */
    hasUsualCards: computed(() => followedRegion.value?.regionId === region.regionId.value),
    suggestions: computed(() => job.value && suggestionsOf(job.value, followedRegion.value)),
    followRegion: (regionId: number) => void router.replace({ query: { ...route.query, region: regionId } }),
  }
}
