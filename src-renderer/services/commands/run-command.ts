import { toApiError } from '../connection/api-client'
import { notice } from '../notice'
import { findCommand } from './command-registry'

/**
 * Shows a notice if the command is disabled or fails.
 *
 * @returns whether it succeeded
 */
export async function runCommand(id: string): Promise<boolean> {
  const command = findCommand(id)
  if (command === undefined) return false
  const reason = command.unavailable?.()
  if (reason !== undefined) {
    notice.value = { kind: 'reason', title: command.title(), text: reason }
    return false
  }
  return runAction(command.title(), command.run)
}

/**
 * Shows a notice if the action fails.
 *
 * @param title of the notice: what the user wanted
 * @returns whether it succeeded
 */
export async function runAction(title: string, run: () => unknown): Promise<boolean> {
  try {
    await run()
    return true
  } catch (thrown) {
    notice.value = { kind: 'error', title, error: toApiError(thrown) }
    return false
  }
}
