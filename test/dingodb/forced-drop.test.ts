import { expect, it } from 'vitest'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { dropRegion } from '#tools/operations/create-and-drop-region'
import { CHANGED_REGION_ID, clusterToChange } from './cluster-to-change'

it('lets a store of DingoDB that was down during a forced drop delete its rows when it returns', async () => {
  const { clock, cluster } = await clusterToChange()
  const store = cluster.store(20_003)
  await clock.finish(cluster.stop(store))
  await clock.advance(60_000)
  const client = cluster.client({ readOnly: false })
  await clock.finish(
    dropRegion(new ClusterReader({ kind: 'local', client }, clock), CHANGED_REGION_ID, { force: true }),
  )
  expect([...store.undeletedRegionIds]).toEqual([CHANGED_REGION_ID])
  await clock.finish(cluster.start(store))
  await clock.advance(10_000)
  expect([...store.undeletedRegionIds]).toEqual([])
})
