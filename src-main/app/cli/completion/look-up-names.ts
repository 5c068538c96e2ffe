import { unlessInterrupted, type CommandContext } from '../command'
import { withClient } from '../connection'
import type { ReachOptions } from '../options'
import { clusterNames } from './cluster-names'
import type { CompletionCandidate, NameQuery } from './complete-words'

/** The timeout of a lookup, during which the user cannot type. It is enough for a cluster on another continent. */
const LOOKUP_TIMEOUT_MS = 1_000

/**
 * Asks the cluster that `options` name for the names that Tab offers, and prints nothing.
 * @throws SandboxError CANCELLED after one second, and the errors of the client
 */
export function lookUpNames(
  context: CommandContext,
  options: ReachOptions,
  query: NameQuery,
): Promise<readonly CompletionCandidate[]> {
  const timeout = new AbortController()
  const { signal } = timeout
  const startTimer = () => context.clock.setTimer(LOOKUP_TIMEOUT_MS, () => timeout.abort())
  let timer = startTimer()
  const connect: CommandContext['connect'] = async (connection) => {
    const client = await context.connect(connection)
    // Loading the client must not use up the time that the cluster has for its answer.
    timer.cancel()
    timer = startTimer()
    return client
  }
  const output = { write: () => Promise.resolve(), note: () => undefined, progress: () => undefined }
  const names = withClient({ ...context, connect, output, signal }, options, 'reads', (_client, { reader }) =>
    clusterNames(reader, query, signal),
  )
  return unlessInterrupted(unlessInterrupted(names, signal), context.signal).finally(() => timer.cancel())
}
