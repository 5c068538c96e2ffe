import { availableParallelism } from 'node:os'
import { watchCode } from '#base/env/real'
import { lockHolder } from '#base/env/real/directory-lock'
import { ModuleSource } from '#base/env/real/user-modules/module-source'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { GrpcChannels } from '../rpc/grpc/grpc-channels'
import { ReservedPort } from '../rpc/grpc/reserved-port'
import { ClusterHost } from './cluster-host'
import type { ClusterOptions, NodeEntries } from './cluster-options'
import type { ClusterParts } from './cluster-parts'
import { InlineNodeHandle } from './node/containers/inline-node-handle'
import { endLeftoverProcess } from './node/containers/leftover-process'
import type { NodeIsolation } from './node/containers/node-handle'
import { NodeThread } from './node/containers/node-thread'
import { ProcessContainer } from './node/containers/process-container'
import { RemoteNodeHandle } from './node/containers/remote-node-handle'
import { WorkerContainer } from './node/containers/worker-container'
import type { CreateNode } from './node/runnable-node'
import { PortReservations } from './port-reservations'

/**
 * Returns the default number of worker threads: one less than the processors, but at least 1. More only cost memory: on
 * two processors, six nodes start twice as fast in one thread as in six (docs/contributing/measurements.md).
 */
export function defaultThreads(): number {
  return Math.max(1, availableParallelism() - 1)
}

/**
 * Creates the parts with which a host runs nodes in real threads and processes, connected over gRPC.
 * @param createInlineNode is needed only if the nodes run in the host's thread
 * @throws SandboxError INVALID_ARGUMENT for an invalid number of threads.
 */
export function realClusterParts(
  { env, entries, threads: threadCount = defaultThreads() }: ClusterOptions,
  createInlineNode?: CreateNode,
): ClusterParts {
  if (!Number.isInteger(threadCount) || threadCount < 1) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.threadCount', { threadCount }), {
      details: { threads: threadCount },
    })
  }
  const threads = new Map<number, NodeThread>()
  const threadOf = (nodeIndex: number): NodeThread => {
    const index = nodeIndex % threadCount
    const thread = threads.get(index) ?? new NodeThread(entryOf('worker'))
    threads.set(index, thread)
    return thread
  }
  const entryOf = (kind: keyof NodeEntries): string => {
    if (entries !== undefined) return entries[kind]
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.noProgramPath', { kind }))
  }
  return {
    createHandle(kind: NodeIsolation, nodeIndex, listener) {
      switch (kind) {
        case 'inline':
          assert(createInlineNode !== undefined, 'the code of nodes is loaded for a cluster with inline nodes')
          return new InlineNodeHandle(createInlineNode, listener)
        case 'worker':
          return new RemoteNodeHandle(env.clock, new WorkerContainer(threadOf(nodeIndex)), listener)
        case 'process':
          return new RemoteNodeHandle(env.clock, new ProcessContainer(entryOf('process')), listener)
      }
    },
    createChannels: () => new GrpcChannels({ env }),
    reservePorts: () => new PortReservations((endpoint) => new ReservedPort(endpoint)),
    moduleFiles: { versionOf: (path) => ModuleSource.versionOf(path), watch: watchCode },
    nodeDisk: () => env.disk,
    killLeftoverProcesses: (nodeDirectories) => killLeftoverProcesses(env, nodeDirectories),
  }
}

/** Opens a cluster with real disks, networks and processes. @throws as {@link ClusterHost.open} */
export async function openRealCluster(options: ClusterOptions): Promise<ClusterHost> {
  // The code of nodes is large, and threads and processes load their own copy.
  const nodeCode = options.isolation === 'inline' ? await import('./node/real-node') : undefined
  return ClusterHost.open(options, realClusterParts(options, nodeCode?.createRealNode(options.env)))
}

function killProcess(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // It has just ended, or belongs to another user. The caller checks.
  }
}

/** Kills the processes that an earlier program has left in these node folders. */
export async function killLeftoverProcesses(
  env: ClusterOptions['env'],
  nodeDirectories: readonly string[],
): Promise<void> {
  const processes = { holderOf: lockHolder, kill: killProcess }
  await Promise.all(nodeDirectories.map((directory) => endLeftoverProcess(env, processes, directory)))
}
