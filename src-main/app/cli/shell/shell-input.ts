import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { quoteForPosix } from '#base/strings/shell-words'
import { tokenizeLine } from '#base/strings/split-command-line'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { CommandContext } from '../command'
import { expandAlias } from './aliases'
import type { ShellTerminal } from './shell-context'

/** Reads the shell's next line from a terminal or a pipe. Resolves with undefined at the end. */
export type LineSource = (prompt: string, signal: AbortSignal) => Promise<string | undefined>

/**
 * Converts the words after `begin` into a statement of `txn`.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function beginStatement(words: readonly string[]): string {
  const kind = words.join(' ').toLowerCase()
  if (kind === 'pessimistic') return 'begin pessimistic'
  if (['', 'transaction', 'work'].includes(kind)) return 'begin'
  throw usageError('Type "begin" or "begin pessimistic".', 'For options, start with txn, such as: txn --table NAME.')
}

/**
 * Yields the lines of `txn` as the user types them, with the shell's aliases expanded.
 * @param begin the statement that has started the transaction, unless the user typed `txn`
 */
export async function* transactionLines(read: LineSource, signal: AbortSignal, begin?: string): AsyncGenerator<string> {
  if (begin !== undefined) yield begin
  for (let line = await read('txn> ', signal); line !== undefined; line = await read('txn> ', signal)) {
    const { words, isUnfinished, operator } = tokenizeLine(line)
    if (words.length === 0) continue
    const label = words[0]?.endsWith(':') ? words.slice(0, 1) : []
    const [firstWord = '', ...rest] = words.slice(label.length)
    const [verb = ''] = firstWord.toLowerCase() === 'keys' ? [firstWord] : expandAlias([firstWord])
    if (verb === 'exit' || line.trim() === '\\q') return
    // `txn` refuses a malformed line, and then does not commit the others.
    yield isUnfinished || operator !== undefined ? line : [...label, verb, ...rest].map(quoteForPosix).join(' ')
    if (begin !== undefined && label.length === 0 && (verb === 'commit' || verb === 'rollback')) return
  }
}

/** Returns the standard input of a command in the shell. Calls `onRead` before the command waits for the user. */
export function commandInput(
  context: CommandContext,
  readLine: LineSource,
  terminal: ShellTerminal | undefined,
  onRead: () => void,
): Pick<CommandContext, 'readLines' | 'readKeys' | 'readStandardInput' | 'readChunks'> {
  const { signal } = context
  async function* readUntilEnd(readNext: () => Promise<string | undefined>): AsyncGenerator<string> {
    onRead()
    for (let text = await readNext(); text !== undefined; text = await readNext()) yield text
  }
  const readLines = () => readUntilEnd(() => readLine('', signal))
  const readStandardInput = async () => {
    if (terminal === undefined)
      throw usageError('The shell is reading its commands from standard input.', 'Name a file instead of -.')
    context.output.note('Type or paste the input. End it with Ctrl+D on an empty line.')
    const lines: string[] = []
    for await (const line of readLines()) lines.push(line)
    if (signal.aborted) throw new SandboxError('CANCELLED', 'Reading the input was cancelled.')
    return encodeExactly(lines.join('\n'))
  }
  return {
    readLines,
    readStandardInput,
    readKeys: () => readUntilEnd(async () => terminal?.readKey(signal)),
    async *readChunks(path) {
      if (path === '-') yield await readStandardInput()
      else yield* context.readChunks(path)
    },
  }
}
