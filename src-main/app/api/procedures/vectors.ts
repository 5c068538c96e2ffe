import { z } from 'zod'
import { createVectorTable } from '#app/session/start-table-job'
import { MEBIBYTE } from '#base/budget'
import { VECTOR_ID_END } from '#database/model/keys/vector-key'
import { MAX_PARTITIONS, MAX_REPLICAS } from '#database/model/rows/table-description'
import { isScalarTypeName, MAX_VECTOR_DIMENSION, type ScalarTypeName } from '#database/model/vector-index'
import { MAX_SIMILAR_RESULTS } from '#database/model/vector-row'
import { clusterProcedure, localProcedure, router } from '../trpc'
import { bytesUpTo, id, scalar } from './inputs'

const vectorId = z
  .bigint()
  .min(1n)
  .max(VECTOR_ID_END - 1n)
const values = z.array(z.number()).max(MAX_VECTOR_DIMENSION)
const name = z.string().max(8192)
const bytes = bytesUpTo(32 * MEBIBYTE)
const rowInput = z.strictObject({ tableId: id, id: vectorId })
const scalarValue = z.union([scalar, z.nan(), z.literal([Infinity, -Infinity])])
const putInput = rowInput.extend({
  values,
  scalars: z.record(name, z.union([scalarValue, z.array(scalarValue).max(100_000)])),
  // The next three fields apply only if the row does not exist, as when a deletion is undone.
  scalarTypes: z.record(name, z.custom<ScalarTypeName>(isScalarTypeName)).optional(),
  expiresAtMs: z.int().min(1).optional(),
  tableData: z.strictObject({ tableKey: bytes, tableValue: bytes }).optional(),
  replaces: z.boolean(),
  /** The fingerprint that the replaced row must still have, from `row`. */
  fingerprint: z
    .bigint()
    .min(1n)
    .max(2n ** 32n)
    .optional(),
})
const search = z.strictObject({
  tableId: id,
  like: z.union([z.strictObject({ id: vectorId }), z.strictObject({ name }), z.strictObject({ values })]),
  count: z.int().min(1).max(MAX_SIMILAR_RESULTS),
})
const newTableInput = z.strictObject({
  name,
  schema: name.optional(),
  replicas: z.int().min(1).max(MAX_REPLICAS).optional(),
  boundaries: z
    .array(vectorId)
    .max(MAX_PARTITIONS - 1)
    .optional(),
  dimension: z.int().min(1).max(MAX_VECTOR_DIMENSION),
  metric: z.enum(['l2', 'inner-product', 'cosine']),
})

/** The procedures that create, edit and search vector tables. */
export const vectorsRouter = router({
  /** Starts a job that creates a vector table, which `tables.drop` can drop. The topic `tableJob` reports progress. */
  create: clusterProcedure
    .input(newTableInput)
    .mutation(({ ctx, input }) => createVectorTable(ctx.cluster, input, false)),
  /** Starts a job that creates a vector table and pauses at each stage. */
  createInSteps: clusterProcedure
    .input(newTableInput)
    .mutation(({ ctx, input }) => createVectorTable(ctx.cluster, input, 'each')),
  page: clusterProcedure
    .input(z.strictObject({ tableId: id, from: vectorId.optional(), limit: z.int().min(1).max(1000) }))
    .query(({ ctx, input }) => ctx.cluster.vectorTables.page(input.tableId, input.from, input.limit)),
  /**
   * Allows reading a table's scalar values, once the user has accepted that this can crash a DingoDB node. See
   * `lacksScalars`.
   */
  allowScalars: clusterProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ tableId: id }))
    .mutation(({ ctx, input }) => ctx.cluster.vectorTables.allowScalars(input.tableId)),
  row: clusterProcedure
    .input(rowInput)
    .query(({ ctx, input }) => ctx.cluster.vectorTables.row(input.tableId, input.id)),
  search: clusterProcedure
    .input(search)
    .query(({ ctx, input }) => ctx.cluster.vectorTables.search(input.tableId, input.like, input.count)),
  put: clusterProcedure
    .input(putInput)
    .mutation(({ ctx, input: { tableId, replaces, fingerprint, ...row } }) =>
      ctx.cluster.vectorTables.put(tableId, row, replaces, fingerprint),
    ),
  /** Puts a vector like `put`, but traces the request and pauses it at each stage. Returns the trace id at once. */
  watchPut: localProcedure
    .input(putInput)
    .mutation(async ({ ctx, input: { tableId, replaces, fingerprint, ...newRow } }) => {
      const { cluster, table, row } = await ctx.cluster.vectorTables.preparePut(tableId, newRow, replaces)
      return ctx.local.stepping.putVector(cluster, table, row, fingerprint)
    }),
  /** Deletes a row and returns it. */
  delete: clusterProcedure
    .input(rowInput)
    .mutation(({ ctx, input }) => ctx.cluster.vectorTables.delete(input.tableId, input.id)),
})
