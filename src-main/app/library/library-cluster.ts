import { resolve } from 'node:path'
import * as z from 'zod/mini'
import { realEnv } from '#base/env/real/real-env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { NodeEntries } from '#database/cluster/cluster-options'
import { timelinePathOf } from '#database/cluster/cluster-record'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { endUnusedNodeThreads } from '#database/cluster/node/containers/node-thread'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { nodeFolderSecrets } from '#database/cluster/workspace/node-folder-secrets'
import { shortNodeName } from '#database/model/node-number'
import type { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import { resolveStoreEngine } from '../cli/cluster/engine-option'
import type { Cluster, NodeName } from './library-types'
import { type readClusterOptions, expectNoNodes, readDelay, readNode, readOptions } from './read-options'

type ClusterChoices = ReturnType<typeof readClusterOptions>

/**
 * Starts the cluster of `startCluster`. After a failure, nothing of it is left.
 * @param onNodes is called with the cluster, at first and whenever its nodes change
 */
export async function startLibraryCluster(
  choices: ClusterChoices,
  entries: NodeEntries,
  onNodes: (cluster: Cluster) => void,
): Promise<Cluster> {
  // This environment knows no folder of the user.
  const env = realEnv()
  const directory = choices.directory && resolve(choices.directory)
  let host: ClusterHost | undefined
  let timelineFile: TimelineFile | undefined
  const closeHost = async () => {
    await timelineFile?.close()
    await host?.close()
  }
  try {
    host = await openRealCluster({
      env,
      entries,
      directory,
      topology: choices.topology,
      engine: choices.engine && (await findRawEngine(choices.engine)),
      storeEngines: await Promise.all(choices.storeEngines.map(findRawEngine)),
      addedEngines: choices.addedEngines.map((path) => resolve(path)),
      basePort: 0,
      schedulers: choices.schedulers ? 'on' : 'off',
      allowOtherAccounts: choices.allowOtherAccounts,
      sharesSecrets: false,
    })
    // The library has no output for warnings, and the cluster works without the file.
    const warn = () => undefined
    if (directory) {
      const { recordTimeline } = await import('#tools/inspection/timeline/timeline-file')
      timelineFile = await recordTimeline(host.log, { ...env, path: timelinePathOf(directory, host.clusterId), warn })
    }
    const [{ failed }, { openLibraryClient }] = await Promise.all([host.start(), import('./library-client')])
    // A test must not begin with fewer nodes than it has asked for.
    const error = host.nodes().find(({ nodeId }) => nodeId === failed[0]?.nodeId)?.lastError
    if (error !== undefined) throw SandboxError.deserialize(error)
    const secrets = nodeFolderSecrets(env.disk, host.nodes.bind(host))
    const connection = {
      coordinators: host.addresses().coordinators,
      timeoutMs: choices.timeoutMs,
      identity: host.identity,
    }
    const cluster = clusterOf(host, closeHost, openLibraryClient({ ...env, secrets }, connection))
    host.subscribe(({ kind }) => (kind === 'node' || kind === 'removed' ? onNodes(cluster) : undefined))
    onNodes(cluster)
    return cluster
  } catch (thrown) {
    // The failure of the start says more than one of cleaning up after it.
    await closeHost().catch(() => undefined)
    throw SandboxError.from(thrown)
  } finally {
    await endUnusedNodeThreads()
  }
}

async function findRawEngine({ name, settings }: NonNullable<ClusterChoices['engine']>): Promise<RawEngineSpec> {
  const engine = await resolveStoreEngine(name, [])
  if (typeof engine === 'object') return { ...engine, settings }
  if (Object.keys(settings).length === 0) return engine
  throw new SandboxError('INVALID_ARGUMENT', `The engine ${engine} takes no settings. Only your own engines do.`)
}

function clusterOf(host: ClusterHost, closeHost: () => Promise<void>, client: Cluster['client']): Cluster {
  const { faults } = host
  const close = () => client.close().finally(closeHost)
  const onNode =
    (method: string, act: (nodeId: number) => Promise<void>) =>
    async (node: NodeName, ...others: unknown[]) => {
      expectNoNodes(method, others)
      await act(readNode(node))
    }
  return {
    get addresses() {
      return host.addresses()
    },
    directory: resolve(host.directory),
    client,
    nodes: () =>
      host.nodes().map(({ name, nodeId, role, state, serverAddress }) => ({
        name: shortNodeName(name),
        id: nodeId,
        role,
        state,
        address: serverAddress,
      })),
    kill: onNode('kill', (nodeId) => host.killNode(nodeId)),
    stop: onNode('stop', (nodeId) => host.stopNode(nodeId)),
    start: onNode('start', (nodeId) => host.startNode(nodeId)),
    restart: onNode('restart', (nodeId) => host.restartNode(nodeId)),
    pause: onNode('pause', (nodeId) => host.pauseNode(nodeId)),
    resume: onNode('resume', (nodeId) => host.resumeNode(nodeId)),
    async disconnect(node, other, options = {}) {
      const { oneWay = false } = readOptions(options, 'disconnect', { oneWay: z.boolean() })
      if (other === undefined && !oneWay) return host.isolateNode(readNode(node))
      return faults.disconnectLink(readNode(node), readNode(other ?? ''), oneWay ? 'one-way' : 'both')
    },
    delay: async (from, to, delayMs) =>
      faults.delayLink(readNode(from), readNode(to), readDelay('delay', delayMs), 'one-way'),
    async reconnect(...nodes) {
      expectNoNodes('reconnect', nodes)
      await faults.reconnectAll()
    },
    slowDisk: async (node, delayMs) => faults.slowDisk(readNode(node), readDelay('slowDisk', delayMs)),
    async repair(...nodes) {
      expectNoNodes('repair', nodes)
      await host.repairAll()
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}
