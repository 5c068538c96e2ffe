import { withoutRepeatedAdvice } from '#base/errors/repeated-advice'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { shellJoin } from '#base/strings/shell-words'
import { text } from '#locales/app/text'
import type { BatchImportResult } from '#tools/row-files/common/import-batches'
import { markPartlyDone, type CommandContext } from '../command'
import type { ImportOptions } from './file-options'

/**
 * Adds the last finished line, and the command that continues after it, to the error of an import.
 *
 * @param resumeOptions the options of that command, apart from `--from-line`
 */
export function unfinishedImportError(
  error: SandboxError,
  { accepted, refused, doneLine, sentLine }: BatchImportResult,
  resumeOptions: readonly string[],
  options: ImportOptions,
  context: CommandContext,
): SandboxError {
  const fromLine = doneLine + 1
  const lines: string[] = []
  if (accepted + refused > 0) {
    const [refusedRows, orRefused] = refused > 0 ? [`, ${pluralize(refused, 'row')} refused`, ' or refused'] : ['', '']
    const done = `Wrote ${pluralize(accepted, 'row')}${refusedRows}. Every row up to line ${doneLine} is written${orRefused}`
    lines.push(sentLine > doneLine ? `${done}.` : `${done}, and no later one.`)
  } else if (sentLine === doneLine) lines.push('No row was written.')
  if (sentLine > doneLine) {
    const resumeEffect = options.replace ? 'Continuing writes them again.' : 'Continuing refuses them as duplicates.'
    lines.push(`Some rows in lines ${fromLine} to ${sentLine} may have been written. ${resumeEffect}`)
  }
  const command = `${context.program} ${shellJoin(resumeArguments(fromLine, resumeOptions, options))}`
  lines.push(
    options.positionals[1] === '-' ? `To continue, pass the same input to: ${command}` : `To continue, run: ${command}`,
  )
  // The advice to read the key suits only a single write.
  const reason = withoutRepeatedAdvice([error.fullText], text('advice.readKey'))
  const description = text.inline`${reason}\n${lines.join('\n')}`
  const details = { ...error.details, written: accepted, refused, fromLine, sentLine }
  return markPartlyDone(new SandboxError(error.code, description, { details, cause: error }))
}

function resumeArguments(fromLine: number, repeated: readonly string[], options: ImportOptions): readonly string[] {
  const given = [...repeated, '--from-line', String(fromLine)]
  const looksLikeOption = options.positionals.some((word) => /^-./.test(word))
  return [
    'table',
    'import',
    ...(looksLikeOption ? [...given, '--', ...options.positionals] : [...options.positionals, ...given]),
  ]
}
