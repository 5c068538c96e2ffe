import type { FileSystem } from '#base/env/common/file-systems'
import { OPERATIONS_HEADER } from '#database/raw-engines/operations/operation-text'
import { english } from '#locales/tools/workbench-text'
import type { EngineTask } from './process/engine-job'
import { runNames, type ChosenSettings, type Finding, type RunName } from './run-events'

// Call this when a file is opened, because only the engine's process parses it.
export { checkWordCount } from '#database/raw-engines/operations/line-tokens'

/** The run that produced a finding. Reproducing the finding may need that run's faults, such as a power loss. */
export interface FoundBy {
  readonly run: RunName
  readonly seed: number | undefined
  /** The rule that was broken, if the run is `conformance`. */
  readonly rule: string | undefined
}

/** Formats the comment that names the run of a finding. {@link readFoundBy} ignores it unless `run` is a {@link RunName}. */
export const formatFoundBy = (run: string, seed: number | undefined, rule?: string): string =>
  `found by ${run}${seed === undefined ? '' : `, seed ${seed}`}${rule === undefined ? '' : `: ${rule}`}`

/** Parses the `# found by` comment of a replay file. Returns undefined if it is missing or names no known run. */
export function readFoundBy(text: string): FoundBy | undefined {
  const [, name, seed, rule] = /^# found by ([a-z-]+)(?:, seed (\d+))?(?:: (.+))?$/m.exec(text) ?? []
  const run = runNames.find((runName) => runName === name)
  return run && { run, seed: seed === undefined ? undefined : Number(seed), rule }
}

/** The comment that marks a saved finding as found on the strict file system. */
export const STRICT_COMMENT = '# file system: strict'

/** Returns the file system that a replay file asks for, or undefined for the default. */
export const fileSystemOf = (text: string): FileSystem | undefined =>
  text.split(/\r?\n/).includes(STRICT_COMMENT) ? 'strict' : undefined

/** Formats settings, such as `blockBytes=64 compaction=tiered`. Special characters are encoded as in a URL. */
export const formatSettings = (settings: ChosenSettings): string =>
  String(new URLSearchParams(settings)).replaceAll('&', ' ')

/** Adds the comment that {@link readSettings} parses to a replay file. */
export const withSettingsLine = (text: string, settings: ChosenSettings): string =>
  text.replace('\n', `\n# varied settings: ${formatSettings(settings)}\n`)

/** Returns the varied engine settings that a replay file records, if any. */
export function readSettings(text: string): ChosenSettings | undefined {
  const pairs = /^# varied settings: (.*)$/m.exec(text)?.[1]
  return pairs === undefined ? undefined : Object.fromEntries(new URLSearchParams(pairs.replaceAll(' ', '&')))
}

/** Whether a replay file lists operations. Without them, a whole run or a rule is repeated. */
export const hasOperations = (text: string): boolean => /^(?!column-families\b)[a-z]/m.test(text)

/** Returns the total size of the key ranges of all `put-many` and `delete-many` lines in a replay file. */
export function countBulkKeys(text: string): number {
  const ranges = text.matchAll(/^(?:put|delete)-many \S+ (\d+)\.\.(\d+)/gm)
  return [...ranges].reduce((sum, [, from, to]) => sum + Number(to) - Number(from), 0)
}

/** Returns the rule that a finding of `conformance` has broken, or undefined for other runs. */
export const conformanceRuleOf = (run: string, { title, crash }: Finding): string | undefined =>
  run === 'conformance' ? english(crash?.doing ?? title) : undefined

/** Returns the task that checks whether a finding still occurs, given its rule or the text of its operations. */
export const repeatTask = (run: RunName, rule: string | undefined, operations: string | undefined): EngineTask =>
  (run === 'differential' || run === 'volume') && operations !== undefined
    ? { kind: 'replay', operations, stepping: false }
    : { kind: 'repeat', run, rule, operations }

/** Returns the task for a replay file: the test that found the defect, or else a plain replay of the operations. */
export function replayFileTask(text: string): { readonly run: EngineTask; readonly seed: number | undefined } {
  const foundBy = readFoundBy(text)
  if (foundBy === undefined) return { run: { kind: 'replay', operations: text, stepping: false }, seed: undefined }
  const run = repeatTask(foundBy.run, foundBy.rule, hasOperations(text) ? text : undefined)
  const savedOptions = { fileSystem: fileSystemOf(text), settings: readSettings(text) }
  return { run: run.kind === 'repeat' ? { ...run, ...savedOptions } : run, seed: foundBy.seed }
}

const NO_OPERATIONS_COMMENT = '# No list of operations: "engine replay" repeats the test that found the defect.'

/** Formats a finding as a replay file, the input of `engine replay`. `comments` are extra lines, without `#`. */
export function formatFindingFile(run: string, finding: Finding, comments: readonly string[]): string {
  const { settings } = finding
  const fileWithoutOperations = `${OPERATIONS_HEADER}\n# ${formatFoundBy(run, finding.seed, conformanceRuleOf(run, finding))}\n${NO_OPERATIONS_COMMENT}\n`
  const operations =
    finding.operations ??
    finding.savedOperations ??
    (settings === undefined ? fileWithoutOperations : withSettingsLine(fileWithoutOperations, settings))
  const [headerLine, ...bodyLines] = operations.split('\n')
  const strictLines = finding.fileSystem === 'strict' && fileSystemOf(operations) === undefined ? [STRICT_COMMENT] : []
  return [headerLine, ...comments.map((line) => `# ${line}`), ...strictLines, ...bodyLines].join('\n')
}
