import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { plainOf } from '#database/rpc/messages/plain'
import { storeOf } from '#database/rpc/messages/store'
import { StoreOwnMetricsSchema, StoreSchema } from '#proto/dingodb/common_pb'
import { buildOverview, type OverviewSources } from '#tools/inspection/overview/overview'
import { noCoordinators } from '../support/maps'

function storeThatReports(own: { readonly systemTotalCapacity?: bigint; readonly systemFreeCapacity?: bigint }) {
  const reports = new Map([[20_001, { own: plainOf(create(StoreOwnMetricsSchema, own)), regions: new Map() }]])
  const stores = [storeOf(create(StoreSchema, { id: 20_001n }))]
  const maps = { coordinators: noCoordinators, stores, reports, names: { tables: [], vectorTables: [] } }
  const sources = {
    known: { facts: [], maps, concerns: {}, shares: new Map() },
    checks: { coordinators: new Map(), stores: new Map(), unreachableStores: new Map(), faults: [] },
    remembered: { lastAnswers: new Map(), heartbeatsMs: new Map() },
    nowMs: 0,
    error: undefined,
  }
  return buildOverview(sources as unknown as OverviewSources).stores[0]
}

describe('disk space in the overview', () => {
  it('distinguishes a full disk from one that was not measured', () => {
    expect(storeThatReports({ systemTotalCapacity: 160n, systemFreeCapacity: 40n })).toMatchObject({
      totalBytes: 160,
      freeBytes: 40,
    })
    expect(storeThatReports({ systemTotalCapacity: 160n })).toMatchObject({ totalBytes: 160, freeBytes: 0 })
    expect(storeThatReports({})).toMatchObject({ totalBytes: undefined, freeBytes: undefined })
  })
})
