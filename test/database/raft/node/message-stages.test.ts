import { describe, expect, test } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { ReplicaProbe } from '#database/raft/node/replica-probe'
import type { RaftPeerMessage } from '#database/raft/transport/peer-message'
import type { MessageAction } from '#database/tracing/breakpoint'
import { noProbe, type StageOutcome } from '#database/tracing/trace-probe'
import { MemoryRaftLogStore } from '../log/support/memory-raft-log-store'
import { sampleHeartbeat } from '../support/sample-messages'

const message: RaftPeerMessage = { kind: 'raft', regionId: 7, message: sampleHeartbeat() }

/** Pauses one message on sending and on receiving, and records the results. */
function heldMessage() {
  const { clock } = simulatedEnv({ seed: 1 })
  let decide: (action: MessageAction) => void = () => undefined
  const resumed = new Promise<MessageAction>((resolve) => {
    decide = resolve
  })
  const outcomes: StageOutcome[] = []
  const leave = (outcome?: () => StageOutcome) => outcomes.push(outcome?.() ?? {})
  const traceProbe = { ...noProbe, isOn: true, wantsMessage: () => true, enterMessage: () => ({ resumed, leave }) }
  const probe = new ReplicaProbe(1, clock, { regionId: 7, log: new MemoryRaftLogStore(), traceProbe })
  const passed = { sent: 0, delivered: 0 }
  probe.send(message, () => (passed.sent += 1))
  probe.receive(2, message, () => (passed.delivered += 1))
  return { clock, outcomes, passed, decide }
}

describe('paused messages', () => {
  test.each([
    ['deliver', { kind: 'deliver' }, undefined, 1],
    ['drop', { kind: 'drop' }, 'dropped', 0],
    ['duplicate', { kind: 'duplicate' }, 'duplicated', 2],
  ] as const)('the user can %s a paused message, and its stages record that', async (_name, action, fate, times) => {
    const { clock, outcomes, passed, decide } = heldMessage()
    await clock.advance(1_000)
    expect([passed, outcomes]).toEqual([{ sent: 0, delivered: 0 }, []])
    decide(action)
    await clock.advance(1_000)
    expect(passed).toEqual({ sent: times, delivered: times })
    expect(outcomes).toEqual([{ fate }, { fate }])
  })

  test('a delayed message continues automatically', async () => {
    const { clock, outcomes, passed, decide } = heldMessage()
    decide({ kind: 'delay', delayMs: 250 })
    await clock.advance(249)
    expect([passed, outcomes]).toEqual([{ sent: 0, delivered: 0 }, [{ fate: 'delayed' }, { fate: 'delayed' }]])
    await clock.advance(1)
    expect(passed).toEqual({ sent: 1, delivered: 1 })
  })
})
