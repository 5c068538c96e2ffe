import { describe, expect, test } from 'vitest'
import type { Membership } from '#database/raft/core/model/membership'
import type { MemberChange, MembershipChange } from '#database/raft/core/model/membership-change'
import { TestGroup, encodeCommand, members } from './support/test-group'

const change = (...changes: readonly MemberChange[]): MembershipChange => ({
  members: changes,
  context: new Uint8Array(0),
})

const add = (id: number): MemberChange => ({ id, becomes: 'voter' })
const learn = (id: number): MemberChange => ({ id, becomes: 'learner' })
const remove = (id: number): MemberChange => ({ id, becomes: 'removed' })

describe('membership changes of a node', () => {
  test('a membership change returns the new membership', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const { node } = await group.leader()
    const answer = await group.wait(node.proposeMembershipChange(change(learn(4))))
    expect(answer).toMatchObject({ kind: 'applied', result: { voters: [1, 2, 3], learners: [4] } })
    expect(node.membership.learners).toEqual([4])
  })

  test('a new learner gets a snapshot, because the log does not name the founding members', async () => {
    const installed: number[] = []
    const group = await TestGroup.start([1, 2, 3], {
      onEvent: ({ kind }, id) => {
        if (kind === 'snapshot-installed') installed.push(id)
      },
    })
    for (let index = 0; index < 10; index += 1) await group.put(String(index), 'v')
    const learner = await group.join(4)
    expect(learner.node.status().raftState).toBe('STATE_UNINITIALIZED')
    const { node } = await group.leader()
    await group.wait(node.proposeMembershipChange(change(learn(4))))
    await group.put('after', 'v')
    expect((await group.converge()).size).toBe(11)
    expect(installed).toEqual([4])
    expect(learner.node.membership).toEqual(node.membership)
    await group.wait(node.proposeMembershipChange(change(add(4))))
    await group.put('later', 'v')
    await group.converge()
    expect(learner.node.membership).toEqual(members(1, 2, 3, 4))
  })

  test('a group whose members do not know it, except one, elects that one and sends the others a snapshot', async () => {
    const group = await TestGroup.start([1, 2, 3], { strangers: [2, 3] })
    await group.put('k', 'v')
    expect((await group.leader()).id).toBe(1)
    expect(await group.converge()).toEqual(new Map([['k', 'v']]))
    expect(group.member(3).node.membership).toEqual(members(1, 2, 3))
  })

  test('a member that installs its first snapshot does not replace it with an empty one', async () => {
    const group = await TestGroup.start([1, 2, 3], { strangers: [2, 3], diskLatency: { sync: 10, write: 5, read: 5 } })
    const { clock } = group.member(3).env
    const saving = clock.setRepeatingTimer(1, () => void group.member(3).node.saveSnapshot())
    await group.put('k', 'v')
    expect(await group.converge()).toEqual(new Map([['k', 'v']]))
    saving.cancel()
    expect(group.member(3).failures).toEqual([])
  })

  test('a change of several members enters a joint configuration and leaves it automatically', async () => {
    const seen: Membership[] = []
    const group = await TestGroup.start([1, 2, 3], {
      onEvent: (event, id) => {
        if (event.kind === 'membership-changed' && id === 1) seen.push(event.membership)
      },
    })
    await group.put('k', 'v')
    await group.join(4)
    await group.join(5)
    const leader = await group.leader()
    if (leader.id !== 1) await group.wait(leader.node.transferLeadership(1))
    const { node } = await group.leader()
    const answer = await group.wait(node.proposeMembershipChange(change(add(4), add(5), remove(2))))
    expect(answer).toMatchObject({
      kind: 'applied',
      result: { voters: [1, 3, 4, 5], oldVoters: [1, 2, 3] },
    })
    await group.until(() => node.membership.oldVoters.length === 0, 'the joint phase ends')
    expect(seen.map(({ voters, oldVoters }) => [voters, oldVoters])).toEqual([
      [
        [1, 3, 4, 5],
        [1, 2, 3],
      ],
      [[1, 3, 4, 5], []],
    ])
    group.kill(2)
    await group.put('k', 'w')
    expect((await group.converge()).get('k')).toBe('w')
    expect(group.member(5).node.membership.voters).toEqual([1, 3, 4, 5])
  })

  test('an invalid membership change is refused without any effect', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const { node } = await group.leader()
    const refused = { kind: 'refused', code: 'MEMBERSHIP_CHANGE_REFUSED' }
    const first = node.proposeMembershipChange(change(learn(4)))
    const second = node.proposeMembershipChange(change(learn(5)))
    expect(await group.wait(second)).toMatchObject(refused)
    expect(await group.wait(first)).toMatchObject({ kind: 'applied' })
    // There would be no voter left.
    expect(await group.wait(node.proposeMembershipChange(change(remove(1), remove(2), remove(3))))).toMatchObject(
      refused,
    )
    await group.put('k', 'w')
    expect((await group.converge()).get('k')).toBe('w')
    for (const member of group.running) expect(member.node.membership).toEqual({ ...members(1, 2, 3), learners: [4] })
  })

  test('removing the leader is answered, and the others elect a new one', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const old = await group.leader()
    const answer = await group.wait(old.node.proposeMembershipChange(change(remove(old.id))))
    expect(answer).toMatchObject({ kind: 'applied' })
    expect(old.node.isLeader).toBe(false)
    expect(await old.node.propose(encodeCommand({ kind: 'put', key: 'k', value: 'x' }))).toMatchObject({
      kind: 'refused',
    })
    await group.stop(old.id)
    await group.put('k', 'w')
    expect((await group.leader()).node.membership.voters).not.toContain(old.id)
  })

  test('the membership survives a restart of all members at any applied index', async () => {
    const group = await TestGroup.start([1, 2, 3], { flushEveryEntries: Number.POSITIVE_INFINITY })
    await group.put('k', 'v')
    await group.join(4)
    const { node } = await group.leader()
    await group.wait(node.proposeMembershipChange(change(add(4), remove(3))))
    await group.until(() => node.membership.oldVoters.length === 0, 'the joint phase ends')
    await group.put('k', 'w')
    await group.stop(3)
    await group.converge()
    for (const id of [1, 2, 4]) group.crash(id, { writes: 'none' })
    for (const id of [1, 2, 4]) await group.restart(id)
    await group.put('k', 'x')
    await group.converge()
    for (const member of group.running) expect(member.node.membership).toEqual(members(1, 2, 4))
  })
})

describe('leadership transfer of a node', () => {
  test('a leadership transfer makes the target leader and refuses proposals meanwhile', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    await group.converge()
    const leader = await group.leader()
    const [target] = await group.followers()
    const transfer = leader.node.transferLeadership(target!.id)
    expect(leader.node.status().raftState).toBe('STATE_TRANSFERRING')
    const refused = leader.node.propose(encodeCommand({ kind: 'put', key: 'k', value: 'w' }))
    expect(await group.wait(refused)).toMatchObject({ kind: 'refused', code: 'TRANSFER_IN_PROGRESS' })
    expect(await group.wait(transfer)).toEqual({ kind: 'transferred', leader: target!.id })
    expect((await group.leader()).id).toBe(target!.id)
  })

  test('a leadership transfer times out if the target does not respond, and then proposals are accepted again', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const leader = await group.leader()
    const [target] = await group.followers()
    group.network.partition([target!.id], [leader.id])
    expect(await group.wait(leader.node.transferLeadership(target!.id))).toMatchObject({ code: 'TRANSFER_FAILED' })
    expect(leader.node.isLeader).toBe(true)
    expect(await group.execute(leader, { kind: 'put', key: 'k', value: 'w' })).toMatchObject({ kind: 'applied' })
  })

  test('a leadership transfer to a node that cannot lead is refused', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const { node, id } = await group.leader()
    await group.wait(node.proposeMembershipChange(change(learn(4))))
    expect(await node.transferLeadership(4)).toMatchObject({ code: 'NOT_A_MEMBER' })
    expect(await node.transferLeadership(9)).toMatchObject({ code: 'NOT_A_MEMBER' })
    expect(await node.transferLeadership(id)).toEqual({ kind: 'transferred', leader: id })
  })

  test('a second leadership transfer ends the first', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('k', 'v')
    const { node, id } = await group.leader()
    const [one, two] = await group.followers()
    group.network.partition([one!.id], [id])
    const first = node.transferLeadership(one!.id)
    const second = node.transferLeadership(two!.id)
    expect(await group.wait(first)).toMatchObject({ code: 'TRANSFER_FAILED' })
    expect(await group.wait(second)).toMatchObject({ kind: 'transferred', leader: two!.id })
  })
})

describe('campaign()', () => {
  test('campaign() makes a member leader without waiting for the election timeout', async () => {
    const group = await TestGroup.start([1, 2, 3])
    group.member(2).node.campaign()
    await group.clock.advance(90)
    expect(group.member(2).node.isLeader).toBe(true)
  })
})
