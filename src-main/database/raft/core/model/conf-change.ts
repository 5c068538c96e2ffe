import { RaftError } from '../errors'
import type { Entry, EntryType } from './entry'
import { NO_BYTES } from './entry'
import type { NodeId } from './node-id'
import { isMemberId } from './node-id'

/** Changes of one member. The order is part of the encoding: only append. */
export const confChangeTypes = [
  'ConfChangeAddNode',
  'ConfChangeRemoveNode',
  'ConfChangeUpdateNode',
  'ConfChangeAddLearnerNode',
] as const
export type ConfChangeType = (typeof confChangeTypes)[number]

/**
 * How a change of several members is carried out. Auto uses joint consensus only if needed, and leaves it
 * automatically; implicit always uses it and leaves it automatically; explicit waits for an empty change to leave it.
 * The order is part of the encoding.
 */
export const confChangeTransitions = [
  'ConfChangeTransitionAuto',
  'ConfChangeTransitionJointImplicit',
  'ConfChangeTransitionJointExplicit',
] as const
export type ConfChangeTransition = (typeof confChangeTransitions)[number]

/** One step of a membership change. A step with node id 0 is skipped, so the state machine can cancel a step. */
export interface ConfChangeSingle {
  readonly type: ConfChangeType
  readonly nodeId: NodeId
}

/** One member at a time, as in section 4.1 of the thesis. */
export interface ConfChangeV1 {
  readonly version: 1
  readonly type: ConfChangeType
  readonly nodeId: NodeId
  /** Travels with the change and means nothing to the core. */
  readonly context: Uint8Array
}

/** Any number of members (thesis, section 4.3). An empty list leaves a joint configuration. */
export interface ConfChangeV2 {
  readonly version: 2
  readonly transition: ConfChangeTransition
  readonly changes: readonly ConfChangeSingle[]
  /** Travels with the change and means nothing to the core. */
  readonly context: Uint8Array
}

export type ConfChange = ConfChangeV1 | ConfChangeV2

export const LEAVE_JOINT: ConfChangeV2 = Object.freeze({
  version: 2,
  transition: 'ConfChangeTransitionAuto',
  changes: Object.freeze([]),
  context: NO_BYTES,
})

export function toConfChangeV2(change: ConfChange): ConfChangeV2 {
  if (change.version === 2) return change
  return {
    version: 2,
    transition: 'ConfChangeTransitionAuto',
    changes: [{ type: change.type, nodeId: change.nodeId }],
    context: change.context,
  }
}

export function leavesJoint(change: ConfChangeV2): boolean {
  return change.transition === 'ConfChangeTransitionAuto' && change.changes.length === 0
}

/** Undefined for a change without a joint configuration. */
export function entersJoint(change: ConfChangeV2): { readonly autoLeave: boolean } | undefined {
  if (change.transition === 'ConfChangeTransitionAuto' && change.changes.length <= 1) return undefined
  return { autoLeave: change.transition !== 'ConfChangeTransitionJointExplicit' }
}

export function confChangeEntryType(change: ConfChange): EntryType {
  return change.version === 1 ? 'EntryConfChange' : 'EntryConfChangeV2'
}

const FORMAT_VERSION = 1

/**
 * Encodes a change for a log entry: format version, transition, number of steps, type and node id of each step, length
 * of the context, context. Numbers are unsigned LEB128. The change that leaves a joint configuration without context
 * has no bytes, so that no size limit can refuse it.
 *
 * @throws RaftError INVALID_ARGUMENT for an invalid type, transition or node id
 */
export function encodeConfChange(change: ConfChange): Uint8Array {
  const { transition, changes, context } = toConfChangeV2(change)
  if (leavesJoint(toConfChangeV2(change)) && context.length === 0) return NO_BYTES
  const bytes: number[] = [FORMAT_VERSION, positionIn(confChangeTransitions, transition)]
  pushVarint(bytes, changes.length)
  for (const { type, nodeId } of changes) {
    if (nodeId !== 0 && !isMemberId(nodeId)) {
      throw new RaftError('INVALID_ARGUMENT', `${nodeId} cannot be the id of a member; use a positive safe integer.`)
    }
    bytes.push(positionIn(confChangeTypes, type))
    pushVarint(bytes, nodeId)
  }
  pushVarint(bytes, context.length)
  const encoded = new Uint8Array(bytes.length + context.length)
  encoded.set(bytes)
  encoded.set(context, bytes.length)
  return encoded
}

/** @throws RaftError MALFORMED_CONF_CHANGE if the entry is not what {@link encodeConfChange} writes */
export function decodeConfChange(entry: Pick<Entry, 'type' | 'data'>): ConfChange {
  if (entry.type === 'EntryNormal') throw malformed('the entry is not a configuration change')
  const change = entry.data.length === 0 ? LEAVE_JOINT : decodeBytes(entry.data)
  if (entry.type === 'EntryConfChangeV2') return change
  const [single, ...more] = change.changes
  if (single === undefined || more.length > 0) throw malformed(`one step was expected, found ${change.changes.length}`)
  return { version: 1, type: single.type, nodeId: single.nodeId, context: change.context }
}

function decodeBytes(data: Uint8Array): ConfChangeV2 {
  const reader = new ByteReader(data)
  const format = reader.byte()
  if (format !== FORMAT_VERSION) throw malformed(`format version ${format} is not known`)
  const transition = confChangeTransitions[reader.byte()]
  if (transition === undefined) throw malformed('the transition is not known')
  const count = reader.varint()
  if (count > data.length) throw malformed(`${count} steps do not fit into ${data.length} bytes`)
  const changes: ConfChangeSingle[] = []
  for (let step = 0; step < count; step += 1) {
    const type = confChangeTypes[reader.byte()]
    if (type === undefined) throw malformed(`the type of step ${step + 1} is not known`)
    changes.push({ type, nodeId: reader.varint() })
  }
  return { version: 2, transition, changes, context: reader.rest(reader.varint()) }
}

class ByteReader {
  readonly #data: Uint8Array
  #position = 0

  constructor(data: Uint8Array) {
    this.#data = data
  }

  byte(): number {
    const byte = this.#data[this.#position]
    if (byte === undefined) throw malformed(`it ends after ${this.#data.length} bytes`)
    this.#position += 1
    return byte
  }

  varint(): number {
    let value = 0
    for (let scale = 1; ; scale *= 0x80) {
      const byte = this.byte()
      value += (byte & 0x7f) * scale
      if (!Number.isSafeInteger(value) || scale > 2 ** 49) throw malformed('a number is beyond 2^53 - 1')
      if (byte < 0x80) return value
    }
  }

  rest(length: number): Uint8Array {
    if (this.#position + length !== this.#data.length) throw malformed('the length of its context is wrong')
    return this.#data.slice(this.#position)
  }
}

function pushVarint(bytes: number[], value: number): void {
  let left = value
  while (left >= 0x80) {
    bytes.push((left % 0x80) | 0x80)
    left = Math.floor(left / 0x80)
  }
  bytes.push(left)
}

function positionIn(names: readonly string[], name: string): number {
  const position = names.indexOf(name)
  if (position < 0) throw new RaftError('INVALID_ARGUMENT', `"${name}" is none of ${names.join(', ')}.`)
  return position
}

function malformed(reason: string): RaftError {
  return new RaftError('MALFORMED_CONF_CHANGE', `The configuration change cannot be decoded: ${reason}.`)
}
