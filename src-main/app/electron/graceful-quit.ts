export interface GracefulQuitParts {
  /** Asks the user if something would be lost. Must not reject. */
  readonly mayQuit: () => Promise<boolean>
  /** If it rejects, the error is reported and the program ends at once. */
  readonly end: () => Promise<void>
  /** Called when everything is closed. */
  readonly leave: () => void
  readonly exitAtOnce: () => void
  /** Must not reject. */
  readonly report: (error: unknown) => Promise<void>
}

/**
 * The first request to quit closes everything, while the window shows the progress. Another one ends the program at
 * once.
 */
export class GracefulQuit {
  readonly #parts: GracefulQuitParts
  readonly #wanted = new AbortController()
  #state: 'running' | 'ending' | 'ended' = 'running'

  constructor(parts: GracefulQuitParts) {
    this.#parts = parts
  }

  get wanted(): AbortSignal {
    return this.#wanted.signal
  }

  /** Whether the program may exit now. If not, the call counts as a request by the user to quit. */
  mayLeave(): boolean {
    if (this.#state === 'ended') return true
    if (this.#state === 'ending') this.#parts.exitAtOnce()
    else void this.#ask()
    return false
  }

  /** Quits without asking the user. */
  readonly quitAtSignal = (): void => {
    if (this.#state === 'running') void this.#close()
    else if (this.#state === 'ending') this.#parts.exitAtOnce()
  }

  async #ask(): Promise<void> {
    const may = await this.#parts.mayQuit()
    // A signal may have come first.
    if (may && this.#state === 'running') await this.#close()
  }

  async #close(): Promise<void> {
    this.#state = 'ending'
    this.#wanted.abort()
    try {
      await this.#parts.end()
    } catch (thrown) {
      await this.#parts.report(thrown)
      this.#parts.exitAtOnce()
      return
    }
    this.#state = 'ended'
    this.#parts.leave()
  }
}
