import { beforeEach, describe, expect, it } from 'vitest'
import type { LoadPattern } from '#app/session/common/write-load'
import type { LoadRate, WriteLoadView } from '#app/session/session-view'
import { WriteLoad } from '#app/session/write-load'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'

const bytes = (text: string) => new TextEncoder().encode(text)

let cluster: SteppedCluster
let load: WriteLoad
let shown: WriteLoadView | undefined
let samplerCount = 0
const metrics = {
  watch: () => {
    samplerCount += 1
    return () => void (samplerCount -= 1)
  },
}
let tableId: number

beforeEach(async () => {
  cluster = await SteppedCluster.withRegion()
  const { client, stepping } = cluster
  const table = await cluster.run(
    client.tables.create({ name: 'people', partitions: { boundaries: [bytes('g'), bytes('m')] } }),
  )
  tableId = table.tableId
  samplerCount = 0
  load = new WriteLoad({ reader: new ClusterReader({ kind: 'local', client }), stepping, metrics })
  load.onChange(() => (shown = load.view))
})

const start = (rate: LoadRate, pattern?: LoadPattern) => cluster.run(load.start(tableId, rate, pattern))
const advance = (timeMs: number) => cluster.simulated.simulation.clock.advance(timeMs)
const writesIn = async (timeMs: number) => {
  const before = shown?.writes ?? 0
  await advance(timeMs)
  return (shown?.writes ?? 0) - before
}

/** Without the prefixes of the partitions. */
async function userKeys(): Promise<string[]> {
  const { kv, tables } = cluster.client
  const keys = tables.keys(await tables.get('people'))
  const found: string[] = []
  for (const range of keys.ranges(new Uint8Array(), undefined)) {
    for await (const { key } of kv.scan(range)) found.push(new TextDecoder().decode(keys.decode(key)))
  }
  return found
}

describe('WriteLoad', () => {
  it('writes 100 rows per second to 20 keys of each region, and removes them at the end', async () => {
    await start('steady')
    expect(shown).toMatchObject({ tableId, tableName: 'people', rate: 'steady', writes: 0, errors: 0 })
    await advance(1_000)
    const writes = await writesIn(2_000)
    expect(writes).toBeGreaterThan(190)
    expect(writes).toBeLessThan(210)
    const keys = await cluster.run(userKeys())
    expect(keys).toHaveLength(60)
    expect([keys[0], keys[20], keys[59]]).toEqual(['!load-01', 'g!load-01', 'm!load-20'])
    load.stop()
    expect(shown).toBeUndefined()
    await cluster.until(async () => (await userKeys()).length === 0)
  })

  it('writes to both parts of a region that is split before or while it runs', async () => {
    const { tables, regions } = cluster.client
    const keys = tables.keys(await cluster.run(tables.get('people')))
    await cluster.run(regions.split(keys.encode(bytes('c'))))
    await start('steady')
    await advance(1_000)
    await cluster.run(regions.split(keys.encode(bytes('t'))))
    await advance(3_000)
    expect(await writesIn(2_000)).toBeGreaterThan(190)
    expect(await writesIn(2_000)).toBeLessThan(210)
    const starts = (await cluster.run(userKeys())).map((key) => key.split('!')[0])
    expect([...new Set(starts)]).toEqual(['', 'c', 'g', 'm', 't'])
    load.stop()
    await cluster.until(async () => (await userKeys()).length === 0)
  })

  it.each([
    ['even', /^a!load-0.* z!load-0\d$/],
    ['hot-range', /n!load-1.* q!load-1/],
    ['hot-key', /d!load-01/],
    ['append', /^zz!load-0000000001 zz!load-0000000002 /],
  ] as const)('writes 100 rows per second with the pattern %s, and removes only those', async (pattern, written) => {
    const { tables, kv } = cluster.client
    const keys = tables.keys(await cluster.run(tables.get('people')))
    const own = ['d', 'n!', 'nora', 'zzz']
    for (const key of own) await cluster.run(kv.put(keys.encode(bytes(key)), bytes('mine')))
    await start('steady', pattern)
    await advance(1_000)
    expect(shown).toMatchObject({ pattern, errors: 0, writes: expect.closeTo(100, -1.3) as number })
    expect((await cluster.run(userKeys())).filter((key) => !own.includes(key)).join(' ')).toMatch(written)
    load.stop()
    await cluster.until(async () => (await userKeys()).join() === own.join())
  })

  it('writes as much as the cluster takes, with at most 24 writes in flight', async () => {
    const [, ...stores] = cluster.host.nodes().map(({ nodeId }) => nodeId)
    for (const from of stores) {
      for (const to of stores) if (from !== to) await cluster.host.faults.delayLink(from, to, 50, 'one-way')
    }
    await start('maximum')
    await advance(1_000)
    const writes = await writesIn(2_000)
    expect(writes).toBeGreaterThan(300)
    expect(writes).toBeLessThanOrEqual((24 * 2_000) / 100)
  })

  it('continues after the loss of a leader, without errors', async () => {
    await start('steady')
    await advance(1_000)
    const [region] = await cluster.run(cluster.client.regions.scan({ start: bytes('r'), end: bytes('s') }))
    const { status } = await cluster.run(cluster.client.regions.get(region!.id))
    await cluster.run(cluster.host.killNode(status.lastLeaderId!))
    await advance(5_000)
    expect(await writesIn(1_000)).toBeGreaterThan(90)
    expect(shown?.errors).toBe(0)
  })

  it('counts errors without a majority, and recovers without a burst', async () => {
    const [, first = 0, second = 0] = cluster.host.nodes().map(({ nodeId }) => nodeId)
    await start('steady')
    await cluster.run(cluster.host.killNode(first))
    await cluster.run(cluster.host.killNode(second))
    await advance(12_000)
    expect(shown?.errors).toBeGreaterThan(0)
    await cluster.run(cluster.host.startNode(first))
    await advance(6_000)
    const writes = await writesIn(2_000)
    expect(writes).toBeGreaterThan(150)
    expect(writes).toBeLessThan(210)
  })

  it('counts no errors if the disks need two seconds for a write', async () => {
    await start('steady')
    for (const { nodeId, role } of cluster.host.nodes()) {
      if (role === 'store') await cluster.run(cluster.host.faults.slowDisk(nodeId, 2_000))
    }
    await advance(20_000)
    expect(await writesIn(10_000)).toBeGreaterThan(0)
    expect(shown?.errors).toBe(0)
  })

  it('pauses with the cluster', async () => {
    await start('steady')
    await advance(1_000)
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut', regionId: cluster.regionId }))
    const traceId = await cluster.tracePut('a', '1')
    const paused = await cluster.nextPause(traceId)
    await advance(2_000)
    expect(await writesIn(20_000)).toBe(0)
    await cluster.step(paused, 'continue')
    await advance(1_000)
    expect(await writesIn(1_000)).toBeGreaterThan(90)
    expect(shown?.errors).toBe(0)
  })

  it('has the metrics sampled more often until the cluster closes, and then starts no more', async () => {
    await start('steady')
    expect(samplerCount).toBe(1)
    load.close()
    await start('steady')
    expect([await writesIn(3_000), samplerCount]).toEqual([0, 0])
  })

  it('ends when its table is dropped', async () => {
    await start('steady')
    await cluster.run(cluster.client.tables.drop('people'))
    await cluster.until(() => shown === undefined)
  })
})
