import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { text } from '#locales/tools/text'

/**
 * Changes settings of the coordinators' schedulers.
 * @throws SandboxError RPC_FAILED for DingoDB, which has the same call for flags of its own, and would change them on one
 * coordinator
 */
export async function configureSchedulers(
  { inspection, scheduling }: ClusterClient,
  settings: Readonly<Record<string, string>>,
  signal?: AbortSignal,
): Promise<void> {
  if (!(await inspection.isSandbox({ signal })))
    throw new SandboxError('RPC_FAILED', text('regionErrors.refused.schedulers'))
  await scheduling.configure(settings, { signal })
}
