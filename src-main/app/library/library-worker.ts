// `library-worker.cjs`: the thread in which the library works. It has globals of its own, which no test runner replaces.

import { join } from 'node:path'
import { parentPort } from 'node:worker_threads'
import { preloadNodeThread } from '#database/cluster/node/containers/node-thread'
import type { Cluster, ClusterNode, ReplayOptions, SearchOptions } from '#tools/library-api/library-types'
import { readClusterOptions } from './cluster-options'
import { ObjectLink } from './object-link'

/** The parts of a cluster that its user reads without waiting. */
export type ClusterState = Pick<Cluster, 'addresses'> & { readonly nodes: readonly ClusterNode[] }

/** The time in which the operations of closed clients can still report their own errors. */
const END_TIMEOUT_MS = 2_000
const MAX_BATCH_BYTES = 1024 * 1024

const root = {
  /** Jest gives a test a copy of the environment, which a new thread does not see. */
  setEnvironment(variables: NodeJS.ProcessEnv): void {
    for (const name of Object.keys(process.env)) if (!(name in variables)) Reflect.deleteProperty(process.env, name)
    Object.assign(process.env, variables)
  },
  async startCluster(options: unknown, onState: (state: ClusterState) => unknown) {
    const choices = readClusterOptions(options)
    const entries = { worker: join(__dirname, 'node-worker.cjs'), process: join(__dirname, 'node-process.cjs') }
    preloadNodeThread(entries.worker)
    const { startLibraryCluster } = await import('./library-cluster')
    return startLibraryCluster(choices, entries, ({ addresses, nodes }) => onState({ addresses, nodes: nodes() }))
  },
  async connect(coordinators: string | readonly string[], options: unknown) {
    return (await import('./connect-client')).connectLibraryClient(coordinators, options)
  },
  async testEngine(engine: string, options: SearchOptions | ReplayOptions, whenAborted: () => Promise<unknown>) {
    const controller = new AbortController()
    void whenAborted().then(() => controller.abort())
    return (await import('./test-engine')).runEngineTest(engine, options, controller.signal)
  },
  end(): void {
    parentPort?.unref()
    setTimeout(() => process.exit(), END_TIMEOUT_MS).unref()
  },
}

/** The methods with which the user's thread begins. */
export type LibraryRoot = typeof root

/** Reads a scan in batches, because a message for each row would take longer than the scan. */
function batchesOf(scan: AsyncIterableIterator<object> & { readonly notes?: readonly string[] }) {
  let failure: { readonly thrown: unknown } | undefined
  let rowCount = 0
  return {
    /** Returns no rows at the end. An error follows the rows before it. */
    async next(): Promise<readonly unknown[]> {
      const rows: unknown[] = []
      // Read only a little ahead: a caller that wants the first rows must not wait for a later region.
      const limit = Math.min(1 + (rowCount >> 3), 500)
      try {
        for (let bytes = 0; failure === undefined && rows.length < limit && bytes < MAX_BATCH_BYTES;) {
          const step = await scan.next()
          if (step.done === true) break
          rows.push(step.value)
          for (const cell of Object.values(step.value)) bytes += (cell as { length?: number } | null)?.length ?? 0
        }
      } catch (thrown) {
        failure = { thrown }
      }
      rowCount += rows.length
      if (rows.length === 0 && failure !== undefined) throw failure.thrown
      return rows
    },
    /** Ends the scan, and returns its notes. */
    async finish(): Promise<readonly string[]> {
      // A scan that has failed has not verified its rows.
      if (failure !== undefined) throw failure.thrown
      await scan.return?.()
      return scan.notes ?? []
    },
  }
}

export type ScanBatches = ReturnType<typeof batchesOf>

const isScan = (value: unknown): value is Parameters<typeof batchesOf>[0] =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value

const link = new ObjectLink({
  post: (message) => parentPort?.postMessage(message),
  root,
  prepareResult: (result) => (isScan(result) ? batchesOf(result) : result),
})
parentPort?.on('message', link.receive)
