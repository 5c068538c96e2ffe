import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { requestContextOf } from '#database/client/regions/region-route'
import type { NodeHooks } from '#database/cluster/node/node-platform'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import { StoreNode } from '#database/store/store-node'
import { StorageEngine } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { TestCluster } from '#test/support/test-cluster'
import { replaceMethod } from '#test/tools/simulation/cluster/mutants/mutant'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { pointAt, VectorPartition } from './support/vector-region'

const { vectorAdd, vectorDelete, vectorSearch } = IndexService.method
const ONE_STORE = { coordinators: 1, stores: 1 }
/** The number of vectors that fill three pages of a scan. */
const COUNT = 1_200

/** Starts a store with the vectors (1, 0) to (1200, 0). `beforePage` runs whenever a scan reads a page. */
async function start(beforePage: (store: StoreNode, page: number) => unknown = () => undefined) {
  const scans = { pages: 0, closed: 0 }
  const watchScans = (store: StoreNode) =>
    replaceMethod(store.storage, 'newReader', (newReader) => async (context) => {
      const reader = await newReader(context)
      replaceMethod(reader, 'scan', (openScan) => (options) => {
        const scan = openScan(options)
        return {
          async next(maxCount, maxBytes) {
            await beforePage(store, ++scans.pages)
            return scan.next(maxCount, maxBytes)
          },
          close: () => scan.close().then(() => void scans.closed++),
        }
      })
      return reader
    })
  const hooks = (): NodeHooks => ({
    transport: (transport) => transport,
    group: (group) => group,
    opened: ({ role }) => void (role instanceof StoreNode && watchScans(role)),
  })
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology: ONE_STORE, hooks })
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  const vectors = await VectorPartition.create(cluster, {}, 1n)
  await vectors.add(...Array.from({ length: COUNT }, (_, position) => pointAt(position + 1)))
  const route = await vectors.routeOf()
  const channel = simulated.createChannels().to(route.leader ?? '')
  return { cluster, vectors, scans, channel, context: requestContextOf(route) }
}

describe('a search', () => {
  it.each(['hnsw', 'ivf-flat', 'ivf-pq', 'bruteforce'] as const)('is exact in a table with %s', async (type) => {
    const hnsw = type === 'hnsw' ? { nlinks: 2, efConstruction: 1, maxElements: 1 } : undefined
    const vectors = await VectorPartition.create(await TestCluster.start(ONE_STORE), { type, hnsw }, 1n)
    await vectors.add(...Array.from({ length: 50 }, (_, position) => pointAt(position + 1, (position * 7) % 50)))
    // The ids 9 and 45 are equally near.
    expect(await vectors.nearest(7, 2)).toEqual([2, 9])
  })

  it.each([StorageEngine.STORE_ENG_MONO_STORE, StorageEngine.STORE_ENG_MEMORY])(
    'finds each write as soon as it is confirmed, and no expired vector (engine %i)',
    async (engine) => {
      const cluster = await TestCluster.start(ONE_STORE)
      const vectors = await VectorPartition.create(cluster, {}, 1n, engine)
      await vectors.add(pointAt(1), pointAt(2), pointAt(3))
      await vectors.add(pointAt(1, 9))
      await vectors.call(vectorDelete, { ids: [999n, 2n] })
      await vectors.call(vectorAdd, { vectors: [pointAt(4)], ttl: 500n })
      expect(await vectors.nearest(0)).toEqual([3, 4, 1])
      await cluster.run(cluster.env.clock.sleep(600))
      expect(await vectors.nearest(0)).toEqual([3, 1])
    },
  )

  it('finds a far vector that a post-filter wants', async () => {
    const { vectors } = await start()
    await vectors.add(pointAt(COUNT, COUNT, 'b'))
    const request = { parameter: { topN: 1 }, vectorWithIds: [pointAt(0, 0, 'b')] }
    const { batchResults } = await vectors.call(vectorSearch, request)
    expect(batchResults).toMatchObject([{ vectorWithDistances: [{ vectorWithId: { id: BigInt(COUNT) } }] }])
  })

  it('sees one moment, although vectors are written during its scan', async () => {
    const { vectors, channel, context } = await start((_store, page) =>
      page === 2 ? channel.unary(vectorAdd, { context, vectors: [pointAt(1, 5_000), pointAt(COUNT, 0)] }) : undefined,
    )
    expect(await vectors.nearest(0)).toEqual([1, 2, 3])
    expect(await vectors.nearest(0)).toEqual([COUNT, 2, 3])
  })

  it('fails rather than leave out vectors if its region is split during the scan', async () => {
    const { cluster, channel, context } = await start((_store, page) => (page === 2 ? split() : undefined))
    const regionId = Number(context.regionId)
    const { entry } = await cluster.run(cluster.client.regions.get(regionId))
    const split = (): Promise<number> => cluster.client.regions.split(vectorKeyIn(entry, 1_000n), { wait: true })
    const request = { context, parameter: { topN: 1 }, vectorWithIds: [pointAt(0)] }
    const { error, batchResults } = await cluster.run(channel.unary(vectorSearch, request, { timeoutMs: 60_000 }))
    expect([error?.errcode, batchResults]).toEqual([Errno.EREGION_VERSION, []])
  })

  it('lets the event loop turn between pages, so that heartbeats are not held up', async () => {
    const events: string[] = []
    const { vectors } = await start((store) => {
      events.push('page')
      store.options.env.clock.atEndOfTurn(() => events.push('turn'))
    })
    await vectors.nearest(0)
    expect(events.slice(0, 7)).toEqual(['page', 'turn', 'page', 'turn', 'page', 'turn', 'page'])
  })

  it('reads shorter pages for many queries', async () => {
    const { vectors, scans } = await start()
    const vectorWithIds = Array.from({ length: 4_000 }, () => ({ vector: pointAt(1).vector }))
    await vectors.call(vectorSearch, { parameter: { topN: 1 }, vectorWithIds })
    expect(scans.pages).toBeGreaterThan(9)
  })

  it('stops, and closes its scan, when its caller has given up', async () => {
    const { cluster, scans, channel, context } = await start((store) => store.options.env.clock.sleep(100))
    const request = { context, parameter: { topN: 1 }, vectorWithIds: [pointAt(0)] }
    const search = cluster.run(channel.unary(vectorSearch, request, { timeoutMs: 50 }))
    await expect(search).rejects.toMatchObject({ code: 'RPC_DEADLINE_EXCEEDED' })
    await cluster.run(cluster.env.clock.sleep(1_000))
    expect(scans).toEqual({ pages: 1, closed: 1 })
  })
})
