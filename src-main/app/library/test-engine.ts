import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ReplayOptions, SearchOptions } from '#tools/library-api/library-types'

export interface EngineReport {
  readonly hasPassed: boolean
  readonly report: string
}

/** Runs the command line for `testEngine`, and returns its report. */
export async function runEngineTest(
  engine: string,
  options: SearchOptions | ReplayOptions,
  signal: AbortSignal,
): Promise<EngineReport> {
  const { settings = {}, allow = [] } = options
  const engineArguments = [
    engine.startsWith('file:') ? fileURLToPath(engine) : engine,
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
  const result = await runEngineCommand(['replay', file, '--engine', ...engineArguments], signal)
  // After a failure, the file stays, because the report has commands that use it.
  if (result.hasPassed) await rm(folder, { recursive: true })
  return result
}

async function runEngineCommand(args: readonly string[], signal: AbortSignal): Promise<EngineReport> {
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
  return { hasPassed: child.exitCode === 0, report }
}
