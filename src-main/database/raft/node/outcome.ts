import type { NodeId } from '../core/model/node-id'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/database/text'
import type { RefusalCode } from '../core/errors'
import { RaftError } from '../core/errors'

export type NodeRefusalCode =
  | RefusalCode
  /** The node is stopping, stopped or failed. */
  | 'NODE_STOPPED'
  /** Invalid for the current membership, or another change is in progress. */
  | 'MEMBERSHIP_CHANGE_REFUSED'
  | 'TRANSFER_FAILED'

/** The request has no effect and never will. */
export interface Refused {
  readonly kind: 'refused'
  readonly code: NodeRefusalCode
  readonly message: string
  /** 0 if unknown. */
  readonly leader: NodeId
}

/** The request may or may not take effect: the node lost leadership, failed or stopped. */
export interface Unknown {
  readonly kind: 'unknown'
  readonly message: string
  readonly leader: NodeId
}

/** The entry is committed, and applied on this node. */
export interface Applied<Result> {
  readonly kind: 'applied'
  readonly index: number
  readonly term: number
  readonly result: Result
}

export type ProposalResult<Result> = Applied<Result> | Refused | Unknown

/** The state machine has everything that was acknowledged before the request. */
export interface Readable {
  readonly kind: 'readable'
  readonly index: number
  /** The only voter of a group is its own quorum. */
  readonly proof: 'lease' | 'quorum'
}

export type ReadResult = Readable | Refused

export interface Transferred {
  readonly kind: 'transferred'
  readonly leader: NodeId
}

export type TransferResult = Transferred | Refused

export function notLeading(leader: NodeId): Refused {
  return leader === 0
    ? { kind: 'refused', code: 'NO_LEADER', message: 'No leader is known. Try again soon.', leader }
    : {
        kind: 'refused',
        code: 'NOT_LEADER',
        message: `This node is not the leader. Ask node ${String(leader)}.`,
        leader,
      }
}

export function nodeStopped(leader: NodeId): Refused {
  const message = 'This Raft node is stopped. Ask another member.'
  return { kind: 'refused', code: 'NODE_STOPPED', message, leader }
}

export function toNodeError(thrown: unknown, regionId: number): SandboxError {
  if (thrown instanceof SandboxError) return thrown
  const details = { regionId }
  if (!(thrown instanceof RaftError)) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown)
    const message = `The Raft node of region ${String(regionId)} failed: ${reason}`
    return new SandboxError('INTERNAL', message, { details, cause: thrown })
  }
  const stopped = text('dataErrors.coreStopped', { region: regionId, reason: thrown.message })
  // The leader remembers entries that this member has acknowledged and no longer has. A restart would fail again.
  const hasLostEntries = thrown.message.startsWith('tocommit(')
  return new SandboxError('RAFT_INVARIANT_VIOLATED', stopped, {
    advice: text(hasLostEntries ? 'advice.afterOlderLog' : 'advice.restartNode'),
    details: { ...details, reason: thrown.code },
    cause: thrown,
  })
}
