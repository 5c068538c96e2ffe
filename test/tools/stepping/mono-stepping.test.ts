import { beforeEach, describe, expect, it } from 'vitest'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { partStages } from '#database/tracing/common/trace-order'
import { expectKnownStages } from '#test/database/tracing/known-stages'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { getJson, keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'

const isPart = (stage: string) => partStages.some((part) => part === stage)

let cluster: SteppedCluster
let regionId: number

beforeEach(async () => {
  cluster = await SteppedCluster.start()
  regionId = await cluster.createRegion('rocks')
})

const traceOf = (traceId: string) => cluster.controller.trace(traceId)
/** Resolves when the client has its answer and the stages are reported. */
async function isOver(traceId: string): Promise<void> {
  await cluster.isOver(traceId)
  await cluster.traceWith(traceId, 'service.respond', 1)
}
const wayOf = (traceId: string) =>
  traceOf(traceId)
    .stages.map(({ stage }) => stage)
    .filter((stage) => !isPart(stage))

const WAY_OF_A_PUT = [
  'client.kvPut',
  'service.validate',
  'storage.kvPut',
  'engine.asyncWrite',
  'rawEngine.write',
  'closure.run',
  'storage.writeCallback',
  'service.respond',
  'client.result',
]

describe('tracing a region with a single replica', () => {
  it('traces a put on an unreplicated region, without Raft stages', async () => {
    const traceId = await cluster.tracePut('key', 'value')
    await isOver(traceId)
    const { summary, stages } = traceOf(traceId)
    expect(summary).toMatchObject({ state: 'done', regionId, key: 'r-test--key' })
    expect(wayOf(traceId)).toEqual(WAY_OF_A_PUT)
    expect(stages.every(({ endedAtMs }) => endedAtMs > 0)).toBe(true)
    const families = stages.filter(({ stage }) => stage === 'rawEngine.columnFamily')
    expect(families.map(({ cause }) => cause.parameters['family'])).toEqual(['default', 'meta'])
    expect(stages.find(({ stage }) => stage === 'rawEngine.write')?.cause.id).toBe('causes.engine.rawWriteAlone')
    expectKnownStages(stages)
  })

  it('traces a get on an unreplicated region, which needs no read index', async () => {
    await cluster.put('key', 'value')
    const { traceId } = await cluster.stepping.run({ operation: 'KvGet', json: getJson('key') }, { step: false })
    await isOver(traceId)
    expect(traceOf(traceId).summary).toMatchObject({ state: 'done', regionId })
    expect(wayOf(traceId)).toEqual([
      'client.kvGet',
      'service.validate',
      'storage.kvGet',
      'engine.newReader',
      'rawEngine.get',
      'service.respond',
      'client.result',
    ])
    const reader = traceOf(traceId).stages.find(({ stage }) => stage === 'engine.newReader')
    expect(reader?.cause.id).toBe('causes.engine.newReader.only-replica')
  })

  it('steps through an unreplicated put', async () => {
    const traceId = await cluster.tracePut('walk', 'value', true)
    const walked: string[] = []
    for (let pause; (pause = await cluster.nextStage(traceId)) !== undefined; await cluster.step(pause, 'over')) {
      walked.push(pause.stage)
    }
    expect(walked).toEqual(WAY_OF_A_PUT)
    expect(cluster.controller.state.isFrozen).toBe(false)
  })

  it.each(['to-commit', 'to-apply'] as const)('steps %s as far as the write of an unreplicated put', async (kind) => {
    const traceId = await cluster.tracePut('far', 'value', true)
    await cluster.step(await cluster.nextPause(traceId), kind)
    expect((await cluster.nextPause(traceId)).stage).toBe('rawEngine.write')
    await cluster.controller.continueAll()
    await isOver(traceId)
  })

  it.each(['rocks', 'mono'])('creates and drops a table of the engine %s without Raft stages', async (engine) => {
    const json = JSON.stringify({ name: 'alone', engine })
    const created = await cluster.stepping.run({ operation: 'CreateTable', json }, { step: false })
    await cluster.until(() => traceOf(created.traceId).summary.state === 'done')
    await cluster.traceWith(created.traceId, 'region.reportLeader', 1)
    const dropped = await cluster.stepping.run({ operation: 'DropTable', json: '{"name":"alone"}' }, { step: false })
    await cluster.traceWith(dropped.traceId, 'region.reportDeleted', 1)
    await cluster.isOver(dropped.traceId)
    expect(traceOf(dropped.traceId).summary.state).toBe('done')
    const atStores = ({ traceId }: { readonly traceId: string }) =>
      traceOf(traceId).stages.flatMap(({ stage, operation }) => (operation?.endsWith('Region') ? [stage] : []))
    expect(atStores(created)).toEqual([
      'region.validateCreate',
      'region.saveMeta',
      'region.updateState',
      'region.reportLeader',
    ])
    expect(atStores(dropped)).toEqual([
      'region.validateDestroy',
      'region.updateMeta',
      'region.prepareDestroy',
      'region.updateMeta',
      'region.reportDeleted',
    ])
  })

  it('deletes an unreplicated region although requests to it are paused', async () => {
    await cluster.controller.setMode('non-stop')
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'rawEngine.write', regionId }))
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'rawEngine.columnFamily', regionId }))
    const putting = cluster.client.kv
      .put(keyOf('held'), new Uint8Array([1]), { timeoutMs: 5_000 })
      .catch((error: unknown) => error)
    await cluster.nextPause()
    await cluster.run(cluster.client.regions.drop(regionId))
    await cluster.until(async () => (await cluster.client.regions.list()).length === 0)
    // The put succeeded before its region was deleted, or the client has found no region any more.
    const answer = await cluster.run(putting)
    expect([undefined, 'CLIENT_NO_REGION', 'CLIENT_OUTCOME_UNKNOWN', 'CLIENT_TIMED_OUT']).toContain(
      (answer as { code?: string } | undefined)?.code,
    )
    expect(errnoOf(answer)).toBeUndefined()
    expect(cluster.controller.state.pauses).toEqual([])
  })
})
