import { groupBy } from '../../../base/collections'
import { text } from '../../../words/tools/text'
import { SearchReserve } from '../../simulation/linearizability/check'
import type { ClientCommand } from '../node-interface'
import type { RaftRecording, RecordedRaftRequest } from '../story/raft-recording'
import type { WatchedRequest } from '../checks/request-watch'
import { commandText, findWrongAnswer } from '../checks/request-watch'
import type { LogEvent } from './log-events'
import { badLogLine, byLoggedName } from './log-events'

/** The memory limit of the check for each key. */
const MEMORY_LIMIT_BYTES = 32 * 1024 * 1024
/** The memory that the checks of all keys share. It is enough for a few seconds of work. */
const RESERVE_BYTES = 48 * 1024 * 1024
/** If a log does not name its clients, its requests are spread over this many. */
const MOST_UNNAMED_CLIENTS = 4

/** A request with all its retries. */
export interface LogRequest {
  readonly command: ClientCommand
  readonly asked: LogEvent & { readonly kind: 'request' }
  /** The first reply, or the last refusal if every attempt was refused. */
  answer: { readonly event: LogEvent; readonly isRefusal: boolean; readonly value: string } | undefined
}

/**
 * Collects the requests by their id in the log. A request whose id comes again is a retry. Answers to unknown requests
 * are left out.
 *
 *
 * @throws SandboxError RUN_FILE_INVALID if an id has two meanings
 */
export function collectRequests(events: readonly LogEvent[]): ReadonlyMap<string, LogRequest> {
  const requests = new Map<string, LogRequest>()
  for (const [id, group] of groupBy(
    events.filter((event) => 'id' in event),
    (event) => event.id,
  )) {
    const attempts = group.filter((event) => event.kind === 'request')
    const [asked] = attempts
    if (asked === undefined) continue
    const other = attempts.find(({ command }) => JSON.stringify(command) !== JSON.stringify(asked.command))
    if (other !== undefined) throw badLogLine(other.line, text('raftLog.bad.id', { before: String(asked.line) }))
    const answers = group.filter((event) => event.kind !== 'request')
    const reply = answers.find(({ kind }) => kind === 'reply')
    const event = reply ?? (answers.length >= attempts.length ? answers.at(-1) : undefined)
    const found = asked.command.op === 'get' ? (reply?.value ?? '') : ''
    const answer = event && { event, isRefusal: reply === undefined, value: found }
    requests.set(id, { command: { id: requests.size + 1, ...asked.command }, asked, answer })
  }
  return requests
}

type PositionOf = (event: LogEvent) => number

export function recordedRequests(
  requests: readonly LogRequest[],
  positionOf: PositionOf,
): readonly RecordedRaftRequest[] {
  const names = [...new Set(requests.flatMap(({ asked }) => asked.client ?? []))].sort(byLoggedName)
  const numbers = new Map(names.map((name, place) => [name, place + 1]))
  const unnamed: Array<{ readonly from: number; readonly to: number }> = []
  function unnamedClient(from: number, to: number): number {
    const free = unnamed.findIndex((last) => last.to < from)
    // The oldest has probably given up.
    const oldest = unnamed.findIndex((last) => unnamed.every((each) => last.from <= each.from))
    const place = free >= 0 ? free : unnamed.length < MOST_UNNAMED_CLIENTS ? unnamed.length : oldest
    unnamed[place] = { from, to }
    return names.length + place + 1
  }
  return requests.map(({ command, asked, answer: given }) => {
    const askedAt = positionOf(asked)
    const answer = given && {
      at: Math.max(askedAt, positionOf(given.event)),
      isRefusal: given.isRefusal,
      value: given.value,
    }
    const client =
      asked.client === undefined ? unnamedClient(askedAt, answer?.at ?? Infinity) : (numbers.get(asked.client) ?? 0)
    return { client, node: (given?.event ?? asked).node, command, text: commandText(command), askedAt, answer }
  })
}

/**
 * Checks the answers by their times. Lines with the same time have no order.
 *
 * @param slackMs by which clocks may differ
 * @returns the first wrong answer of each key, and the number of keys that had too many requests at once
 */
export function checkLoggedAnswers(requests: readonly LogRequest[], slackMs: number, positionOf: PositionOf) {
  const violations: Array<NonNullable<RaftRecording['violation']>> = []
  const limits = { memoryBytes: MEMORY_LIMIT_BYTES, reserve: new SearchReserve(RESERVE_BYTES) }
  let undecidedKeys = 0
  for (const ofKey of groupBy(requests, ({ command }) => command.key).values()) {
    const watched = ofKey.map(({ command, asked, answer }): WatchedRequest => {
      const request = { command, node: asked.node, askedAt: asked.ms - slackMs }
      if (answer === undefined) return request
      const { event, ...result } = answer
      return { ...request, answer: { ...result, node: event.node, at: Math.max(asked.ms, event.ms) } }
    })
    const found = findWrongAnswer(watched, limits)
    if (found === 'unknown') undecidedKeys += 1
    if (typeof found !== 'object') continue
    const { asked, answer } = ofKey.find(({ command }) => command.id === found.wrongRequest) as LogRequest
    violations.push({
      ...found,
      text: [found.text, text('raftLog.ifComplete')],
      at: positionOf(answer?.event ?? asked),
    })
  }
  return { violations, undecidedKeys }
}
