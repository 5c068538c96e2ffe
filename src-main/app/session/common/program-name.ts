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
  // `npm start` runs only in a clone, where no command is installed.
  const isNpmStart = environment['npm_lifecycle_script']?.includes('launcher/start.mjs') === true
  if (environment['npm_command'] !== 'exec' && !isNpmStart) return 'dingo-sandbox'
  if (programFolder.split(/[\\/]/).includes('node_modules')) return `npx ${name}`
  return `npx ${programFolder === workingDirectory ? '.' : shellQuote(programFolder)}`
}
