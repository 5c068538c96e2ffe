import { engineSteps, type EngineStep } from '#database/raw-engines/common/capability-names'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { runVerdict } from './run-verdict'

/** The part of a `TestedEngineView` that decides which steps the runs test. */
interface SteppedEngine {
  readonly missingSteps?: readonly EngineStep[] | undefined
  readonly upper?: object | undefined
  readonly declared: { readonly durable?: boolean | undefined }
  readonly observed: { readonly durable?: boolean | undefined; readonly syncWrites?: boolean | undefined }
}

/** Whether the runs test a step. An engine that says nothing about durability is held to it if it was seen to have it. */
export function hasStep({ missingSteps = [], declared, observed }: SteppedEngine, step: EngineStep): boolean {
  if (!missingSteps.includes(step)) return true
  return step === 'durable' && declared.durable === undefined && [observed.durable, observed.syncWrites].includes(true)
}

/** Returns the capabilities that an engine declares, with the steps that it has by its methods or by default. */
export function declaredWithSteps<Engine extends SteppedEngine>({
  declared,
  missingSteps = [],
}: Engine): Engine['declared'] {
  const steps = engineSteps.filter((step) => !missingSteps.includes(step))
  return { ...Object.fromEntries(steps.map((step) => [step, true])), ...declared }
}

/** The runs that check each step. Only a fault or an overlapping read can see a part of a batch. */
const runsOfSteps: Readonly<Record<'basics' | EngineStep, readonly string[]>> = {
  basics: ['differential', 'conformance', 'volume'],
  scans: ['differential', 'conformance', 'volume'],
  atomicBatches: ['power-loss', 'disk-faults', 'concurrency'],
  columnFamilies: ['differential', 'conformance'],
  durable: ['power-loss'],
}

/** Returns the sentences of a verdict that say which steps of a raw engine were tested, and which not. */
export function describeSteps(
  engine: SteppedEngine,
  results: ReadonlyArray<Parameters<typeof runVerdict>[0] & { readonly run: string }>,
): readonly Text[] {
  if (engine.upper !== undefined) return []
  const stateOf = (step: 'basics' | EngineStep) => {
    if (step !== 'basics' && !hasStep(engine, step)) return 'missing'
    const hasPassed = results.some(
      (result) => runsOfSteps[step].includes(result.run) && runVerdict(result) === 'passed',
    )
    return hasPassed ? 'tested' : 'untested'
  }
  return (['tested', 'untested', 'missing'] as const).flatMap((state) => {
    const names = (['basics', ...engineSteps] as const)
      .filter((step) => stateOf(step) === state)
      .map((step): Text => text(`engines.steps.${step}`))
    if (names.length === 0) return []
    return text(`engines.steps.${state}`, { steps: names.reduce((list, file) => text('engines.list', { list, file })) })
  })
}
