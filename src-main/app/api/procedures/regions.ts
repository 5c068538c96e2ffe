import { z } from 'zod'
import { compareReplicaRows } from '#tools/inspection/comparison/compare-replica-rows'
import { readJob } from '#tools/inspection/regions/read-job'
import { planCancel } from '#tools/operations/cancel-job'
import { dropOrphanRegion } from '#tools/operations/create-and-drop-region'
import { clusterProcedure, localProcedure, router } from '../trpc'
import { id, traceId, typedBytes } from './inputs'

/** Accepts the flag that allows changing a region of a table that this program cannot list. */
const force = z.boolean().optional()

const split = z.strictObject({ regionId: id, key: typedBytes.optional(), force })
const merge = z.strictObject({ regionId: id, targetId: id, force })
const move = z.strictObject({ regionId: id, from: id.optional(), to: id.optional(), force })
const transfer = z.strictObject({ regionId: id, storeId: id, force })

const regionChangeInput = z.discriminatedUnion('kind', [
  split.extend({ kind: z.literal('split') }),
  merge.extend({ kind: z.literal('merge') }),
  move.extend({ kind: z.literal('move') }),
  transfer.extend({ kind: z.literal('leader') }),
])

/**
 * The procedures that split, merge and move regions. Each resolves with the first state of its change once the
 * coordinators have accepted it; `change` returns later states.
 */
export const regionsRouter = router({
  /** Splits a region. The new region gets the keys before `key`, a key of the region's table, or by default about half. */
  split: clusterProcedure
    .input(split)
    .mutation(({ ctx, input }) => ctx.cluster.regionChanges.start({ ...input, kind: 'split' })),
  /** Merges a region into the target, which takes over its keys. */
  merge: clusterProcedure
    .input(merge)
    .mutation(({ ctx, input }) => ctx.cluster.regionChanges.start({ ...input, kind: 'merge' })),
  /** Removes the replica on the store `from`, adds one on `to`, or both. */
  move: clusterProcedure
    .input(move)
    .mutation(({ ctx, input }) => ctx.cluster.regionChanges.start({ ...input, kind: 'move' })),
  /** Starts a region change that pauses at each stage. */
  step: localProcedure.input(regionChangeInput).mutation(async ({ ctx, input }) => {
    const { controller, client } = ctx.local.stepping
    const plan = await ctx.cluster.regionChanges.plan(input, undefined, client)
    const runChange = async ({ traceId }: { readonly traceId: string }) => void (await plan.run({ traceId }))
    return controller.runWork(plan.operation, plan.regionId, runChange, { step: 'each' })
  }),
  /** Returns what each node knows now about the keys of a traced change, and the stages that were still paused then. */
  knownRanges: localProcedure.input(z.strictObject({ traceId })).query(async ({ ctx, input }) => {
    const { controller } = ctx.local.stepping
    const { stages } = controller.trace(input.traceId)
    const ranges = await ctx.cluster.regionChanges.knownRanges.read(input.traceId, stages, ctx.local.host.nodes())
    return { ranges, atMs: ctx.reader.nowMs, pausedIds: controller.state.pauses.map(({ stageId }) => stageId) }
  }),
  /** Transfers leadership to a store and waits until it leads. Without `force`, DingoDB refuses for a region in use. */
  transfer: clusterProcedure.input(transfer).mutation(({ ctx, input }) => ctx.cluster.regionChanges.transfer(input)),
  /** Compares the rows of the region's replicas. It is a mutation, because it adds an entry to the Raft log. */
  compareRows: clusterProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ regionId: id }))
    .mutation(({ ctx, input }) => compareReplicaRows(ctx.reader, input)),
  /** Previews `cancel`: returns what cancelling the change would leave behind. */
  planCancel: clusterProcedure
    .input(z.strictObject({ jobId: id }))
    .query(async ({ ctx: { cluster }, input }) =>
      planCancel(cluster.client, await readJob(cluster.client, input.jobId)),
    ),
  /**
   * Cancels a change, or fails with DINGODB_ERROR if it is too late. `cleanUp` also drops the region that a split
   * leaves behind.
   */
  cancel: clusterProcedure
    .input(z.strictObject({ jobId: id, cleanUp: z.boolean().optional() }))
    .mutation(({ ctx, input }) => ctx.cluster.regionChanges.cancel(input.jobId, input.cleanUp)),
  /** Drops a region that a split has left behind without keys. Fails with INVALID_ARGUMENT for any other region. */
  dropOrphan: clusterProcedure.input(z.strictObject({ regionId: id })).mutation(async ({ ctx: { cluster }, input }) => {
    await dropOrphanRegion(cluster.client, input.regionId)
    cluster.invalidateTables()
  }),
  change: clusterProcedure
    .input(z.strictObject({ jobId: id }))
    .query(({ ctx, input }) => ctx.cluster.regionChanges.get(input.jobId)),
})
