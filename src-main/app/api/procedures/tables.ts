import { z } from 'zod'
import { MAX_REGIONS } from '#base/budget'
import { resolveEngineAlias, MAX_PARTITIONS, type TableDescription } from '#database/model/rows/table-description'
import { countRegionRows } from '#tools/inspection/keys/count-rows'
import { rowTextOf } from '#tools/inspection/keys/row-text'
import { extraColumns } from '#tools/row-files/common/extra-columns'
import { rowFileFormats } from '#tools/row-files/common/file-table'
import { MAX_BATCH_ROWS } from '#tools/row-files/common/row-batches'
import { procedure, router } from '../trpc'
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
  tree: procedure.query(({ ctx }) => ctx.tables.tree()),
  /** Returns whether `tree` lists all tables of DingoDB's SQL layer. */
  completeness: procedure.query(({ ctx }) => ctx.tables.completeness()),
  detail: procedure.input(tableIdInput).query(({ ctx, input }) => ctx.tables.detail(input.tableId)),
  preview: procedure.input(tableDescription).query(({ ctx, input }) => ctx.tables.preview(input)),
  /** Starts a job that creates a table. The topic `tableJob` reports progress. */
  create: procedure.input(tableDescription).mutation(({ ctx, input }) => ctx.tables.create(input)),
  /** Starts a job that creates a table and pauses at each stage. */
  createInSteps: procedure.input(tableDescription).mutation(({ ctx, input }) => ctx.tables.create(input, 'each')),
  dropPreview: procedure.input(tableIdInput).query(({ ctx, input }) => ctx.tables.dropPreview(input.tableId)),
  /** Starts a job that drops a table. The topic `tableJob` reports progress. */
  drop: procedure.input(tableIdInput).mutation(({ ctx, input }) => ctx.tables.drop(input.tableId)),
  /** Starts a job that drops a table and pauses at each stage. */
  dropInSteps: procedure.input(tableIdInput).mutation(({ ctx, input }) => ctx.tables.drop(input.tableId, 'each')),
  jobs: procedure.query(({ ctx }) => ctx.tables.jobs()),
  giveUp: procedure
    .input(z.strictObject({ jobId: z.string().max(64) }))
    .mutation(({ ctx, input }) => ctx.tables.giveUp(input.jobId)),
})

/** The protocol's limit for a request. */
const MAX_VALUE_BYTES = 8 * 1024 * 1024
const value = bytesUpTo(MAX_VALUE_BYTES)
/** Accepts a value that is already stored, which can be larger than a request can write. */
const storedValue = bytesUpTo(8 * MAX_VALUE_BYTES)
const timestamp = z.int64().min(0n)
const range = z.strictObject({ start: keyBytes, end: keyBytes })
const readPoint = z.strictObject({ range, timestamp, atMs: z.int(), historyStartTs: timestamp, version: z.int() })
const exportPosition = z.strictObject({
  key: keyBytes,
  timestamp: timestamp.optional(),
  oracle: z.strictObject({ term: timestamp, bound: timestamp }).optional(),
  points: z.array(readPoint).max(MAX_REGIONS).readonly().optional(),
  regions: z.array(z.strictObject({ id, range })).max(MAX_REGIONS).readonly().optional(),
})

/** The procedures that browse, edit, import and export keys and rows. */
export const keyspaceRouter = router({
  /** Returns at most 500 regions, of all tables or of one. */
  line: procedure
    .input(z.strictObject({ tableId: id.optional(), regionId: id.optional(), from: keyBytes.optional() }))
    .query(({ ctx, input }) => ctx.keyspace.line(input)),
  /** Returns the exact row counts of some regions of a local cluster. */
  countRows: procedure
    .input(
      z.strictObject({
        replicas: z.array(z.strictObject({ regionId: id, storeId: id, start: keyBytes, end: keyBytes })).max(500),
      }),
    )
    .query(({ ctx, input }) => countRegionRows(ctx.reader, input.replicas)),
  resolve: procedure
    .input(z.strictObject({ key: keyInput }))
    .query(({ ctx, input }) => ctx.keyspace.resolve(input.key)),
  /** Returns the stored prefixes of a table's keys that begin with `text`, or whose first key column does. */
  prefixes: procedure
    .input(z.strictObject({ tableId: id, text: typedBytes }))
    .query(({ ctx, input }) => ctx.keyspace.prefixes(input.tableId, input.text)),
  /** Searches the given tables for keys that match the typed text, or all tables without `tableIds`. */
  find: procedure
    .input(z.strictObject({ tableIds: z.array(id).max(1000).optional(), text: typedBytes }))
    .query(({ ctx, input }) => ctx.keyspace.find(input.tableIds, input.text)),
  page: procedure
    .input(
      z.strictObject({
        from: keyBytes,
        rangeStart: keyBytes,
        rangeEnd: keyBytes,
        limit: z.int().min(1).max(1000),
        rowsBefore: z.int().min(0).optional(),
      }),
    )
    .query(({ ctx, input }) => ctx.keyspace.page(input)),
  value: procedure.input(z.strictObject({ key: keyInput })).query(({ ctx, input }) => ctx.keyspace.value(input.key)),
  /** Encodes a row of a table with columns as a key and a value, to be written with `compareAndSet`. */
  encodeRow: procedure
    .input(
      z.strictObject({
        tableId: id,
        cells: changedValues,
        replaced: z.strictObject({ key: keyBytes, value: storedValue }).optional(),
      }),
    )
    .query(({ ctx, input }) => ctx.keyspace.encodeRow(input.tableId, input.cells, input.replaced)),
  /** Formats a traced row as text without asking the cluster, which may be paused. */
  rowText: procedure
    .input(z.strictObject({ key: keyBytes, value, isCut: z.boolean() }))
    .query(({ ctx, input }) => rowTextOf(input, ctx.reader.lastNames, input.isCut)),
  /** Returns the next chunk of a file with all rows of a table. */
  exportRows: procedure
    .input(
      z.strictObject({
        tableId: id,
        format: z.enum(rowFileFormats),
        extras: z.array(z.enum(extraColumns)).max(extraColumns.length).readonly().optional(),
        isExact: z.boolean().optional(),
        from: exportPosition.optional(),
        skipsComparison: z.boolean().optional(),
      }),
    )
    .query(({ ctx, input: { tableId, format, from, extras, ...options }, signal }) =>
      ctx.keyspace.exportRows(tableId, format, from, extras, { ...options, signal }),
    ),
  /** Writes rows of a file, or with `isDry` only checks them. Returns the rows that cannot be written. */
  importRows: procedure
    .input(
      z.strictObject({
        tableId: id,
        rows: z
          .array(z.strictObject({ line: z.int().min(1), cells: rowValues, isShort: z.boolean().optional() }))
          .max(MAX_BATCH_ROWS),
        /** The id of the import. The page chooses it, and sends it with every batch of the file. */
        importId: z.string().max(64),
        replaces: z.boolean(),
        replacesWithShortRows: z.boolean().optional(),
        isDry: z.boolean(),
      }),
    )
    .mutation(({ ctx, input: { tableId, rows, ...options } }) => ctx.keyspace.importRows(tableId, rows, options)),
  put: procedure
    .input(z.strictObject({ key: keyInput, value, timeToLiveMs: z.int().min(1).optional() }))
    .mutation(({ ctx, input }) => ctx.keyspace.put(input.key, input.value, input.timeToLiveMs)),
  expiry: procedure.input(z.strictObject({ key: keyInput })).query(({ ctx, input }) => ctx.keyspace.expiry(input.key)),
  delete: procedure
    .input(z.strictObject({ key: keyInput }))
    .mutation(({ ctx, input }) => ctx.keyspace.delete(input.key)),
  restore: procedure
    .input(z.strictObject({ key: keyInput, deletedAt: z.bigint() }))
    .mutation(({ ctx, input }) => ctx.keyspace.restore(input.key, input.deletedAt)),
  compareAndSet: procedure
    .input(
      z.strictObject({
        key: keyInput,
        expected: storedValue.optional(),
        value: value.optional(),
        timeToLiveMs: z.int().min(1).nullable().optional(),
        expiresAtMs: z.int().min(1).optional(),
      }),
    )
    .mutation(({ ctx, input: { key, expected, value: newValue, ...expiry } }) =>
      ctx.keyspace.compareAndSet(key, expected, newValue, expiry),
    ),
})
