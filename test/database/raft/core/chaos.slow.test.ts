import { describe, expect, it } from 'vitest'
import { Chaos } from './support/chaos'

/** Runs groups with faults. An error contains the seed, so that the run can be repeated. */
function runSeeds(count: number, options: Omit<ConstructorParameters<typeof Chaos>[0], 'seed'>): number {
  let answeredReads = 0
  let committed = 0
  for (let seed = 1; seed <= count; seed += 1) {
    const chaos = new Chaos({ ...options, seed })
    try {
      chaos.run()
    } catch (error) {
      throw new Error(`seed ${seed} of ${JSON.stringify(options)}`, { cause: error })
    }
    answeredReads += chaos.watcher.answeredReads
    committed += chaos.watcher.highestCommitted
  }
  // A run without commits would prove nothing.
  expect(committed).toBeGreaterThan(count * 5)
  return answeredReads
}

describe('groups with lost, repeated and reordered messages, partitions, crashes and slow storage', () => {
  it.each([3, 5])('keeps a group of %i safe despite faults and lets it recover', (nodes) => {
    expect(runSeeds(60, { nodes, rounds: 250, readMode: 'safe', changesMembers: false })).toBeGreaterThan(0)
  })

  it('never answers a lease read with less than was committed before', () => {
    expect(runSeeds(60, { nodes: 3, rounds: 400, readMode: 'lease', changesMembers: false })).toBeGreaterThan(0)
  })

  it('keeps a group safe while members are added and removed despite faults', () => {
    expect(runSeeds(60, { nodes: 3, rounds: 400, readMode: 'safe', changesMembers: true })).toBeGreaterThan(0)
  })
})
