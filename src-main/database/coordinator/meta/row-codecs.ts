// Converts the rows of the coordinators' metadata to and from DingoDB's messages, in which they are on disk and in the log.
import { create, fromBinary, toBinary, type DescMessage, type MessageShape } from '@bufbuild/protobuf'
import type { RegionEntry } from '#database/model/region'
import type { Schema } from '#database/model/table'
import { jobMessage, jobOf } from '#database/rpc/messages/job'
import { lenient } from '#database/rpc/messages/lenient'
import { messageOf, plainOf, type Plain } from '#database/rpc/messages/plain'
import { regionEntryMessage, regionEntryOf } from '#database/rpc/messages/region'
import { storeMessage, storeOf } from '#database/rpc/messages/store'
import { tableDefinitionMessage, tableEntryOf } from '#database/rpc/messages/table'
import { StoreSchema } from '#proto/dingodb/common_pb'
import {
  IdEpochInternalSchema,
  RegionInternalSchema,
  SchemaInternalSchema,
  TableInternalSchema,
} from '#proto/dingodb/coordinator_internal_pb'
import { JobSchema } from '#proto/dingodb/coordinator_pb'
import { IndexDefinitionSchema, IndexDefinitionWithIdSchema, type IndexDefinition } from '#proto/dingodb/meta_pb'
import { RegionHistorySchema } from '#proto/sandbox/coordinator_meta_pb'
import { DecisionSchema, type Decision as DecisionMessage } from '#proto/sandbox/scheduling_pb'

/** Converts the rows of one table. */
export interface RowCodec<Row> {
  encode(row: Row): Uint8Array
  decode(bytes: Uint8Array): Row
}

function codec<Desc extends DescMessage, Row>(
  schema: Desc,
  toRow: (message: MessageShape<Desc>) => Row,
  toMessage: (row: Row) => MessageShape<Desc>,
): RowCodec<Row> {
  // Refusing a committed row, even one with an absurd id, would stop all coordinators at each start.
  const read = lenient(toRow)
  return { encode: (row) => toBinary(schema, toMessage(row)), decode: (bytes) => read(fromBinary(schema, bytes)) }
}

/** Returns a codec for rows that the coordinators mostly pass on to clients as they are. */
export const messageCodec = <Desc extends DescMessage>(schema: Desc): RowCodec<MessageShape<Desc>> =>
  codec(
    schema,
    (message) => message,
    (row) => row,
  )

export const storeCodec = codec(StoreSchema, storeOf, storeMessage)

export const jobCodec = codec(JobSchema, jobOf, jobMessage)

/** A region that was dropped, or merged into its neighbour. */
export interface DeletedRegion extends RegionEntry {
  /** The region that took its keys, and that region's version after the merge. */
  readonly mergedInto?: { readonly regionId: number; readonly version: number }
}

export const regionCodec = codec(
  RegionInternalSchema,
  (message): DeletedRegion => {
    const entry = regionEntryOf(message)
    if (message.sandbox === undefined) return entry
    const { mergedInto: regionId, mergedAtVersion: version } = plainOf(message.sandbox)
    return { ...entry, mergedInto: { regionId, version } }
  },
  (region) => {
    const { regionId, version } = region.mergedInto ?? {}
    const sandbox =
      region.mergedInto && messageOf(RegionHistorySchema, { mergedInto: regionId, mergedAtVersion: version })
    return { ...create(RegionInternalSchema), ...regionEntryMessage(region), sandbox }
  },
)

export const schemaCodec = codec(
  SchemaInternalSchema,
  ({ id, name, tenantId }): Schema => plainOf({ id, name, tenantId }),
  (schema) => messageOf(SchemaInternalSchema, schema),
)

export const tableCodec = codec(TableInternalSchema, tableEntryOf, (table) => {
  const { id, schemaId, tenantId } = table
  return { ...messageOf(TableInternalSchema, { id, schemaId, tenantId }), definition: tableDefinitionMessage(table) }
})

/** A vector table. Each of its regions has its id as `indexId`. */
export interface IndexEntry {
  readonly id: number
  readonly schemaId: number
  readonly tenantId: number
  /** The definition as the client wrote it, with the defaults of the coordinators. */
  readonly definition: IndexDefinition
}

export const indexCodec = codec(
  IndexDefinitionWithIdSchema,
  ({ indexId, tenantId, indexDefinition: definition = create(IndexDefinitionSchema) }): IndexEntry => ({
    ...plainOf({ id: indexId?.entityId ?? 0n, schemaId: indexId?.parentEntityId ?? 0n, tenantId }),
    definition,
  }),
  ({ id, schemaId, tenantId, definition }) => ({
    ...messageOf(IndexDefinitionWithIdSchema, { indexId: { entityId: id, parentEntityId: schemaId }, tenantId }),
    indexDefinition: definition,
  }),
)

/** A counter in the metadata. Its value is a bigint, because safe points and auto-increment values use all 63 bits. */
export interface MetaCounter {
  readonly id: number
  readonly value: bigint
}

export const counterCodec = codec(
  IdEpochInternalSchema,
  ({ id, value }): MetaCounter => ({ id: Number(id), value }),
  (counter) => messageOf(IdEpochInternalSchema, counter),
)

/** The codec of the TSO's bound, whose row is a plain number. */
export const timestampBoundCodec = codec(
  IdEpochInternalSchema,
  ({ value }) => Number(value),
  (value) => messageOf(IdEpochInternalSchema, { value }),
)

/** The outcome of one run of a scheduler. proto/sandbox/scheduling.proto describes its fields. */
export type DecisionRecord = Plain<DecisionMessage>

export const decisionCodec = codec(
  DecisionSchema,
  (message): DecisionRecord => plainOf(message),
  (decision) => messageOf(DecisionSchema, decision),
)

/** The counters whose values must never be handed out twice, even if the metadata is restored from an older copy. */
export interface UsedIds {
  /** The last id of each IdEpochType. */
  readonly ids: readonly MetaCounter[]
  /** The next auto-increment value of each table. */
  readonly autoIncrements: readonly MetaCounter[]
  /** The physical part below which timestamps may have been allocated, in ms. */
  readonly timestampBound: number
}
