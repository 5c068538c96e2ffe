import { describe, expect, it } from 'vitest'
import type { StopMode } from '#database/tracing/breakpoint'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { datum, described, newBreakpoint, TracingHarness, watched, type TestNode } from './tracing-harness'

const key = new TextEncoder().encode('user-42')

function begin({ agent }: TestNode, mark?: string): RequestTrace {
  const trace = agent.begin({
    operation: 'KvPut',
    regionId: 80001,
    key,
    mark: mark === undefined ? undefined : { traceId: mark },
  })
  if (trace === undefined) throw new Error('The request is not followed.')
  return trace
}

describe('traced operations', () => {
  it('an operation is not traced unless requested', () => {
    const harness = new TracingHarness()
    const { agent } = harness.addNode(1)
    expect(agent.isOn).toBe(false)
    expect(agent.begin({ operation: 'KvPut', regionId: 80001, key, mark: undefined })).toBeUndefined()
  })

  it('an operation is traced with its sender’s trace id on all nodes', async () => {
    const harness = new TracingHarness()
    const leader = harness.addNode(1)
    const follower = harness.addNode(2)
    const trace = begin(leader, 'a1')
    trace.enter('service.validate', described()).leave()
    trace.linkEntry({ regionId: 80001, term: 2, index: 7 })
    const [entry] = leader.agent.entries(80001, 1, 10)
    expect(entry).toMatchObject({ traceId: 'a1', index: 7 })
    leader.agent.enterEntry(entry!, 'raft.send', described({ peerId: 2, messageId: 'm1' })).leave()
    follower.events.observe(leader.events.causes())
    follower.agent.follow([entry!])
    const [arrived] = follower.agent.entries(80001, 7, 7)
    follower.agent.enterEntry(arrived!, 'raft.receive', described({ peerId: 1, messageId: 'm1' })).leave()
    await harness.settle()
    const { stages, summary } = harness.controller.trace('a1')
    expect(stages.map(({ nodeId, stage }) => `${nodeId} ${stage}`)).toEqual([
      '1 service.validate',
      '1 raft.send',
      '2 raft.receive',
    ])
    expect(summary).toMatchObject({ operation: 'KvPut', regionId: 80001, stageCount: 3 })
    expect(stages[2]?.entry).toEqual({ regionId: 80001, term: 2, index: 7 })
    expect(() => harness.controller.trace('b2')).toThrow(expect.objectContaining({ code: 'TRACE_NOT_FOUND' }))
  })

  it('an entry is no longer traced after it is applied', () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    begin(node, 'a1').linkEntry({ regionId: 80001, term: 2, index: 7 })
    expect(node.agent.isOn).toBe(true)
    node.agent.applied(80001, 7)
    expect(node.agent.entries(80001, 1, 10)).toEqual([])
    expect(node.agent.isOn).toBe(false)
  })

  it('a trace rule traces one in n matching operations', async () => {
    const harness = new TracingHarness()
    const { agent } = harness.addNode(1)
    await harness.controller.setRule({
      oneIn: 3,
      regionId: 80001,
      keys: { prefixes: [key.subarray(0, 4)], table: undefined },
      operation: 'KvPut',
    })
    const ask = (regionId: number, bytes: Uint8Array) =>
      agent.begin({ operation: 'KvPut', regionId, key: bytes, mark: undefined }) !== undefined
    expect([1, 2, 3, 4, 5, 6].map(() => ask(80001, key))).toEqual([false, false, true, false, false, true])
    expect([1, 2, 3].map(() => ask(80002, key))).toEqual([false, false, false])
    expect([1, 2, 3].map(() => ask(80001, new Uint8Array([1])))).toEqual([false, false, false])
  })
})

describe('breakpoints', () => {
  it('a new request ends the steps of an earlier one that is over', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    const put = { operation: 'KvPut', json: '{}' } as const
    const { traceId } = await harness.controller.run(put, { step: 'each' })
    await harness.settle()
    await harness.controller.run(put, { step: 'each' })
    await harness.settle()
    expect(begin(node, traceId).enter('raft.receive', described()).resumed).toBeUndefined()
  })

  it('a breakpoint pauses matching operations only while a debugger is attached', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut', nodeId: 1 }))
    expect(node.agent.begin({ operation: 'KvPut', regionId: 80001, key, mark: undefined })).toBeUndefined()
    harness.controller.watch()
    await harness.settle()
    const trace = begin(node)
    expect(trace.enter('service.validate', described()).resumed).toBeUndefined()
    const stage = trace.enter('storage.kvPut', described())
    const outcome = watched(stage.resumed)
    await harness.settle()
    expect(harness.heldStages).toEqual(['1 storage.kvPut'])
    expect(outcome.action).toBeUndefined()
    const [pause] = harness.controller.state.pauses
    await harness.controller.step(pause!.pauseId, 'continue')
    await harness.settle()
    expect(outcome.action).toEqual({ kind: 'deliver' })
    expect(harness.heldStages).toEqual([])
    expect(harness.controller.state.breakpoints[0]?.hits).toBe(1)
  })

  it('a breakpoint with a hit count pauses from that hit on', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut', hitCount: 3 }))
    const held = [1, 2, 3, 4].map(() => begin(node).enter('storage.kvPut', described()).resumed !== undefined)
    expect(held).toEqual([false, false, true, true])
  })

  it('a breakpoint counts a queued stage once', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'raft.send' }))
    const trace = begin(node)
    for (const peerId of [2, 3]) trace.enter('raft.send', described({ peerId }))
    await harness.settle()
    await harness.controller.step(harness.controller.state.pauses[0]!.pauseId, 'continue')
    await harness.settle()
    expect(harness.heldStages).toEqual(['1 raft.send'])
    expect(harness.controller.state.breakpoints[0]?.hits).toBe(2)
  })

  it('a paused operation can resume after its trace was evicted', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const stage = begin(node, 'old').enter('storage.kvPut', described())
    const outcome = watched(stage.resumed)
    await harness.settle()
    for (let count = 0; count < 250; count++) begin(node).enter('service.validate', described()).leave()
    await harness.settle()
    expect(() => harness.controller.trace('old')).toThrow(expect.objectContaining({ code: 'TRACE_NOT_FOUND' }))
    await harness.controller.step(harness.controller.state.pauses[0]!.pauseId, 'over')
    await harness.settle()
    expect(outcome.action).toEqual({ kind: 'deliver' })
  })

  it('clocks stay paused if a resumed operation reaches the next breakpoint', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    for (const stage of ['storage.kvPut', 'service.respond'] as const)
      await harness.controller.addBreakpoint(newBreakpoint({ stage }))
    const trace = begin(node)
    const first = trace.enter('storage.kvPut', described())
    void first.resumed?.then(() => trace.enter('service.respond', described()))
    await harness.settle()
    await harness.controller.continueAll()
    await harness.settle()
    expect(harness.heldStages).toEqual(['1 service.respond'])
    expect(harness.controller.state.isFrozen).toBe(true)
  })

  it('knows in which times the clocks were stopped', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    void begin(node).enter('storage.kvPut', described())
    await harness.settle()
    const [time] = harness.controller.state.frozenTimes
    expect(time).toEqual({ fromMs: expect.any(Number) as number, toMs: undefined })
    await harness.simulation.clock.advance(8_000)
    await harness.controller.continueAll()
    await harness.settle()
    const times = harness.controller.state.frozenTimes.map(({ fromMs, toMs = 0 }) => toMs - fromMs >= 8_000)
    expect(times).toEqual([true])
  })

  it('a breakpoint keeps its hit count while no debugger is attached', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    const leave = harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut', hitCount: 2 }))
    const isPaused = (mark: string) => begin(node, mark).enter('storage.kvPut', described()).resumed !== undefined
    expect(isPaused('a1')).toBe(false)
    leave()
    await harness.simulation.clock.advance(10_000)
    expect([isPaused('a2'), isPaused('a3')]).toEqual([false, false])
    expect(node.agent.begin({ operation: 'KvPut', regionId: 80001, key, mark: undefined })).toBeUndefined()
    harness.controller.watch()
    await harness.settle()
    expect(isPaused('a4')).toBe(true)
  })

  it('a breakpoint condition can compare index, node and key', async () => {
    const harness = new TracingHarness()
    const nodes = [harness.addNode(1), harness.addNode(2)]
    harness.controller.watch()
    await harness.controller.addBreakpoint(
      newBreakpoint({ stage: 'log.append', condition: "index > 10 && node == 'store-2'" }),
    )
    const isPaused = (position: number, index: number) => {
      const { agent } = nodes[position]!
      const entry = {
        traceId: `t${position}${index}`,
        operation: 'KvPut' as const,
        key,
        regionId: 80001,
        term: 1,
        index,
      }
      return agent.enterEntry(entry, 'log.append', described()).resumed !== undefined
    }
    expect([isPaused(0, 11), isPaused(1, 10), isPaused(1, 11)]).toEqual([false, false, true])
  })

  it('removing a breakpoint resumes its paused operations', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    const { breakpointId } = await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const outcome = watched(begin(node).enter('storage.kvPut', described()).resumed)
    await harness.controller.removeBreakpoint(breakpointId)
    await harness.settle()
    expect(outcome.action).toEqual({ kind: 'deliver' })
    expect(harness.controller.state.isFrozen).toBe(false)
  })

  it('refuses a breakpoint for a type of message that does not exist', async () => {
    const { controller } = new TracingHarness()
    await expect(controller.addBreakpoint(newBreakpoint({ messageType: 'MsgApp' }))).rejects.toThrow(
      'no Raft message of the type MsgApp',
    )
    expect(controller.state.breakpoints).toEqual([])
  })

  it('refuses a breakpoint with an invalid condition', async () => {
    const harness = new TracingHarness()
    await expect(harness.controller.addBreakpoint(newBreakpoint({ condition: 'index >' }))).rejects.toMatchObject({
      code: 'BREAKPOINT_CONDITION_INVALID',
    })
    expect(harness.controller.state.breakpoints).toEqual([])
  })
})

describe('all-stop mode', () => {
  it('all-stop mode pauses the clocks of all nodes and of the client while an operation is paused', async () => {
    const harness = new TracingHarness()
    const one = harness.addNode(1)
    const other = harness.addNode(2)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    let elections = 0
    other.clock.setTimer(1_500, () => (elections += 1))
    const pauses = [begin(one), begin(one)].map((trace) => watched(trace.enter('storage.kvPut', described()).resumed))
    expect(one.clock.isFrozen).toBe(true)
    await harness.simulation.clock.advance(60_000)
    expect(elections).toBe(0)
    expect(harness.clientClock.isFrozen).toBe(true)
    const late = harness.addNode(3)
    expect(late.clock.isFrozen).toBe(true)
    for (const { pauseId } of harness.controller.state.pauses) await harness.controller.step(pauseId, 'continue')
    await harness.settle()
    expect(pauses.every(({ action }) => action !== undefined)).toBe(true)
    expect([one, other, late].map(({ clock }) => clock.isFrozen)).toEqual([false, false, false])
    await harness.simulation.clock.advance(1_600)
    expect(elections).toBe(1)
  })

  it('clocks resume when the node with the paused operation stops', async () => {
    const harness = new TracingHarness()
    const one = harness.addNode(1)
    const other = harness.addNode(2)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    begin(one).enter('storage.kvPut', described())
    await harness.settle()
    expect(other.clock.isFrozen).toBe(true)
    harness.nodes.get(1)?.kill()
    await harness.settle()
    expect(other.clock.isFrozen).toBe(false)
    expect(harness.controller.state.pauses).toEqual([])
  })

  it('non-stop mode pauses only the operation', async () => {
    const harness = new TracingHarness()
    const one = harness.addNode(1)
    const other = harness.addNode(2)
    harness.controller.watch()
    await harness.controller.setMode('non-stop')
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const outcome = watched(begin(one).enter('storage.kvPut', described()).resumed)
    await harness.settle()
    expect([one.clock.isFrozen, other.clock.isFrozen]).toEqual([false, false])
    expect(outcome.action).toBeUndefined()
  })
})

describe('detaching the debugger', () => {
  it('everything resumes some time after the last debugger detaches, unless one returns in time', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    let leave = harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const outcome = watched(begin(node).enter('storage.kvPut', described()).resumed)
    leave()
    await harness.simulation.clock.advance(3_000)
    leave = harness.controller.watch()
    await harness.simulation.clock.advance(60_000)
    expect(outcome.action).toBeUndefined()
    leave()
    await harness.simulation.clock.advance(6_000)
    expect(outcome.action).toEqual({ kind: 'deliver' })
    expect(node.clock.isFrozen).toBe(false)
    expect(node.agent.begin({ operation: 'KvPut', regionId: 80001, key, mark: undefined })).toBeUndefined()
    expect(harness.controller.state.breakpoints).toHaveLength(1)
  })

  it('a node that loses its controller resumes by itself', () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    void harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    begin(node).enter('storage.kvPut', described())
    expect(node.clock.isFrozen).toBe(true)
    node.agent.detach()
    expect(node.clock.isFrozen).toBe(false)
    expect(node.agent.isOn).toBe(false)
  })
})

describe('stepping', () => {
  async function steppedPut() {
    const harness = new TracingHarness()
    const leader = harness.addNode(1)
    const follower = harness.addNode(2)
    harness.controller.watch()
    harness.execute = async (_request, client, onRouted) => {
      onRouted({ regionId: 80001, key: 'users/user-42' })
      const call = client.enter('client.kvPut', described())
      await call.resumed
      call.leave()
      const trace = begin(leader, client.traceId)
      for (const stage of ['service.validate', 'storage.kvPut', 'raftNode.propose'] as const) {
        const open = trace.enter(stage, described())
        await open.resumed
        open.leave()
      }
      trace.linkEntry({ regionId: 80001, term: 1, index: 5 })
      const [entry] = leader.agent.entries(80001, 5, 5)
      const send = leader.agent.enterEntry(entry!, 'raft.send', described({ peerId: 2, messageId: 'm' }))
      const append = leader.agent.enterEntry(entry!, 'log.append', described())
      const record = leader.agent.enterEntry(entry!, 'log.record', described())
      void send.resumed?.then(() => {
        send.leave()
      })
      await send.resumed
      follower.agent.follow([entry!])
      const receive = follower.agent.enterEntry(entry!, 'raft.receive', described({ peerId: 1, messageId: 'm' }))
      await receive.resumed
      receive.leave()
      await append.resumed
      append.leave()
      await record.resumed
      record.leave()
      const respond = trace.enter('service.respond', described())
      await respond.resumed
      respond.leave()
      const result = client.enter('client.result', described())
      await result.resumed
      result.leave()
    }
    const { traceId } = await harness.controller.run({ operation: 'KvPut', json: '{}' }, { step: true })
    await harness.settle()
    const step = async (kind: Parameters<typeof harness.controller.step>[1]) => {
      const [pause] = harness.controller.state.pauses
      await harness.controller.step(pause!.pauseId, kind)
      await harness.settle()
      return harness.heldStages
    }
    return { harness, traceId, step }
  }

  it('"step over" stops at the first stage and then at each next one, skipping parts', async () => {
    const { harness, traceId, step } = await steppedPut()
    expect(harness.heldStages).toEqual(['0 client.kvPut'])
    expect(await step('over')).toEqual(['1 service.validate'])
    expect(await step('over')).toEqual(['1 storage.kvPut'])
    expect(await step('over')).toEqual(['1 raftNode.propose'])
    expect(await step('over')).toEqual(['1 raft.send'])
    expect(await step('over')).toEqual(['1 log.append'])
    expect(await step('over')).toEqual(['1 service.respond'])
    expect(await step('over')).toEqual(['0 client.result'])
    expect(await step('over')).toEqual([])
    expect(harness.controller.trace(traceId).summary).toMatchObject({ state: 'done', key: 'users/user-42' })
  })

  it('"step into" follows a message to its receiver', async () => {
    const { step } = await steppedPut()
    await step('over')
    await step('over')
    await step('over')
    expect(await step('over')).toEqual(['1 raft.send'])
    expect(await step('into')).toEqual(['2 raft.receive'])
  })

  it('"step into" stops at the parts of a stage', async () => {
    const { step } = await steppedPut()
    for (let count = 0; count < 5; count++) await step('over')
    expect(await step('into')).toEqual(['1 log.record'])
  })

  it('"to response" runs until the response', async () => {
    const { step } = await steppedPut()
    expect(await step('to-response')).toEqual(['1 service.respond'])
    expect(await step('continue')).toEqual([])
  })

  it('a trace predicts the next stages and excludes paused time from its duration', async () => {
    const { harness, traceId, step } = await steppedPut()
    await step('over')
    await harness.simulation.clock.advance(10_000)
    await step('continue')
    const { summary } = harness.controller.trace(traceId)
    expect(summary.durationMs).toBeLessThan(1_000)
  })

  it('a trace measures fractions of a millisecond', async () => {
    const harness = new TracingHarness()
    const { clock } = harness.simulation
    harness.execute = () => clock.sleep(2.75)
    await clock.advance(0.5)
    const { traceId } = await harness.controller.run({ operation: 'KvGet', json: '' }, { step: false })
    await clock.advance(10)
    expect(harness.controller.trace(traceId).summary.durationMs).toBeCloseTo(2.75)
  })

  it('the duration of a stage excludes the time to look up its results', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    const { clock } = harness.simulation
    const trace = begin(node, 'a1')
    const stage = trace.enter('storage.kvPut', described())
    await clock.advance(2)
    stage.leave(async () => {
      await clock.sleep(50)
      return { after: [datum(3)] }
    })
    await clock.advance(100)
    await harness.settle()
    const [told] = harness.controller.trace(trace.traceId).stages
    expect([(told?.endedAtMs ?? 0) - (told?.startedAtMs ?? 0), told?.after]).toEqual([2, [datum(3)]])
  })

  it("a table operation's duration excludes pauses after the client had its response", async () => {
    const harness = new TracingHarness()
    const coordinator = harness.addNode(1)
    const { clock } = harness.simulation
    harness.execute = () => clock.sleep(500)
    const { traceId } = await harness.controller.run({ operation: 'CreateTable', json: '' }, { step: false })
    await clock.advance(600)
    harness.controller.watch()
    await harness.controller.pause()
    const job = coordinator.agent.begin({
      operation: 'CreateTable',
      regionId: 80001,
      key: undefined,
      mark: { traceId },
    })
    const push = job!.enter('coordinator.pushRegionCmd', described())
    await clock.advance(10_000)
    await harness.controller.continueAll()
    await push.resumed
    push.leave()
    await harness.settle()
    const { summary } = harness.controller.trace(traceId)
    expect(summary).toMatchObject({ durationMs: 500, regionId: undefined, state: 'done' })
  })

  it('refuses to step an operation that is no longer paused', async () => {
    const { harness, step } = await steppedPut()
    const [pause] = harness.controller.state.pauses
    await step('continue')
    await expect(harness.controller.step(pause!.pauseId, 'over')).rejects.toMatchObject({
      code: 'PAUSED_REQUEST_NOT_FOUND',
    })
  })
})

describe('the time that a request was paused', () => {
  async function heldFor(mode: StopMode): Promise<number> {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.setMode(mode)
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const trace = begin(node)
    // The second stage waits behind the first; that time counts once.
    const stages = [trace.enter('storage.kvPut', described()), trace.enter('engine.asyncWrite', described())]
    await harness.simulation.clock.advance(1_000)
    await harness.controller.continueAll()
    for (const { resumed, leave } of stages) {
      await resumed
      leave()
    }
    trace.linkEntry({ regionId: 80001, term: 1, index: 1 })
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'log.append' }))
    const append = node.agent.enterEntry(node.agent.entries(80001, 1, 1)[0]!, 'log.append', described())
    await harness.simulation.clock.advance(500)
    await harness.controller.continueAll()
    await append.resumed
    return trace.pausedMs
  }

  it("a request's paused time is measured by the node’s clock and includes pauses of its log entry", async () => {
    expect(await heldFor('non-stop')).toBe(1_500)
    // The node's clock was paused, too.
    expect(await heldFor('all-stop')).toBe(0)
  })
})

describe('clocks in all-stop mode', () => {
  it("a node's clock pauses at once in all-stop mode and resumes in non-stop mode or without a controller", async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const outcome = watched(begin(node).enter('storage.kvPut', described()).resumed)
    expect(node.clock.isFrozen).toBe(true)
    await harness.settle()
    await harness.controller.setMode('non-stop')
    expect([node.clock.isFrozen, harness.controller.state.isFrozen]).toEqual([false, false])
    await harness.controller.setMode('all-stop')
    expect(node.clock.isFrozen).toBe(true)
    node.agent.detach()
    await harness.settle()
    expect([node.clock.isFrozen, outcome.action]).toEqual([false, { kind: 'deliver' }])
  })
})

describe('paused messages', () => {
  it('a paused message can be dropped, but a paused request cannot', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ messageType: 'Heartbeat' }))
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    expect(node.agent.wantsMessage('Heartbeat')).toBe(true)
    expect(node.agent.wantsMessage('AppendEntries')).toBe(false)
    const message = described({ peerId: 2, messageType: 'Heartbeat', messageId: 'h' })
    const outcome = watched(node.agent.enterMessage(80001, 'raft.send', message).resumed)
    begin(node).enter('storage.kvPut', described())
    await harness.settle()
    const [first, second] = harness.controller.state.pauses
    expect([first?.isMessage, second?.isMessage]).toEqual([true, false])
    await expect(harness.controller.release(second!.pauseId, { kind: 'drop' })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    })
    await harness.controller.release(first!.pauseId, { kind: 'drop' })
    await harness.settle()
    expect(outcome.action).toEqual({ kind: 'drop' })
  })

  it('a trace shows that a message was dropped', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    begin(node, 'a1').linkEntry({ regionId: 80001, term: 2, index: 7 })
    const [entry] = node.agent.entries(80001, 7, 7)
    node.agent.enterEntry(entry!, 'raft.send', described()).leave(() => ({ fate: 'dropped' }))
    node.agent.enterEntry(entry!, 'raft.send', described()).leave()
    await harness.settle()
    expect(harness.controller.trace('a1').stages.map(({ fate }) => fate)).toEqual(['dropped', undefined])
  })
})

describe('traces', () => {
  it('the number of traces and their bytes are limited', async () => {
    const harness = new TracingHarness({ limits: { traces: 50, bytes: 100_000 } })
    const node = harness.addNode(1)
    for (let count = 0; count < 1_000; count++) {
      const trace = begin(node, `t${count}`)
      trace.enter('service.validate', described({ before: [datum(1_000)] })).leave()
      trace.linkEntry({ regionId: 80001, term: 1, index: count + 1 })
      node.agent.applied(80001, count + 1)
      trace.enter('service.respond', described()).leave()
      if (count % 100 === 99) await harness.settle()
    }
    await harness.settle()
    const { traces } = harness.controller.state
    expect(traces.length).toBeGreaterThan(10)
    expect(traces.length).toBeLessThanOrEqual(50)
    expect(traces[0]?.traceId).toBe('t999')
    expect(() => harness.controller.trace('t0')).toThrow(expect.objectContaining({ code: 'TRACE_NOT_FOUND' }))
    expect(node.agent.isOn).toBe(false)
  })

  it('a trace has no end while the response is paused', async () => {
    const harness = new TracingHarness()
    const node = harness.addNode(1)
    harness.controller.watch()
    await harness.controller.addBreakpoint(newBreakpoint({ stage: 'service.respond' }))
    const respond = begin(node, 'a1').enter('service.respond', described())
    await harness.settle()
    const summary = () => harness.controller.trace('a1').summary
    expect(summary()).toMatchObject({ state: 'held', durationMs: undefined })
    await harness.controller.continueAll()
    respond.leave()
    await harness.settle()
    expect(summary()).toMatchObject({ state: 'done', durationMs: 0 })
  })
})
