import type { Random } from '#base/env'
import { drawExponential } from '#base/env/simulated'
import { action, type Action } from '../actions'
import type { DrawnAction } from './draw-load'

/** The mean time between two accidents, in a run that has them. */
export const MEAN_ACCIDENT_INTERVAL_MS = 4_000
const MEAN_STEP_MS_CHOICES = [200, 1_000, 2_000] as const

/** Draws another cluster at a node's address, or a restore of a node's folder, and the actions that end it. */
export function drawAccident(random: Random, nodes: readonly string[], startMs: number): readonly DrawnAction[] {
  const node = random.pick(nodes)
  const peer = random.pick(nodes.filter((name) => name.startsWith('store') === node.startsWith('store')))
  const start = (name: string) => action('start NODE', name)
  // A peer that is down misses the writes that the restored node will forget. If it is a coordinator, stores look for a new leader.
  const killPeer = random.chance(0.5) ? [action('kill NODE', peer)] : []
  const steps: ReadonlyArray<readonly Action[]> = random.chance(0.3)
    ? [[action('other-cluster NODE', node)], killPeer, []]
    : [
        [action('kill NODE', node), action('back-up NODE', node)],
        [start(node)],
        killPeer,
        [],
        [action('restore NODE', node)],
      ]
  const meanStepMs = random.pick(MEAN_STEP_MS_CHOICES)
  let atMs = startMs
  return [...steps, [start(node), start(peer)]].flatMap((actions) => {
    const drawn = actions.map((each) => ({ atMs, action: each }))
    atMs += drawExponential(meanStepMs, random)
    return drawn
  })
}
