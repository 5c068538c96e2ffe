// The function that the package exports. It runs the command line in a child process, so that the fake timers and mocks
// of the user's test runner cannot affect the test.

import { AssertionError } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as exported from './test-engine-types.d.cts'

/** Runs `engine test` or `engine replay`, as test-engine-types.d.cts describes. */
export const testEngine: typeof exported.testEngine = async (engine, options = {}) => {
  const { settings = {}, allow = [], signal } = options
  const engineArguments = [
    String(engine).startsWith('file:') ? fileURLToPath(String(engine)) : String(engine),
    ...Object.entries(settings).map(([name, value]) => `--set=${name}=${value}`),
    ...allow.map((path) => `--allow=${path}`),
  ]
  if (options.replay === undefined) {
    const { only, skip, seconds, firstSeed, fileSystem } = options
    const values = {
      only: only?.join(),
      skip: skip?.join() || undefined,
      time: seconds,
      'first-seed': firstSeed,
      'file-system': fileSystem,
    }
    const flags = Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`))
    return runEngineCommand(['test', ...engineArguments, ...flags], signal)
  }
  const folder = await mkdtemp(join(tmpdir(), 'dingo-sandbox-replay-'))
  const file = join(folder, 'case.ops')
  await writeFile(file, options.replay.trimStart().replace(/^[ \t]+/gm, ''))
  const report = await runEngineCommand(['replay', file, '--engine', ...engineArguments], signal)
  // After a failure, the file stays, because the report has commands that use it.
  await rm(folder, { recursive: true })
  return report
}

async function runEngineCommand(args: readonly string[], signal: AbortSignal | undefined): Promise<string> {
  const child = spawn(process.execPath, [join(__dirname, 'dingo-sandbox.cjs'), 'engine', ...args], {
    // The commands in the report then begin with `npx`, which finds a package that is installed only in the project.
    env: { ...process.env, npm_command: 'exec' },
    stdio: ['ignore', 'pipe', 'pipe'],
    signal,
    windowsHide: true,
  })
  let report = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (report += part))
  await once(child, 'close')
  if (child.exitCode === 0) return report
  // With this operator, test runners show no difference between an actual and an expected value.
  throw new AssertionError({ message: `The engine has not passed its test.\n\n${report}`, operator: 'fail' })
}
