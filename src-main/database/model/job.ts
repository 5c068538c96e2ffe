import type { DingoEnumName } from './dingo-enum-name'
import type { KeyRange } from './key-range'
import type { Peer } from './peer'
import type { RegionStateName } from './region'
import type { CommandError, RegionCommand } from './region-command'
import type { ReplicaStateName } from './replica'

/** A change of regions that the coordinators carry out step by step (`Job` in DingoDB's coordinator.proto). */
export interface Job {
  readonly id: number
  /** The kind of the job, such as `SplitRegion`. */
  readonly name: string
  /** The state of the job, such as `RUNNING` or `DONE`. DingoDB uses other words, such as `success`. */
  readonly status: string
  /** The operations of each step (`Task` in DingoDB). A step begins when all operations of the previous one are done. */
  readonly steps: ReadonlyArray<readonly JobOperation[]>
  /** The index of the first step that is not done, or the number of steps if all are. */
  readonly nextStep: number
  /** The wall time at which the job was created, or 0 if unknown. Like `updatedAtMs`, it has whole seconds. */
  readonly createdAtMs: number
  readonly updatedAtMs: number
  /** The wall time at which the job finished, or undefined while it is open. */
  readonly finishedAtMs: number | undefined
}

/** The part of a step that concerns one store: commands, a check, or in DingoDB both (`StoreOperation` in coordinator.proto). */
export interface JobOperation {
  /** The store that the operation concerns, or 0 for a check that concerns no particular store. */
  readonly storeId: number
  readonly commands: readonly RegionCommand[]
  readonly check: JobCheck | undefined
  readonly isDone: boolean
  /** The number of times that the operation's commands have failed. */
  readonly retryCount: number
  /** The latest errors, oldest first. */
  readonly errors: readonly CommandError[]
}

/** A condition that a job waits for (`TaskPreCheck` in coordinator.proto). It holds when all fields that are set match. */
export type JobCheck = EntryCheck | ReplicaCheck

interface RegionCondition {
  readonly regionId: number
  readonly range?: KeyRange | undefined
  /** The expected peers, in any order. */
  readonly peers?: readonly Peer[] | undefined
}

/** A condition on the region's entry in the coordinators' map. */
export interface EntryCheck extends RegionCondition {
  readonly kind: 'entry'
  readonly state?: RegionStateName | undefined
}

/** A condition on a store's latest report of its replica. */
export interface ReplicaCheck extends RegionCondition {
  readonly kind: 'replica'
  /** The store whose report is checked, or 0 for the region's leader. */
  readonly storeId: number
  readonly state?: DingoEnumName<ReplicaStateName> | undefined
  /** Whether the replica must lead its group. */
  readonly mustLead?: boolean | undefined
  /** The last job that changed the replica's range, state or peers. */
  readonly lastChangeJobId?: number | undefined
}

/** Returns the commands of all steps of a job, in order. */
export const commandsOf = (job: Job): readonly RegionCommand[] => job.steps.flat().flatMap(({ commands }) => commands)

/** Returns the last error that the operations of a job have recorded, if any. */
export const lastRecordedError = ({ steps }: Job): CommandError | undefined =>
  steps
    .flat()
    .flatMap(({ errors }) => errors)
    .findLast(({ errno }) => errno !== 0)
