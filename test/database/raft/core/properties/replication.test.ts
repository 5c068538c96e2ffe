import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ack, aNewLeader, batchesTo, heartbeatReply, logOf, rejection, viewOfSecond } from '../support/examples'
import { TestGroup } from '../support/test-group'
import type { TestMember } from '../support/test-member'

const ascending = (...terms: number[]) =>
  fc.array(fc.constantFrom(...terms)).map((list) => list.sort((one, other) => one - other))

describe('replication to one follower', () => {
  it('repairs any log with at most one failed check for each conflicting term, and one for missing entries', () => {
    fc.assert(
      fc.property(ascending(1, 2), ascending(3, 5, 7), ascending(2, 4, 6), (shared, own, conflicting) => {
        const group = new TestGroup(3, { entries: logOf([...shared, ...own]), hardState: { term: 7 } })
        const follower = group.add(2, { entries: logOf([...shared, ...conflicting]) })
        group.elect(1)
        expect(follower.disk.entries).toEqual(group.at(1).disk.entries)
        expect(group.at(1).rareCases.length).toBeLessThanOrEqual(new Set(conflicting).size + 1)
      }),
    )
  })

  it('keeps its indexes in order and its bytes within the limit, with any replies', () => {
    const actions = {
      propose: (leader: TestMember) => leader.propose('a', 'b'),
      succeed: (leader: TestMember, index: number) => leader.core.receive(ack(index)),
      fail: (leader: TestMember, index: number) => leader.core.receive(rejection(index, { retryIndex: index % 3 })),
      beat: (leader: TestMember) => leader.tick().core.receive(heartbeatReply(1)),
      commit: (leader: TestMember) => leader.core.receive(ack(leader.disk.lastIndex, { from: 3 })),
      compact: (leader: TestMember) => leader.compact(),
      endSnapshot: (leader: TestMember) => leader.core.snapshotEnded(2),
    }
    const step = fc.tuple(fc.constantFrom(...Object.values(actions)), fc.nat(10))
    fc.assert(
      fc.property(fc.array(step, { maxLength: 50, size: 'max' }), (steps) => {
        const leader = aNewLeader({ maxMessageBytes: 0, maxInflightMessages: 3 })
        for (const [action, index] of steps) {
          const before = viewOfSecond(leader)
          action(leader, index)
          const sent = batchesTo(2, leader.run())
          const { matchIndex, nextIndex, inflightBytes, isPipelined, isReceivingSnapshot } = viewOfSecond(leader)
          expect(matchIndex).toBeGreaterThanOrEqual(before.matchIndex)
          expect(nextIndex).toBeGreaterThan(matchIndex)
          expect(inflightBytes).toBeLessThanOrEqual(3)
          // The leader's first entry is empty, and each later one has one byte.
          if (isPipelined) expect(inflightBytes).toBe(nextIndex - 1 - Math.max(matchIndex, 1))
          if (isReceivingSnapshot) expect(sent).toEqual([])
        }
      }),
    )
  })
})
