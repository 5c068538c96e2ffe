import { SandboxError } from '#base/errors/sandbox-error'
import { shellJoin } from '#base/strings/shell-words'
import { english, text } from '#locales/app/text'
import type { Sentences } from '#locales/text'
import type { BatchImportResult } from '#tools/row-files/common/import-batches'
import { markPartlyDone, type CommandContext } from '../command'
import type { ParsedOptions } from '../options'

/**
 * Adds the last finished line, and the command that continues after it, to the error of an import.
 *
 * @param resumeOptions the options of that command, apart from `--from-line`
 */
export function unfinishedImportError(
  error: SandboxError,
  { accepted, refused, doneLine, sentLine }: BatchImportResult,
  resumeOptions: readonly string[],
  options: ParsedOptions,
  context: CommandContext,
): SandboxError {
  const fromLine = doneLine + 1
  // Remove the advice to read the key, which suits only a single write.
  const reason = error.message.replaceAll(` ${english(text('advice.readKey'))}`, '')
  const lines: Sentences[] = []
  if (accepted + refused > 0) {
    const rows = (count: number) => text('commandErrors.rowCount', { count: count.toLocaleString('en') })
    const done =
      refused > 0
        ? text('commandErrors.writtenOrRefused', { written: rows(accepted), refused: rows(refused), doneLine })
        : text('commandErrors.written', { written: rows(accepted), doneLine })
    lines.push(
      sentLine > doneLine ? text('commandErrors.doneAtLeast', { done }) : text('commandErrors.doneExactly', { done }),
    )
  } else if (sentLine === doneLine) lines.push(text('commandErrors.noRowWritten'))
  if (sentLine > doneLine) {
    const resumeEffect = options.flag('replace')
      ? text('commandErrors.writesAgain')
      : text('commandErrors.refusesAgain')
    lines.push([text('commandErrors.maybeWritten', { fromLine, sentLine }), resumeEffect])
  }
  const command = `${context.program} ${shellJoin(resumeArguments(fromLine, resumeOptions, options))}`
  lines.push(
    options.positionals[1] === '-'
      ? text('commandErrors.continueWithInput', { command })
      : text('commandErrors.continueImport', { command }),
  )
  const description = [reason, ...lines]
  const message = description.map(english).join('\n')
  const details = { ...error.details, written: accepted, refused, fromLine, sentLine }
  return markPartlyDone(new SandboxError(error.code, description, { message, details, cause: error }))
}

function resumeArguments(fromLine: number, repeated: readonly string[], options: ParsedOptions): readonly string[] {
  const given = [...repeated, '--from-line', String(fromLine)]
  const looksLikeOption = options.positionals.some((word) => /^-./.test(word))
  return [
    'table',
    'import',
    ...(looksLikeOption ? [...given, '--', ...options.positionals] : [...options.positionals, ...given]),
  ]
}
