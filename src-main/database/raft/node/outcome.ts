import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { RaftError, type ProposalRefusal } from '../core/errors'
import type { NodeId } from '../core/model/node-id'

/** The reason why a Raft node refused a request. */
export type NodeRefusalCode =
  | ProposalRefusal
  | 'NO_LEADER'
  /** A new leader has not applied the entries of its predecessors in time. */
  | 'NOT_READY'
  /** The target of a transfer is not a voter. */
  | 'NOT_A_MEMBER'
  /** The node is stopping, stopped or failed. */
  | 'NODE_STOPPED'
  | 'TRANSFER_FAILED'

/** The outcome of a request that has had no effect and never will. */
export interface Refused {
  readonly kind: 'refused'
  readonly code: NodeRefusalCode
  /** The current leader, or 0 if it is unknown. */
  readonly leader: NodeId
}

/** The outcome of a request that may or may not take effect, because the node lost leadership, failed or stopped. */
export interface UnknownOutcome {
  readonly kind: 'unknown'
  readonly leader: NodeId
}

/** The outcome of a proposal whose entry is committed, and applied on this node. */
export interface Applied<Result> {
  readonly kind: 'applied'
  readonly index: number
  readonly term: number
  readonly result: Result
  /** The monotonic time from which the entry could be applied, or undefined if another leader has committed it. */
  readonly committedMs: number | undefined
}

export type ProposalResult<Result> = Applied<Result> | Refused | UnknownOutcome

/** The outcome of a successful read barrier: the state machine has everything that was acknowledged before the request. */
export interface Readable {
  readonly kind: 'readable'
  readonly index: number
  /** How leadership was confirmed. The only voter of a group is its own quorum. */
  readonly proof: 'lease' | 'quorum'
}

export type ReadResult = Readable | Refused

/** The outcome of a successful leadership transfer. */
export interface Transferred {
  readonly kind: 'transferred'
  readonly leader: NodeId
}

export type TransferResult = Transferred | Refused

/** Returns a refusal. NOT_LEADER becomes NO_LEADER if it can name none. */
export function refused(code: NodeRefusalCode, leader: NodeId): Refused {
  return { kind: 'refused', code: code === 'NOT_LEADER' && leader === 0 ? 'NO_LEADER' : code, leader }
}

/** Converts anything that a state machine has thrown to the SandboxError with which its node fails. */
export function toStateMachineError(thrown: unknown): SandboxError {
  if (thrown instanceof SandboxError) return thrown
  const message = text('dataErrors.stateMachineFailed', { reason: SandboxError.from(thrown).message })
  return new SandboxError('RAFT_STATE_MACHINE_FAILED', message, { cause: thrown })
}

/** Converts anything that a Raft node has thrown to the SandboxError with which it fails. */
export function toNodeError(thrown: unknown, regionId: number): SandboxError {
  if (thrown instanceof SandboxError) return thrown
  const details = { regionId }
  if (!(thrown instanceof RaftError)) {
    const message = text('dataErrors.nodeFailed', { region: regionId, reason: SandboxError.from(thrown).fullText })
    return new SandboxError('INTERNAL', message, { details, cause: thrown })
  }
  const stopMessage = text('dataErrors.coreStopped', { region: regionId, reason: thrown.message })
  // The leader remembers entries that this member has acknowledged and no longer has. A restart would fail again.
  const hasLostEntries = thrown.code === 'ENTRIES_LOST'
  return new SandboxError('RAFT_INVARIANT_VIOLATED', stopMessage, {
    advice: text(hasLostEntries ? 'advice.afterOlderLog' : 'advice.restartNode'),
    details: { ...details, reason: thrown.code },
    cause: thrown,
  })
}
