import type { OperationResult, EngineOperation } from '#database/raw-engines/operations/operation'
import { formatOperationResult } from '#database/raw-engines/operations/operation-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { describeEngineError } from './engine-error'
import { formatAnswers, formatBeginning } from './format-answers'
import { isSameAnswer } from './same-answer'

/** An engine, or the model of a correct one. */
interface OperationRunner {
  run(operation: EngineOperation): OperationResult | Promise<OperationResult>
}

/** The result of an operation: its answer, or the text of its error. */
export type Outcome = { readonly answer: OperationResult } | { readonly error: TextValue }

/** Runs an operation, and returns an error as an outcome instead of throwing it. */
export async function outcomeOf(runner: OperationRunner, operation: EngineOperation): Promise<Outcome> {
  try {
    return { answer: await runner.run(operation) }
  } catch (thrown) {
    return { error: describeEngineError(thrown) }
  }
}

/** Whether two outcomes have equal answers or are both errors. The texts of the errors may differ. */
export const isSameOutcome = (left: Outcome, right: Outcome): boolean =>
  'error' in left || 'error' in right ? 'error' in left && 'error' in right : isSameAnswer(left.answer, right.answer)

/** Formats both outcomes. Long answers are cut to the part where they differ. */
export function formatOutcomes(expected: Outcome, actual: Outcome): readonly [expected: TextValue, actual: TextValue] {
  if ('error' in expected || 'error' in actual) return [formatBeginningOf(expected), formatBeginningOf(actual)]
  const formattedAnswers = formatAnswers(expected.answer, actual.answer)
  const noError = text('engines.noError')
  return [formattedAnswers.expected || noError, formattedAnswers.actual || noError]
}

const formatBeginningOf = (outcome: Outcome): TextValue =>
  'error' in outcome ? outcome.error : formatBeginning(outcome.answer) || text('engines.noError')

/** Formats an outcome in full. */
export const formatOutcome = (outcome: Outcome): TextValue =>
  'error' in outcome ? outcome.error : formatOperationResult(outcome.answer) || text('engines.noError')
