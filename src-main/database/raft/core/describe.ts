import type { NodeId } from './model/node-id'
import type { ConfChange } from './model/conf-change'
import type { ConfState } from './model/conf-state'
import type { Configuration } from './tracker/progress-tracker'
import { isJoint } from './tracker/progress-tracker'
import type { Progress } from './tracker/progress'

/** An id as log lines show it: hexadecimal. */
export function describeId(id: NodeId): string {
  return id.toString(16)
}

function describeIdSet(ids: readonly NodeId[]): string {
  return `(${ids.join(' ')})`
}

/** The voters and learners, without empty lists: `voters=(1 2)&&(1) learners=(3) learners_next=(4) autoleave`. */
export function describeConfiguration(configuration: Configuration): string {
  const { voters, learners, learnersNext, autoLeave } = configuration
  let text = `voters=${describeIdSet(voters.incoming)}`
  if (isJoint(configuration)) text += `&&${describeIdSet(voters.outgoing)}`
  if (learners.length > 0) text += ` learners=${describeIdSet(learners)}`
  if (learnersNext.length > 0) text += ` learners_next=${describeIdSet(learnersNext)}`
  return autoLeave ? `${text} autoleave` : text
}

/** The leader's view of one member: `StateReplicate match=4 next=6 inflight=1`. */
export function describeProgress(progress: Progress): string {
  let text = `${progress.state} match=${progress.match} next=${progress.next}`
  if (progress.isLearner) text += ' learner'
  if (progress.paused) text += ' paused'
  if (progress.pendingSnapshot > 0) text += ` pendingSnap=${progress.pendingSnapshot}`
  if (!progress.recentActive) text += ' inactive'
  if (progress.inflightCount > 0) {
    text += ` inflight=${progress.inflightCount}${progress.inflightFull ? '[full]' : ''}`
  }
  return text
}

export function describeConfState(state: ConfState): string {
  const list = (ids: readonly NodeId[]) => `[${ids.join(' ')}]`
  return (
    `Voters:${list(state.voters)} VotersOutgoing:${list(state.votersOutgoing)} ` +
    `Learners:${list(state.learners)} LearnersNext:${list(state.learnersNext)} AutoLeave:${state.autoLeave}`
  )
}

/** A change with the names of its fields, for log lines. */
export function describeConfChange(change: ConfChange): string {
  const fields: string[] = []
  if (change.version === 1) {
    fields.push(`type:${change.type}`, `node_id:${change.nodeId}`)
  } else {
    fields.push(`transition:${change.transition}`)
    for (const { type, nodeId } of change.changes) fields.push(`changes:{type:${type} node_id:${nodeId}}`)
  }
  if (change.context.length > 0) fields.push(`context:${quoteBytes(change.context)}`)
  return fields.join(' ')
}

// A mark of byte order is a character like any other here.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

const shortEscapes: ReadonlyMap<number, string> = new Map([
  [0x07, '\\a'],
  [0x08, '\\b'],
  [0x09, '\\t'],
  [0x0a, '\\n'],
  [0x0b, '\\v'],
  [0x0c, '\\f'],
  [0x0d, '\\r'],
  [0x22, '\\"'],
  [0x5c, '\\\\'],
])

/** Letters, marks, numbers, punctuation and symbols are shown as they are; so is the plain space, and no other. */
const printable = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u

/** Quotes bytes as text with escapes, like Go's `%q`, which the transcripts use. */
export function quoteBytes(bytes: Uint8Array): string {
  let quoted = '"'
  for (let position = 0; position < bytes.length;) {
    const length = sequenceLength(bytes, position)
    if (length === 0) {
      quoted += `\\x${hex(bytes[position] ?? 0, 2)}`
      position += 1
      continue
    }
    quoted += quoteCharacter(decoder.decode(bytes.subarray(position, position + length)))
    position += length
  }
  return `${quoted}"`
}

function quoteCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0
  const short = shortEscapes.get(code)
  if (short !== undefined) return short
  if (printable.test(character)) return character
  if (code < 0x80) return `\\x${hex(code, 2)}`
  return code < 0x10000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`
}

/** The length of the valid UTF-8 sequence that begins here, 0 if none does. */
function sequenceLength(bytes: Uint8Array, position: number): number {
  const lead = bytes[position] ?? 0
  if (lead < 0x80) return 1
  const length = lead >= 0xf5 || lead < 0xc2 ? 0 : lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2
  if (length === 0 || position + length > bytes.length) return 0
  for (let next = 1; next < length; next += 1) {
    if (((bytes[position + next] ?? 0) & 0xc0) !== 0x80) return 0
  }
  const second = bytes[position + 1] ?? 0
  // Overlong forms, surrogates and code points beyond the last one are no characters.
  const wrong =
    (lead === 0xe0 && second < 0xa0) ||
    (lead === 0xed && second > 0x9f) ||
    (lead === 0xf0 && second < 0x90) ||
    (lead === 0xf4 && second > 0x8f)
  return wrong ? 0 : length
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, '0')
}
