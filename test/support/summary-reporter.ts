import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Reporter, TestModule, TestRunEndReason } from 'vitest/node'

const countOf = (title: string, entries: ReadonlyMap<string, number>) =>
  entries.size === 0 ? [] : ['', title, ...[...entries].map(([reason, count]) => `  ${count} × ${reason}`)]

const SLOWEST_FILES = 10

/** Returns a line for each file with its duration, the slowest first. */
function durationsOf(modules: readonly TestModule[]): readonly string[] {
  return modules
    .map((module) => ({ file: module.relativeModuleId, seconds: module.diagnostic().duration / 1000 }))
    .sort((one, other) => other.seconds - one.seconds)
    .map(({ file, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${file}`)
}

/**
 * Prints the ten slowest files, why tests were skipped, and the totals. It writes the durations of all files to the file
 * in DURATIONS_FILE. With CI=true, a test that is skipped without the functions of `skip.ts` fails the run.
 */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[], reason: TestRunEndReason): void {
    const skipIsFailure = process.env.CI === 'true'
    const skips = new Map<string, number>()
    const expectedSkips = new Map<string, number>()
    let passed = 0
    // Includes files that do not load, and errors outside of tests.
    let failed = unhandledErrors.length
    let skipped = 0
    for (const module of modules) {
      if (module.state() === 'failed' && module.errors().length > 0) failed += 1
      for (const test of module.children.allTests()) {
        const result = test.result()
        const { skipReason } = test.meta()
        if (result.state === 'passed') passed += 1
        else if (result.state === 'failed') failed += 1
        else if (result.state === 'skipped' && skipReason !== undefined) {
          expectedSkips.set(skipReason, (expectedSkips.get(skipReason) ?? 0) + 1)
        } else {
          skipped += 1
          const why = (result.state === 'skipped' ? result.note : undefined) ?? `no reason given (${test.fullName})`
          skips.set(why, (skips.get(why) ?? 0) + 1)
        }
      }
    }
    if (reason === 'interrupted') failed += 1
    const durations = durationsOf(modules)
    const durationsFile = process.env['DURATIONS_FILE']
    if (durationsFile !== undefined) {
      mkdirSync(dirname(durationsFile), { recursive: true })
      writeFileSync(durationsFile, `${durations.join('\n')}\n`)
    }
    const lines = [
      ...(durations.length > SLOWEST_FILES ? ['', 'Slowest files:', ...durations.slice(0, SLOWEST_FILES)] : []),
      ...countOf('Skipped on this machine:', expectedSkips),
      ...countOf(skipIsFailure ? 'Skipped, which counts as failed where CI=true:' : 'Skipped:', skips),
    ]
    if (skipIsFailure) failed += skipped
    if (failed > 0) process.exitCode = 1
    const skippedPart = skipped > 0 && !skipIsFailure ? `, ${skipped} skipped` : ''
    console.log([...lines, '', `${passed} passed, ${failed} failed${skippedPart}`].join('\n'))
  }
}
