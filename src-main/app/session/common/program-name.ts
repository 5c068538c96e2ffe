import { shellQuote } from '#base/strings/shell-words'
import { name } from '../../../../package.json'

/**
 * Returns the command with which the user has started the program, for use in suggested commands. It is never
 * `npx dingo-sandbox`, which would look for another package.
 */
export function programName(
  environment: Readonly<Record<string, string | undefined>>,
  programFolder: string,
  workingDirectory: string,
): string {
  if (environment['npm_command'] !== 'exec') return 'dingo-sandbox'
  if (programFolder.split(/[\\/]/).includes('node_modules')) return `npx ${name}`
  return `npx ${programFolder === workingDirectory ? '.' : shellQuote(programFolder)}`
}
