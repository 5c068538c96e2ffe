import { reasonOf } from '../operations/engine-error'
import type { EnginePlace } from '../operations/engine-place'
import { EngineSession } from '../operations/engine-session'
import type { Outcome } from '../operations/outcome'
import type { TracedRequest } from './traced-engine'

/** Carries out the requests of a `TracedEngine`. */
export class TracedSession {
  readonly #place: EnginePlace
  #session: EngineSession | undefined

  constructor(place: EnginePlace) {
    this.#place = place
  }

  /** Carries out one request. It never rejects: an error becomes part of the outcome. */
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
