import { beforeEach, describe, expect, it } from 'vitest'
import type { TableDescription } from '#database/model/rows/table-description'
import { nextStep } from '#database/tracing/common/request-steps'
import { tableJobOf } from '#database/tracing/common/table-job'
import { createReplicaSteps, dropReplicaSteps, tablePhasesOf } from '#database/tracing/common/table-steps'
import { stageId } from '#database/tracing/common/trace-order'
import { tableCalls, type TableCalls } from '#test/support/screen-calls'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'

const S1 = 20001
const S2 = 20002
const S3 = 20003

let cluster: SteppedCluster
let tables: TableCalls
let traceId: string
/** The region that the user follows. */
let followedRegionId: number | undefined

beforeEach(async () => {
  cluster = await SteppedCluster.start()
  const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
  tables = tableCalls(reader, cluster.stepping)
  followedRegionId = undefined
})

/** The job as Live has it. */
function look() {
  const { stages, replicas, summary } = cluster.controller.trace(traceId)
  const { pauses } = cluster.controller.state
  const next = nextStep(pauses, stages, { ...replicas, followedRegionId })
  const shown = stages.find((stage) => stageId(stage) === next?.paused[0]?.stageId)
  const pausedIds = pauses.map((pause) => pause.stageId)
  const job = tableJobOf(stages, pausedIds, shown, next?.step.storeIds)
  const region = job?.regions.find(({ regionId }) => regionId === followedRegionId) ?? job?.regions[0]
  const { kind, storeStep, nodeId = 0, storeIds = storeStep ? [nodeId] : [] } = next?.step ?? {}
  const name = storeIds.length === 0 ? kind : `${kind} on ${storeIds.map((id) => `S${id % 10}`).join(' ')}`
  return { name, job, region, stages, state: summary.state }
}
const replicaOn = (storeId: number) => look().region?.replicas.find((replica) => replica.storeId === storeId)
const progressOn = (storeId: number) => replicaOn(storeId)?.steps.map(({ progress }) => progress)
const on = (store: string, steps: readonly string[]) => steps.map((step) => `${step} on ${store}`)
const allDone = Array.from({ length: 7 }, () => 'done')

/** Takes steps until this one comes next, or to the end. @returns the steps that were taken */
async function stepTo(wanted?: string): Promise<string[]> {
  const taken: string[] = []
  for (;;) {
    await cluster.until(() => look().state !== 'running')
    const { name } = look()
    if (name === undefined || name === wanted) {
      expect(name).toBe(wanted)
      return taken
    }
    taken.push(name)
    await cluster.run(cluster.controller.advance(traceId, [], followedRegionId))
  }
}

async function create(table: Partial<TableDescription> = {}, step: 'each' | false = 'each'): Promise<void> {
  traceId = (await cluster.run(tables.create({ name: 'books', ...table }, step))).traceId ?? ''
}

async function drop(table: Partial<TableDescription> = {}): Promise<void> {
  const { tableId } = await cluster.run(cluster.client.tables.create({ name: 'books', ...table }))
  await cluster.run(cluster.env.clock.sleep(500))
  traceId = (await cluster.run(tables.drop(tableId, 'each'))).traceId ?? ''
}

const kill = (storeId: number) => cluster.run(cluster.host.killNode(storeId))
const start = (storeId: number) => cluster.run(cluster.host.startNode(storeId))

describe('creating a table step by step', () => {
  it('takes the seven steps on one store, and then on the others together (statement 14)', async () => {
    await create()
    expect(await stepTo()).toEqual([
      'ask-create',
      'check-new-table',
      'plan-regions',
      'save-plan',
      'send-create',
      ...on('S1', createReplicaSteps),
      'repeat-create on S2 S3',
      'learn-leader',
      'table-created',
    ])
    expect(look().job).toMatchObject({ table: 'books', client: 'answered' })
    expect([S1, S2, S3]).toContain(look().region?.leaderStoreId)
  })

  it('shows the two states and the record epoch around each step (statements 13 and 21)', async () => {
    await create()
    await stepTo('plan-regions')
    expect(look().region).toMatchObject({ state: { before: undefined, after: undefined }, keys: { from: '', to: '' } })
    await stepTo('save-plan')
    expect(look().region?.state).toEqual({ before: undefined, after: 'REGION_NEW' })
    await stepTo('save-record on S1')
    expect(replicaOn(S1)).toMatchObject({ isSaved: false, state: { after: 'NEW' }, recordEpoch: { after: 0 } })
    expect(replicaOn(S1)?.checks.map(({ progress }) => progress)).toEqual(['done', 'done', 'done'])
    await stepTo('set-normal on S1')
    expect(replicaOn(S1)).toMatchObject({ isSaved: true, recordEpoch: { before: 0, after: 1 } })
    expect(progressOn(S1)).toEqual(['done', 'done', 'done', 'done', 'done', 'now', 'ahead'])
    await stepTo('repeat-create on S2 S3')
    expect(replicaOn(S1)).toMatchObject({ state: { before: 'NORMAL' }, recordEpoch: { before: 1, after: 1 } })
    expect([S2, S3].map((storeId) => progressOn(storeId)?.[0])).toEqual(['now', 'now'])
    await stepTo('learn-leader')
    expect(look().region?.state).toEqual({ before: 'REGION_NEW', after: 'REGION_NORMAL' })
  })

  it('follows the region that the user chooses, and takes the others along', async () => {
    await create({ partitions: 3 })
    await stepTo('send-create')
    followedRegionId = look().job?.regions[2]?.regionId
    const steps = await stepTo()
    expect(steps.filter((name) => name.endsWith('S1'))).toEqual(on('S1', createReplicaSteps))
    expect(steps.filter((name) => name === 'learn-leader')).toHaveLength(1)
    expect(look().job?.regions.map(({ isDone }) => isDone)).toEqual([true, true, true])
  })

  it.each(['rocks', 'memory'] as const)('has no steps of Raft and no election with the engine %s', async (engine) => {
    await create({ engine })
    await stepTo('ask-create')
    expect(tablePhasesOf(look().stages)).not.toContain('elect')
    const steps = (await stepTo()).map((name) => name.replace(/ on .*/, ''))
    expect(steps.slice(5)).toEqual([
      'check-create',
      'save-record',
      'set-normal',
      'report-ready',
      'learn-ready',
      'table-created',
    ])
  })

  it('shows no election when another client drops the table before it has a leader', async () => {
    await kill(S2)
    await kill(S3)
    await create({}, false)
    await cluster.until(() => replicaOn(S1)?.state.before === 'NORMAL')
    await cluster.run(cluster.client.tables.drop('books'))
    await cluster.until(() => look().state === 'failed')
    await cluster.run(cluster.env.clock.sleep(2_000))
    expect(look().stages.map(({ stage }) => stage)).not.toContain('coordinator.applyReport')
  })

  it('ends without a store that is killed, whose steps are recorded without a pause when it returns', async () => {
    await create()
    await stepTo('send-create')
    await kill(S3)
    expect((await stepTo()).filter((name) => name.startsWith('send') || name.endsWith('S3'))).toEqual(['send-create'])
    expect(look().state).toBe('done')
    await start(S3)
    await cluster.until(() => look().name !== undefined || progressOn(S3)?.at(-1) === 'done')
    expect(progressOn(S3)).toEqual(allDone)
    expect(cluster.controller.state.isFrozen).toBe(false)
  })

  it('shows how a store continues by itself after it was killed between saving and starting', async () => {
    await create()
    await stepTo('create-peer on S1')
    await kill(S1)
    expect(progressOn(S1)).toEqual(['done', 'done', 'ahead', 'ahead', 'ahead', 'ahead', 'ahead'])
    expect(replicaOn(S1)?.state.after).toBe('NEW')
    await start(S1)
    await cluster.until(() => progressOn(S1)?.at(-1) === 'done')
    expect(progressOn(S1)).toEqual(allDone)
    expect(replicaOn(S1)?.state.after).toBe('NORMAL')
    expect((await stepTo()).at(-1)).toBe('table-created')
  })

  it('ends when the coordinator is killed before it has saved the plan', async () => {
    await create()
    await stepTo('save-plan')
    await kill(look().job?.coordinatorId ?? 0)
    expect(look().region?.state.after).toBeUndefined()
    await start(look().job?.coordinatorId ?? 0)
    expect((await stepTo()).at(-1)).toBe('table-created')
  })

  it('records a job that runs at full speed, so that it can be opened later', async () => {
    await create({}, false)
    await cluster.traceWith(traceId, 'region.reportLeader', 3)
    await cluster.isOver(traceId)
    expect(tables.jobs()).toMatchObject([{ traceId, state: 'done' }])
    expect([S1, S2, S3].map(progressOn)).toEqual([allDone, allDone, allDone])
  })
})

describe('deleting a table step by step', () => {
  it('shows the seven steps once, and answers at the second of three stores (statements 16 and 17)', async () => {
    await drop()
    expect(await stepTo('set-deleted on S1')).toEqual([
      'ask-drop',
      'find-table',
      'save-drop',
      'send-drop',
      ...on('S1', dropReplicaSteps.slice(0, 5)),
    ])
    expect(replicaOn(S1)).toMatchObject({ state: { before: 'DELETING', after: 'DELETED' }, recordEpoch: { after: 3 } })
    expect(await stepTo('repeat-drop on S3')).toEqual([
      ...on('S1', dropReplicaSteps.slice(5)),
      'count-deletion',
      'repeat-drop on S2',
      'count-majority',
      'table-deleted',
    ])
    expect(look().job?.client).toBe('answered')
    expect(replicaOn(S3)?.state.before).toBe('NORMAL')
    expect(await stepTo()).toEqual(['repeat-drop on S3', 'count-late'])
    expect(progressOn(S3)).toEqual(allDone)
  })

  it('answers a composed DropTable before the last store, too', async () => {
    await cluster.run(cluster.client.tables.create({ name: 'other' }))
    const request = { operation: 'DropTable', json: '{"name":"other"}' } as const
    traceId = (await cluster.run(cluster.stepping.run(request, { step: 'each' }))).traceId
    await cluster.nextPause(traceId)
    expect((await stepTo()).slice(-3)).toEqual(['table-deleted', 'repeat-drop on S3', 'count-late'])
  })

  it('shows the seven steps on the next store if the first one is killed', async () => {
    await drop()
    await stepTo('prepare-drop on S1')
    await kill(S1)
    expect(await stepTo('table-deleted')).toEqual([
      ...on('S2', dropReplicaSteps),
      'count-deletion',
      'repeat-drop on S3',
      'count-majority',
    ])
  })

  it('waits with two stores down, ends with one, and shows the last one when it returns (statement 17)', async () => {
    await drop()
    await stepTo('send-drop')
    await kill(S2)
    await kill(S3)
    await stepTo('count-deletion')
    await cluster.run(cluster.controller.continueAll())
    await cluster.run(cluster.env.clock.sleep(20_000))
    expect(look()).toMatchObject({ state: 'running', region: { deletedOn: [S1], neededReports: 2, isDone: false } })
    await start(S2)
    await cluster.isOver(traceId)
    expect(look()).toMatchObject({ state: 'done', region: { isDone: true } })
    expect(progressOn(S3)).not.toContain('done')
    await start(S3)
    await cluster.until(() => look().region?.deletedOn.length === 3 && progressOn(S3)?.at(-1) === 'done')
    expect(progressOn(S3)).toEqual(allDone)
  })

  it('counts the reports of the followed region of several', async () => {
    await drop({ partitions: 3 })
    const steps = await stepTo()
    expect(steps.filter((name) => name.startsWith('count'))).toEqual(['count-deletion', 'count-majority', 'count-late'])
    expect(steps.slice(-3)).toEqual(['table-deleted', 'repeat-drop on S3', 'count-late'])
  })
})
