// A folder does not show that it is an old copy. So each folder has a generation in its file `started`, which grows before each
// start and after each end of the node. A record outside the folder repeats it: `workspace.json`, or the file of a node that is
// started by hand. A folder with a lower generation has been restored, and one without the file and without a log has been wiped.
//
// The folder always gets a new generation first. So a crash can leave the record behind the folder, but never ahead of it.
//
// A run that is killed gets no generation at its end, so a copy from that run has the right one. The record therefore also has
// a stamp of the file, which no copy shares.

import { makeDurableDirectory, type Disk, type Env } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { shortNodeName } from '#database/model/node-number'
import { text } from '#locales/database/text'
import type { NodeConfig } from '../node/node-config'
import { markOutdated } from '../node/outdated-folder'
import { joinDiskPath } from './disk-path'

/** The file with the generation of a node's folder. It is empty from a wipe until the node has started again. */
export const GENERATION_FILE_NAME = 'started'

/** The state of a node's folder. That of a node which has never run is `current`. */
export type FolderState = 'current' | 'outdated' | 'lost'

type NodeFolder = Pick<NodeConfig, 'nodeId' | 'name' | 'directory'>

/** The record of a node's folder. */
export interface FolderRecord {
  readonly generation: number
  /** The stamp of the file with the generation, if the disk has stamps. */
  readonly stamp?: string | undefined
  /** Whether the generation was given at a start, so that the node may have written since. */
  readonly isRunning?: boolean | undefined
}

export interface FolderGenerationsParts {
  readonly fileOrigins?: Env['fileOrigins']
  readonly nodeDisk: (name: string) => Disk
  /** Brings the generation of a folder in an older format up to date. */
  readonly migrate?: ((node: NodeFolder) => Promise<void>) | undefined
  /** Returns a node's generation in the record, or 0 if the node has never run. */
  readonly recorded: (nodeId: number) => number
  /** Saves a node's generation durably in the record. */
  readonly record: (nodeId: number, record: FolderRecord) => Promise<void>
}

/** Finds the folders that were restored or wiped. Calls for one node must not overlap. */
export class FolderGenerations {
  readonly #parts: FolderGenerationsParts

  constructor(parts: FolderGenerationsParts) {
    this.#parts = parts
  }

  /**
   * Examines a folder before its node starts, and leaves a note for the node in an outdated one.
   * @param onWarning receives the error if a current folder gets no new generation. A full disk must not prevent a start
   * @throws SandboxError NODE_FOLDER_MISMATCH, WORKSPACE_VERSION, DISK_*, after which the node must not start
   */
  async beforeStart(node: NodeFolder, onWarning: (error: SandboxError) => void): Promise<FolderState> {
    if (this.#parts.recorded(node.nodeId) === 0) return 'current'
    if (this.#parts.migrate !== undefined) await this.#parts.migrate(node)
    await this.advance(node, true).catch((thrown: unknown) => onWarning(SandboxError.from(thrown)))
    // The last step is a read, because the folder can also be replaced during a write.
    for (let state: FolderState = 'current'; ; state = 'outdated') {
      const generation = await this.#read(node)
      const recorded = this.#parts.recorded(node.nodeId)
      if (generation === undefined) {
        // A failed start leaves a log, which must not look like a restored one.
        await makeDurableDirectory(this.#parts.nodeDisk(node.name), node.directory)
        await this.#replaceFile(node, '')
        return 'lost'
      }
      if (generation >= recorded) return state
      await markOutdated(this.#parts.nodeDisk(node.name), node.directory)
      await this.#write(node, recorded + 1, true)
    }
  }

  /**
   * Gives a new or wiped folder a generation. Call it when the node has started, and so has recorded any loss itself.
   * @throws SandboxError DISK_*
   */
  async afterStart(node: NodeFolder): Promise<void> {
    const recorded = this.#parts.recorded(node.nodeId)
    const generation = await this.#read(node)
    if (recorded > 0 && generation !== undefined) return
    await makeDurableDirectory(this.#parts.nodeDisk(node.name), node.directory)
    // A folder that has moved away from its record must stay ahead of its own backups.
    await this.#write(node, (generation ?? recorded) + 1, true)
  }

  /**
   * Raises the generation of a current folder, so that all its earlier copies are outdated.
   * @throws SandboxError DISK_*
   */
  async advance(node: NodeFolder, isRunning = false): Promise<void> {
    const generation = await this.#read(node)
    if (generation !== undefined && generation >= Math.max(1, this.#parts.recorded(node.nodeId)))
      await this.#write(node, generation + 1, isRunning)
  }

  /**
   * Compares a folder with its record. A `copy` has the recorded generation of a run that was killed, in other files. Raise
   * its recorded generation to make it outdated. It never rejects: `beforeStart` reports a folder that cannot be read.
   */
  async identify(node: NodeFolder, { generation, stamp, isRunning }: FolderRecord): Promise<'same' | 'copy' | 'other'> {
    const { fileOrigins } = this.#parts
    if (fileOrigins === undefined || stamp === undefined) return 'other'
    const path = joinDiskPath(node.directory, GENERATION_FILE_NAME)
    const hasSameStamp = (await fileOrigins.stampOf(path)) === stamp
    if (isRunning !== true) return hasSameStamp ? 'same' : 'other'
    if (hasSameStamp) return (await fileOrigins.hasBackdatedFile(node.directory, path)) ? 'copy' : 'same'
    if (await fileOrigins.hasOnlyNewAccess(path, stamp)) return 'other'
    return (await this.#read(node).catch(() => undefined)) === generation ? 'copy' : 'other'
  }

  /** Returns undefined for a wiped folder, and 0 for one of unknown age. */
  async #read({ name, directory }: NodeFolder): Promise<number | undefined> {
    const disk = this.#parts.nodeDisk(name)
    const bytes = await disk.readFile(joinDiskPath(directory, GENERATION_FILE_NAME)).catch(ignoreNotFound)
    if (bytes !== undefined) return bytes.length === 0 ? undefined : parseGeneration(bytes)
    return (await disk.status(joinDiskPath(directory, 'raft'))) === undefined ? undefined : 0
  }

  async #write(node: NodeFolder, generation: number, isRunning: boolean): Promise<void> {
    await this.#replaceFile(node, `${generation}\n`)
    const { fileOrigins, record } = this.#parts
    const stamp = fileOrigins && (await fileOrigins.stampOf(joinDiskPath(node.directory, GENERATION_FILE_NAME)))
    await record(node.nodeId, stamp === undefined ? { generation } : { generation, stamp, isRunning })
  }

  #replaceFile({ name, directory }: NodeFolder, content: string): Promise<void> {
    return this.#parts
      .nodeDisk(name)
      .replaceFile(joinDiskPath(directory, GENERATION_FILE_NAME), new TextEncoder().encode(content))
  }
}

/** Returns the warning that a node's folder has been wiped or restored. */
export function folderWarning(state: 'lost' | 'outdated', { name, directory }: NodeFolder): SandboxError {
  const folder = { node: shortNodeName(name), directory }
  return state === 'lost'
    ? new SandboxError('NODE_DATA_LOST', [text('clusterErrors.dataLost', folder), text('clusterErrors.copiesData')])
    : new SandboxError('NODE_FOLDER_OUTDATED', text('clusterErrors.folderOutdated', folder))
}

/** Returns the generation in the content of its file. It is 0 for a damaged file, whose folder may be of any age. */
export function parseGeneration(bytes: Uint8Array): number {
  const generation = Number(new TextDecoder().decode(bytes))
  return Number.isSafeInteger(generation) ? generation : 0
}
