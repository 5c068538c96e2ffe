import { formatSourceLine, withUserLine, type SourceLine } from '#base/user-source'
import type { CallEngine } from '#database/raw-engines/module/engine-calls'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { blameEngine } from './engine-error'

/** Follows the calls of a user's engine. An engine is stuck only if it answers none, however many an operation needs. */
export class PendingCalls {
  /** The number of calls that have ended. */
  answerCount = 0
  readonly #calls = new Set<{ readonly method: string }>()
  readonly #lineOfMethod: (method: string) => SourceLine | undefined
  readonly #onChange: (hasAnswered: boolean) => void

  /** @param onChange is called before and after each call */
  constructor(lineOfMethod: (method: string) => SourceLine | undefined, onChange: (hasAnswered: boolean) => void) {
    this.#lineOfMethod = lineOfMethod
    this.#onChange = onChange
  }

  readonly callEngine: CallEngine = async (method, work) => {
    // An engine that was killed never answers its last calls.
    if (method === 'open') this.#calls.clear()
    const call = { method }
    this.#calls.add(call)
    this.#onChange(false)
    try {
      return await work()
    } catch (thrown) {
      throw blameEngine(withUserLine(thrown, method, () => this.#lineOfMethod(method)))
    } finally {
      this.#calls.delete(call)
      this.answerCount += 1
      this.#onChange(true)
    }
  }

  /** Names the oldest call without an answer, behind which the others may wait. */
  describe(): Text | undefined {
    const [{ method } = {}] = this.#calls
    if (method === undefined) return undefined
    const line = this.#lineOfMethod(method)
    return text('engines.pendingCall', { call: line === undefined ? method : `${method} (${formatSourceLine(line)})` })
  }
}
