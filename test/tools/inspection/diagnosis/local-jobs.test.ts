import { expect, it } from 'vitest'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'

it('reports a job that keeps failing in the overview of a local cluster, too', async () => {
  const { clock, client, begin } = await troubledCluster('split-failing')
  await begin()
  const { verdict } = await clock.finish(new QuickOverviews(new ClusterReader({ kind: 'local', client }, clock)).read())
  expect(verdict.problems).toMatchObject([{ kind: 'job-stuck', link: { jobId: 1_098 } }])
})

it('says that the state of a local cluster is unknown while its jobs cannot be read', async () => {
  const { clock, client, cluster } = await troubledCluster('split-failing')
  const overviews = new QuickOverviews(new ClusterReader({ kind: 'local', client }, clock))
  const jobsCheck = async () =>
    (await clock.finish(overviews.read())).verdict.checks.find(({ name }) => name === 'jobs')
  expect(await jobsCheck()).toMatchObject({ result: 'clean' })
  for (const { answers } of cluster.coordinators) answers['GetJobList'] = () => new Promise(() => undefined)
  expect(await jobsCheck()).toMatchObject({ result: 'not-checked', reason: { id: 'overview.checks.failed' } })
})
