import { z } from 'zod'
import { MAX_PARTITIONS } from '#database/model/rows/table-description'
import { stepKinds, stopModes, type Breakpoint, type KeyScope } from '#database/tracing/breakpoint'
import { operationNames, stageNames } from '#database/tracing/common/stages'
import { findConditionError } from '#database/tracing/condition'
import { MAX_TRANSFER_AMOUNT } from '#tools/stepping/common/amount'
import { traceForPage, tracingStateForPage, wholeStageForPage } from '../stage-shape'
import { localProcedure, procedure, router } from '../trpc'
import { bytesUpTo, id, keyBytes, traceId } from './inputs'

/** The maximum length of a request's JSON, which is enough for the protocol's largest value in base64. */
const MAX_REQUEST_LENGTH = 12 * 1024 * 1024
const MAX_DELAY_MS = 600_000

/** Accepts the id of a stage, such as `20001.17`. */
const stageId = z.string().regex(/^\d{1,12}\.\d{1,15}$/)
const breakpointId = z.string().max(64)
const pauseInput = z.strictObject({ pauseId: stageId })
const operation = z.enum(operationNames)

const keyScope = z.strictObject({
  prefixes: z.array(keyBytes).min(1).max(MAX_PARTITIONS).readonly(),
  table: z.strictObject({ tableId: id, name: z.string().max(256), prefix: keyBytes }).optional(),
})
const keysOf = (scope: z.infer<typeof keyScope> | undefined): KeyScope | undefined =>
  scope && { prefixes: scope.prefixes, table: scope.table }

const breakpointFields = {
  isEnabled: z.boolean(),
  stage: z.enum(stageNames).optional(),
  nodeId: z.int().min(0).optional(),
  regionId: id.optional(),
  operation: operation.optional(),
  keys: keyScope.optional(),
  messageType: z.string().max(64).optional(),
  condition: z.string().max(1024),
  hitCount: z.int().min(1),
}
const newBreakpoint = z.strictObject(breakpointFields)

const breakpointOf = (fields: z.infer<typeof newBreakpoint>): Omit<Breakpoint, 'breakpointId'> => ({
  isEnabled: fields.isEnabled,
  stage: fields.stage,
  nodeId: fields.nodeId,
  regionId: fields.regionId,
  operation: fields.operation,
  keys: keysOf(fields.keys),
  messageType: fields.messageType,
  condition: fields.condition,
  hitCount: fields.hitCount,
})

const action = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['deliver', 'drop', 'duplicate']) }),
  z.strictObject({ kind: z.literal('delay'), delayMs: z.int().min(0).max(MAX_DELAY_MS) }),
])

const samplingRule = z.strictObject({
  oneIn: z.int().min(0),
  regionId: id.optional(),
  keys: keyScope.optional(),
  operation: operation.optional(),
})

/** The procedures of the debugger: traces, breakpoints and stepping. The topics `tracing` and `live` report changes. */
export const tracingRouter = router({
  state: localProcedure.query(({ ctx }) =>
    tracingStateForPage(ctx.local.stepping.controller.state, ctx.reader.lastNames),
  ),
  /** Returns a trace with each datum truncated to 4 KiB. `stage` returns more. */
  trace: localProcedure
    .input(z.strictObject({ traceId }))
    .query(({ ctx, input }) => traceForPage(ctx.local.stepping.controller.trace(input.traceId), ctx.reader.lastNames)),
  /** Returns one stage with all of its recorded data, up to 64 KiB for each datum. */
  stage: localProcedure
    .input(z.strictObject({ traceId, stageId }))
    .query(({ ctx, input }) =>
      wholeStageForPage(ctx.local.stepping.controller.stage(input.traceId, input.stageId), ctx.reader.lastNames),
    ),
  /** Starts a traced request. Its progress arrives as events. */
  run: localProcedure
    .input(
      z.strictObject({
        operation,
        json: z.string().max(MAX_REQUEST_LENGTH),
        expiresAtMs: z.int().min(1).optional(),
        expected: bytesUpTo(MAX_REQUEST_LENGTH).optional(),
        step: z.union([z.boolean(), z.literal('each')]),
      }),
    )
    .mutation(({ ctx, input: { step, ...request } }) => ctx.local.stepping.run(request, { step })),
  /** Moves an amount between two rows in one transaction, which pauses at each stage. */
  transfer: localProcedure
    .input(z.strictObject({ amount: z.int().min(1).max(MAX_TRANSFER_AMOUNT), from: keyBytes, to: keyBytes }))
    .mutation(({ ctx, input }) => ctx.local.stepping.transfer(input)),
  setMode: localProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ mode: z.enum(stopModes) }))
    .mutation(({ ctx, input }) => ctx.local.stepping.controller.setMode(input.mode)),
  setRule: localProcedure
    .meta({ isHarmless: true })
    .input(samplingRule)
    .mutation(({ ctx, input: { oneIn, regionId, keys, operation: operationName } }) =>
      ctx.local.stepping.controller.setRule({ oneIn, regionId, keys: keysOf(keys), operation: operationName }),
    ),
  /** Returns the error in a breakpoint's condition, or undefined if the condition is valid. */
  checkCondition: procedure
    .input(z.strictObject({ condition: breakpointFields.condition }))
    .query(({ input }) => findConditionError(input.condition)),
  addBreakpoint: localProcedure
    .meta({ isHarmless: true })
    .input(newBreakpoint)
    .mutation(({ ctx, input }) => ctx.local.stepping.controller.addBreakpoint(breakpointOf(input))),
  changeBreakpoint: localProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ breakpointId, ...breakpointFields }))
    .mutation(({ ctx, input: { breakpointId, ...fields } }) =>
      ctx.local.stepping.controller.changeBreakpoint({ breakpointId, ...breakpointOf(fields) }),
    ),
  removeBreakpoint: localProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ breakpointId }))
    .mutation(({ ctx, input }) => ctx.local.stepping.controller.removeBreakpoint(input.breakpointId)),
  step: localProcedure
    .input(pauseInput.extend({ kind: z.enum(stepKinds) }))
    .mutation(({ ctx, input }) => ctx.local.stepping.controller.step(input.pauseId, input.kind)),
  /**
   * Advances a stepped request by one step, but leaves the stages in `keptIds` paused. With `inside`, the stages within
   * a store count as steps, too.
   */
  advance: localProcedure
    .input(
      z.strictObject({
        traceId,
        keptIds: z.array(stageId).max(100),
        regionId: id.optional(),
        inside: z.strictObject({ storeId: z.number().optional() }).optional(),
      }),
    )
    .mutation(({ ctx, input }) =>
      ctx.local.stepping.controller.advance(input.traceId, input.keptIds, input.regionId, input.inside),
    ),
  release: localProcedure
    .input(pauseInput.extend({ action }))
    .mutation(({ ctx, input }) => ctx.local.stepping.controller.release(input.pauseId, input.action)),
  pause: localProcedure.mutation(({ ctx }) => ctx.local.stepping.controller.pause()),
  continueAll: localProcedure.mutation(({ ctx }) => ctx.local.stepping.controller.continueAll()),
})
