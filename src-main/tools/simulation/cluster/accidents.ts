// Faults happen to machines, and accidents to users: they start a second cluster, or restore one folder from a backup.
// The accidents in this file must lose nothing. checks/accident-check.ts has the worse ones.

import type { SimulatedDisk } from '#base/env/simulated'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { readClusterRecord } from '#database/cluster/cluster-record'
import { nodeConfigs } from '#database/cluster/node-configs'
import type { RunnableNode } from '#database/cluster/node/runnable-node'
import { GENERATION_FILE_NAME, parseGeneration } from '#database/cluster/workspace/folder-generations'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import type { ClusterMonitor } from './checks/cluster-monitor'
import type { SimulatedCluster } from './simulated-cluster'
import { simulatedNodeFactory } from './simulated-node-process'

/** Restores folders, and runs nodes of another cluster at the addresses of this one. */
export class Accidents {
  /** The nodes whose folders were restored in this run. */
  readonly restoredNodes = new Set<NodeId>()
  /** Whether a node of another cluster has run. */
  hasMetOtherCluster = false
  readonly #cluster: SimulatedCluster
  readonly #monitor: ClusterMonitor
  readonly #backups = new Map<NodeId, SimulatedDisk>()
  /** The running nodes of the other cluster, by the node whose address they have taken. */
  readonly #foreignNodes = new Map<NodeId, RunnableNode>()

  constructor(cluster: SimulatedCluster, monitor: ClusterMonitor) {
    this.#cluster = cluster
    this.#monitor = monitor
  }

  backUp(nodeId: NodeId): void {
    this.#backups.set(nodeId, this.#cluster.backUp(nodeId))
  }

  /**
   * Kills a node, and restores its last backup. It returns false instead if the others could not replace the node's data, or
   * if the node has not started or stopped since the backup, so that the workspace cannot know.
   */
  async restore(nodeId: NodeId): Promise<boolean> {
    const { record, directory } = await this.#read(nodeId)
    const backup = this.#backups.get(nodeId)
    const marker = backup?.visibleFiles().get(`${directory}/${GENERATION_FILE_NAME}`)
    const recorded = record.startedNodes.find((node) => node.nodeId === nodeId)?.generation ?? 0
    if (!marker?.length || parseGeneration(marker) >= recorded || !this.#monitor.mayLoseDisk(nodeId)) return false
    this.restoredNodes.add(nodeId)
    await this.#cluster.loseDisk(nodeId, backup)
    this.#monitor.diskLost(nodeId)
    return true
  }

  /** Deletes the copies of old files that restored nodes have kept, as `doctor` advises. */
  async deleteOldFiles(): Promise<void> {
    for (const { nodeId, directory } of this.#cluster.host.nodes()) {
      if (!this.restoredNodes.has(nodeId)) continue
      const { disk } = this.#cluster.machine(nodeId)
      for (const { name } of await disk.list(directory))
        if (/^outdated-\d+$/.test(name)) await disk.remove(`${directory}/${name}`)
    }
  }

  /**
   * Starts a node of another cluster with the id and the addresses of a node that is down. A coordinator leads its cluster
   * alone, and a store expects its coordinators where ours are.
   * @param isFree whether the addresses are still free
   */
  async startOtherCluster(nodeId: NodeId, isFree: () => boolean): Promise<void> {
    const { config } = await this.#read(nodeId)
    if (this.#foreignNodes.has(nodeId) || !isFree()) return
    const coordinators = config.coordinators.filter((member) => config.role === 'store' || member.nodeId === nodeId)
    const node = simulatedNodeFactory(this.#cluster)(
      { ...config, name: `other ${config.name}`, coordinators, stores: [] },
      [],
      {
        // Only our own cluster is checked.
        onFailure: () => undefined,
        onWarning: () => undefined,
        onShutdown: () => undefined,
        onReport: () => undefined,
        onStoreRequest: () => Promise.resolve(undefined),
      },
    )
    this.#foreignNodes.set(nodeId, node)
    this.hasMetOtherCluster = true
    await node.start()
  }

  /** Frees a node's addresses, if another cluster has taken them. */
  stopOtherCluster(nodeId: NodeId): void {
    void this.#foreignNodes.get(nodeId)?.kill()
    this.#foreignNodes.delete(nodeId)
  }

  /** Reads the workspace's record, and derives the configuration that the node has in a cluster with another id. */
  async #read(nodeId: NodeId) {
    const { env, host } = this.#cluster
    const record = await readClusterRecord(env.disk, host.directory)
    assert(record !== undefined, 'an open workspace has a record')
    const ids = { clusterId: record.clusterId + 1, workspaceId: 1 }
    const config = nodeConfigs({ directory: host.directory, record, addedEngines: [], ids }).find(
      (each) => each.nodeId === nodeId,
    )
    if (config === undefined)
      throw new SandboxError('NODE_NOT_FOUND', text('labErrors.noNodeNow', { node: String(nodeId) }))
    return { record, config, directory: config.directory }
  }
}
