import { describe, expect, test } from 'vitest'
import { PausableClock } from '#base/env/time/pausable-clock'
import { PauseGate } from '#base/env/time/pause-gate'
import type { ApplyRequest, HardState } from '#database/raft/core/model/storage'
import type { LogUpdate } from '#database/raft/log/raft-log-store'
import type { StateMachine } from '#database/raft/node/state-machine'
import type { KeyValueResult } from '#test/tools/simulation/group/key-value-state-machine'
import { ForwardingLog } from '#tools/simulation/forwarding-log'
import { heartbeat } from '../core/support/examples'
import { LOG_DIRECTORY, REGION_ID, TestGroup, encodeCommand } from './support/test-group'
import { withOther } from './support/wrapped-state-machine'

const put = (key: string, value = 'v') => encodeCommand({ kind: 'put', key, value })

/** The number of entries in each update, without the empty one of a new leader. */
const sizesOf = (updates: readonly LogUpdate[]) =>
  updates.flatMap(({ entries }) => (entries === undefined ? [] : [entries.length]))

/** A log that records the term and vote that would survive a power loss. */
class WatchedLog extends ForwardingLog {
  durable: HardState = this.hardState

  override async sync(onWritten?: () => void): Promise<void> {
    const { hardState } = this
    await super.sync(onWritten)
    this.durable = hardState
  }
}

describe('elections of a node', () => {
  test('a candidate requests votes only after its own is durable, so that it cannot win the same term twice', async () => {
    const logs = new Map<number, WatchedLog>()
    const asked: unknown[] = []
    const group = await TestGroup.start([1, 2, 3], {
      diskLatency: { sync: 30 },
      wrapLog: (log, id) => {
        const watched = new WatchedLog(log)
        logs.set(id, watched)
        return watched
      },
    })
    group.network.trace = ({ kind, from, message }) => {
      if (kind !== 'sent' || message.kind !== 'raft' || message.message.type !== 'RequestVote') return
      const { term, vote } = logs.get(from)?.durable ?? { term: 0, vote: 0 }
      asked.push({ term: message.message.term - term, isForItself: vote === from })
    }
    const { id } = await group.leader()
    group.kill(id)
    await group.leader()
    expect(asked.length).toBeGreaterThan(1)
    expect(asked).toEqual(asked.map(() => ({ term: 0, isForItself: true })))
  })
})

describe('a node that hears from a second leader of its term', () => {
  test('keeps working, and warns once', async () => {
    const group = await TestGroup.start([1, 2, 3])
    const { node, id, warnings } = await group.leader()
    const message = heartbeat({ from: 9, to: id, term: node.term })
    for (let count = 0; count < 3; count++) node.receive(9, { kind: 'raft', regionId: REGION_ID, message })
    expect(warnings).toMatchObject([{ code: 'RAFT_INVARIANT_VIOLATED', details: { reason: 'IMPOSSIBLE_REQUEST' } }])
    await group.put('k', 'v')
    expect(node.isLeader).toBe(true)
  })
})

describe('proposals of a node', () => {
  test('proposals that arrive during a sync are appended together afterwards', async () => {
    const updates: LogUpdate[] = []
    const group = await TestGroup.start([1], {
      onEvent: (event) => event.kind === 'changed' && event.save?.needsSync && updates.push(event.save),
    })
    const { node, machine } = await group.leader()
    await group.put('first', '0')
    updates.length = 0
    machine.disk.faults.add({ fault: { kind: 'delay', delayMs: 50 }, operations: ['sync'], path: LOG_DIRECTORY })
    const alone = node.propose(put('alone'))
    await group.clock.advance(10)
    const gathered: Array<ReturnType<typeof node.propose>> = []
    for (let turn = 0; turn < 10; turn += 1) {
      for (let index = 0; index < 10; index += 1) gathered.push(node.propose(put(String(index))))
      await group.clock.advance(1)
    }
    const answers = await group.wait(Promise.all([alone, ...gathered]))
    expect(sizesOf(updates)).toEqual([1, 100])
    expect(answers.map(({ kind }) => kind)).toEqual(new Array(101).fill('applied'))
    const indexes = answers.map((answer) => (answer.kind === 'applied' ? answer.index : 0))
    expect(indexes).toEqual(indexes.map((_, position) => indexes[0]! + position))
  })

  test('many proposals are appended in batches of limited size', async () => {
    const updates: LogUpdate[] = []
    const group = await TestGroup.start([1], {
      settings: { maxBatchEntries: 40, maxBatchBytes: 1_000 },
      onEvent: (event) => event.kind === 'changed' && event.save?.needsSync && updates.push(event.save),
    })
    const { node } = await group.leader()
    await group.put('first', '0')
    updates.length = 0
    const small = Array.from({ length: 90 }, () => node.propose(new Uint8Array(0)))
    await group.wait(Promise.all(small))
    expect(sizesOf(updates)).toEqual([40, 40, 10])
    updates.length = 0
    const large = ['x'.repeat(600), 'y'.repeat(600), 'z'.repeat(2_000)].map((value) => node.propose(put('k', value)))
    await group.wait(Promise.all(large))
    expect(sizesOf(updates)).toEqual([1, 1, 1])
  })

  test('proposals are refused when too many are waiting, and the others succeed', async () => {
    const group = await TestGroup.start([1], { settings: { maxWaitingBytes: 100 } })
    const { node } = await group.leader()
    const answers = Array.from({ length: 4 }, () => node.propose(put('k', 'x'.repeat(30))))
    const kinds = (await group.wait(Promise.all(answers))).map((answer) =>
      answer.kind === 'refused' ? answer.code : answer.kind,
    )
    expect(kinds).toEqual(['applied', 'UNCOMMITTED_LIMIT', 'UNCOMMITTED_LIMIT', 'UNCOMMITTED_LIMIT'])
  })

  test('every proposal is refused during a transfer of leadership, also those beyond the first batch', async () => {
    const group = await TestGroup.start([1, 2, 3], { settings: { maxBatchEntries: 1 } })
    const { node } = await group.leader()
    await group.put('first', '0')
    const target = (await group.followers())[0]!.id
    group.kill(target)
    const transfer = node.transferLeadership(target)
    await group.clock.advance(20)
    const refusals: unknown[] = []
    for (const key of ['a', 'b', 'c']) {
      void node.propose(put(key)).then((answer) => refusals.push(answer.kind === 'refused' && answer.code))
    }
    // No time passes, so no heartbeat makes the node look for more work.
    await group.clock.settle()
    expect(refusals).toEqual(new Array(3).fill('TRANSFER_IN_PROGRESS'))
    await group.wait(transfer)
  })
})

describe('the life of an entry', () => {
  test('a follower writes new entries before it applies committed ones', async () => {
    const turnsOf = new Map([1, 2, 3].map((id) => [id, new PauseGate()]))
    const group = await TestGroup.start([1, 2, 3], {
      wrapClock: (clock, id) => new PausableClock(clock, turnsOf.get(id)!),
    })
    await group.put('first', '0')
    await group.converge()
    const followers = await group.followers()
    for (const { id } of followers) turnsOf.get(id)?.close()
    await group.put('second', '1')
    const { index } = (await group.leader()).node.applied
    const know = () => followers.every(({ node }) => node.coreStatus().log.committedIndex === index)
    await group.until(know, 'the followers know that it is committed')
    expect(followers.map(({ node }) => node.applied.index)).toEqual([index - 1, index - 1])
    for (const gate of turnsOf.values()) gate.open()
    await group.converge()
  })

  test('followers write entries while the leader is still syncing them', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('first', '0')
    await group.converge()
    const leader = await group.leader()
    const followers = await group.followers()
    leader.machine.disk.faults.add({
      fault: { kind: 'delay', delayMs: 500 },
      operations: ['sync'],
      path: LOG_DIRECTORY,
      count: 1,
    })
    const index = leader.node.status().lastIndex + 1
    let answer: unknown
    void leader.node.propose(put('k')).then((result) => {
      answer = result
    })
    await group.until(() => followers.every(({ node }) => node.status().savedIndex >= index), 'followers have it')
    expect(leader.node.status()).toMatchObject({ lastIndex: index, savedIndex: index - 1 })
    // Two of three members have it durably, so it is committed. But it is answered only when this node has applied it,
    // too.
    await group.until(() => leader.node.status().committedIndex >= index, 'it is committed')
    await group.clock.advance(200)
    expect(leader.node.status()).toMatchObject({ savedIndex: index - 1, appliedIndex: index - 1 })
    expect(answer).toBeUndefined()
    await group.until(() => answer !== undefined, 'it is answered')
    expect(answer).toMatchObject({ kind: 'applied', index })
    expect(leader.node.status().savedIndex).toBe(index)
  })

  test('a leader reports a new entry before it sends it, and again when it has applied it', async () => {
    const moments: string[] = []
    const group = await TestGroup.start([1, 2], {
      onEvent: (event, id) => {
        if (event.kind === 'applied' || (event.kind === 'changed' && event.save?.entries.length === 1))
          moments.push(`${id} ${event.kind}`)
      },
    })
    await group.put('a', '1')
    await group.converge()
    const { id } = await group.leader()
    group.network.trace = ({ kind, from, message }) => {
      if (kind !== 'sent' || message.kind !== 'raft' || message.message.type !== 'AppendEntries') return
      if (message.message.entries.length > 0) moments.push(`${from} sent`)
    }
    moments.length = 0
    await group.put('b', '2')
    expect(moments.slice(0, 4)).toEqual([`${id} changed`, `${id} sent`, `${3 - id} changed`, `${id} applied`])
  })

  test('no promise is sent before it is durable', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('first', '0')
    const promises: boolean[] = []
    group.network.trace = ({ kind, from, message }) => {
      if (kind !== 'sent' || message.kind !== 'raft' || message.message.type !== 'AppendEntriesReply') return
      const reply = message.message
      if (reply.success) promises.push(group.member(from).node.status().savedIndex >= reply.matchIndex)
    }
    for (const { machine } of group.running) {
      machine.disk.faults.add({ fault: { kind: 'delay', delayMs: 7 }, operations: ['sync'], path: LOG_DIRECTORY })
    }
    for (let index = 0; index < 10; index += 1) await group.put('k', String(index))
    expect(promises.length).toBeGreaterThanOrEqual(20)
    expect(promises).not.toContain(false)
  })
})

/** A slow state machine that records its batches. */
function slowStateMachine(sleep: (ms: number) => Promise<void>) {
  const batches: ApplyRequest[] = []
  let running = 0
  const wrap = (machine: StateMachine<KeyValueResult>) =>
    withOther(machine, {
      onApply: async (batch) => {
        running += 1
        expect(running).toBe(1)
        batches.push(batch)
        await sleep(20)
        running -= 1
        return machine.onApply(batch)
      },
    })
  return { batches, wrap }
}

describe('applying entries', () => {
  test('applies waiting commands in one batch, with one call at a time', async () => {
    const { batches, wrap } = slowStateMachine((ms) => group.clock.sleep(ms))
    const group = await TestGroup.start([1], { wrapStateMachine: wrap })
    const { node } = await group.leader()
    await group.put('first', '0')
    batches.length = 0
    const proposals = []
    for (let index = 0; index < 30; index += 1) {
      proposals.push(node.propose(put(String(index))))
      await group.clock.advance(1)
    }
    await group.wait(Promise.all(proposals))
    expect(batches.length).toBeLessThanOrEqual(4)
    const indexes = batches.flatMap(({ entries }) => entries.map(({ index }) => index))
    expect(indexes).toEqual(indexes.map((_, position) => indexes[0]! + position))
    expect(indexes).toHaveLength(30)
  })

  test('applies a membership change alone, with the new membership', async () => {
    const { batches, wrap } = slowStateMachine((ms) => group.clock.sleep(ms))
    const group = await TestGroup.start([1], { wrapStateMachine: wrap })
    const { node } = await group.leader()
    await group.put('first', '0')
    batches.length = 0
    const proposals: Array<Promise<unknown>> = []
    const proposeTwice = async () => {
      for (let turn = 0; turn < 2; turn += 1) {
        proposals.push(node.propose(put('k')))
        await group.clock.advance(1)
      }
    }
    await proposeTwice()
    proposals.push(
      node.proposeMembershipChange({
        members: [{ id: 2, becomes: 'learner' }],
        context: new Uint8Array(0),
      }),
    )
    await group.clock.advance(1)
    await proposeTwice()
    await group.wait(Promise.all(proposals))
    const shape = batches.map(({ entries, membership }) => [entries.map(({ type }) => type), membership.learners])
    expect(shape).toEqual([
      [['command'], []],
      [['command'], []],
      [['membership'], [2]],
      [['command', 'command'], [2]],
    ])
  })
})

describe('ticks of an idle follower', () => {
  test('a tick of an idle follower has no visible effect', async () => {
    const group = await TestGroup.start([1, 2, 3])
    await group.put('a', '1')
    await group.converge()
    const operations = group.running.map(({ machine }) => machine.disk.mutationCount)
    await group.clock.advance(10_000)
    expect(group.running.map(({ machine }) => machine.disk.mutationCount)).toEqual(operations)
  })
})
