import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

/** The gRPC metadata key that carries the trace id of a call. */
export const TRACE_ID_HEADER = 'x-dingo-trace-id'

/** The format of a trace id: hexadecimal, as in W3C trace contexts, and limited in length, because ids come from outside. */
const traceIdPattern = /^[0-9a-f]{1,64}$/

/** Returns a received value if it is a valid trace id. Otherwise returns undefined, and the call is not traced. */
export function readTraceId(value: unknown): string | undefined {
  return typeof value === 'string' && traceIdPattern.test(value) ? value : undefined
}

/**
 * Checks that a trace id has 1 to 64 lowercase hexadecimal digits.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkTraceId(traceId: string): void {
  if (traceIdPattern.test(traceId)) return
  throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.invalidTraceId', { traceId: traceId.slice(0, 80) }), {
    details: { field: 'traceId' },
  })
}
