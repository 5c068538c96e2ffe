// The entry of the package. It loads little, because a test of an engine needs no cluster, and a client needs no nodes.

import { join } from 'node:path'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError as ErrorClass } from '#base/errors/sandbox-error'
import { preloadNodeThread } from '#database/cluster/node/containers/node-thread'
import type { Client, Cluster, ClusterOptions, ConnectOptions, SandboxError as PublicError } from './library-types'
import { readClusterOptions } from './read-options'

export type { ErrorCode } from '#base/errors/error-codes'
export type * from './library-types'
export { testEngine, type ReplayOptions, type RunName, type SearchOptions } from './test-engine'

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
  const choices = readClusterOptions(options)
  const entries = { worker: join(__dirname, 'node-worker.cjs'), process: join(__dirname, 'node-process.cjs') }
  preloadNodeThread(entries.worker)
  return (await import('./library-cluster')).startLibraryCluster(choices, entries)
}

/**
 * Connects to a cluster of this program or to DingoDB. The client only reads, unless `allowChanges` is set.
 * @param coordinators the `host:port` of one or more coordinators, as a list or separated by commas
 * @throws SandboxError INVALID_ARGUMENT, COORDINATOR_NOT_REACHED, CLUSTER_TOO_OLD
 */
export async function connect(coordinators: string | readonly string[], options: ConnectOptions = {}): Promise<Client> {
  return (await import('./library-client')).connectLibraryClient(coordinators, options)
}
