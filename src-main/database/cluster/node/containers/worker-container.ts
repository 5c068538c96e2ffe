import type { NodeContainerListener, NodeContainer } from './node-container'
import type { NodeInThread, NodeThread } from './node-thread'

/** Runs a node in a worker thread, which it may share with other nodes. */
export class WorkerContainer implements NodeContainer {
  readonly kind = 'worker'
  readonly #thread: NodeThread
  #node: NodeInThread | undefined

  constructor(thread: NodeThread) {
    this.#thread = thread
  }

  launch(listener: NodeContainerListener): void {
    this.#node = this.#thread.addNode(listener)
  }

  post(message: object): void {
    this.#node?.post(message)
  }

  end(node: 'closed' | 'hanging'): void {
    this.#node?.leave(node)
  }
}
