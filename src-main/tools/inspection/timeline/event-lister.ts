import { maxOf, minOf } from '#base/collections'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { decisionOf } from '../changes/scheduling-view'
import type { ClusterReader } from '../cluster-reader'
import { isElection, type TimelineEvent } from './common/timeline-event'
import { filterEvents, jobsOfRegion, withKeyLabel, type EventFilter } from './filter-events'
import { eventsOfJobs, type JobEvent } from './job-events'
import { Timeline } from './timeline'

/** The time after which the heat map reads the jobs again. Schedulers decide only every five seconds. */
const JOBS_TTL_MS = 2_000
const MAX_STALENESS_MS = 10_000
/** How long the list waits for the coordinators. A fault must appear at once, even if they are its victims. */
const MAX_WAIT_MS = 500

/** The events that a filter has selected. */
export interface EventList {
  /** The events, newest first. */
  readonly events: readonly TimelineEvent[]
  /** Why changes of regions may be missing. */
  readonly error: SerializedSandboxError | undefined
  /** Whether a job is running, or the coordinators have not answered. The caller should then ask again soon. */
  readonly isPending: boolean
}

/** Lists the events of a timeline. No source reports the coordinators' jobs, so it reads them first, and inserts them. */
export class EventLister {
  readonly #timeline: Timeline
  readonly #reader: ClusterReader
  /** The id from which jobs must be read again. All earlier ones have finished. */
  #nextJobId = 0
  /** The id of the last event at the previous read. A job that was not finished then comes after that event. */
  #lastEventId: number | undefined
  /** The monotonic time at which the last read began, and its result. */
  #readAtMs = -Infinity
  #error: SandboxError | undefined

  constructor(timeline: Timeline, reader: ClusterReader) {
    this.#timeline = timeline
    this.#reader = reader
  }

  /** Returns the events that a filter selects. Never rejects. */
  async list(filter: EventFilter): Promise<EventList> {
    const { events, error, isCurrent } = this.#reader.capabilities.hosted
      ? await this.#readOwn()
      : await this.#readRemote(filter.regionId)
    const regions = this.#reader.lastRegions.map(({ entry }) => entry)
    return {
      events: filterEvents(events, filter, regions)
        .map((event) => withKeyLabel(event, this.#reader.lastNames))
        .reverse(),
      error: error?.serialize(),
      isPending: !isCurrent || events.some(({ job }) => job?.state === 'running'),
    }
  }

  /**
   * Returns all events for the heat map, oldest first. A page that keeps polling gets them at once, so that its map
   * advances even while the coordinators do not answer.
   */
  async recent(): Promise<readonly TimelineEvent[]> {
    const ageMs = this.#reader.clock.monotonicMs() - this.#readAtMs
    if (ageMs >= JOBS_TTL_MS && this.#reader.capabilities.hosted) {
      const read = this.#recordJobs()
      if (ageMs > MAX_STALENESS_MS) await read
    }
    return this.#timeline.events
  }

  async #readOwn() {
    const hasAnswered = await endsWithin(this.#reader.clock, MAX_WAIT_MS, this.#recordJobs())
    return { events: this.#timeline.events, error: this.#error, isCurrent: hasAnswered && this.#error === undefined }
  }

  /**
   * A remote cluster has to send all its jobs, so they are read only for the list of one region, and are not recorded.
   * In that list, they replace the changes that polls have found, except for elections.
   */
  async #readRemote(regionId: number | undefined) {
    const polled = { events: this.#timeline.events, error: undefined, isCurrent: true }
    if (regionId === undefined) return polled
    try {
      const { inspection } = this.#reader.client
      const [jobs] = await Promise.all([inspection.jobs({ finished: true }), this.#reader.catalogue()])
      const changes = jobsOfRegion(eventsOfJobs(jobs), regionId)
      const isKept = (event: TimelineEvent) => changes.length === 0 || event.regionIds.length === 0 || isElection(event)
      const merged = new Timeline(this.#timeline.signal)
      for (const event of this.#timeline.events.filter(isKept)) merged.add(event)
      insertByTime(merged, changes, undefined)
      return { ...polled, events: merged.events }
    } catch (thrown) {
      return { ...polled, error: SandboxError.from(thrown), isCurrent: false }
    }
  }

  /** Records the jobs that may have changed since the last read. Never rejects. */
  async #recordJobs(): Promise<void> {
    const timeline = this.#timeline
    const firstJobId = this.#nextJobId
    const lastEventId = timeline.events.findLast(({ job }) => job?.state !== 'running')?.id
    this.#readAtMs = this.#reader.clock.monotonicMs()
    try {
      const { scheduling, inspection } = this.#reader.client
      const options = { timeoutMs: JOBS_TTL_MS, signal: timeline.signal }
      const jobs = await inspection.jobsFrom(firstJobId, options)
      // The decisions are read second, so that they include those of all these jobs.
      const { decisions } = jobs.length === 0 ? { decisions: [] } : await scheduling.read(options)
      const recorded = new Map(timeline.events.map((event) => [event.job?.id, event]))
      const decisionsByJobId = new Map(decisions.map((decision) => [Number(decision.id), decision]))
      const changes = eventsOfJobs(jobs).flatMap((event) => {
        const earlier = recorded.get(event.job.id)
        if (earlier?.job !== undefined && !isNewer(event, earlier)) return []
        if (earlier !== undefined) timeline.remove(earlier.id)
        const message = decisionsByJobId.get(event.job.id)
        const decision = message && decisionOf(message, this.#reader.lastNames)
        // Regions are created and deleted with their tables, also by the program itself. In the Lab, a run makes all changes.
        const isByUser =
          decision === undefined && !event.kind.startsWith('region-') && this.#reader.capabilities.control
        return { ...event, by: isByUser ? 'user' : 'cluster', job: { ...event.job, decision } } as const
      })
      insertByTime(timeline, changes, this.#lastEventId)
      if (changes.length > 0) timeline.commit()
      const unfinishedJobIds = jobs.flatMap(({ id, finishedAtMs }) => (finishedAtMs === undefined ? id : []))
      const successorIds = jobs.map(({ id }) => id + 1)
      this.#nextJobId = minOf(unfinishedJobIds, maxOf(successorIds, firstJobId))
      this.#lastEventId = lastEventId
      this.#error = undefined
    } catch (thrown) {
      this.#error = SandboxError.from(thrown)
    }
  }
}

/** Whether a job has ended, or has failed for another reason, since it was recorded. */
const isNewer = ({ job }: JobEvent, recorded: TimelineEvent): boolean =>
  recorded.job?.state === 'running' &&
  (job.state !== 'running' || JSON.stringify(job.error) !== JSON.stringify(recorded.job.error))

/** Inserts jobs, which have no other link to the other events than their times. They all come after the given event. */
function insertByTime(timeline: Timeline, changes: readonly JobEvent[], afterId: number | undefined): void {
  let position = timeline.events.findIndex(({ id }) => id === afterId) + 1
  for (const change of changes.toSorted((left, right) => left.atMs - right.atMs)) {
    while ((timeline.events[position]?.atMs ?? Infinity) < change.atMs) position += 1
    timeline.add(change, position)
    position += 1
  }
}
