import { NO_BYTES } from './entry'
import { isJoint, type Membership } from './membership'
import type { NodeId } from './node-id'

/** The new role of one node, which need not be a member yet. */
export interface MemberChange {
  readonly id: NodeId
  readonly becomes: 'voter' | 'learner' | 'removed'
}

/** The content of a `membership` entry. */
export interface MembershipChange {
  /**
   * The nodes that change. A single change applies directly. Several begin joint consensus, which the leader ends with
   * an empty list.
   */
  readonly members: readonly MemberChange[]
  /** Opaque bytes that the core passes on to the state machine. */
  readonly context: Uint8Array
}

/**
 * Returns the membership after a change (§6). Returns undefined if the change leaves no voter, names members during joint
 * consensus, or names none outside it.
 */
export function membershipAfter(before: Membership, { members }: MembershipChange): Membership | undefined {
  if (isJoint(before)) return members.length === 0 ? { ...before, oldVoters: [] } : undefined
  const roles = new Map<NodeId, MemberChange['becomes']>()
  for (const id of before.voters) roles.set(id, 'voter')
  for (const id of before.learners) roles.set(id, 'learner')
  for (const { id, becomes } of members) roles.set(id, becomes)
  const ids = [...roles.keys()].sort((one, other) => one - other)
  const voters = ids.filter((id) => roles.get(id) === 'voter')
  const learners = ids.filter((id) => roles.get(id) === 'learner')
  if (members.length === 0 || voters.length === 0) return undefined
  return { voters, oldVoters: members.length > 1 ? before.voters : [], learners }
}

/** The start of an encoded change: the format's version, and a reserved number. */
const HEADER = [1, 0]
/** The roles, indexed by their code on disk. The numbers are those of etcd; 2 is unused. */
const ROLES_BY_CODE = ['voter', 'removed', undefined, 'learner'] as const

/** Returns whether a change has a valid id and a known value of `becomes`. */
export function isMemberChange(change: {
  id: NodeId
  becomes: MemberChange['becomes'] | undefined
}): change is MemberChange {
  const { id, becomes } = change
  return Number.isSafeInteger(id) && id > 0 && becomes !== undefined && ROLES_BY_CODE.includes(becomes)
}

/**
 * Encodes a change for the log: the header, the number of members, a code and an id for each, and the length of the
 * context, all as unsigned LEB128 numbers. The context follows. The entry that ends joint consensus has no data at all.
 */
export function encodeMembershipChange({ members, context }: MembershipChange): Uint8Array {
  const pairs = members.flatMap(({ id, becomes }) => [ROLES_BY_CODE.indexOf(becomes), id])
  const bytes: number[] = []
  for (let rest of [...HEADER, members.length, ...pairs, context.length]) {
    for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128))
    bytes.push(rest)
  }
  return Uint8Array.from([...bytes, ...context])
}

/** Decodes the data of a `membership` entry. Returns undefined if it is malformed. */
export function decodeMembershipChange(data: Uint8Array): MembershipChange | undefined {
  if (data.length === 0) return { members: [], context: NO_BYTES }
  let position = 0
  // At the end of the data this returns NaN, which fails each of the checks below.
  const readNumber = (): number => {
    for (let value = 0, weight = 1; ; weight *= 128) {
      const byte = data[position++]
      if (byte === undefined) return NaN
      value += (byte % 128) * weight
      if (byte < 128) return value
    }
  }
  if (!HEADER.every((expected) => readNumber() === expected)) return undefined
  const count = readNumber()
  const members: MemberChange[] = []
  while (members.length !== count) {
    const member = { becomes: ROLES_BY_CODE[readNumber()], id: readNumber() }
    if (!isMemberChange(member)) return undefined
    members.push(member)
  }
  const contextLength = readNumber()
  return position + contextLength === data.length ? { members, context: data.subarray(position) } : undefined
}
