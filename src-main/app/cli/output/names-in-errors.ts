import { errorMessage, SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { ownNodeNames } from '#database/model/node-names'
import { keyNameOf, NO_TABLES } from '#tools/inspection/keys/key-view'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { CommandContext } from '../command'

/** How long to wait for the names. The command has already failed, perhaps because the coordinators do not answer. */
const NAME_LOOKUP_TIMEOUT_MS = 1_000

interface KnownCluster {
  readonly client: ClusterClient
  /** The cluster's version tag; undefined if the command has not asked for it. */
  readonly tag: string | undefined
  readonly tables: OperatedCluster | undefined
}

/** Returns the error with `S1` for `store 20001` and `people/ada` for `r/1002/ada`, if the cluster answers in time. */
export async function withReadableNames(
  error: SandboxError,
  cluster: KnownCluster,
  { signal, program }: Pick<CommandContext, 'signal' | 'program'>,
): Promise<SandboxError> {
  const { client, tag = '', tables } = cluster
  const { code, details } = error
  const lookupController = new LinkedAbortController(signal)
  const lookupSignal = lookupController.signal
  // A failed lookup must not replace the original error, which is still correct with ids in place of names.
  const withinTimeout = <Value>(lookup: Promise<Value>) =>
    Promise.race([lookup, client.clock.sleep(NAME_LOOKUP_TIMEOUT_MS, lookupSignal)]).catch(() => undefined)
  const mentioned = new Set<'nodes' | 'key'>()
  // Only an error that names a node or a key is worth a call to the cluster.
  errorMessage(error, {
    nodes: { short: () => (mentioned.add('nodes'), '') },
    key: () => (mentioned.add('key'), ''),
  })
  const nodes = isSandboxVersion(tag)
    ? ownNodeNames
    : mentioned.has('nodes') && (await withinTimeout(client.inspection.nodeNames({ signal: lookupSignal })))
  const catalogue = tables !== undefined && mentioned.has('key') && (await withinTimeout(tables.catalogue()))
  const message = errorMessage(error, {
    program,
    nodes: nodes || undefined,
    key: (key) => keyNameOf(key, catalogue || NO_TABLES),
  })
  lookupController.abort()
  if (message === error.message) return error
  return new SandboxError(code, error.text ?? message, { details, cause: error.cause, advice: error.advice, message })
}
