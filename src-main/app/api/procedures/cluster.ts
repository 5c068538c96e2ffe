import { z } from 'zod'
import { loadPatterns } from '#app/session/common/write-load'
import { loadRates } from '#app/session/session-view'
import { MAX_DISK_DELAY_MS, MAX_LINK_DELAY_MS } from '#database/cluster/cluster-faults'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { isWorkspaceName } from '#database/cluster/common/workspace-name'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { planRestartWithEdit, restartWithEdit } from '#tools/operations/restart-with-edit'
import { localProcedure, procedure, router } from '../trpc'
import { id, lessonId } from './inputs'

/** Accepts a directory path. No operating system allows a NUL character in one. */
const directory = z
  .string()
  .min(1)
  .max(4096)
  .refine((path) => !path.includes('\0'), 'no zero character')

const MAX_FOLDERS = 256

const openInput = z.strictObject({
  where: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('directory'), directory }),
    z.strictObject({ kind: z.literal('new'), name: z.string().refine(isWorkspaceName).optional() }),
    z.strictObject({ kind: z.literal('ephemeral') }),
  ]),
  topology: z
    .strictObject({
      coordinators: z.int().min(1).max(TOPOLOGY_LIMITS.coordinators).exactOptional(),
      stores: z.int().min(1).max(TOPOLOGY_LIMITS.stores).exactOptional(),
    })
    .optional(),
  engine: z.enum(rawEngineNames).optional(),
  exampleTable: z.boolean().optional(),
})

/** The procedures that open, close and delete local clusters. */
export const sessionRouter = router({
  /** Returns the state of the session. The topic `session` reports changes. */
  get: procedure.query(({ ctx }) => ctx.session.view),
  recent: procedure.query(({ ctx }) => ctx.session.recent()),
  /**
   * Opens or creates a cluster. With `exampleTable`, a new cluster gets the table `people`; the topic `tableJob`
   * reports when its rows are written.
   */
  open: procedure
    .input(openInput)
    .mutation(({ ctx, input: { where, topology, engine, exampleTable } }) =>
      ctx.session.open({ where, topology, engine, exampleTable }),
    ),
  close: procedure.mutation(({ ctx }) => ctx.session.close()),
  /** Lets a test continue that waits in `cluster.watch({ wait: true })`. It resumes paused requests, which would block the test's own. */
  continueTest: procedure.mutation(async ({ ctx }) => {
    await ctx.session.own?.local?.stepping.controller.continueAll()
    ctx.session.continueTest()
  }),
  /** Shows the folders of stopped nodes, or of a workspace, until `closeFolders`. The open cluster keeps running. */
  openFolders: procedure
    .input(z.strictObject({ paths: z.array(directory).min(1).max(MAX_FOLDERS) }))
    .mutation(({ ctx, input }) => ctx.savedClusters.openFolders(input.paths)),
  closeFolders: procedure.mutation(({ ctx }) => ctx.session.closeOverlay()),
  /** Deletes a cluster from disk. */
  remove: procedure
    .input(z.strictObject({ directory }))
    .mutation(({ ctx, input }) => ctx.session.remove(input.directory)),
})

const nodeInput = z.strictObject({ nodeId: id })
const linkInput = z.strictObject({ from: id, to: id, direction: z.enum(['both', 'one-way']) })

/** The procedures that control nodes and inject faults. The topic `session` reports changes. */
export const nodesRouter = router({
  start: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.startNode(input.nodeId)),
  stop: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.stopNode(input.nodeId)),
  kill: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.killNode(input.nodeId)),
  restart: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.restartNode(input.nodeId)),
  pause: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.pauseNode(input.nodeId)),
  resume: localProcedure.input(nodeInput).mutation(({ ctx, input }) => ctx.local.host.resumeNode(input.nodeId)),
  /** Adds a store, and resolves when it is running. */
  addStore: localProcedure.mutation(async ({ ctx }) => {
    const { nodeId, name } = await ctx.local.host.addStore()
    return { nodeId, name }
  }),
  /** Removes a store and its data. Fails with STORE_IN_USE if it still has replicas, unless `force` is set. */
  removeStore: localProcedure
    .input(nodeInput.extend({ force: z.boolean() }))
    .mutation(({ ctx, input }) => ctx.local.host.removeStore(input.nodeId, input)),
  status: localProcedure.input(nodeInput).query(({ ctx, input }) => ctx.local.host.nodeStatus(input.nodeId)),
  disconnectLink: localProcedure
    .input(linkInput)
    .mutation(({ ctx, input }) => ctx.local.host.faults.disconnectLink(input.from, input.to, input.direction)),
  reconnectLink: localProcedure
    .input(linkInput)
    .mutation(({ ctx, input }) => ctx.local.host.faults.reconnectLink(input.from, input.to, input.direction)),
  /** Delays a link. A delay of 0 ms ends the delay. */
  delayLink: localProcedure
    .input(linkInput.extend({ delayMs: z.number().min(0).max(MAX_LINK_DELAY_MS) }))
    .mutation(({ ctx, input }) =>
      ctx.local.host.faults.delayLink(input.from, input.to, input.delayMs, input.direction),
    ),
  /** Delays each sync of a node's Raft log, but not those of RocksDB's own files. A delay of 0 ms ends the fault. */
  slowDisk: localProcedure
    .input(nodeInput.extend({ delayMs: z.int().min(0).max(MAX_DISK_DELAY_MS) }))
    .mutation(({ ctx, input }) => ctx.local.host.faults.slowDisk(input.nodeId, input.delayMs)),
  /** Says what `restartWithEdit` would do. The session's `engineEdit` says whether there is anything to do. */
  planRestartWithEdit: localProcedure.query(({ ctx }) => planRestartWithEdit(ctx.local.host, ctx.cluster.client)),
  /** Restarts the nodes that run an older version of a user's module. */
  restartWithEdit: localProcedure.mutation(({ ctx }) => restartWithEdit(ctx.local.host)),
  reconnectAll: localProcedure.mutation(({ ctx }) => ctx.local.host.faults.reconnectAll()),
  /**
   * Repairs links, disks and nodes. It also resumes stepped requests, because no leader is elected while time is
   * paused, unless a lesson is running on the Live screen. The session's `needsRepair` says whether there is anything
   * to do.
   */
  repairAll: localProcedure.mutation(async ({ ctx }) => {
    await Promise.all([ctx.local.stepping.controller.continueAll(), ctx.local.host.repairAll()])
  }),
})

/** The procedures that generate a write load. The topic `session` reports its state. */
export const writeLoadRouter = router({
  /**
   * Writes to 20 keys at the start of each region of the table, such as `g!load-01`, or to the keys of a pattern. It
   * replaces the current load. The load ends with the cluster, or when its table is dropped.
   */
  start: localProcedure
    .input(z.strictObject({ tableId: id, rate: z.enum(loadRates), pattern: z.enum(loadPatterns).optional() }))
    .mutation(({ ctx, input }) => ctx.local.writeLoad.start(input.tableId, input.rate, input.pattern)),
  /** Stops the load, and removes its keys in the background. */
  stop: localProcedure.meta({ isHarmless: true }).mutation(({ ctx }) => ctx.local.writeLoad.stop()),
})

/** The procedures of the lessons. The topic `lesson` reports progress, and `preferences` the finished lessons. */
export const lessonsRouter = router({
  list: procedure.query(({ ctx }) => ctx.lessons.list()),
  progress: procedure.query(({ ctx }) => ctx.lessons.progress),
  start: procedure.input(z.strictObject({ lessonId })).mutation(({ ctx, input }) => ctx.lessons.start(input.lessonId)),
  next: procedure.mutation(({ ctx }) => ctx.lessons.next()),
  stop: procedure.mutation(({ ctx }) => ctx.lessons.stop()),
})
