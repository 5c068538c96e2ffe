import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { NodeConfig } from '../node-config'
import type { NodeCommand } from '../node-events'
import type { NodeExit, NodeStatus } from '../node-status'
import type { CreateNode, RunnableNode, StopOptions } from '../runnable-node'
import type { NodeHandle, NodeHandleListener } from './node-handle'
import type { LinkRule } from './node-link'

/** Runs a node in the thread of its caller, for tests. */
export class InlineNodeHandle implements NodeHandle {
  readonly #createNode: CreateNode
  readonly #listener: NodeHandleListener
  #node: RunnableNode | undefined
  #hasStarted = false
  #exitPromise: Promise<void> | undefined
  #isKilled = false
  /** The commands to handle when the node is resumed; undefined while it is not paused. */
  #pendingCommands: NodeCommand[] | undefined

  constructor(createNode: CreateNode, listener: NodeHandleListener) {
    this.#createNode = createNode
    this.#listener = listener
  }

  async start(config: NodeConfig, links: readonly LinkRule[]): Promise<void> {
    const { onFailure, onWarning, onStoreRequest, onReport, onPortUse } = this.#listener
    const onShutdown = () => {
      void this.stop({ handOver: true })
    }
    const listener = { onFailure, onWarning, onShutdown, onStoreRequest, onReport, onPortUse }
    this.#node = this.#createNode(config, links, listener)
    await this.#node.start()
    this.#hasStarted = true
  }

  stop(options: StopOptions): Promise<void> {
    return (this.#exitPromise ??= this.#reportExit('stopped', this.#node?.stop(options)))
  }

  kill(): Promise<void> {
    if (this.#isKilled) return Promise.resolve()
    this.#isKilled = true
    const closePromise = this.#node?.kill()
    // If a stop is in progress, the kill cuts it short, and that stop reports the exit.
    this.#exitPromise ??= this.#reportExit('killed', closePromise)
    return Promise.resolve()
  }

  async pause(): Promise<void> {
    this.#requireRunningNode().pause()
    this.#pendingCommands ??= []
  }

  async resume(): Promise<void> {
    const node = this.#requireRunningNode()
    const pendingCommands = this.#pendingCommands ?? []
    this.#pendingCommands = undefined
    for (const command of pendingCommands) node.trace(command)
    node.resume()
  }

  async setLink(rule: LinkRule): Promise<void> {
    this.#requireRunningNode().setLink(rule)
  }

  async slowDisk(delayMs: number): Promise<void> {
    this.#requireRunningNode().slowDisk(delayMs)
  }

  async trace(command: NodeCommand): Promise<void> {
    const node = this.#requireRunningNode()
    if (this.#pendingCommands === undefined) node.trace(command)
    else this.#pendingCommands.push(command)
  }

  async status(): Promise<NodeStatus> {
    return this.#requireRunningNode().status()
  }

  async #reportExit(kind: NodeExit['kind'], closePromise: Promise<void> | undefined): Promise<void> {
    let error: NodeExit['error']
    try {
      await closePromise
    } catch (thrown) {
      error = SandboxError.from(thrown).serialize()
    }
    if (this.#hasStarted) this.#listener.onExit({ kind, error })
  }

  #requireRunningNode(): RunnableNode {
    if (this.#node !== undefined && this.#exitPromise === undefined) return this.#node
    throw new SandboxError('NODE_FAILED', text('clusterErrors.notRunning'), { advice: text('advice.startNode') })
  }
}
