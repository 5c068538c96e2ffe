import type { LinkAnchor } from '#tools/lab/common/links'
import type { LabBranch } from '#tools/lab/lab-view'
import { ruleOf } from '#tools/simulation/common/rules'
import { upperBound, type NotableEvent } from './region-timeline'

// Event numbers differ between versions of the program, so a link also names the event that the headline showed. These
// names are part of links that users keep: do not change them.

const MAX_ACTION_CHARACTERS = 40

/** A branch as the screen shows it. */
export interface ShownBranch {
  readonly branch: LabBranch
  /** The notable events that have a headline, in order. Within one event, the most important comes first. */
  readonly notableEvents: readonly NotableEvent[]
  readonly timeAt: (event: number) => number
}

/** Describes a cursor position relative to the last notable event. Returns undefined before the first. */
export function linkAnchorAt({ branch, notableEvents, timeAt }: ShownBranch, event: number): LinkAnchor | undefined {
  // Right before a violation, the headline announces it.
  const untilEvent = branch.violation?.event === event + 1 ? event + 1 : event
  const lastNotable = notableEvents[upperBound(notableEvents, untilEvent, eventOf) - 1]
  const seen = lastNotable && notableEvents[upperBound(notableEvents, lastNotable.event - 1, eventOf)]
  return seen && { what: anchorNameOf(seen, branch), atMs: Math.round(timeAt(seen.event)), after: event - seen.event }
}

/**
 * Finds the event that a link describes, or undefined if no event of that kind happens to that store. Prefers the same
 * entry or term, then the nearest time, which varies less between versions than event numbers do.
 * @param linkedEvent Breaks ties within one millisecond.
 */
export function resolveLinkAnchor(
  { branch, notableEvents, timeAt }: ShownBranch,
  anchor: LinkAnchor,
  linkedEvent: number,
): number | undefined {
  const { what, atMs, after } = anchor
  const similarEvents = notableEvents.filter(
    (notable) => withoutDetail(anchorNameOf(notable, branch)) === withoutDetail(what),
  )
  const exactMatches = similarEvents.filter((notable) => anchorNameOf(notable, branch) === what)
  const msAway = (event: number) => Math.abs(Math.round(timeAt(event)) - atMs)
  const eventsAway = (event: number) => Math.abs(event + after - linkedEvent)
  const [nearestEvent] = (exactMatches.length > 0 ? exactMatches : similarEvents)
    .map(eventOf)
    .sort((one, other) => msAway(one) - msAway(other) || eventsAway(one) - eventsAway(other))
  if (nearestEvent === undefined) return undefined
  const nextEvent = notableEvents[upperBound(notableEvents, nearestEvent, eventOf)]?.event ?? Infinity
  return Math.min(nearestEvent + after, nextEvent - 1)
}

/** Parses a linked event's name into, for example, `vote-refused` and a store id, or `violation` and a rule. */
export function kindAndSubjectOf({ what }: LinkAnchor): readonly [kind: string, subject: string] {
  const [kind = '', subject = ''] = withoutDetail(what).split('.')
  return [kind, subject]
}

/** Names a notable event: `KIND.SUBJECT`, optionally followed by `_` and version-dependent numbers. */
function anchorNameOf({ kind, replica, message, storeId = 0, text }: NotableEvent, { violation }: LabBranch): string {
  if (kind === 'violation') return `violation.${ruleOf(violation ?? { check: '' })}`
  if (text !== undefined) return `${kind}.${text.replaceAll(/[^a-z0-9]+/gi, '-').slice(0, MAX_ACTION_CHARACTERS)}`
  if (message !== undefined)
    return `sent.${[message.from, message.kind].join('.')}_${[message.to, message.index].join('.')}`
  if (replica === undefined) return `${kind}.${storeId}`
  const { event, term, lastIndex, committedIndex, savedIndex, appliedIndex } = replica
  const indexes: Partial<Record<typeof kind, number>> = {
    committed: committedIndex,
    saved: savedIndex,
    applied: appliedIndex,
  }
  const index = indexes[kind] ?? lastIndex
  const [name, detail] = kind === 'raft' && event !== undefined ? [event.kind, term] : [kind, index]
  return `${name}.${replica.storeId}_${detail}`
}

const withoutDetail = (name: string): string => name.replace(/_.*/, '')
const eventOf = ({ event }: NotableEvent): number => event
