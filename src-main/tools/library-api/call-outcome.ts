// The library promises two codes for a cluster that does not answer: CLIENT_TIMED_OUT if nothing was changed, and
// CLIENT_OUTCOME_UNKNOWN if something may have been. The client already gives the second code to each request that may have
// written. So any other call without an answer, as for a route or a timestamp, has changed nothing.

import { SandboxError } from '#base/errors/sandbox-error'
import { describeLastError, isUnanswered } from '#database/client/calls/deadline'
import { text } from '#locales/database/text'

/** Throws the error of work that has changed nothing unless the error says so. A call without an answer becomes CLIENT_TIMED_OUT. */
export function throwUnchanged(thrown: unknown): never {
  if (!isUnanswered(thrown) || thrown.code === 'CLIENT_TIMED_OUT') throw thrown
  const message = [text('requestErrors.nothingChanged'), ...describeLastError(thrown)]
  throw new SandboxError('CLIENT_TIMED_OUT', message, { details: thrown.details, cause: thrown })
}

/**
 * Waits for a change that has several steps, such as creating a table and waiting for its leaders.
 * @throws SandboxError CLIENT_OUTCOME_UNKNOWN if any step gets no answer, because an earlier one may have made the change
 */
export const whileChanging = <Result>(method: string, change: Promise<Result>): Promise<Result> =>
  change.catch((thrown: unknown) => {
    if (!isUnanswered(thrown)) throw thrown
    const message = [text('requestErrors.mayBeDone', { what: `${method}()` }), ...describeLastError(thrown)]
    throw new SandboxError('CLIENT_OUTCOME_UNKNOWN', message, { details: thrown.details, cause: thrown })
  })
