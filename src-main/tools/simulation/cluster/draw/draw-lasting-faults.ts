import type { Random } from '#base/env'
import { action, finalAccidents, type Action } from '../actions'
import { actionsAt, type DrawnAction } from './draw-load'

/** The time for requests in flight to end, and for repaired groups to elect their leaders. */
const SETTLE_MS = 6_000
const CLOCK_JUMPS_MS = [120_000, 3_600_000, 86_400_000] as const
/** The time for which a living client keeps its locks: long enough for `doctor` to be asked. */
const LONG_TRANSACTION_MS = 70_000
const LOCKED_TABLE = 'locked'
const LOCKED_KEYS = [`${LOCKED_TABLE}/a`, `${LOCKED_TABLE}/z`] as const

/** The running cluster at which the faults aim. */
export interface FaultTarget {
  readonly atMs: number
  /** Returns the names of the nodes. One that leads a Raft group is listed twice, so that it is hit more often. */
  weightedNodes(): readonly string[]
}

/**
 * Draws the end of a run: faults that are never repaired before the check of progress. Most are grey: the node still
 * answers some of the others. Each action must be performed before the next is drawn.
 */
export function* drawLastingFaults(random: Random, target: FaultTarget): Iterable<DrawnAction> {
  const nodes = [...new Set(target.weightedNodes())]
  const after = (delayMs: number, ...actions: readonly Action[]) => actionsAt(target.atMs + delayMs, ...actions)
  const withRole = (role: string) => nodes.filter((node) => node.startsWith(role))

  // In the other runs, the random faults that are active now last, too.
  if (random.chance(0.7)) {
    const repairs = nodes.flatMap((node) => [action('resume NODE', node), action('start NODE', node)])
    yield* after(0, action('reconnect'), ...repairs)
    yield* after(SETTLE_MS, action('transactional-table NAME REGIONS?', LOCKED_TABLE))
    if (random.chance(0.3)) {
      const jumping = random.pick([nodes, withRole('coordinator'), [random.pick(target.weightedNodes())]])
      const setClocks = (ms: number) => jumping.map((node) => action('clock NODE ahead MS', node, String(ms)))
      yield* after(1_000, ...setClocks(random.pick(CLOCK_JUMPS_MS)))
      if (random.chance(0.8)) yield* after(0, action('read KEY and KEY', ...LOCKED_KEYS))
      yield* after(random.pick([500, 4_000]), ...setClocks(0))
    }
    const calls = String(random.integer(4, 9))
    yield* after(
      1_000,
      random.chance(0.1)
        ? action(
            'append VALUE to KEY and KEY as SHAPE MS?',
            'long',
            ...LOCKED_KEYS,
            'pessimistic',
            String(LONG_TRANSACTION_MS),
          )
        : action('append VALUE to KEY and KEY for COUNT calls', 'dead', ...LOCKED_KEYS, calls),
    )
  }

  for (let count = random.pick([0, 1, 1, 1, 2, 2, 3]); count > 0; count -= 1) {
    const node = random.pick(target.weightedNodes())
    const otherRole = withRole(node.startsWith('store') ? 'coordinator' : 'store')
    const others = random.pick([otherRole, otherRole, nodes, nodes.filter(() => random.chance(0.5))])
    const faults = random.pick([
      [action('disk NODE hang', node)],
      [action('disk NODE hang', node)],
      [action(random.pick(['kill NODE', 'pause NODE']), node)],
      others.map((other) => action('disconnect NODE from NODE', node, other)),
      others.map((other) => action('disconnect NODE to NODE', node, other)),
      others.map((other) => action('disconnect NODE to NODE', other, node)),
    ])
    yield* after(500, ...faults.filter(({ values: [first, second] }) => first !== second))
  }
  if (withRole('store').length === 3 && random.chance(0.5))
    yield* after(0, action('final-accident ACCIDENT', random.pick(finalAccidents)))
  yield* after(500, action('keep-faults'))
}
