import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { joinDiskPath } from '../workspace/disk-path'
import {
  FolderGenerations,
  GENERATION_FILE_NAME,
  parseGeneration,
  type FolderRecord,
} from '../workspace/folder-generations'
import { recordPathOf, type NodeConfig } from './node-config'

/**
 * Returns the generations of a node that is started by hand. Their record is a file outside the node's folder, named by the
 * ids of the cluster and the node. The node also works without that file, so its errors are only warnings.
 * @throws SandboxError DISK_* if the node's own folder cannot be read
 */
export async function standaloneGenerations(
  { disk, fileOrigins }: Pick<Env, 'disk' | 'fileOrigins'>,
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
  let recorded: FolderRecord = await disk.readFile(file).then(parseRecord, (thrown: unknown) => {
    if (hasRun || !SandboxError.is(thrown, 'DISK_NOT_FOUND')) warn(thrown)
    return { generation: 0 }
  })
  const generations = new FolderGenerations({
    nodeDisk: () => disk,
    fileOrigins,
    recorded: () => recorded.generation,
    record: (_nodeId, record) => {
      recorded = record
      const stampLine = record.isRunning === true ? `${record.stamp}\n` : ''
      return disk.replaceFile(file, new TextEncoder().encode(`${record.generation}\n${stampLine}`)).catch(warn)
    },
  })
  if ((await generations.identify(config, recorded)) === 'copy') recorded = { generation: recorded.generation + 1 }
  return generations
}

/** Parses a record: a line with the generation and, while the node runs, a line with the stamp. */
function parseRecord(bytes: Uint8Array): FolderRecord {
  const [generation = '', stamp = ''] = new TextDecoder().decode(bytes).split('\n')
  return {
    generation: parseGeneration(new TextEncoder().encode(generation)),
    ...(stamp !== '' && { stamp, isRunning: true }),
  }
}
