// The linearizability check for a user's own calls. It runs in the user's thread, because the model is a function there.

import { SandboxError } from '#base/errors/sandbox-error'
import { HistoryRecorder } from '#tools/simulation/linearizability/history-recorder'
import { describeViolation } from './history-chart'
import { HistorySearch, searchGaveUp, type Call } from './history-search'
import type { History, Model } from './history-types'
import { showValue } from './history-values'

const DEFAULT_MEMORY_BYTES = 256 * 1024 * 1024

const invalid = (message: string) => new SandboxError('INVALID_ARGUMENT', message)

/**
 * Creates an empty history, which records the calls of a test and checks them against a model. It reads no clock.
 * @throws SandboxError INVALID_ARGUMENT if `model` is not a model
 */
export function createHistory<State, Input>(model: Model<State, Input>): History<Input> {
  if (typeof (model as Partial<Model> | undefined)?.execute !== 'function' || !('initialState' in model))
    throw invalid('createHistory() takes a model with initialState and execute(), such as models.keyValue.')
  const recorder = new HistoryRecorder<Call, string>()
  /** The first wrong use of `record`. `check` throws it again, because a test with faults catches the errors of its calls. */
  let mistake: SandboxError | undefined
  const remembering = <Value>(read: () => Value): Value => {
    try {
      return read()
    } catch (thrown) {
      mistake ??= SandboxError.from(thrown, 'INVALID_ARGUMENT')
      throw thrown
    }
  }
  return {
    async record(input, work, options) {
      const call: Call = remembering(() => {
        // A promise has begun before it is recorded.
        if (typeof work !== 'function')
          throw invalid('record() takes an input and a function, such as () => table.get(key).')
        expectOnly(options, 'record', 'hadNoEffect', (value) => typeof value === 'function', 'a function')
        return { input, label: labelOf(input) }
      })
      const operation = recorder.call('', call)
      try {
        const result = (call.result = await work())
        recorder.return(
          operation,
          remembering(() => showValue(result)),
        )
        return result
      } catch (thrown) {
        // No code proves this by itself: `work` may have written before the request that has failed.
        if (options?.hadNoEffect?.(thrown) === true) recorder.discard(operation)
        throw thrown
      }
    },
    check(options) {
      expectOnly(options, 'check', 'memoryBytes', (value) => typeof value === 'number' && value > 0, 'a number above 0')
      if (mistake !== undefined) throw mistake
      const operations = recorder.history()
      const counts = {
        calls: operations.length,
        unknown: operations.filter(({ outcome }) => outcome === 'unknown').length,
      }
      if (counts.calls === counts.unknown) {
        const message = 'Nothing was checked, because no recorded call has a result. Await record() before check().'
        throw new SandboxError('HISTORY_NOT_CHECKED', message, { details: counts })
      }
      const search = new HistorySearch(model as Model, options?.memoryBytes ?? DEFAULT_MEMORY_BYTES)
      const { verdict, partitions } = search.check(operations)
      if (verdict === 'linearizable') return counts
      const failed = partitions.find((partition) => partition.verdict === verdict)
      if (failed?.verdict !== 'not-linearizable') throw searchGaveUp()
      const { message, details } = describeViolation(search.shrink(failed))
      throw new SandboxError('HISTORY_NOT_LINEARIZABLE', message, { details })
    },
  }
}

/** Shows `{ kind: 'put', key: 'a', value: '1' }` as `put("a", "1")`, and other inputs as they are. */
function labelOf(input: unknown): string {
  const text = showValue(input)
  const { kind, ...fields } = { ...(input as { readonly kind?: unknown }) }
  return typeof kind === 'string' ? `${kind}(${Object.values(fields).map(showValue).join(', ')})` : text
}

/** Checks options that have one field. `readOptions` would add its schemas to the entry of the package. */
function expectOnly(
  options: unknown,
  method: string,
  name: string,
  isValid: (value: unknown) => boolean,
  type: string,
) {
  const isWrong = ([each, value]: [string, unknown]) => each !== name || (value !== undefined && !isValid(value))
  if (options === undefined || (typeof options === 'object' && !Object.entries({ ...options }).some(isWrong))) return
  throw invalid(`The options of ${method}() are { ${name} }, which is ${type}.`)
}
