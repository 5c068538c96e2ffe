import { counts } from '../conformance/conformance-context'
import { describeRawEngine } from '../conformance/raw-engine-conformance'
import { SeededRandom } from '../../env/seeded-random'
import { SimulatedDisk } from '../../env/simulated'
import { SandboxError } from '../../shared/sandbox-error'
import { NO_ERROR_TEXT } from '../clearest-findings'
import { SIMULATED_DIRECTORY } from '../operations/engine-place'
import { sentenceOf } from '../operations/engine-error'
import type { Finding } from '../run-events'
import { comparedValues } from './compared-values'
import type { WorkbenchRun } from './run'
import { collectTests } from './test-functions'
import { text } from '../../shared/words/text'
import type { Text } from '../../shared/words/text'

/** The tests of the built-in engines. */
export const conformance: WorkbenchRun = async ({
  engine,
  env,
  limitMs = Infinity,
  rule,
  keepGoing,
  directory,
  doing,
  beginAttempt,
  progress,
  report,
}) => {
  const all = collectTests((functions) => {
    describeRawEngine(functions, async () => {
      const dispose = async () => undefined
      if (!engine.usesDisk) {
        const place = await directory()
        return { open: (options) => engine.open({ ...options, directory: place }), dispose }
      }
      // Faster, above all for an engine that syncs often.
      const disk = new SimulatedDisk({ random: new SeededRandom(0) })
      return { open: (options) => engine.open({ ...options, directory: SIMULATED_DIRECTORY, disk }), dispose }
    })
  })
  const tests = all.filter(({ title }) => (rule ?? title) === title && keepGoing?.avoided.includes(title) !== true)
  // A rule that is repeated has the time that it needs.
  const untilMs = rule === undefined ? env.clock.monotonicMs() + limitMs : Infinity
  for (const [index, { title, rule: name, run }] of tests.entries()) {
    if (env.clock.monotonicMs() >= untilMs) {
      return { checks: index, notes: [text('engines.rulesLeft', { count: tests.length - index, all: tests.length })] }
    }
    progress(index, tests.length)
    beginAttempt?.()
    doing(() => title)
    try {
      await run()
    } catch (thrown) {
      // The rule needs longer keys or values than this engine accepts.
      if (SandboxError.is(thrown, 'ENGINE_INVALID_KEY') || SandboxError.is(thrown, 'ENGINE_INVALID_VALUE')) continue
      report({ title, rule: name, ...reasonOf(thrown) })
    }
  }
  return { checks: tests.length }
}

function reasonOf(thrown: unknown): Omit<Finding, 'title'> {
  const { message } = SandboxError.from(thrown)
  // Of the assertion library.
  if (!(thrown instanceof Error && 'actual' in thrown)) return { expected: NO_ERROR_TEXT, actual: sentenceOf(thrown) }
  const { expected, actual } = thrown as { readonly expected?: unknown; readonly actual: unknown }
  const compared = comparedValues(expected, actual)
  // "Expected 0, got 0" does not say that it should have been more.
  if (compared.expected === compared.actual) return { details: [limitIn(message) ?? message] }
  return { ...compared, expected: countedBy(message, compared.expected) ?? compared.expected }
}

/** "Expected 100" does not say of what. @param message of the assertion library */
function countedBy(message: string, count: string): Text | undefined {
  const named = Object.values(counts).find((id) => message.startsWith(`${id}: expected `))
  const id = named ?? (/ to have a length of /.test(message) ? counts.keys : undefined)
  return id && text(id, { count: Number(count) })
}

function limitIn(message: string): Text | undefined {
  const [, value = '', than, limit = ''] = /^expected (\S+) to be (greater|less) than (\S+)$/.exec(message) ?? []
  return than === undefined
    ? undefined
    : text(than === 'less' ? 'engines.notLess' : 'engines.notGreater', { value, limit })
}
