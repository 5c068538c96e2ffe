import { expect, it } from 'vitest'
import { nextStep } from '#database/tracing/common/request-steps'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

const replicas = { leaderId: 1 }

it('lets one follower confirm before the other one begins', () => {
  const sent = { stage: 'raft.send', nodeId: 1 }
  const paused = [
    { stage: 'raft.ack', nodeId: 3 },
    { stage: 'raft.receive', nodeId: 2 },
  ]
  const stages = [sent, sent, { stage: 'raft.receive', nodeId: 3 }, ...paused]
  expect(nextStep(paused, stages, replicas)?.step).toMatchObject({ kind: 'count-confirmation', nodeId: 3, number: 7.5 })
})

it('does the rest after the answer once a majority has confirmed', () => {
  const paused = [{ stage: 'raft.receive', nodeId: 2 }]
  const stages = [{ stage: 'raft.ack', nodeId: 3 }, { stage: 'raftNode.commit', nodeId: 1 }, ...paused]
  expect(nextStep(paused, stages, replicas)?.step).toMatchObject({ kind: 'others-finish', number: 12 })
})

it('groups the messages to all followers into one step', () => {
  const paused = [
    { stage: 'raft.send', nodeId: 1, peerId: 2 },
    { stage: 'raft.send', nodeId: 1, peerId: 3 },
  ]
  expect(nextStep(paused, paused, replicas)?.paused).toHaveLength(2)
})

it('does not say that a leader sends before it saves, if a follower comes back later', () => {
  const paused = [{ stage: 'raft.send', nodeId: 1, peerId: 2 }]
  const stages = [{ stage: 'log.sync', nodeId: 1 }, ...paused]
  expect(nextStep(paused, stages, replicas)?.step).toMatchObject({ kind: 'send-again', peerId: 2 })
})

it('does not take a refusal or a timeout for an answer', () => {
  const reason = 'The node is down.'
  const paused = (stage: string, nodeId: number, cause: Text) => {
    const event = { stage, nodeId, cause }
    return nextStep([{ stage, nodeId }], [event], replicas)?.step
  }
  expect(paused('service.respond', 2, text('causes.service.respondError', { totalMs: 1, reason }))).toMatchObject({
    kind: 'refuse',
    nodeId: 2,
  })
  expect(paused('client.result', 0, text('causes.client.unknown', { reason }))).toMatchObject({
    kind: 'no-answer',
    nodeId: 0,
  })
  expect(paused('client.result', 0, text('causes.client.failed', { reason }))).toMatchObject({
    kind: 'fail',
    nodeId: 0,
  })
})

it('lets a follower that is asked check the request', () => {
  const paused = [{ stage: 'service.validate', nodeId: 2 }]
  expect(nextStep(paused, paused, replicas)?.step).toMatchObject({ kind: 'check', nodeId: 2 })
})

it('has no next step if nothing is paused', () => {
  expect(nextStep([], [{ stage: 'client.result', nodeId: 0 }], replicas)).toBeUndefined()
})
