import type { Text, TextValue } from '#locales/text'
import type { NodeIsolation, UserCodeListener } from './node-handle'

/** Receives the events of a container. Its callbacks must not throw. */
export interface NodeContainerListener {
  readonly userCode?: UserCodeListener | undefined
  readonly onMessage: (message: object) => void
  /** Reports once that the container has ended, with the reason as part of a sentence. It is empty after a normal exit. */
  readonly onEnd: (reason: TextValue) => void
}

/** The thread or process of a node. */
export interface NodeContainer {
  readonly kind: NodeIsolation
  /** The reason why the node cannot be paused, or undefined if it can. */
  readonly pauseRefusal?: Text | undefined
  /** Starts the thread or process. Failures are reported through `onEnd`. If it returns a promise, the node waits for it. */
  launch(listener: NodeContainerListener): Promise<void> | void
  post(message: object): void
  /** Sends a signal to the node's process. A thread has no signals, so its node is asked to pause or kill itself. */
  signal?(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void
  /** Releases the container. A node that hangs in a shared thread stays there until it closes, or the thread ends. */
  end(node: 'closed' | 'hanging'): void
}
