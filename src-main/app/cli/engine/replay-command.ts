import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { exactTextOfFile } from '#app/session/common/file-kind'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { english } from '#locales/app/text'
import { failsUnderStrace } from '#tools/workbench/common/fails-under-strace'
import { checkWordCount, fileSystemOf, replayFileTask, hasOperations, readFoundBy } from '#tools/workbench/finding-file'
import type { EngineTask } from '#tools/workbench/process/engine-job'
import { isInconclusive } from '#tools/workbench/reproduce'
import { resultInEnglish, type RunResult } from '#tools/workbench/run-events'
import { readRawEngineOption, execOption, refuseUnusedSettings } from '../cluster/engine-option'
import { exitStatus, jsonLine, programCommand, type CommandContext } from '../command'
import { jsonOption } from '../options'
import { DEBUG_HINT } from './debugger'
import { allowOption, engineCommand, ENGINE_ARGUMENT_HELP, parseNamedEngine, setOption } from './engine-command'
import { formatFinding } from './findings'
import { Replayer } from './replayer'

const replayOptions = {
  engine: {
    placeholder: 'ENGINE',
    help: 'the raw engine, which stores bytes, or the Engine, which serves regions; it starts without data',
  },
  ...execOption,
  step: {
    help: 'stop after each operation, and show its answer and the files that it has changed; there is no time limit',
  },
  wait: {
    help: 'print the pid of ENGINE, and wait for a debugger before the failing operation; with --step, in each new process. It implies --allow all',
  },
  ...setOption,
  ...allowOption,
  ...jsonOption,
} as const satisfies OptionTable

/** The `engine replay` command, which runs the operations of a file, optionally step by step. */
export const replayCommand = engineCommand({
  details:
    'FILE is a defect that "engine test" has saved, which is repeated as it was found, such as with a power loss. Or it is ' +
    `a recording of "cluster --record DIR", or written by hand. Operations that pass are repeated, because a defect can depend on timing. ${ENGINE_ARGUMENT_HELP}`,
  options: replayOptions,
  async run(options, context) {
    const plan = await planReplay(options, context)
    const { engine, run, found, observed, stepping, waits } = plan
    const replayer = new Replayer(context, { engine: engine.spec, run, seed: found?.seed, observed })
    try {
      const result = await (stepping ? replayer.step(waits) : waits ? replayer.debug() : replayer.repeat())
      if (result === undefined) {
        await context.output.write(
          'The defect appeared in the first replay, but not in this one: it may depend on timing. Try again.\n',
        )
        return exitStatus.failed
      }
      if (run.kind === 'repeat') checkTestHasRun(plan.file, result)
      const [finding] = result.findings
      if (plan.usesRecordedSteps && finding !== undefined) {
        await replayer.showRecordedSteps(finding.steps ?? [])
        if (replayer.hasQuit) return noteQuit(context)
      }
      await context.output.write(
        options.json ? jsonLine(resultInEnglish(result)) : describeReplay(context, plan, result),
      )
      if (finding !== undefined) return exitStatus.failed
      return result.gaps?.length ? exitStatus.incomplete : exitStatus.ok
    } catch (thrown) {
      if (replayer.hasQuit) return noteQuit(context)
      throw thrown
    } finally {
      await replayer.close()
    }
  },
})

function noteQuit({ output }: CommandContext): number {
  output.note('The replay was stopped before its end, so it has no verdict.')
  return exitStatus.incomplete
}

type ReplayPlan = Awaited<ReturnType<typeof planReplay>>

async function planReplay(options: Options<typeof replayOptions>, context: CommandContext) {
  const [file = ''] = options.expectPositionals('FILE')
  const name = readRawEngineOption(options)
  const engine = parseNamedEngine(name, options)
  refuseUnusedSettings(options, [engine.spec])
  options.refuseTogether('step', ['json'])
  options.refuseTogether('wait', ['json'])
  const waits = options.wait
  const isOwn = typeof engine.spec !== 'string'
  if (waits && !isOwn) throw usageError(`--wait needs an engine of your own, not ${name}.`)
  const fileText = exactTextOfFile(await context.readFile(file, 'operations'))
  checkWordCount(fileText)
  const found = readFoundBy(fileText)
  // A finding without operations can only be repeated by the test that found it, so --step shows that test's recorded steps.
  const usesRecordedSteps = options.step && found !== undefined && !hasOperations(fileText)
  const stepping = options.step && !usesRecordedSteps
  const run: EngineTask = stepping ? { kind: 'replay', operations: fileText, stepping } : replayFileTask(fileText).run
  // The expected behaviour under a fault depends on the engine's capabilities.
  const observed =
    run.kind === 'repeat' ? await context.observeEngine({ engine: engine.spec, onEvent: () => undefined }) : undefined
  return { file, fileText, found, engine, isOwn, run, observed, stepping, usesRecordedSteps, waits }
}

function checkTestHasRun(file: string, { findings, checks, skipped, gaps = [] }: RunResult): void {
  if (skipped === undefined && checks + findings.length + gaps.length > 0) return
  throw usageError(`${file} cannot be repeated: ${skipped ?? 'this version of the program has no such test'}.`)
}

function describeReplay(context: CommandContext, plan: ReplayPlan, result: RunResult): string {
  const { file, fileText, engine } = plan
  const repeat = programCommand(context, `engine replay ${shellQuote(file)} --engine ${engine.words}`)
  const shrink = programCommand(context, `engine shrink ${shellQuote(file)} --engine ${engine.words}`)
  const [finding] = result.findings
  if (finding !== undefined) return formatFinding(finding) + describeFailedReplay(plan, repeat, shrink)
  const strictOption = fileSystemOf(fileText) === 'strict' ? ' --file-system strict' : ''
  const test = programCommand(context, `engine test ${engine.words}${strictOption}`)
  return [...result.notes.map(english), describePassedReplay(plan, result, { test, repeat })].join('\n')
}

function describeFailedReplay(
  { found, run, observed, isOwn, stepping, waits }: ReplayPlan,
  repeat: string,
  shrink: string,
): string {
  if (stepping) return ''
  if (found === undefined) return `\nFind the few operations that show the defect:\n${shrink}\n`
  const offersWait = isOwn && !waits && !failsUnderStrace(found.run, observed)
  const [suggestion, command] =
    run.kind === 'replay' ? ['See each step', `${repeat} --step`] : ['Repeat it after a change', repeat]
  return `\n${offersWait ? `${DEBUG_HINT}\n` : ''}The defect is still there. ${suggestion}:\n${command}\n`
}

function describePassedReplay(
  { fileText, found, stepping }: ReplayPlan,
  result: RunResult,
  { test, repeat }: { readonly test: string; readonly repeat: string },
): string {
  const { checks, tookMs, gaps = [] } = result
  if (isInconclusive(result)) return `${gaps.map(english).join('\n')} Try again:\n${repeat}\n`
  if (gaps.length > 0)
    return `The defect did not show, but the replay is incomplete.\n${gaps.map(english).join('\n')}\n`
  if (found !== undefined && !stepping)
    return `The defect no longer shows: perhaps it is fixed. Run all tests:\n${test}\n`
  const right = `All answers to ${pluralize(checks, 'operation')} were right, in ${(tookMs / 1000).toFixed(1)} s.\n`
  if (found !== undefined) {
    const needsFaults = replayFileTask(fileText).run.kind === 'repeat'
    const reason = needsFaults
      ? 'The defect needs more than these operations'
      : 'One attempt does not show that the defect is fixed'
    return `${right}${reason}. Repeat it without --step:\n${repeat}\n`
  }
  const compareCommand = /^# Repeat it: (.*)$/m.exec(fileText)?.[1]
  return compareCommand === undefined ? right : `${right}To compare the two engines again:\n${compareCommand}\n`
}
