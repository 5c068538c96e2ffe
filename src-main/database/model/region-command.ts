import type { NodeLocation } from '#base/strings/host-port'
import type { DingoEnumName } from './dingo-enum-name'
import type { Epoch } from './epoch'
import type { KeyRange } from './key-range'
import type { Peer } from './peer'
import type { Region } from './region'
import type { Freeze } from './replica'

/** An order from the coordinators to one store about one region (`RegionCmd` in DingoDB's coordinator.proto). */
export type RegionCommand = CommandHeader & CommandAction

/** The commands of one type, such as `CommandOf<'CMD_SPLIT'>`. */
export type CommandOf<Type extends CommandType> = RegionCommand & { readonly type: Type }

export type CommandType = CommandAction['type']

/** The fields that commands of all types have. */
export interface CommandHeader {
  /** The id by which stores recognize a repeated command. */
  readonly id: number
  /** The id of the job to which the command belongs. Later jobs have greater ids. */
  readonly jobId: number
  readonly regionId: number
  /** The store that is to execute the command, or 0 if the sender names none. */
  readonly storeId: number
  /** The wall time at which the command was created. */
  readonly createdAtMs: number
  /** The result of the command, or `STATUS_NONE` until there is one. */
  readonly status: DingoEnumName<'STATUS_NONE' | 'STATUS_DONE' | 'STATUS_FAIL'>
  /** The store's latest response, or undefined before the first. */
  readonly error: CommandError | undefined
  /** Whether the store must execute the command again although it knows the id. */
  readonly isRetry: boolean
}

/** A store's response to a command (`Error` in DingoDB's error.proto). */
export interface CommandError {
  /** A value of DingoDB's `Errno`; 0 for success. */
  readonly errno: number
  readonly message: string
  /** The message and its advice as translatable texts in JSON; empty if DingoDB sent the error. */
  readonly words: string
  /** The store that leads the region, if the error is ERAFT_NOTLEADER; 0 if it is unknown. */
  readonly leaderStoreId: number
  /** The leader's address, if the error is ERAFT_NOTLEADER. The host is empty and the port is 0 if it is unknown. */
  readonly leaderLocation: NodeLocation
}

/** The type of a command, with the arguments of that type. */
export type CommandAction =
  | CreateAction
  | DeleteAction
  | SplitAction
  | MergeAction
  | ChangePeerAction
  | { readonly type: 'CMD_TRANSFER_LEADER'; readonly peer: Peer; readonly isForced: boolean }
  | { readonly type: 'CMD_SWITCH_SPLIT'; readonly isSplitDisabled: boolean }
  | { readonly type: TypeWithoutArguments }

interface CreateAction {
  readonly type: 'CMD_CREATE'
  readonly region: Region
  /** Whether the replica joins a running group, from which it gets its data. */
  readonly isJoining: boolean
}

interface DeleteAction {
  readonly type: 'CMD_DELETE'
  /** The latest incarnation to delete; a replica with a later one stays. If undefined, any replica is deleted. */
  readonly incarnation: number | undefined
}

interface PlannedAtEpoch {
  /** The epoch that the region must have for the command to take effect. DingoDB's coordinators name none. */
  readonly epoch: Epoch | undefined
}

/** A split, in which the new region `childId` takes the keys before `key`. */
interface SplitAction extends PlannedAtEpoch {
  readonly type: 'CMD_SPLIT'
  readonly childId: number
  readonly key: Uint8Array
}

interface MergeAction extends PlannedAtEpoch {
  readonly type: 'CMD_MERGE'
  readonly sourceId: number
  readonly targetId: number
  /**
   * The step of the merge. `FREEZE` makes the source refuse requests, and `ROLLBACK` undoes that. `COMMIT` gives the
   * source's range to the target.
   */
  readonly phase: DingoEnumName<'FREEZE' | 'COMMIT' | 'ROLLBACK'>
  /** The state of the frozen source. It is set only for `COMMIT`, once all replicas of the source are frozen. */
  readonly source?: MergeSource | undefined
}

/** The state of a merge's source when it was frozen, which is the same on all its replicas. */
export interface MergeSource {
  readonly epoch: Epoch
  readonly range: KeyRange
  readonly frozen: Freeze
}

interface ChangePeerAction extends PlannedAtEpoch {
  readonly type: 'CMD_CHANGE_PEER'
  /** The region with the peers that it will have. */
  readonly region: Region
}

/** The types of commands that need only the id of the region, or whose arguments this program does not read. */
type TypeWithoutArguments = DingoEnumName<`CMD_${
  | 'NONE'
  | 'SNAPSHOT'
  | 'PURGE'
  | 'STOP'
  | 'SNAPSHOT_VECTOR_INDEX'
  | 'UPDATE_DEFINITION'
  | 'HOLD_VECTOR_INDEX'
  | 'DESTROY_EXECUTOR'
  | 'DELETE_DATA'}`>

/** Returns the ids of all regions that a command concerns. */
export function regionIdsOfCommand(command: RegionCommand): readonly number[] {
  if (command.type === 'CMD_MERGE') return [command.sourceId, command.targetId]
  return command.type === 'CMD_SPLIT' ? [command.regionId, command.childId] : [command.regionId]
}
