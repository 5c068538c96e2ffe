import { describe, expect, it } from 'vitest'
import { regionChangeOf } from '#tools/inspection/changes/region-change'
import { jobDetail } from '#tools/inspection/regions/region-jobs'
import { jobsOfRegion } from '#tools/inspection/timeline/filter-events'
import { eventsOfJobs } from '#tools/inspection/timeline/job-events'
import { RecordedCluster } from './recorded-cluster'

describe('changes of regions in a real DingoDB', () => {
  it('are followed to their end, although finished jobs are only in the archive', async () => {
    const cluster = new RecordedCluster('leader-transfer', '', 50)
    const client = cluster.client({ readOnly: false })
    await cluster.clock.finish(client.regions.planTransfer(80_001, 20_003, { wait: true }))
    expect(cluster.clock.monotonicMs()).toBeLessThan(5_000)
  })

  it('name the stores of each step', async () => {
    const cluster = new RecordedCluster('split', 'a region', 500)
    const [job] = await cluster.clock.finish(cluster.client().inspection.jobs())
    if (job === undefined) throw new Error('The split has no job.')
    expect(jobDetail(job)).toMatchObject({ status: 'RUNNING' })
    expect(regionChangeOf(job).steps[0]).toMatchObject({
      kind: 'create',
      regionId: 80_008,
      storeIds: [20_003, 20_001, 20_002],
    })
  })

  it('merge in one step, without freezing the source first', async () => {
    const cluster = new RecordedCluster('merge', 'the merge', 60_000)
    const jobs = await cluster.clock.finish(cluster.client().inspection.jobs({ finished: true }))
    const kinds = jobs.flatMap((job) => regionChangeOf(job).steps).map(({ kind }) => kind)
    expect(kinds).toContain('merge')
    expect(kinds).not.toContain('freeze')
  })

  it.each([
    ['split', 'the split', 80_008, ['split', 'done']],
    ['merge', 'the merge', 80_002, ['merged', 'done']],
    ['leader-transfer', '', 80_001, ['led', 'done']],
  ] as const)('are in the history of the region (%s) with their outcome', async (file, state, regionId, newest) => {
    const cluster = new RecordedCluster(file, state, 60_000)
    const jobs = await cluster.clock.finish(cluster.client().inspection.jobs({ finished: true }))
    const event = jobsOfRegion(eventsOfJobs(jobs), regionId).at(-1)
    expect([event?.kind, event?.job.state]).toEqual(newest)
  })
})
