import { SandboxError } from '../../../base/errors/sandbox-error'
import { printableLine } from '../../../base/strings/visible-text'
import type { TextValue } from '../../../words/text'
import { text } from '../../../words/tools/text'
import type { ClientCommand, ShownState } from '../node-interface'
import { encodeRaftMessage, quotedValue, readShown } from '../node-interface'

// The lines of a log (docs/reference/logs-of-real-runs.md).

const MOST_EVENTS = 200_000
/** More do not fit on the stage. */
const MOST_NODES = 9
const MOST_NAME = 40
/** Threads take the time before they print, so the lines of one node can be slightly out of order. */
const MOST_BACK_MS = 1_000
/** A prefix can have braces, too. */
const MOST_TRIES = 5

const forms = {
  send: '{"ms":12,"node":"S1","event":"send","to":"S2","message":{"type":"vote"}}',
  receive: '{"ms":12,"node":"S2","event":"receive","from":"S1","message":{"type":"vote"}}',
  start: '{"ms":12,"node":"S1","event":"start"}',
  stop: '{"ms":12,"node":"S1","event":"stop"}',
  show: '{"ms":12,"node":"S1","event":"show","role":"leader","term":3}',
  request: '{"ms":12,"node":"S1","event":"request","id":7,"op":"put","key":"x","value":"a"}',
  reply: '{"ms":12,"node":"S1","event":"reply","id":7,"value":""}',
  refuse: '{"ms":12,"node":"S1","event":"refuse","id":7}',
} as const
const kinds = Object.keys(forms)
const namesEvent = new RegExp(`(?<!\\\\)"event"\\s*:\\s*"(${kinds.join('|')})"`)
/** Whether a line is meant as an event, even if it ends before its kind, or the kind is misspelled. */
export const looksLikeEvent = (content: string): boolean =>
  namesEvent.test(content) || (/(?<!\\)"ms"\s*:/.test(content) && /(?<!\\)"node"\s*:/.test(content))

export interface LoggedMessage {
  readonly from: string
  readonly to: string
  readonly label: string
  readonly json: string
}

type EventFields =
  | { readonly kind: 'start' | 'stop' }
  | { readonly kind: 'send' | 'receive'; readonly message: LoggedMessage }
  /** `show` has only the fields that the line has. */
  | { readonly kind: 'show'; readonly show: ShownState }
  | {
      readonly kind: 'request'
      readonly id: string
      readonly client: string | undefined
      readonly command: Omit<ClientCommand, 'id'>
    }
  | { readonly kind: 'reply' | 'refuse'; readonly id: string; readonly value: string | undefined }

export type LogEvent = {
  /** The event's line in the file, from 1. */
  readonly line: number
  readonly ms: number
  readonly node: string
} & EventFields

export interface LogEvents {
  /** The events, sorted by time and then by line. */
  readonly events: readonly LogEvent[]
  readonly names: readonly string[]
  /** The lines that are neither events nor empty. */
  readonly otherLines: number
  /** The number of the last line, if the file ends amid an event. */
  readonly cutLine: number | undefined
}

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Says what is wrong with a line of a log. */
export const badLogLine = (line: number, problem: TextValue): SandboxError =>
  new SandboxError('RUN_FILE_INVALID', text('raftLog.bad.line', { line: String(line), problem }), { details: { line } })

/** Sorts S2 before S10. */
export const byLoggedName = new Intl.Collator('en', { numeric: true }).compare

/**
 * Reads the events of one run.
 *
 * @param lineNumbers in the file, if the text is only part of it
 * @throws SandboxError RUN_FILE_INVALID with the line
 */
export function parseLogEvents(logText: string, lineNumbers: readonly number[] = []): LogEvents {
  const lines = logText.split('\n')
  const events: LogEvent[] = []
  const latest = new Map<string, LogEvent>()
  const names = new Set<string>()
  let otherLines = 0
  let cutLine: number | undefined
  for (const [place, content] of lines.entries()) {
    const line = lineNumbers[place] ?? place + 1
    const { fields, rest } = /"event"|"ms"/.test(content) ? objectIn(content) : { fields: undefined, rest: '' }
    // The object that was found may be only the message of an event without its end, or the second event of the line.
    if (looksLikeEvent(rest)) {
      if (place < lines.length - 1) {
        throw badLogLine(line, text('raftLog.bad.json', { content: printableLine(content.slice(0, 200)) }))
      }
      // A program that is killed may leave half a line, without a line break.
      cutLine = line
      continue
    }
    if (fields === undefined || !isOurs(fields)) {
      otherLines += Number(content.trim() !== '')
      continue
    }
    const event = readEvent(fields, line)
    const before = latest.get(event.node) ?? event
    if (event.ms < before.ms - MOST_BACK_MS) {
      throw badLogLine(line, text('raftLog.bad.back', { node: event.node, before: String(before.line) }))
    }
    latest.set(event.node, event)
    names.add(event.node)
    if ('message' in event) names.add(event.message.from).add(event.message.to)
    if (names.size > MOST_NODES)
      throw badLogLine(line, text('raftLog.bad.nodes', { most: MOST_NODES, names: [...names].join(', ') }))
    if (events.push(event) > MOST_EVENTS) throw badLogLine(line, text('raftLog.bad.long', { most: MOST_EVENTS }))
  }
  if (events.length === 0) throw new SandboxError('RUN_FILE_INVALID', text('raftLog.bad.empty', { form: forms.send }))
  return {
    events: events.sort((one, other) => one.ms - other.ms),
    names: [...names].sort(byLoggedName),
    otherLines,
    cutLine,
  }
}

/** @returns in `rest` the text around the object */
function objectIn(content: string): { readonly fields: Fields | undefined; readonly rest: string } {
  const end = content.lastIndexOf('}') + 1
  let start = content.indexOf('{')
  for (let tries = 0; tries < MOST_TRIES && start >= 0; tries += 1) {
    try {
      return {
        fields: JSON.parse(content.slice(start, end)) as Fields,
        rest: content.slice(0, start) + content.slice(end),
      }
    } catch {
      start = content.indexOf('{', start + 1)
    }
  }
  return { fields: undefined, rest: content }
}

/** Whether a line is one of our events. Other structured logs have a field `event`, too. */
const isOurs = (fields: Fields): boolean =>
  kinds.includes(fields['event'] as string)
    ? 'ms' in fields || 'node' in fields
    : ['event', 'ms', 'node'].every((name) => name in fields)

/** Reads a node's name. Many programs number their nodes, so 1 becomes `S1`. */
function nameOf(value: unknown): string | undefined {
  if (Number.isSafeInteger(value)) return `S${String(value)}`
  return typeof value === 'string' && value !== '' && value.length <= MOST_NAME ? printableLine(value) : undefined
}

const idOf = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' ? String(value) : undefined

function readEvent(fields: Fields, line: number): LogEvent {
  const { event, ms } = fields
  if (!kinds.includes(event as string)) {
    throw badLogLine(
      line,
      text('raftLog.bad.event', {
        event: printableLine(idOf(event) ?? '?').slice(0, MOST_NAME),
        known: kinds.join(', '),
      }),
    )
  }
  const kind = event as LogEvent['kind']
  const refuse = (field: string): never => {
    throw badLogLine(line, text('raftLog.bad.field', { field, form: forms[kind] }))
  }
  const node = nameOf(fields['node']) ?? refuse('node')
  if (typeof ms !== 'number' || !Number.isFinite(ms)) return refuse('ms')
  try {
    return { line, ms, node, ...(kind === 'show' ? readShow(fields, line) : readOther(kind, node, fields, refuse)) }
  } catch (thrown) {
    // JSON.stringify cannot write what is nested too deeply.
    if (thrown instanceof RangeError) return refuse(kind === 'show' ? 'log' : 'message')
    throw thrown
  }
}

function readOther(
  kind: Exclude<LogEvent['kind'], 'show'>,
  node: string,
  fields: Fields,
  refuse: (field: string) => never,
): EventFields {
  if (kind === 'start' || kind === 'stop') return { kind }
  if (kind === 'send' || kind === 'receive') {
    const field = kind === 'send' ? 'to' : 'from'
    const peer = nameOf(fields[field]) ?? refuse(field)
    const [from, to] = kind === 'send' ? [node, peer] : [peer, node]
    return { kind, message: { from, to, ...encodeRaftMessage(fields['message'] ?? {}) } }
  }
  const { op, key, value } = isObject(fields['command']) ? fields['command'] : fields
  const id = idOf(fields['id'] ?? (fields['command'] as Fields | null | undefined)?.['id']) ?? refuse('id')
  if (kind !== 'request')
    return { kind, id, value: value === undefined || value === null ? undefined : (idOf(value) ?? quotedValue(value)) }
  const verb = typeof op === 'string' ? op.toLowerCase() : ''
  if (verb !== 'get' && verb !== 'put' && verb !== 'append') return refuse('op')
  const written = verb === 'get' ? {} : { value: idOf(value) ?? refuse('value') }
  return {
    kind,
    id,
    client: idOf(fields['client']),
    command: { op: verb, key: idOf(key) ?? refuse('key'), ...written },
  }
}

function readShow(fields: Fields, line: number): EventFields {
  const { role, term, votedFor, snapshot, log, commitIndex } = isObject(fields['show']) ? fields['show'] : fields
  const given = {
    role: typeof role === 'string' ? role.toLowerCase() : role,
    term,
    snapshot,
    log,
    commitIndex,
    votedFor: votedFor === '' ? null : (nameOf(votedFor) ?? votedFor),
  }
  const read = readShown(Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)))
  if ('failure' in read) throw badLogLine(line, read.failure)
  const expected = (read.show.snapshot?.index ?? 0) + 1
  const { index = expected } = (read.show.log?.[0] ?? {}) as Fields
  if (index !== expected) throw badLogLine(line, text('raftLog.bad.first', { index: quotedValue(index), expected }))
  // Later steps rely on it.
  JSON.stringify(log)
  return { kind: 'show', show: read.show }
}
