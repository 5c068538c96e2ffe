import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { mentionsStoreKeys } from '#database/model/keys/store-key'
import { ownNodeNames } from '#database/model/node-names'
import { withKeyNames } from '#tools/inspection/keys/key-view'
import type { OperatedCluster } from '#tools/operations/operated-cluster'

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
  signal: AbortSignal,
): Promise<SandboxError> {
  const { client, tag = '', tables } = cluster
  const { code, details } = error
  const lookupController = new LinkedAbortController(signal)
  const lookupSignal = lookupController.signal
  // A failed lookup must not replace the original error, which is still correct with ids in place of names.
  const withinTimeout = <Value>(lookup: Promise<Value>) =>
    Promise.race([lookup, client.clock.sleep(NAME_LOOKUP_TIMEOUT_MS, lookupSignal)]).catch(() => undefined)
  let { message } = error
  // Only an error that names a node is worth a call to the cluster.
  if (ownNodeNames.messageOf(error) !== message) {
    const nodeNames = isSandboxVersion(tag)
      ? ownNodeNames
      : await withinTimeout(client.inspection.nodeNames({ signal: lookupSignal }))
    if (nodeNames) message = nodeNames.messageOf(error)
  }
  const catalogue = tables !== undefined && mentionsStoreKeys(message) && (await withinTimeout(tables.catalogue()))
  if (catalogue) message = withKeyNames(message, catalogue)
  lookupController.abort()
  if (message === error.message) return error
  return new SandboxError(code, error.text ?? message, { details, cause: error.cause, advice: error.advice, message })
}
