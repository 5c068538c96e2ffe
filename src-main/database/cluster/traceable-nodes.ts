import type { AgentConnection } from '../tracing/agent-messages'
import type { EventLog } from '../tracing/events/event-log'
import type { ClusterNodeInfo, LoggedEvent } from './cluster-events'

/** Receives the trace agents of nodes. {@link TraceController} implements it. */
export interface TraceableNodesListener {
  /** Reports that a node is up, with the connection to its trace agent. */
  attach(link: AgentConnection): void
  /** Reports that a node no longer takes commands. */
  detach(nodeId: number): void
  /** Reports whether any stage is paused on a node. */
  setHasPauses(nodeId: number, hasPauses: boolean): void
}

/** The nodes of a cluster, as a debugger traces them. */
export interface TraceableNodes {
  /** The events of all nodes, in causal order. */
  readonly log: EventLog<LoggedEvent>
  nodes(): ReadonlyArray<Pick<ClusterNodeInfo, 'nodeId' | 'serverAddress'>>
  /** Attaches a listener to all current and future nodes. The returned function detaches it and resumes paused requests. */
  followTraces(listener: TraceableNodesListener): () => void
}
