import { joinPath, makeDurableDirectory, type Disk, type DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { EntryId } from '#database/raft/core/model/entry'
import type { SnapshotTransferId } from '#database/raft/transport/peer-message'
import type { AppliedState } from '../state-machine'
import { headerChecksumOf, writeSnapshot, type StoredSnapshot } from './snapshot-file'
import { readSnapshotInfo, readSnapshotState } from './snapshot-reader'

export interface SnapshotStoreOptions {
  readonly disk: Disk
  /** The directory of the replica's snapshots, which is created with the first one. */
  readonly directory: string
  readonly regionId: number
}

const SAVING_NAME = 'saving'
const STORED_NAME_PATTERN = /^snapshot_(\d{20})_(\d+)$/
const INCOMING_PREFIX = 'receiving_'

/**
 * The snapshot files of one replica: `snapshot_<index>_<term>`, `saving`, and `receiving_<index>_<term>_<checksum>`. A
 * file gets its final name only when it is complete and durable.
 */
export class SnapshotStore {
  readonly #disk: Disk
  readonly #directory: string
  readonly #regionId: number
  #newest: StoredSnapshot | undefined
  #incomingIndex: number | undefined
  #damage: SandboxError | undefined
  #isDirectoryDurable = false
  /** The last change that was begun. The next one waits for it. */
  #lastChange: Promise<unknown> = Promise.resolve()
  #changesInFlight = 0

  private constructor(options: SnapshotStoreOptions) {
    this.#disk = options.disk
    this.#directory = options.directory
    this.#regionId = options.regionId
  }

  /**
   * Finds the newest snapshot, and deletes the leftovers of a crash.
   * @throws SandboxError DISK_*
   */
  static async open(options: SnapshotStoreOptions): Promise<SnapshotStore> {
    const store = new SnapshotStore(options)
    if ((await options.disk.status(options.directory)) !== undefined) await store.#recover()
    return store
  }

  /** The newest complete snapshot, or undefined if there is none or it is damaged. */
  get newest(): StoredSnapshot | undefined {
    return this.#newest
  }

  get isChanging(): boolean {
    return this.#changesInFlight > 0
  }

  get damage(): SandboxError | undefined {
    return this.#damage
  }

  /**
   * Saves a snapshot. Returns the newest one, which may have arrived meanwhile.
   *
   * @param isCancelled checked repeatedly; if true, nothing is saved
   * @throws SandboxError DISK_*, and errors of `state`
   */
  async save(
    applied: AppliedState,
    state: AsyncIterable<Uint8Array>,
    isCancelled: () => boolean,
  ): Promise<StoredSnapshot | undefined> {
    await this.#makeDirectory()
    const path = this.#pathOf(SAVING_NAME)
    const file = await this.#disk.open(path, { mode: 'open-or-create' })
    let writeResult
    try {
      await file.truncate(0)
      writeResult = await writeSnapshot(file, this.#regionId, applied, state, isCancelled)
    } finally {
      await file.close()
    }
    if (writeResult === undefined) return undefined
    const { last, membership, totalBytes } = writeResult.header
    const checksum = headerChecksumOf(writeResult.encoded)
    return this.#serializeChange(async () => {
      if (this.#newest !== undefined && this.#newest.last.index > last.index) return this.#newest
      return this.#makeNewest(path, { last, membership, totalBytes, checksum, path: this.#pathOf(storedName(last)) })
    })
  }

  /**
   * Deletes the stored snapshot if it ends before `index`, or if it is damaged.
   * @throws SandboxError DISK_*
   */
  discardBefore(index: number): Promise<void> {
    return this.#serializeChange(async () => {
      const isObsolete = this.#newest === undefined ? this.#damage !== undefined : this.#newest.last.index < index
      if (!isObsolete) return
      this.#newest = undefined
      this.#damage = undefined
      await this.#removeWhere((name) => STORED_NAME_PATTERN.test(name))
    })
  }

  /**
   * Deletes a partly received snapshot that ends at or before `index`.
   * @throws SandboxError DISK_*
   */
  async discardIncomingUpTo(index: number): Promise<void> {
    this.#incomingIndex = undefined
    await this.#removeWhere((name) => (incomingIndexOf(name) ?? Infinity) <= index)
  }

  /** Whether a partly received snapshot that ends at or before `index` is on disk. */
  hasIncomingUpTo(index: number): boolean {
    return this.#incomingIndex !== undefined && this.#incomingIndex <= index
  }

  /**
   * Returns the state in a snapshot. Each iteration reads and verifies the file again.
   * @throws SandboxError RAFT_SNAPSHOT_*, DISK_*
   */
  read(snapshot: StoredSnapshot): AsyncIterable<Uint8Array> {
    return { [Symbol.asyncIterator]: () => readSnapshotState(this.#disk, snapshot) }
  }

  /**
   * Opens a snapshot's file, which stays readable if a newer snapshot replaces it.
   * @throws SandboxError DISK_*
   */
  openFile(snapshot: StoredSnapshot): Promise<DiskFile> {
    return this.#disk.open(snapshot.path, { mode: 'open', readOnly: true })
  }

  /**
   * Verifies a whole snapshot, and returns its damage, if any. A damaged snapshot is no longer offered.
   * @throws SandboxError DISK_*
   */
  async findDamage(snapshot: StoredSnapshot): Promise<SandboxError | undefined> {
    try {
      const state = readSnapshotState(this.#disk, snapshot)
      while ((await state.next()).done !== true);
      return undefined
    } catch (error) {
      if (!SandboxError.is(error, 'RAFT_SNAPSHOT_DAMAGED')) throw error
      if (this.#newest === snapshot) {
        this.#newest = undefined
        this.#damage = error
      }
      return error
    }
  }

  /**
   * Opens the file for an incoming snapshot, and deletes those of other transfers.
   * @throws SandboxError DISK_*
   */
  async openIncoming(transfer: SnapshotTransferId): Promise<DiskFile> {
    await this.#makeDirectory()
    const name = incomingName(transfer)
    await this.#removeWhere((otherName) => otherName.startsWith(INCOMING_PREFIX) && otherName !== name)
    this.#incomingIndex = transfer.snapshot.index
    return this.#disk.open(this.#pathOf(name), { mode: 'open-or-create' })
  }

  /**
   * Makes a received file the newest snapshot. It must be complete, verified, durable and closed.
   * @throws SandboxError RAFT_SNAPSHOT_*, DISK_*
   */
  commitIncoming(transfer: SnapshotTransferId): Promise<StoredSnapshot> {
    return this.#serializeChange(async () => {
      const sourcePath = this.#pathOf(incomingName(transfer))
      const arrived = await readSnapshotInfo(this.#disk, sourcePath, this.#regionId)
      const stored = await this.#makeNewest(sourcePath, { ...arrived, path: this.#pathOf(storedName(arrived.last)) })
      this.#incomingIndex = undefined
      return stored
    })
  }

  async #makeNewest(sourcePath: string, snapshot: StoredSnapshot): Promise<StoredSnapshot> {
    await this.#disk.rename(sourcePath, snapshot.path)
    await this.#disk.syncDirectory(this.#directory)
    this.#newest = snapshot
    this.#damage = undefined
    await this.#removeWhere((name) => STORED_NAME_PATTERN.test(name) && this.#pathOf(name) !== snapshot.path)
    return snapshot
  }

  async #recover(): Promise<void> {
    const names = (await this.#disk.list(this.#directory)).map(({ name }) => name)
    // A partly received snapshot stays, because the leader may continue to send it.
    this.#incomingIndex = names.map(incomingIndexOf).find((index) => index !== undefined)
    // Indexes are zero-padded, so the last name is the newest.
    const newestName = names.filter((name) => STORED_NAME_PATTERN.test(name)).at(-1)
    if (newestName !== undefined) {
      // The process may have been killed before the directory was synced.
      await this.#disk.syncDirectory(this.#directory)
      try {
        this.#newest = await readSnapshotInfo(this.#disk, this.#pathOf(newestName), this.#regionId)
      } catch (error) {
        if (!SandboxError.is(error, 'RAFT_SNAPSHOT_DAMAGED')) throw error
        this.#damage = error
      }
    }
    await this.#removeWhere((name) => name === SAVING_NAME || (STORED_NAME_PATTERN.test(name) && name !== newestName))
  }

  async #removeWhere(condition: (name: string) => boolean): Promise<void> {
    for (const { name } of await this.#disk.list(this.#directory)) {
      if (condition(name)) await this.#disk.remove(this.#pathOf(name))
    }
  }

  async #makeDirectory(): Promise<void> {
    if (this.#isDirectoryDurable) return
    await makeDurableDirectory(this.#disk, this.#directory)
    this.#isDirectoryDurable = true
  }

  #serializeChange<T>(change: () => Promise<T>): Promise<T> {
    this.#changesInFlight += 1
    const result = this.#lastChange.then(change).finally(() => {
      this.#changesInFlight -= 1
    })
    // The next change runs even if this one fails.
    this.#lastChange = result.catch(() => undefined)
    return result
  }

  #pathOf(name: string): string {
    return joinPath(this.#directory, name)
  }
}

function storedName({ index, term }: EntryId): string {
  return `snapshot_${String(index).padStart(20, '0')}_${term}`
}

function incomingIndexOf(name: string): number | undefined {
  return name.startsWith(INCOMING_PREFIX) ? Number.parseInt(name.slice(INCOMING_PREFIX.length), 10) : undefined
}

function incomingName({ snapshot, checksum }: SnapshotTransferId): string {
  return `${INCOMING_PREFIX}${snapshot.index}_${snapshot.term}_${checksum.toString(16).padStart(8, '0')}`
}
