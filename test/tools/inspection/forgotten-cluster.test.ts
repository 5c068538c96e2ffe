import { create } from '@bufbuild/protobuf'
import { describe, expect, it, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { storeOf } from '#database/rpc/messages/store'
import { RegionSchema, StoreMetricsSchema, StoreSchema } from '#proto/dingodb/common_pb'
import { GetCoordinatorMapResponseSchema } from '#proto/dingodb/coordinator_pb'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'

/** With coordinators that can be silenced. */
function someCluster() {
  const world = { answers: true, looks: 0 }
  const answer = (value: unknown) => () => {
    if (!world.answers) return Promise.reject(new Error('no answer'))
    world.looks += 1
    return Promise.resolve(value)
  }
  const refuse = () => Promise.reject(new SandboxError('RPC_FAILED', 'refused'))
  const client = {
    onCall: () => () => undefined,
    inspection: {
      coordinatorMap: answer(create(GetCoordinatorMapResponseSchema)),
      stores: answer([]),
      regionMap: answer({ regions: [create(RegionSchema, { id: 80_001n })] }),
      storeMetrics: answer([]),
      jobs: () => Promise.resolve([]),
      clusterState: refuse,
      timestampInfo: refuse,
      safePoint: refuse,
      node: () => ({ versionTag: refuse }),
    },
    tables: { schemas: answer([]), list: answer([]) },
    transactionalReads: { scan: () => [] },
  } as unknown as ClusterClient
  return { world, client }
}

describe('cached data of a cluster', () => {
  it('shows the last data while the coordinators do not answer', async () => {
    const clock = new SimulatedClock()
    const { world, client } = someCluster()
    const reader = new ClusterReader({ kind: 'local', client }, clock)
    const overviews = new QuickOverviews(reader)
    expect((await overviews.read()).regionCount).toBe(1)
    world.answers = false
    await clock.advance(10_000)
    expect(await overviews.read()).toMatchObject({ regionCount: 1, error: { code: 'INTERNAL' } })
  })

  it('reads the reports of a large remote cluster only for the screens, and every five minutes', async () => {
    const clock = new SimulatedClock()
    const { client } = someCluster()
    const regions = Array.from({ length: 10_001 }, (_, at) =>
      create(RegionSchema, { id: BigInt(at + 1), leaderStoreId: 7n }),
    )
    const storeMetrics = vi.fn(() => Promise.resolve([create(StoreMetricsSchema, { id: 7n })]))
    Object.assign(client.inspection, {
      stores: () => Promise.resolve([storeOf(create(StoreSchema, { id: 7n }))]),
      regionMap: () => Promise.resolve({ regions: [...regions] }),
      storeMetrics,
    })
    const reader = new ClusterReader({ kind: 'remote', client }, clock)
    await clock.finish(reader.maps())
    await clock.advance(10_000)
    expect(storeMetrics).not.toHaveBeenCalled()
    for (const expected of [1, 1, 2]) {
      await clock.finish(reader.mapsOrLast())
      await clock.advance(200_000)
      expect(storeMetrics).toHaveBeenCalledTimes(expected)
    }
    expect((await clock.finish(reader.maps())).reports.size).toBe(1)
  })
})
