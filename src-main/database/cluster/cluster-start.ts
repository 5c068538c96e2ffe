import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { shortNodeName } from '../model/node-number'
import type { NodeId } from '../raft/core/model/node-id'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { ClusterEvent, ClusterNodeInfo, ClusterProgress, ClusterStartReport } from './cluster-events'
import type { ClusterNode } from './cluster-node'
import { portWarning, type PortChange } from './cluster-ports'
import { awaitReadiness } from './cluster-readiness'
import { nodeConfigs, type StartChoices } from './node-configs'
import type { NodeRole } from './node/node-config'
import { localOnlyWarning, type ClusterWorkspace } from './workspace/cluster-workspace'

const READY_TIMEOUT_MS = 30_000
const MAX_PORT_ATTEMPTS = 3

export interface ClusterStartParts {
  readonly clock: Clock
  readonly workspace: ClusterWorkspace
  readonly choices: StartChoices
  readonly nodes: ReadonlyMap<NodeId, ClusterNode>
  readonly channels: RpcChannels
  /** A signal that aborts when the cluster closes, with the error to throw. */
  readonly closeSignal: AbortSignal
  /** Stops all nodes. */
  readonly stop: () => Promise<void>
  readonly onEvent: (event: ClusterEvent) => void
}

/** One start of all nodes, until clients can use the cluster. */
export class ClusterStart {
  readonly #parts: ClusterStartParts
  readonly #startedAtMs: number

  constructor(parts: ClusterStartParts) {
    this.#parts = parts
    this.#startedAtMs = parts.clock.monotonicMs()
  }

  /**
   * Starts the nodes, waits until the cluster is ready, and returns how long that took.
   * @throws SandboxError CLUSTER_NOT_READY, CANCELLED
   */
  async run(): Promise<ClusterStartReport> {
    const { clock, workspace, channels, closeSignal, onEvent } = this.#parts
    this.#warnOfPorts(workspace.portChanges)
    const { formerHost } = workspace
    if (formerHost !== undefined) {
      onEvent({ kind: 'warning', nodeId: undefined, warning: localOnlyWarning(formerHost) })
    }

    await this.#startNodes()
    const up = this.#nodeInfos.filter(({ state }) => state === 'running')
    const failed = this.#nodeInfos.filter(({ state }) => state !== 'running')
    this.#checkEnoughNodes(up, failed)

    let hasLeader = false
    const stores = new Map(up.flatMap((node) => (node.role === 'store' ? [[node.nodeId, node.serverAddress]] : [])))
    await awaitReadiness({
      clock,
      channels,
      coordinators: up.flatMap((node) => (node.role === 'coordinator' ? [node.serverAddress] : [])),
      stores,
      deadlineMs: READY_TIMEOUT_MS,
      signal: closeSignal,
      onStores: (registeredCount) => {
        if (!hasLeader) this.#reportProgress('leader', 1, 1)
        hasLeader = true
        this.#reportProgress('stores', registeredCount, stores.size)
      },
    })
    const readyMs = clock.monotonicMs() - this.#startedAtMs
    this.#reportProgress('ready', 1, 1)
    return { readyMs, failed }
  }

  get #nodeInfos(): readonly ClusterNodeInfo[] {
    return [...this.#parts.nodes.values()].map((node) => node.info)
  }

  #reportProgress(phase: ClusterProgress['phase'], done: number, total: number): void {
    this.#parts.onEvent({ kind: 'progress', progress: { phase, done, total } })
  }

  #warnOfPorts(changes: readonly PortChange[]): void {
    for (const change of changes) this.#parts.onEvent({ kind: 'warning', ...portWarning(change) })
  }

  /** Starts all nodes, and retries with other ports if another program has taken one since they were chosen. */
  async #startNodes(): Promise<void> {
    const isColdStart = this.#nodeInfos.every(({ state }) => state !== 'running' && state !== 'paused')
    for (let attempt = 1; ; attempt++) {
      const failures = await this.#tryStartNodes()
      const isPortTaken = [...failures.values()].some(({ code }) => code === 'NETWORK_ADDRESS_IN_USE')
      // Ports can change only if no node was running before, because running nodes know the current ones.
      if (isPortTaken && isColdStart && attempt < MAX_PORT_ATTEMPTS) {
        await this.#moveToOtherPorts()
        continue
      }
      for (const [nodeId, error] of failures) {
        this.#parts.onEvent({ kind: 'warning', nodeId, warning: error.serialize() })
      }
      return
    }
  }

  async #tryStartNodes(): Promise<ReadonlyMap<NodeId, SandboxError>> {
    const { nodes } = this.#parts
    const startsWithAll = this.#nodeInfos.every(({ state }) => state === 'stopped')
    const failures = new Map<NodeId, SandboxError>()
    let settledCount = 0
    this.#reportProgress('nodes', 0, nodes.size)
    await Promise.all(
      [...nodes].map(async ([nodeId, node]) => {
        try {
          await node.start(startsWithAll)
        } catch (thrown) {
          failures.set(nodeId, SandboxError.from(thrown, 'NODE_FAILED'))
        }
        this.#reportProgress('nodes', ++settledCount, nodes.size)
      }),
    )
    return failures
  }

  /** Chooses new ports. It stops all nodes first, because each learns the addresses of the others when it starts. */
  async #moveToOtherPorts(): Promise<void> {
    const { workspace, choices, nodes, closeSignal, stop } = this.#parts
    await stop()
    await Promise.all([...nodes.values()].map((node) => node.releasePorts()))
    closeSignal.throwIfAborted()
    const changes = await workspace.reassignPorts()
    closeSignal.throwIfAborted()
    for (const config of nodeConfigs(workspace, choices)) nodes.get(config.nodeId)?.reconfigure(config)
    this.#warnOfPorts(changes)
  }

  /** Throws CLUSTER_NOT_READY unless a majority of the coordinators and at least one store are running. */
  #checkEnoughNodes(runningNodes: readonly ClusterNodeInfo[], failedNodes: readonly ClusterNodeInfo[]): void {
    const countRunning = (role: NodeRole) => runningNodes.filter((node) => node.role === role).length
    const { coordinators } = this.#parts.workspace.record.topology
    if (countRunning('coordinator') * 2 > coordinators && countRunning('store') > 0) return
    const reasons = failedNodes.map(({ name, lastError }) =>
      text('clusterErrors.nodeError', {
        node: shortNodeName(name),
        reason:
          lastError === undefined ? text('clusterErrors.wasStopped') : SandboxError.deserialize(lastError).fullText,
      }),
    )
    throw new SandboxError('CLUSTER_NOT_READY', [text('clusterErrors.tooFewNodes'), ...reasons], {
      details: { failed: failedNodes.map(({ name }) => name) },
    })
  }
}
