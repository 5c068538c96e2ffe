import { textOfFile } from '#app/session/common/file-kind'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { explainsFailure, type DefectSignature } from '#tools/workbench/defect-signature'
import { programCommand, type CommandContext } from '../command'
import { usageError, type Option, type ParsedOptions } from '../options'
import { truncateLine } from './engine-command'
import type { JunitCase } from './junit'

export const keepGoingOption: Option = { name: 'keep-going', help: 'continue after a defect to find different ones' }
export const baselineOption: Option = {
  name: 'baseline',
  placeholder: 'FILE',
  help: 'report only defects that are not in FILE, the output of an earlier test with --keep-going --json',
}

/** A defect that the baseline lists. */
export interface KnownDefect {
  /** The name of the `engine test` run that found the defect. */
  readonly run: string
  readonly title: string
  readonly signature: DefectSignature
  /** Whether its operations pass sometimes, so that a test can miss it. */
  readonly isIntermittent: boolean
}

/** The defects that an earlier test has found. */
export interface Baseline {
  readonly file: string
  readonly defects: readonly KnownDefect[]
  /** Whether the earlier test stopped at a first defect, so that it may have missed others. */
  readonly isPartial: boolean
  /** The command that regenerates the baseline. */
  readonly update: string
}

type Fields = Readonly<Record<string, unknown>>
const fieldsOf = (value: unknown): Fields => Object(value) as Fields
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

/**
 * Reads the file of `--baseline`, if there is one.
 * @param words the arguments after `engine test`, for the command that regenerates the file
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function readBaseline(
  context: CommandContext,
  options: ParsedOptions,
  words: string,
): Promise<Baseline | undefined> {
  const file = options.text(baselineOption.name)
  if (file === undefined) return undefined
  const update = programCommand(context, ['engine test', words, '--keep-going --json >', shellQuote(file)].join(' '))
  const unusableError = (why: string) => new SandboxError('INVALID_ARGUMENT', `${why} To create one, run:\n${update}`)
  const bytes = await context.readFile(file).catch((thrown: unknown) => {
    throw SandboxError.is(thrown, 'DISK_NOT_FOUND') ? unusableError(`The baseline ${file} does not exist.`) : thrown
  })
  const text = textOfFile(bytes).trim()
  if (text === '') throw unusableError(`The baseline ${file} is empty.`)
  const results = parseJsonValues(text)
    .map(fieldsOf)
    .filter((each) => 'run' in each && 'findings' in each)
  const defects = results.flatMap((result) =>
    [...listOf(result['findings']), ...listOf(result['known'])].map((finding) =>
      parseKnownDefect(result['run'], fieldsOf(finding)),
    ),
  )
  if (results.length === 0 || defects.includes(undefined)) {
    throw unusableError(`The baseline ${file} is not JSON output from this version of "engine test".`)
  }
  const isPartial = defects.length > 0 && results.some((result) => !('known' in result))
  return { file, defects: defects.filter((each) => each !== undefined), isPartial, update }
}

/** Parses JSON lines, or a single JSON value that a formatter has spread over many lines. */
function parseJsonValues(text: string): readonly unknown[] {
  const tryParse = (json: string): readonly unknown[] | undefined => {
    try {
      return [JSON.parse(json)].flat()
    } catch {
      return undefined
    }
  }
  return tryParse(text) ?? text.split('\n').flatMap((line) => tryParse(line) ?? [])
}

function parseKnownDefect(run: unknown, finding: Fields): KnownDefect | undefined {
  const { symptom, needs } = fieldsOf(finding['signature'])
  const { failures, attempts } = fieldsOf(finding['rate'])
  const title = finding['title']
  if (typeof run !== 'string') return undefined
  if (typeof symptom !== 'string' || typeof title !== 'string' || !Array.isArray(needs)) return undefined
  return {
    run,
    title,
    signature: { symptom, needs: needs.map(String) },
    isIntermittent: failures !== attempts,
  }
}

/** Whether the baseline has a defect that explains a finding. */
export const isInBaseline = (baseline: Baseline | undefined, run: string, signature: DefectSignature): boolean =>
  baseline?.defects.some((defect) => defect.run === run && explainsFailure(defect.signature, signature)) === true

/**
 * Returns the titles of a run's known defects that this test no longer finds, except intermittent ones.
 * @param leftOut the checks and kinds of operations that the test has not tried
 */
export const goneFromBaseline = (
  baseline: Baseline | undefined,
  run: string,
  found: readonly DefectSignature[],
  leftOut: readonly string[],
): readonly string[] =>
  (baseline?.defects ?? [])
    .filter(({ run: defectRun, signature }) => defectRun === run && !found.some((each) => isRelated(each, signature)))
    .filter(({ isIntermittent }) => !isIntermittent)
    .filter(({ signature }) => ![signature.symptom, ...signature.needs].some((each) => leftOut.includes(each)))
    .map(({ title }) => `${run}: ${title}`)

const isRelated = (one: DefectSignature, other: DefectSignature): boolean =>
  explainsFailure(one, other) || explainsFailure(other, one)

export interface BaselineComparison {
  readonly fresh: number
  readonly known: number
  readonly gone: readonly string[]
  /** The searches that could not continue after a defect. */
  readonly endedEarly: readonly string[]
  /** One entry for each search that skipped operations, such as `scan, flush in volume`. */
  readonly leftOut: readonly string[]
}

const ENDED_EARLY_WARNING = 'Ended early, so other defects may be hidden'
const LEFT_OUT_WARNING = 'Left out after a crash, so other defects may be hidden'

/**
 * Returns the outcome of a case without new defects. JUnit has no word for an expected failure; pytest also reports one
 * as skipped.
 */
export function knownOutcome(
  knownCount: number,
  endedEarly: boolean,
  leftOut: readonly string[] = [],
): JunitCase['outcome'] {
  if (endedEarly) return { kind: 'skipped', message: ENDED_EARLY_WARNING }
  if (leftOut.length > 0) return { kind: 'skipped', message: `${LEFT_OUT_WARNING}: ${leftOut.join(', ')}` }
  return knownCount === 0 ? undefined : { kind: 'skipped', message: pluralize(knownCount, 'known defect') }
}

const MAX_NAMED_DEFECTS = 20

/** Describes the comparison with the baseline for the terminal and the summary. The last line may be a command. */
export function baselineLines(baseline: Baseline | undefined, comparison: BaselineComparison): readonly string[] {
  const { fresh, known, gone, endedEarly, leftOut } = comparison
  const warnings = [
    ...(endedEarly.length === 0 ? [] : [`${ENDED_EARLY_WARNING}: ${endedEarly.join(', ')}.`]),
    ...(leftOut.length === 0 ? [] : [`${LEFT_OUT_WARNING}: ${leftOut.join('; ')}.`]),
  ]
  if (baseline === undefined) return warnings
  const { file, isPartial, update } = baseline
  const isDoubtful = isPartial && fresh > 0
  return [
    `Compared with ${file}: ${fresh} new, ${known} known, ${gone.length} no longer found.`,
    ...gone
      .slice(0, MAX_NAMED_DEFECTS)
      .map((title) => `No longer found: ${truncateLine(title.replace(/\s+/g, ' '), 120)}`),
    ...(gone.length > MAX_NAMED_DEFECTS ? [`And ${pluralize(gone.length - MAX_NAMED_DEFECTS, 'other')}.`] : []),
    ...warnings,
    ...(isDoubtful ? [`${file} was made without --keep-going, so it may lack defects that were already there.`] : []),
    ...(isDoubtful || (gone.length > 0 && fresh === 0) ? [`To update the baseline: ${update}`] : []),
  ]
}

/** Whether a test continues after a defect. @throws SandboxError INVALID_ARGUMENT */
export function keepsGoing(options: ParsedOptions): boolean {
  const isRequested = options.flag(keepGoingOption.name) || options.text(baselineOption.name) !== undefined
  if (isRequested && options.flag('watch')) {
    throw usageError('--watch stops at the first defect', 'Omit it, or omit --baseline and --keep-going')
  }
  return isRequested
}
