import type { TextValue } from '../../../words/text'
import { text } from '../../../words/tools/text'
import type { RaftRecording, RecordedRaftMessage } from '../story/raft-recording'
import type { LogEvent } from './log-events'
import { parseLogEvents } from './log-events'
import type { MatchedMessage } from './log-messages'
import { matchMessages } from './log-messages'
import { loggedMessageLine, LogMoments } from './log-moments'
import { checkLoggedAnswers, collectRequests, recordedRequests } from './log-requests'
import type { LoggedRun } from './split-raft-log'

/** The log of a run that the program did not steer. */
export interface CheckedRaftLog {
  /** The `line` of a moment begins with its line in the file. `ms` is as in the file. */
  readonly recording: RaftRecording
  readonly events: number
  /** The lines that are neither events nor empty. */
  readonly otherLines: number
  /** The checks that were not possible, and why. */
  readonly notes: readonly TextValue[]
  /** Signs that the log contains several runs, which would make the verdict wrong. */
  readonly doubts: readonly TextValue[]
}

/**
 * Reads JSON lines (docs/reference/logs-of-real-runs.md), and finds the first broken rule. Time and memory grow with the length of the text.
 *
 * @param part describes the text, if it comes from `splitRaftLog`
 * @throws SandboxError RUN_FILE_INVALID with the line
 */
export function readRaftLog(logText: string, part?: Pick<LoggedRun, 'lineNumbers' | 'isMixed'>): CheckedRaftLog {
  const { events, names, otherLines, cutLine } = parseLogEvents(logText, part?.lineNumbers)
  const { messages, skewMs } = matchMessages(events)
  // The message that shows the difference has also been on its way for some time.
  const slackMs = 2 * skewMs
  const byId = collectRequests(events)
  const requests = [...byId.values()].sort((one, other) => one.asked.ms - other.asked.ms)
  const { moments, watch, positionOf } = new LogMoments(events, names, byId)
  const answers = checkLoggedAnswers(requests, slackMs, positionOf)
  const [violation] = [...watch.violations(slackMs), ...answers.violations].sort((one, other) => one.at - other.at)
  const hasReceives = events.some(({ kind }) => kind === 'receive')
  const recording = {
    names,
    runText: undefined,
    steps: moments.length - 1,
    skipped: 0,
    moments,
    violation,
    advice: undefined,
    messages: messages
      .map((each) => recordedMessage(each, positionOf, hasReceives))
      .sort((one, other) => one.sentAt - other.sentAt),
    requests: recordedRequests(requests, positionOf),
  }
  const doubts = [
    ...(part?.isMixed === true ? [text('raftLog.note.parallel')] : []),
    ...(violation === undefined ? [] : signsOfAnotherRun(events)),
  ]
  const notes = [
    ...(cutLine === undefined ? [] : [text('raftLog.note.cut', { line: String(cutLine) })]),
    ...(skewMs > 0 ? [text('raftLog.note.clocks', { ms: Math.ceil(skewMs) })] : []),
    ...(answers.undecidedKeys > 0 ? [text('raftLog.note.undecided', { count: answers.undecidedKeys })] : []),
    ...(requests.some(({ command, answer }) => command.op === 'get' && answer?.isRefusal === false)
      ? []
      : [text('raftLog.note.noReads')]),
    ...missingFields(events),
  ]
  return { recording, events: events.length, otherLines, notes, doubts }
}

/** @param hasReceives otherwise all messages would look lost */
function recordedMessage(
  { send, receives }: MatchedMessage,
  positionOf: (event: LogEvent) => number,
  hasReceives: boolean,
): RecordedRaftMessage {
  const first = (send ?? receives[0]) as NonNullable<typeof send>
  const { from, to, label } = first.message
  const arrivedAt = (hasReceives ? receives : [first]).map(positionOf)
  const sentAt = Math.min(positionOf(first), arrivedAt[0] ?? Infinity)
  return { from, to, label, line: loggedMessageLine(first.message), sentAt, arrivedAt }
}

/** Without the markers of `go test -v`, a term that goes back is the only sign of a new test. */
function signsOfAnotherRun(events: readonly LogEvent[]): readonly TextValue[] {
  const terms = new Map<string, number>()
  for (const event of events) {
    if (event.kind !== 'show' || event.show.term === undefined) continue
    if (event.show.term < (terms.get(event.node) ?? 0)) {
      return [text('raftLog.note.termBack', { node: event.node, line: String(event.line) })]
    }
    terms.set(event.node, event.show.term)
  }
  return []
}

function missingFields(events: readonly LogEvent[]): readonly TextValue[] {
  const missing = ['role', 'term', 'votedFor', 'log', 'commitIndex'].filter(
    (field) => !events.some((event) => event.kind === 'show' && field in event.show),
  )
  return missing.length === 0
    ? []
    : [text('raftLog.note.fields', { fields: missing.map((field) => `"${field}"`).join(', ') })]
}
