import type { FileSystem } from '#base/env/common/file-systems'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { ChosenSettings, RunName, RunPosition, TestedEngineView } from '../run-events'

/** A unit of work with an engine. It runs in its own process, because the engine may crash, block or use up the memory. */
export interface EngineJob {
  readonly engine: RawEngineSpec
  readonly run: RunName | EngineTask | ObservationStep
  /** The result of an earlier `observe` job. Without it, the job briefly probes the engine first. */
  readonly observed?: TestedEngineView | undefined
  /** An empty directory as a Disk path. The host removes it. */
  readonly directory: string
  /** The only seed of random operations. By default, seeds count upwards from `firstSeed` until the time is up. */
  readonly seed?: number | undefined
  /** The seed at which a run begins. Default: 1. */
  readonly firstSeed?: number | undefined
  /** The part of the seeds that this job tries, in that part of the default time. Default: all. */
  readonly share?: SeedShare | undefined
  /** The time limit. Default: 10 or 20 s for random operations, otherwise no limit. */
  readonly timeMs?: number | undefined
  /** The file system model, which decides what a power loss can destroy. Default: `ext4`. */
  readonly fileSystem?: FileSystem | undefined
  /** Whether every operation is reported before it begins, to find the one that crashes. */
  readonly everyOperation: boolean
  /** The debugging options, if the user debugs the engine. */
  readonly debugging?: DebuggingOptions | undefined
  /** The operations to record under strace, as text. If they are given, the job runs nothing else. */
  readonly recorded?: string | undefined
  /** Whether the recorded engine sees a boot id that differs from the machine's. */
  readonly changesBootId?: boolean | undefined
  /**
   * The setup of a traced job, which only opens the engine in `directory` and serves the requests of its parent process.
   * An engine without scans also needs the `operations`, to learn which keys its files may have.
   */
  readonly traced?: { readonly columnFamilies: readonly string[]; readonly operations?: string | undefined } | undefined
}

/** One of `count` parts of the seeds of a run. `index` counts from 0. */
export interface SeedShare {
  readonly index: number
  readonly count: number
}

/** The options of a job that is being debugged. Such a job reports its operations and the engine's processes. */
export interface DebuggingOptions {
  /** Whether the engine may take any time, because it can be at a breakpoint. */
  readonly isUnlimited: boolean
  /**
   * The point at which the job pauses: before one operation and in each process that it starts, or in all new
   * processes. By default, it never pauses.
   */
  readonly stop?: RunPosition | 'each-process' | undefined
}

/** A task that needs more input than the engine itself. */
export type EngineTask =
  /** Operations as text. `stepping` pauses after each one. */
  | { readonly kind: 'replay'; readonly operations: string; readonly stepping: boolean }
  /** The workloads of `engine bench`, with this many rows in the large database. */
  | { readonly kind: 'bench'; readonly rows: number }
  /** A run with the operations or the rule of a finding. Without both, the whole run. */
  | {
      readonly kind: 'repeat'
      readonly run: RunName
      readonly operations: string | undefined
      readonly rule: string | undefined
      /** The file system of a saved finding. It defaults to that of the job. */
      readonly fileSystem?: FileSystem | undefined
      /** The settings of a finding without operations. A list of operations contains its own. */
      readonly settings?: ChosenSettings | undefined
      /** Whether to shrink the operations to a shorter list with the same failure. */
      readonly isShortening?: boolean
      /** Whether to shrink without a time limit, and to report each shorter list. */
      readonly isThorough?: boolean
    }

/** Whether a job measures costs, so that nothing of this program may slow its engine down or spare it work. */
export const isBenchJob = ({ run }: Pick<EngineJob, 'run'>): boolean => typeof run === 'object' && run.kind === 'bench'

/**
 * A step in finding out what an engine can do. `write-and-die` writes a key, and its process is killed. `observe` then
 * runs its experiments in the same directory.
 */
export type ObservationStep = 'write-and-die' | 'observe'
