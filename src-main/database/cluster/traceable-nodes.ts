import type { AgentConnection, AgentReport } from '../tracing/agent-messages'
import type { ClusterNodeInfo } from './cluster-events'

/** Implemented by {@link TraceController}. */
export interface TraceableNodesListener {
  attach(link: AgentConnection): void
  /** Everything that the node had paused is gone, too. */
  detach(nodeId: number): void
  report(nodeId: number, report: AgentReport): void
}

export interface TraceableNodes {
  nodes(): ReadonlyArray<Pick<ClusterNodeInfo, 'nodeId' | 'serverAddress'>>
  /** Attaches all current and future nodes. @returns detaches them and resumes paused requests */
  followTraces(listener: TraceableNodesListener): () => void
}
