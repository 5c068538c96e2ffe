import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { joinDiskPath } from '../workspace/disk-path'
import { FolderGenerations, GENERATION_FILE_NAME, parseGeneration } from '../workspace/folder-generations'
import { recordPathOf, type NodeConfig } from './node-config'

/**
 * Returns the generations of a node that is started by hand. Their record is a file outside the node's folder, named by the
 * ids of the cluster and the node. The node also works without that file, so its errors are only warnings.
 * @throws SandboxError DISK_* if the node's own folder cannot be read
 */
export async function standaloneGenerations(
  disk: Disk,
  config: NodeConfig,
  onWarning: (error: SandboxError) => void,
): Promise<FolderGenerations> {
  const file = recordPathOf(config, `${GENERATION_FILE_NAME}-${config.clusterId}-${config.nodeId}`)
  const warn = (thrown: unknown): void => {
    const cause = SandboxError.from(thrown)
    const message = text('dataErrors.startRecordFailed', { file, reason: cause.fullText })
    onWarning(new SandboxError(cause.code, message, { advice: text('advice.recordDirectory'), cause }))
  }
  const hasRun = (await disk.status(joinDiskPath(config.directory, GENERATION_FILE_NAME))) !== undefined
  let recorded = await disk.readFile(file).then(parseGeneration, (thrown: unknown) => {
    if (hasRun || !SandboxError.is(thrown, 'DISK_NOT_FOUND')) warn(thrown)
    return 0
  })
  return new FolderGenerations({
    nodeDisk: () => disk,
    recorded: () => recorded,
    record: (_nodeId, generation) => {
      recorded = generation
      return disk.replaceFile(file, new TextEncoder().encode(`${generation}\n`)).catch(warn)
    },
  })
}
