import type { SandboxError } from '#base/errors/sandbox-error'
import type { NodeConfig } from '../node-config'
import type { NodeCommand, NodeReport } from '../node-events'
import type { NodeExit, NodeStatus } from '../node-status'
import type { NodeListener, StopOptions } from '../runnable-node'
import type { OnStoreRequest } from '../store-request'
import type { LinkRule } from './node-link'

/** The place where a node runs: the caller's thread, a worker thread that nodes may share, or a child process. */
export type NodeIsolation = 'inline' | 'worker' | 'process'
export const nodeIsolations: readonly NodeIsolation[] = ['inline', 'worker', 'process']

/** Follows the process of a node that runs a user's code. A node in a thread ignores it. */
export interface UserCodeListener {
  /** Receives each line of the process's standard output and standard error. */
  readonly onLine: (line: string) => void
  /** Makes the process open a port for a debugger. It gets the `host:port`, and the node starts when it resolves. */
  readonly waitForDebugger: ((address: string) => Promise<void>) | undefined
}

/** Receives the events of a node. Its callbacks must not throw. */
export interface NodeHandleListener {
  readonly userCode?: UserCodeListener | undefined
  /** Reports that the node has exited, and its directory and ports are free. It is called once, unless the start failed. */
  readonly onExit: (exit: NodeExit) => void
  /** Reports that a part of the node has failed for good. The rest stays up for inspection. */
  readonly onFailure: (error: SandboxError) => void
  /** Reports an error that the node can handle itself. */
  readonly onWarning: (error: SandboxError) => void
  /** Handles a client's request to add or remove a store. */
  readonly onStoreRequest: OnStoreRequest
  readonly onReport: (report: NodeReport) => void
  readonly onPortUse?: NodeListener['onPortUse']
}

/** Controls one run of a node, until {@link NodeHandleListener.onExit} is called. */
export interface NodeHandle {
  /**
   * Starts the node, and resolves when it listens on both ports.
   * @throws SandboxError of the node's own start, NODE_FAILED
   */
  start(config: NodeConfig, links: readonly LinkRule[]): Promise<void>
  /** Stops the node gracefully: it completes the calls in flight and flushes. It is safe to call twice. */
  stop(options: StopOptions): Promise<void>
  /** Ends the node as a power failure would. Resolves when it no longer sends anything. */
  kill(): Promise<void>
  /**
   * Pauses the node, so that it neither processes nor sends anything.
   * @throws SandboxError NODE_NOT_SUPPORTED, NODE_FAILED
   */
  pause(): Promise<void>
  /**
   * Resumes a paused node.
   * @throws SandboxError NODE_NOT_SUPPORTED
   */
  resume(): Promise<void>
  /**
   * Sets the fault rule for one direction of a link to a peer.
   * @throws SandboxError NODE_FAILED
   */
  setLink(rule: LinkRule): Promise<void>
  /**
   * Adds a delay to each sync of the node's disk, or removes it with 0.
   * @throws SandboxError NODE_FAILED
   */
  slowDisk(delayMs: number): Promise<void>
  /**
   * Sends a tracing command, and resolves when the node has accepted it.
   * @throws SandboxError NODE_FAILED
   */
  trace(command: NodeCommand): Promise<void>
  /**
   * Asks the node for its status.
   * @throws SandboxError NODE_FAILED
   */
  status(): Promise<NodeStatus>
}
