import { expect, it } from 'vitest'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { CHANGED_REGION_ID, clusterToChange } from './cluster-to-change'

it('prints the records of the stores of DingoDB that answer', async () => {
  const { cluster, run } = await clusterToChange()
  await cluster.stop(cluster.store(20_003))
  const { stdout } = await run('region show 1055 --record')
  expect(stdout).toMatch(/META_REGION_1055 on .*20001.*20002 \(\d+ bytes\):\n {2}id: 1055/)
  expect(stdout).toContain('No record from store 20003.')
})

it("does not count a replica's present state among its earlier ones", async () => {
  const { clock, cluster } = await clusterToChange()
  const client = cluster.client()
  const { replicas } = await clock.finish(
    readRegionDetail(new ClusterReader({ kind: 'local', client }, clock), CHANGED_REGION_ID),
  )
  expect(replicas[0]).toMatchObject({ fields: { state: 'NORMAL' }, earlierStates: ['NEW'] })
})
