import { reportListenerError } from '#base/emitter'
import type { NodeId } from '../raft/core/model/node-id'
import type { ClusterNode } from './cluster-node'
import type { TraceableNodesListener } from './traceable-nodes'

/** Attaches tracing listeners to nodes that start, and forwards their signals. */
export class TraceListeners {
  readonly #nodes: ReadonlyMap<NodeId, ClusterNode>
  readonly #listeners = new Set<TraceableNodesListener>()
  readonly #upNodeIds = new Set<NodeId>()

  constructor(nodes: ReadonlyMap<NodeId, ClusterNode>) {
    this.#nodes = nodes
  }

  /** Attaches a listener to all current and future nodes. The returned function detaches it and resumes paused requests. */
  add(listener: TraceableNodesListener): () => void {
    this.#listeners.add(listener)
    for (const nodeId of this.#upNodeIds) this.#attach(listener, nodeId)
    return () => {
      if (!this.#listeners.delete(listener)) return
      for (const nodeId of this.#upNodeIds) void stopTracing(this.#nodes.get(nodeId))
    }
  }

  /** Attaches or detaches the listeners if a node has come up or gone down. Call it on each change of state. */
  onNodeChanged(nodeId: NodeId): void {
    const isUp = this.#nodes.get(nodeId)?.isUp === true
    if (isUp === this.#upNodeIds.has(nodeId)) return
    if (isUp) this.#upNodeIds.add(nodeId)
    else this.#upNodeIds.delete(nodeId)
    this.#notify((listener) => {
      if (isUp) this.#attach(listener, nodeId)
      else listener.detach(nodeId)
    })
  }

  setHasPauses(nodeId: NodeId, hasPauses: boolean): void {
    this.#notify((listener) => listener.setHasPauses(nodeId, hasPauses))
  }

  /** Removes all listeners. It resumes no requests, because the nodes are shutting down. */
  close(): void {
    this.#listeners.clear()
  }

  /** Calls every listener, and reports their errors separately, so that they do not interrupt the node's work. */
  #notify(call: (listener: TraceableNodesListener) => void): void {
    for (const listener of this.#listeners) {
      try {
        call(listener)
      } catch (thrown) {
        reportListenerError(thrown)
      }
    }
  }

  #attach(listener: TraceableNodesListener, nodeId: NodeId): void {
    const node = this.#nodes.get(nodeId)
    if (node === undefined) return
    listener.attach({ nodeId, name: node.info.name, send: (command) => node.trace(command) })
  }
}

async function stopTracing(node: ClusterNode | undefined): Promise<void> {
  const rule = { oneIn: 0, regionId: undefined, keys: undefined, operation: undefined }
  await node?.trace({ kind: 'configure', breakpoints: [], rule, mode: 'all-stop', stops: [], stopsAll: false })
  await node?.trace({ kind: 'release-all' })
  await node?.trace({ kind: 'freeze', isFrozen: false })
}
