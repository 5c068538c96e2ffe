import { z } from 'zod'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import { regionConcerns, regionGroupings, regionSortFields } from '#database/model/region-choices'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { compactEngine, flushEngine, readEngine, readKeyLocation } from '#tools/inspection/engines/engine'
import { readTracedCalls } from '#tools/inspection/engines/engine-call'
import { readReadPath } from '#tools/inspection/engines/read-path'
import { readStoreContents } from '#tools/inspection/engines/store-contents'
import { heatMeasures, MAX_HEAT_COLUMNS, MAX_HEAT_ROWS } from '#tools/inspection/heat-map/common/heat-map'
import { readKeyVersions } from '#tools/inspection/keys/key-versions'
import { resolveKeyInput } from '#tools/inspection/keys/keyspace'
import { readSummary } from '#tools/inspection/nodes/cluster-summary'
import { inspectNode } from '#tools/inspection/nodes/inspect-node'
import { readRemoteOverview } from '#tools/inspection/overview/remote-overview'
import { readLogEntry, readLogPage } from '#tools/inspection/regions/raft-log'
import { readJob } from '#tools/inspection/regions/read-job'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import { jobDetail } from '#tools/inspection/regions/region-jobs'
import { readGarbageProgress } from '#tools/inspection/slow-requests/garbage-progress'
import { readSlowRequests } from '#tools/inspection/slow-requests/read-slow-requests'
import { readStoreCommands } from '#tools/inspection/stores/store-commands'
import { readStoreRecords } from '#tools/inspection/stores/store-records'
import { readStoreServer } from '#tools/inspection/stores/store-server'
import { storeSource } from '#tools/inspection/stores/store-source'
import { HOUR_MS } from '#tools/inspection/timeline/common/last-hour'
import { readSelectedLocks } from '#tools/inspection/transactions/locks'
import { endTransaction, planEndTransaction } from '#tools/operations/end-transaction'
import { entriesForPage } from '../stage-shape'
import { clusterProcedure, router } from '../trpc'
import { id, keyInput, traceId } from './inputs'

const regionRowsInput = z.strictObject({
  text: z.string().max(1024),
  concerns: z.array(z.enum(regionConcerns)).max(regionConcerns.length),
  tableId: id.optional(),
  storeId: id.optional(),
  sortBy: z.enum(regionSortFields),
  descending: z.boolean(),
  groupBy: z.enum(regionGroupings),
  offset: z.int().min(0),
  limit: z.int().min(1).max(1000),
})

const hexKey = z
  .string()
  .max(2 * (MAX_KEY_LENGTH + 1))
  .regex(/^[0-9a-f]*$/)
const heatKeys = z.strictObject({ start: hexKey, end: hexKey }).refine(({ start, end }) => start < end)
const wallTime = z.number().min(0).max(Number.MAX_SAFE_INTEGER)
const heatWindow = z.strictObject({
  measure: z.enum(heatMeasures),
  spanMs: z.number().min(1).max(HOUR_MS),
  untilMs: wallTime.optional(),
  keys: heatKeys.optional(),
  rows: z.int().min(1).max(MAX_HEAT_ROWS),
  columns: z.int().min(1).max(MAX_HEAT_COLUMNS),
})
const heatSpot = z
  .strictObject({ keys: heatKeys, fromMs: wallTime, toMs: wallTime })
  .refine(({ fromMs, toMs }) => fromMs < toMs)

const replicaFields = { regionId: id, storeId: id }
const node = { nodeId: id }
const storeList = { storeId: id, text: z.string().max(1024), limit: z.int().min(1).max(1000) }

const sourceOf = async (reader: ClusterReader, storeId: number) =>
  storeSource(reader, await reader.mapsOrLast(), storeId)

/** The procedures that inspect the open cluster: its regions, Raft logs, engines, locks and metrics. */
export const inspectionRouter = router({
  /** Returns the coordinators, the stores and the region count. On a large cluster, it is far faster than `overview`. */
  summary: clusterProcedure.query(({ ctx }) => readSummary(ctx.reader.client)),
  /** Returns the current overview of the cluster, with its verdict. The topic `overview` sends updates. */
  overview: clusterProcedure.query(({ ctx }) => ctx.cluster.monitor.read()),
  /** Works like `overview`, but bypasses the caches, checks the connection, and starts a comparison. */
  refresh: clusterProcedure.query(({ ctx }) => ctx.cluster.poller.refresh()),
  /** Returns the grid of all regions of a large cluster, and the problems that need attention. */
  remoteOverview: clusterProcedure.query(async ({ ctx }) =>
    readRemoteOverview(await readRegionFacts(ctx.reader), ctx.reader.clock),
  ),
  /** Returns the recent failures and changes of a remote or saved cluster. The topic `timeline` sends updates. */
  lastHour: clusterProcedure.query(({ ctx }) => ctx.cluster.timeline.lastHour()),
  /** Returns the cluster's state at the worst moment of a failure in the last hour. */
  pastCluster: clusterProcedure
    .input(z.strictObject({ eventId: id }))
    .query(({ ctx, input }) => ctx.cluster.polls?.past(input.eventId)),
  regionRows: clusterProcedure.input(regionRowsInput).query(async ({ ctx, input: { tableId, storeId, ...rest } }) => {
    const { maps } = await ctx.reader.mapsOrLast()
    return ctx.cluster.regionRows.page(maps, { ...rest, tableId, storeId })
  }),
  regionDetail: clusterProcedure
    .input(z.strictObject({ regionId: id }))
    .query(({ ctx, input }) => readRegionDetail(ctx.reader, input.regionId)),
  /** Returns a store's description of itself. The error of a silent store is part of the result. */
  storeServer: clusterProcedure
    .input(z.strictObject({ storeId: id }))
    .query(async ({ ctx, input }) => readStoreServer(await sourceOf(ctx.reader, input.storeId))),
  /** Returns a page of a store's own records of regions. */
  storeRecords: clusterProcedure
    .input(z.strictObject({ ...storeList, onlyUnlisted: z.boolean(), offset: z.int().min(0) }))
    .query(async ({ ctx, input }) => readStoreRecords(await sourceOf(ctx.reader, input.storeId), input)),
  /** Returns the newest commands of a store, with the timelines of their jobs. */
  storeCommands: clusterProcedure
    .input(z.strictObject(storeList))
    .query(async ({ ctx, input }) => readStoreCommands(await sourceOf(ctx.reader, input.storeId), input)),
  /** Returns the one list of events: of the cluster, or of a region, a table or a node. */
  events: clusterProcedure
    .input(
      z.strictObject({
        regionId: id.optional(),
        tableId: id.optional(),
        nodeId: id.optional(),
        withSteps: z.boolean().optional(),
        onlyEngineJobs: z.boolean().optional(),
      }),
    )
    .query(({ ctx, input }) => ctx.cluster.events.list(input)),
  /** Returns the differences between the coordinators and the stores. If there are any, it takes 10 s longer. */
  compare: clusterProcedure.query(({ ctx }) => ctx.cluster.monitor.compare()),
  /** Returns the comparison that the overview's verdict uses, without asking the cluster. */
  lastComparison: clusterProcedure.query(({ ctx }) => ctx.cluster.monitor.lastComparison()),
  /**
   * Returns the entries of Live's log that follow `known`. The topic `live` sends later ones. The log also follows the
   * given region and request from now on. `isChosen` says that the user has just chosen that request.
   */
  liveLog: clusterProcedure
    .input(
      z.strictObject({
        regionId: id.optional(),
        traceId: traceId.optional(),
        isChosen: z.boolean().optional(),
        known: z.strictObject({ logId: z.string().max(16), after: z.int().min(0) }).optional(),
      }),
    )
    .query(({ ctx: { cluster, reader }, input }) => {
      const { liveLog } = cluster.local ?? {}
      if (liveLog === undefined) return { logId: '', after: 0, entries: [] }
      // The watch lingers long enough for the page to subscribe itself.
      if (input.regionId !== undefined) liveLog.subscribe(input.regionId)()
      if (input.traceId !== undefined) liveLog.openRequest(input.traceId, input.isChosen ?? false)
      return entriesForPage(liveLog.read(input.known), reader.lastNames)
    }),
  job: clusterProcedure
    .input(z.strictObject({ jobId: id }))
    .query(async ({ ctx, input }) => jobDetail(await readJob(ctx.reader.client, input.jobId), ctx.reader.nodeNames)),
  raftLog: clusterProcedure
    .input(z.strictObject({ ...replicaFields, fromIndex: z.int().min(0), limit: z.int().min(1).max(500) }))
    .query(({ ctx, input }) => readLogPage(ctx.reader, input)),
  raftLogEntry: clusterProcedure
    .input(z.strictObject({ ...replicaFields, index: z.int().min(1) }))
    .query(({ ctx, input }) => readLogEntry(ctx.reader, input)),
  engine: clusterProcedure.input(z.strictObject(node)).query(({ ctx, input }) => readEngine(ctx.reader, input.nodeId)),
  /** Returns the current contents of a store's parts, with one region and its neighbours. */
  storeContents: clusterProcedure
    .input(
      z.strictObject({
        storeId: id,
        regionId: id.optional(),
        traceId: traceId.optional(),
        countRows: z.boolean().optional(),
      }),
    )
    .query(({ ctx, input }) => readStoreContents(ctx.reader, input)),
  /** Returns the engine calls of a traced request on one node. */
  tracedCalls: clusterProcedure
    .input(z.strictObject({ ...node, traceId }))
    .query(({ ctx, input }) => readTracedCalls(ctx.reader, input.nodeId, input.traceId)),
  /** Returns the path of a traced get in the raw engine of the store that has served it. */
  readPath: clusterProcedure
    .input(z.strictObject({ ...node, traceId }))
    .query(async ({ ctx, input }) => readReadPath((await inspectNode(ctx.reader, input.nodeId)).node, input.traceId)),
  flush: clusterProcedure
    .input(z.strictObject(node))
    .mutation(({ ctx, input }) => flushEngine(ctx.reader, input.nodeId)),
  compact: clusterProcedure
    .input(z.strictObject({ ...node, columnFamily: z.string().max(64).optional() }))
    .mutation(({ ctx, input }) => compactEngine(ctx.reader, input.nodeId, input.columnFamily)),
  locate: clusterProcedure
    .input(z.strictObject({ ...node, key: keyInput }))
    .query(({ ctx, input }) => readKeyLocation(ctx.reader, input.nodeId, input.key)),
  /** Returns the transaction locks in a table, a region, or the whole cluster. */
  locks: clusterProcedure
    .input(z.strictObject({ tableId: id.optional(), regionId: id.optional(), limit: z.int().min(1).max(1000) }))
    .query(({ ctx, input: { tableId, regionId, limit } }) =>
      readSelectedLocks(ctx.reader, { tableId, regionId, limit }),
    ),
  /** Returns what `endTransaction` would do, for the user's confirmation. */
  planEnd: clusterProcedure
    .input(z.strictObject({ key: keyInput }))
    .query(async ({ ctx, input }) => planEndTransaction(ctx.reader, await resolveKeyInput(input.key, ctx.reader))),
  /** Ends the transaction that has locked a key, even if it is alive. Returns whether it had committed. */
  endTransaction: clusterProcedure
    .input(z.strictObject({ key: keyInput, startTs: z.bigint() }))
    .mutation(async ({ ctx, input }) => {
      const result = await endTransaction(ctx.reader, await resolveKeyInput(input.key, ctx.reader), input.startTs)
      ctx.cluster.monitor.invalidate()
      return result
    }),
  /** Returns the MVCC versions of a key. The store logs the result, so call this only at the user's request. */
  keyVersions: clusterProcedure
    .input(z.strictObject({ key: keyInput }))
    .query(({ ctx, input }) => readKeyVersions(ctx.reader, input.key)),
  /**
   * Returns the samples of the last hour, oldest first: all of the last minute, and one for every ten seconds before.
   * The topics `metrics` and `fastMetrics` send new samples.
   */
  metrics: clusterProcedure.query(({ ctx }) => ctx.cluster.local?.metrics.samples ?? []),
  /** Returns the slowest and the failed requests of a period. For a DingoDB, they are only this program's own calls. */
  slowRequests: clusterProcedure
    .input(
      z.strictObject({
        fromMs: wallTime.optional(),
        toMs: wallTime.optional(),
        lastMs: z.number().min(1).max(HOUR_MS).optional(),
        onlyFailed: z.boolean(),
        limit: z.int().min(1).max(1000),
      }),
    )
    .query(({ ctx, input }) => readSlowRequests(ctx.reader, ctx.cluster.ownCalls, input)),
  /** Returns how far each store of a DingoDB has got with garbage collection. */
  garbageProgress: clusterProcedure.query(({ ctx }) => readGarbageProgress(ctx.reader)),
  /** Returns the load on the keys over time, within a window. No topic sends updates, so pages poll. */
  heatMap: clusterProcedure.input(heatWindow).query(({ ctx, input }) => ctx.cluster.heat.map(input)),
  /** Returns the metrics of one cell of the heat map. */
  heatSpot: clusterProcedure.input(heatSpot).query(({ ctx, input }) => ctx.cluster.heat.spot(input)),
})
