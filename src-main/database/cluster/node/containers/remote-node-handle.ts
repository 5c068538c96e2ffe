import type { Clock, Timer } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError } from '#base/errors/sandbox-error'
import { RemoteCalls } from '#base/remote-calls'
import { shortNodeName } from '#database/model/node-number'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import type { NodeConfig } from '../node-config'
import type { NodeCommand } from '../node-events'
import type { NodeExit, NodeStatus } from '../node-status'
import type { StopOptions } from '../runnable-node'
import type { HostCalls, NodeCalls } from './node-calls'
import type { NodeContainer } from './node-container'
import type { NodeHandle, NodeHandleListener } from './node-handle'
import type { LinkRule } from './node-link'

/** The time limit for a node's response. A slower node hangs or is overloaded. */
const RESPONSE_TIMEOUT_MS = 5_000
/** The time that a killed node has to close. It is long: ending a thread during a native write crashes the program. */
const CLOSE_TIMEOUT_MS = 10_000

/** Controls a node in a worker thread or child process, by calling its {@link NodeCalls}. */
export class RemoteNodeHandle implements NodeHandle {
  readonly #clock: Clock
  readonly #container: NodeContainer
  readonly #listener: NodeHandleListener
  readonly #node: RemoteCalls<NodeCalls>
  #name = 'the node'
  /** Whether the node has started. `onExit` is called only for a node that has. */
  #hasStarted = false
  #desiredState: 'running' | 'stopped' | 'killed' = 'running'
  #exitError: NodeExit['error']
  #closeTimer: Timer | undefined
  readonly #whenExited: Promise<void>
  #resolveExited: () => void = () => undefined
  readonly #whenSilent: Promise<void>
  #resolveSilent: () => void = () => undefined

  constructor(clock: Clock, container: NodeContainer, listener: NodeHandleListener) {
    this.#clock = clock
    this.#container = container
    this.#listener = listener
    const calls: HostCalls = {
      onFailure: (error) => listener.onFailure(SandboxError.deserialize(error)),
      onWarning: (error) => listener.onWarning(SandboxError.deserialize(error)),
      onReport: listener.onReport,
      onStoreRequest: listener.onStoreRequest,
      onPortUse: (port, isNeeded) => listener.onPortUse?.(port, isNeeded),
      onSilent: () => this.#resolveSilent(),
      onClosed: (error) => this.#onClosed(error),
    }
    this.#node = new RemoteCalls(calls, (message) => container.post(message))
    this.#whenExited = new Promise((resolve) => {
      this.#resolveExited = resolve
    })
    this.#whenSilent = new Promise((resolve) => {
      this.#resolveSilent = resolve
    })
  }

  async start(config: NodeConfig, links: readonly LinkRule[]): Promise<void> {
    this.#name = shortNodeName(config.name)
    const launching = this.#container.launch({
      onMessage: this.#node.receive,
      onEnd: (reason) => this.#onContainerEnd(reason),
      userCode: this.#listener.userCode,
    })
    if (launching !== undefined) await Promise.race([launching, this.#whenExited])
    try {
      await this.#node.call('start', config, links)
      this.#hasStarted = true
    } catch (thrown) {
      if (this.#exitError !== undefined) throw SandboxError.deserialize(this.#exitError)
      if (!this.#node.isClosed) this.#container.end('closed')
      throw thrown
    }
  }

  async stop(options: StopOptions): Promise<void> {
    if (this.#desiredState === 'running') {
      this.#desiredState = 'stopped'
      this.#node.notify('stop', options)
    }
    await this.#whenExited
  }

  async kill(): Promise<void> {
    if (this.#node.isClosed) return
    this.#desiredState = 'killed'
    if (this.#container.signal === undefined) this.#node.notify('kill')
    else this.#container.signal('SIGKILL')
    this.#closeTimer ??= this.#clock.setTimer(CLOSE_TIMEOUT_MS, () => {
      this.#resolveSilent()
      this.#container.end('hanging')
    })
    await Promise.race([this.#whenSilent, this.#whenExited])
  }

  async pause(): Promise<void> {
    this.#checkPauseSupported()
    if (this.#node.isClosed) throw this.#nodeGoneError()
    if (this.#container.signal !== undefined) return this.#container.signal('SIGSTOP')
    if (await endsWithin(this.#clock, RESPONSE_TIMEOUT_MS, this.#node.call('pause'))) return
    // The node may still handle the call later, and would stay paused unnoticed.
    this.#node.notify('resume')
    throw this.#timeoutError()
  }

  async resume(): Promise<void> {
    this.#checkPauseSupported()
    if (this.#container.signal === undefined) this.#node.notify('resume')
    else this.#container.signal('SIGCONT')
  }

  setLink(rule: LinkRule): Promise<void> {
    return this.#call('setLink', rule)
  }

  slowDisk(delayMs: number): Promise<void> {
    return this.#call('slowDisk', delayMs)
  }

  trace(command: NodeCommand): Promise<void> {
    return this.#call('trace', command)
  }

  status(): Promise<NodeStatus> {
    return this.#call('status')
  }

  #onClosed(error: NodeExit['error']): void {
    this.#exitError = error
    // A clean exit that the host did not ask for was requested over gRPC.
    if (this.#desiredState === 'running' && error === undefined) this.#desiredState = 'stopped'
    this.#container.end('closed')
  }

  #onContainerEnd(reason: TextValue): void {
    this.#closeTimer?.cancel()
    const wasExpected = this.#desiredState !== 'running'
    if (!wasExpected) this.#exitError ??= this.#nodeGoneError(reason).serialize()
    this.#node.close(this.#nodeGoneError(reason))
    this.#resolveExited()
    if (!this.#hasStarted) return
    this.#listener.onExit({
      kind: this.#desiredState === 'running' ? 'failed' : this.#desiredState,
      error: this.#exitError,
    })
  }

  async #call<Name extends keyof NodeCalls>(
    name: Name,
    ...args: Parameters<NodeCalls[Name]>
  ): Promise<Awaited<ReturnType<NodeCalls[Name]>>> {
    if (this.#node.isClosed) throw this.#nodeGoneError()
    const result = this.#node.call(name, ...args)
    if (await endsWithin(this.#clock, RESPONSE_TIMEOUT_MS, result)) return result
    throw this.#timeoutError()
  }

  #checkPauseSupported(): void {
    const { kind, pauseRefusal } = this.#container
    if (pauseRefusal !== undefined)
      throw new SandboxError('NODE_NOT_SUPPORTED', pauseRefusal, { details: { isolation: kind } })
  }

  #timeoutError(): SandboxError {
    return new SandboxError(
      'NODE_FAILED',
      text('clusterErrors.noAnswer', { node: this.#name, time: RESPONSE_TIMEOUT_MS }),
    )
  }

  #nodeGoneError(reason: TextValue = ''): SandboxError {
    const node = this.#name
    const summary =
      this.#desiredState === 'running'
        ? text('clusterErrors.endedUnexpectedly', { node })
        : text('clusterErrors.wasEnded', { node, state: this.#desiredState })
    const explanation = reason === '' ? [] : [text('clusterErrors.endReason', { reason })]
    return new SandboxError('NODE_FAILED', [summary, ...explanation], {
      advice: text('advice.startNode'),
      details: { isolation: this.#container.kind },
    })
  }
}
