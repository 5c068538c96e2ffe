// `testEngine` runs the command line in a child process, so that the fake timers and mocks of the user's test runner
// cannot affect the test.

import { AssertionError } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** A kind of test. */
export type RunName =
  | 'differential'
  | 'conformance'
  | 'power-loss'
  | 'disk-faults'
  | 'corruption'
  | 'concurrency'
  | 'volume'
  | 'resources'

/** The options of both a test and a replay. */
interface CommonOptions {
  /** The settings that the engine gets when it opens. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The files and folders that a module may read and change. With `['all']`, it has all your permissions. */
  readonly allow?: readonly string[] | undefined
  /** A signal that ends the test and its processes, such as the one that the test runner passes. */
  readonly signal?: AbortSignal | undefined
}

/** The options of a search for defects, as with `engine test`. */
export interface SearchOptions extends CommonOptions {
  /** The runs to start. Default: all. */
  readonly only?: readonly RunName[] | undefined
  /** The runs to leave out. */
  readonly skip?: readonly RunName[] | undefined
  /** The time for each run, in whole seconds. Default: 10 or 20, depending on the run. */
  readonly seconds?: number | undefined
  /** The seed from which each run counts upwards. Default: `DINGO_SANDBOX_FIRST_SEED`, or else a random one. */
  readonly firstSeed?: number | undefined
  /** The file system, which decides what a power loss can destroy. Default: `ext4`. */
  readonly fileSystem?: 'ext4' | 'strict' | undefined
  readonly replay?: undefined
}

/** The options of a replay, as with `engine replay`. */
export interface ReplayOptions extends CommonOptions {
  /** The text of an `.ops` file. */
  readonly replay: string
}

/**
 * Tests an engine in processes of its own. A search first replays the failures in `engine-failures/`, and saves new ones there.
 * @param engine the file URL or path of a module, or `exec:` and a command. Paths are relative to the working directory.
 * @returns the report, which names the first seed
 * @throws AssertionError with the report, if the engine has a defect, does not load, or could not be tested completely
 */
export async function testEngine(engine: string | URL, options: SearchOptions | ReplayOptions = {}): Promise<string> {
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
