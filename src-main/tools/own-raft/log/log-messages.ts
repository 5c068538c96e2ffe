import { groupBy } from '../../../base/collections'
import type { LogEvent } from './log-events'

type MessageEvent = LogEvent & { readonly kind: 'send' | 'receive' }

/** The lines that belong to one message. */
export interface MatchedMessage {
  /** Undefined if the log lacks it. */
  readonly send: MessageEvent | undefined
  readonly receives: MessageEvent[]
}

export interface MatchedMessages {
  readonly messages: readonly MatchedMessage[]
  /** The longest time by which a message arrives before it is sent. Clocks differ by at least this. */
  readonly skewMs: number
}

const isSend = ({ kind }: MessageEvent) => kind === 'send'

/** Finds the send of each receive: one with the same content, or else one of the same type on the same link. */
export function matchMessages(events: readonly LogEvent[]): MatchedMessages {
  const all = events.filter((event): event is MessageEvent => 'message' in event)
  const byContent = [...groupBy(all, ({ message: { from, to, json } }) => `${from}\n${to}\n${json}`).values()]
  const exact = byContent.filter((group) => group.some(isSend) && !group.every(isSend))
  const matched = new Set(exact.flat())
  const byType = groupBy(
    all.filter((event) => !matched.has(event)),
    ({ message: { from, to, label } }) => `${from}\n${to}\n${label}`,
  )
  // Only a message that is unique proves anything about clocks.
  const skewMs = exact.reduce((most, [first, second, third]) => {
    const isEarly = first?.kind === 'receive' && second !== undefined && third === undefined
    return isEarly ? Math.max(most, second.ms - first.ms) : most
  }, 0)
  return {
    messages: [
      ...exact.flatMap((group) => pair(group, true)),
      ...[...byType.values()].flatMap((group) => pair(group, false)),
    ],
    skewMs,
  }
}

/** A receive takes the newest send. With the oldest, all heartbeats after a lost one would seem to be late. */
function pair(group: readonly MessageEvent[], mayRepeat: boolean): readonly MatchedMessage[] {
  const messages: MatchedMessage[] = []
  const inFlight: MatchedMessage[] = []
  /** Receives whose send comes later, if at all. */
  const early: MessageEvent[] = []
  let repeats = mayRepeat ? group.length - 2 * group.filter(isSend).length : 0
  for (const event of group) {
    if (isSend(event)) {
      const message = { send: event, receives: early.splice(-1) }
      messages.push(message)
      if (message.receives.length === 0) inFlight.push(message)
      continue
    }
    const isRepeated = inFlight.length === 0 && repeats > 0 && messages.length > 0
    if (isRepeated) repeats -= 1
    const receives = (isRepeated ? messages.at(-1) : inFlight.pop())?.receives ?? early
    receives.push(event)
  }
  return [...messages, ...early.map((event) => ({ send: undefined, receives: [event] }))]
}
