import { resolve } from 'node:path'
import * as z from 'zod/mini'
import { realEnv } from '#base/env/real/real-env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LoggedEvent } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { NodeEntries } from '#database/cluster/cluster-options'
import { timelinePathOf } from '#database/cluster/cluster-record'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { endUnusedNodeThreads } from '#database/cluster/node/containers/node-thread'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { nodeFolderSecrets } from '#database/cluster/workspace/node-folder-secrets'
import type { CausedEvent } from '#database/tracing/events/event-source'
import type { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import { nodesOf } from '#tools/library-api/cluster-faults'
import type { Cluster, ClusterFaults } from '#tools/library-api/library-types'
import { readOptions } from '#tools/library-api/read-options'
import { resolveStoreEngine } from '../cli/cluster/engine-option'
import type { TestScreens } from '../server/test-screens'
import type { readClusterOptions } from './cluster-options'

type ClusterChoices = ReturnType<typeof readClusterOptions>

/** The events from which screens that open later learn the cluster's past. All others come with requests, and are too many. */
const KEPT_EVENTS = new Set<LoggedEvent['kind']>([
  'progress',
  'node',
  'removed',
  'links',
  'disks',
  'leaders',
  'warning',
])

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
    const screens = screensOf(host, entries, choices)
    // The library has no output for warnings, and the cluster works without the file.
    const warn = () => undefined
    if (directory) {
      const { recordTimeline } = await import('#tools/inspection/timeline/timeline-file')
      timelineFile = await recordTimeline(host.log, { ...env, path: timelinePathOf(directory, host.clusterId), warn })
    }
    const [{ failed }, { connectToOwnCluster }, { realFaults }] = await Promise.all([
      host.start(),
      import('./connect-client'),
      import('./real-faults'),
    ])
    // A test must not begin with fewer nodes than it has asked for.
    const error = host.nodes().find(({ nodeId }) => nodeId === failed[0]?.nodeId)?.lastError
    if (error !== undefined) throw SandboxError.deserialize(error)
    const secrets = nodeFolderSecrets(env.disk, host.nodes.bind(host))
    const connection = {
      coordinators: host.addresses().coordinators,
      timeoutMs: choices.timeoutMs,
      identity: host.identity,
    }
    const { faults, wrapChannels } = realFaults(host)
    const client = connectToOwnCluster({ ...env, secrets }, connection, wrapChannels)
    const cluster = clusterOf(host, closeHost, screens, client, faults)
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

/** Returns the screens of a cluster, which load with the first `watch`. Call it before the nodes start. */
function screensOf(host: ClusterHost, entries: NodeEntries, { allowOtherAccounts }: ClusterChoices) {
  const events: Array<CausedEvent<LoggedEvent>> = []
  host.log.onEvent((event) => KEPT_EVENTS.has(event.body.kind) && events.push(event))
  let opening: Promise<TestScreens> | undefined
  let isClosed = false
  const open = async () => {
    try {
      return await (
        await import('../server/test-screens')
      ).openTestScreens({ host, events, entries, allowOtherAccounts })
    } catch (thrown) {
      opening = undefined
      throw thrown
    }
  }
  return {
    async watch(options: unknown = {}): Promise<string> {
      const { wait = false } = readOptions(options, 'watch', { wait: z.boolean() })
      if (isClosed) throw new SandboxError('CLIENT_CLOSED', 'The cluster was closed. Call watch() before close().')
      const screens = await (opening ??= open())
      if (wait) await screens.waitForUser()
      return screens.address()
    },
    async close(): Promise<void> {
      isClosed = true
      // `watch` has reported a failure to open.
      await (await opening?.catch(() => undefined))?.close()
    },
  }
}

function clusterOf(
  host: ClusterHost,
  closeHost: () => Promise<void>,
  screens: Pick<Cluster, 'watch' | 'close'>,
  client: Cluster['client'],
  faults: ClusterFaults & Pick<Cluster, 'withFaults'>,
): Cluster {
  // The screens close first, because they resume the requests that wait at a breakpoint.
  const close = () => screens.close().finally(() => client.close().finally(closeHost))
  return {
    get addresses() {
      return host.addresses()
    },
    directory: resolve(host.directory),
    client,
    nodes: () => nodesOf(host),
    ...faults,
    watch: screens.watch,
    close,
    [Symbol.asyncDispose]: close,
  }
}
