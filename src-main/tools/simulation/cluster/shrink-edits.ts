// The ways in which a run of a cluster can become simpler. `shrink.ts` decides in which order they are tried.
import { groupBy } from '#base/collections'
import type { Edit } from '../common/shrinker'
import { LEADER_OF, valuesOf } from '../common/statements'
import { action, requiredTopology, tablesNeededBy, type Action, type ActionForm } from './actions'
import type { RunAction, SimulationRun } from './run-file'
import type { RunSettings } from './run-settings'

export type RunEdit = Edit<SimulationRun>

const verbOf = ({ form }: Action): string => form.split(' ', 1)[0] ?? ''
export const createsTable = (subject: Action): boolean => verbOf(subject).endsWith('table')
export const isFinish = ({ form }: Action): boolean => form === 'finish'

/** The kind of each verb that is grouped with another, such as a repair with its fault. */
const KIND_OF_VERB: Readonly<Record<string, string>> = {
  resume: 'pause',
  suspend: 'pause',
  reconnect: 'link',
  disconnect: 'link',
  delay: 'link',
  'read-all': 'read',
  'cancel-changes': 'cancel',
}
/** Returns an action's kind. Shrinking keeps or removes all actions of a kind together. */
export const kindOf = (subject: Action): string => KIND_OF_VERB[verbOf(subject)] ?? verbOf(subject)

const REQUEST_VERBS = new Set([
  'put',
  'get',
  'get-many',
  'delete',
  'insert',
  'delete-range',
  'scan',
  'batch',
  'append',
  'read',
  'read-all',
  'put-vector',
  'delete-vector',
  'search',
])
export const isRequest = (subject: Action): boolean => REQUEST_VERBS.has(verbOf(subject))

export const isWrite = (subject: Action): boolean => isRequest(subject) && !/^(get|scan|read|search)/.test(subject.form)
export const changesRegions = (subject: Action): boolean =>
  ['split', 'merge', 'move', 'add-store'].includes(verbOf(subject))

/** Returns whether an action sets up the run: it creates a table, or turns on the eager client or the schedulers. */
export const isSetUp = (subject: Action): boolean =>
  createsTable(subject) || ['eager-client', 'schedulers'].includes(verbOf(subject))

/** Returns the keys that an action names, such as `people/ada`, even within `leader of people/ada`. */
export function keysNamedBy(subject: Action): readonly string[] {
  const leaders = valuesOf(subject, 'NODE').filter((node) => node.startsWith(LEADER_OF))
  return [...valuesOf(subject, 'KEY'), ...leaders.map((node) => node.slice(LEADER_OF.length))]
}

export const tablesNamedBy = (subject: Action): readonly string[] =>
  createsTable(subject) ? subject.values.slice(0, 1) : tablesNeededBy(subject)

/** Replaces `leader of` an action's first key with the name of a store. */
export function pinLeaderToStore(subject: Action, store: string): Action {
  const leader = LEADER_OF + String(keysNamedBy(subject)[0])
  return { ...subject, values: subject.values.map((value) => (value === leader ? store : value)) }
}

/** Returns the run without the matching actions, or undefined if none matches. */
export function removeActions(
  run: SimulationRun,
  isRemoved: (action: Action, atMs: number) => boolean,
): SimulationRun | undefined {
  const actions = run.actions.filter((runAction) => !isRemoved(runAction.action, runAction.atMs ?? 0))
  return actions.length < run.actions.length ? { ...run, actions } : undefined
}

/** Returns the names by which `namesOf` groups a run's actions. The largest groups come last, and are omitted first. */
export function groupsOf(run: SimulationRun, namesOf: (subject: Action) => readonly string[]): readonly string[] {
  const groups = groupBy(
    run.actions.flatMap((runAction) => namesOf(runAction.action)),
    (name) => name,
  )
  return [...groups].sort(([, left], [, right]) => left.length - right.length).map(([name]) => name)
}

const NODE_FAULT_VERBS = new Set([
  'kill',
  'stop',
  'power-loss',
  'lose-disk',
  'damage-log',
  'restore',
  'other-cluster',
  'disk',
])

/** Returns a predicate for the faults that an action repairs, or undefined if it is not a repair. */
export function repairedBy(subject: Action): ((fault: Action) => boolean) | undefined {
  const verb = verbOf(subject)
  if (verb === 'start') return (fault) => NODE_FAULT_VERBS.has(verbOf(fault)) && fault.form !== 'disk NODE sound'
  if (verb === 'resume' || verb === 'reconnect')
    return (fault) => verbOf(fault) !== verb && kindOf(fault) === kindOf(subject)
  const endsFault = subject.form === 'disk NODE sound' || (verb.startsWith('slow-') && subject.values[1] === '0')
  return endsFault ? (fault) => verbOf(fault) === verb && repairedBy(fault) === undefined : undefined
}

/** Removes repairs with no effect. Generated runs repair all nodes after each fault, as they cannot know which led. */
export function withoutRedundantRepairs(run: SimulationRun): SimulationRun {
  const actions: RunAction[] = []
  for (const runAction of run.actions) {
    const isRepairedFault = repairedBy(runAction.action)
    const [node] = valuesOf(runAction.action, 'NODE')
    const mayConcern = ([other]: readonly string[]) =>
      node === undefined || other === node || (other?.startsWith(LEADER_OF) === true && node.startsWith('store'))
    const isSameRepair = ({ form, values }: Action) =>
      form === runAction.action.form && values.join() === runAction.action.values.join()
    const last = actions.findLast(
      ({ action: earlierAction }) =>
        isRepairedFault !== undefined &&
        ((isRepairedFault(earlierAction) && mayConcern(valuesOf(earlierAction, 'NODE'))) ||
          // A repeated repair may still matter after a fault that strikes much later.
          (isSameRepair(earlierAction) && !actions.some(({ action: fault }) => isDelayedFault(fault)))),
    )
    if (isRepairedFault === undefined || (last !== undefined && !isSameRepair(last.action))) actions.push(runAction)
  }
  return { ...run, actions }
}

const isDelayedFault = ({ form }: Action): boolean =>
  form === 'power-loss NODE in COUNT writes' || form === 'disk NODE fail COUNT'

/** Shifts everything from `fromMs` on by `byMs`, which is negative for earlier. */
export function shiftInTime(run: SimulationRun, fromMs: number, byMs: number): SimulationRun {
  const move = <Placed extends { readonly atMs?: number }>(item: Placed): Placed =>
    item.atMs === undefined || item.atMs < fromMs
      ? item
      : { ...item, atMs: Math.round((item.atMs + byMs) * 1000) / 1000 }
  return { ...run, actions: run.actions.map(move), ...(run.violation && { violation: move(run.violation) }) }
}

const fixedAtMinimum = ([min]: readonly [number, number]) => [min, min] as const

const editSettings =
  (change: (settings: RunSettings) => Partial<RunSettings>): RunEdit =>
  (run) => ({ ...run, settings: { ...run.settings, ...change(run.settings) } })

const withoutOverride = (name: string): RunEdit =>
  editSettings(({ overrides = {} }) => {
    const otherOverrides = Object.entries(overrides).filter(([otherName]) => otherName !== name)
    return { overrides: otherOverrides.length > 0 ? Object.fromEntries(otherOverrides) : undefined }
  })

/** Returns edits that give each setting its default, and remove randomness from the network and the disks. */
export const simplifySettings = ({ overrides = {} }: RunSettings): readonly RunEdit[] => [
  editSettings(() => ({ overrides: undefined })),
  ...Object.keys(overrides).map(withoutOverride),
  editSettings(({ network, disk }) => ({
    network: { delay: fixedAtMinimum(network.delay), loss: 0, duplicate: 0, reorder: 0 },
    disk: { sync: fixedAtMinimum(disk.sync) },
  })),
  editSettings(({ disk }) => ({ disk: { sync: fixedAtMinimum(disk.sync) } })),
  editSettings(({ network }) => ({ network: { ...network, delay: fixedAtMinimum(network.delay) } })),
  ...(['loss', 'duplicate', 'reorder'] as const).map((name) =>
    editSettings(({ network }) => ({ network: { ...network, [name]: 0 } })),
  ),
  ...(['messageBytes', 'segmentBytes', 'estimateBytes', 'engine'] as const).map((name) =>
    editSettings(() => ({ [name]: undefined })),
  ),
]

/** Reduces the stores or coordinators to `count`, and removes the actions that need more. */
export const withNodes =
  (role: 'stores' | 'coordinators', count: number): RunEdit =>
  (run) =>
    count >= run.settings[role]
      ? undefined
      : {
          ...(removeActions(run, (candidate) => requiredTopology([candidate])[role] > count) ?? run),
          settings: { ...run.settings, [role]: count },
        }

/** Returns simpler actions that may replace this one, the simplest first. */
export function simplerActions({ form, values }: Action): readonly Action[] {
  const [first = '', second = '', third = '', fourth = ''] = values
  const replacementsByForm: Partial<Record<ActionForm, readonly Action[]>> = {
    'table NAME REGIONS?': values.length > 1 ? [action(form, first)] : [],
    'transactional-table NAME REGIONS?': values.length > 1 ? [action(form, first)] : [],
    'vector-table NAME REGIONS?': values.length > 1 ? [action(form, first)] : [],
    'put-vector KEY at POINT VECTORS?': values.length > 2 ? [action(form, first, second)] : [],
    'delete-vector KEY VECTORS?': values.length > 1 ? [action(form, first)] : [],
    'search NAME for VECTORS odd near POINT': [action('search NAME for VECTORS near POINT', ...values)],
    'put KEY VALUE if VALUE': [action('put KEY VALUE', first, second)],
    'get-many KEY and KEY and KEY': values.map((key) => action('get KEY', key)),
    'insert KEY VALUE': [action('put KEY VALUE', first, second)],
    'batch put KEY VALUE and KEY VALUE': [
      action('put KEY VALUE', first, second),
      action('put KEY VALUE', third, fourth),
    ],
    'batch insert KEY VALUE and KEY VALUE': [
      action('put KEY VALUE', first, second),
      action('put KEY VALUE', third, fourth),
    ],
    'batch delete KEY and KEY': [action('delete KEY', first), action('delete KEY', second)],
    'scan KEY to KEY PAGING? PAGING? PAGING?': values.length > 2 ? [action(form, first, second)] : [],
    'append VALUE to KEY and KEY as SHAPE MS?': [action('append VALUE to KEY and KEY', first, second, third)],
    'read KEY and KEY COUNT times': [action('read KEY and KEY', first, second)],
    'read KEY and KEY again after MS': [action('read KEY and KEY', first, second)],
    'power-loss NODE keeps SURVIVAL': [action('kill NODE', first)],
  }
  const short = values.map((value) => value.replace(/ of \d+ bytes$/, ''))
  return [...(replacementsByForm[form] ?? []), ...(short.join() === values.join() ? [] : [action(form, ...short)])]
}

/** Returns an edit that replaces one action with another. */
export const replaceAction =
  (old: Action, by: Action): RunEdit =>
  (run) => ({ ...run, actions: run.actions.map((each) => (each.action === old ? { ...each, action: by } : each)) })
