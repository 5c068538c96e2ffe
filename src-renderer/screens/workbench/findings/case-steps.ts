import type { ShownStep } from '#app/session/workbench/workbench-view'
import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { TextValue } from '#locales/text'
import { english } from '#renderer/locales/text'
import { withoutDuplicateOutput } from '#tools/workbench/common/engine-output'
import { isIntermittent } from '#tools/workbench/common/failure-rate'
import { explainFinding, type FindingStep } from '#tools/workbench/common/finding-steps'
import type { Finding, FileContent, ComparedRow } from '#tools/workbench/run-events'
import {
  operationLines,
  parseOperationLine,
  parseReadResult,
  type OperationPart,
  type TextBytes,
  type TextPair,
  type TextRange,
} from '../operation-text'

/** The differences between an engine's result and the expected one. */
export interface ResultDifference {
  readonly missing: readonly TextPair[]
  readonly extra: readonly TextPair[]
  /** The rows that have the right key but a wrong value. */
  readonly changed: readonly TextPair[]
  /** Whether the result of a scan contains a key more than once. */
  readonly hasDuplicates: boolean
  /** Whether only the beginning of long results was compared. */
  readonly isPartial: boolean
}

/** One step of the test case that reproduces a bug. */
export interface CaseStep {
  readonly parts: readonly OperationPart[]
  /** The differences from the expected result, or undefined if the result is right or an error. */
  readonly difference: ResultDifference | undefined
  readonly isWrong: boolean
  /** The step's outcome in the replay, or undefined until the engine has replayed it. */
  readonly replayed: ShownStep | undefined
  /** The test's record of a step that cannot be replayed, such as a power loss or a call made by a rule. */
  readonly noted?: FindingStep | undefined
  /** The expected and actual results of the wrong step, if it failed only in the test and not in the replay. */
  readonly answers?: ResultMismatch | undefined
}

/** The expected result of an operation, and the engine's actual one. */
export interface ResultMismatch {
  readonly expected: TextValue
  readonly actual: TextValue
}

/** Returns all steps of a finding: its operations as a replay shows them, and what only its test has seen. */
export function stepsOfFinding(finding: Finding, replayedSteps: readonly ShownStep[] | undefined): readonly CaseStep[] {
  const { steps, expected, actual = 'nothing' } = explainFinding(withoutDuplicateOutput(finding))
  const mismatch = expected === undefined ? undefined : { expected, actual }
  const lines = operationLines(finding.operations ?? '')
  const operations = finding.operations === undefined ? [] : caseSteps(finding, replayedSteps)
  const operationsShowBug = replayedSteps === undefined ? steps.length === 0 : operations.some(({ isWrong }) => isWrong)
  if (operationsShowBug) return operations
  // The replay passed, so show the wrong result that the test recorded.
  const wrongIndex =
    lines.some(isMarkedWrong) || !isIntermittent(finding.rate) ? lines.findIndex(isMarkedWrong) : lines.length - 1
  const operationSteps = operations.slice(0, lines.length).map((step, index): CaseStep => {
    const isWrong = steps.length === 0 && index === wrongIndex
    return { ...step, isWrong, difference: undefined, answers: isWrong ? mismatch : undefined }
  })
  const recordedSteps = steps.map((recordedStep, index): CaseStep => ({
    parts: typeof recordedStep.operation === 'string' ? parseOperationLine(recordedStep.operation) : [],
    difference: undefined,
    isWrong: index === steps.length - 1,
    replayed: finding.operations === undefined ? replayedSteps?.[index] : undefined,
    noted: recordedStep,
    answers: index === steps.length - 1 ? mismatch : undefined,
  }))
  return [...operationSteps, ...recordedSteps]
}

/** Builds the steps from a bug's operations. `replayedSteps` may include a final scan that exposes the bug. */
export function caseSteps(finding: Finding, replayedSteps: readonly ShownStep[] | undefined): readonly CaseStep[] {
  const lines = replayedSteps === undefined ? linesOf(finding) : operationLines(finding.operations ?? '')
  const replayShowsBug = replayedSteps?.slice(0, lines.length).some(({ expected }) => expected !== undefined) === true
  const stepCount = replayShowsBug ? lines.length : Math.max(lines.length, replayedSteps?.length ?? 0)
  const markedIndex = lines.findIndex(isMarkedWrong)
  const wrongIndex = markedIndex < 0 ? stepCount - 1 : markedIndex
  return Array.from({ length: stepCount }, (_none, at) => {
    const step = replayedSteps?.[at]
    const parts = parseOperationLine(step?.operation ?? lines[at] ?? '')
    const expected = step?.expected ?? (at === wrongIndex && replayedSteps === undefined ? finding.expected : undefined)
    const actual = step === undefined ? finding.actual : step.answer || 'nothing'
    return {
      parts,
      replayed: step,
      isWrong: expected !== undefined,
      difference:
        expected === undefined ? undefined : differenceOf(parts, english(expected), english(actual ?? 'nothing')),
    }
  })
}

/** Returns a bug's operation lines, adding a final scan if none of them exposes it. */
function linesOf({ title, operations = '', expected }: Finding): readonly string[] {
  const lines = operationLines(operations)
  const lastLine = lines.at(-1) ?? ''
  const hasShown = /^(?:get|scan)\b/.test(lastLine) || (lastLine !== '' && english(title).endsWith(`: ${lastLine}`))
  return expected === undefined || lines.some(isMarkedWrong) || hasShown ? lines : [...lines, 'scan default']
}

/** Whether a line is marked as wrong. Among parallel operations, any one can have the wrong answer. */
const isMarkedWrong = (line: string): boolean => line.endsWith('  # wrong answer')

export const isRowDifferent = ({ actual, expected }: ComparedRow): boolean => actual !== expected

/**
 * Returns the index of the first step whose rows differ from a correct engine's, or -1 if there is none. That can be
 * long before a result is wrong.
 */
export const firstDifferentStep = (steps: readonly CaseStep[]): number =>
  steps.findIndex(
    ({ isWrong, replayed }) =>
      isWrong || replayed?.rows?.isReadable === false || replayed?.rows?.shown.some(isRowDifferent) === true,
  )

/** Whether a key is in the range `[start, end)`. A missing bound is open. */
export const isKeyInRange = ({ start, end }: TextRange, key: Uint8Array): boolean =>
  (start === undefined || compareBytes(key, start.bytes) >= 0) &&
  (end === undefined || compareBytes(key, end.bytes) < 0)

/** Matches the suffix that marks a truncated result. */
const OMITTED_ROWS = / … [\d,]+ more$/

/** Compares two read results row by row. Rows beyond the end of a truncated result do not count as different. */
function differenceOf(parts: readonly OperationPart[], expected: string, actual: string): ResultDifference | undefined {
  const requestedKeys: readonly TextBytes[] = parts.flatMap((part) => (part.kind === 'get' ? part.keys : []))
  const expectedRows = parseReadResult(expected.replace(OMITTED_ROWS, ''), requestedKeys)
  const actualRows = parseReadResult(actual.replace(OMITTED_ROWS, ''), requestedKeys)
  if (expectedRows === undefined || actualRows === undefined) return undefined
  const byKey = (entries: readonly TextPair[]) => new Map(entries.map((entry) => [bytesToHex(entry.key.bytes), entry]))
  const expectedByKey = byKey(expectedRows)
  const actualByKey = byKey(actualRows)
  const direction = parts.some((part) => part.kind === 'scan' && part.reverse) ? -1 : 1
  const mayBeOmitted = ({ bytes }: TextBytes, answer: string, lastRow: TextPair | undefined) =>
    OMITTED_ROWS.test(answer) && lastRow !== undefined && direction * compareBytes(bytes, lastRow.key.bytes) > 0
  return {
    missing: expectedRows.filter(
      ({ key }) => !actualByKey.has(bytesToHex(key.bytes)) && !mayBeOmitted(key, actual, actualRows.at(-1)),
    ),
    extra: actualRows.filter(
      ({ key }) => !expectedByKey.has(bytesToHex(key.bytes)) && !mayBeOmitted(key, expected, expectedRows.at(-1)),
    ),
    hasDuplicates: actualRows.length - actualByKey.size > expectedRows.length - expectedByKey.size,
    isPartial: [expected, actual].some((answer) => OMITTED_ROWS.test(answer)),
    changed: actualRows.filter(({ key, value }) => {
      const expectedRow = expectedByKey.get(bytesToHex(key.bytes))
      return expectedRow !== undefined && compareBytes(expectedRow.value.bytes, value.bytes) !== 0
    }),
  }
}

/** Returns the engine's files after a step, without this program's `engine.json` and `data/` prefix. */
export const filesOf = (step: CaseStep | undefined): readonly FileContent[] =>
  (step?.replayed?.contents ?? [])
    .filter(({ path }) => path !== 'engine.json')
    .map((file) => ({ ...file, path: file.path.replace(/^data\//, '') }))
