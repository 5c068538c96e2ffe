import { afterEach, beforeEach, expect, it } from 'vitest'
import { createApi, type Api } from '#app/api/api'
import { transformer } from '#app/api/common/transformer'
import { storeIdsOf } from '#database/model/region'
import { openCluster, sessionShowing } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { openTestSandbox } from '#test/support/test-sandbox'
import type { RegionJob } from '#tools/inspection/changes/region-change'
import { ClusterReader } from '#tools/inspection/cluster-reader'

let cluster: TestCluster
let api: Api
let regionId: number

beforeEach(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 4 })
  const { client, env } = cluster
  const { sandbox } = await openTestSandbox()
  const session = sessionShowing(openCluster(new ClusterReader({ kind: 'local', client }, env.clock)))
  const assets = () => Promise.resolve(undefined)
  api = createApi({ sandbox: { ...sandbox, session }, assets, report: () => undefined })
  const keys = client.tables.keys(await cluster.run(client.tables.create({ name: 'people' })))
  const [region] = await cluster.run(client.regions.list())
  regionId = region!.entry.id
  for (const name of ['ada', 'ben', 'cy', 'dan']) {
    await cluster.run(client.kv.put(keys.encode(new TextEncoder().encode(name)), new TextEncoder().encode(name)))
  }
})
afterEach(() => api.close())

async function call(procedure: string, input: unknown): Promise<RegionJob> {
  const request = new Request(`app://sandbox/api/regions.${procedure}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(transformer.serialize(input)),
  })
  const answer = (await (await cluster.run(api.handle(request))).json()) as {
    result?: { data: string }
    error?: string
  }
  if (answer.result !== undefined) return transformer.deserialize(answer.result.data) as RegionJob
  throw (transformer.deserialize(answer.error ?? '') as { data: { error: unknown } }).data.error
}

const end = (change: RegionJob): Promise<void> =>
  cluster.until(
    async () => (await cluster.client.inspection.jobs({ jobId: change.jobId }))[0]?.finishedAtMs !== undefined,
  )
const regions = async () => (await cluster.run(cluster.client.regions.list())).map(({ entry }) => entry.id)

it('splits a region at a key of its table, reports the steps, and merges both parts again', async () => {
  const begun = await call('split', { regionId, key: 'c' })
  expect(begun).toMatchObject({ regionId, steps: [{ kind: 'split' }] })
  await end(begun)
  expect(await call('change', { jobId: begun.jobId })).toMatchObject({
    isFinished: true,
    hasFailed: false,
    error: undefined,
    steps: [{ kind: 'split', state: 'done' }],
  })
  const [, newId = 0] = await regions()

  const merge = await call('merge', { regionId: newId, targetId: regionId })
  expect(merge.steps.map(({ kind }) => kind)).toEqual(['freeze', 'merge'])
  await end(merge)
  expect(await regions()).toEqual([regionId])
})

it('splits a region in the middle of its keys', async () => {
  await end(await call('split', { regionId }))
  const [region] = await cluster.run(cluster.client.regions.list())
  expect(Buffer.from(region?.entry.range.start ?? []).toString()).toMatch(/cy$/)
})

it('lets the leader find the middle of a region', async () => {
  const { regions } = cluster.client
  const { entry } = await cluster.run(regions.get(regionId))
  const key = await cluster.run(regions.estimateMiddle(entry))
  expect(Buffer.from(key ?? []).toString()).toMatch(/(cy|dan)$/)
})

it('refuses to split a region at a key of another one', async () => {
  await end(await call('split', { regionId, key: 'c' }))
  await expect(call('split', { regionId, key: 'a' })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

it('moves a replica to another store', async () => {
  const { entry } = await cluster.run(cluster.client.regions.get(regionId))
  const present = storeIdsOf(entry)
  const free = [20_001, 20_002, 20_003, 20_004].filter((storeId) => !present.includes(storeId))
  const move = await call('move', { regionId, from: present[0], to: free[0] })
  expect(move.steps.map(({ kind, storeIds }) => [kind, storeIds])).toEqual([
    ['create', free],
    ['members', [...present.slice(1), ...free]],
    ['delete', present.slice(0, 1)],
  ])
  await end(move)
})
