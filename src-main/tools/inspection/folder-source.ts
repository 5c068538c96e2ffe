// The folders of stopped nodes answer the calls of a client, as a running cluster does; see tools/folders. This file has
// what only folders can say besides: which files are damaged, and which rows they lack.

import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import type { Text } from '#locales/text'
import type { LockInfo } from '#proto/dingodb/store_pb'

/** The folder of one node. */
export interface FolderView {
  readonly path: string
  readonly role: 'store' | 'coordinator'
  /** The node's id, or undefined if the folder does not say. */
  readonly nodeId: number | undefined
}

/** Keys of one region whose rows the folders cannot give. */
export interface MissingRows {
  /** The id of the region, or undefined if no folder has a record of it. */
  readonly regionId: number | undefined
  readonly range: KeyRange
  /** The readable keys on both sides. Each is undefined at an end of the region. */
  readonly previousKey?: Uint8Array | undefined
  readonly nextKey?: Uint8Array | undefined
  readonly reason: Text
}

/** Damage in a folder. */
export interface FolderDamage {
  /** A sentence that names the file. */
  readonly reason: Text
  /** The loss: rows in known ranges, any writes of the node, Raft's files, or nothing that a reader needs. */
  readonly loses: 'rows' | 'writes' | 'raft' | 'nothing'
  readonly regionIds: readonly number[]
  readonly missingRows: readonly MissingRows[]
}

/** The folders behind a client. Its methods throw SandboxError FOLDER_CHANGED, DISK_IO. */
export interface FolderSource {
  readonly folders: readonly FolderView[]
  /** Whether one of the folders is a coordinator's. */
  readonly hasCoordinator: boolean
  /** The damage that reads and {@link verify} have found so far. */
  readonly damage: readonly FolderDamage[]
  /** The keys that are in no folder, or whose replica cannot be read. */
  readonly absentRows: readonly MissingRows[]
  /** The keys that reads have skipped so far. */
  readonly skippedRows: readonly MissingRows[]
  /** The first locks that reads have met so far, and whose transactions may or may not have committed. */
  readonly metLocks: readonly LockInfo[]
  /** The files that end inside a write, as after a crash. */
  readonly tornFiles: readonly Text[]
  /** The folders in which {@link verify} has found no Raft files. DingoDB can keep them elsewhere. */
  readonly pathsWithoutLogs: ReadonlySet<string>
  /** Aborts with FOLDER_CHANGED when a read has found that a file has changed. No answer counts from then on. */
  readonly changed: AbortSignal
  /** Whether {@link verify} has ended. */
  readonly isVerified: boolean
  /** Checks all files. `onProgress` gets the share that is done, from 0 to 1. @throws SandboxError CANCELLED */
  verify(signal?: AbortSignal, onProgress?: (share: number) => void): Promise<void>
  /** Adds the ranges that the definitions of tables have. Those that no folder has then count as absent. */
  addTableRanges(ranges: readonly KeyRange[]): void
  /** Returns the stores from whose folders the rows of some ranges come. */
  storesOf(ranges: readonly KeyRange[]): readonly number[]
  /** Returns the locks in a range whose transactions may or may not have committed. */
  undecidedLocks(range: KeyRange): AsyncIterable<LockInfo>
  /** Returns the regions of this program in some ranges whose logs have commands that their stores have not applied. */
  regionsBehindLog(ranges: readonly KeyRange[]): Promise<readonly number[]>
  /** Throws if a file has changed since the folders were opened. */
  expectUnchanged(): Promise<void>
}

/** Whether an error with which a workspace does not start is about its data, so that its folders are worth reading. */
export const offersFolders = (thrown: unknown): boolean =>
  thrown instanceof SandboxError && startFailures.has(thrown.code)

const startFailures: ReadonlySet<string> = new Set<SandboxError['code']>([
  'CLUSTER_NOT_READY',
  'NODE_FAILED',
  'NODE_FOLDER_OUTDATED',
  'WORKSPACE_DAMAGED',
  'WORKSPACE_RUNS_CODE',
])

/** Returns the ids of the regions that are known to lack rows. */
export const incompleteRegionIds = ({ damage, absentRows }: FolderSource): ReadonlySet<number> =>
  new Set(
    [...damage.flatMap(({ missingRows }) => missingRows), ...absentRows].flatMap(({ regionId }) => regionId ?? []),
  )

/** The first id of a route in folders that is no region: keys without one, or a second piece of a region. */
export const FIRST_SPARE_ID = 2 ** 52
