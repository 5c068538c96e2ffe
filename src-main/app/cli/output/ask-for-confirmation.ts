import type { CommandContext } from '../command'

/** Asks whether to continue. The answer is no if standard input has ended. */
export async function askForConfirmation(context: CommandContext): Promise<boolean> {
  context.output.note('Continue? Type "yes":')
  for await (const line of context.readLines()) return /^y(?:es)?$/i.test(line.trim())
  return false
}
