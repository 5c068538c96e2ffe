import { afterEach, describe, expect, it } from 'vitest'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import { putJson } from '#test/support/raft-region'
import { RealCluster, until } from '../cluster/real-cluster'
import { newBreakpoint } from './tracing-harness'

let cluster: RealCluster
afterEach(() => cluster.remove())

// Needs the bundled programs of the nodes, which `npm test` builds first.
describe.each<NodeIsolation>(['worker', 'process'])('tracing a node in a separate %s', (isolation) => {
  it('a breakpoint pauses a put, which continues when it is removed', async () => {
    cluster = new RealCluster({ isolation, engine: 'memory', topology: { coordinators: 1, stores: 1 } })
    await cluster.start()
    await cluster.createRegion()
    const stepping = cluster.openStepping()
    const { controller } = stepping
    const { breakpointId } = await controller.addBreakpoint(newBreakpoint({ stage: 'log.sync', operation: 'KvPut' }))
    let isAnswered = false
    const put = cluster.put('held', 'value').then(() => (isAnswered = true))
    await until(() => controller.state.pauses.length > 0)
    const traceId = controller.state.pauses[0]?.traceId ?? ''
    expect(controller.state).toMatchObject({ isFrozen: true, pauses: [{ stage: 'log.sync', breakpointId }] })
    expect(isAnswered).toBe(false)
    await controller.removeBreakpoint(breakpointId)
    await put
    await until(() => controller.trace(traceId).stages.some(({ stage }) => stage === 'service.respond'))
    expect(controller.state).toMatchObject({ isFrozen: false, pauses: [] })
    await stepping.close()
  })

  it('calls, responses and Raft messages carry their causes', async () => {
    cluster = new RealCluster({ isolation, engine: 'memory', topology: { coordinators: 1, stores: 3 } })
    await cluster.start()
    cluster.host.watchRegions([await cluster.createRegion()])
    const stepping = cluster.openStepping()
    const stagesUpTo = new Map<string, string>()
    const links = new Set<string>()
    const heardStages = new Map<number, readonly string[]>()
    cluster.host.log.onEvent(({ id, causes, body }) => {
      const heard = [
        ...(heardStages.get(id.nodeId) ?? []),
        ...causes.flatMap(({ nodeId, sequence }) => stagesUpTo.get(`${nodeId} ${sequence}`)?.split(' ') ?? []),
      ]
      heardStages.set(id.nodeId, heard)
      const stage = body.kind === 'stage' ? body.stage.stage : body.kind
      stagesUpTo.set(
        `${id.nodeId} ${id.sequence}`,
        `${stagesUpTo.get(`${id.nodeId} ${id.sequence - 1}`) ?? ''} ${stage}`,
      )
      for (const cause of heard) links.add(`${cause} > ${stage}`)
    })
    const { traceId } = await stepping.run({ operation: 'KvPut', json: putJson('ada', '1') }, { step: false })
    await until(() => stepping.controller.trace(traceId).summary.state === 'done')
    const expected = [
      'client.kvPut > service.validate',
      'raft.send > raft.receive',
      'replica > raftNode.commit',
      'service.respond > client.result',
    ]
    expect(expected.filter((link) => links.has(link))).toEqual(expected)
    await stepping.close()
  })
})
