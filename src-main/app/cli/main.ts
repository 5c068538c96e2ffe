// The entry point of the command line. It answers `--help` and `--version` before it loads anything else.

import { writeFileSync } from 'node:fs'
import Module from 'node:module'
import { join } from 'node:path'
import { programName } from '../session/common/program-name'
import { helpOrVersion } from './help'

const STANDARD_OUTPUT = 1

/**
 * Writes directly to standard output, and returns whether that worked. Loading the code that reports errors, or even
 * `process.stdout`, takes longer than all the rest of `--help`.
 */
function tryToPrint(text: string): boolean {
  try {
    writeFileSync(STANDARD_OUTPUT, text)
    return true
  } catch {
    // The full command line then prints the text again, and reports the error.
    return false
  }
}

/**
 * Enables the compile cache of Node 22.8 and later, in the user's cache folder. Node's default is the shared temporary
 * folder, where another account could plant code.
 */
function enableCompileCache(): void {
  const { HOME, LOCALAPPDATA, XDG_CACHE_HOME } = process.env
  const cacheRoot = XDG_CACHE_HOME || LOCALAPPDATA || (HOME && join(HOME, '.cache'))
  if (!cacheRoot) return
  // Worker threads find the folder only in this variable.
  process.env['NODE_COMPILE_CACHE'] ||= join(cacheRoot, 'dingodb-store-sandbox', 'compiled')
  // The types of Node 20 lack the function.
  const { enableCompileCache: enable } = Module as { readonly enableCompileCache?: () => unknown }
  enable?.()
}

async function main(args: readonly string[]): Promise<void> {
  const programFolder = join(__dirname, '..', '..')
  const text = helpOrVersion(args, { program: programName(process.env, programFolder, process.cwd()), programFolder })
  if (text !== undefined && tryToPrint(text)) return
  enableCompileCache()
  // Without --isolation, the nodes of a cluster usually run in worker threads.
  if (args[0] === 'cluster' && !args.some((word) => word.startsWith('--isolation'))) {
    const { preloadNodeThread } = await import('#database/cluster/node/containers/node-thread')
    preloadNodeThread(join(__dirname, 'node-worker.cjs'))
  }
  const { runInProcess } = await import('./run-in-process')
  process.exitCode = await runInProcess(args)
}

main(process.argv.slice(2)).catch((thrown: unknown) => {
  console.error('The command failed because of a bug in this program:', thrown)
  process.exit(1)
})
