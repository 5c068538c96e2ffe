import { expect, it } from 'vitest'
import { putJson } from '../../support/raft-region'
import { SteppedCluster } from '../../support/stepped-cluster'
import { newBreakpoint } from './tracing-harness'

const areResting = async (cluster: SteppedCluster) => (await cluster.run(cluster.client.scheduling.read())).isResting

/** Resumes each paused stage, until the request has its answer and all replicas have applied it. */
async function stepToTheEnd(cluster: SteppedCluster, traceId: string, resume: () => Promise<unknown>): Promise<void> {
  while ((await cluster.nextStage(traceId)) !== undefined) await resume()
  await cluster.settle()
}

it('the schedulers work again after the last step of a request on Live', async () => {
  const cluster = await SteppedCluster.withRegion()
  const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
  await stepToTheEnd(cluster, traceId, () => cluster.run(cluster.controller.advance(traceId, [])))
  expect(await areResting(cluster)).toBe(false)
})

it('the schedulers pause between two steps, and work again after the last stage', async () => {
  const cluster = await SteppedCluster.withRegion()
  await cluster.run(cluster.controller.setMode('non-stop'))
  const traceId = await cluster.tracePut('ada', '1815', true)
  await cluster.nextPause(traceId)
  expect(await areResting(cluster)).toBe(true)
  await stepToTheEnd(cluster, traceId, async () => cluster.step(await cluster.nextPause(traceId), 'over'))
  expect(await areResting(cluster)).toBe(false)
})

it("the schedulers work again after the last step of another client's request", async () => {
  const cluster = await SteppedCluster.withRegion()
  const { controller } = cluster
  const { breakpointId } = await cluster.run(controller.addBreakpoint(newBreakpoint({ stage: 'service.validate' })))
  const traceId = cluster.newTraceId()
  const answer = cluster.putAtLeader(traceId, 'ada')
  await cluster.nextPause(traceId)
  await cluster.run(controller.advance(traceId, []))
  await cluster.run(controller.removeBreakpoint(breakpointId))
  await stepToTheEnd(cluster, traceId, () => cluster.run(controller.advance(traceId, [])))
  await cluster.run(answer)
  expect(await areResting(cluster)).toBe(false)
})
