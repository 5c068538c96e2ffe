import { create, toBinary } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import {
  autoIncrements,
  deletedRegions,
  deletedTables,
  regions,
  schemas,
  tables,
} from '#database/coordinator/meta/meta-table'
import type { RowCodec } from '#database/coordinator/meta/row-codecs'
import { requestFields } from '#database/coordinator/service/request-fields'
import { RegionState } from '#proto/dingodb/common_pb'
import {
  IdEpochInternalSchema,
  RegionInternalSchema,
  SchemaInternalSchema,
  TableInternalSchema,
} from '#proto/dingodb/coordinator_internal_pb'
import { QueryRegionRequestSchema } from '#proto/dingodb/coordinator_pb'

const LARGE = 2n ** 62n + 1n
const deleted = { id: 7n, epoch: 3n, state: RegionState.REGION_DELETED, deletedTimestamp: 9n }
const range = { startKey: Uint8Array.of(1), endKey: Uint8Array.of(2) }
const definition = { id: 7n, range, epoch: { confVersion: 1n, version: 2n }, peers: [{ storeId: 4n }] }
const merged = create(RegionInternalSchema, {
  ...deleted,
  definition,
  sandbox: { mergedInto: 8n, mergedAtVersion: 5n },
})
const table = create(TableInternalSchema, {
  id: 1n,
  schemaId: 2n,
  tenantId: 3n,
  definition: { name: 't', autoIncrement: LARGE, createTimestamp: 4n, deleteTimestamp: 5n },
})
const counter = (id: bigint, value: bigint) =>
  toBinary(IdEpochInternalSchema, create(IdEpochInternalSchema, { id, value }))

it.each<readonly [string, RowCodec<unknown>, Uint8Array, object]>([
  [
    'a merged region',
    deletedRegions,
    toBinary(RegionInternalSchema, merged),
    { changeCount: 3, mergedInto: { regionId: 8, version: 5 } },
  ],
  [
    'a child that never got a definition',
    deletedRegions,
    toBinary(RegionInternalSchema, create(RegionInternalSchema, deleted)),
    { id: 7, peers: [] },
  ],
  [
    'a dropped table',
    deletedTables,
    toBinary(TableInternalSchema, table),
    { name: 't', createdAtMs: 4, deletedAtMs: 5 },
  ],
  ['an auto-increment value of 63 bits', autoIncrements, counter(1n, LARGE), { id: 1, value: LARGE }],
])('reads the stored row of %s, and writes the same bytes again', (_name, codec, bytes, expected) => {
  const row = codec.decode(bytes)
  expect(row).toMatchObject(expected)
  expect(codec.encode(row)).toEqual(bytes)
})

it('reads rows with ids above 2^53, so that such a row cannot stop the coordinators', () => {
  const largest = Number.MAX_SAFE_INTEGER
  const region = create(RegionInternalSchema, { id: 7n, definition: { ...definition, partId: LARGE } })
  expect(regions.decode(toBinary(RegionInternalSchema, region))).toMatchObject({ id: 7, partitionId: largest })
  const schema = create(SchemaInternalSchema, { id: 2n, tenantId: LARGE })
  expect(schemas.decode(toBinary(SchemaInternalSchema, schema))).toMatchObject({ id: 2, tenantId: largest })
  const ofTenant = toBinary(TableInternalSchema, { ...table, tenantId: LARGE })
  expect(tables.decode(ofTenant)).toMatchObject({ id: 1, tenantId: largest })
})

it('accepts a request whose request id has 63 bits', () => {
  const request = create(QueryRegionRequestSchema, { regionId: 7n, requestInfo: { requestId: LARGE } })
  expect(requestFields(request).regionId).toBe(7)
})
