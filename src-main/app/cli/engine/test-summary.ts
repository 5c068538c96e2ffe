import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { exitStatus, programCommand, type CommandContext } from '../command'
import type { Option, ParsedOptions } from '../options'
import { isLoadError, truncateLine } from './engine-command'
import { junitOption, reportAsJunit, type JunitCase } from './junit'

export const summaryOption: Option = {
  name: 'summary',
  placeholder: 'FILE',
  help: 'also append the result to FILE as Markdown, such as $GITHUB_STEP_SUMMARY',
}

/** A defect that fails the test. */
interface ReportedDefect {
  readonly title: string
  /** The description of the defect, as the terminal shows it. */
  readonly details: string
  /** The file of the saved failure, or undefined if no single run shows the defect. */
  readonly file: string | undefined
  /** The command that replays the defect. */
  readonly repeat: string
  /** A link that opens the defect, or undefined if it does not fit in one. */
  readonly link: string | undefined
}

/** The result of `engine test`. */
export interface TestReport {
  readonly cases: readonly JunitCase[]
  readonly defects: readonly ReportedDefect[]
  /** Remarks on the whole test, as lines of plain text. */
  readonly notes: readonly string[]
  readonly hasBaseline: boolean
  /** Whether a run or check could not be done, ended early, or left out operations. */
  readonly isIncomplete: boolean
}

/** The engine that a report is about. */
export interface TestSubject {
  readonly suite: string
  /** The folder of the saved failures. With a summary, it gets a README.md. */
  readonly folder: string
  /** The arguments that name the subject in suggested commands. */
  readonly words: string
  /** The redacted arguments that replace `words` in report files, which others read. */
  readonly sharedWords: string
}

type ProgramContext = Pick<CommandContext, 'program'>

/** The maximum number of defects in a summary. These limits keep it far below the 1 MiB that GitHub accepts from a step. */
const MAX_SHOWN_DEFECTS = 10
const MAX_SHOWN_CASES = 40
const MAX_DETAILS_LENGTH = 4_000
const MAX_LINK_LENGTH = 16_000

/** Writes the files of `--junit` and `--summary`, even if the code does not load. Returns the test's exit status. */
export async function writeTestReports(
  context: CommandContext,
  options: ParsedOptions,
  subject: TestSubject,
  reportPromise: Promise<TestReport>,
): Promise<number> {
  const { suite, folder } = subject
  const redactedReport = reportPromise.then((report) => redactReport(report, subject))
  const file = options.text(summaryOption.name)
  const append = async (markdown: string) => {
    if (file !== undefined) await context.appendFile(file, Buffer.from(markdown))
  }
  const junit = { file: options.text(junitOption.name), suite }
  const cases = redactedReport.then((report) => report.cases)
  await reportAsJunit(context, junit, cases).catch(async (thrown: unknown) => {
    const reason = codeBlock(truncateLine(SandboxError.from(thrown).message, MAX_DETAILS_LENGTH))
    if (isLoadError(thrown)) await append(`\n## ❌ ${escapeMarkdown(suite)} does not load\n\n${reason}\n`)
    throw thrown
  })
  const report = await redactedReport
  await append(summaryMarkdown(context, suite, report))
  if (file !== undefined && report.defects.length > 0) {
    const defectSections = report.defects.map((defect) => defectMarkdown(context, defect, Infinity))
    const readmeParts = [
      `# ${escapeMarkdown(suite)}`,
      `The commands expect this folder as ${folder}/ in your project.`,
      ...defectSections,
    ]
    await context.replaceFile(`${folder}/README.md`, Buffer.from(`${readmeParts.join('\n\n')}\n`))
  }
  const hasOutcome = (kind: string) => report.cases.some(({ outcome }) => outcome?.kind === kind)
  return hasOutcome('failure') ? exitStatus.failed : hasOutcome('error') ? exitStatus.incomplete : exitStatus.ok
}

function redactReport(report: TestReport, { words, sharedWords }: TestSubject): TestReport {
  const redact = (text: string) => text.split(words).join(sharedWords)
  return {
    ...report,
    notes: report.notes.map(redact),
    defects: report.defects.map((each) => ({ ...each, details: redact(each.details), repeat: redact(each.repeat) })),
    cases: report.cases.map((testCase) => {
      const { outcome } = testCase
      if (outcome?.details === undefined) return testCase
      return { ...testCase, outcome: { ...outcome, details: redact(outcome.details) } }
    }),
  }
}

function verdictOf(suite: string, { defects, hasBaseline, isIncomplete }: TestReport): string {
  if (defects.length > 0) return `❌ ${suite}: ${pluralize(defects.length, hasBaseline ? 'new defect' : 'defect')}`
  if (isIncomplete) return `⚠️ ${suite}: no ${hasBaseline ? 'new ' : ''}defect, but the test is incomplete`
  return `✅ ${suite}: ${hasBaseline ? 'no new defect' : 'passed'}`
}

const outcomeLabels = { skipped: 'skipped', error: '**incomplete**', failure: '**failed**' } as const

function summaryMarkdown(context: ProgramContext, suite: string, report: TestReport): string {
  const { cases, defects, notes } = report
  const rows = cases.slice(-MAX_SHOWN_CASES).map(({ name, outcome }) => {
    const result = outcome === undefined ? 'passed' : outcomeLabels[outcome.kind]
    return `| ${escapeMarkdown(name)} | ${result} | ${escapeMarkdown(outcome?.message ?? '')} |`
  })
  const omittedCount = defects.length - MAX_SHOWN_DEFECTS
  const parts = [
    `## ${verdictOf(escapeMarkdown(suite), report)}`,
    ...notes.map(escapeMarkdown),
    ...defects.slice(0, MAX_SHOWN_DEFECTS).map((defect) => defectMarkdown(context, defect, MAX_LINK_LENGTH)),
    ...(omittedCount > 0 ? [`${pluralize(omittedCount, 'more defect')}: see README.md among the saved failures.`] : []),
    '<details><summary>All tests</summary>',
    ['| test | result | |', '| --- | --- | --- |', ...rows].join('\n'),
    '</details>',
  ]
  return `\n${parts.join('\n\n')}\n`
}

function defectMarkdown(
  context: ProgramContext,
  { title, details, file, repeat, link }: ReportedDefect,
  maxLinkLength: number,
): string {
  const commandBlock = (argument: string) => codeBlock(programCommand(context, shellQuote(argument)), 'sh')
  const openInstructions = (): readonly string[] => {
    if (link !== undefined && link.length <= maxLinkLength) {
      if (link.startsWith('https://')) return [`[Open it on the website](${link})`]
      // GitHub and GitLab remove links with other schemes.
      const instruction = 'Run this, or paste the link into Search in the window or on the website:'
      return ['<details><summary>Open it with a link</summary>', instruction, commandBlock(link), '</details>']
    }
    if (file === undefined) return []
    return ['It does not fit in a link. Drop the saved file on the window or the website, or run:', commandBlock(file)]
  }
  return [
    `### ${escapeMarkdown(title)}`,
    codeBlock(truncateLine(details.replace(/^\n+/, '').trimEnd(), MAX_DETAILS_LENGTH)),
    file === undefined ? 'Try it again:' : 'Download the saved failures into your project, and replay it:',
    codeBlock(repeat, 'sh'),
    ...openInstructions(),
  ].join('\n\n')
}

const withoutControls = (text: string): string =>
  text.replace(/(?![\n\t])[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu, '\uFFFD')

/** Escapes a text as one line of Markdown, because the user's code chooses some of these texts. */
const escapeMarkdown = (text: string): string =>
  withoutControls(truncateLine(text.replace(/\s+/g, ' '))).replace(/[\\`*_[\]<>|&~#!$@]|:(?=\S)|(?<=www)\./g, '\\$&')

/** Returns a Markdown code block whose fence is longer than any in the text. */
function codeBlock(text: string, language = 'text'): string {
  const fence = '`'.repeat(
    maxOf(
      (text.match(/`+/g) ?? []).map(({ length }) => length),
      2,
    ) + 1,
  )
  return `${fence}${language}\n${withoutControls(text)}\n${fence}`
}
