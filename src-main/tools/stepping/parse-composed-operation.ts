import { noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { parseComposedCall } from '#database/client/composed-call'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { text } from '#locales/tools/text'
import type { ComposedOperation } from './composed-operation'
import { parseComposedTransaction } from './composed-transaction'

/**
 * Parses a request that a user has composed into an operation that a client can run.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseComposedOperation(request: ComposedRequest): ComposedOperation {
  const transaction = parseComposedTransaction(request)
  if (transaction !== undefined) return transaction
  if (request.expected !== undefined) throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.cannotCompare'))
  const call = parseComposedCall(request.operation, request.json)
  return {
    firstKey: call.keys[0] ?? noBytes,
    responseSchema: call.method.output,
    run: (client, observer) => client.composed.run(call, { observer, expiresAtMs: request.expiresAtMs }),
  }
}
