import { z } from 'zod'
import { SandboxError } from '#base/errors/sandbox-error'
import { limitPresetNames, schedulerModes, schedulerNames, schedulingSettings } from '#database/model/scheduling'
import { decisionOf, schedulingView } from '#tools/inspection/changes/scheduling-view'
import { configureSchedulers } from '#tools/operations/schedulers'
import { clusterProcedure, router } from '../trpc'
import { id } from './inputs'

/** The procedures that inspect and configure the coordinators' schedulers. */
export const schedulingRouter = router({
  get: clusterProcedure.query(async ({ ctx: { reader } }) =>
    schedulingView(await reader.client.scheduling.read(), await reader.catalogue()),
  ),
  /** Returns the changes that schedulers made to a region, oldest first, or none if the coordinators do not respond. */
  decisions: clusterProcedure.input(z.strictObject({ regionId: id })).query(async ({ ctx: { reader }, input }) => {
    try {
      const { decisions } = await reader.client.scheduling.read(input)
      const catalogue = await reader.catalogue()
      return decisions.map((decision) => decisionOf(decision, catalogue))
    } catch (thrown) {
      // Only this program's clusters have schedulers, and a cluster can close meanwhile. Neither should show an error.
      if (SandboxError.from(thrown).code === 'INTERNAL') throw thrown
      return []
    }
  }),
  /** Changes the mode or the limits of the schedulers. Fails with RPC_FAILED for a DingoDB cluster. */
  configure: clusterProcedure
    .input(z.strictObject({ mode: z.enum(schedulerModes).optional(), limits: z.enum(limitPresetNames).optional() }))
    .mutation(({ ctx, input }) => configureSchedulers(ctx.reader.client, schedulingSettings(input))),
  /** Runs a scheduler once, and returns its decision: the change that it made, or why there is none. */
  run: clusterProcedure
    .input(z.strictObject({ scheduler: z.enum(schedulerNames) }))
    .mutation(async ({ ctx: { reader }, input }) => {
      const decision = await reader.client.scheduling.run(input.scheduler)
      return decision && decisionOf(decision, await reader.catalogue())
    }),
  /** Starts or stops draining a store. */
  setLeaving: clusterProcedure
    .input(z.strictObject({ storeId: id, isLeaving: z.boolean() }))
    .mutation(({ ctx, input }) => ctx.reader.client.scheduling.setLeaving(input.storeId, input.isLeaving)),
})
