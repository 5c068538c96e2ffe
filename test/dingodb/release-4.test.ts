import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { create, fromJson, type DescMessage, type JsonValue } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { jobOf } from '#database/rpc/messages/job'
import { RegionMetricsSchema, StoreRegionState, StoreState, type RegionMetrics } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { jobDetail } from '#tools/inspection/regions/region-jobs'
import { CommandLine } from '../app/cli/support'
import { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'

const recorded = JSON.parse(
  gunzipSync(readFileSync(join(import.meta.dirname, 'recorded', '4.0.0.json.gz'))).toString(),
) as Record<string, JsonValue>

const read = <Schema extends DescMessage>({ output }: { readonly output: Schema }, name: string) =>
  fromJson(output, recorded[name] ?? null, { ignoreUnknownFields: true })

interface OtherAnswers {
  readonly hello?: string
  readonly safePoint?: string
}

/** A fake cluster that gives the recorded answers. It supplies those that were not recorded, without any table. */
async function replay(state: string, { hello = 'Hello-normal', safePoint = `${state}/GetGCSafePoint` }: OtherAnswers) {
  const { method } = CoordinatorService
  const storeMap = read(method.getStoreMap, `${state}/GetStoreMap`)
  const regionMap = read(method.getRegionMap, `${state}/GetRegionMap`)
  const { storeMetrics } = read(method.getStoreMetrics, `${state}/GetStoreMetrics`)
  const { jobList } = read(method.getJobList, `${state}/GetJobList`)
  const { stores = [] } = storeMap.storemap ?? {}
  const { regions = [] } = regionMap.regionmap ?? {}
  const clock = new SimulatedClock({ epochMs: Math.max(...stores.map((store) => Number(store.lastSeenTimestamp))) })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end' })
  onTestFinished(() => cluster.close())
  cluster.regions.clear()
  cluster.jobs.push(...jobList)
  Object.assign(cluster.leaderOf('meta')?.answers ?? {}, {
    Hello: () => read(method.hello, hello),
    GetGCSafePoint: () => read(method.getGCSafePoint, safePoint),
    GetStoreMap: () => read(method.getStoreMap, `${state}/GetStoreMap`),
    GetRegionMap: () => regionMap,
    GetRegionCount: () => ({ regionCount: BigInt(regions.length) }),
    QueryRegion: ({ regionId }: { regionId: bigint }) => ({ region: regions.find(({ id }) => id === regionId) }),
    GetStoreMetrics: ({ storeId }: { storeId: bigint }) => ({
      storeMetrics: storeMetrics.filter(({ id }) => storeId === 0n || id === storeId),
    }),
  })
  const changing = jobList
    .filter(({ finishTime }) => finishTime === '')
    .flatMap((job) => jobDetail(jobOf(job)).regionIds)
  /** Stores answer with their present state, which is newer than their last report while a job changes a region. */
  const present = (report: RegionMetrics): RegionMetrics => {
    const region = regions.find(({ id }) => id === report.id && changing.includes(Number(id)))
    if (region?.definition === undefined) return report
    const { definition: regionDefinition, leaderStoreId } = region
    return create(RegionMetricsSchema, {
      id: report.id,
      regionDefinition,
      leaderStoreId,
      storeRegionState: StoreRegionState.NORMAL,
    })
  }
  for (const { id, serverLocation, state: storeState } of stores) {
    const store = cluster.store(Number(id))
    const replicas = Object.values(storeMetrics.find((each) => each.id === id)?.regionMetricsMap ?? {}).map(present)
    const asked = ({ regionIds }: { regionIds: bigint[] }) => replicas.filter((each) => regionIds.includes(each.id))
    Object.assign(store.answers, {
      Debug: () => ({
        regionMetaStat: {
          leaderRegoinIds: replicas.filter((each) => each.leaderStoreId === id).map((each) => each.id),
          followerRegoinIds: replicas.filter((each) => each.leaderStoreId !== id).map((each) => each.id),
        },
      }),
      GetRegionInfo: (request: { regionIds: bigint[] }) => ({
        regions: asked(request).map((each) => ({
          id: each.id,
          definition: each.regionDefinition,
          state: each.storeRegionState,
          leaderId: each.leaderStoreId,
        })),
      }),
      GetRaftStatus: (request: { regionIds: bigint[] }) => ({
        // A real store returns a status even for the regions whose report has none.
        entries: asked(request).map((each) => ({ regionId: each.id, raftStatus: each.braftStatus ?? {} })),
      }),
    })
    await cluster.stop(store)
    Object.assign(store, { host: serverLocation?.host, port: serverLocation?.port })
    if (storeState === StoreState.STORE_NORMAL) await cluster.start(store)
  }
  return { clock, cluster }
}

const readOnly = 'The whole cluster refuses writes, because'

/** The problems, and what `doctor` says first. */
const states: ReadonlyArray<readonly [string, OtherAnswers, readonly string[], RegExp]> = [
  ['healthy', {}, [], /^$/],
  ['healthy', { hello: 'Hello-disk-low' }, ['read-only'], new RegExp(`^${readOnly} store 20002 is short of disk`)],
  [
    'cluster-read-only',
    { hello: 'Hello-disk-low' },
    ['read-only'],
    /^The whole cluster .* store 20003 is short of disk.*store_id: 20002/,
  ],
  ['healthy', { hello: 'Hello-forced-read-only' }, ['forced-read-only'], /an operator .*maintenance/],
  ['healthy', { safePoint: 'GetGCSafePoint-stopped' }, ['gc-stopped'], /^Garbage collection is switched off/],
  ['store-killed', {}, ['store-offline', 'degraded'], /^Store 20002 does not answer/],
  ['split-cancelled', {}, ['orphan-region'], /^1 empty region is left over from a split/],
]

describe('the recorded answers of DingoDB 4.0.0', () => {
  it.each(states)('lead to the right conclusions in "%s" with %o', async (state, others, problems, first) => {
    const { clock, cluster } = await replay(state, others)
    const client = cluster.client({ readOnly: true })
    const reader = new ClusterReader({ kind: 'remote', client }, clock)
    const { verdict, concerns } = await clock.finish(new QuickOverviews(reader).read())
    expect(verdict.problems.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(problems.filter((kind) => /read-only|gc/.test(kind))),
    )
    expect(concerns).toMatchObject({ 'no-leader': 0, degraded: state === 'store-killed' ? 51 : 0 })

    const line = new CommandLine()
    line.connect = ({ coordinators: _, ...options }) => cluster.client(options)
    const { stdout } = await clock.finish(line.run('doctor', '--json'))
    const { findings } = JSON.parse(stdout) as { findings: ReadonlyArray<{ problem: string; message: string }> }
    expect(
      findings.map(({ problem }) => problem),
      stdout,
    ).toEqual(problems)
    expect(findings[0]?.message ?? '').toMatch(first)
  })

  it('show a cancelled job as cancelled, although the archive calls it a success', async () => {
    const { clock, cluster } = await replay('split-cancelled', {})
    const jobs = await clock.finish(cluster.client().inspection.jobs({ finished: true }))
    expect(jobs.filter(({ status }) => status === 'CANCELLED').map(({ id }) => id)).toEqual([1_101])
  })
})
