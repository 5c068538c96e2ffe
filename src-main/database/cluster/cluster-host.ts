import { setMaxListeners } from 'node:events'
import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { META_REGION_ID } from '../coordinator/meta/meta-table'
import { shortNodeName } from '../model/node-number'
import type { NodeId } from '../raft/core/model/node-id'
import { ClusterIdentity } from '../rpc/cluster-identity'
import type { RpcChannels } from '../rpc/rpc-channel'
import { EventLog } from '../tracing/events/event-log'
import type {
  ClusterAddresses,
  ClusterEvent,
  ClusterNodeInfo,
  ClusterNodeState,
  ClusterProgress,
  ClusterStartReport,
  LoggedEvent,
} from './cluster-events'
import { ClusterFaults } from './cluster-faults'
import { ClusterNode } from './cluster-node'
import type { ClusterOptions } from './cluster-options'
import type { ClusterParts } from './cluster-parts'
import type { PortChange } from './cluster-ports'
import { ClusterStart } from './cluster-start'
import { ClusterStores } from './cluster-stores'
import type { ClusterTopology } from './cluster-topology'
import { modulesOf, UserCode } from './engines/user-code'
import type { RawEngineSpec } from './engines/user-engine'
import { nodeConfigs } from './node-configs'
import type { NodeIsolation } from './node/containers/node-handle'
import type { NodeConfig, NodeRole } from './node/node-config'
import type { Watched } from './node/node-events'
import type { NodeStatus } from './node/node-status'
import { TraceListeners } from './trace-listeners'
import type { TraceableNodes, TraceableNodesListener } from './traceable-nodes'
import { openClusterWorkspace, type ClusterWorkspace } from './workspace/cluster-workspace'

const STOP_TIMEOUT_MS = 10_000

/**
 * Runs a cluster on this machine: it starts, stops and pauses the nodes, and injects faults. Clients access the data at
 * {@link addresses}.
 */
export class ClusterHost implements TraceableNodes {
  /** The events of all nodes and the user's faults, in causal order. */
  readonly log: EventLog<LoggedEvent>
  /** The identity that keeps a client's channels within this cluster, from their first call on. */
  readonly identity: ClusterIdentity
  /** The output and the edits of the user's modules. */
  readonly userCode: UserCode
  readonly #clock: Clock
  readonly #workspace: ClusterWorkspace
  readonly #parts: ClusterParts
  readonly #nodes = new Map<NodeId, ClusterNode>()
  /** The removed stores that are still stopping. */
  readonly #leavingNodes = new Set<ClusterNode>()
  readonly #events = new Emitter<ClusterEvent>()
  readonly faults = new ClusterFaults(
    (nodeId) => this.#requireNode(nodeId),
    (event) => {
      this.log.announce(event)
      this.#events.fire(event)
    },
  )
  /** Registers a listener for all cluster events, and returns a function that removes it. */
  readonly subscribe = this.#events.event
  readonly #traceListeners = new TraceListeners(this.#nodes)
  readonly #closeController = new AbortController()
  readonly #closeSteps: Array<() => Promise<void>> = []
  readonly #options: ClusterOptions
  readonly #stores: ClusterStores
  readonly #isolation: NodeIsolation
  #watched: Watched = { regionIds: [], rows: [] }
  #isStarting = false
  /** The reason why restored coordinators elect no leader. After a failed start, no node is left for `doctor` to ask. */
  #startObstacle: SandboxError | undefined
  #channels: RpcChannels | undefined
  #closePromise: Promise<void> | undefined

  private constructor(workspace: ClusterWorkspace, options: ClusterOptions, parts: ClusterParts) {
    // One listener per node is not a leak.
    setMaxListeners(0, this.#closeController.signal)
    this.#clock = options.env.clock
    this.log = new EventLog({
      clock: this.#clock,
      program: {
        key: options.env.random.fork('events').uint32(),
        nodeId: 0,
        incarnation: Math.floor(this.#clock.wallTimeMs()),
      },
      askForMarks: (causes) => {
        for (const node of [...this.#nodes.values(), ...this.#leavingNodes]) void node.trace({ kind: 'mark', causes })
      },
    })
    this.#workspace = workspace
    this.identity = new ClusterIdentity(workspace.ids)
    this.#parts = parts
    this.userCode = new UserCode(parts.moduleFiles)
    this.#options = options
    this.#isolation = options.isolation ?? (typeof workspace.record.engine === 'string' ? 'worker' : 'process')
    this.#reconcileNodes()
    this.#stores = new ClusterStores({
      env: options.env,
      workspace,
      channels: () => this.#openChannels(),
      coordinators: () => this.addresses().coordinators,
      closeSignal: this.#closeController.signal,
      createNodes: () => {
        this.#reconcileNodes()
      },
      findNode: (nodeId) => this.#nodes.get(nodeId),
      dropNode: (node) => this.#dropNode(node),
    })
  }

  /**
   * Locks the workspace folder and chooses ports; starts nothing.
   * @throws SandboxError INVALID_ARGUMENT, WORKSPACE_NOT_USABLE, WORKSPACE_VERSION, WORKSPACE_DAMAGED,
   * WORKSPACE_MISMATCH, DISK_*
   */
  static async open(options: ClusterOptions, parts: ClusterParts): Promise<ClusterHost> {
    const workspace = await openClusterWorkspace(options, parts)
    try {
      return new ClusterHost(workspace, options, parts)
    } catch (thrown) {
      await workspace.close()
      throw thrown
    }
  }

  /** The workspace folder, as a Disk path. */
  get directory(): string {
    return this.#workspace.directory
  }

  /** Whether none of the cluster's nodes has ever started. */
  get isNew(): boolean {
    return this.#workspace.record.startedNodes.length === 0
  }

  get clusterId(): number {
    return this.#workspace.record.clusterId
  }

  get topology(): ClusterTopology {
    return this.#workspace.record.topology
  }

  get engine(): RawEngineSpec {
    return this.#workspace.record.engine
  }

  /** The ports that were taken, each with the port that replaces it. */
  get portChanges(): readonly PortChange[] {
    return this.#workspace.portChanges
  }

  /** Returns all nodes: the coordinators and then the stores, each in id order. */
  nodes(): readonly ClusterNodeInfo[] {
    return [...this.#nodes.values()].map((node) => node.info)
  }

  addresses(): ClusterAddresses {
    const addressesOf = (role: NodeRole) =>
      this.nodes().flatMap((node) => (node.role === role ? [node.serverAddress] : []))
    return { coordinators: addressesOf('coordinator'), stores: addressesOf('store') }
  }

  /**
   * Starts all nodes, and resolves when the coordinators' leader knows every store; regions may still be electing.
   * Nodes that fail to start are listed in the report, as long as the cluster works without them.
   * @throws SandboxError CLUSTER_NOT_READY, NODE_FOLDER_OUTDATED, CANCELLED
   */
  async start(onProgress: (progress: ClusterProgress) => void = () => undefined): Promise<ClusterStartReport> {
    const start = new ClusterStart({
      choices: this.#options,
      clock: this.#clock,
      workspace: this.#workspace,
      nodes: this.#nodes,
      channels: this.#openChannels(),
      closeSignal: this.#closeController.signal,
      stop: () => this.stop(),
      onEvent: (event) => {
        this.#events.fire(event)
        if (event.kind === 'progress') this.log.program.reportNow(event)
        if (event.kind === 'progress') onProgress(event.progress)
      },
    })
    this.#isStarting = true
    this.#startObstacle = undefined
    const report = await start
      .run()
      .catch((thrown: unknown) => {
        throw SandboxError.is(thrown, 'CLUSTER_NOT_READY') ? (this.#startObstacle ?? thrown) : thrown
      })
      .finally(() => (this.#isStarting = false))
    void this.#stores.deregisterRemoved()
    return report
  }

  /**
   * Adds a store with a new id, starts it, and resolves when the coordinators know it. A store that fails to start
   * stays in the cluster, unless it was given its own `engine`.
   * @param engine the store's raw engine, by default that of the cluster
   * @throws SandboxError STORE_LIMIT, CLUSTER_NOT_READY, CANCELLED, and the error of a failed start
   */
  addStore(engine?: RawEngineSpec): Promise<ClusterNodeInfo> {
    return this.#stores.add(engine)
  }

  /**
   * Stops a store and deletes its folder. With `force`, it does so even if regions lose their replicas there.
   * @throws SandboxError STORE_IN_USE with the number of `regions`, STORE_LIMIT, NODE_NOT_FOUND, CANCELLED
   */
  removeStore(storeId: NodeId, { force = false }: { readonly force?: boolean | undefined } = {}): Promise<void> {
    return this.#stores.remove(storeId, force)
  }

  /**
   * Starts a node, unless it is already running.
   * @throws SandboxError NODE_NOT_FOUND, NODE_WRONG_STATE, and the error of a failed start
   */
  async startNode(nodeId: NodeId): Promise<void> {
    await this.#requireStartableNode(nodeId).start()
  }

  /**
   * Stops a node gracefully, after it has handed over its leaderships.
   * @throws SandboxError NODE_NOT_FOUND
   */
  async stopNode(nodeId: NodeId): Promise<void> {
    const node = this.#requireNode(nodeId)
    await node.stop(STOP_TIMEOUT_MS, { handOver: true })
    await node.settled()
  }

  /** Ends a node as a power failure would, even during another operation. @throws SandboxError NODE_NOT_FOUND */
  async killNode(nodeId: NodeId): Promise<void> {
    await this.#requireNode(nodeId).kill()
  }

  /** Stops a node if it runs, and starts it. @throws as {@link startNode} */
  async restartNode(nodeId: NodeId): Promise<void> {
    await this.#requireStartableNode(nodeId).restart(STOP_TIMEOUT_MS)
  }

  /**
   * Pauses a node. Until it is resumed, it neither processes nor sends anything.
   * @throws SandboxError NODE_NOT_FOUND, NODE_NOT_SUPPORTED, NODE_WRONG_STATE, NODE_FAILED
   */
  async pauseNode(nodeId: NodeId): Promise<void> {
    await this.#requireNode(nodeId).pause()
  }

  /**
   * Resumes a paused node.
   * @throws SandboxError NODE_NOT_FOUND, NODE_WRONG_STATE
   */
  async resumeNode(nodeId: NodeId): Promise<void> {
    await this.#requireNode(nodeId).resume()
  }

  /**
   * Asks a running node for its status.
   * @throws SandboxError NODE_NOT_FOUND, NODE_WRONG_STATE, NODE_FAILED
   */
  async nodeStatus(nodeId: NodeId): Promise<NodeStatus> {
    return this.#requireNode(nodeId).status()
  }

  /** Disconnects a node from all others. @throws SandboxError NODE_NOT_FOUND */
  async isolateNode(nodeId: NodeId): Promise<void> {
    this.#requireNode(nodeId)
    // Disconnect all links at once: a starting node responds late, perhaps only after the links were repaired.
    const others = [...this.#nodes.keys()].filter((other) => other !== nodeId)
    await Promise.all(others.map((other) => this.faults.disconnectLink(nodeId, other)))
  }

  /** Whether a node is down or paused, a link is disconnected or delayed, or a disk is slow. */
  get needsRepair(): boolean {
    const isHealthy = ({ state }: ClusterNodeInfo) => state === 'running' || state === 'starting'
    return this.faults.hasAny || !this.nodes().every(isHealthy)
  }

  /**
   * Reconnects all links, ends delays of links and disks, resumes paused nodes, and starts those that are down.
   * @throws the first error, after everything else is repaired
   */
  async repairAll(): Promise<void> {
    const outcomes = await Promise.allSettled([
      this.faults.reconnectAll(),
      ...this.faults.slowDisks.map(({ nodeId }) => this.faults.slowDisk(nodeId, 0)),
      ...this.nodes().map(({ nodeId, state }) => this.#repairNode(nodeId, state)),
    ])
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }

  /** Adds a trace listener to all current and future nodes. The returned function removes it and resumes requests. */
  followTraces(listener: TraceableNodesListener): () => void {
    return this.#traceListeners.add(listener)
  }

  /** Lets the replicas of these regions, and of no others, report each change to the {@link log}, and these rows. */
  watchRegions(regionIds: readonly number[], rows: Watched['rows'] = []): void {
    this.#watched = { regionIds, rows }
    for (const node of this.#nodes.values()) void node.trace({ kind: 'watch', regionIds, rows })
  }

  /** Stops all stores and then the coordinators. The workspace stays locked, and {@link start} may follow. */
  async stop(): Promise<void> {
    const stopAll = (role: NodeRole) =>
      Promise.all(
        [...this.#nodes.values()]
          .filter((node) => node.info.role === role)
          .map((node) => node.stop(STOP_TIMEOUT_MS, { handOver: false })),
      )
    await stopAll('store')
    await stopAll('coordinator')
    // A hung store may share its thread with coordinators.
    await Promise.all([...this.#nodes.values()].map((node) => node.settled()))
  }

  /** Registers a step that {@link close} runs before it stops the nodes. */
  onClose(step: () => Promise<void>): void {
    this.#closeSteps.push(step)
  }

  /** Stops the cluster, unlocks the workspace, and removes an ephemeral one. May be called twice. */
  close(): Promise<void> {
    return (this.#closePromise ??= this.#shutDown())
  }

  async #shutDown(): Promise<void> {
    this.#closeController.abort(new SandboxError('CANCELLED', text('clusterErrors.closed')))
    this.userCode.close()
    try {
      await Promise.all(this.#closeSteps.map((step) => step())).finally(() => this.stop())
    } finally {
      await Promise.all([...this.#nodes.values(), ...this.#leavingNodes].map((node) => node.releasePorts()))
      await this.#channels?.close()
      await this.#workspace.close()
      this.#events.clear()
      this.#traceListeners.close()
    }
  }

  /** Creates the nodes for the configurations of the workspace. Existing nodes use them from their next start on. */
  #reconcileNodes(): void {
    for (const config of nodeConfigs(this.#workspace, this.#options)) {
      const { nodeId } = config
      const existingNode = this.#nodes.get(nodeId)
      if (existingNode === undefined) this.#nodes.set(nodeId, this.#createNode(config, this.#nodes.size))
      else existingNode.reconfigure(config)
    }
  }

  /** Creates a node without starting it. For `nodeIndex`, see {@link ClusterParts.createHandle}. */
  #createNode(config: NodeConfig, nodeIndex: number): ClusterNode {
    const { nodeId } = config
    // The user's code must not crash or block the other nodes of a thread.
    const needsProcess =
      config.addedEngines !== undefined || (config.checksRows === true && typeof config.engine === 'object')
    const isolation = needsProcess && this.#isolation === 'worker' ? 'process' : this.#isolation
    const { waitForDebugger } = this.#options
    const userCode = {
      onLine: (line: string) => this.userCode.print(nodeId, line),
      waitForDebugger: waitForDebugger && ((address: string) => waitForDebugger(nodeId, address)),
    }
    return new ClusterNode({
      clock: this.#clock,
      config,
      isolation,
      createHandle: (listener) => {
        this.userCode.noteStart(config)
        return this.#parts.createHandle(
          isolation,
          nodeIndex,
          modulesOf(config).length === 0 ? listener : { ...listener, userCode },
        )
      },
      generations: this.#workspace.generations,
      ports: this.#parts.reservePorts?.(),
      links: () => this.faults.linkRulesOf(nodeId),
      diskDelayMs: () => this.faults.diskDelayOf(nodeId),
      closeSignal: this.#closeController.signal,
      onChange: (info) => {
        if (info.state === 'stopped' || info.state === 'killed') this.userCode.noteEnd(nodeId)
        this.#traceListeners.onNodeChanged(nodeId)
        this.#events.fire({ kind: 'node', node: info })
      },
      onStoreRequest: async (request) => {
        if (request.kind === 'add') return this.#addRequestedStore(request.engine)
        await this.removeStore(request.storeId, request)
        return undefined
      },
      log: this.log,
      watched: () => this.#watched,
      onPauses: (hasPauses) => this.#traceListeners.setHasPauses(nodeId, hasPauses),
      onWarning: (error) => {
        // Stores can be up before the coordinators. If these never answer, the start itself fails and says so.
        if (this.#isStarting && ['RPC_UNAVAILABLE', 'RPC_DEADLINE_EXCEEDED'].includes(error.code)) return
        if (error.code === 'NODE_FOLDER_OUTDATED' && error.details['regionId'] === META_REGION_ID)
          this.#startObstacle = error
        this.#warn(nodeId, error)
      },
    })
  }

  async #addRequestedStore(engine: RawEngineSpec | undefined): Promise<ClusterNodeInfo> {
    // With remote access, other people have the secrets, which must not let them run code.
    if (typeof engine === 'object' && (this.#options.remoteAccess?.length ?? 0) > 0) {
      throw new SandboxError('NODE_NOT_SUPPORTED', text('clusterErrors.secretsShared'))
    }
    return this.addStore(engine)
  }

  #openChannels(): RpcChannels {
    return (this.#channels ??= this.identity.guard(this.#parts.createChannels()))
  }

  async #dropNode(node: ClusterNode): Promise<void> {
    const { nodeId } = node.info
    // Remove the node first, so that it cannot be started again.
    this.#nodes.delete(nodeId)
    this.#leavingNodes.add(node)
    this.faults.forget(nodeId)
    this.#reconcileNodes()
    this.log.announce({ kind: 'removed', nodeId })
    this.#events.fire({ kind: 'removed', nodeId })
    await node.stop(STOP_TIMEOUT_MS, { handOver: true })
    await node.settled()
    await node.releasePorts()
    this.#leavingNodes.delete(node)
  }

  #warn(nodeId: NodeId, error: SandboxError): void {
    // A removed store may still be ending.
    if (this.#workspace.record.removedStores.includes(nodeId)) return
    this.#events.fire({ kind: 'warning', nodeId, warning: error.serialize() })
  }

  async #repairNode(nodeId: NodeId, state: ClusterNodeState): Promise<void> {
    if (state === 'paused') await this.resumeNode(nodeId)
    else if (state !== 'running' && state !== 'starting') await this.restartNode(nodeId)
  }

  #requireNode(nodeId: NodeId): ClusterNode {
    const node = this.#nodes.get(nodeId)
    if (node !== undefined) return node
    const nodes = [...this.#nodes.keys()].map(shortNodeName).join(', ')
    throw new SandboxError(
      'NODE_NOT_FOUND',
      text('clusterErrors.noNode', { node: text.node(shortNodeName(nodeId)), nodes }),
      {
        details: { nodeId },
      },
    )
  }

  /**
   * Returns the node to start.
   * @throws SandboxError CANCELLED if the cluster is closing; NODE_NOT_FOUND
   */
  #requireStartableNode(nodeId: NodeId): ClusterNode {
    this.#closeController.signal.throwIfAborted()
    return this.#requireNode(nodeId)
  }
}
