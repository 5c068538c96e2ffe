import type { Clock } from '#base/env'
import type { PauseGate } from '#base/env/time/pause-gate'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { RpcServer } from '../rpc-transport'
import type { ServiceRegistry } from '../service-registry'

/** A call or a stream in progress. */
export interface LocalConnection {
  /** Ends the call or stream with RPC_UNAVAILABLE. */
  terminate(reason: Text): void
}

export interface LocalServerOptions {
  readonly address: string
  readonly registry: ServiceRegistry
  /** The gate that queues requests and responses while the node is paused. */
  readonly gate: PauseGate
  readonly clock: Clock
}

/** A node's server on the in-process network. It tracks its calls and streams, so that closing it can end them. */
export class LocalServer implements RpcServer {
  readonly address: string
  readonly registry: ServiceRegistry
  readonly gate: PauseGate
  /** The number of handlers that have not responded yet. */
  callsInProgress = 0
  readonly #clock: Clock
  readonly #connections = new Set<LocalConnection>()
  readonly #onClosing: () => void
  #isClosing = false
  #onIdle: (() => void) | undefined

  /** Creates a server. It calls `onClosing` when it stops listening, to free the address. */
  constructor({ address, registry, gate, clock }: LocalServerOptions, onClosing: () => void) {
    this.address = address
    this.registry = registry
    this.gate = gate
    this.#clock = clock
    this.#onClosing = onClosing
  }

  addConnection(connection: LocalConnection): void {
    this.#connections.add(connection)
  }

  removeConnection(connection: LocalConnection): void {
    this.#connections.delete(connection)
    if (this.#connections.size === 0) this.#onIdle?.()
  }

  async close({ graceMs = 500 }: { readonly graceMs?: number } = {}): Promise<void> {
    this.#stopListening()
    if (this.#connections.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#clock.setTimer(graceMs, resolve)
        this.#onIdle = () => {
          timer.cancel()
          resolve()
        }
      })
    }
    await this.closeNow()
  }

  closeNow(): Promise<void> {
    this.#stopListening()
    for (const connection of [...this.#connections]) connection.terminate(text('requestErrors.nodeWasClosed'))
    return Promise.resolve()
  }

  #stopListening(): void {
    if (this.#isClosing) return
    this.#isClosing = true
    this.#onClosing()
  }
}
