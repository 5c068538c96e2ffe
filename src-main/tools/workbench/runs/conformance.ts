import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'
import { hasStep } from '../common/tested-steps'
import { DURABILITY_RULES } from '../conformance/lifecycle-conformance'
import { describeRawEngine } from '../conformance/raw-engine-conformance'
import { describeEngineError } from '../operations/engine-error'
import { SIMULATED_DIRECTORY } from '../operations/engine-launcher'
import { NO_ERROR_TEXT } from '../rank-findings'
import type { Finding } from '../run-events'
import { describeFailedCheck, reportingExpect } from './failed-check'
import { RuleLog } from './rule-log'
import type { WorkbenchRun } from './run'
import { collectTests } from './test-functions'

/** Runs the conformance tests of the built-in engines on the engine under test, and reports each broken rule. */
export const conformance: WorkbenchRun = async ({
  engine,
  env,
  limitMs = Infinity,
  rule,
  directory,
  doing,
  calling,
  beginAttempt,
  progress,
  report,
  reportGap,
  note,
}) => {
  const newLog = () => new RuleLog((operation) => calling?.(operation))
  let log = newLog()
  const failures: Array<Omit<Finding, 'title'>> = []
  const allTests = collectTests((functions) => {
    const expect = reportingExpect(functions.expect, (check) => {
      failures.push({ steps: log.stepsToAnswer(), ...describeFailedCheck(check) })
    })
    describeRawEngine({ ...functions, expect }, async () => {
      // A simulated disk is faster, above all for an engine that syncs often.
      const location = engine.usesDisk
        ? { directory: SIMULATED_DIRECTORY, disk: new SimulatedDisk({ random: new SeededRandom(0) }) }
        : { directory: await directory() }
      return {
        open: (options) => log.open(() => engine.open({ ...options, ...location })),
        dispose: async () => undefined,
      }
    })
  })
  const tests = allTests
    .filter(({ title }) => (rule ?? title) === title)
    .filter(({ title }) => hasStep(engine, 'durable') || !title.startsWith(DURABILITY_RULES))
  // A single rule that is replayed has no time limit.
  const deadlineMs = rule === undefined ? env.clock.monotonicMs() + limitMs : Infinity
  let checks = 0
  let rulesAboveLimits = 0
  for (const [index, { title, rule: ruleName, run }] of tests.entries()) {
    if (env.clock.monotonicMs() >= deadlineMs) {
      reportGap(text('engines.rulesLeft', { count: tests.length - index, all: tests.length }))
      break
    }
    progress(index, tests.length)
    beginAttempt?.()
    doing(() => title)
    log = newLog()
    try {
      if (await run()) checks += 1
    } catch (thrown) {
      // The rule needs longer keys or values than this engine accepts.
      if (SandboxError.is(thrown, 'ENGINE_INVALID_KEY') || SandboxError.is(thrown, 'ENGINE_INVALID_VALUE')) {
        // In a replay, this counts as a passed check: the defect is gone.
        if (rule === undefined) rulesAboveLimits += 1
        else checks += 1
        continue
      }
      checks += 1
      const error = { steps: log.stepsToError(thrown), expected: NO_ERROR_TEXT, actual: describeEngineError(thrown) }
      report({ title, rule: ruleName, ...(failures.pop() ?? error) })
    }
  }
  if (rulesAboveLimits > 0) note(text('engines.rulesAboveLimits', { left: rulesAboveLimits, all: tests.length }))
  return { checks }
}
