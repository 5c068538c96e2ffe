import type { StepMark } from '#renderer/services/live/request-moment'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

/** The marked part of a store's card. In the log, that is the entry or the snapshot with the index `markedIndex`. */
export interface CardMark {
  readonly mark?: StepMark['part'] | undefined
  readonly markedIndex?: number | undefined
  /** The event that the status line names, because nothing else on the card would show it. */
  readonly news?: 'election-timeout' | 'stepped-down' | undefined
}

/** Returns the part of its card that a replica's Raft event has changed, on Live and in the Lab. */
export function markOfEvent({ event, entries, lastIndex }: ReplicaMoment): CardMark {
  if (event?.kind === 'snapshot-installed') return { mark: 'log', markedIndex: event.index }
  // The leader may have sent fewer entries than it has replaced.
  if (event?.kind === 'entries-replaced') return { mark: 'log', markedIndex: Math.min(event.to, lastIndex) }
  if (event?.kind === 'election-timeout' || event?.kind === 'stepped-down') return { mark: 'status', news: event.kind }
  if (event?.kind !== 'elected') return { mark: 'status' }
  return { mark: 'log', markedIndex: entries.findLast(({ kind }) => kind === 'term-start')?.index ?? lastIndex }
}
