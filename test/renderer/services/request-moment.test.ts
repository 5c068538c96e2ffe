import { describe, expect, it } from 'vitest'
import type { PausedOperation, TraceView } from '#database/tracing/tracing-views'
import { requestMoment, type RequestMoment } from '#renderer/services/live/request-moment'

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
const momentAt = (
  pause: PausedOperation,
  previous: RequestMoment | undefined,
  view = trace(stage(pause.stage, pause.nodeId, Number(pause.stageId.split('.')[1]))),
) => requestMoment({ ...view, pauses: [pause] }, previous)

describe('the progress of a request', () => {
  it('stays at the latest phase, because phases overlap', () => {
    const sending = momentAt(paused('raft.send', 1, 1), undefined)
    expect(sending.phase).toBe('replicate')
    const saving = momentAt(paused('log.sync', 1, 2), sending)
    expect([saving.step?.kind, saving.phase]).toEqual(['leader-saves', 'replicate'])
  })

  it('begins again when the client tries again after a refusal', () => {
    const refused = momentAt(paused('client.result', 0, 3), undefined)
    expect(refused.phase).toBe('answer')
    const again = momentAt(paused('client.kvPut', 0, 4), refused)
    expect(again.phase).toBe('find-leader')
    const checked = momentAt(paused('service.validate', 1, 5), refused)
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
    const reporting = momentAt(paused('region.reportChange', 1, 1), undefined, view)
    expect(reporting.phase).toBe('report')
    expect(momentAt(paused(name, 1, 2), reporting, view).phase).toBe('replicate')
  })

  it('has the paused messages on their links, and knows which ones the user keeps waiting', () => {
    const stages = [stage('raft.send', 1, 1, { peerId: 2 }), stage('raft.receive', 3, 1, { peerId: 1 })]
    const pauses = [paused('raft.send', 1, 1), paused('raft.receive', 3, 1)]
    const { messages } = requestMoment({ ...trace(...stages), pauses }, undefined, { keptIds: ['p1'] })
    expect(messages).toMatchObject([
      { from: 1, to: 2, isKept: true },
      { from: 1, to: 3, isKept: false },
    ])
  })
})
