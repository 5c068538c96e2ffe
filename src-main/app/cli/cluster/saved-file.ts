import { SandboxError } from '#base/errors/sandbox-error'
import type { OpenedSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import type { CommandContext } from '../command'

/**
 * Opens the file of a saved cluster.
 * @throws SandboxError SAVED_CLUSTER_* or DISK_*, with a message that begins with the file name.
 */
export async function openSavedFile(
  context: Pick<CommandContext, 'readFile' | 'env'>,
  file: string,
): Promise<OpenedSavedCluster> {
  const bytes = await context.readFile(file, 'savedCluster')
  const { openSavedCluster } = await import('#tools/inspection/saved-cluster/open-saved-cluster')
  try {
    return openSavedCluster(bytes, context.env)
  } catch (thrown) {
    const { code, message, details } = SandboxError.from(thrown)
    throw new SandboxError(code, `${file}: ${message}`, { details, cause: thrown })
  }
}
