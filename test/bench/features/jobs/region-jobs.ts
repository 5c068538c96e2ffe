// Changing regions, and losing a leader. The schedulers are off, because they would undo the changes.
import type { Api } from '#test/window/support/api-of-page'
import { check, poll, timed, type Attempt, type Job, type Sample } from '../job'
import { jsonOf, type Person } from '../rows'
import type { Site, SiteTable } from '../site'
import { changing, putThroughApi } from './row-jobs'

/** The first region of the raw table. */
interface Subject extends SiteTable {
  readonly site: Site
  readonly regionId: number
  /** The name of a store that does not lead the region. */
  readonly follower: string
}

type Change = (subject: Subject) => Promise<Sample>

/** A key in the first region. */
const SPLIT_ID = 500

/** Returns the id of a store with a name such as S1. */
const storeIdOf = (name: string) => 20_000 + Number(name.slice(1))

async function subjectOf(site: Site): Promise<Subject> {
  const table = await site.table()
  await site.setSchedulers('off')
  const { id, stores, leader } = await poll('the region has a leader', async () => {
    const [first] = await table.table.regions()
    return first?.leader !== undefined && first
  })
  const follower = stores.find((store) => store !== leader) ?? ''
  return { ...table, site, regionId: id, follower }
}

async function finishChange(api: Api, starting: Promise<{ readonly jobId: number }>): Promise<void> {
  const { jobId } = await starting
  const { hasFailed } = await poll('the change has ended', async () => {
    const job = await api.regions.change.query({ jobId })
    return job.isFinished && job
  })
  check(hasFailed, false)
}

const split = {
  command: ({ site, name }) => site.command(['region', 'split', String(SPLIT_ID), '--table', name]),
  library: ({ table }) => timed(() => table.split(SPLIT_ID)),
  API: ({ api, regionId }) =>
    timed(() => finishChange(api, api.regions.split.mutate({ regionId, key: String(SPLIT_ID) }))),
} satisfies Record<string, Change>

const merge = {
  command: ({ site, regionId }) => site.command(['region', 'merge', String(regionId)]),
  async API({ api, table, regionId }) {
    const targetId = (await table.regions())[1]?.id ?? NaN
    return timed(() => finishChange(api, api.regions.merge.mutate({ regionId, targetId })))
  },
} satisfies Record<string, Change>

/** Splits the first region, merges it again, and returns the time of one of the two. */
const splitAndMerge =
  (reported: 'split' | 'merge', splitRegion: Change, mergeRegion: Change): Attempt =>
  async (site) => {
    const subject = await subjectOf(site)
    const countRegions = async () => (await subject.table.regions()).length
    const before = await countRegions()
    const splitSample = await splitRegion(subject)
    check(await countRegions(), before + 1)
    const mergeSample = await mergeRegion(await subjectOf(site))
    check(await countRegions(), before)
    return reported === 'split' ? splitSample : mergeSample
  }

/** Removes a follower's replica, and times its return. */
const addingReplica =
  (add: Change): Attempt =>
  async (site) => {
    const subject = await subjectOf(site)
    const { table, regionId, follower } = subject
    await table.move(regionId, { from: follower })
    const sample = await add(subject)
    check((await table.regions())[0]?.stores.length, 3)
    return sample
  }

const transferring =
  (transfer: Change): Attempt =>
  async (site) => {
    const subject = await subjectOf(site)
    const sample = await transfer(subject)
    check(await subject.table.leaderOf(1), subject.follower)
    return sample
  }

/** Kills the store that leads the row's region, and times a put of the row from then on. */
const afterKill = (put: (site: Site, table: SiteTable, changed: Person) => Promise<Sample>): Attempt =>
  changing('raw', async (site, table, changed) => {
    const { api } = await subjectOf(site)
    await api.nodes.kill.mutate({ nodeId: storeIdOf(await table.table.leaderOf(changed.id)) })
    try {
      return await put(site, table, changed)
    } finally {
      await api.nodes.repairAll.mutate()
      await site.settle()
    }
  })

export const regionJobs: readonly Job[] = [
  {
    name: 'split a region',
    command: splitAndMerge('split', split.command, merge.API),
    library: splitAndMerge('split', split.library, merge.API),
    API: splitAndMerge('split', split.API, merge.API),
  },
  {
    name: 'merge two regions',
    command: splitAndMerge('merge', split.library, merge.command),
    API: splitAndMerge('merge', split.library, merge.API),
  },
  {
    name: 'add a replica',
    command: addingReplica(({ site, regionId, follower }) =>
      site.command(['region', 'move', String(regionId), '--to', follower]),
    ),
    library: addingReplica(({ table, regionId, follower }) => timed(() => table.move(regionId, { to: follower }))),
    API: addingReplica(({ api, regionId, follower }) =>
      timed(() => finishChange(api, api.regions.move.mutate({ regionId, to: storeIdOf(follower) }))),
    ),
  },
  {
    name: 'transfer a leader',
    command: transferring(({ site, regionId, follower }) =>
      site.command(['region', 'transfer', String(regionId), follower]),
    ),
    API: transferring(({ api, regionId, follower }) =>
      timed(() => api.regions.transfer.mutate({ regionId, storeId: storeIdOf(follower) })),
    ),
  },
  {
    name: 'failover: a put after a kill',
    rounds: 3,
    command: afterKill((site, { name }, row) => site.command(['put', jsonOf(row), '--table', name])),
    library: afterKill((_site, { table }, row) => timed(() => table.putRow(row))),
    API: afterKill((_site, table, row) => timed(() => putThroughApi(table, row))),
  },
]
