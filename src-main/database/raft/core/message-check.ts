// Raft trusts its members, but anything can arrive from a network. These checks run before a message has any effect, so
// the rules can rely on its shape.

import type { MessageRefusal } from './errors'
import type { Entry, EntryId } from './model/entry'
import { isInGroup } from './model/membership'
import { decodeMembershipChange } from './model/membership-change'
import { NO_SUCH_ENTRY, type AppendEntries, type InstallSnapshot, type Message } from './model/message'
import { NO_NODE, type NodeId } from './model/node-id'
import type { ReplicatedLog } from './state/replicated-log'
import type { ServerState } from './state/server-state'

/**
 * Returns why a member must drop a message, or undefined if it can handle it.
 *
 * @param leader the leader of the member's current term, or 0
 */
export function checkMessage(message: Message, server: ServerState, leader: NodeId): MessageRefusal | undefined {
  const { type, from, to, term } = message
  const { id, membership, currentTerm } = server
  if (!isPositive(from) || from === id || !isNonNegative(term) || !hasValidFields(message)) return 'MALFORMED_MESSAGE'
  // Only a member that has never seen an election is in term 0.
  if (term === 0 && type !== 'PreVote' && type !== 'PreVoteReply') return 'MALFORMED_MESSAGE'
  if (to !== id) return 'WRONG_RECEIVER'
  if (type === 'InstallSnapshot' && !isInGroup(message.snapshot.membership, id)) return 'WRONG_RECEIVER'
  // A node outside the group may send requests, because it may have joined without this member knowing yet (thesis 4.1).
  if (type.endsWith('Reply')) return isInGroup(membership, from) ? undefined : 'UNKNOWN_PEER'
  if (type === 'RequestVote' || type === 'PreVote' || term < currentTerm) return undefined
  // A term has at most one leader (§5.2).
  const isSecondLeader = term === currentTerm && leader !== NO_NODE && leader !== from
  return isSecondLeader ? 'IMPOSSIBLE_REQUEST' : undefined
}

/**
 * Whether a message of the current term proves that its leader lacks an entry which is committed in this log. Raft rules that
 * out (§5.4.3), unless a voter's disk has gone back in time. Entries that are not committed prove nothing.
 */
export function lacksCommittedEntry(message: Message, log: ReplicatedLog): boolean {
  if (message.type !== 'AppendEntries' && message.type !== 'InstallSnapshot') return false
  const { commitIndex } = log
  const commitTerm = log.termAt(commitIndex) ?? 0
  const contradicts = ({ index, term }: EntryId): boolean => {
    if (index > commitIndex) return term !== NO_SUCH_ENTRY && term < commitTerm
    // Of a compacted entry, the log only knows that it exists, and that terms never fall.
    return index > 0 && (term === NO_SUCH_ENTRY || term !== (log.termAt(index) ?? Math.min(term, commitTerm)))
  }
  if (message.type === 'InstallSnapshot') return contradicts(message.snapshot)
  return contradicts({ index: message.prevLogIndex, term: message.prevLogTerm }) || message.entries.some(contradicts)
}

const isNonNegative = (value: number): boolean => Number.isSafeInteger(value) && value >= 0
const isPositive = (value: number): boolean => Number.isSafeInteger(value) && value > 0
const isBoolean = (value: unknown): boolean => typeof value === 'boolean'
const isArray = (value: unknown): boolean => Array.isArray(value)
const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null

function hasValidFields(message: Message): boolean {
  switch (message.type) {
    case 'AppendEntries':
      return (
        [message.prevLogIndex, message.prevLogTerm, message.leaderCommit].every(isNonNegative) &&
        hasValidEntries(message)
      )
    case 'AppendEntriesReply':
      if (!isBoolean(message.success)) return false
      return message.success
        ? isNonNegative(message.matchIndex)
        : isNonNegative(message.prevLogIndex) && isNonNegative(message.retryIndex)
    case 'Heartbeat':
      return isNonNegative(message.round) && isNonNegative(message.leaderCommit) && isBoolean(message.mayQuiesce)
    case 'HeartbeatReply':
      return isNonNegative(message.round) && isBoolean(message.isQuiescent)
    case 'RequestVote':
    case 'PreVote':
      if (message.type === 'RequestVote' && !isBoolean(message.isTransfer)) return false
      return [
        message.lastLogIndex,
        message.lastLogTerm,
        message.commitIndex,
        message.commitTerm,
        message.changeIndex,
      ].every(isNonNegative)
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return isNonNegative(message.changeIndex) && isNonNegative(message.changeTerm) && isBoolean(message.voteGranted)
    case 'InstallSnapshot':
      return hasValidSnapshot(message)
    case 'TimeoutNow':
      return true
    default:
      return false
  }
}

function hasValidEntries({ term, prevLogIndex, prevLogTerm, entries }: AppendEntries): boolean {
  if (!isArray(entries) || !entries.every(isEntry)) return false
  const terms = [prevLogTerm, ...entries.map((entry) => entry.term), term]
  const areTermsSorted = terms.every((each, position) => each <= (terms[position + 1] ?? each))
  return areTermsSorted && entries.every(({ index }, position) => index === prevLogIndex + 1 + position)
}

function isEntry(entry: Entry): boolean {
  if (!isObject(entry) || !isPositive(entry.index) || !isPositive(entry.term) || !(entry.data instanceof Uint8Array))
    return false
  return entry.type === 'command' || (entry.type === 'membership' && decodeMembershipChange(entry.data) !== undefined)
}

function hasValidSnapshot({ term, snapshot }: InstallSnapshot): boolean {
  if (!isObject(snapshot) || !isObject(snapshot.membership) || !(snapshot.data instanceof Uint8Array)) return false
  if (!isPositive(snapshot.index) || !isPositive(snapshot.term) || snapshot.term > term) return false
  const { voters, oldVoters, learners } = snapshot.membership
  if (![voters, oldVoters, learners].every(isArray)) return false
  return voters.length > 0 && areDistinctIds([...voters, ...learners]) && areDistinctIds(oldVoters)
}

function areDistinctIds(ids: readonly NodeId[]): boolean {
  return ids.every(isPositive) && new Set(ids).size === ids.length
}
