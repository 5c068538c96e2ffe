import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { helpOrVersion } from './help'
import { programName } from './program-name'

const STANDARD_OUTPUT = 1

/** Loading the code that reports errors, or even `process.stdout`, takes longer than all the rest of `--help`. */
function tryToPrint(text: string): boolean {
  try {
    writeFileSync(STANDARD_OUTPUT, text)
    return true
  } catch {
    // `run` tries again, and reports the error.
    return false
  }
}

async function main(args: readonly string[]): Promise<void> {
  const text = helpOrVersion(args, programName(process.env, join(__dirname, '..', '..'), process.cwd()))
  if (text !== undefined && tryToPrint(text)) return
  const { useCodeCache } = await import('./code-cache')
  useCodeCache(__dirname)
  const { runInProcess } = await import('./run-in-process')
  process.exitCode = await runInProcess(args)
}

main(process.argv.slice(2)).catch((thrown: unknown) => {
  console.error('The command failed because of a bug in this program:', thrown)
  process.exit(1)
})
