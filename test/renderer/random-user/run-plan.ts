import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { actions, type ActionKind, type ActionName } from './actions'
import { rowKinds, type RowKind } from './user-table'

/** The cluster, the user's table and the window with which a run begins. */
export interface Setup {
  readonly stores: number
  readonly replicas: number
  readonly engine: 'raft' | 'rocks' | 'memory'
  readonly rows: RowKind
  /** How long the table has been idle, in ms. After a while its region quiesces, and a read needs a round of heartbeats. */
  readonly idleMs: number
  readonly language: 'en' | 'zh-CN'
  readonly size: { readonly width: number; readonly height: number }
}

/** An action with the number that makes its choices, such as which store it kills. */
export interface PlannedAction {
  readonly name: ActionName
  readonly choice: number
}

/** The same plan always leads to the same run. */
export interface RunPlan {
  readonly seed: number
  readonly setup: Setup
  readonly actions: readonly PlannedAction[]
}

const MAX_ACTIONS = 24
const VISIT_CHANCE = 1 / 6
const sizes = [
  { width: 1440, height: 900 },
  { width: 1180, height: 780 },
]

/** Draws the plan of a seed. A third of the plans have no faults, because only there is every alarm a false one. */
export function drawPlan(seed: number): RunPlan {
  const random = new SeededRandom(seed)
  const engine = random.pick(['raft', 'raft', 'raft', 'raft', 'raft', 'rocks', 'memory'] as const)
  const replicas = engine === 'raft' ? random.pick([1, 2, 3, 3, 3, 4, 5]) : 1
  const setup: Setup = {
    stores: Math.min(5, replicas + random.integer(0, 2)),
    replicas,
    engine,
    rows: random.pick(rowKinds),
    language: random.pick(['en', 'zh-CN'] as const),
    size: random.pick(sizes),
    idleMs: random.pick([2_000, 20_000, 20_000]),
  }
  const hasFaults = random.chance(2 / 3)
  const drawn: PlannedAction[] = []
  const add = (...kinds: readonly ActionKind[]) => {
    const weighted = Object.entries(actions).flatMap(([name, { weight, kind }]) =>
      Array<ActionName>(kinds.includes(kind) && (hasFaults || kind !== 'fault') ? weight : 0).fill(name as ActionName),
    )
    if (weighted.length > 0) drawn.push({ name: random.pick(weighted), choice: random.integer(0, 839) })
  }
  // With evenly drawn actions, few requests would get past their first steps.
  while (drawn.length < MAX_ACTIONS) {
    if (random.chance(0.2)) add('fault')
    add('request')
    for (let rounds = random.integer(1, 2); rounds > 0; rounds--) {
      add('step')
      add(hasFaults && random.chance(0.5) ? 'fault' : 'look')
      if (random.chance(0.3)) add('look', 'step', 'end', 'request')
    }
    if (random.chance(0.8)) add('end')
    if (hasFaults && random.chance(0.6)) drawn.push({ name: 'repair', choice: 0 })
    // Little is left to do without the table.
    if (drawn.some(({ name }) => name === 'drop') && random.chance(0.7)) break
  }
  return {
    seed,
    setup,
    actions: [...drawn.slice(0, MAX_ACTIONS), { name: 'repair', choice: 0 }, ...drawVisits(random.fork('visits'))],
  }
}

/** Draws the visits to the Lab, a lesson, all screens and a remote cluster. They come last, because they assume a repaired cluster. */
function drawVisits(random: Random): readonly PlannedAction[] {
  const visits: PlannedAction[] = []
  if (random.chance(VISIT_CHANCE)) visits.push({ name: 'lab', choice: random.integer(0, 839) })
  if (random.chance(VISIT_CHANCE))
    visits.push({ name: 'lesson', choice: random.integer(0, 839) }, { name: 'repair', choice: 0 })
  if (random.chance(VISIT_CHANCE)) visits.push({ name: 'allScreens', choice: 0 }, { name: 'repair', choice: 0 })
  if (random.chance(VISIT_CHANCE)) visits.push({ name: 'remote', choice: random.integer(0, 839) })
  return visits
}

/** Writes actions as the option `--actions` takes them, such as `write:3,step:5`. */
export const formatActions = (planned: readonly PlannedAction[]): string =>
  planned.map(({ name, choice }) => `${name}:${choice}`).join(',')

/** Reads what {@link formatActions} has written. @throws Error for an unknown action */
export function parseActions(text: string): readonly PlannedAction[] {
  return text
    .split(',')
    .filter(Boolean)
    .map((part) => {
      const [name = '', choice = '0'] = part.split(':')
      if (!(name in actions))
        throw new Error(`There is no action ${name}. Use one of ${Object.keys(actions).join(', ')}.`)
      return { name: name as ActionName, choice: Number(choice) }
    })
}
