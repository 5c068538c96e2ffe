import type { EventList } from '#app/session/event-lister'
import { fromChange, fromHistory, insertChanges, listEvents, type EventFilter } from '#app/session/list-events'
import type { Region } from '#database/model/region'
import { useHistoryStore } from '#renderer/services/stores/history-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import type { RegionHistoryEvent } from '#tools/inspection/regions/region-history'
import type { FakeApi } from './fake-api'

/** A finished change of region 80001. */
export const someChange = (given: Partial<RegionHistoryEvent>): RegionHistoryEvent => ({
  kind: 'create',
  jobId: 7,
  regionId: 80_001,
  atMs: 0,
  state: 'done',
  error: undefined,
  before: { regionIds: [], storeIds: [] },
  after: { regionIds: [], storeIds: [] },
  ...given,
})

/** A split of region 80001 that creates region 80003. */
export const someSplit = (atMs: number): RegionHistoryEvent =>
  someChange({
    kind: 'split',
    atMs,
    key: 'people/m',
    before: { regionIds: [80_001], storeIds: [] },
    after: { regionIds: [80_003, 80_001], storeIds: [] },
  })

/** Answers `inspection.events` as the program would, from these changes and the page's history and regions. */
export function answerEvents(api: FakeApi, changes: () => readonly RegionHistoryEvent[] = () => []): void {
  api.answers.set('inspection.events', (filter: EventFilter): EventList => {
    const record = useHistoryStore(api.pinia).events.map(fromHistory)
    const events = insertChanges(
      record,
      changes().map((change) => fromChange(change, true)),
    )
    const regions = (useOverviewStore(api.pinia).overview?.tiles ?? []).map(
      ({ regionId, tableId, storeIds }) =>
        ({ id: regionId, tableId, peers: storeIds.map((storeId) => ({ storeId })) }) as unknown as Region,
    )
    return { events: listEvents(events, filter, regions, 0), error: undefined, isPending: false }
  })
}
