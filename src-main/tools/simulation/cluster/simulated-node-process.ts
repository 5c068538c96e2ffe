import type { SimulatedNode, Simulation } from '#base/env/simulated'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import {
  openLoggedMemoryEngine,
  openMemoryEngine,
  openSyncedMemoryEngine,
} from '#database/cluster/engines/open-memory-engine'
import type { NodeHooks } from '#database/cluster/node/node-platform'
import { createNodeFactory } from '#database/cluster/node/node-runtime'
import { forwardTo, type CreateNode } from '#database/cluster/node/runnable-node'
import type { NodeId } from '#database/raft/core/model/node-id'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { LocalNetwork } from '#database/rpc/local/local-network'
import { text } from '#locales/tools/text'
import type { EngineNames } from './run-settings'
import type { EngineModules } from './simulated-engines'

export interface SimulatedNodeOptions extends Pick<EngineNames, 'engine' | 'engineSettings'> {
  readonly simulation: Simulation
  readonly network: LocalNetwork
  /** The user's engines. A simulation has no files from which nodes could load them. */
  readonly engines?: EngineModules | undefined
  /** See `RunSettings`. */
  readonly startGapMs?: number | undefined
  /** Returns the hooks for one run of a node, from its start until it stops or is killed. */
  readonly hooks?: ((nodeId: NodeId, isCurrent: () => boolean) => NodeHooks | undefined) | undefined
  readonly onEnd?: ((nodeId: NodeId) => void) | undefined
}

/** Returns a node's machine, and creates it switched off if it is new, as for a store that is added later. */
export function machineOf(simulation: Simulation, name: string): SimulatedNode {
  const existingMachine = simulation.nodes.find((node) => node.name === name)
  if (existingMachine !== undefined) return existingMachine
  const machine = simulation.addNode(name)
  machine.kill()
  return machine
}

/** Returns a factory that runs each node on the simulated machine with its name. */
export function simulatedNodeFactory({
  simulation,
  network,
  engine = 'memory',
  engineSettings,
  engines: { raw, added = [] } = {},
  startGapMs,
  hooks,
  onEnd,
}: SimulatedNodeOptions): CreateNode {
  const openBuiltIn = { memory: openMemoryEngine, durable: openLoggedMemoryEngine, synced: openSyncedMemoryEngine }[
    engine
  ]
  const addedEngines = added.map(({ module }) => module.name)
  /** In a simulation, an Engine's name takes the place of its path. */
  const addedEngine = (name: string) => {
    const loaded = added[addedEngines.indexOf(name)]
    assert(loaded !== undefined, 'a simulated store loads only the Engines that it was given')
    return loaded
  }
  return (config, links, listener) => {
    const { nodeId } = config
    const machine = machineOf(simulation, config.name)
    const env = machine.restart()
    const { clock } = machine
    const isCurrent = () => !clock.stopped
    const hasAddedEngines = config.role === 'store' && added.length > 0
    const node = createNodeFactory({
      env,
      rpc: network.transport(formatHostPort(config.server)),
      openRawEngine: raw
        ? (_, options) => openModuleEngine(raw, { ...options, settings: engineSettings })
        : openBuiltIn,
      // Loading takes a turn of promises, which would reorder the recorded runs that have no Engine.
      ...(hasAddedEngines && {
        userModules: {
          load: async (name) => addedEngine(name),
          sourceOf: (name) => addedEngine(name).source,
          watchBlocking: () => () => undefined,
        },
      }),
      hooks: hooks?.(nodeId, isCurrent),
    })({ ...config, ...(hasAddedEngines && { addedEngines, addedEngineSettings: engineSettings }) }, links, listener)
    // The clock of a killed machine has stopped, so a start or stop could wait forever.
    let signalKill = (): void => undefined
    const rejectsOnKill = new Promise<never>((_, reject) => {
      signalKill = () => {
        reject(new SandboxError('CANCELLED', text('clusterErrors.stoppedAtStart', { node: config.name })))
      }
    })
    const resolvesOnKill = rejectsOnKill.catch(() => undefined)
    // The last two digits of an id are the node's number.
    const start = () => (startGapMs ? clock.sleep((nodeId % 100) * startGapMs).then(() => node.start()) : node.start())
    let hasEnded = false
    /** Ends the process only once, because the machine may later run the next process. */
    const endProcess = () => {
      if (hasEnded) return
      hasEnded = true
      machine.kill()
      onEnd?.(nodeId)
    }
    return {
      ...forwardTo(node),
      start: () => Promise.race([start(), rejectsOnKill]),
      stop: (options) => Promise.race([node.stop(options), resolvesOnKill]).finally(endProcess),
      kill() {
        endProcess()
        signalKill()
        // The node may still be working, but that has no effect.
        void node.kill()
        return Promise.resolve()
      },
      pause() {
        clock.pause()
        node.pause()
      },
      resume() {
        clock.resume()
        node.resume()
      },
    }
  }
}
