import { describe, expect, it } from 'vitest'
import { Cluster, bytesOf, exchange } from '../support/cluster'

const token = bytesOf('read')
const readsOf = (cluster: Cluster, id: number) =>
  cluster.member(id).readStates.map(({ index, context }) => [index, new TextDecoder().decode(context)])

describe('thesis section 6.4: reads that do not go through the log', () => {
  it('a leader answers a read at its commit index after a quorum has answered a later heartbeat', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.propose(1, 'a')
    const member = cluster.member(1)
    member.raw.readIndex(token)
    expect(member.process().map(({ type, to, context }) => [type, to, context])).toEqual([
      ['MsgHeartbeat', 2, token],
      ['MsgHeartbeat', 3, token],
    ])
    expect(member.readStates).toEqual([])
    cluster.tick(1)
    expect(readsOf(cluster, 1)).toEqual([[3, 'read']])
  })

  it('a leader without a majority does not answer reads', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.isolate(1)
    cluster.raw(1).readIndex(token)
    cluster.tick(1, 5)
    expect(cluster.member(1).readStates).toEqual([])
    cluster.tick(1, 20)
    expect(cluster.raw(1).status()).toMatchObject({ role: 'StateFollower', waitingReads: 0 })
  })

  it('a follower forwards a read to the leader and may serve it once it has applied that index', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.raw(3).readIndex(token)
    cluster.settle()
    expect(readsOf(cluster, 3)).toEqual([[2, 'read']])
    expect(cluster.member(1).readStates).toEqual([])
  })

  it('a new leader delays reads until it has committed an entry of its term', () => {
    const cluster = new Cluster([1, 2, 3], { preVote: false, checkQuorum: false })
    cluster.campaign(2)
    cluster.deliverOnly(({ type }) => type !== 'MsgAppResp')
    cluster.campaign(1)
    cluster.raw(1).readIndex(token)
    cluster.tick(1, 2)
    expect(cluster.member(1).readStates).toEqual([])
    expect(cluster.raw(1).status().waitingReads).toBe(1)
    cluster.heal()
    cluster.propose(1, 'a')
    cluster.tick(1, 2)
    expect(readsOf(cluster, 1)).toEqual([[4, 'read']])
  })

  it('one round of heartbeats answers all earlier reads in order, each at its own index', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.deliverOnly(({ type }) => type !== 'MsgHeartbeat')
    cluster.raw(1).readIndex(bytesOf('first'))
    cluster.settle()
    cluster.propose(1, 'a')
    cluster.raw(1).readIndex(bytesOf('second'))
    cluster.settle()
    expect(cluster.member(1).readStates).toEqual([])
    cluster.heal()
    cluster.tick(1)
    expect(readsOf(cluster, 1)).toEqual([
      [2, 'first'],
      [3, 'second'],
    ])
  })

  it('the only voter answers reads at once', () => {
    const cluster = new Cluster([1], {}, [2])
    cluster.campaign(1)
    cluster.raw(1).readIndex(token)
    expect(cluster.raw(1).ready().readStates).toMatchObject([{ index: 2 }])
  })

  it('the only voter, too, delays reads until it has committed an entry of its term', () => {
    const cluster = new Cluster([1], { preVote: false })
    cluster.campaign(1)
    cluster.member(1).restart()
    const raw = cluster.raw(1)
    raw.campaign()
    raw.ready()
    raw.advance()
    expect(raw.isLeader).toBe(true)
    raw.readIndex(token)
    expect(raw.status().waitingReads).toBe(1)
    cluster.settle()
    expect(readsOf(cluster, 1)).toEqual([[3, 'read']])
  })

  it('a read without a leader is dropped, and one without a token is refused', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.raw(1).readIndex(token)
    cluster.settle()
    expect(cluster.member(1).readStates).toEqual([])
    expect(cluster.member(1).logger.lines.at(-1)).toBe('INFO 1 no leader at term 0; dropping index reading msg')
    expect(() => cluster.raw(1).readIndex(new Uint8Array(0))).toThrowError(/token/)
  })

  it('in a joint configuration, both halves must confirm a read', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.raw(1).proposeConfChange({
      version: 2,
      transition: 'ConfChangeTransitionJointExplicit',
      changes: [
        { type: 'ConfChangeRemoveNode', nodeId: 2 },
        { type: 'ConfChangeRemoveNode', nodeId: 3 },
      ],
      context: new Uint8Array(0),
    })
    cluster.settle()
    cluster.isolate(2, 3)
    cluster.raw(1).readIndex(token)
    cluster.tick(1)
    expect(cluster.member(1).readStates).toEqual([])
    cluster.heal()
    cluster.tick(1)
    expect(cluster.member(1).readStates).toHaveLength(1)
  })
})

describe('thesis section 6.4.1: reads on a lease', () => {
  const lease = { readMode: 'lease', electionTicks: 10, heartbeatTicks: 1 } as const

  function leaderWithLease(options = {}): Cluster {
    const cluster = new Cluster([1, 2, 3], { ...lease, ...options })
    cluster.campaign(1)
    cluster.tickAll()
    return cluster
  }

  const answersAlone = (cluster: Cluster, id = 1) => {
    const { raw } = cluster.member(id)
    raw.readIndex(token)
    const ready = raw.ready()
    raw.advance()
    return ready.readStates.length === 1
  }

  it('a leader with a lease answers reads without asking a quorum', () => {
    const cluster = leaderWithLease()
    expect(cluster.raw(1).status().leaseTimeLeft).toBeGreaterThan(0)
    expect(answersAlone(cluster)).toBe(true)
  })

  it('a leader asks a quorum for reads until its first heartbeats are answered', () => {
    const cluster = new Cluster([1, 2, 3], lease)
    cluster.campaign(1)
    expect(answersAlone(cluster)).toBe(false)
  })

  it('a leader with a lease answers no reads until it has committed an entry of its own term', () => {
    const cluster = leaderWithLease()
    cluster.deliverOnly(({ type }) => type !== 'MsgAppResp')
    cluster.raw(1).transferLeader(2)
    cluster.settle()
    cluster.tickAll()
    expect(cluster.leaders).toEqual([2])
    expect(cluster.raw(2).status().leaseTimeLeft).toBeGreaterThan(0)
    expect(cluster.raw(2).leasedReadIndex()).toBeUndefined()
    expect(answersAlone(cluster, 2)).toBe(false)
    cluster.heal()
    cluster.tickAll(2)
    expect(cluster.raw(2).leasedReadIndex()).toBe(3)
  })

  it('a read that waited for the first commit asks a quorum, because the lease clock was not updated meanwhile', () => {
    const cluster = leaderWithLease({ leaseMs: 100 })
    cluster.deliverOnly(({ type }) => type !== 'MsgAppResp')
    cluster.raw(1).transferLeader(2)
    cluster.settle()
    cluster.tickAll()
    cluster.raw(3).readIndex(token)
    cluster.settle()
    expect(cluster.raw(2).status()).toMatchObject({ role: 'StateLeader', waitingReads: 1, leaseTimeLeft: 100 })
    cluster.deliverOnly(({ type, context }) => type !== 'MsgHeartbeatResp' || context.length === 0)
    cluster.tickAll()
    expect(cluster.raw(2).leasedReadIndex()).toBe(3)
    expect(cluster.member(3).readStates).toEqual([])
    cluster.heal()
    cluster.tickAll()
    expect(readsOf(cluster, 3)).toEqual([[3, 'read']])
  })

  it('a lease ends before any of its voters may elect another leader, regardless of when their ticks are', () => {
    const cluster = leaderWithLease()
    cluster.isolate(1)
    let ticks = 0
    while (answersAlone(cluster)) {
      cluster.raw(1).tick()
      ticks += 1
    }
    expect(ticks).toBeGreaterThan(0)
    // Until the leader's last tick, a voter can have counted at most as many ticks as the leader.
    const request = { term: cluster.raw(1).term + 1, index: 99, logTerm: 99 }
    for (let ticked = 0; ticked < ticks; ticked += 1) cluster.raw(3).tick()
    expect(exchange(cluster.member(3), 'MsgVote', 2, request).sent).toEqual([])
    // One tick later it may vote: the lease is no shorter than necessary.
    cluster.raw(3).tick()
    expect(exchange(cluster.member(3), 'MsgVote', 2, request).sent).toMatchObject([{ reject: false }])
  })

  it("a lease is measured by the driver's clock, not by the leader's ticks", () => {
    const cluster = new Cluster([1, 2, 3], { ...lease, leaseMs: 100 })
    cluster.raw(1).leaseTimeIs(1_000)
    cluster.campaign(1)
    cluster.tickAll()
    expect(cluster.raw(1).status().leaseTimeLeft).toBe(100)
    expect(cluster.raw(1).leasedReadIndex()).toBe(2)
    cluster.isolate(1)
    cluster.raw(1).leaseTimeIs(1_099)
    cluster.tick(1)
    expect(cluster.raw(1).leasedReadIndex()).toBe(2)
    // The leader was suspended: it has counted no tick, but its lease is over.
    cluster.raw(1).leaseTimeIs(1_100)
    expect(cluster.raw(1).leasedReadIndex()).toBeUndefined()
    cluster.raw(1).leaseTimeIs(1_050)
    expect(cluster.raw(1).leasedReadIndex()).toBeUndefined()
  })

  it('a voter without lease reads grants no lease', () => {
    const heartbeat = { term: 1, leaseTime: 7 }
    const honouring = new Cluster([1, 2, 3], lease).member(2)
    expect(exchange(honouring, 'MsgHeartbeat', 1, heartbeat).sent).toMatchObject([{ leaseTime: 7 }])
    const other = new Cluster([1, 2, 3]).member(2)
    expect(exchange(other, 'MsgHeartbeat', 1, heartbeat).sent).toMatchObject([{ leaseTime: 0 }])
  })

  it('a leader holds no lease if the lease length is 0', () => {
    const cluster = new Cluster([1, 2, 3], { ...lease, leaseMs: 0 })
    cluster.campaign(1)
    cluster.tickAll()
    expect(answersAlone(cluster)).toBe(false)
  })

  it('a read can ask a quorum despite a lease', () => {
    const { raw } = leaderWithLease().member(1)
    raw.readIndex(token, 'safe')
    const ready = raw.ready()
    expect(ready.readStates).toEqual([])
    expect(ready.messages.map(({ type }) => type)).toEqual(['MsgHeartbeat', 'MsgHeartbeat'])
  })

  it('a restarted voter that cannot have promised a lease need not wait', () => {
    const owing = leaderWithLease()
    owing.member(2).restart()
    owing.raw(2).campaign()
    expect(owing.raw(2).status().role).toBe('StateFollower')
    const free = leaderWithLease({ mayOweLease: false })
    free.member(2).restart()
    free.raw(2).campaign()
    expect(free.raw(2).status().role).toBe('StatePreCandidate')
  })

  it('maxClockDriftTicks shortens the lease', () => {
    const straight = leaderWithLease().raw(1).status().leaseTimeLeft
    const drifting = leaderWithLease({ maxClockDriftTicks: 3 }).raw(1).status().leaseTimeLeft
    expect(straight - drifting).toBe(3)
  })

  it('a voter keeps its lease promise after a restart', () => {
    const cluster = leaderWithLease()
    cluster.isolate(3)
    cluster.tickAll(30)
    // Node 3 has reached its election timeout. Node 2 follows the leader and restarts.
    cluster.isolate(1)
    cluster.member(2).restart()
    cluster.raw(3).campaign()
    cluster.settle()
    expect(cluster.raw(3).isLeader).toBe(false)
    expect(answersAlone(cluster)).toBe(true)
  })

  it('a voter keeps its lease promise after a change of term without a new leader', () => {
    const cluster = new Cluster([1, 2, 3], { ...lease, preVote: false })
    cluster.campaign(1)
    cluster.tickAll()
    cluster.isolate(1)
    // A response to an old pre-vote moves node 2 to a later term; then node 3 requests its vote in that term.
    const member = cluster.member(2)
    const term = cluster.raw(1).term + 5
    exchange(member, 'MsgPreVoteResp', 3, { term, reject: true })
    expect(member.raw.status()).toMatchObject({ term, leader: 0 })
    expect(exchange(member, 'MsgVote', 3, { term, index: 99, logTerm: term }).sent).toEqual([])
    expect(member.raw.status().vote).toBe(0)
    expect(answersAlone(cluster)).toBe(true)
  })

  it('a leader that asked another node to campaign uses no lease for the rest of its term', () => {
    const cluster = leaderWithLease()
    cluster.deliverOnly(({ type }) => type !== 'MsgTimeoutNow')
    cluster.raw(1).transferLeader(2)
    cluster.settle()
    cluster.tickAll(15)
    expect(cluster.leaders).toEqual([1])
    expect(cluster.raw(1).status().leaseTimeLeft).toBe(0)
    expect(answersAlone(cluster)).toBe(false)
    cluster.tickAll()
    expect(cluster.member(1).readStates).toHaveLength(1)
  })

  it('no node campaigns early or forgets its leader while a lease may depend on it', () => {
    const cluster = leaderWithLease()
    cluster.raw(2).campaign()
    cluster.raw(3).forgetLeader()
    cluster.settle()
    expect(cluster.raw(2).status()).toMatchObject({ role: 'StateFollower', leader: 1 })
    expect(cluster.raw(3).leader).toBe(1)
    expect(cluster.member(2).logger.lines.at(-1)).toBe('WARN 2 cannot campaign at term 1 since a lease is not expired')
    expect(cluster.member(3).logger.lines.at(-1)).toBe('ERROR ignoring MsgForgetLeader due to ReadOnlyLeaseBased')
  })
})
