import { visibleText } from '#base/strings/visible-text'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { parseRun } from '#tools/simulation/cluster/run-file'
import type { NetworkSettings, RunSettings } from '#tools/simulation/cluster/run-settings'
import { commaList, formatLiteral, formatRounded } from './story-formatting'

/** The clause builder of each setting. A new setting does not compile until it has one, even an empty one. */
type Clauses<Settings> = {
  readonly [Name in keyof Settings]-?: (
    value: NonNullable<Settings[Name]>,
    defaults: Settings[Name],
  ) => Text | readonly TextValue[]
}

/** The maximum number of settings that a story lists. Before shrinking, a run has dozens. */
const MAX_CLAUSES = 7

const formatRange = ([min, max]: readonly [number, number]) => [...new Set([min, max].map(formatRounded))].join('–')
const percent = (share: number) => ({ percent: formatRounded(100 * share) })
const formatAssignments = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => `${visibleText(name)}=${formatLiteral(value)}`)

const networkClauses: Clauses<NetworkSettings> = {
  delay: (delay) => text('story.setup.delay', { ms: formatRange(delay) }),
  loss: (share) => text('story.setup.loss', percent(share)),
  duplicate: (share) => text('story.setup.duplicate', percent(share)),
  reorder: (share) => text('story.setup.reorder', percent(share)),
}

const settingClauses: Clauses<RunSettings> = {
  seed: () => [],
  program: () => [],
  // The planted bug gets a sentence of its own.
  bug: () => [],
  rawEngine: (name) => text('story.setup.rawEngine', { name: formatLiteral(name) }),
  tableEngine: (name) => text('story.setup.tableEngine', { name: formatLiteral(name) }),
  // An Engine matters only through its tables.
  addedEngines: () => [],
  engineSettings: formatAssignments,
  coordinators: (count) => text('story.setup.coordinators', { count }),
  stores: (count) => text('story.setup.stores', { count }),
  network: (network, defaults) => describeNetworkChanges(network, defaults),
  disk: ({ sync }) => text('story.setup.sync', { ms: formatRange(sync) }),
  messageBytes: (count) => text('story.setup.messageBytes', { count }),
  engine: (engine) => (engine === 'memory' ? [] : text('story.setup.durable')),
  segmentBytes: (count) => text('story.setup.segmentBytes', { count }),
  estimateBytes: (count) => text('story.setup.estimateBytes', { count }),
  startGapMs: (ms) => text('story.setup.startGap', { ms }),
  // Overrides keep the names that they have in the documentation.
  overrides: formatAssignments,
}

function describeDifferences<Settings extends object>(
  clauses: Clauses<Settings>,
  settings: Settings,
  defaults: Settings,
): readonly TextValue[] {
  return (Object.keys(clauses) as Array<keyof Settings>).flatMap<TextValue>((name) => {
    const value = settings[name]
    if (value === undefined || value === null || JSON.stringify(value) === JSON.stringify(defaults[name])) return []
    return clauses[name](value, defaults[name])
  })
}

/** Returns a clause for each network setting that differs from its default. */
export const describeNetworkChanges = (network: NetworkSettings, defaults: NetworkSettings): readonly TextValue[] =>
  describeDifferences(networkClauses, network, defaults)

/** Describes the settings that differ from the defaults, and the planted bug, if there are any. */
export function describeSetup(settings: RunSettings): readonly Text[] {
  const allClauses = describeDifferences(settingClauses, settings, parseRun('dingo-lab 1\nseed 1').settings)
  const count = allClauses.length - MAX_CLAUSES
  const clauses = count > 0 ? [...allClauses.slice(0, MAX_CLAUSES), text('story.setup.more', { count })] : allClauses
  const { bug } = settings
  return [
    ...(clauses.length === 0 ? [] : [text('story.setup.all', { settings: commaList(clauses) })]),
    ...(bug === undefined ? [] : [text('story.setup.bug', { bug: text(`lab.bug.${bug}`, {}) })]),
  ]
}
