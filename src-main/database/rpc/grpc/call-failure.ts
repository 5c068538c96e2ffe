import { status, type ServiceError } from '@grpc/grpc-js'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { callCancelled, deadlineExceeded, nodeUnavailable, secretNeeded } from '../errors/call-errors'
import { callRefused, grpcStatusName } from '../errors/grpc-status'
import { classifyConnectionError, describeConnectionError } from './connection-errors'

/** The details of a failed call that are needed to build its error. */
export interface FailedCall {
  readonly address: string
  readonly method: string
  readonly timeoutMs: number
  readonly isCancelledByCaller: boolean
}

/**
 * Matches the errors of requests that were certainly not processed: there was no connection, or the node refused the
 * stream (RFC 9113, section 8.7).
 */
const NOT_SENT_PATTERN =
  /^(No connection established|Channel closed before call started|Name resolution failed|Stream refused by server)/

/**
 * The error for a response that exceeds the flow control window. brpc resets the stream instead of waiting for a window
 * update (http2_rpc_protocol.cpp).
 */
const FLOW_CONTROL_ERROR = 'Received RST_STREAM with code 3'

/** Converts an error of the gRPC library to a SandboxError. See RpcChannel for the codes. */
export function toCallError(error: ServiceError, call: FailedCall): SandboxError {
  const { address, method, timeoutMs } = call
  const details = error.details || error.message
  switch (error.code) {
    case status.CANCELLED:
      return call.isCancelledByCaller
        ? callCancelled(address, method, error)
        : nodeUnavailable(address, method, true, text('requestErrors.callClosed'), error)
    case status.DEADLINE_EXCEEDED:
      return deadlineExceeded(address, method, timeoutMs, error)
    case status.UNAVAILABLE:
      return nodeUnavailable(
        address,
        method,
        !NOT_SENT_PATTERN.test(details),
        describeConnectionError(details),
        error,
        classifyConnectionError(details),
      )
    case status.UNAUTHENTICATED:
      return secretNeeded(address, method, error)
    case status.INTERNAL:
      if (details.startsWith(FLOW_CONTROL_ERROR)) {
        return callRefused('RESOURCE_EXHAUSTED', text('nodeErrors.answerTooLarge', { address, method }), {
          address,
          method,
        })
      }
      // A broken connection appears as a reset of the stream.
      if (details.startsWith('Received RST_STREAM')) {
        return nodeUnavailable(address, method, true, withoutDot(details), error)
      }
      break
    default:
  }
  const grpcCode = grpcStatusName(error.code)
  const refused = text('requestErrors.refusedCall', { address, method, status: grpcCode, reason: withoutDot(details) })
  return callRefused(grpcCode, refused, { address, method })
}

function withoutDot(details: string): string {
  return details.replace(/\.$/, '')
}
