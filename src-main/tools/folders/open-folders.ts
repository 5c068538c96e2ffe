import { create, type DescMessage, type DescMethodUnary, type MessageInitShape } from '@bufbuild/protobuf'
import { maxOf, pushAll } from '#base/collections'
import type { Clock, Random } from '#base/env'
import type { FolderAccess } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import { VERSION_TAG } from '#database/rpc/messages/node-identity'
import type { CallOptions, RpcChannels } from '#database/rpc/rpc-channel'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { PastClient, type PastSource } from '../inspection/cluster-source'
import { parseVersionTag } from '../inspection/nodes/node-versions'
import { folderAnswers, notInFoldersError } from './folder-answers'
import { FolderCluster } from './folder-cluster'
import { openNodeFolders, type NodeFolder } from './node-folder'

/** The time limit of a call. One page can have to pass many deleted rows. */
const TIMEOUT_MS = 3_600_000
/** The time after which a call checks again that no file has changed. */
const CHECK_INTERVAL_MS = 1_000

/**
 * Opens the folders of stopped nodes, or a workspace, and returns a read-only client for them. It reads their records,
 * and no rows. `savedAtMs` is the time of their last change.
 * @throws SandboxError FOLDER_UNKNOWN, FOLDER_IN_USE, FOLDER_CHANGED, FOLDERS_DIFFER, WORKSPACE_VERSION, DISK_IO
 */
export async function openFolders(
  paths: readonly string[],
  { access, clock, random }: { readonly access: FolderAccess; readonly clock: Clock; readonly random: Random },
): Promise<PastSource> {
  const folders: NodeFolder[] = []
  const unreadable: Text[] = []
  const onUnreadable = ({ message }: SandboxError) => unreadable.push(text('folders.leftOut', { reason: message }))
  for (const path of new Set(paths)) pushAll(folders, await openNodeFolders(access, path, onUnreadable))
  const cluster = await FolderCluster.open(folders, unreadable)
  await cluster.expectUnchanged()
  const answers = folderAnswers(cluster, clock)
  let checkedAtMs = clock.monotonicMs()
  const unary =
    (address: string) =>
    async <Input extends DescMessage, Output extends DescMessage>(
      method: DescMethodUnary<Input, Output>,
      request: MessageInitShape<Input>,
      { signal }: CallOptions = {},
    ) => {
      if (signal?.aborted === true) throw new SandboxError('CANCELLED', text('folders.cancelled'))
      const answer = answers.get(method)
      if (answer === undefined) throw notInFoldersError(method.name)
      if (clock.monotonicMs() - checkedAtMs > CHECK_INTERVAL_MS) {
        await cluster.expectUnchanged()
        checkedAtMs = clock.monotonicMs()
      }
      const response = await answer(create(method.input, request) as never, address)
      return create(method.output, response as MessageInitShape<Output>)
    }
  const channels: RpcChannels = {
    to: (address) => ({ address, unary: (...call) => unary(address)(...call).catch(cluster.noteFailure) }),
    close: () => Promise.resolve(),
  }
  return {
    kind: 'folders',
    client: new PastClient({ clock, random, channels, coordinators: ['folders:1'], timeoutMs: TIMEOUT_MS }, cluster),
    savedAtMs: Math.floor(maxOf(folders.map(({ directory }) => directory.modifiedAtMs))),
    version: folders[0]?.own === undefined ? undefined : parseVersionTag(VERSION_TAG),
  }
}
