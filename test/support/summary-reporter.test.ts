import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi, type TestContext } from 'vitest'
import type { TestModule } from 'vitest/node'
import { skipWithout } from './skip'
import SummaryReporter from './summary-reporter'

const { exitCode } = process
// The run that runs this file has its own durations to record.
beforeEach(() => void vi.stubEnv('DURATIONS_FILE', undefined))
afterEach(() => {
  process.exitCode = exitCode
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

/** Returns the summary of a run in CI, in which one test passes and the other ends as `skipOther` decides. */
function summaryInCi(skipOther: (context: TestContext) => void): string {
  const meta = {}
  const tests: object[] = [{ result: () => ({ state: 'passed' }), meta: () => ({}) }]
  const skip = (note: string) => tests.push({ result: () => ({ state: 'skipped', note }), meta: () => meta })
  skipOther({ skip, task: { meta } } as unknown as TestContext)
  const diagnostic = () => ({ duration: 1 })
  const module = { state: () => 'passed', diagnostic, children: { allTests: () => tests } } as unknown as TestModule
  vi.stubEnv('CI', 'true')
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  new SummaryReporter().onTestRunEnd([module], [], 'passed')
  return log.mock.calls.join('\n')
}

it('lists a test that is skipped, and does not fail CI', () => {
  const summary = summaryInCi((context) => skipWithout(context, '../shared/reference'))
  expect(summary).toMatch(
    /Skipped on this machine:\n {2}1 × \.\.\/shared\/reference is missing.*\n\n1 passed, 0 failed$/,
  )
  expect(process.exitCode).toBe(exitCode)
})

it('fails CI if a test is skipped', () => {
  const summary = summaryInCi((context) => context.skip('it is broken'))
  expect(summary).toMatch(/1 × it is broken\n\n1 passed, 1 failed$/)
  expect(process.exitCode).toBe(1)
})

it('names the ten slowest files before the totals, and records the durations of all', () => {
  const file = join(mkdtempSync(join(tmpdir(), 'durations-')), 'results', 'durations.txt')
  vi.stubEnv('DURATIONS_FILE', file)
  const modules = [3, 12, 1, 7, 5, 11, 2, 9, 4, 10, 6, 8].map((seconds) => ({
    relativeModuleId: `${seconds}.test.ts`,
    diagnostic: () => ({ duration: seconds * 1000 }),
    state: () => 'passed',
    children: { allTests: () => [] },
  }))
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  new SummaryReporter().onTestRunEnd(modules as unknown as TestModule[], [], 'passed')
  expect(log.mock.calls.join('\n')).toMatch(
    /Slowest files:\n +12\.0 s {2}12\.test\.ts\n(?:.+\n){8} +3\.0 s {2}3\.test\.ts\n\n0 passed, 0 failed$/,
  )
  expect(readFileSync(file, 'utf8')).toMatch(/^ +12\.0 s {2}12\.test\.ts\n(?:.+\n){10} +1\.0 s {2}1\.test\.ts\n$/)
})
