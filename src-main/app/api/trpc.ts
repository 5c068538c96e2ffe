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

const trpc = initTRPC.context<ApiContext>().create({
  transformer,
  isDev: false,
  errorFormatter: ({ shape, error, path, ctx }) => {
    const forPage = errorForPage(error, path, ctx?.reader.lastNames)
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
 * value would be altered when it is stored. It also rejects a change that was meant for another cluster than the open one,
 * because clusters have the same ids.
 */
export const procedure = trpc.procedure.use(async (call) => {
  if (call.type === 'mutation' && call.path !== REPORT_FAILURE_PATH) expectWellFormedTexts(await call.getRawInput())
  const { ctx, type, path } = call
  const isChange = type === 'mutation' && CLUSTER_PATHS.test(path)
  if (isChange && ctx.shownCluster !== undefined && ctx.shownCluster !== clusterKeyOf(ctx.session.view))
    throw new SandboxError('CLUSTER_NOT_RUNNING', text('operations.otherCluster'))
  if (isChange && !LOOKING_PATHS.test(path)) ctx.lessons.clusterChangedByUser()
  return call.next()
})

/** Matches the procedures whose mutations change the shown cluster. */
const CLUSTER_PATHS = /^(nodes|regions|scheduling|tables|keyspace|vectors|tracing|writeLoad|inspection)\./

/** Matches those of them that leave the nodes, the rows and the paused requests as they are. */
const LOOKING_PATHS = /\.(allowScalars|compareRows|setMode|setRule|(add|change|remove)Breakpoint)$|^writeLoad\.stop$/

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
