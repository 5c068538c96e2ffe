import type { EngineOperation } from '../../raw-engines/operations/operation'
import { reasonOf } from '../operations/engine-error'
import type { EnginePlace } from '../operations/engine-place'
import { EngineSession } from '../operations/engine-session'
import type { Outcome } from '../operations/outcome'

/** The first request must be `open`. */
export type TracedRequest = EngineOperation | { readonly kind: 'open' } | { readonly kind: 'close' }

/** An engine in another process, which runs under strace. It takes one request at a time. */
export interface TracedEngine {
  /** Never rejects. If the process has ended, the outcome is an error. */
  ask(request: TracedRequest): Promise<Outcome>
  /** Limits all files to this size, until the next call. Only executables have this method. */
  limitFiles?(bytes: number | 'unlimited'): Promise<void>
  /** Kills all processes of the engine. Afterwards, its files no longer change, and the trace is complete. */
  kill(): Promise<void>
}

/** Carries out the requests of a {@link TracedEngine}. */
export class TracedSession {
  readonly #place: EnginePlace
  #session: EngineSession | undefined

  constructor(place: EnginePlace) {
    this.#place = place
  }

  /** Never rejects. */
  async ask(request: TracedRequest): Promise<Outcome> {
    try {
      this.#session ??= await EngineSession.start(this.#place)
      if (request.kind === 'close') await this.#session.close()
      else if (request.kind !== 'open') return { answer: await this.#session.run(request) }
      return { answer: undefined }
    } catch (thrown) {
      return { error: reasonOf(thrown) }
    }
  }
}
