type Listener<Event> = (event: Event) => void

/**
 * Calls back listeners. The owner keeps the emitter private and publishes its `event`, as in VS Code. Listeners cannot
 * harm the owner: their errors go to `onError`.
 */
export class Emitter<Event> {
  readonly #listeners = new Set<{ readonly call: Listener<Event> }>()
  readonly #onError: (thrown: unknown, event: Event) => void

  /** @param onError default: the listeners of {@link onListenerError} */
  constructor(onError: (thrown: unknown, event: Event) => void = reportListenerError) {
    this.#onError = onError
  }

  get hasListeners(): boolean {
    return this.#listeners.size > 0
  }

  /** Calls the listener back at every event. @returns removes the listener */
  readonly event = (listener: Listener<Event>): (() => void) => {
    const own = { call: listener }
    this.#listeners.add(own)
    return () => {
      this.#listeners.delete(own)
    }
  }

  /** Calls all listeners. */
  fire(event: Event): void {
    for (const listener of [...this.#listeners]) {
      // An earlier listener may have removed this one.
      if (!this.#listeners.has(listener)) continue
      try {
        listener.call(event)
      } catch (thrown) {
        this.#onError(thrown, event)
      }
    }
  }

  /** Removes all listeners. */
  clear(): void {
    this.#listeners.clear()
  }
}

/** An error handler for emitters whose listeners do a part of the owner's work, which must not continue without it. */
export function rethrow(thrown: unknown): never {
  throw thrown
}

// eslint-disable-next-line no-console -- worker threads and commands have no log
const print = (thrown: unknown): void => console.error('A listener has failed:', thrown)
const listenerErrors = new Emitter<unknown>(print)

/** Errors of listeners in this thread, for its log. While nothing listens here, they are printed. */
export const onListenerError = listenerErrors.event

/** Reports the error of a listener, for owners that call their listeners without an emitter. */
export function reportListenerError(thrown: unknown): void {
  if (listenerErrors.hasListeners) listenerErrors.fire(thrown)
  else print(thrown)
}
