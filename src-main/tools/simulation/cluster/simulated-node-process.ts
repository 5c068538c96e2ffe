import type { SimulatedNode, Simulation } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import { openLoggedMemoryEngine, openMemoryEngine } from '#database/cluster/engines/open-memory-engine'
import type { NodeHooks } from '#database/cluster/node/node-platform'
import { createNodeFactory } from '#database/cluster/node/node-runtime'
import { forwardTo, type CreateNode } from '#database/cluster/node/runnable-node'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { LocalNetwork } from '#database/rpc/local/local-network'
import { text } from '#locales/tools/text'
import type { RunEngine } from './run-settings'

export interface SimulatedNodeOptions {
  readonly simulation: Simulation
  readonly network: LocalNetwork
  /** The node's raw engine. Default `memory`. */
  readonly engine?: RunEngine | undefined
  /** An Engine that all stores get. A simulation has no files from which they could load it. */
  readonly addedEngine?: LoadedEngine | undefined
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
  engine,
  addedEngine,
  hooks,
  onEnd,
}: SimulatedNodeOptions): CreateNode {
  return (config, links, listener) => {
    const { nodeId } = config
    const machine = machineOf(simulation, config.name)
    const env = machine.restart()
    const { clock } = machine
    const isCurrent = () => !clock.stopped
    const node = createNodeFactory({
      env,
      rpc: network.transport(formatHostPort(config.server)),
      openRawEngine: engine === 'durable' ? openLoggedMemoryEngine : openMemoryEngine,
      ...(addedEngine && {
        userModules: {
          load: async () => addedEngine,
          sourceOf: () => addedEngine.source,
          watchBlocking: () => () => undefined,
        },
      }),
      hooks: hooks?.(nodeId, isCurrent),
    })({ ...config, ...(addedEngine && { addedEngines: [addedEngine.module.name] }) }, links, listener)
    // The clock of a killed machine has stopped, so a start or stop could wait forever.
    let signalKill = (): void => undefined
    const rejectsOnKill = new Promise<never>((_, reject) => {
      signalKill = () => {
        reject(new SandboxError('CANCELLED', text('clusterErrors.stoppedAtStart', { node: config.name })))
      }
    })
    const resolvesOnKill = rejectsOnKill.catch(() => undefined)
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
      start: () => Promise.race([node.start(), rejectsOnKill]),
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
