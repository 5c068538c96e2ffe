// A replicated Engine keeps state beside the log, such as a cache. That state goes wrong when a row changes elsewhere and then
// returns: after another store has led its region, or after a split and a merge. Random faults rarely close such a round
// trip, so a run with such an Engine begins with many of them, on a few keys.

import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { LEADER_OF } from '#tools/simulation/common/statements'
import { action, type Action } from '../actions'
import { actionsAt, LoadGenerator, type DrawnAction, type LoadRequest } from './draw-load'

const TABLE = 'hot'
const KEYS = ['ada', 'bob', 'cal'].map((name) => `${TABLE}/${name}`)
const WRITES: readonly LoadRequest[] = [
  'put',
  'put',
  'put',
  'put',
  'compare-and-set',
  'insert',
  'delete',
  'delete-range',
]
const TABLE_CREATION_MS = 2_000
/** The time for a request, and for a change of leaders or regions, on the slower networks of runs. */
const REQUEST_MS = 150
const CHANGE_MS = 700
/** The time for which an old leader is paused: longer than an election, but not so long that clients give up. */
const PAUSE_MS = 4_500
/** The number of rounds. More would make the history of a key too long to check. */
const ROUNDS = 16

/** Draws rounds on one small table. Each has writes, reads, a change of the leader or of the regions, and reads again. */
export function* drawHandovers(random: Random, storeCount: number, startMs: number): Iterable<readonly DrawnAction[]> {
  const load = new LoadGenerator(random.fork('load'), [TABLE])
  const stores = Array.from({ length: storeCount }, (_, index) => `store-${index + 1}`)
  const drawn = [...actionsAt(startMs, action('table NAME REGIONS?', TABLE), action('eager-client'))]
  let atMs = startMs + TABLE_CREATION_MS
  const plan = (durationMs: number, ...actions: readonly Action[]): void => {
    pushAll(drawn, actionsAt(atMs, ...actions))
    atMs += durationMs
  }
  const readAll = () => plan(REQUEST_MS, ...KEYS.map((key) => action('get KEY', key)))
  let splitKey: string | undefined
  for (let round = 0; round < ROUNDS; round += 1) {
    // These requests overlap the writes.
    pushAll(drawn, load.burst(atMs))
    plan(REQUEST_MS, ...KEYS.filter(() => random.chance(0.6)).map((key) => load.request(random.pick(WRITES), key)))
    readAll()
    const key = random.pick(KEYS)
    const choice = random.integer(1, 10)
    if (choice <= 2) {
      plan(PAUSE_MS, action('disconnect NODE', LEADER_OF + key), action('pause NODE', LEADER_OF + key))
      plan(REQUEST_MS, ...stores.map((store) => action('resume NODE', store)))
      plan(CHANGE_MS, action('reconnect'))
    } else if (choice <= 5) {
      // A merge waits for the reports of all stores.
      plan(3 * CHANGE_MS, action(splitKey === undefined ? 'split KEY' : 'merge KEY', splitKey ?? key))
      splitKey = splitKey === undefined ? key : undefined
    } else plan(CHANGE_MS, action('transfer KEY', key))
    readAll()
    yield drawn.splice(0).sort((left, right) => left.atMs - right.atMs)
  }
}
