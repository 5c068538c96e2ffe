import type { Disk } from './disk'
import type { Network } from './network'
import type { NodeSecrets } from './node-secrets'
import type { Random } from './random'
import type { RemoteAccess } from './remote-access'
import type { Clock } from './time/clock'

/** A component's only access to the outside world, so that the same code also runs in a deterministic simulation. */
export interface Env {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly network: Network
  readonly memory: () => MemoryUsage
  /** The store of the nodes' secrets. Without it, a node refuses all calls that control or inspect it. */
  readonly secrets?: NodeSecrets | undefined
  /** The means to connect to remote machines, which a simulation does not have. */
  readonly remoteAccess?: RemoteAccess | undefined
  /** The evidence that files are copies, which a simulated disk does not have. */
  readonly fileOrigins?: FileOrigins | undefined
  /** Returns the number of open files and their limit, or undefined if the system does not report them. */
  readonly openFiles?: () => OpenFiles | undefined
}

/** Distinguishes files from their copies. Paths are Disk paths, and a file that cannot be examined gives no evidence. */
export interface FileOrigins {
  /** Returns a text that changes when the file is written or replaced, but not when its folder is renamed. */
  stampOf(path: string): Promise<string | undefined>
  /** Whether other permissions, another owner or a hard link explain why a file no longer has a stamp. */
  hasOnlyNewAccess(path: string, stamp: string): Promise<boolean>
  /** Whether a file in a folder was created after the file `since` was written, but dated back, as `rsync` does. */
  hasBackdatedFile(directory: string, since: string): Promise<boolean>
}

/** The memory in use now, in bytes. */
export interface MemoryUsage {
  /** The memory of the whole machine. */
  readonly totalBytes: number
  readonly freeBytes: number
  /** The used heap of the calling thread only. */
  readonly heapUsedBytes: number
  readonly externalBytes: number
  /** The resident memory of the process, or undefined if it cannot be read. */
  readonly residentBytes: number | undefined
  readonly peakResidentBytes: number
}

/** The number of files that the process has open, and the system's limit for it. */
export interface OpenFiles {
  /** The number of open files, counted at most one second ago. */
  readonly count: number
  readonly limit: number
}
