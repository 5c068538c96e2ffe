import { SandboxError } from '#base/errors/sandbox-error'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/app/text'
import { createApi, type Api } from '../api/api'
import { assetsOnDisk } from '../api/assets'
import type { StartOptions } from '../options/screen-arguments'
import type { Machine } from '../session/machine'
import { openSandbox, type Sandbox } from '../session/open-sandbox'
import { logDefect, type ProgramLog } from '../session/program-log'
import { closeWithDeadline } from '../session/shutdown'
import { openAtStart, type StartContext } from '../session/start-options'
import { listenHttp, type HttpOptions, type HttpServer } from './http-server'

export interface ServeOptions extends HttpOptions {
  readonly start: StartOptions
  readonly startContext: StartContext
  /** The folder of the built page, as an absolute path in the system's notation. */
  readonly rendererDirectory: string
  /** The engines to add to the Workbench. The first one is tested at once. */
  readonly testEngines: readonly UserEngine[]
  readonly report: (error: unknown, where: string) => void
  /** Receives the program's log as soon as it is open, so that later failures can be logged. */
  readonly onLog: (log: ProgramLog) => void
}

/** A running sandbox that serves its screens over HTTP. */
export interface HeadlessServer {
  /** The one-time URL that opens the page in a browser. */
  readonly address: string
  readonly port: number
  /** The folder of the open cluster, or undefined if there is no cluster or it is ephemeral. */
  readonly workspaceDirectory: string | undefined
  /**
   * Stops the cluster and the server. It may be called twice.
   * @throws SandboxError CLUSTER_NOT_STOPPED
   */
  stop(): Promise<void>
}

/** How long the server waits for the last event to reach the pages. */
export const STOP_NOTICE_DELAY_MS = 500

/**
 * Opens the sandbox and serves its screens over HTTP, while its cluster is still starting.
 * @param stopSignal aborts the start. Once this has resolved, call `stop` of the result instead.
 * @throws SandboxError CANCELLED if `stopSignal` aborts first, CLUSTER_NOT_STOPPED if stopping takes too long, DISK_IO,
 * NETWORK_ADDRESS_IN_USE; the errors of Session.open
 */
export async function serve(machine: Machine, options: ServeOptions, stopSignal: AbortSignal): Promise<HeadlessServer> {
  const { start, startContext } = options
  const { env } = machine
  const sandbox = await openSandbox(machine, { userDataDirectory: startContext.userDataDirectory })
  options.onLog(sandbox.log)
  for (const engine of options.testEngines) sandbox.ownEngines.add(engine)
  const [firstEngine] = options.testEngines
  if (firstEngine !== undefined) sandbox.workbench.preselect(firstEngine)
  const assets = assetsOnDisk(env.disk, toDiskPath(options.rendererDirectory))
  const api = createApi({
    sandbox,
    assets,
    report(error, where) {
      logDefect(sandbox.log, error, where)
      options.report(error, where)
    },
  })
  // `closeWithDeadline` below reports failures.
  const cancelOpening = () => void sandbox.session.close().catch(() => undefined)
  stopSignal.addEventListener('abort', cancelOpening)
  let httpServer: HttpServer | undefined
  try {
    await openAtStart(sandbox, start, startContext, stopSignal)
    httpServer = await listenHttp(api, options)
    if (stopSignal.aborted) throw new SandboxError('CANCELLED', text('programErrors.stoppedEarly'))
  } catch (error) {
    api.close()
    await httpServer?.close()
    await closeWithDeadline(sandbox, env.clock)
    throw error
  } finally {
    stopSignal.removeEventListener('abort', cancelOpening)
  }
  return createHeadlessServer(sandbox, api, httpServer)
}

function createHeadlessServer(sandbox: Sandbox, api: Api, httpServer: HttpServer): HeadlessServer {
  const { clock } = sandbox.env
  let stopPromise: Promise<void> | undefined
  const stop = async () => {
    try {
      // The server stays up meanwhile, so that pages can show the progress.
      await closeWithDeadline(sandbox, clock)
    } finally {
      if (api.announceStop()) await clock.sleep(STOP_NOTICE_DELAY_MS)
      api.close()
      await httpServer.close()
    }
  }
  return {
    address: httpServer.address,
    port: httpServer.port,
    workspaceDirectory: sandbox.session.view.workspace?.directory,
    stop: () => (stopPromise ??= stop()),
  }
}
