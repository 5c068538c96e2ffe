import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { InspectionClient } from '#database/client/inspection-client'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import type { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { beginFailingSplit, beginSplit, cancelJob, SPLIT } from '#test/support/fake-dingodb/fake-jobs'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { cancelJob as cancelAndDrop } from '#tools/operations/cancel-job'
import { CommandLine } from '../support'

const { newRegionId } = SPLIT

async function withSplit(begin: (cluster: FakeDingoDB) => void) {
  const { clock, cluster } = await troubledCluster('split-cancelled')
  begin(cluster)
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = async (command: string) => {
    const { stdout, stderr } = await clock.finish(line.run(...command.split(' ')))
    return stdout + stderr
  }
  return { clock, cluster, run }
}

const whileSplitWaits = () => withSplit(beginSplit)
const whileSplitFails = () => withSplit((cluster) => beginFailingSplit(cluster, 660))

describe('a split in DingoDB that keeps failing', () => {
  it('ends with the command that doctor advises, which leaves no problem', async () => {
    const { run } = await whileSplitFails()
    const [, advised = ''] = /"dingo-sandbox (.*?)"/.exec(await run('doctor')) ?? []
    expect(await run(advised)).toBe('Cancelled job 1098 (SplitRegion). Dropped region 80060.\n')
    expect(await run('doctor')).toMatch(/^No problems found/)
  })

  it('is counted if an older job is stuck, too', async () => {
    const { cluster, run } = await whileSplitFails()
    cluster.jobs.unshift({ ...cluster.jobs.at(-1)!, id: 1_099n })
    expect(await run('status')).toMatch(/Job 1098.*1\smore\sjob\sis\sstuck/s)
  })

  it('is not cleaned up if a later attempt may still split the region', async () => {
    const { cluster, run } = await whileSplitFails()
    const [command] = cluster.jobs.at(-1)!.tasks![1]!.storeOperations![0]!.regionCmds!
    command!.error = { errcode: Errno.ERAFT_NOTLEADER }
    expect(await run('jobs cancel 1098 --clean-up')).toContain('Job 1098 was not cancelled')
    expect(cluster.regions.has(newRegionId)).toBe(true)
  })

  it('waits for the leader, although its step also has a check', async () => {
    const { cluster, run } = await whileSplitFails()
    expect(await run('jobs')).toMatch(new RegExp(`1055 80060 +${cluster.region(SPLIT.regionId).leaderStoreId} `))
  })

  it('keeps the new region unless all stores confirm that it has no keys', async () => {
    const { cluster, run } = await whileSplitFails()
    await cluster.stop(cluster.store(20_001))
    expect(await run('jobs cancel 1098 --clean-up')).toContain('too few of its stores')
    expect(cluster.regions.has(newRegionId)).toBe(true)
  })

  it.each(['region move 1055 --from 20002', 'region merge 1055 1056'])(
    'is named when it blocks "%s"',
    async (command) => {
      const { run } = await whileSplitFails()
      expect(await run(command)).toMatch(/job 1098 \(SplitRegion\).*no vector id.*jobs cancel 1098/)
    },
  )
})

describe('a split in DingoDB that waits for a store', () => {
  it('is no problem, and its new region cannot be dropped', async () => {
    const { run } = await whileSplitWaits()
    expect(await run('doctor')).toMatch(/^No problems found/)
    expect(await run('region show 80060')).toContain('job 1098 is still splitting')
    expect(await run('region drop 80060')).toContain('a split that is still running')
    expect(await run('region drop 80060 --force')).toContain('a split that is still running')
  })

  it('becomes a problem after ten minutes, in any time zone', async () => {
    const { clock, run } = await whileSplitWaits()
    await clock.advance(9 * 60_000)
    expect(await run('status')).not.toContain('Job 1098')
    await clock.advance(90_000)
    expect(await run('status')).toContain(
      'Warning: Job 1098 (SplitRegion) of region 1055 has not ended after 10 minutes.',
    )
  })

  it('names the store at once, and calls it down before the coordinators do', async () => {
    const { clock, cluster, run } = await whileSplitWaits()
    await cluster.stop(cluster.store(20_002))
    expect(await run('jobs')).toMatch(/1055 80060 +20002\b/)
    await clock.advance(11_000)
    expect(await run('jobs')).toContain('Job 1098 waits until store 20002 can be reached.')
  })

  it('is cancelled only after the user knows what is left, and can be cleaned up with it', async () => {
    const { cluster, run } = await whileSplitWaits()
    await cluster.stop(cluster.store(20_002))
    expect(await run('jobs cancel 1098')).toMatch(/the new region 80060 stays behind.*--clean-up/s)
    expect(await run('jobs')).toContain('RUNNING')
    expect(await run('jobs cancel 1098 --clean-up')).toBe('Cancelled job 1098 (SplitRegion). Dropped region 80060.\n')
    expect(cluster.regions.has(newRegionId)).toBe(false)
    expect(await run('jobs --finished')).toMatch(/1098 +SplitRegion +CANCELLED/)
  })

  it('leaves a region that the commands recognise', async () => {
    const { run } = await whileSplitWaits()
    expect(await run('jobs cancel 1098 --force')).toContain('Region 80060 is left')
    expect(await run('doctor')).toContain('Drop the empty region: "dingo-sandbox region drop 80060".')
    expect(await run('region show 80060')).toContain('cancelled or failed has left this region behind')
    expect(await run('region drop 80060')).toMatch(
      /^Dropped region 80060\.\nDingoDB deletes the data later.*within about a minute.*jobs --finished/,
    )
    expect(await run('doctor')).toMatch(/^No problems found/)
  })

  it('keeps the new region if a store has given it keys, or too few stores answer', async () => {
    const { cluster, run } = await whileSplitWaits()
    cluster.store(20_001).differences.set(newRegionId, { range: cluster.region(SPLIT.regionId).range })
    expect(await run('jobs cancel 1098 --clean-up')).toMatch(/was cancelled, but .* Region 80060 has keys/s)
    // The others may not have applied the split yet.
    await cluster.stop(cluster.store(20_001))
    expect(await run('region drop 80060')).toContain('too few of its stores')
    expect(cluster.regions.has(newRegionId)).toBe(true)
    expect(await run('region drop 80060 --force')).toMatch(/^Dropped region 80060\.\nDingoDB deletes the data later/)
  })

  it('is not called left over when it has just succeeded, and the map is behind', async () => {
    const { cluster, run } = await whileSplitWaits()
    cancelJob(cluster, SPLIT.jobId)
    cluster.store(20_001).differences.set(newRegionId, { range: cluster.region(SPLIT.regionId).range })
    expect(await run('region show 80060')).toContain('has just given it keys')
  })

  it('keeps the new region if the stores got the split command just before the cancellation', async () => {
    const { clock, cluster } = await whileSplitWaits()
    const [job = {}] = cluster.jobs
    const cancelled = cancelAndDrop(cluster.client(), SPLIT.jobId, { cleanUp: true })
    await clock.advance(1_000)
    Object.assign(job, { nextStep: 1n })
    await expect(clock.finish(cancelled)).rejects.toThrow(/was not dropped.*may already be splitting/)
    expect(cluster.regions.has(newRegionId)).toBe(true)
  })

  it('is not cleaned up once the stores have got the split command', async () => {
    const { cluster, run } = await whileSplitWaits()
    Object.assign(cluster.jobs[0] ?? {}, { nextStep: 1n })
    expect(await run('jobs cancel 1098 --clean-up')).toMatch(/may already be splitting region 1055.*--force/s)
  })

  it('ends as cancelled in the window, with the region that was to be split', async () => {
    const { clock, cluster } = await whileSplitWaits()
    const client = cluster.client()
    const changes = new RegionChanges(new ClusterReader({ kind: 'local', client }, clock))
    const change = await clock.finish(changes.cancel(SPLIT.jobId, true))
    expect(change).toMatchObject({ regionId: SPLIT.regionId, isFinished: true, hasFailed: true })
    expect(cluster.regions.has(newRegionId)).toBe(false)
  })
})

it("fails a transfer whose target does not take over, although DingoDB's job succeeds", async () => {
  const { cluster, run } = await whileSplitWaits()
  Object.assign(cluster.region(1_056), { keepsLeader: true, leaderStoreId: 20_001 })
  expect(await run('region transfer 1056 20003')).toMatch(/20003 has not taken over the leadership of region 1056/)
  expect(await run('region transfer 1056 20001')).toBe('Store 20001 leads region 1056.\n')
})

it('explains why DingoDB refuses another leader for a region in use, and forces it on request', async () => {
  const { cluster, run } = await whileSplitWaits()
  const region = Object.assign(cluster.region(1_056), { isBusy: true, leaderStoreId: 20_001 })
  expect(await run('region transfer 1056 20003')).toMatch(/no request for 6 seconds.*add --force/s)
  expect(await run('region transfer 1056 20003 --force')).toBe('Store 20003 leads region 1056.\n')
  expect(region.leaderStoreId).toBe(20_003)
})

it('does not call a cluster healthy whose jobs cannot be read', async () => {
  const { run } = await withSplit(() => undefined)
  const jobs = vi.spyOn(InspectionClient.prototype, 'jobs').mockRejectedValue(dingoError(Errno.EINTERNAL, 'Busy.'))
  onTestFinished(() => jobs.mockRestore())
  expect(await run('doctor')).toContain('1 check is incomplete: jobs')
})
