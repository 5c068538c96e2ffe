import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { BUSY_INTERVAL_MS, MetricsRecorder, QUIET_INTERVAL_MS } from '#app/session/metrics-recorder'
import { RETENTION_MS, storeSample } from '#app/session/metrics-samples'
import { OverviewPoller } from '#app/session/overview-poller'
import { Emitter } from '#base/emitter'
import { SimulatedClock } from '#base/env/simulated'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterNodeInfo } from '#database/cluster/cluster-events'
import { GetMetricsResponseSchema, type GetMetricsResponse } from '#proto/sandbox/inspection_pb'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'

class SomeCluster {
  metrics: (address: string) => Promise<GetMetricsResponse> = () => Promise.reject(new Error('No store is there.'))
  storeIds = [20_001]
  isRemote = false
  readonly clock = new SimulatedClock()
  readonly calls = new Emitter<{ readonly response: Promise<unknown> }>()
  readonly activity = new Emitter<never>()
  readonly subscribe = this.activity.event
  readonly client = {
    clock: this.clock,
    onCall: this.calls.event,
    inspection: { node: (address: string) => ({ metrics: () => this.metrics(address) }) },
  } as unknown as ClusterClient

  get capabilities() {
    return capabilitiesOf({ kind: this.isRemote ? 'remote' : 'local' })
  }

  nodes() {
    const nodeOf = (nodeId: number) => ({
      nodeId,
      role: 'store',
      state: 'running',
      serverAddress: `store:${nodeId - 20_000}`,
    })
    return this.storeIds.map(nodeOf) as ClusterNodeInfo[]
  }

  act(): void {
    this.activity.fire(undefined as never)
  }
}

describe('OverviewPoller', () => {
  function watched() {
    const cluster = new SomeCluster()
    const { clock } = cluster
    const world = {
      looks: 0,
      regionCount: 1,
      heartbeatAgeMs: 0,
      isUp: true,
      answersAfterMs: 0,
      timesOutAfterMs: 0,
      fails: false,
      connectsAfterMs: 0,
      isConnected: true,
      freeBytes: 60,
      totalBytes: 1000,
    }
    const read = async (): Promise<JudgedOverview> => {
      world.looks += 1
      const { regionCount, heartbeatAgeMs, isUp, answersAfterMs, freeBytes, totalBytes } = world
      if (world.fails) return clock.sleep(answersAfterMs).then(() => Promise.reject(new Error('no node answers')))
      const disk = { totalBytes, freeBytes }
      const stores = [{ storeId: 20_001, heartbeatAgeMs, answers: isUp, peakMemoryBytes: world.looks, ...disk }]
      const picture = { takenAtMs: clock.wallTimeMs(), regionCount, stores } as unknown as JudgedOverview
      const calls = [
        ...(answersAfterMs > 0 ? [clock.sleep(answersAfterMs)] : []),
        ...(world.timesOutAfterMs > 0
          ? [clock.sleep(world.timesOutAfterMs).then(() => Promise.reject(new Error('late')))]
          : []),
      ]
      for (const call of calls) cluster.calls.fire({ response: call })
      await Promise.allSettled(calls)
      return picture
    }
    const told: JudgedOverview[] = []
    const connect = async () => {
      await clock.sleep(world.connectsAfterMs)
      return world.isConnected
    }
    const monitor = { read, latest: () => undefined, invalidate: () => undefined, onVerdict: () => () => undefined }
    const watch = new OverviewPoller({ reader: cluster, connect, monitor, onActivity: cluster.subscribe })
    return { watch, clock, cluster, world, told, listen: () => watch.onOverview((each) => told.push(each)) }
  }

  it('polls every second while there are listeners, and not otherwise', async () => {
    const { clock, world, told, listen } = watched()
    await clock.advance(5_000)
    expect(world.looks).toBe(0)
    const stop = listen()
    await clock.advance(3_000)
    expect(world.looks).toBe(4)
    expect(told).toHaveLength(1)
    stop()
    await clock.advance(5_000)
    expect(world.looks).toBe(4)
  })

  it('reports every answer of a remote cluster, so that pages know how old its data is', async () => {
    const { clock, cluster, told, listen } = watched()
    cluster.isRemote = true
    listen()
    await clock.advance(10_000)
    expect(told).toHaveLength(3)
  })

  it('tries to connect again soon, however long it took to fail or to succeed', async () => {
    const { clock, cluster, world, listen } = watched()
    cluster.isRemote = true
    Object.assign(world, { connectsAfterMs: 20_000, isConnected: false })
    listen()
    await clock.advance(21_000)
    world.isConnected = true
    await clock.advance(30_000)
    expect(world.looks).toBe(1)
    await clock.advance(30_000)
    expect(world.looks).toBe(2)
  })

  it('polls a remote cluster every five seconds, and less often if it is slow', async () => {
    const { clock, cluster, world, listen } = watched()
    cluster.isRemote = true
    listen()
    await clock.advance(4_900)
    expect(world.looks).toBe(1)
    await clock.advance(200)
    expect(world.looks).toBe(2)
    world.answersAfterMs = 2_000
    await clock.advance(7_000)
    expect(world.looks).toBe(3)
    await clock.advance(9_500)
    expect(world.looks).toBe(3)
    await clock.advance(3_500)
    expect(world.looks).toBe(4)
  })

  it.each([
    ['has failed', { fails: true, answersAfterMs: 101_000 }],
    ['has waited for timeouts', { answersAfterMs: 100, timesOutAfterMs: 101_000 }],
  ])('does not pause longer after a read that %s', async (_name, trouble) => {
    const { clock, cluster, world, listen } = watched()
    cluster.isRemote = true
    Object.assign(world, trouble)
    listen()
    await clock.advance(104_000)
    expect(world.looks).toBe(1)
    await clock.advance(2_000)
    expect(world.looks).toBe(2)
  })

  it('pauses for at most two minutes, and reads at once when the user refreshes', async () => {
    const { watch, clock, cluster, world, listen } = watched()
    cluster.isRemote = true
    world.answersAfterMs = 99_000
    listen()
    await clock.advance(221_000)
    expect(world.looks).toBe(2)
    await clock.advance(100_000)
    void watch.refresh()
    void watch.refresh()
    expect(world.looks).toBe(3)
  })

  it('reports only visible changes, and the age of missing heartbeats', async () => {
    const { clock, world, told, listen } = watched()
    listen()
    await clock.advance(0)
    world.heartbeatAgeMs = 2_400
    await clock.advance(1_000)
    expect(told).toHaveLength(1)
    world.regionCount = 2
    await clock.advance(1_000)
    expect(told).toHaveLength(2)
    world.heartbeatAgeMs = 4_100
    await clock.advance(1_000)
    world.heartbeatAgeMs = 4_200
    await clock.advance(1_000)
    world.heartbeatAgeMs = 5_200
    await clock.advance(1_000)
    expect(told.map(({ stores }) => stores[0]?.heartbeatAgeMs)).toEqual([0, 2_400, 4_100, 5_200])
  })

  it('reports a disk that fills up, in smaller steps when little space is left', async () => {
    const { clock, world, told, listen } = watched()
    const MIB = 2 ** 20
    const GIB = 2 ** 30
    Object.assign(world, { totalBytes: 1000 * GIB, freeBytes: 600 * GIB })
    listen()
    for (const freeBytes of [600 * GIB, 599 * GIB, 500 * GIB, 100 * MIB, 99 * MIB, 70 * MIB, 0]) {
      world.freeBytes = freeBytes
      await clock.advance(1_000)
    }
    expect(told.map(({ stores }) => stores[0]?.freeBytes)).toEqual([600 * GIB, 500 * GIB, 100 * MIB, 70 * MIB, 0])
  })

  it('reports once that a store is down', async () => {
    const { clock, world, told, listen } = watched()
    listen()
    await clock.advance(0)
    for (const heartbeatAgeMs of [4_000, 5_000, 60_000]) {
      Object.assign(world, { isUp: false, heartbeatAgeMs })
      await clock.advance(10_000)
    }
    expect(told).toHaveLength(2)
  })

  it('polls less often while nothing changes, and more often after a change', async () => {
    const { clock, cluster, world, listen } = watched()
    const stop = listen()
    await clock.advance(30_000)
    const looksIn = async (timeMs: number) => {
      const before = world.looks
      await clock.advance(timeMs)
      return world.looks - before
    }
    expect(await looksIn(24_000)).toBe(3)
    cluster.act()
    expect(await looksIn(3_000)).toBeGreaterThanOrEqual(3)
    await clock.advance(30_000)
    world.regionCount = 7
    expect(await looksIn(8_000)).toBeGreaterThan(1)
    expect(await looksIn(2_000)).toBe(2)
    stop()
    expect(cluster.activity.hasListeners).toBe(false)
  })

  it('continues after a failed poll', async () => {
    const { clock, world, told, listen } = watched()
    world.fails = true
    listen()
    await clock.advance(2_000)
    world.fails = false
    await clock.advance(1_000)
    expect(told).toHaveLength(1)
  })
})

describe('storeSample', () => {
  const counters = (calls: number, counts: readonly number[], readAtMs: number) =>
    create(GetMetricsResponseSchema, {
      readAtMs,
      committedEntries: calls,
      methods: [{ method: 'KvPut', calls, errors: Math.floor(calls / 10), boundsMs: [1, 2, 4], counts: [...counts] }],
    })

  it('calculates rates from the calls between two reads', () => {
    const before = counters(100, [100, 0, 0], 500)
    const sample = storeSample(1, before, counters(200, [150, 45, 5], 2_500))
    expect(sample.methods).toEqual([
      { method: 'KvPut', perSecond: 50, p50Ms: 1, p95Ms: 2, p99Ms: 4, errorsPerSecond: 5 },
    ])
    expect(sample.raft.committedPerSecond).toBe(50)
    const idle = storeSample(1, before, before)
    expect(idle.methods[0]).toMatchObject({ perSecond: 0, p50Ms: undefined })
  })

  it('returns no rates across a restart of the store', () => {
    const sample = storeSample(1, counters(100, [100, 0, 0], 500), counters(5, [5, 0, 0], 2_500))
    expect(sample).toMatchObject({ methods: [], raft: { committedPerSecond: undefined } })
  })
})

describe('MetricsRecorder', () => {
  function recorded() {
    const cluster = new SomeCluster()
    const { clock } = cluster
    const figures = { residentBytes: 1, heapUsedBytes: 2 }
    const hostMetrics = () => ({ ...figures, cpuMs: clock.monotonicMs() / 4 })
    let calls = 0
    cluster.metrics = () => {
      calls += 1
      const method = { method: 'KvPut', calls, errors: 0, boundsMs: [1], counts: [calls] }
      return Promise.resolve(
        create(GetMetricsResponseSchema, { readAtMs: clock.monotonicMs(), leaderCount: 7, methods: [method] }),
      )
    }
    const recorder = new MetricsRecorder({ clock, client: cluster.client, host: cluster, hostMetrics })
    const told: MetricsSample[] = []
    recorder.onSample((sample) => told.push(sample))
    return { clock, cluster, recorder, told }
  }

  it('records metrics until it is closed', async () => {
    const { clock, cluster, recorder, told } = recorded()
    await clock.advance(2 * BUSY_INTERVAL_MS)
    expect(told).toHaveLength(2)
    expect(told[1]).toMatchObject({ intervalMs: BUSY_INTERVAL_MS, host: { cpuShare: 0.25 } })
    expect(told[1]?.stores[0]).toMatchObject({ storeId: 20_001, raft: { leaderCount: 7, committedPerSecond: 0 } })
    cluster.metrics = () => Promise.reject(new Error('gone'))
    await clock.advance(BUSY_INTERVAL_MS)
    expect(told[2]?.stores).toEqual([])
    expect(recorder.samples).toEqual(told)
    recorder.close()
    await clock.advance(10 * BUSY_INTERVAL_MS)
    expect(told).toHaveLength(3)
  })

  it('takes four samples per second, but only while a page follows them', async () => {
    const { clock, recorder, told } = recorded()
    await clock.advance(BUSY_INTERVAL_MS / 2)
    const stop = recorder.watch()
    await clock.advance(2_000)
    expect(told).toHaveLength(8)
    stop()
    await clock.advance(10 * BUSY_INTERVAL_MS)
    expect(told.length).toBeLessThanOrEqual(8 + 11)
  })

  it('takes few samples while the stores have nothing to do', async () => {
    const { clock, cluster, told } = recorded()
    let committedEntries = 0
    cluster.metrics = () => Promise.resolve(create(GetMetricsResponseSchema, { committedEntries }))
    await clock.advance(2 * BUSY_INTERVAL_MS + 2 * QUIET_INTERVAL_MS)
    expect(told).toHaveLength(4)
    cluster.act()
    await clock.advance(BUSY_INTERVAL_MS)
    expect(told).toHaveLength(5)
    committedEntries = 1
    await clock.advance(QUIET_INTERVAL_MS + BUSY_INTERVAL_MS)
    expect(told).toHaveLength(7)
  })

  it('counts the entries that a store misses while it is down, but not while a region has no leader', async () => {
    const { clock, cluster, told } = recorded()
    const logs = (nodeId: number, entries: number) => ({ nodeId, count: 1, entries })
    const answers = {
      'store:1': { raftLogs: logs(20_001, 40) },
      'store:2': { raftLogs: logs(20_002, 40), ledLogs: [logs(20_001, 40), logs(20_002, 40)] },
    }
    cluster.storeIds = [20_001, 20_002]
    cluster.metrics = (address) => {
      const answer = answers[address as keyof typeof answers]
      return Promise.resolve(create(GetMetricsResponseSchema, answer))
    }
    await clock.advance(BUSY_INTERVAL_MS)
    cluster.storeIds = [20_002]
    answers['store:2'] = { raftLogs: logs(20_002, 55), ledLogs: [logs(20_001, 55), logs(20_002, 55)] }
    await clock.advance(QUIET_INTERVAL_MS)
    answers['store:2'].ledLogs = []
    await clock.advance(QUIET_INTERVAL_MS)
    expect(told.map(({ entriesBehind }) => entriesBehind)).toEqual([
      [
        { storeId: 20_001, entries: 0 },
        { storeId: 20_002, entries: 0 },
      ],
      [
        { storeId: 20_001, entries: 15 },
        { storeId: 20_002, entries: 0 },
      ],
      [],
    ])
  })

  it('keeps every sample of the last minute, and thinned ones of the last hour without gaps', async () => {
    const { clock, recorder, told } = recorded()
    recorder.watch()
    await clock.advance(RETENTION_MS + 60_000)
    const history = recorder.samples
    expect(history.slice(-240)).toEqual(told.slice(-240))
    expect(history.length).toBeLessThan(240 + 40 + 360)
    for (const [place, { atMs, intervalMs, stores }] of history.entries()) {
      expect(atMs - intervalMs).toBe(history[place - 1]?.atMs ?? atMs - intervalMs)
      expect(stores[0]?.methods[0]?.perSecond).toBe(4)
    }
    const first = history[0]
    const coveredMs = clock.wallTimeMs() - (first?.atMs ?? 0) + (first?.intervalMs ?? 0)
    expect(coveredMs).toBeGreaterThanOrEqual(RETENTION_MS)
  })
})
