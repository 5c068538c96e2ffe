import { expect, it } from 'vitest'
import { countCovered, type CoveragePoint } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import { StoreNode } from '#database/store/store-node'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { replaceMethod } from './mutants/mutant'

interface Scenario {
  readonly name: string
  /** Default: the cluster of seed 1. */
  readonly cluster?: string
  /** How many changes must have succeeded. */
  readonly done: Readonly<Record<string, number>>
  /** The run must reach this point, so that a timing change cannot silently bypass the case under test. */
  readonly reaches?: CoveragePoint
  readonly actions: string
}

const split = `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5000ms  put t/z 1
@0/5500ms  split t/m`

/** Then each step of a merge takes about 300 ms. */
const slowly = `
@0/8000ms  slow-apply store-1 300
@0/8000ms  slow-apply store-2 300
@0/8000ms  slow-apply store-3 300`

const scenarios: readonly Scenario[] = [
  {
    name: 'a merge succeeds after an earlier one was aborted',
    done: { SplitRegion: 1, MergeRegion: 1 },
    actions: `${split}
@0/8000ms  disconnect store-3
@0/8100ms  merge t/a
@0/20000ms reconnect
@0/24000ms put t/a 2
@0/25000ms merge t/a
@0/28000ms finish`,
  },
  {
    name: 'a merge succeeds although the leaders of both regions change',
    done: { SplitRegion: 1, MergeRegion: 1 },
    actions: `${split}${slowly}
@0/9000ms  merge t/a
@0/9100ms  transfer t/a to store-2
@0/9100ms  transfer t/z to store-2
@0/9500ms  transfer t/z to store-3
@0/9800ms  transfer t/z to store-1
@0/15000ms finish`,
  },
  ...[100, 400, 700, 1_000].map((afterMs) => ({
    name: `a merge succeeds although a store loses power after ${afterMs} ms`,
    done: { SplitRegion: 1, MergeRegion: 1 },
    actions: `${split}${slowly}
@0/9000ms  merge t/a
@0/${9_000 + afterMs}ms power-loss store-2 keeps none
@0/11000ms start store-2
@0/11000ms put t/a 2
@0/16000ms finish`,
  })),
  {
    name: 'a merge succeeds after an earlier one was cancelled',
    done: { SplitRegion: 1, MergeRegion: 1 },
    actions: `${split}
@0/8000ms  slow-apply store-3 3000
@0/8100ms  merge t/a
@0/9000ms  cancel-changes
@0/9500ms  put t/a 2
@0/15000ms merge t/a
@0/25000ms finish`,
  },
  {
    name: 'a merge is cancelled that a slow store still has to execute',
    done: { SplitRegion: 1 },
    actions: `${split}
@0/8000ms  slow-apply store-3 8500
@0/8100ms  merge t/a
@0/17500ms cancel-changes
@0/30000ms finish`,
  },
  {
    name: 'a region leaves its leader although the next voter has lost its disk',
    done: { ChangePeerRegion: 4 },
    reaches: 'a voter does not take over the leadership',
    actions: `
cluster 1+4
@0/140ms   table t 1
@0/6200ms  move t/a to store-4
@0/14000ms move t/a to store-1
@0/16000ms move t/a to store-2
@0/20900ms lose-disk store-1
@0/21500ms move t/a to store-3
@0/22600ms finish`,
  },
  ...[890, 910, 930].map((afterMs) => ({
    name: `the only replica of a region moves although both stores lose power after ${afterMs} ms`,
    cluster: 'seed 1\ncluster 1+1\nnetwork delay=10ms\ndisk sync=5ms',
    done: { ChangePeerRegion: 1 },
    actions: `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/6000ms  add-store
@0/9000ms  move t/a to store-2
@0/${9_000 + afterMs}ms power-loss store-1 keeps none
@0/${9_000 + afterMs}ms power-loss store-2 keeps none
@0/13000ms start store-1
@0/13000ms start store-2
@0/16000ms put t/a 2
@0/25000ms finish`,
  })),
  {
    name: 'four regions are merged into one',
    done: { SplitRegion: 3, MergeRegion: 3 },
    actions: `${split}
@0/7000ms  split t/d
@0/7000ms  split t/s
@0/10000ms merge t/a
@0/12000ms put t/d 1
@0/13000ms merge t/a
@0/16000ms merge t/a
@0/19000ms finish`,
  },
  {
    name: 'a store that misses the end of a merge gets the merged region by snapshot',
    done: { SplitRegion: 1, MergeRegion: 1 },
    reaches: 'a replica gets a merge with a snapshot',
    actions: `${split}
@0/8000ms  slow-apply store-3 1000
@0/9000ms  merge t/a
@0/9500ms  disconnect store-3 from store-1
@0/9500ms  disconnect store-3 from store-2
@0/10500ms disconnect store-3
@0/12000ms put t/a 2
@0/12100ms put t/a 3
@0/12200ms put t/a 4
@0/12300ms put t/a 5
@0/12400ms put t/a 6
@0/12500ms put t/a 7
@0/13000ms snapshot store-1
@0/13000ms snapshot store-2
@0/15000ms reconnect
@0/18000ms finish`,
  },
  {
    name: 'a region is split while its snapshots are saved, and then moves over a slow link',
    done: { SplitRegion: 1, ChangePeerRegion: 1 },
    actions: `
cluster 3+4
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5500ms  snapshot store-1
@0/5500ms  snapshot store-2
@0/5500ms  snapshot store-3
@0/5500ms  split t/m
@0/8000ms  delay store-1 to store-4 800
@0/8000ms  delay store-2 to store-4 800
@0/8000ms  delay store-3 to store-4 800
@0/8500ms  move t/a to store-4
@0/9000ms  put t/a 2
@0/10000ms put t/a 3
@0/20000ms finish`,
  },
  {
    name: 'a replica is deleted that has not applied all writes',
    done: { ChangePeerRegion: 1 },
    actions: `
cluster 3+4
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/6000ms  slow-apply store-1 700
@0/7000ms  move t/a to store-4
@0/7100ms  put t/a 2
@0/7200ms  put t/a 3
@0/7300ms  put t/a 4
@0/7400ms  put t/a 5
@0/7500ms  put t/a 6
@0/14000ms finish`,
  },
  {
    name: 'a store returns whose replica was replaced, split and merged in the meantime',
    done: { SplitRegion: 1, MergeRegion: 1, ChangePeerRegion: 2 },
    actions: `
cluster 3+4
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/6000ms  kill store-1
@0/10000ms move t/a to store-4
@0/16000ms split t/m
@0/19000ms put t/a 2
@0/20000ms merge t/a
@0/23000ms start store-1
@0/30000ms move t/a to store-1
@0/36000ms finish`,
  },
  {
    name: 'a split succeeds although only one store has executed it',
    cluster: 'seed 2',
    done: { SplitRegion: 1 },
    reaches: 'a split has reached only a minority',
    actions: `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5000ms  put t/z 1
@0/5500ms  transfer t/a to store-2
@0/7000ms  disconnect store-3
@0/7500ms  slow-apply store-2 5000
@0/8000ms  split t/m
@0/8300ms  power-loss store-2 keeps none
@0/8400ms  snapshot store-1
@0/8700ms  reconnect
${Array.from({ length: 12 }, (_, at) => `@0/${14_000 + at * 100}ms put t/z ${at}`).join('\n')}
@0/16000ms snapshot store-1
@0/16100ms snapshot store-3
@0/17000ms start store-2
@0/19000ms finish`,
  },
  {
    name: 'a store that has lost its disk confirms the deletion of a replica that it does not create again',
    cluster: 'seed 1\ncluster 1+3',
    done: { 'cancelled ChangePeerRegion': 1, DeleteReplica: 1 },
    reaches: 'a store deletes a replica that it does not have',
    // The create command waits until the store knows which replicas it lost, so the delete command is queued after it.
    actions: `
@0/3000ms  table t
@0/4000ms  add-store
@0/6000ms  lose-disk store-4
@0/6000ms  disconnect store-4 to coordinator-1
@0/6100ms  start store-4
@0/6200ms  move t/a to store-4
@0/7000ms  cancel-changes
@0/8000ms  reconnect
@0/15000ms finish`,
  },
  {
    name: 'a region that has just moved elects a leader although its members restart, and one has lost its disk',
    cluster: 'seed 3\ncluster 3+4\nnetwork delay=1ms\ndisk sync=0.5..5ms',
    done: { ChangePeerRegion: 1 },
    actions: `
@201/119.678ms     table t1 4
@520/222.497ms     disk coordinator-1 slow 287
@520/382.653ms     put t1/0-4 v8 if v7
@535/595.308ms     disk coordinator-1 sound
@535/595.308ms     start coordinator-1
@590/1344.025ms    move t1/0-2 to store-4
@595/1371.076ms    power-loss store-3 keeps random
@807/2948.11ms     disk leader of t1/0-3 slow 380
@936/3305.89ms     lose-disk leader of t1/0-4
@970/3978.25ms     disk store-1 sound
@970/3978.25ms     start store-2
@1036/4173.449ms   start store-3
@1429/6614.138ms   table t2 1
@2108/10963.47ms   lose-disk store-1
@2126/11153.284ms  disk leader of t1/2-1 fail 2
@2129/11188.128ms  disk leader of t2/2-1 slow 86
@2919/28702.863ms  finish`,
  },
  {
    name: 'a store deletes its replica although the leader that removed it is gone, and the move was cancelled',
    cluster: 'seed 1\ncluster 1+3\nnetwork delay=5ms\ndisk sync=0ms',
    done: { 'cancelled ChangePeerRegion': 1, DeleteReplica: 1 },
    // The leader loses power after the removal, and before it has confirmed the members.
    actions: `
@0/3000ms  table t
@0/4000ms  add-store
@0/5000ms  put t/a 1
@0/5500ms  move t/a to store-4
@0/7100ms  cancel-changes
@0/7126ms  power-loss leader of t/a keeps none
@0/15000ms finish`,
  },
  {
    name: 'a store that lost its disk during a merge gets the merged region',
    cluster: 'seed 710194\ncluster 3+4\nnetwork delay=0.2..2ms\ndisk sync=0.5ms',
    done: { MergeRegion: 1 },
    actions: `
@0/135.705ms      schedulers
@0/135.705ms      transactional-table lists 3
@0/135.705ms      table t1 1
@0/681.318ms      put t1/0-5 v4
@0/724.9ms        move t1/0-3 to store-3
@0/865.826ms      get t1/0-4
@0/879.14ms       read lists/4 and lists/2
@0/1034.903ms     put t1/0-4 v7
@0/1036.847ms     put t1/0-4 v8 if v7
@0/2193.736ms    put t1/0-1 v27 if ""
@0/2248.563ms    put t1/0-4 v29 if v17
@0/2249.499ms    put t1/0-3 v28
@0/2266.979ms    put t1/0-2 v32
@0/3223.432ms    read lists/4 and lists/2
@0/3274.769ms    transfer t1/0-2 to store-2
@0/3447.918ms    read lists/6 and lists/6
@0/5396.047ms    put t1/1-5 v64
@0/5405.257ms    move t1/1-5 to store-4
@0/5930.245ms    put t1/1-4 v74
@0/6021.813ms    append 30 to lists/2 and lists/3 for 8 calls
@0/6239.765ms    get t1/1-4
@0/6308.434ms    put t1/1-1 v85
@0/6350.19ms     power-loss leader of t1/1-2 keeps random
@0/6409.885ms    read lists/3 and lists/3
@0/6480.321ms    put t1/1-2 v87
@0/6480.513ms    put t1/1-2 v86
@0/6787.728ms    start store-2
@0/8541.765ms    append 43 to lists/3 and lists/5
@0/8571.332ms    put t1/2-5 v120
@0/10844.91ms    kill store-3
@0/10847.203ms   append 53 to lists/5 and lists/6
@0/11361.312ms   merge t1/2-2
@0/11446.279ms   power-loss coordinator-1 keeps random
@0/11494.061ms   merge lists/6
@0/11597.41ms    get t1/2-3
@0/11632.048ms   start coordinator-1
@0/11632.048ms   start store-3
@0/11693.614ms   power-loss coordinator-1 keeps random
@0/11693.614ms   power-loss coordinator-2 keeps none
@0/11693.614ms   power-loss coordinator-3 keeps random
@0/11693.614ms   power-loss store-1 keeps random
@0/12103.973ms   start coordinator-1
@0/12103.973ms   start coordinator-2
@0/13585.465ms   lose-disk store-2
@0/15283.712ms   start store-2
@0/25253.23ms    finish`,
  },
  {
    name: 'a merged region is dropped after a store has lost its disk, and with it the merge',
    cluster: 'seed 1\ncluster 1+3',
    done: { MergeRegion: 1 },
    reaches: 'a merge ends without a replica that was lost',
    // Store 3 loses its disk after it has applied the freeze, and before it applies the merge.
    actions: `${split}
@0/7000ms  transfer t/a to store-1
@0/7000ms  transfer t/z to store-1
@0/8000ms  slow-apply store-3 1000
@0/9000ms  merge t/a
@0/10500ms lose-disk store-3
@0/11000ms drop t
@0/12000ms start store-3
@0/15000ms finish`,
  },
  {
    name: 'a region is dropped while a store is down that has split it a moment before',
    done: { SplitRegion: 1 },
    actions: `${split}
@0/5513.4ms kill store-3
@0/6000ms  drop t
@0/8000ms  start store-3
@0/9000ms  finish`,
  },
  {
    name: 'a store loses its disk before the coordinators know of a split',
    cluster: 'seed 1\ncluster 1+3',
    done: { SplitRegion: 1 },
    reaches: 'a store may have lost a replica of an unreported split',
    // The split is slow, so that the stores are disconnected before they can report it.
    actions: `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5000ms  put t/z 1
@0/5200ms  transfer t/a to store-1
@0/6000ms  slow-apply store-1 300
@0/6000ms  slow-apply store-2 300
@0/6000ms  slow-apply store-3 300
@0/6000ms  split t/m
@0/6150ms  disconnect store-1 to coordinator-1
@0/6150ms  disconnect store-2 to coordinator-1
@0/6150ms  disconnect store-3 to coordinator-1
@0/6150ms  slow-apply store-1 0
@0/6150ms  slow-apply store-2 0
@0/6150ms  slow-apply store-3 0
@0/8000ms  lose-disk store-3
@0/8000ms  reconnect
@0/8001ms  disconnect store-1 to coordinator-1
@0/8001ms  disconnect store-2 to coordinator-1
@0/8100ms  start store-3
@0/9000ms  reconnect
@0/32000ms finish`,
  },
  {
    name: 'a store loses its disk after it has frozen a region for a merge',
    cluster: 'seed 1\ncluster 1+3',
    done: { MergeRegion: 1 },
    reaches: 'a lost replica waits for a merge',
    // The merge is decided, but its command cannot reach the target. After the transfer, store 3 could restore the target.
    actions: `${split}
@0/7000ms  transfer t/a to store-2
@0/7000ms  transfer t/z to store-2
@0/8000ms  slow-apply store-3 1000
@0/9000ms  merge t/a
@0/9500ms  disconnect coordinator-1 from store-1
@0/9500ms  disconnect coordinator-1 from store-2
@0/10500ms lose-disk store-3
@0/10500ms slow-apply store-3 0
@0/10600ms start store-3
@0/11000ms transfer t/z to store-1
@0/13000ms reconnect
@0/25000ms finish`,
  },
]

it.each(scenarios)('$name', async ({ cluster = 'seed 1', actions, done, reaches }) => {
  const run = parseRun(`dingo-lab 1\n${cluster}\n${actions}`)
  const { result: report, reached } = await countCovered(() => replayRun(run))
  expect(report.violation).toBeUndefined()
  expect(report.done).toMatchObject(done)
  if (reaches !== undefined) expect([...reached.keys()]).toContain(reaches)
})

it('a new region that could not start at first, because the disk was full, survives a power loss', async () => {
  const actions = `${split}
@0/6700ms  put t/z 2
@0/7000ms  power-loss store-1 keeps none
@0/7000ms  power-loss store-2 keeps none
@0/7000ms  power-loss store-3 keeps none
@0/9500ms  start store-1
@0/9500ms  start store-2
@0/9500ms  start store-3
@0/16000ms finish`
  const full = new Set<StoreNode>()
  /** For each start of a store, whether its disk has the record of the new region. */
  const hasRecord: boolean[] = []
  const report = await replayRun(parseRun(`dingo-lab 1\nseed 1\n${actions}`), {
    onOpen: ({ role }) => {
      if (!(role instanceof StoreNode)) return
      replaceMethod(role.storage, 'removeUnused', (removeUnused) => (regionIds) => {
        hasRecord.push(regionIds.has(1002))
        return removeUnused(regionIds)
      })
      const { storage } = role.meta
      const makeDurable = storage.makeDurable.bind(storage)
      storage.makeDurable = () => {
        const isNew =
          role.meta.find(1002) !== undefined && role.storage.engineOf(role.meta.find(1002)!).status(1002) === undefined
        if (full.size === 3 || full.has(role) || !isNew) return makeDurable()
        full.add(role)
        return Promise.reject(new SandboxError('DISK_FULL', 'The disk is full.'))
      }
    },
  })
  expect(full.size).toBe(3)
  expect(hasRecord.slice(3, 6), 'after the power loss').toEqual([true, true, true])
  expect(report.violation).toBeUndefined()
})
