import { engineErrorReason } from '../operations/engine-error'
import type { EngineLauncher } from '../operations/engine-launcher'
import { EngineSession } from '../operations/engine-session'
import type { Outcome } from '../operations/outcome'
import type { TracedRequest } from './traced-engine'

/** Carries out the requests of a `TracedEngine`. */
export class TracedSession {
  readonly #launcher: EngineLauncher
  #session: EngineSession | undefined

  constructor(launcher: EngineLauncher) {
    this.#launcher = launcher
  }

  /** Carries out one request. It never rejects: an error becomes part of the outcome. */
  async execute(request: TracedRequest): Promise<Outcome> {
    try {
      this.#session ??= await EngineSession.start(this.#launcher)
      if (request.kind === 'close') await this.#session.close()
      else if (request.kind === 'sync') await this.#session.engine.sync()
      else if (request.kind !== 'open') return { answer: await this.#session.run(request) }
      return { answer: undefined }
    } catch (thrown) {
      return { error: engineErrorReason(thrown) }
    }
  }
}
