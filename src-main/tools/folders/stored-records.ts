// Reads the column family `meta` of a store or a coordinator. DingoDB and this program store the same messages there,
// and a coordinator's keys are all that differs.

import { create, fromBinary, type DescMessage, type MessageShape } from '@bufbuild/protobuf'
import { shortHex } from '#base/bytes/hex'
import { printableLine } from '#base/strings/visible-text'
import * as ownTables from '#database/coordinator/meta/meta-table'
import type { KeyBounds } from '#database/model/key-range'
import { systemColumnFamily } from '#database/raw-engines/column-family'
import type { FileDamage } from '#database/raw-engines/native-files/stored-database'
import { decodeHeaderPayload } from '#database/raw-engines/range-stream/range-decoder'
import { INGEST_MARKER_PREFIX } from '#database/raw-engines/range-stream/range-ingester'
import { metaColumnFamily, recordKeyPrefixes } from '#database/store/meta/meta-storage'
import { text } from '#locales/tools/text'
import { RegionMetricsSchema, StoreSchema } from '#proto/dingodb/common_pb'
import {
  IdEpochInternalSchema,
  RegionInternalSchema,
  SchemaInternalSchema,
  TableInternalSchema,
  TenantInternalSchema,
} from '#proto/dingodb/coordinator_internal_pb'
import { JobSchema, RegionCmdSchema } from '#proto/dingodb/coordinator_pb'
import { IndexDefinitionWithIdSchema } from '#proto/dingodb/meta_pb'
import { RaftMetaSchema, RegionChangeRecordSchema, RegionSchema } from '#proto/dingodb/store_internal_pb'
import { AppliedMetaSchema } from '#proto/sandbox/coordinator_meta_pb'
import { FIRST_SPARE_ID } from '../inspection/folder-source'
import type { NodeFolder } from './node-folder'

type OnDamage = (damage: FileDamage) => void

const hasValidId = (definition: unknown): boolean => {
  const { id = 0n } = (definition ?? {}) as { readonly id?: bigint }
  return id >= 0n && id < FIRST_SPARE_ID
}

/** Returns a function that decodes all records with a prefix. One that cannot be read counts as damage, and is left out. */
const recordReader =
  (folder: NodeFolder, onDamage: OnDamage) =>
  async <Desc extends DescMessage>(prefix: string, schema: Desc): Promise<Array<MessageShape<Desc>>> =>
    (await folder.readAll(metaColumnFamily, prefix, onDamage)).flatMap(({ key, value }) => {
      try {
        const message = fromBinary(schema, value, { readUnknownFields: false })
        if ('definition' in message && !hasValidId(message.definition)) throw new RangeError('The id is not valid.')
        return [message]
      } catch {
        const record = printableLine(`${prefix}${shortHex(key.subarray(prefix.length))}`)
        const { path } = folder.directory
        onDamage({ kind: 'writes', path, reason: text('folders.damagedRecord', { record, path }) })
        return []
      }
    })

/** The records of a store. */
export type StoreRecords = Awaited<ReturnType<typeof readStoreRecords>>

/** Reads all records of a store, and none of its rows. @throws the errors of `NodeFolder` */
export async function readStoreRecords(folder: NodeFolder, onDamage: OnDamage) {
  const read = recordReader(folder, onDamage)
  const records = await folder.readAll(metaColumnFamily, recordKeyPrefixes.region, onDamage)
  const markers = await folder.readAll(systemColumnFamily, INGEST_MARKER_PREFIX, onDamage)
  return {
    regions: await read(recordKeyPrefixes.region, RegionSchema),
    /** The bytes of each record `META_REGION_id`, by its key. */
    regionBytes: new Map(records.map(({ key, value }) => [new TextDecoder().decode(key), value])),
    applied: new Map((await read(recordKeyPrefixes.raft, RaftMetaSchema)).map((each) => [each.regionId, each])),
    changes: await read(recordKeyPrefixes.change, RegionChangeRecordSchema),
    commands: await read(recordKeyPrefixes.command, RegionCmdSchema),
    metrics: new Map((await read('METRICS_REGION_', RegionMetricsSchema)).map((each) => [each.id, each])),
    /** The ranges of stored keys for which the store has received only a part of a snapshot. */
    partialRanges: markers.map(({ value }): KeyBounds => {
      try {
        return decodeHeaderPayload(value).range
      } catch {
        // Then the marker may be about any key.
        return {}
      }
    }),
  }
}

/** The prefixes of a coordinator's keys (coordinator/coordinator_prefix.h in DingoDB). */
const dingoPrefixes = {
  stores: 'METAFLTSTORE___',
  schemas: 'METAFLTSCHEMA__',
  tables: 'METAFLTTABLE___',
  deletedTables: 'METADSKDTABLE__',
  indexes: 'METAFLTINDEX___',
  regions: 'METAFLTREGION__',
  jobs: 'METAFLTJOB_',
  archivedJobs: 'METADSKDJOB__',
}
/** The counter of DingoDB that holds the index of the last applied entry. */
const APPLIED_INDEX_COUNTER = 22n

/** The metadata of a coordinator. */
export type CoordinatorRecords = Awaited<ReturnType<typeof readCoordinatorRecords>>

/** Reads the metadata of a coordinator, without the keyrings of stores. @throws the errors of `NodeFolder` */
export async function readCoordinatorRecords(folder: NodeFolder, onDamage: OnDamage) {
  const read = recordReader(folder, onDamage)
  const isOwn = folder.own !== undefined
  const prefixOf = (name: keyof typeof dingoPrefixes) => (isOwn ? `${ownTables[name].prefix}_` : dingoPrefixes[name])
  const appliedIndex = isOwn
    ? (await read('APPLIED', AppliedMetaSchema))[0]?.index
    : (await read('METAFLTIDEPOCH_', IdEpochInternalSchema)).find(({ id }) => id === APPLIED_INDEX_COUNTER)?.value
  const indexes = isOwn
    ? await read(prefixOf('indexes'), IndexDefinitionWithIdSchema)
    : (await read(prefixOf('indexes'), TableInternalSchema)).map(({ id, schemaId, tenantId, definition }) => {
        const { name = '', tablePartition: indexPartition, replica = 0, indexParameter } = definition ?? {}
        const indexDefinition = { name, indexPartition, replica, indexParameter }
        const indexId = { entityId: id, parentEntityId: schemaId }
        return create(IndexDefinitionWithIdSchema, { indexId, tenantId, indexDefinition })
      })
  return {
    appliedIndex: BigInt(appliedIndex ?? 0),
    stores: (await read(prefixOf('stores'), StoreSchema)).map((store) => ({ ...store, keyring: '' })),
    tenants: await read('METAFLTTENANT__', TenantInternalSchema),
    schemas: await read(prefixOf('schemas'), SchemaInternalSchema),
    tables: await read(prefixOf('tables'), TableInternalSchema),
    droppedTableIds: new Set((await read(prefixOf('deletedTables'), TableInternalSchema)).map(({ id }) => id)),
    indexes,
    regions: await read(prefixOf('regions'), RegionInternalSchema),
    jobs: await read(prefixOf('jobs'), JobSchema),
    archivedJobs: await read(prefixOf('archivedJobs'), JobSchema),
  }
}
