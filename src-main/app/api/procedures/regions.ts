import { z } from 'zod'
import { compareReplicaRows } from '#tools/inspection/comparison/compare-replica-rows'
import { procedure, router } from '../trpc'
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
  split: procedure.input(split).mutation(({ ctx, input }) => ctx.regionChanges.start({ ...input, kind: 'split' })),
  /** Merges a region into the target, which takes over its keys. */
  merge: procedure.input(merge).mutation(({ ctx, input }) => ctx.regionChanges.start({ ...input, kind: 'merge' })),
  /** Removes the replica on the store `from`, adds one on `to`, or both. */
  move: procedure.input(move).mutation(({ ctx, input }) => ctx.regionChanges.start({ ...input, kind: 'move' })),
  /** Starts a region change that pauses at each stage. */
  step: procedure.input(regionChangeInput).mutation(async ({ ctx, input }) => {
    const { controller, client } = ctx.stepping.running()
    const plan = await ctx.regionChanges.plan(input, undefined, client)
    const runChange = async ({ traceId }: { readonly traceId: string }) => void (await plan.run({ traceId }))
    return controller.runWork(plan.operation, plan.regionId, runChange, { step: 'each' })
  }),
  /** Returns what each node knows now about the keys of a traced change, and the stages that were still paused then. */
  knownRanges: procedure.input(z.strictObject({ traceId })).query(async ({ ctx, input }) => {
    const { controller } = ctx.stepping.running()
    const { stages } = controller.trace(input.traceId)
    const ranges = await ctx.regionChanges.knownRanges.read(input.traceId, stages, ctx.session.view.nodes)
    return { ranges, atMs: ctx.reader.nowMs, pausedIds: controller.state.pauses.map(({ stageId }) => stageId) }
  }),
  /** Transfers leadership to a store and waits until it leads. Without `force`, DingoDB refuses for a region in use. */
  transfer: procedure.input(transfer).mutation(({ ctx, input }) => ctx.regionChanges.transfer(input)),
  /** Compares the rows of the region's replicas. It is a mutation, because it adds an entry to the Raft log. */
  compareRows: procedure
    .input(z.strictObject({ regionId: id }))
    .mutation(({ ctx, input }) => compareReplicaRows(ctx.reader, input)),
  /** Previews `cancel`: returns what cancelling the change would leave behind. */
  planCancel: procedure
    .input(z.strictObject({ jobId: id }))
    .query(({ ctx, input }) => ctx.regionChanges.planCancel(input.jobId)),
  /**
   * Cancels a change, or fails with DINGODB_ERROR if it is too late. `cleanUp` also drops the region that a split
   * leaves behind.
   */
  cancel: procedure
    .input(z.strictObject({ jobId: id, cleanUp: z.boolean().optional() }))
    .mutation(({ ctx, input }) => ctx.regionChanges.cancel(input.jobId, input.cleanUp)),
  /** Drops a region that a split has left behind without keys. Fails with INVALID_ARGUMENT for any other region. */
  dropOrphan: procedure
    .input(z.strictObject({ regionId: id }))
    .mutation(({ ctx, input }) => ctx.regionChanges.dropOrphan(input.regionId)),
  change: procedure.input(z.strictObject({ jobId: id })).query(({ ctx, input }) => ctx.regionChanges.get(input.jobId)),
})
