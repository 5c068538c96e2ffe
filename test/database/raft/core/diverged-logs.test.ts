import { describe, expect, it } from 'vitest'
import {
  ack,
  aFollower,
  aNewLeader,
  appendEntries,
  heartbeatReply,
  installSnapshot,
  logOf,
  snapshotAt,
} from './support/examples'
import { TestMember } from './support/test-member'

describe('a follower that has committed entry 3 of term 2', () => {
  const open = () => aFollower({ snapshot: snapshotAt(2, 2), entries: logOf([2, 2, 2], 3), hardState: { commit: 3 } })

  it.each([
    ['would replace that entry', appendEntries({ term: 3, prevLogIndex: 2, prevLogTerm: 2, entries: logOf([3], 3) })],
    ['has a later term in a compacted entry', appendEntries({ term: 3, prevLogIndex: 1, prevLogTerm: 3 })],
    ['has an earlier term after that entry', appendEntries({ term: 3, prevLogIndex: 9, prevLogTerm: 1 })],
    ['sends a snapshot of an earlier term', installSnapshot(snapshotAt(9, 1), { term: 3 })],
  ])('keeps its log, and reports a leader that %s', (_, request) => {
    const { core } = open()
    const { log } = core.status()
    expect(core.receive(request)).toBe('LOGS_DIVERGED')
    expect(core.status().log).toEqual(log)
  })

  it('lets the leader replace the entries that are not committed', () => {
    const request = appendEntries({ term: 3, prevLogIndex: 3, prevLogTerm: 2, entries: logOf([3], 4) })
    expect(open().handle(request)).toMatchObject([{ success: true, matchIndex: 4 }])
  })

  it('only rejects the leader of an earlier term', () => {
    expect(open().handle(appendEntries({ entries: logOf([1, 1, 1]) }))).toMatchObject([{ term: 2, success: false }])
  })
})

it.each(['shorter', 'longer', 'compacted'])(
  'finds entries of a forgotten term with the same number, if the log of the leader is %s',
  (kind) => {
    const leader = aNewLeader()
    if (kind !== 'shorter') leader.propose('a', 'b', 'c', 'd')
    leader.handle(ack(1, { from: 3 }))
    leader.handle(ack(leader.disk.lastIndex, { from: 3 }))
    if (kind === 'compacted') leader.compact()
    leader.tick().run()
    const follower = new TestMember(2, { entries: logOf([1, 1, 1]), hardState: { commit: 3 } })
    const replies = follower.handle(...leader.handle(heartbeatReply(1)))
    expect(leader.handle(...replies).map((request) => follower.core.receive(request))).toEqual(['LOGS_DIVERGED'])
  },
)
