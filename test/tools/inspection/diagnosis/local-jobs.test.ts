import { expect, it } from 'vitest'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { OverviewReader } from '#tools/inspection/overview/overview-reader'

it('reports a job that keeps failing in the overview of a local cluster, too', async () => {
  const { clock, client, begin } = await troubledCluster('split-failing')
  await begin()
  const { conditions } = await clock.finish(
    new OverviewReader(new ClusterReader({ kind: 'local', client }, clock)).read(),
  )
  expect(conditions).toMatchObject([{ kind: 'job-stuck', jobId: 1_098 }])
})

it('says that the state of a local cluster is unknown while its jobs cannot be read', async () => {
  const { clock, client, cluster } = await troubledCluster('split-failing')
  const overviews = new OverviewReader(new ClusterReader({ kind: 'local', client }, clock))
  expect((await clock.finish(overviews.read())).coverage.jobs).toBe('complete')
  for (const { answers } of cluster.coordinators) answers['GetJobList'] = () => new Promise(() => undefined)
  expect((await clock.finish(overviews.read())).coverage.jobs).toMatchObject({ id: 'overview.checks.failed' })
})
