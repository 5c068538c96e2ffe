import { noBytes } from '#base/bytes/bytes'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { CallContext } from '../call'
import { NO_CLUSTER } from '../cluster-identity'
import type { DirectedLink } from '../directed-link'
import { callCancelled, deadlineExceeded, messageTooLarge, nodeUnavailable } from '../errors/call-errors'
import { callRefused } from '../errors/grpc-status'
import type { ClusterTags } from '../rpc-channel'
import type { UnaryMethod } from '../unary-method'
import type { LocalMessage } from './local-message'
import type { LocalServer } from './local-server'

export interface LocalCallOptions {
  readonly clock: Clock
  readonly caller: string
  readonly address: string
  /** The full name of the method, such as `dingodb.pb.store.StoreService/KvGet`. */
  readonly method: string
  readonly request: Uint8Array
  /** The timeout of the call, or Infinity for none. */
  readonly timeoutMs: number
  readonly cluster: ClusterTags | undefined
  readonly traceId: string | undefined
  readonly causes: readonly number[] | undefined
  readonly expiresAtMs: number | undefined
  readonly leaderWaitMs?: number | undefined
  readonly signal: AbortSignal | undefined
  readonly maxMessageBytes: number
  readonly requestLink: DirectedLink
  readonly responseLink: DirectedLink
  /** Reports a message to the network, and returns its latency in ms. */
  send(message: LocalMessage): number
  /** Returns the server that currently listens on the address, if any. */
  findServer(): LocalServer | undefined
  /** Called when the handler fails while its node is running. */
  onHandlerError(error: SandboxError): void
  /** Called once when the call ends, with its error or its encoded response. */
  onSettled(error: SandboxError | undefined, response: Uint8Array | undefined): void
}

/**
 * An in-process call with simulated delays. As over TCP, a sent message arrives even if its sender is gone: a request
 * whose caller no longer waits is still handled.
 */
export class LocalCall implements CallContext {
  responseCauses: readonly number[] | undefined
  responseClusterTag: string | undefined
  readonly #options: LocalCallOptions
  readonly #method: string
  /** The timers for the deadline and for the arrival of the response. */
  readonly #timers: Timer[] = []
  readonly #cancel = (): void => {
    this.#settle(callCancelled(this.#options.address, this.#method))
  }
  readonly #deadlineMs: number
  #remainingMs: number
  #server: LocalServer | undefined
  #handlerAbortController: AbortController | undefined
  /** Whether the caller has received the outcome. */
  #isSettled = false
  /** Whether the handler was aborted, because the caller no longer waits or the server has closed. */
  #isAborted = false

  constructor(options: LocalCallOptions) {
    this.#options = options
    this.#method = options.method
    this.#deadlineMs = options.clock.monotonicMs() + options.timeoutMs
    this.#remainingMs = options.timeoutMs
  }

  get remainingMs(): number | undefined {
    return this.#remainingMs === Infinity ? undefined : this.#remainingMs
  }

  get traceId(): string | undefined {
    return this.#options.traceId
  }

  get peer(): string {
    return this.#options.caller
  }

  get clusterTag(): string | undefined {
    return this.#options.cluster?.sent
  }

  get causes(): readonly number[] | undefined {
    return this.#options.causes
  }

  get leaderWaitMs(): number | undefined {
    return this.#options.leaderWaitMs
  }

  get expiresAtMs(): number | undefined {
    return this.#options.expiresAtMs
  }

  get aborted(): boolean {
    return this.#isAborted
  }

  get signal(): AbortSignal {
    this.#handlerAbortController ??= new AbortController()
    if (this.#isAborted) this.#handlerAbortController.abort()
    return this.#handlerAbortController.signal
  }

  failed(error: SandboxError): void {
    // Handlers of a closed node may fail in any way.
    if (this.#options.findServer() === this.#server) this.#options.onHandlerError(error)
  }

  start(): void {
    const { clock, signal, timeoutMs, caller, address, request } = this.#options
    if (signal?.aborted === true) {
      this.#cancel()
      return
    }
    signal?.addEventListener('abort', this.#cancel, { once: true })
    if (timeoutMs !== Infinity) {
      this.#timers.push(
        clock.setTimer(timeoutMs, () => {
          this.#settle(deadlineExceeded(address, this.#method, timeoutMs))
        }),
      )
    }
    const message = { from: caller, to: address, method: this.#method, bytes: request, call: this }
    this.#transmit(message, this.#options.requestLink, false, () => {
      this.#receiveRequest()
    })
  }

  /** Fails the call with RPC_UNAVAILABLE, because its channels or the node were closed. */
  terminate(reason: Text): void {
    this.#settle(nodeUnavailable(this.#options.address, this.#method, true, reason))
    this.#abortHandler()
  }

  #receiveRequest(): void {
    const { request, maxMessageBytes } = this.#options
    const path = `/${this.#method}`
    const server = this.#options.findServer()
    if (server === undefined) {
      this.#settle(nodeUnavailable(this.#options.address, this.#method, false, text('requestErrors.noNode')))
      return
    }
    this.#server = server
    this.#remainingMs = Math.max(0, this.#deadlineMs - this.#options.clock.monotonicMs())
    server.addConnection(this)
    const method = server.registry.findUnary(path)
    if (request.length > maxMessageBytes) {
      this.#respond(messageTooLarge('request', this.#method, request.length, maxMessageBytes), undefined)
    } else if (method === undefined) {
      this.#respond(
        callRefused('UNIMPLEMENTED', text('nodeErrors.noMethod', { path }), { method: this.#method }),
        undefined,
      )
    } else {
      server.gate.runOrQueue(() => {
        if (!this.#isAborted) this.#runHandler(method, server)
      })
    }
  }

  #runHandler(method: UnaryMethod, server: LocalServer): void {
    const finishHandler = (error: SandboxError | undefined, response: Uint8Array | undefined): void => {
      server.callsInProgress -= 1
      server.gate.runOrQueue(() => {
        this.#respond(error, response)
      })
    }
    server.callsInProgress += 1
    method.handle(this.#options.request, this, this.#options.clock).then(
      (response) => {
        finishHandler(undefined, response)
      },
      (thrown: unknown) => {
        finishHandler(SandboxError.from(thrown), undefined)
      },
    )
  }

  #respond(error: SandboxError | undefined, response: Uint8Array | undefined): void {
    // From here on, closing the server no longer affects the call.
    this.#server?.removeConnection(this)
    if (this.#isSettled) return
    const { maxMessageBytes, caller, address, cluster } = this.#options
    const isTooLarge = response !== undefined && response.length > maxMessageBytes
    const finalError = isTooLarge ? messageTooLarge('response', this.#method, response.length, maxMessageBytes) : error
    const finalResponse = finalError === undefined ? response : undefined
    const bytes = finalResponse ?? noBytes
    const message = { from: address, to: caller, method: this.#method, bytes, isResponse: true, call: this }
    const arrivalTimer = this.#transmit(message, this.#options.responseLink, true, () => {
      if (cluster !== undefined) cluster.answered = this.responseClusterTag ?? (finalResponse && NO_CLUSTER)
      this.#settle(finalError, finalResponse)
    })
    this.#timers.push(arrivalTimer)
  }

  /** Delivers a message after the link's delay, or fails the call if the link is disconnected before then. */
  #transmit(message: LocalMessage, link: DirectedLink, hasReachedServer: boolean, onArrival: () => void): Timer {
    const { clock, address } = this.#options
    const { cuts } = link
    const wasCutAtSend = link.isCut
    return clock.setTimer(link.delayMs + this.#options.send(message), () => {
      if (wasCutAtSend || link.cuts !== cuts) {
        this.#settle(nodeUnavailable(address, this.#method, hasReachedServer, text('requestErrors.linkDisconnected')))
      } else {
        onArrival()
      }
    })
  }

  #settle(error: SandboxError | undefined, response?: Uint8Array): void {
    if (this.#isSettled) return
    this.#isSettled = true
    for (const timer of this.#timers) timer.cancel()
    this.#options.signal?.removeEventListener('abort', this.#cancel)
    this.#abortHandler()
    this.#options.onSettled(error, response)
  }

  #abortHandler(): void {
    if (this.#server === undefined) return
    this.#isAborted = true
    this.#server.removeConnection(this)
    this.#handlerAbortController?.abort()
  }
}
