import type { Text, TextId, TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

/** One step of a failed test: an operation on the raw engine, or an injected fault. */
export interface FindingStep {
  /** The description of the step. A plain string uses the syntax of docs/reference/file-formats.md. */
  readonly operation: TextValue
  /** The result of a read, or an error that the test had provoked. */
  readonly answer?: TextValue | undefined
  /** Whether the step is an injected fault: a power loss, a disk error or a flipped bit. */
  readonly isFault?: boolean | undefined
}

interface ReportedFinding {
  readonly title: TextValue
  readonly operations?: string | undefined
  readonly steps?: readonly FindingStep[] | undefined
  readonly expected?: TextValue | undefined
  readonly actual?: TextValue | undefined
  readonly details?: readonly TextValue[] | undefined
  readonly lostNames?: readonly string[] | undefined
  readonly crash?: { readonly end: string | undefined } | undefined
}

/** A finding in the order in which the window and the terminal show it. */
export interface ExplainedFinding {
  /** The steps that follow the finding's operations, if it has any. `expected` and `actual` belong to the last step. */
  readonly steps: readonly FindingStep[]
  readonly expected: TextValue | undefined
  readonly actual: TextValue | undefined
  /** The details that are not steps. */
  readonly notes: readonly TextValue[]
}

const KEPT_FIRST_STEPS = 4
const KEPT_LAST_STEPS = 9

/** Replaces the middle of a list of more than 14 steps with one step that counts them. */
export function withoutMiddleSteps(steps: readonly FindingStep[]): readonly FindingStep[] {
  const count = steps.length - KEPT_FIRST_STEPS - KEPT_LAST_STEPS
  if (count < 2) return steps
  const placeholderStep = { operation: text('engines.step.omitted', { count }) }
  return [...steps.slice(0, KEPT_FIRST_STEPS), placeholderStep, ...steps.slice(-KEPT_LAST_STEPS)]
}

const powerLossTextIds: ReadonlySet<TextId> = new Set<TextId>([
  'engines.powerLost',
  'engines.killed',
  'engines.recoveryInterrupted',
  'engines.laterPowerLoss',
  'engines.lostUnsynced',
])
const otherFaultTextIds: ReadonlySet<TextId> = new Set<TextId>([
  'engines.flipped',
  'engines.failedDiskOperation',
  'engines.failedCall',
  'engines.failedCalls',
  'engines.failedAppend',
])

const asText = (message: TextValue): Text | undefined =>
  typeof message === 'object' && 'id' in message ? message : undefined

/** Returns whether one operation has returned wrong data or an error, without any injected fault. */
export const isWrongAnswer = ({ title }: Pick<ReportedFinding, 'title'>): boolean =>
  asText(title)?.id === 'engines.wrongAnswer' || asText(title)?.id === 'engines.errorIn'

/** Returns the title of a wrong answer. Data is a plain string, and an error is a text. */
export const wrongAnswerTitle = (operation: string, actual: TextValue): Text =>
  text(typeof actual === 'object' ? 'engines.errorIn' : 'engines.wrongAnswer', { operation })

function hasTextId(ids: ReadonlySet<TextId>, message: TextValue): boolean {
  const id = asText(message)?.id
  return id !== undefined && ids.has(id)
}

/** Puts the faults of a finding into one list with its other steps, and says what was expected of the last one. */
export function explainFinding(finding: ReportedFinding): ExplainedFinding {
  const { operations, details = [] } = finding
  const { steps, notes } =
    operations === undefined ? { steps: finding.steps ?? [], notes: details } : stepsAfterOperations(finding)
  const usesOwnExpectation = finding.expected !== undefined || (operations === undefined && steps.length === 0)
  const { expected, actual } = usesOwnExpectation ? finding : describeErrorOrCrash(finding)
  return { steps, expected, actual, notes }
}

function describeErrorOrCrash({ title, crash }: ReportedFinding): Pick<ExplainedFinding, 'expected' | 'actual'> {
  if (crash === undefined) {
    return { expected: text('engines.noError'), actual: asText(title)?.parameters['reason'] ?? title }
  }
  const actual = crash.end === undefined ? text('engines.step.silence') : text('engines.step.crash', { end: crash.end })
  return { expected: text('engines.step.anAnswer'), actual }
}

/** Splits a finding's details into notes and steps, such as faults, and appends the step that exposed the defect. */
function stepsAfterOperations(finding: ReportedFinding): Pick<ExplainedFinding, 'steps' | 'notes'> {
  const { title, lostNames, details = [] } = finding
  const steps: FindingStep[] = []
  const notes: TextValue[] = []
  const lastLossIndex = details.findLastIndex((line) => hasTextId(powerLossTextIds, line))
  for (const [index, line] of details.entries()) {
    const id = asText(line)?.id
    // Notes are shown with the calls and files of the last power loss, which those about an earlier one would contradict.
    if (index < lastLossIndex && (id === 'engines.nothingLost' || id === 'engines.notSynced')) continue
    if (hasTextId(powerLossTextIds, line) || hasTextId(otherFaultTextIds, line))
      steps.push({ operation: line, isFault: true })
    else if (id === 'engines.openedAgain') steps.push({ operation: text('engines.open') })
    else if (id === 'engines.thenUsed') steps.push({ operation: line })
    // The writes between two power losses are indented, but so is the stack of a crash.
    else if (steps.length > 0 && typeof line === 'string' && /^ {2}(?:put|delete|flush|sync)\b/.test(line))
      steps.push({ operation: line.trim() })
    else notes.push(line)
  }
  if (lostNames !== undefined && !details.some((line) => hasTextId(powerLossTextIds, line))) {
    steps.push({ operation: text('engines.step.powerLoss'), isFault: true })
  }
  if (steps.length === 0) return { steps, notes }
  const message = asText(title)
  const failedOperation =
    message?.id === 'engines.diskError' ? text('engines.step.continue') : message?.parameters['operation']
  const lastOperation = (lostNames === undefined ? failedOperation : undefined) ?? text('engines.step.readAll')
  return { steps: [...steps, { operation: lastOperation }], notes }
}
