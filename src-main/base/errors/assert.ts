import { text } from '#locales/base/text'
import { SandboxError, type ErrorDetails } from './sandbox-error'

/** Throws if an invariant is broken, in every build. @throws SandboxError INTERNAL */
export function assert(condition: boolean, invariant: string, details?: ErrorDetails): asserts condition {
  if (condition) return
  throw new SandboxError(
    'INTERNAL',
    text('argumentErrors.invariant', { invariant }),
    details === undefined ? {} : { details },
  )
}
