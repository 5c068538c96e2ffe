import { initTRPC } from '@trpc/server'
import { SandboxError } from '#base/errors/sandbox-error'
import { expectWellFormed } from '#base/strings/well-formed-text'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { text } from '#locales/app/text'
import type { Sandbox } from '../session/open-sandbox'
import { clusterKeyOf } from './common/cluster-key'
import { transformer } from './common/transformer'
import { errorForPage } from './error-shape'
import type { EventHub } from './events/event-hub'

/** Shows a folder dialog, and resolves with an absolute path, or undefined if the user cancels. */
export type ChooseDirectory = () => Promise<string | undefined>

/** Shows a file dialog in the main process, and resolves with the chosen code, or undefined if the user cancels. */
export type ChooseEngine = () => Promise<UserEngine | undefined>

/** Opens a file of the user's code in an editor. */
export type OpenCode = (path: string, line: number) => Promise<void>

/** The context of every procedure: the sandbox's services, the event hub and the host's dialogs. */
export interface ApiContext extends Sandbox {
  readonly hub: EventHub
  /** The key of the cluster that the page showed when it made the call. */
  readonly shownCluster?: string | undefined
  readonly chooseDirectory: ChooseDirectory | undefined
  readonly chooseEngine: ChooseEngine | undefined
  readonly openCode: OpenCode | undefined
  /** The folder of the repository, in the system's notation. It is missing if the program runs without its sources. */
  readonly checkout?: string | undefined
}

interface ProcedureMeta {
  /** Whether a mutation leaves the nodes, the rows and the paused requests as they are, so that a lesson can go on. */
  readonly isHarmless?: true
}

const trpc = initTRPC
  .context<ApiContext>()
  .meta<ProcedureMeta>()
  .create({
    transformer,
    isDev: false,
    errorFormatter: ({ shape, error, path, ctx }) => {
      const forPage = errorForPage(error, path, ctx?.session.shown?.reader.lastNames)
      return { code: shape.code, message: forPage.message, data: { httpStatus: shape.data.httpStatus, error: forPage } }
    },
    sse: {
      ping: { enabled: true, intervalMs: 10_000 },
      client: { reconnectAfterInactivityMs: 25_000 },
    },
  })

export const router = trpc.router

/**
 * The base of all procedures. It rejects a mutation with a string that UTF-8 cannot represent, because the name or
 * value would be altered when it is stored.
 */
export const procedure = trpc.procedure.use(async (call) => {
  if (call.type === 'mutation' && call.path !== REPORT_FAILURE_PATH) expectWellFormedTexts(await call.getRawInput())
  return call.next()
})

/**
 * The base of the procedures that work on the shown cluster, which they get as `ctx.cluster`. It rejects a change that was
 * meant for another cluster, because clusters have the same ids.
 * @throws SandboxError CLUSTER_NOT_RUNNING, FOLDER_CHANGED
 */
export const clusterProcedure = procedure.use(async ({ ctx, type, meta, next }) => {
  if (type === 'mutation' && ctx.shownCluster !== undefined && ctx.shownCluster !== clusterKeyOf(ctx.session.view))
    throw new SandboxError('CLUSTER_NOT_RUNNING', text('operations.otherCluster'))
  if (type === 'mutation' && meta?.isHarmless !== true) ctx.lessons.clusterChangedByUser()
  const cluster = ctx.session.requireShown()
  const result = await next({ ctx: { cluster, reader: cluster.reader } })
  // Readers take the error of one store for its silence.
  cluster.reader.folders?.changed.throwIfAborted()
  return result
})

/** The base of the procedures that need the nodes of a local cluster, as `ctx.local`. @throws SandboxError CLUSTER_IS_REMOTE */
export const localProcedure = clusterProcedure.use(({ ctx, next }) =>
  next({ ctx: { local: ctx.cluster.requireLocal() } }),
)

/** The one mutation that accepts lone surrogates: the page truncates its texts anywhere, and the log escapes them. */
const REPORT_FAILURE_PATH = 'system.reportFailure'

function expectWellFormedTexts(input: unknown): void {
  // Iterating a set also visits the items added meanwhile, and each only once: an input can have cycles.
  const values = new Set([input])
  for (const value of values) {
    if (typeof value === 'string') expectWellFormed(value)
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue
    for (const member of Object.values(value)) values.add(member)
  }
}
