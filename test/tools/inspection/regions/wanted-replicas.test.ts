import { expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { wantedReplicasOf } from '#tools/inspection/regions/wanted-replicas'

const META_REGION_ID = 1_001

it.each([
  { ofSystemTables: 3, voters: 1, lacksReplicas: true },
  { ofSystemTables: 1, voters: 1, lacksReplicas: false },
  { ofSystemTables: 2, voters: 2, lacksReplicas: false },
  // With 0, the tables have the coordinators' default, which no call returns.
  { ofSystemTables: 0, voters: 1, lacksReplicas: false },
  { ofSystemTables: 0, voters: 2, lacksReplicas: true },
])(
  'judges a SQL catalogue with $voters replicas by system tables that ask for $ofSystemTables',
  async ({ ofSystemTables, voters, lacksReplicas }) => {
    const clock = new SimulatedClock()
    const cluster = await FakeDingoDB.open({ clock })
    onTestFinished(() => cluster.close())
    const region = cluster.region(META_REGION_ID)
    region.storeIds = region.storeIds.slice(0, voters)
    const maps = await clock.finish(new ClusterReader({ kind: 'remote', client: cluster.client() }).maps())
    for (const { schema, definition } of maps.names.tables) if (schema === 'MYSQL') definition.replica = ofSystemTables
    const { entry } = maps.regions.find((each) => each.entry.id === META_REGION_ID)!
    expect(wantedReplicasOf(entry, maps) > voters).toBe(lacksReplicas)
  },
)
