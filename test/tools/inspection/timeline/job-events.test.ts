import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { eventsOfJobs } from '#tools/inspection/timeline/job-events'

it('dates the deletion on a store that was down after its return', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 })
  const { client, host, env } = cluster
  const regionId = await cluster.createRegion()
  await cluster.run(host.killNode(20_003))
  await cluster.run(client.regions.drop(regionId))
  // Whole seconds would put the deletion before a start in the same second.
  await cluster.run(env.clock.sleep(5_050 - (env.clock.wallTimeMs() % 1000)))
  const returnedAtMs = env.clock.wallTimeMs()
  await cluster.run(host.startNode(20_003))
  await cluster.run(env.clock.sleep(20_000))

  const changes = eventsOfJobs(await cluster.run(client.inspection.jobs({ finished: true })))
  const later = changes.filter(({ atMs }) => atMs >= returnedAtMs)
  expect(later).toMatchObject([{ kind: 'region-deleted', nodeIds: [20_003], job: { state: 'done' } }])
})
