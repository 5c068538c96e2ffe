import { expect, it } from 'vitest'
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
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
  return (await cluster.stepThrough(traceId)).map(({ number, kind, nodeId, phase }) => {
    phases.push(phase)
    return `${number} ${kind} ${nodeId === 0 ? 'client' : nodeId === cluster.leaderId ? 'leader' : 'follower'}`
  })
}

const stepsOfPut = [
  '1 find-leader client',
  '2 check leader',
  '3 append-entry leader',
  '4 send-entry leader',
  '5 leader-saves leader',
  '6 follower-appends follower',
  '7 follower-confirms follower',
  '8 commit leader',
  '9 announce-commit leader',
  '10 leader-applies leader',
  '11 answer client',
  '12 others-finish follower',
  '13 learn-commit follower',
  '14 followers-apply follower',
  '15 learn-commit follower',
  '16 followers-apply follower',
]

it('runs a write in sixteen steps, and answers before the last follower has the entry', async () => {
  expect(await stepsOf(await SteppedCluster.withRegion())).toEqual(stepsOfPut)
})

it('keeps the order of the steps if the disks are slow', async () => {
  const cluster = await SteppedCluster.withRegion()
  for (const storeId of [cluster.leaderId, ...cluster.followers])
    await cluster.run(cluster.host.faults.slowDisk(storeId, 500))
  expect(await stepsOf(cluster)).toEqual(stepsOfPut)
})

/** Steps a write in the view inside a store. @returns the stops at a single stage, and the kinds of all others */
async function stopsInside(cluster: SteppedCluster, storeId: number | undefined) {
  const { traceId } = await cluster.run(cluster.stepping.run(ada, { step: 'each' }))
  const steps = await cluster.stepThrough(traceId, { storeId })
  return steps.map(({ isOneStage, stage, kind }) => (isOneStage ? stage.stage : kind)).join(' ')
}

it('stops in every layer of the shown store, and at the steps of Raft and of the other nodes', async () => {
  const cluster = await SteppedCluster.withRegion()
  expect(await stopsInside(cluster, cluster.leaderId)).toBe(
    'find-leader service.validate storage.kvPut engine.asyncWrite raftManager.route append-entry send-entry leader-saves ' +
      'follower-appends follower-confirms commit announce-commit stateMachine.onApply rawEngine.write closure.run ' +
      'storage.writeCallback service.respond answer others-finish learn-commit followers-apply learn-commit followers-apply',
  )
})

it('stops in the layers of all stores while the view follows the request', async () => {
  expect(await stopsInside(await SteppedCluster.withRegion(), undefined)).toMatch(
    /others-finish( learn-commit stateMachine.onApply rawEngine.write){2}$/,
  )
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
  const kinds = (await cluster.stepThrough(traceId)).map(({ kind }) => kind)
  expect(kinds).toEqual(expect.arrayContaining(['append-entry', 'send-entry', 'commit', 'answer']))
})
