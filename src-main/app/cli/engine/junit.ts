import { SandboxError } from '#base/errors/sandbox-error'
import type { CommandContext } from '../command'
import type { Option } from '../options'
import { isLoadError } from './engine-command'

export const junitOption: Option = {
  name: 'junit',
  placeholder: 'FILE',
  help: 'also write the result as JUnit XML, for CI',
}

export interface JunitCase {
  readonly name: string
  readonly tookMs?: number | undefined
  /** The outcome, or undefined for a pass. `error` means that the case could not run, `skipped` that it need not run. */
  readonly outcome?:
    | { readonly kind: 'failure' | 'error' | 'skipped'; readonly message: string; readonly details?: string }
    | undefined
}

/** Returns the outcome of a case that could not test its subject. CI would show a skipped one as green. */
export const incompleteOutcome = (reason: string): JunitCase['outcome'] => ({
  kind: 'error',
  message: `Incomplete: ${reason}`,
})

/** Formats one test suite as the JUnit XML that Jenkins, GitLab and GitHub Actions read. */
export function junitXml(suite: string, cases: readonly JunitCase[]): string {
  const count = (kind: string) => cases.filter(({ outcome }) => outcome?.kind === kind).length
  const totals = formatAttributes({
    name: suite,
    tests: cases.length,
    failures: count('failure'),
    errors: count('error'),
    time: formatSeconds(cases.reduce((sum, { tookMs = 0 }) => sum + tookMs, 0)),
  })
  const lines = cases.map(({ name, tookMs = 0, outcome }) => {
    const start = `    <testcase ${formatAttributes({ classname: suite, name, time: formatSeconds(tookMs) })}`
    if (outcome === undefined) return `${start}/>`
    const { kind, message, details = '' } = outcome
    return `${start}>\n      <${kind} ${formatAttributes({ message })}>${escapeXml(details)}</${kind}>\n    </testcase>`
  })
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals}>`,
    `  <testsuite ${totals} ${formatAttributes({ skipped: count('skipped') })}>`,
    ...lines,
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n')
}

/** Writes the `--junit` file, if requested, even if the code does not load: CI would otherwise show an old result. */
export async function reportAsJunit(
  context: Pick<CommandContext, 'replaceFile'>,
  { file, suite }: { readonly file: string | undefined; readonly suite: string },
  casesPromise: Promise<readonly JunitCase[]>,
): Promise<void> {
  const write = async (cases: readonly JunitCase[]) => {
    if (file !== undefined) await context.replaceFile(file, Buffer.from(junitXml(suite, cases)))
  }
  const cases = await casesPromise.catch(async (thrown: unknown) => {
    const { message } = SandboxError.from(thrown)
    if (isLoadError(thrown)) await write([{ name: 'loads', outcome: { kind: 'error', message } }])
    throw thrown
  })
  await write(cases)
}

const formatSeconds = (ms: number): string => (ms / 1000).toFixed(3)

const formatAttributes = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}="${escapeXml(String(value)).replace(/[\n\t]/g, characterReference)}"`)
    .join(' ')

const characterReference = (character: string): string => `&#${character.charCodeAt(0)};`

/** Escapes text for XML, which cannot represent most control characters and lone surrogates, not even as references. */
const escapeXml = (text: string): string =>
  text
    .replace(/[&<>"\r]/g, characterReference)
    .replace(/(?![\n\t])[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, (bad) => `\\u${bad.charCodeAt(0).toString(16).padStart(4, '0')}`)
