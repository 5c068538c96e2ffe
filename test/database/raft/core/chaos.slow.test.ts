import { describe, expect, it } from 'vitest'
import { firstSeed } from '#test/support/thorough'
import { Chaos, type ChaosOptions } from './support/chaos'

/** Set RAFT_CHAOS_SEEDS for a longer search. */
const SEEDS = Number(process.env.RAFT_CHAOS_SEEDS ?? 100)

/** A search that never gets this far proves little. */
const ALWAYS_REACHED = [
  'asked-to-lead',
  'confirmed-read',
  'consistency-check-failed',
  'entries-replaced',
  'quiescent',
  'resumed-after-snapshot',
  'saved-in-later-term',
  'snapshot-installed',
  'torn-save',
  'transfer-timed-out',
]
const WITH_LEASES = ['lease-read', 'promise-kept']
const WITH_CHANGES = ['campaign-postponed', 'commit-learned-in-election', 'joint-consensus-ending']

describe('a group with a faulty network, crashes, torn saves and slow disks', () => {
  it.each<ChaosOptions>([
    { voters: 3, hasLeases: false, changesMembers: false },
    { voters: 5, hasLeases: false, changesMembers: false },
    { voters: 3, hasLeases: true, changesMembers: false },
    { voters: 3, hasLeases: false, changesMembers: true },
    { voters: 2, hasLeases: true, changesMembers: true },
  ])('stays safe, and recovers when the faults end: %j', { timeout: SEEDS * 2000 }, (options) => {
    const reached = new Set<string>()
    for (let seed = firstSeed; seed < firstSeed + SEEDS; seed += 1) {
      try {
        for (const name of new Chaos(seed, options).run()) reached.add(name)
      } catch (cause) {
        throw new Error(`The run with seed ${seed} fails.`, { cause })
      }
    }
    const expected = [ALWAYS_REACHED, options.hasLeases ? WITH_LEASES : [], options.changesMembers ? WITH_CHANGES : []]
    expect(expected.flat().filter((name) => !reached.has(name))).toEqual([])
  })
})
