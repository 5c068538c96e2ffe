import { pushAll } from '#base/collections'
import { shellQuote } from '#base/strings/shell-words'
import { english } from '#locales/app/text'
import { isIncompleteRun } from '#tools/workbench/common/run-verdict'
import { resultInEnglish } from '#tools/workbench/run-events'
import { parseRawEngine, refuseUnusedSettings } from '../cluster/engine-option'
import { exitStatus, jsonLine, programCommand, type Command } from '../command'
import { usageError } from '../options'
import {
  engineCommand,
  ENGINE_ARGUMENT_HELP,
  parseNamedEngine,
  setOption,
  readTimeLimitMs,
  timeOption,
  redactedEngineName,
} from './engine-command'
import { formatRunResult, saveFinding, type SavedFinding } from './findings'

const runSummaries = {
  compare: 'the same random operations on both engines',
  upgrade: 'data of the other version, opened with this one',
} as const

/** The `engine compare` command, which runs the same random operations on two engines and reports differences. */
export const compareEnginesCommand: Command = engineCommand({
  details:
    `${ENGINE_ARGUMENT_HELP} If both are versions of one engine, with the same name, the command also opens data that the other one ` +
    'has written.',
  options: [
    { name: 'with', placeholder: 'ENGINE', help: 'the other engine, such as rocksdb or an older version of your own' },
    { name: 'seed', placeholder: 'N', help: 'only the random operations with this number' },
    timeOption,
    setOption,
    { name: 'json', help: 'print a line of JSON for each run' },
  ],
  async run(options, context) {
    const [engineName = ''] = options.expectPositionals('ENGINE')
    const otherName = options.text('with')
    if (otherName === undefined) throw usageError('--with is missing', 'Name the other engine: --with rocksdb')
    const engine = parseNamedEngine(engineName, options)
    const other = parseRawEngine(otherName, options.texts('set'))
    refuseUnusedSettings(options, [engine.spec, other])
    const seed = options.wholeNumber('seed', 0, Number.MAX_SAFE_INTEGER)
    const timeMs = readTimeLimitMs(options)
    const areUserEngines = typeof engine.spec === 'object' && typeof other === 'object'
    const findings: SavedFinding[] = []
    let isIncomplete = false
    for (const kind of areUserEngines ? (['compare', 'upgrade'] as const) : (['compare'] as const)) {
      const result = await context.runEngine({
        engine: engine.spec,
        run: { kind, other },
        seed,
        timeMs,
        keepsAllOutput: true,
        onEvent: (event) => {
          if (event.kind === 'progress') context.output.progress(`${runSummaries[kind]}: ${english(event.doing)}`)
        },
      })
      isIncomplete ||= isIncompleteRun(result)
      const savedFindings: SavedFinding[] = []
      for (const finding of result.findings) {
        const seedOption = finding.seed === undefined ? '' : ` --seed ${finding.seed}`
        const repeat = `engine compare ${engine.words} --with ${shellQuote(otherName)}${seedOption}`
        const shared = programCommand(
          context,
          `engine compare ${engine.sharedWords} --with ${redactedEngineName(otherName)}${seedOption}`,
        )
        savedFindings.push(await saveFinding(context, kind, finding, () => programCommand(context, repeat), shared))
      }
      pushAll(findings, savedFindings)
      const savedResult = { ...result, findings: savedFindings }
      await context.output.write(
        options.flag('json')
          ? jsonLine({ run: kind, ...resultInEnglish(savedResult) })
          : formatRunResult(kind, runSummaries[kind], savedResult),
      )
    }
    const [firstFinding] = findings
    if (firstFinding === undefined) return isIncomplete ? exitStatus.incomplete : exitStatus.ok
    if (!options.flag('json')) await context.output.write(`Repeat it:\n${firstFinding.repeat}\n`)
    return exitStatus.failed
  },
})
