import { z } from 'zod'
import { connectionColours, type ConnectionSettings } from '#app/session/connections/connection'
import { clusterProcedure, procedure, router } from '../trpc'

const text = z.string().max(1_024)

/** The fields of a connection. Only their types are checked here: the session reports invalid values. */
const settingsFields = {
  name: text,
  colour: z.enum(connectionColours),
  coordinators: z.array(text).max(32).readonly(),
  addressRules: z
    .array(z.strictObject({ from: text, to: text }))
    .max(256)
    .readonly(),
  sshHost: text.optional(),
  secretFile: z.string().max(4_096).optional(),
  timeoutMs: z.number().optional(),
  timeZone: text.optional(),
}
const connectionId = z.string().min(1).max(64)
const connectionInput = z.strictObject({ connectionId })
const settingsInput = z.strictObject({ ...settingsFields, connectionId: connectionId.optional() })

const settingsOf = (input: z.infer<typeof settingsInput>): ConnectionSettings => ({
  name: input.name,
  colour: input.colour,
  coordinators: input.coordinators,
  addressRules: input.addressRules,
  sshHost: input.sshHost,
  secretFile: input.secretFile,
  timeoutMs: input.timeoutMs,
  timeZone: input.timeZone,
})

/** The procedures that connect to remote clusters. The topic `session` reports changes of the open one. */
export const connectionsRouter = router({
  /** Returns the saved connections, the most recently saved or opened first. */
  list: procedure.query(({ ctx }) => ctx.connections.list()),
  /** Saves a connection and returns it. Without `connectionId`, it adds a new one. */
  save: procedure
    .input(settingsInput)
    .mutation(({ ctx, input }) => ctx.connections.save(settingsOf(input), input.connectionId)),
  remove: procedure.input(connectionInput).mutation(({ ctx, input }) => ctx.connections.remove(input.connectionId)),
  /**
   * Tests settings, which need not be saved, and streams each step of the test when its state changes. With
   * `connectionId`, the test also checks that the connection still leads to the same cluster.
   */
  test: procedure
    .input(settingsInput)
    .subscription(({ ctx, input, signal }) => ctx.connections.test(settingsOf(input), input.connectionId, signal)),
  /**
   * Connects to a cluster, and resolves when it has replaced the open one. After CLUSTER_NOT_THE_SAME, `accept` opens
   * the other cluster anyway.
   */
  open: procedure
    .input(connectionInput.extend({ accept: z.boolean().optional() }))
    .mutation(({ ctx, input }) => ctx.connections.open(input.connectionId, input.accept === true)),
  /**
   * Allows changes to the remote cluster until `readOnly` is called or the cluster closes. The user confirms by typing
   * the connection's `name`.
   */
  allowWriting: clusterProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ name: text }))
    .mutation(({ ctx, input }) => {
      ctx.cluster.requireConnection().allowWriting(input.name)
    }),
  readOnly: clusterProcedure.meta({ isHarmless: true }).mutation(({ ctx }) => {
    ctx.cluster.requireConnection().makeReadOnly()
  }),
  /**
   * Returns the request metrics that the nodes publish. With `storeId`, it reads only that store, as a trial. To read
   * all stores, first switch on `readRequests`.
   */
  requests: clusterProcedure
    .input(z.strictObject({ storeId: z.number().int().positive().optional() }))
    .query(({ ctx, input }) => ctx.connections.requests(ctx.cluster.requireConnection(), input.storeId)),
  /** Switches the reading of request metrics on or off. The choice is saved with the connection. */
  readRequests: clusterProcedure
    .meta({ isHarmless: true })
    .input(z.strictObject({ isOn: z.boolean() }))
    .mutation(({ ctx, input }) => ctx.connections.readRequests(ctx.cluster.requireConnection(), input.isOn)),
})
