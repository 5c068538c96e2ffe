import { describe, expect, it, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { FakeCluster } from '#test/database/client/support/fake-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'

function setUp() {
  const client = new FakeCluster().client()
  const clock = new SimulatedClock()
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const namesInASecond = async () => {
    await clock.finish(clock.sleep(1_000))
    return (await reader.maps()).names.tables.map(({ name }) => name)
  }
  return { client, reader, namesInASecond }
}

describe('the names in the maps', () => {
  it('soon include a table that was created right after the catalogue had been read', async () => {
    const { client, reader, namesInASecond } = setUp()
    await reader.catalogue()
    await client.tables.create({ name: 'lesson' })
    await reader.maps()
    expect(await namesInASecond()).toEqual(['lesson'])
  })

  it('are not read again each time for a region whose table stays unknown', async () => {
    const { client, reader, namesInASecond } = setUp()
    await client.tables.create({ name: 'dropped' })
    const list = vi.spyOn(client.tables, 'list').mockResolvedValue([])
    await reader.maps()
    for (let second = 0; second < 5; second++) expect(await namesInASecond()).toEqual([])
    expect(list).toHaveBeenCalledTimes(2)
  })
})
