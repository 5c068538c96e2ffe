import { join } from 'node:path'
import type { Env } from '#base/env'
import { watchCode } from '#base/env/real'
import { realFolderAccess } from '#base/env/real/real-folder-access'
import { resolveRealPath } from '#base/env/real/real-path'
import { rawEngines } from '#database/cluster/engines/raw-engines'
import { secretsPath } from '#database/cluster/host-env'
import { readProcessMetrics } from '#database/cluster/process-metrics'
import { describeRuntime, type HostKind } from '#database/cluster/program'
import { defaultThreads, killLeftoverProcesses, openRealCluster } from '#database/cluster/real-cluster-parts'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { sweepEphemeralWorkspaces } from '#database/cluster/workspace/ephemeral-workspaces'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { serveFaults } from '#tools/faults/fault-service'
import { startNodeThread } from '#tools/lab/start-node-thread'
import type { EngineChoice } from '#tools/simulation/cluster/simulated-engines'
import { createEngineRunner } from '#tools/workbench/process/engine-runner'
import { programName } from './common/program-name'
import type { Machine } from './machine'

export interface NativeMachineOptions {
  readonly host: HostKind
  readonly env: Env
  /** The folder of the built program, as an absolute path in the system's notation. */
  readonly built: string
  /** Whether the clusters that the program opens also serve other accounts. */
  readonly allowOtherAccounts?: boolean | undefined
  /** The user's engines for the Lab. */
  readonly labEngines?: EngineChoice | undefined
}

/** Returns the {@link Machine} of Node and Electron, which runs nodes in threads and processes and connects them by gRPC. */
export function createNativeMachine({
  host,
  env,
  built,
  allowOtherAccounts,
  labEngines,
}: NativeMachineOptions): Machine {
  const program = (name: string) => join(built, `${name}.cjs`)
  const entries = { worker: program('node-worker'), process: program('node-process') }
  const resourcePath = (...names: readonly string[]) => toDiskPath(join(built, '..', '..', 'resources', ...names))
  return {
    host,
    env,
    runtime: { ...describeRuntime(), command: programName(process.env, join(built, '..', '..'), process.cwd()) },
    processId: process.pid,
    rpc: grpcTransport,
    async openHost(options) {
      const cluster = await openRealCluster({ ...options, env, entries, allowOtherAccounts })
      void serveFaults(cluster, env, secretsPath())
      return cluster
    },
    sweepTemporaryClusters: () => sweepEphemeralWorkspaces(env.disk, (folders) => killLeftoverProcesses(env, folders)),
    engines: rawEngines,
    hostMetrics: readProcessMetrics,
    startLabThread: (listener) => startNodeThread(program('lab-worker'), listener, labEngines),
    freeThreads: defaultThreads(),
    createEngineRunner: (interrupt) => createEngineRunner(program('engine-process'), interrupt),
    watchCode,
    realPath: resolveRealPath,
    folderAccess: realFolderAccess,
    resources: {
      disk: env.disk,
      lessonsDirectory: resourcePath('lessons'),
      runsDirectory: resourcePath('lab'),
      enginesDirectory: resourcePath('engines'),
    },
  }
}
