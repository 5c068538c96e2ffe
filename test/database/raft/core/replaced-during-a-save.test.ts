// The ABA race of asynchronous log writes. While the save of an entry A is in flight, a leader replaces A with B, and a
// third leader restores A. When the first save ends, the disk and the memory both have A, with the same index and term.
// But the save of B is next, so a crash can still lose A.

import { describe, expect, it } from 'vitest'
import { aFollower, appendEntries, logOf } from './support/examples'

function followerWithThreeSaves() {
  const follower = aFollower({ entries: logOf([1]), hardState: { commit: 1 } })
  follower.run()
  follower.isDiskPaused = true
  const after = { prevLogIndex: 1, prevLogTerm: 1 }
  follower.handle(appendEntries({ ...after, from: 2, term: 2, entries: logOf([2], 2) }))
  follower.handle(appendEntries({ ...after, from: 3, term: 3, entries: logOf([3], 2) }))
  follower.handle(appendEntries({ ...after, from: 2, term: 4, entries: logOf([2], 2), leaderCommit: 2 }))
  expect(follower.saves.map(({ entries }) => entries.map(({ term }) => term))).toEqual([[2], [3], [2]])
  return follower
}

describe('an entry that is replaced and restored while its first save is in flight', () => {
  it('is saved, applied and acknowledged to the newest leader only after its last save', () => {
    const follower = followerWithThreeSaves()
    const afterEachSave = [1, 2, 3].map(() => {
      follower.finishSave()
      const acknowledgedTerms = follower.run().map(({ term }) => term)
      const { savedTerms, commands, core } = follower
      return { savedTerms, savedIndex: core.savedIndex, commands, acknowledgedTerms }
    })
    expect(afterEachSave).toEqual([
      { savedTerms: [1, 2], savedIndex: 1, commands: ['1/1'], acknowledgedTerms: [2] },
      { savedTerms: [1, 3], savedIndex: 1, commands: ['1/1'], acknowledgedTerms: [3] },
      { savedTerms: [1, 2], savedIndex: 2, commands: ['1/1', '2/2'], acknowledgedTerms: [4] },
    ])
  })
})
