import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { HourRecorder } from '#tools/inspection/last-hour/hour-recorder'
import { changeWithoutJob } from '#tools/inspection/regions/region-history'
import type { ClusterHistory } from './cluster-history'
import {
  fromChange,
  fromHistory,
  fromHour,
  insertChanges,
  listEvents,
  type EventFilter,
  type ListedEvent,
} from './list-events'
import type { RegionChangeLog } from './region-change-log'

export interface EventListerParts {
  readonly reader: ClusterReader
  readonly history: Pick<ClusterHistory, 'list'>
  readonly lastHour: Pick<HourRecorder, 'view' | 'eventsByRegion'>
  readonly changes: Pick<RegionChangeLog, 'list'>
}

export interface EventList {
  /** The events, newest first. */
  readonly events: readonly ListedEvent[]
  /** Why changes of regions may be missing. */
  readonly error: SerializedSandboxError | undefined
  /** Whether a job is running, or the coordinators have not answered. The caller should then ask again soon. */
  readonly isPending: boolean
}

/**
 * The one list of events of the open cluster. Its record is the log of events if this program runs the cluster, and
 * otherwise the differences between polls. The coordinators' jobs are inserted into that record.
 */
export class EventLister {
  readonly #parts: EventListerParts
  /** The ids of the events that have been listed, oldest first. They keep their order even if the clock is set back. */
  #listedIds: ReadonlySet<string> = new Set()

  constructor(parts: EventListerParts) {
    this.#parts = parts
  }

  /** Returns the events that a filter selects. */
  async list(filter: EventFilter): Promise<EventList> {
    const { reader, history, lastHour } = this.#parts
    const { changes, error, isCurrent } = await this.#parts.changes.list(filter.regionId)
    const isOwnCluster = reader.source.kind === 'local'
    const record = isOwnCluster ? history.list({}).map(fromHistory) : this.#polledEvents(changes.length > 0)
    const jobEvents = changes.map((change) => fromChange(change, isOwnCluster))

    const listedIds = this.#listedIds
    const eventsById = new Map([...record, ...jobEvents].map((event) => [event.id, event]))
    const isNew = ({ id }: ListedEvent) => !listedIds.has(id)
    const events = [
      ...[...listedIds].flatMap((id) => eventsById.get(id) ?? []),
      ...insertChanges(record.filter(isNew), jobEvents.filter(isNew)),
    ]
    // Only in its own cluster does the program read all jobs, so that a job which it has not listed must be a new one.
    if (isOwnCluster && isCurrent) {
      this.#listedIds = new Set(events.filter((event) => !isRunning(event)).map(({ id }) => id))
    }

    const watchedSinceMs = (isOwnCluster ? record[0]?.atMs : lastHour.view()?.sinceMs) ?? Infinity
    const regions = reader.lastRegions.map(({ entry }) => entry)
    return {
      events: listEvents(events, filter, regions, watchedSinceMs),
      error: error?.serialize(),
      isPending: !isCurrent || jobEvents.some(isRunning),
    }
  }

  /** Returns the differences between polls, oldest first. Jobs say more about every change of a region but an election. */
  #polledEvents(hasJobs: boolean): readonly ListedEvent[] {
    const { reader, lastHour } = this.#parts
    return lastHour.eventsByRegion().flatMap((event) => {
      if ('id' in event) return fromHour(event)
      return hasJobs && event.kind !== 'transfer' ? [] : fromChange(changeWithoutJob(event, reader.lastNames), false)
    })
  }
}

const isRunning = (event: ListedEvent): boolean => event.source === 'change' && event.change.state === 'running'
