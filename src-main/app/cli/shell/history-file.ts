import { appendFile, chmod, mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { quoteForPosix } from '#base/strings/shell-words'
import { printableLine } from '#base/strings/visible-text'
import { EXECUTABLE_PREFIX } from '#database/cluster/engines/user-engine'
import type { Command } from '../command'
import type { AnyOptions } from '../run'

export const MAX_HISTORY_LINES = 1_000

/** Reads the lines of earlier sessions, newest first. The history is optional, so an unusable file counts as empty. */
export async function readHistory(path: string): Promise<string[]> {
  try {
    await chmod(path, 0o600)
    const lines = (await readFile(path, 'utf8')).split('\n').filter((line) => line !== '')
    const kept = lines.slice(-MAX_HISTORY_LINES)
    if (lines.length > 2 * MAX_HISTORY_LINES) await writeFile(path, `${kept.join('\n')}\n`)
    return kept.filter((line, index) => line !== kept[index - 1] && line === printableLine(line)).reverse()
  } catch {
    return []
  }
}

/** Appends a line to the history file, so that shells which run at the same time keep each other's lines. */
export async function addToHistory(path: string, line: string): Promise<void> {
  if (line !== printableLine(line)) return
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
    .then(() => appendFile(path, `${line}\n`, { mode: 0o600 }))
    .catch(() => undefined)
}

/** Placeholders of options that take numbers, names, addresses or keys. Any other option may take a secret. */
const harmlessPlaceholders: ReadonlySet<string> = new Set(
  'ADDRESS CHECK DIR E ENGINE FILE HOST ID KEY KIND MS N NAME PORT REGION RUN S SECONDS SIZE STORE TIME TYPE'.split(
    ' ',
  ),
)
const isHarmless = (placeholder: string): boolean =>
  placeholder.match(/[A-Z]+/g)?.every((part) => harmlessPlaceholders.has(part)) ?? true
/** Matches a key that is safe to record. An unquoted row becomes several words, of which the first could pass for a key. */
const PLAIN_KEY = /^[\p{L}\p{N}_:./@ -]+$/u

/** Returns the line without its comment, which can contain anything. */
export const withoutComment = (line: string, words: readonly string[]): string =>
  line.includes('#') ? words.map(quoteForPosix).join(' ') : line

/**
 * Returns a command's line for the history without anything that may be secret, or undefined if all of it is harmless.
 * Call it only for a command that has succeeded: in any other, a value may be in the place of a name.
 */
export function withoutSecrets(path: readonly string[], command: Command, options: AnyOptions): string | undefined {
  const usedOptions = command.options.filter((option) => options.has(option))
  const values = [...options.positionals, ...usedOptions.flatMap((option) => options.textsOf(option))]
  const areOptionsHarmless = usedOptions.every(({ placeholder = '' }) => isHarmless(placeholder))
  if (!areOptionsHarmless || options.help || values.some((text) => text.startsWith(EXECUTABLE_PREFIX)))
    return path.join(' ')
  if (path.at(-1) !== 'put') return undefined
  // Without its options, the recalled line would write to another cluster, table or key.
  const optionArgs = options.argumentsFor(usedOptions)
  // Only `put KEY VALUE` has a key to keep: a single argument is a row or a value, which may be secret.
  const key =
    options.positionals.length === 2 ? options.positionals.slice(0, 1).filter((word) => PLAIN_KEY.test(word)) : []
  return `${[...path, ...optionArgs, ...key].map(quoteForPosix).join(' ')} `
}
