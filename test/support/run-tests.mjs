import { spawn } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { buildWhenStale, generate, projectDir } from '#app/launcher/build.mjs'
import { findElectron } from '#app/launcher/electron.mjs'

const usage = `Usage: npm test -- [FILE ...] [options]           the quick tests
       npm run test:slow -- [FILE ...] [options]  the long tests that do not depend on real time
       npm run test:real -- [FILE ...] [options]  the tests with real clusters, processes and browsers
       npm test -- --coverage [FILE ...]          as npm test, and writes a report to test-results/coverage
Installs and builds what is missing, and runs the tests whose paths contain a FILE, or all.

  -t TEXT         only tests whose names contain it
  --project NAME  node, renderer, window, slow, slow-renderer or real
  --maxWorkers=N  how many files run at a time (default: one for each processor, and half as many for test:real)

All options go to vitest. To see the others: npx vitest --help`

const QUICK_PROJECTS = ['node', 'renderer', 'window']

/**
 * Builds if necessary, and runs vitest, in a virtual display if the machine has none. Without `--project` it runs
 * the quick tests.
 * @param {readonly string[]} vitestArguments
 * @returns {Promise<number>} the exit status
 * @throws {UserError} when the packages cannot be installed or the build fails
 */
export async function runTests(vitestArguments) {
  if (vitestArguments.includes('--help') || vitestArguments.includes('-h')) {
    console.log(usage)
    return 0
  }
  await buildWhenStale()
  // Tests import the generated code, which can be missing beside a fresh build.
  await generate()
  const vitest = [join(projectDir, 'node_modules/vitest/vitest.mjs'), 'run']
  const reporters = ['--reporter=default', '--reporter=./test/support/summary-reporter.ts']
  const namesProject = vitestArguments.some((argument) => argument.startsWith('--project'))
  const projects = namesProject ? [] : QUICK_PROJECTS.map((name) => `--project=${name}`)
  // Inside a test, the download would show no progress and miss the user's cache. If it fails, the summary says what is skipped.
  if (vitestArguments.length === 0) await findElectron().catch(() => undefined)
  // A real cluster and a browser together keep two processors busy.
  const isRealTime =
    vitestArguments.includes('real') && !vitestArguments.some((argument) => argument.startsWith('--maxWorkers'))
  const workers = isRealTime ? ['--maxWorkers=50%'] : []
  const command = [process.execPath, ...vitest, ...reporters, ...projects, ...workers, ...vitestArguments]
  const [program, ...programArguments] =
    needsDisplay() && isOnPath('xvfb-run') ? ['xvfb-run', '-a', ...command] : command
  /** @type {NodeJS.ProcessEnv} */
  const env = {
    DURATIONS_FILE: join(projectDir, 'test-results', 'durations.txt'),
    ...process.env,
  }
  if (vitestArguments.some((argument) => argument.startsWith('--coverage'))) env.COVERAGE = '1'
  return await new Promise((done, failed) => {
    const child = spawn(program, programArguments, { cwd: projectDir, env, stdio: 'inherit' })
    child.on('error', failed)
    child.on('exit', (code) => done(code ?? 1))
  })
}

function needsDisplay() {
  return process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY
}

function isOnPath(program) {
  return (process.env.PATH ?? '').split(delimiter).some((directory) => {
    try {
      accessSync(join(directory, program), constants.X_OK)
      return true
    } catch {
      // Try the next directory.
      return false
    }
  })
}
