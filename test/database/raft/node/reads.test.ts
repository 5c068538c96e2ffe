import { describe, expect, test } from 'vitest'
import type { Message } from '#database/raft/core/model/message'
import { leaseLengthMs } from '#database/raft/node/lease-clock'
import { encodeCommand } from '#test/tools/simulation/group/key-value-state-machine'
import { requestVote } from '../core/support/examples'
import { REGION_ID, TICK_MS, TestGroup } from './support/test-group'
import { ApplyHold } from './support/wrapped-state-machine'

/** Records sent messages of a type. */
function record(group: TestGroup, type: Message['type']) {
  const messages: Message[] = []
  group.network.trace = ({ kind, message }) => {
    if (kind === 'sent' && message.kind === 'raft' && message.message.type === type) messages.push(message.message)
  }
  return messages
}

describe('reads of a node', () => {
  test('a read sees everything that was acknowledged before', async () => {
    const group = await TestGroup.start([1, 2, 3])
    for (let index = 0; index < 10; index += 1) {
      await group.put('k', String(index))
      const { node, state } = await group.leader()
      const answer = await group.wait(node.readBarrier())
      expect(answer).toEqual({ kind: 'readable', index: node.applied.index, proof: 'quorum' })
      expect(state.pairs.get('k')).toBe(String(index))
    }
  })

  test('a read from a new leader waits until it has applied everything acknowledged earlier', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const first = await group.leader()
    group.kill(first.id)
    await group.until(() => group.running.some(({ node }) => node.isLeader), 'there is a new leader')
    const leader = group.running.find(({ node }) => node.isLeader)!
    expect(leader.node.applied.term).toBeLessThan(leader.node.term)
    const answer = await group.wait(leader.node.readBarrier())
    expect(answer).toMatchObject({ kind: 'readable' })
    expect(leader.node.applied.term).toBe(leader.node.term)
    expect(leader.state.pairs.get('k')).toBe('v')
  })

  test('a disconnected leader does not answer reads, even before it notices', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'old')
    const old = await group.leader()
    const others = (await group.followers()).map(({ id }) => id)
    group.network.partition([old.id], others)
    const answer = group.wait(old.node.readBarrier())
    expect(await answer).toMatchObject({ kind: 'refused' })
  })

  test('reads that arrive during a confirmation round share the next one', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    await group.converge()
    const { node } = await group.leader()
    const heartbeats = record(group, 'Heartbeat')
    const first = node.readBarrier()
    // The turn of the event loop ends and its round begins.
    for (let turn = 0; turn < 3; turn += 1) await Promise.resolve()
    const rest = Array.from({ length: 50 }, () => node.readBarrier())
    const answers = await group.wait(Promise.all([first, ...rest]))
    expect(new Set(answers.map(({ kind }) => kind))).toEqual(new Set(['readable']))
    const rounds = new Set(heartbeats.map((message) => message.type === 'Heartbeat' && message.round))
    expect(rounds.size).toBe(2)
  })

  const leases = { readMode: 'lease', leaseMs: leaseLengthMs(10, TICK_MS) } as const

  test('a lease read sends no messages', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: leases })
    await group.put('k', 'v')
    await group.converge()
    await group.clock.advance(1_000)
    const { node } = await group.leader()
    const heartbeats = record(group, 'Heartbeat')
    const sent = heartbeats.length
    let answer: unknown
    void node.readBarrier().then((result) => {
      answer = result
    })
    await group.clock.settle()
    expect(answer).toMatchObject({ kind: 'readable', proof: 'lease' })
    expect(heartbeats).toHaveLength(sent)
  })

  test('a read can ask a quorum despite a lease on the node', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: leases })
    await group.put('k', 'v')
    await group.clock.advance(1_000)
    const { node } = await group.leader()
    expect(await group.wait(node.readBarrier('quorum'))).toMatchObject({ kind: 'readable', proof: 'quorum' })
  })

  test('a lease read waits until committed entries are applied', async () => {
    const applying = new ApplyHold()
    const group = await TestGroup.start([1, 2, 3], { settings: leases, wrapStateMachine: applying.wrap })
    await group.put('k', 'v')
    await group.clock.advance(1_000)
    const { node, state } = await group.leader()
    applying.begin()
    let read: { readonly applied: number; readonly value: string | undefined } | undefined
    void node.propose(encodeCommand({ kind: 'put', key: 'k', value: 'new' }))
    await group.until(() => node.coreStatus().log.committedIndex > node.applied.index, 'the put is committed')
    const { committedIndex: committed } = node.coreStatus().log
    void node.readBarrier().then(() => {
      read = { applied: node.applied.index, value: state.pairs.get('k') }
    })
    await group.clock.settle()
    expect(read).toBeUndefined()
    applying.end()
    await group.until(() => read !== undefined, 'the read is answered')
    expect(read).toEqual({ applied: committed, value: 'new' })
  })

  test('a member that joins with an empty disk keeps a promise that it may have made before its first sync', async () => {
    const group = await TestGroup.start([1, 2, 3], { strangers: [3], settings: leases })
    const replies = record(group, 'PreVoteReply')
    const message = requestVote({ type: 'PreVote', from: 1, to: 3, lastLogIndex: 1, lastLogTerm: 1 })
    group.member(3).node.receive(1, { kind: 'raft', regionId: REGION_ID, message })
    await group.clock.advance(TICK_MS)
    expect(replies).toEqual([])
  })

  test('lease reads work at once in a new group', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: leases })
    group.running[0]!.node.campaign()
    await group.until(() => group.running[0]!.node.isLeader, 'it leads', 500)
  })

  test('a restarted voter waits for an election timeout even without lease reads, because its leader may use them', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: { readMode: 'read-index' } })
    await group.put('k', 'v')
    for (const id of [1, 2, 3]) await group.stop(id)
    // The last messages are lost meanwhile.
    await group.clock.advance(TICK_MS)
    const { node } = await group.open(1)
    await group.clock.advance(9 * TICK_MS)
    node.campaign()
    expect(node.coreStatus().role).toBe('follower')
    await group.clock.advance(TICK_MS)
    node.campaign()
    expect(node.coreStatus().role).toBe('pre-candidate')
  })

  test('a leader that was suspended does not answer its own read on the old lease', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: leases })
    await group.put('k', 'old')
    await group.clock.advance(1_000)
    const old = await group.leader()
    const others = (await group.followers()).map(({ id }) => id)
    group.network.partition([old.id], others)
    old.machine.clock.pause()
    await group.until(
      () => group.running.some(({ id, node }) => id !== old.id && node.isLeader),
      'the others have a leader',
    )
    old.machine.clock.resume()
    // No tick has updated its clock.
    let answer: unknown
    void old.node.readBarrier().then((result) => {
      answer = result
    })
    await group.clock.settle()
    expect(answer).toBeUndefined()
    group.network.setAllLinks({ isCut: false })
    await group.until(() => answer !== undefined, 'the read is refused')
    expect(answer).toMatchObject({ kind: 'refused' })
  })

  test('a read is answered even if a heartbeat is lost', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const leader = await group.leader()
    for (const { id } of await group.followers()) group.network.setLink(leader.id, id, { lossProbability: 1 })
    const answer = leader.node.readBarrier()
    await group.clock.advance(50)
    for (const { id } of await group.followers()) group.network.setLink(leader.id, id, { lossProbability: 0 })
    expect(await group.wait(answer)).toMatchObject({ kind: 'readable' })
  })
})
