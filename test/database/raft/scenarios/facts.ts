// Facts are compared as short texts in our own notation. This file writes them, from etcd's output and from our core.

import assert from 'node:assert/strict'
import type { Entry } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import { decodeMembershipChange, type MemberChange } from '#database/raft/core/model/membership-change'

/** Compares one fact, and throws if it differs. */
export type CompareFact = (subject: string, recorded: string | number, ours: string | number) => void

/** The features of etcd's library that our core does not have. */
export type RemovedFeature =
  | 'forget-leader'
  | 'report-unreachable'
  | 'forwarded requests'
  | 'explicit joint transitions'
  | 'disabled validation of changes'
  | 'a leader that stays after its removal'
  | 'entries that are sent again without a probe'
  | 'groups without voters'
  | 'changes that name no member'
  | 'updates of a member'

const PARTS: Record<string, MemberChange['becomes']> = { v: 'voter', l: 'learner', r: 'removed' }

/** Reads a change such as `v1 l2 r3`, or returns the feature that it needs. */
export function parseMemberChanges(text: string): MemberChange[] | RemovedFeature {
  const tokens = text.match(/\S+/g) ?? []
  for (const token of tokens) assert(/^[vlru]\d+$/.test(token), `The change "${token}" is unknown.`)
  if (tokens.some((token) => token.startsWith('u'))) return 'updates of a member'
  const members = tokens.map((token) => ({ id: Number(token.slice(1)), becomes: PARTS[token.charAt(0)]! }))
  return members.length === 0 || members.some(({ id }) => id === 0) ? 'changes that name no member' : members
}

/** Our core uses joint consensus if a change has several items, so a single one is given twice. */
export function asJointChange(members: readonly MemberChange[]): readonly MemberChange[] {
  return members.length === 1 ? [...members, ...members] : members
}

/** Reads a recorded membership. A voter that is about to become a learner is among our `learners` already. */
export function parseMembership(text: string): Membership {
  const idsAfter = (label: string): number[] =>
    new RegExp(`${label}\\(([\\d ]*)\\)`).exec(text)?.[1]?.match(/\d+/g)?.map(Number) ?? []
  const learners = [...idsAfter('learners='), ...idsAfter('learners_next=')].sort((one, other) => one - other)
  return { voters: idsAfter('voters='), oldVoters: idsAfter('&&'), learners }
}

/** Writes a membership as a fact. */
export function membershipFact({ voters, oldVoters, learners }: Membership): string {
  return `voters [${voters.join()}], old voters [${oldVoters.join()}], learners [${learners.join()}]`
}

/** Writes one of our entries as a fact. */
export function entryFact({ term, type, data }: Entry): string {
  if (type === 'command') return `term ${term}, command ${JSON.stringify(Buffer.from(data).toString())}`
  const members = decodeMembershipChange(data)?.members ?? []
  return changeFact(
    term,
    members.map(({ id, becomes }) => `${becomes.charAt(0)}${id}`),
  )
}

function changeFact(term: number, items: readonly string[]): string {
  return `term ${term}, change [${[...new Set(items)].join()}]`
}

/** Reads a line that consists of a recorded entry. Returns undefined for other lines. */
export function parseEntry(line: string): { index: number; fact: string } | undefined {
  const [, term, index, type, content = ''] = /^(\d+)\/(\d+) Entry(\w+) ?(.*)$/.exec(line) ?? []
  if (type === undefined) return undefined
  const fact =
    type === 'Normal' ? `term ${term}, command ${content}` : changeFact(Number(term), content.match(/\S+/g) ?? [])
  return { index: Number(index), fact }
}

/** Translates a recorded role, such as `PreCandidate`. */
export function roleFact(recorded: string): string {
  return recorded.replace(/\B[A-Z]/, '-$&').toLowerCase()
}
