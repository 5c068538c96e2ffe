// Which runs an engine's capabilities rule out. The runs ask before they begin, and the test asks before it lets a run wait.

import { text } from '#locales/tools/workbench-text'
import { hasStep } from '../common/tested-steps'
import type { RunName, TestedEngineView } from '../run-events'
import { upperRunNames } from '../upper/generate-list'
import { skipUnlessDurable, skipUnlessPersistent, type SkippedRun } from './run'

const inapplicable = (skipped: SkippedRun['skipped']): SkippedRun => ({ skipped, isInapplicable: true })

/** Whether the engine guarantees anything about damaged files. */
export const guaranteesIntegrity = ({ declared }: TestedEngineView): boolean =>
  declared.verifiesReads === true || declared.reportsDamagedLog === true

/** Returns a skipped result unless `corruption` can test the engine. */
export function skipCorruption(engine: TestedEngineView, isExecutable: boolean): SkippedRun | undefined {
  if (guaranteesIntegrity(engine)) return skipUnlessPersistent(engine)
  // Native packages often crash on damaged files, which would end the process of the test for a mere note.
  const mayCrash = !engine.usesDisk && !isExecutable
  return skipUnlessDurable(engine) ?? (mayCrash ? inapplicable(text('engines.noDamagePromise')) : undefined)
}

/** Returns a skipped result unless `concurrency` can test the engine. A saved list also runs on an engine with serial calls. */
export function skipConcurrency(engine: TestedEngineView, isSearch: boolean): SkippedRun | undefined {
  if (isSearch && engine.declared.parallelCalls === false) return inapplicable(text('engines.serialCalls'))
  return hasStep(engine, 'atomicBatches') ? undefined : inapplicable(text('engines.noBatches'))
}

/** Returns a skipped result unless `resources` can test the engine. */
export function skipResources(engine: TestedEngineView): SkippedRun | undefined {
  const mayGrow = engine.basic !== undefined && engine.missingMethods.includes('compact')
  return mayGrow ? inapplicable(text('engines.mayGrow')) : skipUnlessPersistent(engine)
}

/** Returns a skipped result unless the run can test an Engine of the upper layer. */
export function skipUpperRun(run: RunName, isPersistent: boolean): SkippedRun | undefined {
  if (!upperRunNames.some((name) => name === run))
    return inapplicable(text(run === 'conformance' ? 'upperTests.rulesEverywhere' : 'upperTests.onlyRaw'))
  const needsFiles = run === 'power-loss' || run === 'disk-faults'
  return needsFiles && !isPersistent ? inapplicable(text('engines.notPersistent')) : undefined
}

/** Returns the result of a run that does not apply to the engine, or undefined if it may apply. */
export function skipIfInapplicable(
  run: RunName,
  engine: TestedEngineView,
  isExecutable: boolean,
): SkippedRun | undefined {
  if (engine.upper !== undefined) return skipUpperRun(run, engine.declared.persistent !== false)
  const skips: Partial<Record<RunName, SkippedRun | undefined>> = {
    'power-loss': skipUnlessDurable(engine),
    'disk-faults': skipUnlessDurable(engine),
    corruption: skipCorruption(engine, isExecutable),
    concurrency: skipConcurrency(engine, true),
    resources: skipResources(engine),
  }
  return skips[run]?.isInapplicable === true ? skips[run] : undefined
}
