import type { Region } from '#database/model/region'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import type { NewEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { EventList } from '#tools/inspection/timeline/event-lister'
import { filterEvents, type EventFilter } from '#tools/inspection/timeline/filter-events'
import type { FakeApi } from './fake-api'

/**
 * Answers `inspection.events` as the program would, from these events and the page's regions.
 * @returns a function that adds later events, and reports them to the page without its usual delay
 */
export function fakeTimeline(api: FakeApi, events: NewEvent[] = []): (...later: NewEvent[]) => void {
  api.answers.set('inspection.events', (filter: EventFilter): EventList => {
    const regions = (useOverviewStore(api.pinia).overview?.tiles ?? []).map(
      ({ regionId, tableId, storeIds }) =>
        ({ id: regionId, tableId, peers: storeIds.map((storeId) => ({ storeId })) }) as unknown as Region,
    )
    const numbered = events.map((event, position) => ({ ...event, id: position + 1 }))
    return { events: filterEvents(numbered, filter, regions).reverse(), error: undefined, isPending: false }
  })
  return (...later) => {
    events.push(...later)
    useTimelineStore(api.pinia).revision += 1
  }
}
