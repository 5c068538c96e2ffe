import { crc32c } from '#base/bytes/crc32c'
import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { english, text } from '#locales/tools/workbench-text'
import { OPERATIONS_ADDRESS, encodeLinkPayload } from '#tools/lab/common/links'
import { groupOutputByOperation, withoutDuplicateOutput } from '#tools/workbench/common/engine-output'
import { describeFailureRate, isIntermittent, withoutRateLine } from '#tools/workbench/common/failure-rate'
import { explainFinding, type FindingStep } from '#tools/workbench/common/finding-steps'
import { formatPlace, type CodePlace } from '#tools/workbench/common/never-ran'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { formatUnsyncedCalls, unpackCrashImage, crashImageNames, type CrashImage } from '#tools/workbench/crash-image'
import { formatFindingFile, formatSettings } from '#tools/workbench/finding-file'
import { withoutOriginalList } from '#tools/workbench/original-list'
import { withRowKeys } from '#tools/workbench/row-keys'
import { findingInEnglish, type Finding, type RunResult } from '#tools/workbench/run-events'
import { ENGINE_FAILURES_FOLDER, withEngineName } from '#tools/workbench/saved-failures'
import { writeWhole } from '../../files/file-writer'
import type { CommandContext } from '../command'
import { linkToPage } from '../output/link-to-page'
import { truncateLine } from './engine-command'
import { outputHeading, outputLines } from './printed-output'

/** The maximum number of findings printed for a run. An engine without a working `get` fails every test. */
const MAX_SHOWN_FINDINGS = 3
const MAX_SHOWN_CALLS = 8
/** A saved list with more operations than this is abridged to the last ones up to the wrong one. */
const MAX_SHOWN_OPERATIONS = 60
const EXCERPT_OPERATIONS = 15
/** The maximum length of a printed answer, in characters. A terminal would wrap longer ones over many lines. */
const MAX_ANSWER_LENGTH = 120
const MAX_COMMENT_LENGTH = 500

export interface SavedFinding extends Finding {
  readonly file: string
  /** The file with the engine's full output, or undefined if the engine printed nothing. */
  readonly outputFile?: string | undefined
  /** The command that repeats the failure. */
  readonly repeat: string
}

/** Returns the text of a finding's file, which begins with its explanation. */
export function explainedFindingFile(run: string, finding: Finding): string {
  const { title, expected, actual, details = [] } = findingInEnglish(finding)
  const steps = (finding.steps ?? []).map((step) => `  ${findingStepLine(step)}`)
  const lines = [
    title,
    ...(expected === undefined ? [] : formatMismatch(expected, actual)),
    ...(steps.length === 0 ? [] : ['after these steps:', ...steps]),
    ...details,
  ]
  const comments = lines.flatMap((line) => line.split('\n')).map((line) => truncateLine(line, MAX_COMMENT_LENGTH))
  return formatFindingFile(run, finding, comments)
}

/**
 * Saves a finding as a file that `engine replay` accepts. The same finding always gets the same file name.
 * @param run the name of the run that found it
 * @param repeatCommandOf returns the command that repeats it
 * @param engineName the name that the engine gives itself
 */
export async function saveFinding(
  { createFile, openWriter, replaceFolder }: Pick<CommandContext, 'createFile' | 'openWriter' | 'replaceFolder'>,
  run: string,
  finding: Finding,
  repeatCommandOf: (file: string) => string,
  engineName?: string,
): Promise<SavedFinding> {
  const content = withEngineName(explainedFindingFile(run, finding), engineName)
  // The number of attempts depends on the machine, so it must not affect the file name.
  const hashedContent = isIntermittent(finding.rate) ? content : withoutRateLine(content)
  // The log and the folder replace older ones, so they never take a name that the user has chosen.
  const hash =
    /\/([\da-f]{8})\.ops$/.exec(finding.replayedFile ?? '')?.[1] ??
    crc32c(Buffer.from(hashedContent)).toString(16).padStart(8, '0')
  const savedIn = `${ENGINE_FAILURES_FOLDER}/${hash}`
  const file = finding.replayedFile ?? `${savedIn}.ops`
  const command = repeatCommandOf(file)
  try {
    await createFile(file, Buffer.from(content))
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'DISK_ALREADY_EXISTS')) throw thrown
  }
  const outputFile = finding.allOutput === undefined ? undefined : `${savedIn}.log`
  if (outputFile !== undefined) await writeWhole(await openWriter(outputFile), [Buffer.from(finding.allOutput ?? '')])
  const savedFinding = { ...finding, allOutput: undefined, file, outputFile, repeat: command }
  if (finding.remains === undefined) return savedFinding
  await replaceFolder(savedIn, await unpackCrashImage(finding.remains))
  return { ...savedFinding, remains: { ...finding.remains, contents: undefined, savedIn } }
}

/**
 * Returns a link that shows a finding on the Workbench, or undefined if the finding is too long for a link. The link
 * has no details or stack traces, which can quote code.
 */
export async function linkToFinding(run: string, finding: Finding): Promise<string | undefined> {
  const { title, expected, actual } = findingInEnglish(finding)
  const lines = [title, ...(expected === undefined ? [] : formatMismatch(expected, actual))]
  const comments = lines.map((line) => truncateLine(line.replace(/\n[^]*/, ''), MAX_COMMENT_LENGTH))
  const payload = await encodeLinkPayload(withoutOriginalList(formatFindingFile(run, finding, comments)))
  return payload === undefined ? undefined : linkToPage(OPERATIONS_ADDRESS + payload)
}

/** The word with which the line of a result begins. */
export const verdictLabels = {
  failed: 'FAILED',
  incomplete: 'incomplete',
  inapplicable: 'n/a',
  passed: 'passed',
} as const

/** Formats the verdict of a run, followed by its findings. `summary` says what the run tests. */
export function formatRunResult(
  name: string,
  summary: string,
  result: Omit<RunResult, 'findings'> & { readonly findings: readonly SavedFinding[] },
): string {
  const { findings, checks, notes, gaps = [], skipped, tookMs } = result
  const status = verdictLabels[runVerdict(result)]
  const seconds = `${(tookMs / 1000).toFixed(1)} s`
  const words = (skipped && english(skipped)) ?? `${summary}: ${pluralize(checks, 'check')} in ${seconds}`
  const repeated = findings.find(({ sameAs }) => sameAs !== undefined)
  const more = [...[...gaps, ...notes].map(english), ...(repeated === undefined ? [] : [sameAsText(repeated)])]
  const lines = [`${status.padEnd(10)} ${name.padEnd(13)} ${words}`, ...more.map((note) => `${' '.repeat(25)}${note}`)]
  return `${lines.join('\n')}\n${formatFindings(findings.filter(({ sameAs }) => sameAs === undefined))}`
}

const sameAsText = ({ sameAs, file }: SavedFinding): string =>
  `Probably the defect that ${sameAs} has found: correct that one first. Saved as ${file}`

function formatFindings(findings: readonly SavedFinding[]): string {
  const blocks = findings.slice(0, MAX_SHOWN_FINDINGS).map(formatFinding)
  const others = findings.length - blocks.length
  const omissionLines = others > 0 ? [`\n  ${pluralize(others, 'more failure')}: see ${ENGINE_FAILURES_FOLDER}/\n`] : []
  return [...blocks, ...omissionLines, ...(findings.length > 0 ? ['\n'] : [])].join('')
}

/** Formats a finding as an indented block that begins and ends with a line break. */
export function formatFinding({
  file,
  outputFile,
  suspects = [],
  ...finding
}: Finding & Partial<SavedFinding>): string {
  const shownFinding = withoutDuplicateOutput(finding)
  const { steps, expected, actual, notes } = explainFinding(shownFinding)
  const operations = (finding.operations ?? '')
    .split('\n')
    .filter((line) => line !== '' && !/^(?:#|column-families )/.test(line))
  const { beside, others } = groupOutputByOperation(operations, finding.output)
  const isLong = file !== undefined && operations.length > MAX_SHOWN_OPERATIONS
  const end = (isLong && operations.findIndex((line) => line.endsWith('# wrong answer')) + 1) || operations.length
  const start = isLong ? Math.max(0, end - EXCERPT_OPERATIONS) : 0
  const omissionLines = (count: number) => (count === 0 ? [] : [`  … ${pluralize(count, 'more operation')}`])
  const numberOf = (index: number) => `${String(index + 1).padStart(String(operations.length + steps.length).length)}. `
  const stepLines = [
    ...omissionLines(start),
    ...operations
      .slice(start, end)
      .flatMap((line, index) => [`  ${numberOf(start + index)}${line}`, ...outputLines(beside.get(start + index))]),
    ...omissionLines(operations.length - end),
    ...steps.map((step, index) => `  ${numberOf(operations.length + index)}${findingStepLine(step)}`),
  ]
  const lines = [
    english(shownFinding.title),
    ...(stepLines.length === 0 ? [] : ['', ...stepLines, '']),
    ...(expected === undefined
      ? []
      : formatMismatch(english(expected), english(actual ?? 'nothing'), typeof actual === 'object')),
    ...describeFailureRate(finding.rate).map(english),
    ...(finding.settings === undefined ? [] : [`with the settings ${formatSettings(finding.settings)}`]),
    ...notes.map(english),
    ...(suspects.length === 0 ? [] : [english(text('engines.suspects')), ...placeLines(suspects)]),
    ...others.flatMap((output) => [outputHeading(output), ...outputLines(output.printed)]),
    ...(finding.remains === undefined ? [] : powerLossLines(finding.remains)),
    ...(file === undefined ? [] : [`saved as ${file}`]),
    ...(outputFile === undefined ? [] : [`full output of the engine: ${outputFile}`]),
  ]
  const indentedLines = withRowKeys(lines.flatMap((line) => line.split('\n'))).map((line) =>
    `  ${truncateLine(line)}`.trimEnd(),
  )
  return `\n${indentedLines.join('\n')}\n`
}

/** Formats places in the user's code as indented lines, each with its code. */
export function placeLines(places: readonly CodePlace[]): readonly string[] {
  const width = maxOf(places.map((place) => formatPlace(place).length))
  return places.map((place) => `  ${formatPlace(place).padEnd(width)}  ${truncateLine(place.code, MAX_ANSWER_LENGTH)}`)
}

/** Returns a step with its answer, in one line. */
export const findingStepLine = ({ operation, answer }: FindingStep): string =>
  answer === undefined ? english(operation) : `${english(operation)}  -> ${english(answer)}`

/** Lists the last unsynced calls before a power loss, and where the surviving files are saved. */
function powerLossLines({ calls, savedIn }: CrashImage): readonly string[] {
  const lines: string[] = []
  if (calls.length > 0) lines.push(english(text('engines.unsyncedCalls')))
  if (calls.length > MAX_SHOWN_CALLS) lines.push(`  … ${pluralize(calls.length - MAX_SHOWN_CALLS, 'earlier call')}`)
  for (const line of formatUnsyncedCalls(calls.slice(-MAX_SHOWN_CALLS))) lines.push(`  ${line}`)
  if (savedIn !== undefined) {
    lines.push(`The files left after the power loss are in ${savedIn}/${crashImageNames.directory}/`)
    if (calls.length > MAX_SHOWN_CALLS) lines.push(`All calls are in ${savedIn}/${crashImageNames.calls}`)
  }
  return lines
}

/**
 * Formats the expected and the actual answer. Long answers are shown from where they differ. Errors can have several
 * lines.
 */
function formatMismatch(expected: string, actual = 'nothing', isSentence = false): readonly string[] {
  if (actual.includes('\n')) return [`expected ${expected}`, `got      ${actual}`]
  let commonLength = 0
  while (commonLength < expected.length && expected[commonLength] === actual[commonLength]) commonLength += 1
  const start = expected.lastIndexOf(' ', commonLength) + 1
  const excerptOf = (answer: string) =>
    truncateLine(
      start <= MAX_ANSWER_LENGTH / 2 ? answer : `… ${answer.slice(start) || 'no more'}`,
      isSentence ? undefined : MAX_ANSWER_LENGTH,
    )
  return [`expected ${excerptOf(expected)}`, `got      ${excerptOf(actual)}`]
}
