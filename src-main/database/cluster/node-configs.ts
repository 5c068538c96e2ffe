import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { RemotePermission } from '../rpc/node-access'
import type { RecordingOptions } from './cluster-options'
import { recordedNodes } from './cluster-record'
import type { NodeConfig, NodeRole } from './node/node-config'
import type { ClusterWorkspace } from './workspace/cluster-workspace'
import { joinDiskPath } from './workspace/disk-path'

/** Options of a single start, which the workspace does not keep. */
export interface StartChoices {
  readonly sharesSecrets?: boolean | undefined
  readonly allowOtherAccounts?: boolean | undefined
  readonly remoteAccess?: readonly RemotePermission[] | undefined
  readonly addedEngineSettings?: NodeConfig['addedEngineSettings']
  readonly recording?: RecordingOptions | undefined
}

/**
 * Returns the configuration of each node of a workspace, coordinators first.
 * @throws SandboxError WORKSPACE_DAMAGED if a node has no ports.
 */
export function nodeConfigs(
  { directory, record, addedEngines, ids }: Pick<ClusterWorkspace, 'directory' | 'record' | 'addedEngines' | 'ids'>,
  { remoteAccess = [], allowOtherAccounts, recording, sharesSecrets, addedEngineSettings }: StartChoices = {},
): readonly NodeConfig[] {
  const { engine, storeEngines, host, settings, ports } = record
  const nodesWithAddresses = recordedNodes(record).map(({ nodeId, role, name }) => {
    const nodePorts = ports.find((candidate) => candidate.nodeId === nodeId)
    if (nodePorts === undefined) {
      throw new SandboxError('WORKSPACE_DAMAGED', text('clusterErrors.noPorts', { directory, node: name }), {
        advice: text('advice.restoreFile'),
        details: { directory, nodeId },
      })
    }
    const endpoints = { server: { host, port: nodePorts.serverPort }, raft: { host, port: nodePorts.raftPort } }
    const chosen = role === 'store' ? storeEngines.find(({ storeId }) => storeId === nodeId) : undefined
    return { nodeId, role, name, ...endpoints, engine, ...(chosen && { engine: chosen.engine, checksRows: true }) }
  })
  const membersOf = (wanted: NodeRole) =>
    nodesWithAddresses.flatMap(({ nodeId, role, server, raft }) => (role === wanted ? [{ nodeId, server, raft }] : []))
  const coordinators = membersOf('coordinator')
  const stores = membersOf('store')
  return nodesWithAddresses.map((node) => ({
    ...node,
    ...ids,
    directory: joinDiskPath(directory, node.name),
    coordinators,
    stores,
    settings,
    remoteAccess,
    ...(allowOtherAccounts === true && { allowOtherAccounts }),
    ...(sharesSecrets === false && { sharesSecret: false }),
    ...(node.role === 'store' && addedEngines.length > 0 && { addedEngines, addedEngineSettings }),
    ...(recording !== undefined && {
      recording: { path: joinDiskPath(recording.directory, node.name), hidesValues: recording.hidesValues },
    }),
  }))
}
