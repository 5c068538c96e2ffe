import { z } from 'zod'
import { createTable, dropTable, dropTourTables } from '#app/session/start-table-job'
import { MAX_REGIONS } from '#base/budget'
import { resolveEngineAlias, MAX_PARTITIONS, type TableDescription } from '#database/model/rows/table-description'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { MAX_FILTER_LENGTH, parseConditions } from '#tools/inspection/filter/common/conditions'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { countRegionRows } from '#tools/inspection/keys/count-rows'
import { buildKeyLine } from '#tools/inspection/keys/key-line'
import { keyViewOf } from '#tools/inspection/keys/key-view'
import { possibleKeysOf, resolveKeyInput } from '#tools/inspection/keys/keyspace'
import { findLastRows } from '#tools/inspection/keys/last-keys'
import { readPairs } from '#tools/inspection/keys/pair-page'
import { rowTextOf } from '#tools/inspection/keys/row-text'
import { rowTable } from '#tools/inspection/keys/row-view'
import { readKeyExpiry } from '#tools/inspection/keys/scan-pairs'
import { assertTableWritable, findTableById } from '#tools/inspection/tables/catalogue'
import { previewTable, readDropPreview, readTableDetail, tableTree } from '#tools/inspection/tables/tables'
import { encodeEnteredRow, findEnteredKeys, keyPrefixes, readWholeValue } from '#tools/operations/entered-keys'
import { ImportRecovery } from '#tools/operations/import-recovery'
import { importRows } from '#tools/operations/import-rows'
import { deleteRow, putRow, replaceRow, restoreRow } from '#tools/operations/rows'
import { extraColumns } from '#tools/row-files/common/extra-columns'
import { rowFileFormats } from '#tools/row-files/common/file-table'
import { MAX_BATCH_ROWS } from '#tools/row-files/common/row-batches'
import { exportRows } from '#tools/row-files/export-rows'
import { clusterProcedure, router } from '../trpc'
import { bytesUpTo, changedValues, id, keyBytes, keyInput, rowValues, typedBytes } from './inputs'

/** Accepts text far longer than any valid name, because users may paste anything. */
const text = z.string().max(8192)

/** Accepts a table description. It checks only the types: `checkTable` and the cluster report invalid values. */
const tableDescription: z.ZodType<TableDescription, TableDescription> = z.strictObject({
  name: text,
  schema: text.optional(),
  columns: z
    .array(z.strictObject({ name: text, sqlType: text, nullable: z.boolean().optional() }))
    .max(512)
    .optional(),
  keyColumns: z.array(text).max(512).optional(),
  partitions: z.union([z.number(), z.strictObject({ boundaries: z.array(keyBytes).max(MAX_PARTITIONS) })]).optional(),
  replicas: z.number().optional(),
  engine: z.string().max(64).transform(resolveEngineAlias).optional(),
  storeId: id.optional(),
  namespace: z.enum(['r', 'w', 'x']).optional(),
  comment: z.string().max(256).optional(),
})
const tableIdInput = z.strictObject({ tableId: id })

/** The procedures that list, create and drop tables. */
export const tablesRouter = router({
  tree: clusterProcedure.query(async ({ ctx }) => tableTree(await ctx.reader.catalogue(0))),
  /** Returns how many entries of DingoDB's SQL layer could not be read, and the error that left its tables missing or stale. */
  completeness: clusterProcedure.query(async ({ ctx }) => {
    const { unreadableEntries, sqlError } = await ctx.reader.catalogue()
    return { unreadableEntries, sqlError: sqlError?.serialize() }
  }),
  detail: clusterProcedure
    .input(tableIdInput)
    .query(async ({ ctx: { reader }, input }) =>
      readTableDetail(reader.client, await reader.freshTable(input.tableId), await reader.catalogue(), reader),
    ),
  preview: clusterProcedure.input(tableDescription).query(({ ctx, input }) => previewTable(ctx.reader.client, input)),
  /** Starts a job that creates a table. The topic `tableJob` reports progress. */
  create: clusterProcedure.input(tableDescription).mutation(({ ctx, input }) => createTable(ctx.cluster, input, false)),
  /** Starts a job that creates a table and pauses at each stage. */
  createInSteps: clusterProcedure
    .input(tableDescription)
    .mutation(({ ctx, input }) => createTable(ctx.cluster, input, 'each')),
  dropPreview: clusterProcedure
    .input(tableIdInput)
    .query(async ({ ctx: { reader }, input }) =>
      readDropPreview(reader.client, await reader.freshTable(input.tableId)),
    ),
  /** Starts a job that drops a table. The topic `tableJob` reports progress. */
  drop: clusterProcedure.input(tableIdInput).mutation(({ ctx, input }) => dropTable(ctx.cluster, input.tableId, false)),
  /** Starts a job that drops a table and pauses at each stage. */
  dropInSteps: clusterProcedure
    .input(tableIdInput)
    .mutation(({ ctx, input }) => dropTable(ctx.cluster, input.tableId, 'each')),
  /** Starts jobs that drop the tour's tables, unless they have rows. */
  dropOfTour: clusterProcedure.mutation(({ ctx }) => dropTourTables(ctx.cluster)),
  jobs: clusterProcedure.query(({ ctx }) => ctx.cluster.tableJobs.list()),
  giveUp: clusterProcedure
    .input(z.strictObject({ jobId: z.string().max(64) }))
    .mutation(({ ctx, input }) => ctx.cluster.tableJobs.giveUp(input.jobId)),
})

/** The protocol's limit for a request. */
const MAX_VALUE_BYTES = 8 * 1024 * 1024
const value = bytesUpTo(MAX_VALUE_BYTES)
/** Accepts a value that is already stored, which can be larger than a request can write. */
const storedValue = bytesUpTo(8 * MAX_VALUE_BYTES)
const timestamp = z.int64().min(0n)
const range = z.strictObject({ start: keyBytes, end: keyBytes })
const readPoint = z.strictObject({ range, timestamp, atMs: z.int(), historyStartTs: timestamp })
/** A read has a gap at the end of each region, and before each lock. */
const MAX_GAPS = 5 * MAX_REGIONS
const exportPosition = z.strictObject({
  key: keyBytes,
  timestamp: timestamp.optional(),
  oracle: z.strictObject({ term: timestamp, bound: timestamp }).optional(),
  points: z.array(readPoint).max(MAX_REGIONS).readonly().optional(),
  gaps: z
    .array(
      range.extend({
        earlierKeys: z.array(keyBytes).max(2).readonly().optional(),
        leader: z.string().max(300).optional(),
      }),
    )
    .max(MAX_GAPS)
    .readonly()
    .optional(),
  regions: z.array(z.strictObject({ id, range })).max(MAX_REGIONS).readonly().optional(),
})

const where = z.string().max(2 * MAX_FILTER_LENGTH)
const pageRequest = z.strictObject({
  from: keyBytes,
  rangeStart: keyBytes,
  rangeEnd: keyBytes,
  limit: z.int().min(1).max(1000),
  rowsBefore: z.int().min(0).optional(),
})

/** Returns the pace at which a filter reads. It spares a running cluster that another program has started. */
const paceOfFilter = ({ capabilities }: ClusterReader) =>
  capabilities.live && !capabilities.hosted ? 'gentle' : 'ahead'

/** The procedures that browse, edit, import and export keys and rows. */
export const keyspaceRouter = router({
  /** Returns at most 500 regions, of all tables or of one. */
  line: clusterProcedure
    .input(z.strictObject({ tableId: id.optional(), regionId: id.optional(), from: keyBytes.optional() }))
    .query(async ({ ctx: { reader }, input }) => buildKeyLine(await reader.maps(), input, reader.clock)),
  /** Returns the exact row counts of some regions of a local cluster. */
  countRows: clusterProcedure
    .input(
      z.strictObject({
        replicas: z.array(z.strictObject({ regionId: id, storeId: id, start: keyBytes, end: keyBytes })).max(500),
      }),
    )
    .query(({ ctx, input }) => countRegionRows(ctx.reader, input.replicas)),
  resolve: clusterProcedure
    .input(z.strictObject({ key: keyInput }))
    .query(async ({ ctx: { reader }, input }) =>
      keyViewOf(await resolveKeyInput(input.key, reader), await reader.catalogue()),
    ),
  /** Returns the stored prefixes of a table's keys that begin with `text`, or whose first key column does. */
  prefixes: clusterProcedure
    .input(z.strictObject({ tableId: id, text: typedBytes }))
    .query(({ ctx, input }) => keyPrefixes(ctx.reader, input.tableId, input.text)),
  /** Searches the given tables for keys that match the typed text, or all tables without `tableIds`. */
  find: clusterProcedure
    .input(z.strictObject({ tableIds: z.array(id).max(1000).optional(), text: typedBytes }))
    .query(({ ctx, input }) => findEnteredKeys(ctx.reader, input.tableIds, input.text)),
  page: clusterProcedure
    .input(pageRequest)
    .query(async ({ ctx: { cluster }, input }) => readPairs(cluster.writer, await cluster.catalogue(), input)),
  /** Returns the key at which the last `count` rows of a range begin. */
  lastRows: clusterProcedure
    .input(z.strictObject({ range, count: z.int().min(1).max(1000) }))
    .query(async ({ ctx: { cluster }, input }) =>
      findLastRows(cluster.writer, await cluster.catalogue(), input.range, input.count),
    ),
  /** Checks a filter, and returns the stored ranges in which rows can match. */
  filterRanges: clusterProcedure
    .input(z.strictObject({ tableId: id, where }))
    .query(async ({ ctx: { cluster }, input }) =>
      new TableFilter(await findTableById(cluster, input.tableId), parseConditions(input.where)).ranges(cluster.writer),
    ),
  /** Works like `page`, but returns only the rows that match, and how many were read. `rowsBefore` counts all rows. */
  filteredPage: clusterProcedure
    .input(pageRequest.extend({ tableId: id, where }))
    .query(async ({ ctx: { cluster, reader }, input, signal }) => {
      const job = await cluster.forLongJob(signal)
      const table = await findTableById(job, input.tableId)
      const filter = new TableFilter(table, parseConditions(input.where))
      const page = await readPairs(job.client, await job.catalogue(), {
        ...input,
        filter,
        pace: paceOfFilter(reader),
      })
      // The list needs its headings before the first match.
      const tables = [rowTable(table)].filter((each) => each !== undefined)
      return { ...page, tables, rowsRead: filter.rowsRead, undecidedRows: filter.undecidedRows }
    }),
  value: clusterProcedure
    .input(z.strictObject({ key: keyInput }))
    .query(({ ctx, input }) => readWholeValue(ctx.cluster, input.key)),
  /** Encodes a row of a table with columns as a key and a value, to be written with `compareAndSet`. */
  encodeRow: clusterProcedure
    .input(
      z.strictObject({
        tableId: id,
        cells: changedValues,
        replaced: z.strictObject({ key: keyBytes, value: storedValue }).optional(),
      }),
    )
    .query(({ ctx, input }) => encodeEnteredRow(ctx.reader, input.tableId, input.cells, input.replaced)),
  /** Formats a traced row as text without asking the cluster, which may be paused. */
  rowText: clusterProcedure
    .input(z.strictObject({ key: keyBytes, value, isCut: z.boolean() }))
    .query(({ ctx, input }) => rowTextOf(input, ctx.reader.lastNames, input.isCut)),
  /** Says for which election exports, imports and filters wait, or returns null. It calls no node. */
  waitReason: clusterProcedure.query(({ ctx }) => ctx.cluster.waitReason ?? null),
  /** Returns the next chunk of a file with all rows of a table. */
  exportRows: clusterProcedure
    .input(
      z.strictObject({
        tableId: id,
        format: z.enum(rowFileFormats),
        extras: z.array(z.enum(extraColumns)).max(extraColumns.length).readonly().optional(),
        isExact: z.boolean().optional(),
        where: where.optional(),
        from: exportPosition.optional(),
        skipsComparison: z.boolean().optional(),
      }),
    )
    .query(async ({ ctx: { cluster, reader }, input: { tableId, format, from, extras, ...options }, signal }) => {
      const pace = options.where === undefined ? 'ahead' : paceOfFilter(reader)
      const job = await cluster.forLongJob(signal)
      const table = await findTableById(job, tableId)
      return exportRows(job.client, await job.catalogue(), table, format, from, extras, {
        ...options,
        pace,
        signal,
      })
    }),
  /** Writes rows of a file, or with `isDry` only checks them. Returns the rows that cannot be written. */
  importRows: clusterProcedure
    .input(
      z.strictObject({
        tableId: id,
        rows: z
          .array(
            z.strictObject({
              line: z.int().min(1),
              cells: rowValues,
              isShort: z.boolean().optional(),
              openColumn: z.int().min(0).optional(),
            }),
          )
          .max(MAX_BATCH_ROWS),
        /** The id of the import. The page chooses it, and sends it with every batch of the file. */
        importId: z.string().max(64),
        replaces: z.boolean(),
        replacesWithShortRows: z.boolean().optional(),
        isDry: z.boolean(),
      }),
    )
    .mutation(async ({ ctx: { cluster }, input: { tableId, rows, importId, ...options } }) => {
      const job = await cluster.forLongJob()
      const table = await findTableById(job, tableId)
      assertTableWritable(table)
      const recovery = options.isDry ? new ImportRecovery() : cluster.recoveryOf(importId)
      const rejectedRows = await importRows(job.client, table, rows, { ...options, recovery })
      return rejectedRows.map(({ line, error }) => ({ line, error: error.serialize() }))
    }),
  put: clusterProcedure
    .input(z.strictObject({ key: keyInput, value, timeToLiveMs: z.int().min(1).optional() }))
    .mutation(async ({ ctx: { cluster }, input }) => {
      await putRow(cluster, await possibleKeysOf(input.key, cluster), input.value, { ttlMs: input.timeToLiveMs })
    }),
  /** Returns the key's expiry as wall time in ms, null if it has none, or undefined if the cluster does not report it. */
  expiry: clusterProcedure
    .input(z.strictObject({ key: keyInput }))
    .query(async ({ ctx: { cluster }, input }) =>
      readKeyExpiry(cluster.writer, await resolveKeyInput(input.key, cluster)),
    ),
  /**
   * Deletes a key, and returns the timestamp that `restore` needs. DingoDB lists raw versions only by region, so the
   * result then also has a `copy` of the value, which the page writes back to undo the deletion.
   */
  delete: clusterProcedure.input(z.strictObject({ key: keyInput })).mutation(async ({ ctx: { cluster }, input }) => {
    const keepsCopy = !cluster.reader.capabilities.ownNodes
    const { timestamp, copy } = await deleteRow(cluster, await possibleKeysOf(input.key, cluster), { keepsCopy })
    return { timestamp, ...(copy && { copy }) }
  }),
  /** Undoes a deletion, unless the key was `rewritten` since, or the old value has `expired`. */
  restore: clusterProcedure
    .input(z.strictObject({ key: keyInput, deletedAt: z.bigint() }))
    .mutation(async ({ ctx: { cluster }, input }) => ({
      result: await restoreRow(cluster, await possibleKeysOf(input.key, cluster), input.deletedAt),
    })),
  /** Writes the value if the current one equals `expected`. Undefined means an absent key in both. */
  compareAndSet: clusterProcedure
    .input(
      z.strictObject({
        key: keyInput,
        expected: storedValue.optional(),
        value: value.optional(),
        timeToLiveMs: z.int().min(1).nullable().optional(),
        expiresAtMs: z.int().min(1).optional(),
      }),
    )
    .mutation(async ({ ctx: { cluster }, input: { key, expected, value: newValue, ...expiry } }) => ({
      isSet: await replaceRow(cluster, await possibleKeysOf(key, cluster), { expected, value: newValue }, expiry),
    })),
})
