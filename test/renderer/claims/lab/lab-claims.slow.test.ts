import { expect, it } from 'vitest'
import { en } from '#renderer/locales/en'
import { isThorough } from '#test/support/thorough'
import { checkNames } from '#tools/simulation/common/rules'
import { ClaimCheck } from '../claim'
import { labClaims } from './lab-claims'
import { LabPlayer } from './lab-player'
import { plannedRuns } from './planned-runs'
import { playLab } from './play-lab'
import { playMenus, playNotes } from './play-notes'
import type { SimulatedRun } from './simulate-runs'
import { simulated } from './simulated'

/** Such as `7,9` or `201-300`. Then only these runs are played. */
const seeds = process.env['CLAIM_SEEDS']
/** In these seeds, a move ends in time, which is rare in short runs. */
const WITH_MOVES = '221,236,241'
/** Of the first 200. Together they show each text that those show three times, and each action twice, unless it is rarer there. */
const CHOSEN = [
  1, 5, 6, 9, 11, 12, 15, 19, 20, 21, 24, 25, 26, 27, 28, 30, 31, 33, 35, 38, 40, 46, 50, 55, 60, 66, 69, 70, 75, 76,
  77, 78, 83, 87, 91, 92, 96, 99, 102, 105, 106, 111, 115, 120, 121, 124, 132, 133, 136, 141, 145, 147, 150, 154, 161,
  168, 174, 177, 179, 181, 185, 187, 189, 190, 195, 196, 197,
].join()
const randomRuns = (seeds ?? `${isThorough ? '1-200' : CHOSEN},${WITH_MOVES}`).split(',').flatMap((range) => {
  const [first = 1, last = first] = range.split('-').map(Number)
  return Array.from({ length: last - first + 1 }, (_, place) => String(first + place))
})
const names = [...(seeds === undefined ? Object.keys(plannedRuns()) : []), ...randomRuns]

/** A claim that no screen has shown proves nothing. These need a defect that cannot be planted, or a rare order of messages. */
const notShown = [
  // `test/tools/simulation/cluster/mutants.slow.test.ts` compares the verdicts of such defects with their runs.
  ...Object.keys(en.lab.broken)
    .filter((name) => ![...checkNames, 'lost-write', 'other-result'].includes(name))
    .map((name) => `lab.broken.${name}`),
  ...Object.keys(en.lab.could)
    .filter((name) => !['loseWrite', 'differ'].includes(name))
    .map((name) => `lab.could.${name}`),
]

/** What has really happened in a run, not only been tried. */
function kindsIn({ branches }: SimulatedRun): readonly string[] {
  const { nodes, links, replicas, appends, messages } = branches.get('main')!.truth.run
  const states = [...replicas.values()].flatMap((stores) => [...stores.values()].flat()).map(({ value }) => value)
  const nodeStates = [...nodes.values()].flat().map(({ value }) => value)
  const hasEntry = (kind: string) => appends.some(({ entries }) => entries.some((entry) => entry.kind === kind))
  return Object.entries({
    kill: nodeStates.some(({ state, hasLostPower }) => state === 'killed' && !hasLostPower),
    'power cut': nodeStates.some(({ hasLostPower }) => hasLostPower),
    'cut link': links.some(({ value }) => value.cut.length > 0),
    split: hasEntry('split'),
    merge: hasEntry('merge'),
    move: states.some(({ voters }) => voters.some((id) => !states[0]!.voters.includes(id))),
    snapshot: messages.some(({ raft, arrivedAt }) => raft.type === 'InstallSnapshot' && arrivedAt < Infinity),
    'five stores': nodes.size === 5,
  }).flatMap(([kind, hasHappened]) => (hasHappened ? kind : []))
}

it('the Lab says only what is true in all examples and in random runs', { timeout: 900_000 }, async () => {
  const read = await simulated(names)
  const check = new ClaimCheck(labClaims)
  const player = new LabPlayer(check)
  const counts = new Map<string, number>()
  for (const name of names) {
    const run = read(name)
    await playLab(player, run)
    for (const kind of randomRuns.includes(name) ? kindsIn(run) : []) counts.set(kind, (counts.get(kind) ?? 0) + 1)
  }
  if (seeds === undefined) {
    await playNotes(player, read('6-missing-rows'))
    await playMenus(player)
  }

  expect.soft([...check.falsehoods.values()].join('\n\n')).toBe('')
  if (seeds !== undefined) return
  expect.soft(Object.keys(labClaims).filter((id) => !check.met.has(id) && !notShown.includes(id))).toEqual([])
  const kinds = ['kill', 'power cut', 'cut link', 'split', 'merge', 'move', 'snapshot', 'five stores']
  for (const kind of kinds) expect.soft(counts.get(kind) ?? 0, kind).toBeGreaterThanOrEqual(15)
})
