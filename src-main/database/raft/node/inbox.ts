import type { Message } from '../core/model/message'

/** A queue of responses from a node's background work, which the loop takes in its next round. */
export class Inbox {
  readonly #runLoop: () => void
  #messages: Message[] = []
  #runsSoon = false
  #isClosed = false

  /** @param runLoop never called from within a method of the inbox */
  constructor(runLoop: () => void) {
    this.#runLoop = runLoop
  }

  get isEmpty(): boolean {
    return this.#messages.length === 0
  }

  /** Whether the node has stopped or failed. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  put(messages: readonly Message[]): void {
    if (this.#isClosed) return
    for (const message of messages) this.#messages.push(message)
    this.runSoon()
  }

  /** Removes and returns all messages, oldest first. */
  take(): readonly Message[] {
    const messages = this.#messages
    this.#messages = []
    return messages
  }

  /** Runs the loop in a microtask. */
  runSoon(): void {
    if (this.#runsSoon) return
    this.#runsSoon = true
    queueMicrotask(() => {
      this.#runsSoon = false
      this.#runLoop()
    })
  }

  close(): void {
    this.#isClosed = true
  }
}
