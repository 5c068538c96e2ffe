import { describe, expect, it } from 'vitest'
import type { FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { VECTOR_REGION_ID } from '#test/support/fake-dingodb/fake-indexes'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import type { Trouble } from '#test/support/fake-dingodb/troubles'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'

async function setUp(trouble: Trouble, options?: FakeDingoDBOptions) {
  const world = await troubledCluster(trouble, undefined, options)
  const { clock, reader } = world
  const monitor = new HealthMonitor(reader, new AbortController().signal)
  /** Reads every 5 s, and returns the kinds of the problems at the end. */
  async function problemsAfter(ms: number) {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 5_000) {
      await clock.finish(monitor.read())
      await clock.advance(5_000)
    }
    return monitor.latest()?.verdict.problems.map(({ kind }) => kind)
  }
  return { ...world, monitor, problemsAfter }
}

describe('HealthMonitor', () => {
  it('does not call a cluster healthy before its first comparison', async () => {
    const { clock, monitor, problemsAfter } = await setUp('gc-off')
    expect((await clock.finish(monitor.read())).verdict.outcome).toBe('incomplete')
    await problemsAfter(5_000)
    expect(monitor.latest()?.verdict.outcome).toBe('healthy')
  })

  it('compares a clean DingoDB every five minutes, and at once after a refresh', async () => {
    const { monitor, problemsAfter } = await setUp('gc-off')
    await problemsAfter(295_000)
    expect(monitor.latest()?.comparisonId).toBe(1)
    await problemsAfter(15_000)
    expect(monitor.latest()?.comparisonId).toBe(2)
    monitor.invalidate()
    await problemsAfter(5_000)
    expect(monitor.latest()?.comparisonId).toBe(3)
  })

  it('compares again soon after a call has failed', async () => {
    const { cluster, problemsAfter } = await setUp('gc-off')
    for (const { answers } of cluster.stores) answers['TxnScanLock'] = () => Promise.reject(new Error('Refused.'))
    expect(await problemsAfter(10_000)).toEqual(['not-checked'])
    for (const { answers } of cluster.stores) delete answers['TxnScanLock']
    expect(await problemsAfter(20_000)).toEqual([])
  })

  it('does not keep the findings of a comparison after a store has returned', async () => {
    const { cluster, begin, problemsAfter } = await setUp('store-down')
    await begin()
    expect(await problemsAfter(120_000)).toEqual(['store-offline', 'degraded'])
    await cluster.start(cluster.store(20_003))
    expect(await problemsAfter(15_000)).toEqual([])
  })

  it("reads the SQL layer's tables again after a refresh", async () => {
    const { cluster, monitor, problemsAfter } = await setUp('gc-off')
    for (const { answers } of cluster.stores) answers['TxnScan'] = () => Promise.reject(new Error('Refused.'))
    expect(await problemsAfter(5_000)).toContain('tables-unreadable')
    for (const { answers } of cluster.stores) delete answers['TxnScan']
    monitor.invalidate()
    expect(await problemsAfter(5_000)).not.toContain('tables-unreadable')
  })

  it.each([30, 35, 40, 45, 50, 55])(
    "reads the SQL layer's tables when the stores return after %d s",
    async (seconds) => {
      const { cluster, problemsAfter } = await setUp('gc-off')
      await problemsAfter(5_000)
      for (const store of cluster.stores) await cluster.stop(store)
      expect(await problemsAfter(seconds * 1_000)).toContain('tables-unreadable')
      for (const store of cluster.stores) await cluster.start(store)
      expect(await problemsAfter(10_000)).not.toContain('tables-unreadable')
    },
  )

  it('keeps comparing after a requested comparison has found what no automatic one looks for', async () => {
    const { clock, cluster, monitor, problemsAfter } = await setUp('gc-off', { withVectors: true })
    const index = cluster.region(VECTOR_REGION_ID).index!
    index.stored += 1
    await clock.finish(monitor.compare())
    cluster.regions.delete(1_011)
    monitor.invalidate()
    expect(await problemsAfter(60_000)).toEqual(['hole', 'index-incomplete'])
    index.stored -= 1
    await clock.finish(monitor.compare())
    expect(await problemsAfter(60_000)).toEqual(['hole'])
  })

  it('lets the comparison that a user has asked for replace the one in flight', async () => {
    const { clock, monitor, begin } = await setUp('unknown-region')
    await begin()
    await clock.finish(monitor.read())
    const [first, second] = await clock.finish(Promise.all([monitor.compare(), monitor.compare()]))
    expect(first).toBe(second)
    expect(monitor.lastComparison()).toBe(first)
    expect(monitor.latest()?.verdict.problems.map(({ kind }) => kind)).toEqual(['unknown-region', 'hole'])
  })
})
