import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { NodeConfig } from '../node-config'
import type { NodeCommand } from '../node-events'
import type { NodeStatus } from '../node-status'
import type { NodeListener, StopOptions } from '../runnable-node'
import type { LinkRule } from './node-link'

/** The functions that the host can call on a node in another thread or process. */
export interface NodeCalls {
  /** Starts the node. If that fails, the node has closed everything. */
  start(config: NodeConfig, links: readonly LinkRule[]): Promise<void>
  stop(options: StopOptions): void
  kill(): void
  /** Pauses the node. Other calls, except `kill`, then wait for `resume`. */
  pause(): Promise<void>
  resume(): void
  setLink(rule: LinkRule): Promise<void>
  slowDisk(delayMs: number): Promise<void>
  trace(command: NodeCommand): Promise<void>
  status(): Promise<NodeStatus>
}

/** The functions that such a node can call on its host. */
export interface HostCalls extends Pick<NodeListener, 'onReport' | 'onStoreRequest'> {
  onFailure(error: SerializedSandboxError): void
  onWarning(error: SerializedSandboxError): void
  onPortUse(port: number, isNeeded: boolean): Promise<void> | undefined
  /** Reports that a killed node no longer sends anything. */
  onSilent(): void
  /** Reports that the node has closed everything, so that its container may be ended. */
  onClosed(error: SerializedSandboxError | undefined): void
}
