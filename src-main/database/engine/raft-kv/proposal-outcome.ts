import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Applied, ProposalResult, Refused } from '#database/raft/node/outcome'
import type { RaftNode } from '#database/raft/node/raft-node'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ApplyResult } from '../apply/apply-commands'
import { notLeader, replicaStopped, shortageOf } from '../engine-errors'
import type { TransactionResponse } from '../transactions/decide-transaction'
import type { WriteTimings, WriteResult } from '../write-data'

/** Returns the timings of a write, or undefined unless it was applied and measured. `proposedAtMs` is monotonic. */
export function writeTimingsOf(
  outcome: ProposalResult<ApplyResult>,
  proposedAtMs: number,
  node: Pick<RaftNode<ApplyResult>, 'commitTimeOf'>,
): WriteTimings | undefined {
  const timings = outcome.kind === 'applied' && 'timings' in outcome.result ? outcome.result.timings : undefined
  if (outcome.kind !== 'applied' || timings === undefined) return undefined
  const { applyBeganMs, storeWriteMs, appliedMs } = timings
  return {
    proposedMs: proposedAtMs,
    committedMs: node.commitTimeOf(outcome.index),
    applyBeganMs,
    storeWriteMs,
    appliedMs,
  }
}

/**
 * Converts the outcome of a proposal to the result of a write.
 * @throws SandboxError DINGODB_ERROR, see `Engine.asyncWrite`
 */
export function toWriteResult(
  regionId: number,
  outcome: ProposalResult<ApplyResult>,
  failure: SandboxError | undefined,
  timings?: WriteTimings,
): WriteResult {
  const { result, index, term } = requireApplied(regionId, outcome, failure)
  if (result.kind !== 'applied') return { ts: 0n, keyStates: [], entry: { index, term } }
  const { ts, keyStates } = result
  return { ts, keyStates, entry: { index, term }, timings }
}

/**
 * Converts the outcome of a proposal to the response to a transaction's request.
 * @throws SandboxError DINGODB_ERROR, see `Engine.transact`
 */
export function toTransactionResponse(
  regionId: number,
  outcome: ProposalResult<ApplyResult>,
  failure: SandboxError | undefined,
): TransactionResponse {
  const { result } = requireApplied(regionId, outcome, failure)
  assert(result.kind === 'answered', 'a transaction has an answer')
  return result.answer
}

/**
 * Returns the outcome of a proposal that took effect.
 * @throws SandboxError DINGODB_ERROR if it was refused, or its outcome is unknown
 */
export function requireApplied(
  regionId: number,
  outcome: ProposalResult<ApplyResult>,
  failure: SandboxError | undefined,
): Applied<Exclude<ApplyResult, { readonly kind: 'refused' }>> {
  if (outcome.kind === 'refused') throw refusalError(regionId, outcome, failure)
  if (outcome.kind === 'unknown') {
    markCovered('a leader does not learn whether its entry was committed')
    throw outcomeUnknownError(regionId, failure)
  }
  const { result } = outcome
  if (result.kind === 'refused') throw result.error
  return { ...outcome, result }
}

/** Converts an error of `RaftNode.propose`: a command that is too long is EILLEGAL_PARAMTETERS. */
export function proposalError(regionId: number, thrown: unknown): SandboxError {
  const error = SandboxError.from(thrown)
  if (error.code !== 'INVALID_ARGUMENT') return error
  return dingoError(Errno.EILLEGAL_PARAMTETERS, error.fullText, { details: { regionId }, cause: error })
}

/** Converts a refusal by the Raft node to the DingoDB error that the client gets. */
export function refusalError(
  regionId: number,
  { code, leader }: Refused,
  failure: SandboxError | undefined,
): SandboxError {
  switch (code) {
    case 'UNCOMMITTED_LIMIT':
      return dingoError(Errno.EREQUEST_FULL, text('storeErrors.full', { region: regionId }), {
        advice: text('advice.soon'),
        details: { regionId },
      })
    case 'NODE_STOPPED':
      return replicaStopped(regionId, failure)
    default:
      return notLeader(regionId, leader)
  }
}

/** Returns the error for a region that is busy with another split, merge or membership change. */
export function changeRefused(regionId: number): SandboxError {
  return dingoError(Errno.EREGION_PEER_CHANGEING, text('storeErrors.changing', { region: regionId }), {
    advice: text('advice.soon'),
    details: { regionId },
  })
}

function outcomeUnknownError(regionId: number, failure: SandboxError | undefined): SandboxError {
  const shortage = shortageOf(failure)
  const reason = shortage === undefined ? failure?.fullText : text(`storeErrors.${shortage}`, { region: regionId })
  const message = text('storeErrors.outcomeUnknown', { region: regionId })
  return dingoError(Errno.ERAFT_COMMITLOG, reason === undefined ? message : [message, reason], {
    advice: text('advice.readKey'),
    details: { regionId },
  })
}
