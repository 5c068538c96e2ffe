import { useIntervalFn } from '@vueuse/core'
import { computed, shallowRef, watch } from 'vue'
import type { EventList } from '#app/session/event-lister'
import type { EventFilter } from '#app/session/list-events'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useHistoryStore } from '#renderer/services/stores/history-store'
import { useLastHourStore } from '#renderer/services/stores/last-hour-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useInView } from '#renderer/ui/in-view'
import { isChangeFinding } from '#tools/inspection/last-hour/common/last-hour'

/** The interval at which the list is read again while a job runs, or after a failure. */
const POLL_INTERVAL_MS = 3_000

/** Returns a reactive list of the open cluster's events, newest first. `error` says why some may be missing. */
export function useEvents(filter: () => EventFilter = () => ({})) {
  const client = useApiClient()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const history = useHistoryStore()
  const lastHour = useLastHourStore()
  const isInView = useInView()
  const list = shallowRef<EventList>()
  const request = new LatestRequest()

  function input(): EventFilter {
    const { regionId, tableId, nodeId } = filter()
    return { regionId, tableId, nodeId }
  }

  /** A fingerprint of everything that announces new events. */
  const newsKey = computed(() => {
    const { regionId } = filter()
    const tiles = overview.overview?.tiles.filter((tile) => (regionId ?? tile.regionId) === tile.regionId) ?? []
    const placements = tiles.map((tile) => [tile.regionId, tile.leaderStoreId, tile.term, tile.storeIds])
    // For one region, a remote cluster sends all its jobs, so a poll that finds nothing new must not cause a read.
    const failures = lastHour.hour?.events.filter((event) => !isChangeFinding(event))
    const polls =
      regionId === undefined ? lastHour.hour : failures?.map(({ id, kind, isLasting }) => [id, kind, isLasting])
    return JSON.stringify([history.revision, overview.overview?.regionCount, placements, polls])
  })

  function load(): void {
    if (!isInView.value || !session.isRunning) return
    void request.load(client.inspection.events.query(input()), (response) => (list.value = response))
  }
  const subjectKey = computed(() => JSON.stringify([session.generation, input()]))
  watch(subjectKey, () => {
    request.reset()
    list.value = undefined
  })
  watch([subjectKey, newsKey, isInView, () => session.isRunning], load, { immediate: true })
  useIntervalFn(() => {
    const needsPoll = request.error.value !== undefined || list.value?.isPending === true
    if (needsPoll && session.remote === undefined && !request.isLoading.value) load()
  }, POLL_INTERVAL_MS)

  return {
    events: computed(() => list.value?.events ?? []),
    error: computed(() => request.error.value ?? list.value?.error),
  }
}
