import type { Env } from '#base/env'
import type { FolderAccess } from '#base/env/folder-access'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { RawEngineEntry } from '#database/cluster/engines/raw-engine-registry'
import type { ProcessMetrics } from '#database/cluster/process-metrics'
import type { HostKind, RuntimeDescription } from '#database/cluster/program'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import type { StartLabThread } from '#tools/lab/lab-thread'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'

/** The services of the platform on which the session runs. The window, the HTTP server and a browser tab each pass their own. */
export interface Machine {
  readonly host: HostKind
  readonly runtime: RuntimeDescription
  readonly processId: number
  /** The reason why clusters are lost when the program ends, or undefined if they persist. */
  readonly notKept?: SandboxError | undefined
  readonly env: Env
  /** The transport to the nodes of all kinds of clusters. */
  readonly rpc: Pick<RpcTransport, 'createChannels' | 'openStream'>
  /**
   * Opens a local cluster without starting its nodes.
   * @throws the errors of ClusterHost.open
   */
  openHost(options: Omit<ClusterOptions, 'env' | 'entries'>): Promise<ClusterHost>
  /** Deletes the temporary clusters that a crashed program has left, such as a lesson's. A simulation has none. */
  readonly sweepTemporaryClusters?: () => Promise<void>
  readonly engines: readonly RawEngineEntry[]
  /** Returns the current memory use and processor time of the process. */
  hostMetrics(): ProcessMetrics
  readonly startLabThread: StartLabThread
  /** How many threads a long search may keep busy. */
  readonly freeThreads: number
  /** Creates the runner of the Workbench's engines. `interrupt` aborts all of its jobs. */
  createEngineRunner(interrupt: AbortSignal): EngineRunner
  /** Calls back when one of the files or other code in their folders changes. Returns a function that stops watching. */
  watchCode(files: readonly string[], onChange: () => void): () => void
  /** Resolves links and letter case, or returns undefined if there is no such file. A browser tab does not need this. */
  readonly realPath?: (path: string) => Promise<string | undefined>
  /** Reads the folders of stopped nodes. A browser tab cannot. */
  readonly folderAccess?: FolderAccess
  readonly resources: ProgramResources
}

/** Files that come with the program, as Disk paths. */
export interface ProgramResources {
  readonly disk: Pick<Env['disk'], 'readFile' | 'list'>
  readonly lessonsDirectory: string
  readonly runsDirectory: string
  /** The folder with the example engines, such as `my-engine.ts`. */
  readonly enginesDirectory: string
}
