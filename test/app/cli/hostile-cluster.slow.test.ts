import { expect, it } from 'vitest'
import { MEBIBYTE, MAX_REGIONS } from '#base/budget'
import { RegionMapSchema } from '#proto/dingodb/common_pb'
import { GetRegionMapResponseSchema } from '#proto/dingodb/coordinator_pb'
import type { TxnScanLockRequest } from '#proto/dingodb/store_pb'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { answerWith, endlessKeys, setUp } from './hostile-cluster'

it('stops reading locks that are too large together, and says so', async () => {
  const keyAfter = endlessKeys()
  const extraData = new Uint8Array(8 * MEBIBYTE)
  const { run } = await setUp({
    TxnScanLock: (request) => {
      const key = keyAfter((request as TxnScanLockRequest).startKey)
      return { locks: [{ key, extraData }], hasMore: true, endKey: key }
    },
  })
  expect((await run('lock', 'list', '--region', '1055')).stderr).toContain('at most 256 MiB for a list of locks')
})

it('reads 200,000 regions of a larger map, and reports the others in the overview and in doctor', async () => {
  const map = answerWith(GetRegionMapResponseSchema.field.regionmap, RegionMapSchema.field.regions, 1_500_000)
  const { cluster, clock, run } = await setUp({ GetRegionMap: () => map })
  const client = cluster.client()
  const overviews = new QuickOverviews(new ClusterReader({ kind: 'local', client }, clock))
  expect(await clock.finish(overviews.read())).toMatchObject({ regionCount: MAX_REGIONS, regionsLeftOut: 1_300_000 })
  const { stdout, stderr } = await run('doctor')
  expect(stdout, stderr).toContain('1,300,000 regions were not read. This program reads at most 200,000 regions.')
  // The regions of these keys and replicas may be among the others.
  expect(stdout).not.toMatch(/belongs? to no region|unexpected replica/)
})
