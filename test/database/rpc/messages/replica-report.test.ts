import { create, toBinary } from '@bufbuild/protobuf'
import { expect, test } from 'vitest'
import { replicaReportMessage, replicaReportOf } from '#database/rpc/messages/replica-report'
import { RegionMetricsSchema, StoreRegionState } from '#proto/dingodb/common_pb'
import { definition } from '#test/database/store/support/region-messages'

const frozen = { maxAppliedTs: 2n ** 62n + 1n, maxEndingTs: 2n ** 62n, safePoint: 3n }
const running = {
  id: 7n,
  leaderStoreId: 20001n,
  storeRegionState: StoreRegionState.MERGING,
  regionDefinition: definition(7),
  snapshotEpochVersion: 2n ** 63n - 1n,
  braftStatus: { term: 4n, stableFollowers: { 'two:20102:0': { nextIndex: 12n } } },
}
const unmeasured = create(RegionMetricsSchema, { ...running, sandbox: {} })
const measured = create(RegionMetricsSchema, {
  ...running,
  rowCount: 3n,
  regionSize: 900n,
  minKey: Uint8Array.of(1),
  maxKey: Uint8Array.of(2),
  lastUpdateMetricsLogIndex: 11n,
  lastUpdateMetricsVersion: 2n,
  lastUpdateMetricsTimestamp: 1_700_000_000_000n,
  sandbox: { lastChangeJobId: 9n, currentSize: 300n, frozen: { ...frozen, logIndex: 10n } },
})

test('reads the report of a replica as numbers, but keeps all bits of timestamps', () => {
  expect(replicaReportOf(measured)).toMatchObject({
    regionId: 7,
    state: 'MERGING',
    lastChangeJobId: 9,
    frozen: { ...frozen, logIndex: 10 },
    raft: { term: 4, stableFollowers: { 'two:20102:0': { nextIndex: 12 } } },
    stats: { keyCount: 3, sizeBytes: 900, currentBytes: 300 },
  })
  expect(replicaReportOf(unmeasured).stats).toBeUndefined()
})

test.each([
  ['measured', measured],
  ['not measured', unmeasured],
  ['removed', create(RegionMetricsSchema, { id: 7n, storeRegionState: StoreRegionState.DELETED })],
])('writes the same report that it has read of a replica that is %s', (_, message) => {
  const written = replicaReportMessage(replicaReportOf(message))
  expect(toBinary(RegionMetricsSchema, written)).toEqual(toBinary(RegionMetricsSchema, message))
})

test.each([Infinity, NaN, 2 ** 63])('reports a replica without its stats if one of them is %d', (value) => {
  const report = replicaReportOf(measured)
  for (const name of ['sizeBytes', 'currentBytes', 'keyCount', 'collectedAtMs']) {
    const message = replicaReportMessage({ ...report, stats: { ...report.stats!, [name]: value } })
    expect(replicaReportOf(message)).toEqual({ ...report, stats: undefined })
  }
})

test('accepts the report of a replica whose size is too large for a number', () => {
  expect(replicaReportOf({ ...measured, regionSize: 2n ** 63n - 1n })).toMatchObject({ regionId: 7, stats: undefined })
})

test('stays small if the replica has long keys', () => {
  const report = replicaReportOf(measured)
  const key = new Uint8Array(57_000)
  const message = replicaReportMessage({ ...report, stats: { ...report.stats!, minKey: key, maxKey: key } })
  expect(toBinary(RegionMetricsSchema, message).length).toBeLessThan(2_000)
})
