import { capabilityFlags } from '#database/raw-engines/common/capability-names'
import { english, text } from '#locales/tools/workbench-text'
import { declaredWithSteps } from '#tools/workbench/common/tested-steps'
import { uncalledMethods } from '#tools/workbench/common/uncalled-methods'
import { describeUpperEngine } from '#tools/workbench/common/upper-words'
import { neededByCluster, type TestedEngineView } from '#tools/workbench/run-events'
import { textTable } from '../output/format'

type Capabilities = TestedEngineView['declared']

/** Returns a warning about declared capabilities that the program does not know. */
export const describeIgnoredCapabilities = (names: readonly string[]): string =>
  english(text('engines.ignoredCapabilities', { names: names.join(', ') }))

/**
 * Formats the warnings about an engine, which may be none. Its declarations come first if they are requested, or if one
 * of its promises was seen to be broken.
 */
export function formatCapabilities(engine: TestedEngineView, width: number | undefined, isRequested: boolean): string {
  const { declared, ignoredCapabilities = [], observed, notReopened, unconfined } = engine
  const broken = capabilityFlags.filter((flag) => declared[flag] === true && observed[flag] === false)
  return [
    ...(isRequested || broken.length > 0 ? formatDeclarations(engine, width) : []),
    ...(broken.length === 0 ? [] : [`The engine declares ${broken.join(', ')}, but the opposite was observed.`]),
    ...(ignoredCapabilities.length === 0 ? [] : [describeIgnoredCapabilities(ignoredCapabilities)]),
    ...(notReopened === undefined ? [] : [english(notReopened)]),
    ...(unconfined === undefined ? [] : [`Its process can access all your files: ${english(unconfined)}`]),
  ].join('\n')
}

/** Formats a table of an engine's declared and observed capabilities, beside those that a cluster needs. */
function formatDeclarations(engine: TestedEngineView, width: number | undefined): readonly string[] {
  const { name, declared, observed } = engine
  const sources = [declaredWithSteps(engine), observed, neededByCluster]
  const row = (title: string, valueOf: (source: Capabilities) => string | undefined) => [
    title,
    ...sources.map((source) => valueOf(source) ?? ''),
  ]
  const flagRow = (title: string, capability: Exclude<keyof Capabilities, 'limits' | 'vary'>) =>
    row(title, (source) => {
      const value = source[capability]
      return value === undefined ? undefined : value ? 'yes' : 'no'
    })
  const table = textTable(
    [name, 'DECLARED', 'OBSERVED', 'NEEDED BY A CLUSTER'],
    [
      flagRow('scans ranges', 'scans'),
      flagRow('atomic batches', 'atomicBatches'),
      flagRow('column families', 'columnFamilies'),
      flagRow('keeps synced data in a crash', 'durable'),
      flagRow('keeps data when closed', 'persistent'),
      flagRow('keeps data when killed', 'survivesProcessDeath'),
      flagRow('synchronous writes', 'syncWrites'),
      flagRow('locks its directory', 'locksDirectory'),
      flagRow('deletes ranges', 'nativeDeleteRange'),
      flagRow('verifies each read', 'verifiesReads'),
      flagRow('reports a damaged log', 'reportsDamagedLog'),
      flagRow('takes parallel calls', 'parallelCalls'),
      row('bytes of a key', ({ limits }) => limits?.maxKeyBytes?.toLocaleString('en')),
      row('bytes of a value', ({ limits }) => limits?.maxValueBytes?.toLocaleString('en')),
      row('bytes of a batch', ({ limits }) => limits?.maxBatchBytes?.toLocaleString('en')),
      row('operations of a batch', ({ limits }) => limits?.maxBatchOperations?.toLocaleString('en')),
    ].filter(([, ...cells]) => cells.some((cell) => cell !== '')),
    width,
  )
  const varied = Object.entries(declared.vary ?? {}).map(([setting, choices]) => `  ${setting}: ${choices.join(', ')}`)
  return [
    ...(engine.upper === undefined ? [table] : describeUpperEngine(name, engine.upper).map(english)),
    ...(varied.length === 0 ? [] : ['The tests vary these settings, unless you pass them with --set:', ...varied]),
  ]
}

/** Returns the line of a verdict that names the calls which no run makes, if there are any. */
export function describeUncalledMethods(engine: TestedEngineView | undefined): readonly string[] {
  const names = engine === undefined ? '' : uncalledMethods(engine).join(', ')
  return names === '' ? [] : [english(text('engines.neverCalled', { names }))]
}
