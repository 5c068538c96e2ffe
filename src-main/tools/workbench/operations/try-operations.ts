import type { Clock } from '#base/env'
import type { OperationResult, OperationList } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { wrongAnswerTitle } from '../common/finding-steps'
import type { Failure } from '../run-events'
import { describeEngineError, engineErrorReason } from './engine-error'
import { withEngineTimeout, type EngineLauncher } from './engine-launcher'
import { EngineSession } from './engine-session'
import { describeDifference, formatAnswers, formatBeginning } from './format-answers'
import { ModelEngine } from './model'
import { poisonAnswer } from './poison'
import { isSameAnswer } from './same-answer'

/**
 * Runs operations on an engine, and returns the first answer that differs from the model's.
 * @param launcher opens an engine that is empty at first
 * @param clock times out the calls of an engine on a simulated disk. Without it, only the host's watchdog does.
 * @param onOperation is called before each operation
 */
export async function tryOperations(
  list: OperationList,
  launcher: EngineLauncher,
  clock: Clock | undefined,
  onOperation: (operation: () => TextValue) => void,
): Promise<Failure | undefined> {
  const model = new ModelEngine()
  const session = await EngineSession.start(launcher, list)
  // There is no time limit on the real disk, which can be slow.
  const withTimeout = <T>(call: Promise<T>) =>
    launcher.kill === undefined || clock === undefined ? call : withEngineTimeout(clock, call, launcher.calls)
  let isStuck = false
  try {
    for (const [index, operation] of list.operations.entries()) {
      const operationText = () => formatOperation(operation)
      onOperation(operationText)
      const expected = model.run(operation)
      const createFailure = (expectedText: string, actual: TextValue): Failure => ({
        title: wrongAnswerTitle(operationText(), actual),
        at: index,
        expected: expectedText || text('engines.noError'),
        actual,
      })
      let actual: OperationResult
      try {
        actual = await withTimeout(session.run(operation))
      } catch (thrown) {
        isStuck = true
        return createFailure(formatBeginning(expected), engineErrorReason(thrown))
      }
      if (!isSameAnswer(expected, actual)) {
        const answerTexts = formatAnswers(expected, actual)
        const details = describeDifference(expected, actual, operation.kind === 'get' ? operation.keys : [])
        return { ...createFailure(answerTexts.expected, answerTexts.actual), details }
      }
      poisonAnswer(actual)
    }
    onOperation(() => text('engines.itsClosing'))
    return await session.close({ flush: false }).then(
      () => undefined,
      (thrown: unknown) => ({ title: describeEngineError(thrown) }),
    )
  } finally {
    onOperation(() => text('engines.itsClosing'))
    if (isStuck && launcher.kill !== undefined) launcher.kill()
    // An error of closing must not replace the result of the operations.
    else await session.close({ flush: false }).catch(() => undefined)
  }
}
