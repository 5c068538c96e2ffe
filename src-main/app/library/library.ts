// The entry of the package. A test runner replaces timers, classes and modules, so all work happens in a worker thread.

import { AssertionError } from 'node:assert'
import { TextDecoder, TextEncoder } from 'node:util'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError as ErrorClass } from '#base/errors/sandbox-error'
import type {
  Client,
  Cluster,
  ClusterOptions,
  ConnectOptions,
  ReplayOptions,
  SandboxError as PublicError,
  SearchOptions,
} from '#tools/library-api/library-types'
import type { SimulatedCluster, SimulateOptions, SimulationSummary } from '#tools/library-api/simulate-types'
import { LibraryThread } from './library-thread'
import type { ClusterState } from './library-worker'
import type { EngineReport } from './test-engine'

export type { ErrorCode } from '#base/errors/error-codes'
export type * from '#tools/library-api/library-types'
export type * from '#tools/library-api/simulate-types'
export { createHistory } from './history'
export { models } from './history-models'
export type * from './history-types'

export type SandboxError = PublicError

/** The class of all errors, for `instanceof`. `SandboxError.is(thrown, 'CLIENT_TIMED_OUT')` also checks the code. */
export const SandboxError: {
  new (...args: never): SandboxError
  is(value: unknown, code?: ErrorCode): value is SandboxError
} = ErrorClass

/**
 * Starts a cluster on free ports of this machine, and resolves when it takes requests. Close it, or the process does not end.
 * @throws SandboxError INVALID_ARGUMENT before anything starts; the error of a node that does not start
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  let state: ClusterState
  const onState = (newState: ClusterState) => void (state = newState)
  const { result, release } = await LibraryThread.open('startCluster', [options, onState], true)
  const cluster = closable(result as Cluster, release)
  closable(cluster.client)
  Object.defineProperty(cluster, 'addresses', { get: () => state.addresses })
  return Object.assign(cluster, { nodes: () => state.nodes.map((node) => ({ ...node })) })
}

/**
 * Runs `test` once for each seed, on a new simulated cluster. Inside it, timers, the time and `Math.random` follow the
 * seed. A failure is shrunk to the faults that it needs, and saved in `simulation-failures/`, whose seeds run first.
 * @throws SandboxError SIMULATION_FAILED, whose `cause` is the error of `test`; SIMULATION_STUCK; SIMULATION_NOT_REPEATABLE,
 * each with `details.seed`; INVALID_ARGUMENT; ENGINE_NOT_SUPPORTED
 */
export async function simulate(
  options: SimulateOptions,
  test: (cluster: SimulatedCluster) => unknown,
): Promise<SimulationSummary> {
  const site = new Error()
  // jsdom lacks these two. Only a simulation needs them in this thread, so it also loads only now.
  for (const [name, value] of Object.entries({ TextDecoder, TextEncoder }))
    (globalThis as Record<string, unknown>)[name] ??= value
  return (await import('./simulate')).runSimulation(options, test, site)
}

/**
 * Connects to a cluster of this program or to DingoDB. The client only reads, unless `allowChanges` is set.
 * @param coordinators the `host:port` of one or more coordinators, as a list or separated by commas
 * @throws SandboxError INVALID_ARGUMENT, COORDINATOR_NOT_REACHED, CLUSTER_TOO_OLD
 */
export async function connect(coordinators: string | readonly string[], options: ConnectOptions = {}): Promise<Client> {
  const { result, release } = await LibraryThread.open('connect', [coordinators, options], false)
  return closable(result as Client, release)
}

/**
 * Tests an engine in processes of its own. A search first replays the failures in `engine-failures/`, and saves new ones there.
 * @param engine the file URL or path of a module, or `exec:` and a command. Paths are relative to the working directory.
 * @returns the report, which names the first seed
 * @throws AssertionError with the report, if the engine has a defect, does not load, or could not be tested completely
 */
export async function testEngine(engine: string | URL, options: SearchOptions | ReplayOptions = {}): Promise<string> {
  const { signal, ...others } = options
  // The signals of an old jsdom have neither `throwIfAborted` nor a reason.
  const throwIfAborted = () => {
    if (signal?.aborted === true) throw signal.reason ?? Object.assign(new Error('Aborted'), { name: 'AbortError' })
  }
  throwIfAborted()
  const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve, { once: true }))
  const opening = LibraryThread.open('testEngine', [String(engine), others, () => aborted], true)
  const { result, release } = await opening.catch((thrown: unknown) => {
    throwIfAborted()
    throw thrown
  })
  await release()
  const { hasPassed, report } = result as EngineReport
  if (hasPassed) return report
  // With this operator, test runners show no difference between an actual and an expected value.
  throw new AssertionError({ message: `The engine has not passed its test.\n\n${report}`, operator: 'fail' })
}

/** Lets `close` and `await using` also release the thread, once. */
function closable<Target extends Pick<Client, 'close'>>(target: Target, release?: () => Promise<void>): Target {
  const closeInThread = target.close
  let closing: Promise<void> | undefined
  const close = () => (closing ??= closeInThread().catch(ignoreClosed).finally(release))
  // The realms of Node 20's `vm` lack the symbol, and compilers then use this one.
  const dispose = (Symbol.asyncDispose as symbol | undefined) ?? Symbol.for('Symbol.asyncDispose')
  return Object.assign(target, { close, [dispose]: close })
}

function ignoreClosed(thrown: unknown): void {
  if (!SandboxError.is(thrown, 'CLIENT_CLOSED')) throw thrown
}
