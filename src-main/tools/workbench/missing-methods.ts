import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import type { Finding, TestedEngineView } from './run-events'

/** The replacement for each method that an engine lacks. The texts complete "the program …". */
const replacements = {
  flush: text('engines.callsInstead', { call: 'write([], { sync: true })' }),
  compact: text('engines.nothingInstead'),
  snapshot: text('engines.keepsValues'),
} as const

/** Adds notes to a finding that explain how the program emulates the operations for which the engine has no method. */
export function explainMissingMethods(
  finding: Finding,
  { missingMethods, missingSteps = [], basic, supports, declared, upper }: TestedEngineView,
): Finding {
  if (upper !== undefined) return finding
  const { steps = [], details = [] } = finding
  const operations = finding.operations ?? steps.map(({ operation }) => english(operation)).join('\n')
  const notes: Text[] = missingMethods
    .filter((method) => method !== 'flush' || basic === undefined)
    .filter((method) => new RegExp(`^${method}\\b`, 'm').test(operations))
    .map((method) => text('engines.missingMethod', { method, instead: replacements[method] }))
  if (!supports.nativeDeleteRange && /^(?:[^#\n]*; )?delete-range /m.test(operations)) {
    notes.push(text('engines.deleteRange'))
  }
  if (missingSteps.includes('scans') && /^(?:scan|(?:[^#\n]*; )?delete-range) /m.test(operations))
    notes.push(text('engines.scanByGets'))
  if (basic !== undefined) notes.push(text(basic.storesText ? 'engines.keysAsText' : 'engines.prefixedKeys'))
  // Only a scan before another operation can do harm with its snapshot.
  if (!missingMethods.includes('snapshot') && /^scan [^@].*\n[a-z]/m.test(operations))
    notes.push(text('engines.scanSnapshot'))
  if (supports.survivesProcessDeath && declared.survivesProcessDeath === undefined && /^kill\b/m.test(operations)) {
    notes.push(text('engines.survivalObserved'))
  }
  return notes.length === 0 ? finding : { ...finding, details: [...details, ...notes] }
}
