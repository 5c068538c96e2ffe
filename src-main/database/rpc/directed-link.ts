import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

/** The faults that are injected into one direction of a link. */
export interface LinkFaults {
  /** Whether the link is disconnected, which drops all messages, including those in flight. */
  readonly isCut: boolean
  /** The delay that is added to each message. */
  readonly delayMs: number
}

/** One direction of a link between two nodes, which can be disconnected or delayed. Changes take effect at once. */
export class DirectedLink implements LinkFaults {
  #isCut = false
  #delayMs = 0
  #disconnectCount = 0
  readonly #disconnects = new Emitter<void>()
  /** Subscribes to disconnections, and returns a function that unsubscribes. The listener is called synchronously. */
  readonly watch = this.#disconnects.event

  get isCut(): boolean {
    return this.#isCut
  }

  get delayMs(): number {
    return this.#delayMs
  }

  /** The number of disconnections so far. Messages sent before the last one are dropped. */
  get cuts(): number {
    return this.#disconnectCount
  }

  /**
   * Changes the given faults, and keeps the others.
   * @throws SandboxError INVALID_ARGUMENT for a negative or infinite delay
   */
  change(faults: Partial<LinkFaults>): void {
    const delayMs = faults.delayMs ?? this.#delayMs
    if (!(delayMs >= 0 && delayMs < Infinity)) {
      throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.linkDelay', { delayMs }))
    }
    const wasCut = this.#isCut
    this.#isCut = faults.isCut ?? wasCut
    this.#delayMs = delayMs
    if (!this.#isCut || wasCut) return
    this.#disconnectCount += 1
    this.#disconnects.fire()
  }
}
