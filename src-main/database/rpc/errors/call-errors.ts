import type { DescMethodUnary } from '@bufbuild/protobuf'
import { memoize } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { english, text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import { SECRET_FILE } from '../node-access'
import { isReadOnlyMethod } from '../reading-methods'
import { callRefused } from './grpc-status'

/** The largest request or response, as in DingoDB. */
export const DEFAULT_MAX_MESSAGE_BYTES = 64 * 1024 * 1024

export const DEFAULT_CALL_TIMEOUT_MS = 30_000

/**
 * Returns the full name of a method, such as `dingodb.pb.store.StoreService/KvGet`. Cached, because `Map` lookups are
 * much faster with a reused string.
 */
export const methodName = memoize(
  (method: Pick<DescMethodUnary, 'parent' | 'name'>) => `${method.parent.typeName}/${method.name}`,
  new WeakMap(),
)

/**
 * The reason why no connection was made.
 * - `closed`: the server closes the connection immediately.
 * - `other-protocol`: the server does not speak gRPC without TLS.
 * - `other-cluster`: a node of another cluster has the address.
 * - `own-limit`: this machine has no file descriptors, ports or memory left.
 */
export type ConnectionFailure =
  | 'unknown-name'
  | 'refused'
  | 'unreachable'
  | 'no-answer'
  | 'closed'
  | 'other-protocol'
  | 'other-cluster'
  | 'own-limit'

/**
 * Returns the error RPC_UNAVAILABLE for a node that did not answer.
 * @param sent whether the call may have reached the node
 * @param failure why no connection was made, if that is known
 */
export function nodeUnavailable(
  address: string,
  method: string,
  sent: boolean,
  reason: TextValue,
  cause?: unknown,
  failure?: ConnectionFailure,
): SandboxError {
  const effect = sent || isReadOnlyMethod(method) ? unknownOutcomeWarning(method) : text('requestErrors.hadNoEffect')
  return new SandboxError('RPC_UNAVAILABLE', text('requestErrors.noAnswer', { address, method, reason, effect }), {
    details: { address, method, sent, reason: english(reason), ...(failure !== undefined && { failure }) },
    cause,
  })
}

/** Returns the error RPC_DEADLINE_EXCEEDED for a call that timed out. */
export function deadlineExceeded(address: string, method: string, timeoutMs: number, cause?: unknown): SandboxError {
  const values = { address, method, time: Math.round(timeoutMs), effect: unknownOutcomeWarning(method) }
  return new SandboxError('RPC_DEADLINE_EXCEEDED', text('requestErrors.noAnswerInTime', values), {
    details: { address, method, timeoutMs, sent: true },
    cause,
  })
}

/** Returns the warning that a failed call may have taken effect. It is empty for a read, where it would only alarm the user. */
const unknownOutcomeWarning = (method: string): TextValue =>
  isReadOnlyMethod(method) ? '' : text('requestErrors.mayHaveEffect')

/** Returns the error CANCELLED for a call. Pass `cause` only if the call may have reached the node. */
export function callCancelled(address: string, method: string, cause?: unknown): SandboxError {
  const effect = cause === undefined ? '' : unknownOutcomeWarning(method)
  return new SandboxError('CANCELLED', text('requestErrors.cancelledCall', { method, address, effect }), {
    details: { address, method },
    cause,
  })
}

/** Returns the error RPC_UNAUTHENTICATED for a call that lacks the cluster's secret. */
export function secretNeeded(address: string, method: string, cause: unknown): SandboxError {
  return new SandboxError('RPC_UNAUTHENTICATED', text('requestErrors.noSecret', { address, method }), {
    advice: text('advice.useSecret', { file: SECRET_FILE }),
    details: { address, method },
    cause,
  })
}

/** Returns the error for coordinators without a leader. It quotes `lastError`, which alone would blame only one. */
export function noCoordinatorLeader(lastError: SandboxError): SandboxError {
  const errorText = [
    text('requestErrors.noCoordinatorLeader'),
    text('requestErrors.lastAnswer', { reason: lastError.fullText }),
  ]
  return new SandboxError('RPC_UNAVAILABLE', errorText, {
    advice: text('advice.startCoordinators'),
    details: { sent: false, isLeaderless: true },
    cause: lastError,
  })
}

/** Returns the error for a message above the size limit. */
export function messageTooLarge(
  what: 'request' | 'response',
  method: string,
  bytes: number,
  maxMessageBytes: number,
): SandboxError {
  return callRefused(
    'RESOURCE_EXHAUSTED',
    text(`nodeErrors.tooLarge.${what}`, { method, bytes, max: maxMessageBytes }),
    { method, bytes, maxMessageBytes },
  )
}
