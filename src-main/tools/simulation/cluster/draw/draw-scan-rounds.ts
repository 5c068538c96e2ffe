// Deleting a range removes versions that an open scan still needs, so the scan must notice it. That is hardest if the
// region also splits or merges before the scan asks again. Random actions rarely put all three into one scan, so a run
// with the focus `scans` begins with many such rounds.

import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { action, type Action } from '../actions'
import { actionsAt, LoadGenerator, type DrawnAction } from './draw-load'

const TABLE = 'wide'
const pathOf = (key: string): string => `${TABLE}/${key}`
/** The keys on each side of the split, and a range that has them. */
const HALVES = [
  { keys: [pathOf('ada'), pathOf('bob')], range: [pathOf('a'), pathOf('c')] },
  { keys: [pathOf('xi'), pathOf('yan')], range: [pathOf('x'), pathOf('z')] },
] as const
const SPLIT_KEY = pathOf('m')
const TABLE_CREATION_MS = 2_000
/** The time for a request, and for a transfer, on the slower networks of runs. */
const REQUEST_MS = 150
const TRANSFER_MS = 700
/** The pause of a scan after each row. It outlasts a merge, which waits for the reports of all stores. */
const ROW_PAUSE_MS = 2_500
const ROUNDS = 8

/** Draws rounds on one small table. In each, a range is deleted and the regions change while a scan pauses. */
export function* drawScanRounds(random: Random, startMs: number): Iterable<readonly DrawnAction[]> {
  const load = new LoadGenerator(random.fork('load'), [TABLE])
  const drawn = [...actionsAt(startMs, action('table NAME REGIONS?', TABLE))]
  let atMs = startMs + TABLE_CREATION_MS
  const plan = (durationMs: number, ...actions: readonly Action[]): void => {
    pushAll(drawn, actionsAt(atMs, ...actions))
    atMs += durationMs
  }
  const planDeletion = ({ range }: (typeof HALVES)[number]): void =>
    plan(REQUEST_MS, action('delete-range KEY to KEY', ...range))
  for (let round = 0; round < ROUNDS; round += 1) {
    // Two leaders reserve their timestamps at different times, so a later deletion can have the smaller timestamp.
    plan(TRANSFER_MS, action('transfer KEY', random.pick(HALVES).keys[0]))
    for (const { keys } of HALVES) plan(REQUEST_MS, ...keys.map((key) => action('put KEY VALUE', key, load.value(key))))
    if (random.chance(0.7)) planDeletion(HALVES[1])
    const paging = ['page=1', `pause=${ROW_PAUSE_MS}`]
    plan(2 * REQUEST_MS, action('scan KEY to KEY PAGING? PAGING? PAGING?', pathOf('a'), pathOf('z'), ...paging))
    if (random.chance(0.8)) planDeletion(random.chance(0.7) ? HALVES[0] : HALVES[1])
    plan(2 * ROW_PAUSE_MS, action(round % 2 === 0 ? 'split KEY' : 'merge KEY', SPLIT_KEY))
    yield drawn.splice(0)
  }
}
