import { RealClock, SeededRandom, type Env } from '#base/env'
import { SimulatedNetwork } from '#base/env/simulated'
import { formatHostPort } from '#base/strings/host-port'
import { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterParts } from '#database/cluster/cluster-parts'
import { openMemoryEngine } from '#database/cluster/engines/open-memory-engine'
import { claimFolder } from '#database/cluster/node/claim-folder'
import { InlineNodeHandle } from '#database/cluster/node/containers/inline-node-handle'
import { createNodeFactory } from '#database/cluster/node/node-runtime'
import { program } from '#database/cluster/program'
import { sweepEphemeralWorkspaces } from '#database/cluster/workspace/ephemeral-workspaces'
import { LocalNetwork } from '#database/rpc/local/local-network'
import type { Machine } from '../session/machine'
import { memoryOfTab } from './memory-of-tab'
import type { BrowserDisk } from './open-browser-disk'
import { openEngineRunner } from './open-engine-runner'
import { builtInResources } from './resources'
import { startLabThread } from './start-lab-thread'

/**
 * Returns the {@link Machine} of a browser tab, which runs all nodes in this thread on the memory engine. The disk
 * comes from {@link openBrowserDisk}.
 */
export function createTabMachine({ disk, notKept }: BrowserDisk): Machine {
  const clock = new RealClock()
  const random = new SeededRandom(crypto.getRandomValues(new Uint8Array(16)))
  const env: Env = { clock, random, disk, network: new SimulatedNetwork(), memory: memoryOfTab }
  const network = new LocalNetwork(clock)
  const parts: ClusterParts = {
    createHandle: (_kind, _place, listener) =>
      new InlineNodeHandle(
        (config, ...rest) =>
          createNodeFactory({
            env,
            rpc: network.transport(formatHostPort(config.server)),
            openRawEngine: openMemoryEngine,
            claimFolder,
          })(config, ...rest),
        listener,
      ),
    createChannels: () => network.channels('page'),
    nodeDisk: () => disk,
    killLeftoverProcesses: () => Promise.resolve(),
  }
  return {
    host: 'browser',
    runtime: {
      versions: { electron: null, chromium: null, node: '', v8: '' },
      operatingSystem: 'browser',
      architecture: '',
    },
    processId: 1,
    notKept,
    env,
    rpc: network.transport('page'),
    openHost: (options) =>
      ClusterHost.open({ ...options, env, engine: options.engine ?? 'memory', isolation: 'inline' }, parts),
    sweepTemporaryClusters: () => sweepEphemeralWorkspaces(disk, () => Promise.resolve()),
    engines: [{ name: 'memory', package: null, version: program.version, load: () => Promise.resolve() }],
    hostMetrics: () => ({ residentBytes: 0, heapUsedBytes: 0, cpuMs: 0 }),
    startLabThread,
    freeThreads: Math.max(1, navigator.hardwareConcurrency - 1),
    createEngineRunner: (interrupt) => openEngineRunner({ clock, disk, interrupt }),
    // There is nothing to watch, because only the page changes the code.
    watchCode: () => () => undefined,
    resources: builtInResources,
  }
}
