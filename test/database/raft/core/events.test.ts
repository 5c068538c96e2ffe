import { beforeEach, describe, expect, it } from 'vitest'
import type { RaftEvent } from '../../../../src-main/database/raft/core/model/event'
import type { Member } from './support/cluster'
import { Cluster, entriesOfTerms, exchange } from './support/cluster'

let events: RaftEvent[]
/** Node 1 of three; its log ends with entry 3 of term 2. */
let member: Member
beforeEach(() => {
  events = []
  const options = { checkQuorum: false, onEvent: (event: RaftEvent) => events.push(event) }
  member = new Cluster([1, 2, 3], options).member(1)
  exchange(member, 'MsgApp', 2, { term: 2, index: 1, logTerm: 1, entries: entriesOfTerms([2, 2]) })
  events.length = 0
})

describe('events of the Raft core', () => {
  it('say why a voter refuses a candidate', () => {
    const upToDate = { index: 3, logTerm: 2 }
    exchange(member, 'MsgVote', 3, { term: 2, ...upToDate })
    exchange(member, 'MsgVote', 3, { term: 3, index: 2, logTerm: 2 })
    exchange(member, 'MsgVote', 2, { term: 3, ...upToDate })
    exchange(member, 'MsgVote', 3, { term: 3, ...upToDate })
    exchange(member, 'MsgPreVote', 3, { term: 2, ...upToDate })
    expect(events).toEqual([
      { kind: 'vote-refused', candidate: 3, term: 2, isPreVote: false, reason: 'has-leader' },
      { kind: 'vote-refused', candidate: 3, term: 3, isPreVote: false, reason: 'log-behind' },
      { kind: 'vote-granted', candidate: 2, term: 3, isPreVote: false },
      { kind: 'vote-refused', candidate: 3, term: 3, isPreVote: false, reason: 'already-voted' },
      { kind: 'vote-refused', candidate: 3, term: 2, isPreVote: true, reason: 'old-term' },
    ])
  })

  it('name a lost election and the votes against the candidate', () => {
    member.raw.campaign()
    member.process()
    for (const voter of [2, 3]) exchange(member, 'MsgPreVoteResp', voter, { term: 2, reject: true })
    expect(events.slice(-3)).toEqual([
      { kind: 'vote-received', voter: 2, isGranted: false, isPreVote: true },
      { kind: 'vote-received', voter: 3, isGranted: false, isPreVote: true },
      { kind: 'election-lost', isPreVote: true },
    ])
  })

  it('name the entries that a new leader replaces, but not those that it adds', () => {
    exchange(member, 'MsgApp', 2, { term: 2, index: 3, logTerm: 2, entries: entriesOfTerms([2], 4) })
    expect(events).toEqual([])
    exchange(member, 'MsgApp', 3, { term: 3, index: 2, logTerm: 2, entries: entriesOfTerms([3], 3) })
    expect(events).toEqual([{ kind: 'entries-replaced', from: 3, to: 4 }])
  })

  it('report a snapshot when it is installed', () => {
    const { confState } = member
    const snapshot = { index: 9, term: 2, confState, data: new Uint8Array(0) }
    exchange(member, 'MsgSnap', 2, { term: 2, snapshot })
    expect(events).toEqual([{ kind: 'snapshot-installed', index: 9 }])
  })
})
