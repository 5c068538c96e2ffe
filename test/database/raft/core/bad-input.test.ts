import { describe, expect, it } from 'vitest'
import type { MessageRefusal } from '#database/raft/core/errors'
import { NO_BYTES } from '#database/raft/core/model/entry'
import type { Message } from '#database/raft/core/model/message'
import type { CoreSettings } from '#database/raft/core/options'
import {
  aCandidate,
  ack,
  aFollower,
  aLeader,
  appendEntries,
  changeEntry,
  changeOf,
  errorCodeOf,
  heartbeat,
  heartbeatReply,
  installSnapshot,
  logOf,
  rejection,
  requestVote,
  snapshotAt,
  timeoutNow,
  voteReply,
  votersOf,
} from './support/examples'
import { TestMember } from './support/test-member'

const MAX = Number.MAX_SAFE_INTEGER
const NOT_COUNTS = [-1, 0.5, NaN, Infinity, MAX + 1, '1', 1n, null, undefined]
const REQUESTS = [
  requestVote(),
  requestVote({ type: 'PreVote' }),
  appendEntries(),
  heartbeat(),
  installSnapshot(snapshotAt(4)),
  timeoutNow(),
]
const REPLIES = [voteReply(), voteReply({ type: 'PreVoteReply' }), ack(1), rejection(1), heartbeatReply(1)]
const MESSAGES = [...REQUESTS, ...REPLIES]

/** The member is in term 0, so it would adopt the term of a message that it handled. */
function expectDropped(message: object, refusal: MessageRefusal = 'MALFORMED_MESSAGE'): void {
  const { core } = aFollower()
  const before = core.status()
  expect({ message, refusal: core.receive(message as Message) }).toEqual({ message, refusal })
  expect([core.status(), core.takeWork()]).toEqual([before, undefined])
}

describe('a message is dropped without any effect', () => {
  it.each(MESSAGES)('if any field of $type has an impossible value', (message) => {
    expect(aFollower().core.receive(message)).toBeUndefined()
    for (const field of Object.keys(message)) {
      for (const value of NOT_COUNTS)
        expectDropped({ ...message, [field]: value }, field === 'to' ? 'WRONG_RECEIVER' : undefined)
    }
  })

  it.each(['', 'heartbeat', 'GossipReply', '__proto__'])('if it has the unknown type "%s"', (type) => {
    expectDropped({ ...heartbeat(), type })
  })

  it('if it is from no member or from the receiver itself', () => {
    for (const from of [0, 1]) expectDropped(heartbeat({ from }))
  })

  it('if it has term 0 and is not part of a pre-vote', () => {
    for (const message of MESSAGES) if (!message.type.startsWith('PreVote')) expectDropped({ ...message, term: 0 })
  })

  it('if it is for another member, or has the snapshot of a group without this one', () => {
    expectDropped(heartbeat({ to: 3 }), 'WRONG_RECEIVER')
    expectDropped(installSnapshot(snapshotAt(4, 1, votersOf([2, 3]))), 'WRONG_RECEIVER')
  })

  it("if it is a stranger's reply, but not if it is a stranger's request", () => {
    for (const reply of REPLIES) expectDropped({ ...reply, from: 9 }, 'UNKNOWN_PEER')
    for (const request of REQUESTS) expect(aFollower().core.receive({ ...request, from: 9 })).toBeUndefined()
  })

  const [entry] = logOf([1])
  it.each<[string, object]>([
    ['leave a gap', { entries: logOf([1], 2) }],
    ['repeat an index', { entries: [entry, entry] }],
    ['pass the highest index', { prevLogIndex: MAX, entries: logOf([1], MAX + 1) }],
    ['have term 0', { entries: logOf([0]) }],
    ['have falling terms', { entries: logOf([2, 1]) }],
    ["are of a term after the leader's", { entries: logOf([3]) }],
    ["follow a term after the leader's", { prevLogIndex: 1, prevLogTerm: 3 }],
    ['are not objects', { entries: [null] }],
    ['have an unknown type', { entries: [{ ...entry, type: 'note', data: NO_BYTES }] }],
    ['have text for data', { entries: [{ ...entry, data: 'a' }] }],
    ['have an unreadable membership change', { entries: [{ ...entry, type: 'membership' }] }],
  ])('if its entries %s', (_name, fields) => {
    expectDropped({ ...appendEntries({ term: 2 }), ...fields })
  })

  it.each<object>([
    { index: 0 },
    { index: MAX + 1 },
    { term: 0 },
    { term: 2 },
    { data: 'a' },
    { membership: null },
    { membership: { voters: [1] } },
    { membership: votersOf([], { learners: [1] }) },
    { membership: votersOf([0, 1]) },
    { membership: votersOf([1, 1]) },
    { membership: votersOf([1], { learners: [1] }) },
    { membership: votersOf([1], { oldVoters: [2, 2] }) },
  ])('if its snapshot has %j', (fields) => {
    expectDropped(installSnapshot({ ...snapshotAt(4), ...fields }))
  })
})

describe('a request that no leader can have sent', () => {
  function expectRefused({ core }: TestMember, message: Message): void {
    const before = core.status()
    expect(core.receive(message)).toBe('IMPOSSIBLE_REQUEST')
    expect([core.status(), core.takeWork()]).toEqual([before, undefined])
  }

  it('is dropped if its term has another leader, which may be the receiver', () => {
    const follower = aFollower()
    follower.handle(heartbeat())
    for (const member of [follower, aLeader()]) {
      for (const request of [appendEntries(), heartbeat(), installSnapshot(snapshotAt(4)), timeoutNow()])
        expectRefused(member, { ...request, from: 9 })
    }
  })

  it.each([
    ['ends joint consensus when there is none', {}],
    ['leaves no voter', { 1: 'removed', 2: 'removed', 3: 'removed' }],
  ] as const)('changes nothing if it has a membership change that %s', (_name, parts) => {
    const follower = aFollower()
    follower.handle(appendEntries({ entries: [changeEntry(1, 1, parts), ...logOf([1], 2)], leaderCommit: 2 }))
    expect([follower.core.membership, follower.commands]).toEqual([votersOf([1, 2, 3]), ['2/1']])
  })
})

describe('at the limits of terms and indexes', () => {
  it('a member keeps working if any number of a message is extreme', () => {
    for (const message of MESSAGES) {
      // A commit index beyond the log stops a member on purpose.
      for (const field of Object.keys(message).filter((name) => name !== 'leaderCommit')) {
        for (const value of [0, MAX - 1, MAX]) {
          const member = aFollower({ snapshot: snapshotAt(6) })
          member.core.receive({ ...message, [field]: value })
          member.tick(30).run()
          expect([member.core.commitIndex, member.core.term <= MAX]).toEqual([6, true])
        }
      }
    }
  })

  it('a member does not campaign in the last term or with a full log', () => {
    expect(aCandidate({ hardState: { term: MAX } }).core.role).toBe('follower')
    expect(aCandidate({ snapshot: snapshotAt(MAX) }).core.role).toBe('follower')
  })

  it('a leader accepts only the entries that fit', () => {
    const leader = aLeader({ snapshot: snapshotAt(MAX - 3) })
    expect(leader.propose('a', 'b', 'c')).toBe('INDEX_EXHAUSTED')
    expect(leader.propose('a', 'b')).toEqual({ index: MAX - 1, term: 2 })
    expect(leader.core.proposeMembershipChange(changeOf({ 4: 'voter' }))).toBe('INDEX_EXHAUSTED')
    leader.handle(ack(MAX, { term: 2 }))
    expect(leader.commands).toEqual(['a', 'b'])
  })
})

describe('the core refuses', () => {
  it.each<Partial<CoreSettings>>([
    { electionTicks: 2.5 },
    { heartbeatTicks: 0 },
    { heartbeatTicks: 10 },
    { quiesceAfterHeartbeats: 0 },
    { maxInflightMessages: 0 },
    { maxInflightBytes: 0 },
    { maxMessageBytes: -1 },
    { maxApplyingBytes: -1 },
    { maxUnappliedBytes: NaN },
    { leaseMs: -1, checkQuorum: true },
    { checkQuorum: false, leaseMs: 500 },
  ])('the settings %o, and names the wrong one', (settings) => {
    expect(errorCodeOf(() => aFollower(settings))).toBe('INVALID_ARGUMENT')
    expect(() => aFollower(settings)).toThrow(Object.keys(settings)[0])
  })

  it.each([0, -1, 1.5, NaN, MAX + 1])('the id %d, for itself and in a membership change', (id) => {
    expect(errorCodeOf(() => new TestMember(id))).toBe('INVALID_ARGUMENT')
    const { core } = aLeader()
    expect(errorCodeOf(() => core.proposeMembershipChange(changeOf({ [id]: 'voter' })))).toBe('INVALID_ARGUMENT')
    expect(core.takeWork()).toBeUndefined()
  })

  it('a proposal without commands and an unknown kind of member, and keeps working', () => {
    const leader = aLeader()
    expect(errorCodeOf(() => leader.propose())).toBe('INVALID_ARGUMENT')
    expect(errorCodeOf(() => leader.core.proposeMembershipChange(changeOf({ 4: 'guest' as 'voter' })))).toBe(
      'INVALID_ARGUMENT',
    )
    expect(leader.propose('a')).toEqual({ index: 2, term: 1 })
  })

  it('answers to saves in the wrong order', () => {
    const member = aFollower()
    member.tick(10).collectWork()
    member.tick(10).collectWork()
    expect(errorCodeOf(() => member.core.saved(member.saves[1]!))).toBe('INVARIANT_VIOLATED')
  })

  it('a second answer to a request to apply', () => {
    const { core } = aFollower({ entries: logOf([1]), hardState: { commit: 1 } })
    const request = core.takeWork()!.apply!
    core.applied(request)
    expect(errorCodeOf(() => core.applied(request))).toBe('INVARIANT_VIOLATED')
  })
})
