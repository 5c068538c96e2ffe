import { computed } from 'vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import { isChange } from '#tools/inspection/timeline/common/timeline-event'
import type { EventFilter } from '#tools/inspection/timeline/filter-events'

/** The interval at which the list is read again while a job runs, or after a failure. */
const POLL_INTERVAL_MS = 3_000

/** Returns a reactive list of the open cluster's events, newest first. `error` says why some may be missing. */
export function useEvents(filter: () => EventFilter = () => ({})) {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const timeline = useTimelineStore()

  function input(): EventFilter {
    const { regionId, tableId, nodeId, withSteps, onlyEngineJobs } = filter()
    return { regionId, tableId, nodeId, withSteps, ...(onlyEngineJobs === true && { onlyEngineJobs }) }
  }

  /** A fingerprint of everything that announces new events. */
  const newsKey = computed(() => {
    const { regionId } = filter()
    const tiles = overview.overview?.tiles.filter((tile) => (regionId ?? tile.regionId) === tile.regionId) ?? []
    const placements = tiles.map((tile) => [tile.regionId, tile.leaderStoreId, tile.term, tile.storeIds])
    // For one region, a remote cluster sends all its jobs, so a poll that finds nothing new must not cause a read.
    const failures = regionId === undefined ? undefined : timeline.hour?.events.filter((event) => !isChange(event))
    const news = failures?.map(({ id, kind, period }) => [id, kind, period.isLasting]) ?? timeline.revision
    return JSON.stringify([news, overview.overview?.regionCount, placements])
  })

  const { data: list, error } = useApiQuery('inspection.events', {
    input,
    isEnabled: () => session.isRunning,
    reloadOn: () => newsKey.value,
    // Do not poll a remote cluster, which would send all its jobs each time.
    pollMs: (shown, failure) =>
      (failure !== undefined || shown?.isPending === true) && session.remote === undefined
        ? POLL_INTERVAL_MS
        : undefined,
  })

  return {
    events: computed(() => list.value?.events ?? []),
    error: computed(() => error.value ?? list.value?.error),
  }
}
