import { printableLine } from '../../../base/strings/visible-text'
import { NO_SHOWN_SNAPSHOT } from '../common/shown-entries'
import type { TextValue } from '../../../words/text'
import { text } from '../../../words/tools/text'
import type { NodeOutput, ShownState } from '../node-interface'
import { quotedValue } from '../node-interface'
import type { RaftMoment, RecordedRaftNode } from '../story/raft-recording'
import type { RaftStep } from '../raft-run'
import { stepLine } from '../run-text'
import type { TakenStep } from '../running-raft'
import { inSeries, sendEffects, stepEffects, stepSentence } from '../story/step-sentences'
import type { LogEvent, LoggedMessage } from './log-events'
import type { LogRequest } from './log-requests'
import { LogWatch } from './log-watch'

/** Lines of one node within this time belong together, such as a message, the new state and the answer. */
const TOGETHER_MS = 2
const MOST_TOGETHER = 30
const MOST_CHARACTERS = 300

type Group = readonly [LogEvent, ...LogEvent[]]

const shortLine = (line: string) =>
  printableLine(line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line)

/** Formats a message, such as `S1 -> S2 vote {"term":1}`. */
export const loggedMessageLine = ({ to, ...message }: LoggedMessage): string =>
  shortLine(stepLine({ kind: 'message', node: to, ...message }))

/** Each group begins with any event. The state and outputs of its node follow, unless another node comes between. */
function groupEvents(events: readonly LogEvent[]): readonly Group[] {
  const groups: Array<[LogEvent, ...LogEvent[]]> = []
  for (const event of events) {
    const group = groups.at(-1)
    const isResult = ['show', 'send', 'reply', 'refuse'].includes(event.kind)
    const isNear =
      group?.[0].node === event.node && event.ms - group[0].ms <= TOGETHER_MS && group.length < MOST_TOGETHER
    if (isResult && isNear && group[0].kind !== 'stop' && !group.some((each) => overlap(each, event))) group.push(event)
    else groups.push([event])
  }
  return groups
}

/** Whether both show the same field, and thus different states. */
const overlap = (one: LogEvent, other: LogEvent): boolean =>
  one.kind === 'show' && other.kind === 'show' && Object.keys(one.show).some((field) => field in other.show)

/** The shows whose node then shows other fields at once. Its state between the two may never have existed. */
function partialShows(events: readonly LogEvent[]): ReadonlySet<LogEvent> {
  const partial = new Set<LogEvent>()
  const latest = new Map<string, LogEvent>()
  for (const event of events) {
    const before = latest.get(event.node)
    const isNear = before?.kind === 'show' && event.kind === 'show' && event.ms - before.ms <= TOGETHER_MS
    if (isNear && !overlap(before, event)) partial.add(before)
    latest.set(event.node, event)
  }
  return partial
}

/** Turns the events of a log into moments, and checks what nodes show on the way. */
export class LogMoments {
  readonly moments: RaftMoment[]
  readonly watch: LogWatch
  readonly #names: readonly string[]
  readonly #requests: ReadonlyMap<string, LogRequest>
  readonly #positions = new Map<LogEvent, number>()
  readonly #partial: ReadonlySet<LogEvent>
  /**
   * Whether the log has `start` events. If so, a node that has stopped stays so until its `start`, even if old threads
   * still print.
   */
  readonly #hasStarts: boolean
  readonly #seen = new Set<string>()
  /** Moments share this list, and the nodes in it, until they change. */
  #nodes: readonly RecordedRaftNode[]

  /** @param events at least one */
  constructor(events: readonly LogEvent[], names: readonly string[], requests: ReadonlyMap<string, LogRequest>) {
    this.#names = names
    this.#requests = requests
    this.#partial = partialShows(events)
    this.#hasStarts = events.some(({ kind }) => kind === 'start')
    this.watch = new LogWatch(names)
    this.#nodes = names.map(() => ({ isRunning: true, show: {}, timers: [] }))
    const begins = text('raftLog.step.begins', { count: names.length })
    this.moments = [
      {
        number: undefined,
        line: '',
        text: begins,
        node: undefined,
        isQuiet: false,
        outputs: [],
        nodes: this.#nodes,
        ms: events[0]?.ms ?? 0,
      },
    ]
    for (const group of groupEvents(events)) this.#add(group)
  }

  readonly positionOf = (event: LogEvent): number => this.#positions.get(event) ?? 0

  #add(group: Group): void {
    const [first] = group
    const place = this.#names.indexOf(first.node)
    const before = this.#nodes[place] as RecordedRaftNode
    const at = this.moments.length
    let node = before
    for (const event of group) {
      this.#positions.set(event, at)
      node = this.#apply(event, node, at)
    }
    if (node !== before) this.#nodes = this.#nodes.map((each) => (each === before ? node : each))
    const { said, isQuiet } = this.#sentence(group, before.show, node.show)
    this.#seen.add(first.node)
    this.moments.push({
      number: at,
      line: `line ${String(first.line)}: ${eventLine(first)}`,
      text: said,
      node: first.node,
      isQuiet,
      nodes: this.#nodes,
      outputs: [],
      ms: first.ms,
    })
  }

  #apply(event: LogEvent, node: RecordedRaftNode, at: number): RecordedRaftNode {
    const { show } = node
    if (event.kind === 'stop') return { ...node, isRunning: false }
    if (event.kind === 'start' || (!node.isRunning && !this.#hasStarts)) {
      this.watch.restarted(event.node, show.log)
      const forgotten = {
        ...(show.role && { role: 'follower' as const }),
        ...(show.commitIndex !== undefined && { commitIndex: 0 }),
      }
      const started = { ...node, isRunning: true, show: { ...show, ...forgotten } }
      return event.kind === 'start' ? started : this.#apply(event, started, at)
    }
    if (!node.isRunning) return node
    if (event.kind === 'send') this.watch.sent(event.node, event.message.to, at)
    if (event.kind !== 'show') return node
    const next = this.#merged(show, event.show)
    if (!this.#partial.has(event)) this.watch.observe(event.node, next, event.ms, at)
    return { ...node, show: next }
  }

  /** Another term ends the vote and the leadership, and another log ends the snapshot, unless the line repeats them. */
  #merged(before: ShownState, given: ShownState): ShownState {
    const isOtherTerm = given.term !== undefined && before.term !== undefined && given.term !== before.term
    return {
      ...before,
      ...(isOtherTerm && before.role === 'leader' && { role: 'follower' }),
      ...(isOtherTerm && before.votedFor !== undefined && { votedFor: null }),
      ...(given.log && before.snapshot && { snapshot: NO_SHOWN_SNAPSHOT }),
      ...given,
      // Such as -1, or the 0 of etcd.
      ...(typeof given.votedFor === 'string' && !this.#names.includes(given.votedFor) && { votedFor: null }),
    }
  }

  #sentence(
    group: Group,
    before: ShownState,
    after: ShownState,
  ): { readonly said: TextValue; readonly isQuiet: boolean } {
    const [first] = group
    const { node } = first
    if (first.kind === 'stop') return { said: text('raftLog.step.stops', { node }), isQuiet: false }
    if (first.kind === 'start' && !this.#seen.has(node))
      return { said: text('raftLog.step.starts', { node }), isQuiet: false }
    const answers = group.flatMap((event) => {
      const request = event.kind === 'reply' || event.kind === 'refuse' ? this.#requests.get(event.id) : undefined
      if (request === undefined || !('value' in event)) return []
      const { id } = request.command
      const output: NodeOutput =
        event.kind === 'reply' ? { type: 'reply', id, value: event.value ?? '' } : { type: 'refuse', id, leader: null }
      return { output, known: [id, { command: request.command, node, askedAt: 0 }] as const }
    })
    const requests = new Map(answers.map(({ known }) => known))
    const step = this.#stepOf(first)
    const taken: TakenStep = {
      step,
      outputs: answers.map(({ output }) => output),
      lost: [],
      show: after,
      hasChanged: true,
      arrived: undefined,
      isLate: false,
      sent: group.flatMap((event) =>
        event.kind === 'send' ? { ...event.message, sentAt: 0, sentBy: 0, term: 0, arrivedAt: [] } : [],
      ),
    }
    const effects = stepEffects(taken, before, after, requests)
    const isQuiet = first.kind !== 'start' && first.kind !== 'request' && effects.length === 0
    if (step.kind !== 'timer') return { said: stepSentence(taken, before, after, requests), isQuiet }
    const does = effects.length > 0 ? effects : sendEffects(taken)
    if (does.length > 0)
      return { said: text('raftLog.step.does', { node, effects: inSeries(does, 'clauses') }), isQuiet }
    return { said: text(first.kind === 'show' ? 'raftLog.step.shows' : 'raftLog.step.answers', { node }), isQuiet }
  }

  /** A timer represents a cause that the log does not name. */
  #stepOf(event: LogEvent): RaftStep {
    const { node } = event
    if (event.kind === 'start') return { kind: 'start', node }
    if (event.kind === 'receive') return { kind: 'message', node, ...event.message }
    const command = event.kind === 'request' ? this.#requests.get(event.id)?.command : undefined
    return command === undefined ? { kind: 'timer', node, name: '' } : { kind: 'request', node, command }
  }
}

function eventLine(event: LogEvent): string {
  if ('message' in event) return `${event.kind} ${loggedMessageLine(event.message)}`
  const begins = `${event.node} ${event.kind}`
  if (event.kind === 'show') {
    const { log, ...others } = event.show
    return `${begins} ${quotedValue({ ...others, ...(log && { entries: log.length }) })}`
  }
  if (!('id' in event)) return begins
  const rest = event.kind === 'request' ? event.command : event.value
  return shortLine(`${begins} ${event.id}${rest === undefined ? '' : ` ${quotedValue(rest)}`}`)
}
