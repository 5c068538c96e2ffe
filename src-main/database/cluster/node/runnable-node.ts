import type { SandboxError } from '#base/errors/sandbox-error'
import type { LinkRule } from './containers/node-link'
import type { NodeConfig } from './node-config'
import type { NodeCommand, NodeReport } from './node-events'
import type { NodeStatus } from './node-status'
import type { OnStoreRequest } from './store-request'

/** Receives the events of a running node. Its callbacks must not throw. */
export interface NodeListener {
  readonly onFailure: (error: SandboxError) => void
  readonly onWarning: (error: SandboxError) => void
  /** Reports a shutdown request over gRPC. The owner must then stop the node. */
  readonly onShutdown: () => void
  readonly onStoreRequest: OnStoreRequest
  readonly onReport: (report: NodeReport) => void
  /** Reports that the node is about to listen on a port, or has stopped. It resolves when the host has given way. */
  readonly onPortUse?: ((port: number, isNeeded: boolean) => Promise<void>) | undefined
}

/** Whether a node with this failure asks its owner to start it again, with the failure as `NodeConfig.damage`. */
export const needsRestart = ({ details }: SandboxError): boolean => details['needsRestart'] === true

/** Returns the modules of the added Engines whose endless loop is the reason for a restart, or none for any other reason. */
export const blockingModulesOf = ({ details }: Pick<SandboxError, 'details'>): readonly unknown[] =>
  [details['blockingModules'] ?? []].flat()

export interface StopOptions {
  /** Whether to transfer leaderships to other stores first. */
  readonly handOver: boolean
}

/** One run of a node. */
export interface RunnableNode {
  /** Starts the node. If that fails, it closes everything that it has opened. */
  start(): Promise<void>
  /** Stops the node gracefully, and rejects if data could not be flushed. It is safe to call twice. */
  stop(options: StopOptions): Promise<void>
  /** Kills the node, which sends nothing more once the call returns. It never rejects. */
  kill(): Promise<void>
  /** Pauses the node's messages and timers. It is safe to call twice. */
  pause(): void
  /** Resumes a paused node. It is safe to call twice. */
  resume(): void
  setLink(rule: LinkRule): void
  /**
   * Delays each sync of the Raft log, snapshots and the memory engine. RocksDB and LevelDB are unaffected, because they
   * write their own files.
   */
  slowDisk(delayMs: number): void
  trace(command: NodeCommand): void
  status(): Promise<NodeStatus>
  /** Returns whether the node can continue after an uncaught error, because it has failed only an added Engine. */
  absorbUncaught?(thrown: unknown): boolean
}

/** Returns a plain object that forwards all calls to the node, so that a wrapper can override some of them. */
export const forwardTo = (node: RunnableNode): RunnableNode => ({
  start: () => node.start(),
  stop: (options) => node.stop(options),
  kill: () => node.kill(),
  pause: () => node.pause(),
  resume: () => node.resume(),
  setLink: (rule) => node.setLink(rule),
  slowDisk: (delayMs) => node.slowDisk(delayMs),
  trace: (command) => node.trace(command),
  status: () => node.status(),
  absorbUncaught: (thrown) => node.absorbUncaught?.(thrown) ?? false,
})

export type CreateNode = (config: NodeConfig, links: readonly LinkRule[], listener: NodeListener) => RunnableNode
