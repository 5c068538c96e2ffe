import { appendFile, chmod, mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { printableLine } from '../../shared/visible-text'
import { quoted } from '../../shared/shell-words'
import type { Command } from '../command'
import type { ParsedOptions } from '../options'

export const MOST_HISTORY_LINES = 1_000

/** Lines from earlier sessions, newest first. None if the file cannot be used: a shell also works without it. */
export async function readHistory(path: string): Promise<string[]> {
  try {
    await chmod(path, 0o600)
    const lines = (await readFile(path, 'utf8')).split('\n').filter((line) => line !== '')
    const kept = lines.slice(-MOST_HISTORY_LINES)
    if (lines.length > 2 * MOST_HISTORY_LINES) await writeFile(path, `${kept.join('\n')}\n`)
    return kept.filter((line, index) => line !== kept[index - 1] && line === printableLine(line)).reverse()
  } catch {
    return []
  }
}

/** Appends, so that shells which run at the same time keep each other's lines. */
export async function addToHistory(path: string, line: string): Promise<void> {
  if (line !== printableLine(line)) return
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
    .then(() => appendFile(path, `${line}\n`, { mode: 0o600 }))
    .catch(() => undefined)
}

/** Their values are data, or settings of engines. */
const secretOptions = ['set', 'exec', 'where', 'vector']

/** A command without what may be secret: values, and the settings of engines. Undefined if it has none. */
export function withoutSecrets(path: readonly string[], command: Command, options: ParsedOptions): string | undefined {
  if (secretOptions.some((name) => options.flag(name))) return path.join(' ')
  if (path.at(-1) !== 'put') return undefined
  // Without its options, the recalled line would write to another cluster, table or key.
  const given = command.options.flatMap(({ name, placeholder }) =>
    options.texts(name).flatMap((value) => (placeholder === undefined ? [`--${name}`] : [`--${name}`, value])),
  )
  // A single word is a row or a value.
  const key = options.words.length > 1 ? options.words.slice(0, 1) : []
  return `${[...path, ...given, ...key].map(quoted).join(' ')} `
}
