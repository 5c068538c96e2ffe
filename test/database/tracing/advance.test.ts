import { expect, it } from 'vitest'
import { nextStep } from '#database/tracing/common/request-steps'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { putJson } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { expectKnownStages } from './known-stages'

const ada = { operation: 'KvPut', json: putJson('ada', '1815') } as const

/** Steps a request until nothing is paused. @param phases of the steps are added @returns `number kind node` of each step */
async function stepsOf(
  cluster: SteppedCluster,
  request: ComposedRequest = ada,
  phases: string[] = [],
): Promise<readonly string[]> {
  const { controller } = cluster
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
  await cluster.nextPause(traceId)
  const steps: string[] = []
  for (;;) {
    const { stages, replicas } = controller.trace(traceId)
    const next = nextStep(controller.state.pauses, stages, replicas)
    if (next === undefined) return steps
    const { number, kind, nodeId, phase } = next.step
    phases.push(phase)
    steps.push(`${number} ${kind} ${nodeId === 0 ? 'client' : nodeId === cluster.leaderId ? 'leader' : 'follower'}`)
    await cluster.run(controller.advance(traceId, []))
  }
}

it('runs a write in thirteen steps, and answers before the last follower has the entry', async () => {
  expect(await stepsOf(await SteppedCluster.withRegion())).toEqual([
    '1 find-leader client',
    '2 check leader',
    '3 append-entry leader',
    '4 send-entry leader',
    '5 leader-saves leader',
    '6 follower-saves follower',
    '7 follower-confirms follower',
    '8 commit leader',
    '9 leader-applies leader',
    '10 answer client',
    '11 others-finish follower',
    '12 followers-apply follower',
    '13 followers-apply follower',
  ])
})

/** Steps a write in the view inside a store. @returns the stage of each stop, by the role of its node */
async function stopsInside(cluster: SteppedCluster, storeId: number | undefined) {
  const { controller } = cluster
  const { traceId } = await cluster.run(cluster.stepping.run(ada, { step: 'each' }))
  await cluster.nextPause(traceId)
  const stops = { client: [] as string[], leader: [] as string[], followers: [] as string[] }
  for (;;) {
    const { stages, replicas } = controller.trace(traceId)
    const at = nextStep(controller.state.pauses, stages, replicas)?.paused[0]
    if (at === undefined) return stops
    stops[at.nodeId === 0 ? 'client' : at.nodeId === cluster.leaderId ? 'leader' : 'followers'].push(at.stage)
    await cluster.run(controller.advance(traceId, [], undefined, { storeId }))
  }
}

it('stops at every stage on the shown store, and at the steps of the other nodes', async () => {
  const cluster = await SteppedCluster.withRegion()
  const { client, leader, followers } = await stopsInside(cluster, cluster.leaderId)
  expect(client).toEqual(['client.kvPut', 'client.result'])
  expect(leader.join(' ')).toBe(
    'service.validate storage.kvPut engine.asyncWrite raftManager.route raftNode.propose raft.send raft.send log.append log.sync raftNode.commit stateMachine.onApply rawEngine.write closure.run storage.writeCallback service.respond',
  )
  expect(followers.join(' ')).toBe('raft.receive raft.ack raft.receive stateMachine.onApply stateMachine.onApply')
})

it('stops at every stage on all stores while the view follows the request', async () => {
  const { followers } = await stopsInside(await SteppedCluster.withRegion(), undefined)
  const saving = ['raft.receive', 'log.append', 'log.sync', 'raft.ack']
  const applying = ['stateMachine.onApply', 'rawEngine.write']
  expect(followers).toEqual([...saving, ...saving, ...applying, ...applying])
})

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64')

it('runs a transaction over two regions in two phases, as one trace', async () => {
  const cluster = await SteppedCluster.start()
  const { client, controller } = cluster
  const boundaries = [new TextEncoder().encode('m')]
  await cluster.run(client.tables.create({ name: 'accounts', namespace: 'x', partitions: { boundaries } }))
  const table = await cluster.run(client.tables.get('accounts'))
  const keys = ['anna', 'zoe'].map((name) => client.tables.keys(table).encode(new TextEncoder().encode(name)))
  const mutations = keys.map((key) => ({ op: 'Put', key: base64(key), value: base64(key) }))
  const phases: string[] = []
  const steps = await stepsOf(cluster, { operation: 'Transaction', json: JSON.stringify({ mutations }) }, phases)
  const lock = ['ask-lock client', 'leader-locks leader', 'answer-request client']
  const commit = ['ask-commit client', 'commit-all leader', 'answer-request client', 'answer client']
  const unlock = ['ask-unlock client', 'answer-request client']
  const turns = /^\d+ ((ask|answer)|(leader-locks|commit-all) )/
  // The client gets its answer before the last lock is removed.
  expect(phases.filter((phase, at) => phase !== phases[at - 1])).toEqual(['lock', 'commit-rows', 'answer', 'unlock'])
  const seen = steps.filter((step) => turns.test(step)).map((step) => step.replace(/^\d+ /, ''))
  expect(seen.map((step) => step.replace('follower', 'leader'))).toEqual([...lock, ...lock, ...commit, ...unlock])
  const read = await stepsOf(cluster, { operation: 'TxnGet', json: JSON.stringify({ key: base64(keys[1]!) }) })
  const kinds = read.map((step) => step.split(' ')[1])
  expect(kinds).toEqual(['find-leader', 'check', 'prove-leadership', 'read', 'answer'])
  for (const { traceId } of controller.state.traces) expectKnownStages(controller.trace(traceId).stages)
})

it('ends a step if the node of the request was paused meanwhile, so that other commands are not blocked', async () => {
  const cluster = await SteppedCluster.withRegion()
  const { controller, leaderId } = cluster
  const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
  await cluster.nextPause(traceId)
  await cluster.run(controller.advance(traceId, []))
  expect(controller.state.pauses).toMatchObject([{ nodeId: leaderId }])
  await cluster.run(cluster.host.pauseNode(leaderId))
  let isOver = false
  void controller.advance(traceId, []).then(() => (isOver = true))
  await cluster.simulated.simulation.clock.advance(5_000)
  expect(isOver).toBe(true)
})

it('still stops at the next step after the user has stepped into a stage', async () => {
  const cluster = await SteppedCluster.withRegion()
  const { controller } = cluster
  const { traceId } = await cluster.run(
    cluster.stepping.run({ operation: 'KvPut', json: putJson('mixed', '1') }, { step: 'each' }),
  )
  await cluster.nextPause(traceId)
  const [pause] = controller.state.pauses
  await cluster.run(controller.step(pause?.pauseId ?? '', 'into'))
  await cluster.nextPause(traceId)
  const kinds: Array<string | undefined> = []
  while (controller.state.pauses.length > 0) {
    const { stages, replicas } = controller.trace(traceId)
    kinds.push(nextStep(controller.state.pauses, stages, replicas)?.step.kind)
    await cluster.run(controller.advance(traceId, []))
  }
  expect(kinds).toEqual(expect.arrayContaining(['append-entry', 'send-entry', 'commit', 'answer']))
})
