import { english, text } from '#locales/tools/workbench-text'
import { countBulkKeys } from './finding-file'
import type { Finding, RunName } from './run-events'

/** The `expected` text of a finding in which the engine has reported an error. */
export const NO_ERROR_TEXT = text('engines.noError')
const MAX_LISTED_SIMILAR = 5

/**
 * Deduplicates the findings of a run and sorts them, shortest first. Similar findings of `conformance` are merged,
 * because one defect breaks many rules.
 */
export function rankFindings(run: RunName, findings: readonly Finding[]): readonly Finding[] {
  const findingsByGroup = new Map<string, Finding[]>()
  // Several experiments of a run can produce the same finding.
  const distinctFindings = new Map(
    findings.map((finding) => [JSON.stringify({ ...finding, output: undefined, allOutput: undefined }), finding]),
  ).values()
  for (const [index, finding] of [...distinctFindings].entries()) {
    const groupKey = run === 'conformance' && finding.crash === undefined ? similarityKey(finding) : String(index)
    findingsByGroup.set(groupKey, [...(findingsByGroup.get(groupKey) ?? []), finding])
  }
  // The first finding represents its group, because the simplest rule is tested first.
  return [...findingsByGroup.values()]
    .flatMap(([first, ...others]) => (first === undefined ? [] : [{ first, others }]))
    .sort((left, right) => findingSize(left.first) - findingSize(right.first))
    .map(({ first, others }) => mergeSimilar(first, others))
}

/**
 * The extra effort to understand a finding of each run, counted in operations. It accounts for circumstances that the
 * operations do not show, such as a power loss or other interleavings.
 */
const extraEffortByRun: Readonly<Record<RunName, number>> = {
  differential: 0,
  conformance: 0,
  volume: 5,
  'power-loss': 3,
  'disk-faults': 5,
  corruption: 5,
  concurrency: 20,
  resources: 20,
}
/** The effort assumed for a finding without operations. It is only one sentence, but the user cannot experiment with it. */
const EFFORT_WITHOUT_OPERATIONS = 5

/** Estimates how hard a finding is to understand. The finding with the least effort is the simplest example of a defect. */
export const effortToRead = (run: RunName, finding: Finding): number =>
  extraEffortByRun[run] + (finding.operations === undefined ? EFFORT_WITHOUT_OPERATIONS : findingSize(finding))

/** Returns the size by which findings are sorted: how much there is to read, and then how many keys are written. */
export function findingSize({ operations, title, expected, actual, details = [] }: Finding): number {
  if (operations === undefined) {
    return 1_000 + [title, expected ?? '', actual ?? '', ...details].map(english).join('').length
  }
  const lines = operations.split('\n').filter((line) => line !== '' && !/^(?:#|column-families )/.test(line))
  const changes = lines.flatMap((line) => line.split(/; (?!sync)/))
  return changes.length + countBulkKeys(operations) / 1e9
}

/** Returns a key that similar findings share. Errors are similar if only their keys and numbers differ. */
const similarityKey = ({ expected = '', actual = '' }: Finding): string =>
  english(expected) === english(NO_ERROR_TEXT) ? english(actual).replace(/'[^']*'|0x[0-9a-f]+|\d+/g, '') : 'wrong data'

function mergeSimilar(mainFinding: Finding, similarFindings: readonly Finding[]): Finding {
  if (similarFindings.length === 0) return mainFinding
  const named = similarFindings.slice(0, MAX_LISTED_SIMILAR).map(({ rule, title }) => `  ${rule ?? english(title)}`)
  const unlistedCount = similarFindings.length - named.length
  const details = [
    ...(mainFinding.details ?? []),
    text('engines.similar', { count: similarFindings.length }),
    ...named,
    ...(unlistedCount > 0 ? [text('engines.andMore', { count: unlistedCount })] : []),
  ]
  return { ...mainFinding, details }
}
