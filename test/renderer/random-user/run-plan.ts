import { SeededRandom } from '../../../src-main/base/env/seeded-random'
import type { ActionName } from './actions'
import { actions } from './actions'
import type { RowKind } from './user-table'
import { rowKinds } from './user-table'

/** The cluster, the user's table and the window with which a run begins. */
export interface Setup {
  readonly stores: number
  readonly replicas: number
  readonly engine: 'raft' | 'rocks' | 'memory'
  readonly rows: RowKind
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

const ACTION_COUNT = 30
const sizes = [
  { width: 1440, height: 900 },
  { width: 1180, height: 780 },
]
const beginnings: readonly ActionName[] = [
  'write',
  'write',
  'write',
  'read',
  'split',
  'split',
  'move',
  'create',
  'drop',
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
  }
  const hasFaults = random.chance(2 / 3)
  const weighted = Object.entries(actions).flatMap(([name, { weight, kind }]) =>
    Array<ActionName>(kind === 'fault' && !hasFaults ? 0 : weight).fill(name as ActionName),
  )
  const drawn = Array.from({ length: ACTION_COUNT }, (_none, at) => ({
    name: random.pick(at === 1 ? beginnings : weighted),
    choice: random.integer(0, 839),
  }))
  return { seed, setup, actions: [...drawn, { name: 'repair', choice: 0 }] }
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
