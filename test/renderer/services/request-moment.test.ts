import { describe, expect, it } from 'vitest'
import type { PausedOperation, TraceView } from '#database/tracing/tracing-views'
import { requestMoment } from '#renderer/services/live/request-moment'

const stage = (name: string, nodeId: number, sequence: number, given: object = {}) => ({
  stage: name,
  nodeId,
  sequence,
  operation: 'KvPut',
  regionId: 1,
  cause: { id: 'causes.raft.send' },
  ...given,
})
const trace = (...stages: readonly object[]) =>
  ({
    summary: { traceId: 'a', operation: 'KvPut', regionId: 1 },
    stages,
    replicas: { leaderId: 1 },
  }) as unknown as TraceView
const paused = (name: string, nodeId: number, sequence: number) =>
  ({
    pauseId: `p${nodeId}`,
    stage: name,
    nodeId,
    regionId: 1,
    stageId: `${nodeId}.${sequence}`,
  }) as unknown as PausedOperation

describe('the progress of a request', () => {
  it('stays at the latest phase, because phases overlap', () => {
    const sending = requestMoment(trace(), [paused('raft.send', 1, 1)], [], undefined)
    expect(sending.phase).toBe('replicate')
    const saving = requestMoment(trace(), [paused('log.sync', 1, 2)], [], sending)
    expect([saving.step?.kind, saving.phase]).toEqual(['leader-saves', 'replicate'])
  })

  it('begins again when the client tries again after a refusal', () => {
    const refused = requestMoment(trace(), [paused('client.result', 0, 3)], [], undefined)
    expect(refused.phase).toBe('answer')
    const again = requestMoment(trace(), [paused('client.kvPut', 0, 4)], [], refused)
    expect(again.phase).toBe('find-leader')
    const checked = requestMoment(trace(), [paused('service.validate', 1, 5)], [], refused)
    expect(checked.phase).toBe('check')
  })

  it.each([
    ['raft.send', 'causes.raft.sendSnapshot'],
    ['raft.catchUp', ''],
    ['raft.leaveJoint', ''],
    ['raftNode.propose', ''],
  ])('returns to replication when a move continues with %s after a report', (name, id) => {
    const operation = 'MigratePeer'
    const move = trace(
      stage('region.reportChange', 1, 1, { operation }),
      stage(name, 1, 2, { operation, cause: { id } }),
    )
    const view = { ...move, summary: { ...move.summary, operation } } as TraceView
    const reporting = requestMoment(view, [paused('region.reportChange', 1, 1)], [], undefined)
    expect(reporting.phase).toBe('report')
    expect(requestMoment(view, [paused(name, 1, 2)], [], reporting).phase).toBe('replicate')
  })

  it('has the paused messages on their links, and takes the kept ones last', () => {
    const stages = [stage('raft.send', 1, 1, { peerId: 2 }), stage('raft.receive', 3, 1, { peerId: 1 })]
    const pauses = [paused('raft.send', 1, 1), paused('raft.receive', 3, 1)]
    const { messages, step } = requestMoment(trace(...stages), pauses, ['p1'], undefined)
    expect(messages).toMatchObject([
      { from: 1, to: 2, isKept: true },
      { from: 1, to: 3, isKept: false },
    ])
    expect(step?.nodeId).toBe(3)
  })
})
