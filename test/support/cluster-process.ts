import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

/** Printed by `dingo-sandbox cluster` when it is ready. Has only the fields that tests need. */
export interface ReadyLine {
  readonly clusterId: string
  readonly coordinators: readonly string[]
  readonly stores: readonly string[]
  readonly directory: string
  readonly nodes: ReadonlyArray<{
    readonly id: string
    readonly name: string
    readonly state: string
    readonly error: { readonly code: string } | null
  }>
}

/** A cluster in its own process, which may not be ready yet. */
export interface LaunchedCluster {
  readonly pid: number
  /** Rejects with its errors if the process ends before. */
  readonly ready: Promise<ReadyLine>
  /** The end of its standard error. */
  complaints(): string
  /** Writes a line to its standard input. */
  type(line: string): void
  /** Sends SIGKILL. */
  kill(): Promise<void>
  /** Sends SIGTERM. @returns the exit status */
  stop(): Promise<number | null>
}

export interface ClusterProcess extends Omit<LaunchedCluster, 'ready'> {
  readonly ready: ReadyLine
  /** Since the start of the process. */
  readonly readyMs: number
}

/** The exit status of our programs after SIGTERM. Windows has no such signal, so Node kills the process there. */
export const STATUS_AFTER_SIGTERM = process.platform === 'win32' ? null : 0

const root = join(import.meta.dirname, '..', '..')

/**
 * Starts the built command line.
 * @param programRoot where the program is built
 * @param environment additional variables
 */
export function launchCluster(
  args: readonly string[],
  programRoot = root,
  environment: Readonly<Record<string, string>> = {},
): LaunchedCluster {
  const program = join(programRoot, 'out', 'main', 'dingo-sandbox.cjs')
  const child = spawn(process.execPath, [program, 'cluster', ...args], {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...process.env, ...environment },
  })
  let complaints = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    complaints = (complaints + text).slice(-4000)
  })
  const ready = Promise.race([
    once(createInterface({ input: child.stdout }), 'line').then(([text]) => JSON.parse(text as string) as ReadyLine),
    once(child, 'close').then(([status]) => {
      throw new Error(`The cluster ended with status ${String(status)} before it was ready:\n${complaints}`)
    }),
  ])
  // Avoids an unhandled rejection.
  ready.catch(() => undefined)
  return {
    pid: child.pid ?? 0,
    ready,
    complaints: () => complaints,
    type: (line) => void child.stdin.write(`${line}\n`),
    kill: async () => void (await end(child, 'SIGKILL')),
    stop: () => end(child, 'SIGTERM'),
  }
}

/** Waits until the cluster is ready. Parameters as in {@link launchCluster}. */
export async function startCluster(
  args: readonly string[],
  programRoot = root,
  environment: Readonly<Record<string, string>> = {},
): Promise<ClusterProcess> {
  const started = performance.now()
  const launched = launchCluster(args, programRoot, environment)
  const ready = await launched.ready
  return { ...launched, ready, readyMs: performance.now() - started }
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode
  const exited = once(child, 'exit')
  child.kill(signal)
  await exited
  return child.exitCode
}
