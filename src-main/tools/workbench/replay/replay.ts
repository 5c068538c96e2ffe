import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import {
  type OperationResult,
  type EngineOperation,
  type OperationList,
  type ReadOperation,
  fullScans,
} from '#database/raw-engines/operations/operation'
import { formatOperation, formatOperations } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { wrongAnswerTitle } from '../common/finding-steps'
import { contentOf, readContent, type EngineContent } from '../operations/content'
import { describeEngineError } from '../operations/engine-error'
import { launcherIn, launcherOn, SIMULATED_DIRECTORY } from '../operations/engine-launcher'
import { EngineSession } from '../operations/engine-session'
import { describeDifference, formatBeginning } from '../operations/format-answers'
import { ModelEngine } from '../operations/model'
import { formatOutcome, formatOutcomes, isSameOutcome, outcomeOf } from '../operations/outcome'
import { poisonAnswer } from '../operations/poison'
import type { TestedEngineView } from '../run-events'
import type { Task } from '../task'
import { compareRows } from './compare-rows'
import { FileChanges } from './file-changes'

/** The maximum number of operations that a finding quotes. A longer list, such as a recording, is left out. */
const MAX_QUOTED_OPERATIONS = 20
/** The maximum length of a list whose rows are compared. In longer ones, reading all rows after each step is too slow. */
const MAX_COMPARED_OPERATIONS = 1_000

/**
 * Returns a task that runs operations on an empty engine. It checks each answer against the file's expectation, or else
 * against the model.
 * @param isStepping whether to pause after each operation; otherwise, the first wrong answer ends the run
 */
export const replay =
  ({ columnFamilies, operations, expected }: OperationList, isStepping: boolean): Task =>
  async ({ engine, isExecutable, env, directory, doing, heartbeat, progress, report, post, pause, debuggerHooks }) => {
    // A module can be killed only on a simulated disk. Closing it instead would let it save what a kill loses.
    const disk =
      engine.usesDisk && operations.some(({ kind }) => kind === 'kill')
        ? new SimulatedDisk({ random: new SeededRandom(0), silentAfterEnd: true })
        : undefined
    const engineDirectory = disk === undefined ? await directory() : SIMULATED_DIRECTORY
    await disk?.makeDirectory(engineDirectory)
    const session = await EngineSession.start(
      disk === undefined
        ? launcherIn(engineDirectory, engine, columnFamilies)
        : launcherOn(disk, engine, columnFamilies),
      { columnFamilies, operations },
    )
    const model = new ModelEngine()
    const fileChanges = new FileChanges(disk ?? env.disk, engineDirectory, heartbeat)
    if (isStepping) await fileChanges.poll()
    const steps = [
      ...operations
        .map((operation, index) => ({ operation, demanded: expected?.get(index) }))
        .filter(knownSnapshotFilter()),
      ...fullScans({ columnFamilies }).map((operation) => ({ operation, demanded: undefined })),
    ]
    const quotedOperations =
      operations.length > MAX_QUOTED_OPERATIONS ? undefined : formatOperations({ columnFamilies, operations, expected })
    let hasFailed = false
    const notes = new Map<string, Text>()
    for (const [index, { operation, demanded }] of steps.entries()) {
      progress(index, steps.length)
      doing(() => formatOperation(operation))
      const modelOutcome = { answer: model.run(operation) }
      const actual = await outcomeOf(session, operation)
      const note = describeSkippedPart(operation, engine, isExecutable)
      if (note !== undefined) notes.set(english(note), note)
      const isCorrect =
        demanded === undefined ? isSameOutcome(actual, modelOutcome) : english(formatOutcome(actual)) === demanded
      const [correctText, actualText] =
        demanded === undefined ? formatOutcomes(modelOutcome, actual) : [demanded, formatOutcome(actual)]
      const expectedText = isCorrect ? undefined : correctText
      if (!isCorrect && !hasFailed) {
        hasFailed = true
        const title = wrongAnswerTitle(formatOperation(operation), actualText)
        const details =
          demanded === undefined && 'answer' in actual
            ? describeDifference(modelOutcome.answer, actual.answer, operation.kind === 'get' ? operation.keys : [])
            : []
        report({ title, operations: quotedOperations, expected: expectedText, actual: actualText, details })
      }
      if (isStepping && (index < operations.length || !isCorrect)) {
        const answer = 'error' in actual ? actual.error : isCorrect ? formatBeginning(actual.answer) : actualText
        const compareWithModel = () =>
          operation.kind === 'get' || operation.kind === 'scan'
            ? compareRows(
                'error' in actual ? undefined : rowsOf(operation, actual.answer),
                rowsOf(operation, modelOutcome.answer),
              )
            : readContent(session.engine).then(
                (content) => compareRows(content, contentOf(model.state())),
                () => compareRows(undefined, contentOf(model.state())),
              )
        const step = {
          operation: formatOperation(operation),
          answer: answer === '' ? (note ?? '') : answer,
          expected: expectedText,
          files: await fileChanges.poll(),
          // Skip the comparison while debugging, because its extra reads would hit the user's breakpoints.
          rows: debuggerHooks || operations.length > MAX_COMPARED_OPERATIONS ? undefined : await compareWithModel(),
        }
        post({ kind: 'step', step: { ...step, contents: fileChanges.contents } })
        await pause()
      } else if (hasFailed && !isStepping) break
      if ('answer' in actual) poisonAnswer(actual.answer)
    }
    doing(() => text('engines.itsClosing'))
    await session.close({ flush: false }).catch((thrown: unknown) => {
      if (!hasFailed) report({ title: describeEngineError(thrown), operations: quotedOperations })
    })
    return { checks: operations.length, notes: [...notes.values()] }
  }

/** Returns a note if a part of an operation cannot be performed on this engine. */
function describeSkippedPart(
  operation: EngineOperation,
  engine: TestedEngineView,
  isExecutable: boolean,
): Text | undefined {
  if (operation.kind === 'kill' && !isExecutable && !engine.usesDisk) return text('engines.notKilled')
  const compacts = operation.kind === 'compact' || (operation.kind === 'scan' && operation.compacting === true)
  if (!compacts || !engine.missingMethods.includes('compact')) return undefined
  return text(isExecutable ? 'engines.compactNotDeclared' : 'engines.compactMissing')
}

function rowsOf(operation: ReadOperation, answer: OperationResult = []): EngineContent {
  const keys = operation.kind === 'get' ? operation.keys : []
  const rows = answer.flatMap((item, index) => {
    const key = keys[index]
    if (item === undefined) return []
    return 'key' in item ? [item] : key === undefined ? [] : [{ key, value: item }]
  })
  return new Map([[operation.columnFamily, rows]])
}

/**
 * Returns a filter that drops uses of unknown snapshots. The later files of a recording can contain reads of snapshots
 * from the first one.
 */
function knownSnapshotFilter(): (step: { readonly operation: EngineOperation }) => boolean {
  const snapshots = new Set<number>()
  return ({ operation }) => {
    if (operation.kind === 'reopen' || operation.kind === 'kill') snapshots.clear()
    if (operation.kind === 'snapshot') snapshots.add(operation.snapshot)
    if (operation.kind === 'release') return snapshots.delete(operation.snapshot)
    return !('at' in operation) || operation.at === 'now' || snapshots.has(operation.at)
  }
}
