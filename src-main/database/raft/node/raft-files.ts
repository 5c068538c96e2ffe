import { joinPath } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { readRecordAt } from '../log/log-inspection'
import { StoreLog, type StoreLogOptions } from '../log/store-log'
import { GROUP_START } from './node-recovery'
import type { ReadRecord } from './replica-probe'

/** The files of all Raft nodes of a store: their common log in `raft`, and `snapshot/<region id>`. */
export class RaftFiles {
  readonly logDirectory: string
  readonly #snapshotsDirectory: string
  readonly #options: Omit<StoreLogOptions, 'directory'>
  /** The shared log, or undefined until a region needs it. */
  #logPromise: Promise<StoreLog> | undefined

  constructor(directory: string, options: Omit<StoreLogOptions, 'directory'>) {
    this.logDirectory = joinPath(directory, 'raft')
    this.#snapshotsDirectory = joinPath(directory, 'snapshot')
    this.#options = options
  }

  snapshotDirectory(regionId: number): string {
    return joinPath(this.#snapshotsDirectory, String(regionId))
  }

  /** Returns the shared log. It opens the log at the first call, and again after a failed write. */
  async openLog(): Promise<StoreLog> {
    const previousPromise = this.#logPromise
    const log = await previousPromise?.catch(() => undefined)
    if (log !== undefined && log.failure === undefined) return log
    // Another call may have opened the log meanwhile.
    if (this.#logPromise === previousPromise) this.#logPromise = this.#reopenLog(log)
    return this.#logPromise as Promise<StoreLog>
  }

  async #reopenLog(failedLog: StoreLog | undefined): Promise<StoreLog> {
    if (failedLog !== undefined) await closeFailedLog(failedLog)
    return StoreLog.open({ ...this.#options, directory: this.logDirectory })
  }

  readonly readRecord: ReadRecord = async (location) => {
    // The segment may have been removed meanwhile.
    const record = await readRecordAt(this.#options.disk, this.logDirectory, location).catch(ignoreNotFound)
    return record?.bytes
  }

  /** Returns the regions that have files, but whose member has neither voted nor received entries. */
  async unusedRegions(): Promise<ReadonlySet<number>> {
    const { disk } = this.#options
    const folders =
      (await disk.status(this.#snapshotsDirectory)) === undefined ? [] : await disk.list(this.#snapshotsDirectory)
    const unusedRegionIds = new Set(folders.map(({ name }) => Number(name)))
    for (const { regionId, hardState, positions } of (await this.openLog()).replicas) {
      const isUsed = hardState.term > GROUP_START.term || positions.lastIndex > GROUP_START.index
      if (isUsed) unusedRegionIds.delete(regionId)
      else unusedRegionIds.add(regionId)
    }
    return unusedRegionIds
  }

  /** Deletes a region's log and snapshots durably, so that they do not reappear after a power loss. */
  async remove(regionId: number): Promise<void> {
    const { disk } = this.#options
    await (await this.openLog()).remove(regionId)
    const path = this.snapshotDirectory(regionId)
    if ((await disk.status(path)) === undefined) return
    await disk.remove(path)
    await disk.syncDirectory(this.#snapshotsDirectory)
  }

  /** Shrinks the log if it is open; see {@link StoreLog.shrink}. Never rejects. */
  async shrinkLog(): Promise<void> {
    // The caller of `openLog` gets this error.
    const log = await this.#logPromise?.catch(() => undefined)
    await log?.shrink()
  }

  /** Shrinks and closes the log. If the log could not be opened or written, its replicas have already reported the error. */
  async close(): Promise<void> {
    const log = await this.#logPromise?.catch(() => undefined)
    if (log === undefined) return
    if (log.failure !== undefined) return closeFailedLog(log)
    await log.shrinkIfQuick()
    await log.close()
  }
}

/** Closes a log that has failed and ignores the error, which its replicas have already reported. */
const closeFailedLog = (log: StoreLog): Promise<void> => log.close().catch(() => undefined)
