import { expect, test, vi } from 'vitest'
import { DEFAULT_EPOCH_MS, SimulatedClock, SimulatedNodeClock } from '#base/env/simulated'
import { formatRun, parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun, simulateCluster } from '#tools/simulation/cluster/simulate-cluster'
import { RunTrace } from '#tools/simulation/run-trace'

const runOf = (actions: string) => parseRun(`dingo-lab 1\nseed 1\ncluster 1+1\n${actions}`)

test('whole clusters survive random faults, and their runs can be replayed from text', async () => {
  for (const seed of ['1', '2']) {
    const report = await simulateCluster(seed, 1_500)
    expect(report.violation, `dingo-sandbox lab search --seeds 1 --seed ${seed} --events 1500`).toBeUndefined()
    const again = await replayRun(parseRun(formatRun(report.run)))
    expect(again.traceHash).toBe(report.traceHash)
    expect(again.differsBetween).toBeUndefined()
  }
})

test('a cluster is repaired while a starting node waits for its disk, and its links are cut', async () => {
  const { violation } = await replayRun(
    runOf(`disk sync=40ms
@0/3000ms table t
@0/4000ms kill store-1
@0/4500ms disconnect store-1
@0/4500ms start store-1
@0/4520ms disk store-1 hang
@0/6000ms finish`),
  )
  expect(violation).toBeUndefined()
})

test('searches for vectors find what is committed, also while the vectors are overwritten', async () => {
  // With this seed, a vector stops passing the filter of a search that has already read it.
  const { run, violation } = await simulateCluster('2', 4_000, { focus: 'vectors' })
  expect(violation).toBeUndefined()
  expect(formatRun(run)).toMatch(/search vectors for \d+ odd /)
})

test('a scan never returns part of a range that is deleted while its region splits or merges', async () => {
  const { run, violation } = await simulateCluster('1', 1, { focus: 'scans' })
  expect(violation).toBeUndefined()
  expect(formatRun(run)).toMatch(/ scan wide.*\n.* delete-range wide.*\n.* merge wide/)
})

test('a replay says between which events its course begins to differ from the recorded one', async () => {
  const { run } = await replayRun(runOf('@0/3000ms table t\n@0/5000ms put t/k 1\n@0/6000ms get t/k'))
  const [first, second, ...others] = run.actions
  if (first === undefined || second === undefined) throw new Error('The run has no actions.')
  const changed = { ...run, actions: [first, { ...second, traceHash: '0'.repeat(16) }, ...others] }
  expect(first.event).toBeLessThan(second.event)
  expect((await replayRun(changed)).differsBetween).toEqual([first.event, second.event])
})

test('a store that is added to a run takes part in it until it is removed', async () => {
  const { run, violation } = await replayRun(
    runOf(`@0/3000ms add-store
@0/6000ms table t 4
@0/9000ms kill store-2
@0/9500ms put t/a 1
@0/10000ms remove-store store-2
@0/12000ms start store-2
@0/15000ms put t/b 2
@0/16000ms drop t
@0/20000ms remove-store store-2
@0/25000ms add-store
@0/28000ms table u 4
@0/30000ms power-loss store-3
@0/31000ms put u/a 3
@0/33000ms finish`),
  )
  expect(violation).toBeUndefined()
  expect(formatRun(run)).toContain('power-loss store-3')
  expect(() => runOf('@0/3000ms add-store\n@0/4000ms kill store-3')).toThrow('does not have this node')
})

test('an action happens at its time, not at the event before it', async () => {
  const { run } = await replayRun(runOf('@0/5000.125ms table t\n@0/6000ms get t/k'))
  expect(run.actions.map(({ atMs }) => atMs)).toEqual([5000.125, 6000])
})

test.each([
  ['an idle run', (signal: AbortSignal) => replayRun(runOf('@0/80000000ms finish'), { signal })],
  ['a run with many actions', (signal: AbortSignal) => simulateCluster('1', 10_000_000, { signal })],
])('a signal interrupts %s', async (_what, start) => {
  const stop = new AbortController()
  setImmediate(() => {
    stop.abort()
  })
  await expect(start(stop.signal)).rejects.toMatchObject({ code: 'CANCELLED' })
})

test('a replay names actions whose table does not exist', async () => {
  const actions = '@0/3000ms table t\n@0/5000ms put t/k 1\n@0/5000ms put nosuch/k 1\n@0/5000ms kill leader of other/k'
  expect((await replayRun(runOf(actions))).ignored).toEqual([
    '"@0/5000ms put nosuch/k 1" had no effect: there is no table nosuch.',
    '"@0/5000ms kill leader of other/k" had no effect: there is no table other.',
  ])
})

test('the trace hash covers each byte of the messages between nodes', () => {
  const hashOf = (...bytes: readonly number[]) => {
    const trace = new RunTrace(new SimulatedClock(), undefined)
    trace.bytes({ from: 'a:1', to: 'b:1', method: 'Service/Method', bytes: Uint8Array.from(bytes) })
    return trace.digest
  }
  const hashes = [hashOf(1, 2, 3, 4, 5), hashOf(1, 2, 3, 4, 6), hashOf(1, 2, 0, 4, 5), hashOf(1, 2, 3, 4, 5, 0)]
  expect(new Set(hashes).size).toBe(hashes.length)
  expect(hashOf(1, 2, 3, 4, 5)).toBe(hashes[0])
})

test('a power loss can interrupt the next write of a store', async () => {
  const starts: string[] = []
  const { violation } = await replayRun(
    runOf(`@0/3000ms power-loss store-1 in 1 writes
@0/3500ms table t
@0/5000ms start store-1
@0/5001ms power-loss store-1 in 2 writes
@0/8000ms start store-1
@0/12000ms finish`),
    { onOpen: ({ role }) => starts.push(role.constructor.name) },
  )
  expect(violation).toBeUndefined()
  // The second power loss comes before the store is open, and finishing loses the power of all.
  expect(starts.filter((name) => name === 'StoreNode')).toHaveLength(4)
})

test('a leader notices that its machine has slept before it answers a read', async () => {
  const sleepingLeader = parseRun(`dingo-lab 1
seed 1
cluster 3+3
@0/3000ms  table people
@0/5000ms  put people/ada London
@0/5100ms  get people/ada
@0/5200ms  get people/ada
@0/5300ms  get people/ada
@0/6000ms  suspend leader of people/ada
@0/6100ms  get people/ada
@0/11000ms get people/ada
@0/11001ms get people/ada
@0/11002ms put people/ada Paris
@0/11500ms get people/ada
@0/11501ms get people/ada
@0/12000ms resume store-1
@0/12000ms resume store-2
@0/12000ms resume store-3
@0/13000ms finish`)
  expect((await replayRun(sleepingLeader)).violation).toBeUndefined()
  // If the wall clock stops as well, it cannot notice.
  const wallClock = vi.spyOn(SimulatedNodeClock.prototype, 'wallTimeMs')
  wallClock.mockImplementation(function (this: SimulatedNodeClock) {
    return DEFAULT_EPOCH_MS + Math.floor(this.monotonicMs())
  })
  const { violation } = await replayRun(sleepingLeader)
  wallClock.mockRestore()
  expect(violation?.check).toBe('one-lease')
})
