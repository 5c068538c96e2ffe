import { describe, expect, it } from 'vitest'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CommandLine } from '../app/cli/support'
import { RecordedCluster, statesOf } from './recorded-cluster'

/** The message of each problem, with the nodes that it names. */
async function doctor(cluster: RecordedCluster): Promise<readonly string[]> {
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...options }) => cluster.client(options)
  const { stdout, stderr } = await cluster.clock.finish(line.run('doctor', '--json'))
  expect(stderr).toBe('')
  const { findings } = JSON.parse(stdout) as { findings: ReadonlyArray<{ message: string; details: string[] }> }
  return findings.map(({ message, details }) =>
    [message, ...details.filter((each) => !each.startsWith('region'))].join(' '),
  )
}

/** The conclusions on the screens Overview and Regions. */
async function screens(cluster: RecordedCluster): Promise<string> {
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'remote', client }, cluster.clock)
  const overviews = new QuickOverviews(reader)
  const { coordinators, stores, concerns, ...overview } = await cluster.clock.finish(overviews.read())
  expect(coordinators.filter(({ isLeader }) => isLeader)).toHaveLength(1)
  expect(new Set(coordinators.map(({ nodeId }) => nodeId)).size).toBe(3)
  const down = stores.filter(({ state }) => state !== 'STORE_NORMAL').map(({ storeId }) => String(storeId))
  return [
    down.length === 0 ? 'All stores run' : `${down.join(' and ')} down`,
    `${concerns['no-leader']} of ${overview.regionCount} regions without a leader`,
    `${concerns.degraded} with a replica down`,
  ].join(', ')
}

const isDown = (...stores: readonly string[]) =>
  expect.stringMatching(
    new RegExp(`^Stores? ${stores.join(' and ')} do(es)? not answer.*${stores.join('.*last heartbeat at .*')}`),
  ) as string
const losesReplicas =
  '7 regions have replicas that are down. The other replicas continue. Another failure can stop them.'
const cannotWrite = '7 regions have no leader. Reads and writes of these keys fail.'
/** Some calls were recorded only while the killed coordinator led, so the replay still redirects them there. */
const incomplete = expect.stringMatching(/^3 checks are incomplete/) as string
const coordinatorDown = expect.stringMatching(
  /^Coordinator 127\.0\.0\.1:47001 (does not answer|cannot be reached from here)/,
) as string

/** Written from what was done to the cluster, not from what the program prints. */
const states = [
  ['healthy', '', 0, [], 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  ['healthy-later', '', 0, [], 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  ['lock', '', 0, [], 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  // The coordinators call the store NORMAL until 74 s.
  ['store-killed', 'store 2', 9_000, [isDown('20003'), losesReplicas], undefined],
  // The stores' lists of their leaderships were first recorded at 15.7 s, and only then fit their recorded Raft states.
  [
    'store-killed',
    'store 2',
    16_000,
    [isDown('20003'), losesReplicas],
    '20003 down, 0 of 7 regions without a leader, 7 with a replica down',
  ],
  [
    'store-killed',
    'store 2',
    80_000,
    [isDown('20003'), losesReplicas],
    '20003 down, 0 of 7 regions without a leader, 7 with a replica down',
  ],
  // The coordinators call all regions HEALTHY, and name their leaders.
  [
    'two-stores-killed',
    '',
    20_000,
    [isDown('20002', '20003'), cannotWrite],
    '20002 and 20003 down, 7 of 7 regions without a leader, 0 with a replica down',
  ],
  [
    'one-store-back',
    '',
    12_000,
    [isDown('20002'), losesReplicas],
    '20002 down, 0 of 7 regions without a leader, 7 with a replica down',
  ],
  ['all-stores-back', '', 16_000, [], 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  // The new leader calls running stores OFFLINE until 9 s, and does not know all leaders until 20 s.
  [
    'leading-coordinator-killed',
    'coordinator-1, which',
    1_000,
    // The next leader answers after 4.4 s.
    [coordinatorDown, incomplete],
    'All stores run, 0 of 13 regions without a leader, 0 with a replica down',
  ],
  [
    'leading-coordinator-killed',
    'coordinator-1, which',
    6_000,
    [expect.stringMatching(/^Coordinator 127\.0\.0\.1:47001 does not answer/) as string, incomplete],
    'All stores run, 0 of 13 regions without a leader, 0 with a replica down',
  ],
  // While the new region is NEW, its start key is above its end key.
  ['split', 'a region', 0, undefined, 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  ['split', 'a region', 1_500, undefined, 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  ['split', 'the split', 0, [], 'All stores run, 0 of 8 regions without a leader, 0 with a replica down'],
  ['merge', 'the merge', 0, undefined, 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
  // A region that the failed split has left behind has no keys, so nothing is lost.
  ['failed-split', 'after', 0, [], 'All stores run, 0 of 7 regions without a leader, 0 with a replica down'],
] as const

/** Nodes were killed only in these files. */
const withoutFailures = [
  'healthy',
  'healthy-later',
  'lock',
  'split',
  'merge',
  'leader-transfer',
  'change-peer',
  'failed-split',
  'tables',
]

describe('the recorded answers of a real DingoDB', () => {
  it.each(withoutFailures)('show no failure in any state of "%s"', async (file) => {
    for (const state of statesOf(file)) {
      const shown = await screens(new RecordedCluster(file, state))
      expect(shown, state).toMatch(/^All stores run, 0 of \d+ regions without a leader, 0 with a replica down$/)
    }
  })

  it.each(states)(
    'lead to the right conclusions in "%s", %s after %i ms',
    async (file, state, atMs, problems, shown) => {
      if (problems !== undefined) expect(await doctor(new RecordedCluster(file, state, atMs))).toEqual(problems)
      if (shown !== undefined) expect(await screens(new RecordedCluster(file, state, atMs))).toBe(shown)
    },
  )
})
