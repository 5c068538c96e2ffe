import { PauseGate } from '#base/env/time/pause-gate'
import { SandboxError } from '#base/errors/sandbox-error'
import { RemoteCalls, type PostMessage } from '#base/remote-calls'
import { text } from '#locales/database/text'
import type { NodeConfig } from '../node-config'
import type { CreateNode, RunnableNode, StopOptions } from '../runnable-node'
import type { HostCalls, NodeCalls } from './node-calls'
import type { LinkRule } from './node-link'

/** Leaves a call to an ending node unanswered. The host rejects it with the reason when the node has ended. */
const noReply = () => new Promise<never>(() => undefined)

/** Runs a node in its thread or process, and serves the calls of the host's {@link RemoteNodeHandle}. */
export class NodeMessageHandler {
  readonly #createNode: CreateNode
  readonly #host: RemoteCalls<HostCalls>
  readonly #gate = new PauseGate()
  readonly #traceGate = new PauseGate()
  #node: RunnableNode | undefined
  #isEnding = false

  constructor(createNode: CreateNode, post: PostMessage) {
    this.#createNode = createNode
    const calls: NodeCalls = {
      start: (config, links) => this.#start(config, links),
      stop: (options) => this.#gate.runOrQueue(() => void this.stop(options)),
      kill: () => this.#kill(undefined),
      pause: () => this.#pause(),
      resume: () => this.#resume(),
      setLink: (rule) => this.#whenOpen(this.#gate, (node) => node.setLink(rule)),
      slowDisk: (delayMs) => this.#whenOpen(this.#gate, (node) => node.slowDisk(delayMs)),
      trace: (command) => this.#whenOpen(this.#traceGate, (node) => node.trace(command)),
      status: () => this.#whenOpen(this.#gate, (node) => node.status()),
    }
    this.#host = new RemoteCalls(calls, post)
  }

  /** Handles a message from the host. */
  readonly receive: PostMessage = (message) => this.#host.receive(message)

  /** Kills the node after an uncaught error, because its state cannot be trusted, unless an added Engine is to blame. */
  crash(thrown: unknown): void {
    if (this.#node?.absorbUncaught?.(thrown) === true) return
    this.#kill(SandboxError.from(thrown))
  }

  /** Stops the node gracefully, and reports the outcome to the host. */
  async stop(options: StopOptions): Promise<void> {
    if (this.#isEnding) return
    this.#isEnding = true
    try {
      await this.#node?.stop(options)
      this.#host.notify('onClosed', undefined)
    } catch (thrown) {
      this.#host.notify('onClosed', SandboxError.from(thrown).serialize())
    }
  }

  #start(config: NodeConfig, links: readonly LinkRule[]): Promise<void> {
    // The thread has already crashed.
    if (this.#isEnding) return noReply()
    this.#node = this.#createNode(config, links, {
      onFailure: (error) => this.#host.notify('onFailure', error.serialize()),
      onWarning: (error) => this.#host.notify('onWarning', error.serialize()),
      onShutdown: () => void this.stop({ handOver: true }),
      onStoreRequest: (request) => this.#host.call('onStoreRequest', request).finally(() => this.#gate.whenOpen()),
      onPortUse: (port, isNeeded) => this.#host.call('onPortUse', port, isNeeded),
      onReport: (report) => this.#host.notify('onReport', report),
    })
    return this.#node.start().finally(() => (this.#isEnding ? noReply() : undefined))
  }

  async #pause(): Promise<void> {
    if (this.#isEnding) return noReply()
    this.#gate.close()
    this.#traceGate.close()
    this.#node?.pause()
  }

  #resume(): void {
    // Tracing commands may freeze the clock, so handle them before the node continues.
    this.#traceGate.open()
    this.#node?.resume()
    this.#gate.open()
  }

  #kill(reason: SandboxError | undefined): void {
    this.#isEnding = true
    const closePromise = this.#node?.kill() ?? Promise.resolve()
    this.#host.notify('onSilent')
    void closePromise.then(() => this.#host.notify('onClosed', reason?.serialize()))
  }

  /** Runs `work` now, or within the call that opens the gate. */
  #whenOpen<Result>(gate: PauseGate, work: (node: RunnableNode) => Result | Promise<Result>): Promise<Result> {
    const run = async () => {
      if (this.#node !== undefined) return work(this.#node)
      throw new SandboxError('NODE_FAILED', text('clusterErrors.notRunning'), { advice: text('advice.startNode') })
    }
    return new Promise((resolve) => gate.runOrQueue(() => resolve(run())))
  }
}
