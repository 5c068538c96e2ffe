import { usageError } from '#app/options/parse-options'
import { exactTextOfFile } from '#app/session/common/file-kind'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { english, text } from '#locales/app/text'
import { attemptsToReproduce, readFailureRate } from '#tools/workbench/common/failure-rate'
import { checkWordCount, fileSystemOf, replayFileTask, hasOperations, readFoundBy } from '#tools/workbench/finding-file'
import { countOperations, withFinalScans } from '#tools/workbench/operations/operations-text'
import type { Finding, RunName, RunResult } from '#tools/workbench/run-events'
import { readRawEngineOption, execOption, refuseUnusedSettings } from '../cluster/engine-option'
import { exitStatus, programCommand, type CommandContext } from '../command'
import {
  allowOption,
  engineCommand,
  ENGINE_ARGUMENT_HELP,
  parseNamedEngine,
  setOption,
  type NamedEngine,
} from './engine-command'
import { explainedFindingFile, formatFinding, saveFinding } from './findings'

/** The `engine shrink` command, which minimizes a list of operations that shows a defect. */
export const shrinkCommand = {
  ...engineCommand({
    details: (program) =>
      'FILE is a defect that "engine test" has saved, or other operations that ENGINE answers wrongly. There is no time ' +
      'limit. Interrupt it to get the shortest sequence so far. The result is saved in engine-failures/, and also printed: ' +
      `"${program} engine shrink long.ops --engine ./my-engine.ts > short.ops". ${ENGINE_ARGUMENT_HELP}`,
    options: {
      engine: {
        placeholder: 'ENGINE',
        help: 'the raw engine, which stores bytes, or the Engine, which serves regions, that has the defect',
      },
      ...execOption,
      ...setOption,
      ...allowOption,
    },
    async run(options, context) {
      const [file = ''] = options.expectPositionals('FILE')
      const name = readRawEngineOption(options)
      const engine = parseNamedEngine(name, options)
      refuseUnusedSettings(options, [engine.spec])
      const fileText = exactTextOfFile(await context.readFile(file, 'operations'))
      checkWordCount(fileText)
      const operationCount = countOperations(fileText)
      if (!hasOperations(fileText))
        throw usageError(`${file} has no operations to shorten.`, 'Repeat it with "engine replay".')
      const run = readFoundBy(fileText)?.run ?? 'differential'
      const { shortestFinding, result } = await shrink(context, engine, run, fileText)
      const { output } = context
      output.progress(undefined)
      if (result?.skipped !== undefined) throw usageError(text.inline`${file} cannot be repeated: ${result.skipped}.`)
      const other = result?.findings.find(({ shortened }) => shortened === undefined)
      if (shortestFinding === undefined) {
        const attempts = attemptsToReproduce(readFoundBy(fileText) && readFailureRate(fileText))
        if (other === undefined)
          throw usageError(
            `${file} shows no defect of this engine in ${pluralize(attempts, 'attempt')}.`,
            'The defect may already be fixed.',
          )
        throw usageError(text.inline`${file} cannot be shortened: ${other.title}.`)
      }
      if (result === undefined) output.note('Interrupted. This is the shortest sequence so far.')
      if (other !== undefined) output.note(`Another defect ended the search early: ${english(other.title)}`)
      const savedFinding = await saveFinding(context, run, shortestFinding, (path) =>
        programCommand(context, `engine replay ${path} --engine ${engine.words}`),
      )
      // Format the finding again, because the saved file cannot be read after an interrupt.
      await output.write(explainedFindingFile(run, shortestFinding))
      output.note(`${pluralize(operationCount, 'operation')} became ${shortestFinding.shortened?.left}.`)
      output.note(`${formatFinding(savedFinding)}\nRepeat it:\n${savedFinding.repeat}`)
      return result === undefined ? exitStatus.interrupted : exitStatus.ok
    },
  }),
  exitStatusHelp:
    '0 done, 2 wrong usage or no defect to shorten, 3 your code does not load or needs --allow, 130 interrupted.',
}

interface ShrinkOutcome {
  /** The shortest failing finding, or undefined if the operations do not fail. */
  readonly shortestFinding: Finding | undefined
  /** The result of the run, or undefined if the user has interrupted it. */
  readonly result: RunResult | undefined
}

async function shrink(
  context: CommandContext,
  engine: NamedEngine,
  run: RunName,
  fileText: string,
): Promise<ShrinkOutcome> {
  const operations = readFoundBy(fileText) === undefined ? withFinalScans(fileText) : fileText
  const replayTask = replayFileTask(fileText)
  let shortestFinding: Finding | undefined
  try {
    const result = await context.runEngine({
      ...replayTask,
      engine: engine.spec,
      run: { kind: 'repeat', run, rule: undefined, operations, isShortening: true, isThorough: true },
      seed: replayTask.seed ?? 1,
      fileSystem: fileSystemOf(fileText),
      keepsAllOutput: true,
      observed: await context.observeEngine({ engine: engine.spec, onEvent: () => undefined }),
      onEvent: (event) => {
        if (event.kind !== 'finding' || event.finding.shortened === undefined) return
        // After a crash, the search restarts with longer lists. Accept one only as the final result, which may fail more often.
        const { left, isUnfinished } = event.finding.shortened
        if (isUnfinished && left > (shortestFinding?.shortened?.left ?? Infinity)) return
        shortestFinding = event.finding
        context.output.progress(`${pluralize(left, 'operation')} left`)
      },
    })
    // Only the findings of the result have the engine's output.
    const findingWithOutput = result.findings.findLast(({ operations: found }) => found === shortestFinding?.operations)
    return { shortestFinding: shortestFinding && (findingWithOutput ?? shortestFinding), result }
  } catch (thrown) {
    if (shortestFinding === undefined || !SandboxError.is(thrown, 'CANCELLED')) throw thrown
    return { shortestFinding, result: undefined }
  }
}
