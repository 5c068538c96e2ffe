import type { SandboxError } from '#base/errors/sandbox-error'
import type { FileSystem } from '../common/file-systems'
import type { DiskCapacity, DiskLock } from '../disk'
import { diskError, type DiskOperation } from '../disk-error'
import type { Random } from '../random'
import { watchFates, type ChangeFate } from './change-fates'
import { crashPolicy, type CrashOptions } from './crash-options'
import { checkDelayDistribution, drawDelayMs, type DelayDistribution } from './delay-distribution'
import type { DiskEvent, Mutation } from './disk-event'
import { DiskFaults } from './disk-faults'
import type { SimulatedClock } from './simulated-clock'
import type { NameChange, StoredDirectory } from './stored-directory'
import type { FailureExtent, StoredFile } from './stored-file'
import { StoredTree } from './stored-tree'

/** The latencies of a simulated disk. With 0, the default, operations complete without a clock event. */
export interface DiskLatency {
  readonly read?: DelayDistribution
  /** The time of a write or a truncation. */
  readonly write?: DelayDistribution
  /** The time to sync a file or a directory. */
  readonly sync?: DelayDistribution
  /** The time to open, create, rename, remove, list or lock, or to read a status. */
  readonly name?: DelayDistribution
}

/** The disk operation at which a run crashes. */
export interface CrashPoint {
  /** The number of the mutation, counted from 1; see {@link DiskDevice.mutationCount}. */
  readonly mutation: number
  /** The kind of operation to crash at. If set, the crash waits for the first such operation from `mutation` on. */
  readonly operation?: DiskOperation
  /** The moment of the crash. With `after`, the operation takes full effect, but its caller never sees the result. */
  readonly moment: 'before' | 'after'
  readonly options?: CrashOptions
  /** A callback that runs right after the crash, before any other event of the simulation. */
  readonly onCrash?: () => void
}

type LatencyClass = keyof DiskLatency | 'none'

const LATENCY_CLASS: Readonly<Record<DiskOperation, LatencyClass>> = {
  open: 'name',
  create: 'name',
  read: 'read',
  write: 'write',
  truncate: 'write',
  sync: 'sync',
  size: 'none',
  close: 'none',
  rename: 'name',
  remove: 'name',
  list: 'name',
  'make-directory': 'name',
  'make-private': 'name',
  status: 'name',
  capacity: 'none',
  'sync-directory': 'sync',
  lock: 'name',
}

/** The operations that can change the content of the disk after a crash. */
export const MUTATIONS: ReadonlySet<DiskOperation> = new Set([
  'create',
  'write',
  'truncate',
  'sync',
  'rename',
  'remove',
  'make-directory',
  'sync-directory',
])

/**
 * A store that persists a simulated disk outside this process. It receives each change when the change becomes visible
 * to readers, before the operation resolves.
 */
export interface DiskBackingStore {
  /** The previously stored content, which the disk then changes in place. */
  readonly tree: StoredTree
  /** Records creations, renames and removals. */
  onNames(changes: readonly NameChange[]): void
  /** Records a write. The method may keep `bytes`, but must not change them. */
  onWrite(file: StoredFile, position: number, bytes: Uint8Array): void
  onTruncate(file: StoredFile, size: number): void
  /**
   * Persists all changes so far.
   * @throws SandboxError, which makes the sync fail.
   */
  save(): void
}

/** One run of a process that uses the device. */
interface DeviceUser {
  readonly isBusy: boolean
  end(): void
}

/**
 * The hardware and file system of a simulated disk: its data, latency, faults and crashes. It outlives the processes
 * that use it.
 */
export class DiskDevice {
  tree: StoredTree
  readonly random: Random
  readonly clock: SimulatedClock
  readonly faults: DiskFaults
  crashPoint: CrashPoint | undefined
  trace: ((event: DiskEvent) => void) | undefined
  beforeMutation: ((event: Mutation) => void) | undefined
  /** Whether operations of an ended process hang forever, instead of failing with DISK_CLOSED. */
  isSilentAfterEnd = false
  fileSystem: FileSystem = 'strict'
  hasWindowsRules = false
  /** The paths whose creation, rename or removal the last crash undid. */
  lostNames: readonly string[] = []
  readonly #capacityBytes: number
  readonly #latency: DiskLatency
  readonly #backingStore: DiskBackingStore | undefined
  readonly #locks = new Map<StoredDirectory, DeviceUser>()
  readonly #mounts = new Set<DeviceUser>()
  readonly #dirtyFiles = new Set<StoredFile>()
  #usedBytes = 0
  #operationCount = 0
  #mutationCount = 0
  #crashCount = 0
  #lastMutation: Mutation | undefined

  constructor(
    random: Random,
    clock: SimulatedClock,
    options: {
      readonly capacityBytes?: number
      readonly latency?: DiskLatency
      readonly backingStore?: DiskBackingStore
    },
  ) {
    this.random = random
    this.clock = clock
    this.faults = new DiskFaults(random.fork('faults'))
    this.#capacityBytes = options.capacityBytes ?? Infinity
    this.#latency = options.latency ?? {}
    this.#backingStore = options.backingStore
    this.tree = options.backingStore?.tree ?? new StoredTree()
    this.#countUsedBytes()
    for (const distribution of Object.values(this.#latency) as DelayDistribution[]) checkDelayDistribution(distribution)
  }

  get operationCount(): number {
    return this.#operationCount
  }

  /** The number of operations so far that can change the content of the disk after a crash. */
  get mutationCount(): number {
    return this.#mutationCount
  }

  get crashCount(): number {
    return this.#crashCount
  }

  /** The total size of all files, including unlinked files that are still open. */
  get usedBytes(): number {
    return this.#usedBytes
  }

  get capacity(): DiskCapacity | undefined {
    const totalBytes = this.#capacityBytes
    return totalBytes === Infinity ? undefined : { totalBytes, freeBytes: Math.max(0, totalBytes - this.#usedBytes) }
  }

  /** Replaces all data with that of another device, including its unsynced changes. */
  copyFrom(source: DiskDevice): void {
    const { tree, files } = source.tree.copy()
    this.tree = tree
    this.#dirtyFiles.clear()
    for (const file of files) if (file.isDirty) this.#dirtyFiles.add(file)
    this.#countUsedBytes()
  }

  get isBusy(): boolean {
    return [...this.#mounts].some(({ isBusy }) => isBusy)
  }

  addMount(mount: DeviceUser): void {
    this.#mounts.add(mount)
  }

  /** Ends a process's use of the disk. Its unsynced writes stay unsynced. */
  endMount(mount: DeviceUser): void {
    this.#mounts.delete(mount)
    mount.end()
  }

  /** Simulates a power failure: ends all mounts, and keeps only the unsynced changes that the options let survive. */
  crash(options: CrashOptions): void {
    this.#crashCount++
    for (const mount of [...this.#mounts]) this.endMount(mount)
    const policy = crashPolicy(options)
    const filesWithUnsyncedNames = this.tree.unsyncedFiles().filter(({ isNameUnsynced }) => isNameUnsynced)
    const nodesBeforeCrash = new Map(filesWithUnsyncedNames.map(({ path }) => [path, this.tree.find(path)]))
    const firstLostSequence = this.tree.journal.crash(policy, this.fileSystem, this.random)
    this.lostNames = [...nodesBeforeCrash].filter(([path, node]) => this.tree.find(path) !== node).map(([path]) => path)
    for (const file of this.#dirtyFiles) {
      if (this.fileSystem === 'ext4') {
        file.commitTruncations(firstLostSequence - 1)
        file.dropLengthsAfter(firstLostSequence)
      }
      file.crash(policy, this.fileSystem, this.random)
    }
    this.#dirtyFiles.clear()
    this.#countUsedBytes()
  }

  /** Returns a function to call after the next crash, which lists what happened to each unsynced change. */
  watchFates(): () => readonly ChangeFate[] {
    return watchFates(this.tree, this.#dirtyFiles)
  }

  /** Replaces the disk with an empty one, ending all mounts. */
  replace(): void {
    this.crash({ writes: 'none', names: 'none' })
    this.tree = new StoredTree()
    this.#usedBytes = 0
  }

  /**
   * Counts an arriving operation, and crashes before it if the crash point says so.
   * @returns the operation's number among the mutations, or 0 if it is not a mutation
   */
  beginOperation(operation: DiskOperation, path: string, otherPath?: string): number {
    this.#operationCount++
    if (!MUTATIONS.has(operation)) return 0
    this.#lastMutation = { operation, path, otherPath, number: this.#mutationCount + 1 }
    this.beforeMutation?.(this.#lastMutation)
    const mutationNumber = ++this.#mutationCount
    const point = this.crashPoint
    if (point?.mutation !== mutationNumber) return mutationNumber
    if ((point.operation ?? operation) !== operation) this.crashPoint = { ...point, mutation: mutationNumber + 1 }
    else if (point.moment === 'before') this.#crashAt(point)
    return mutationNumber
  }

  /** Traces a finished operation, and crashes after it if the crash point says so. */
  endOperation(number: number, operation: DiskOperation, path: string, error: SandboxError | undefined): void {
    this.trace?.(error === undefined ? { operation, path } : { operation, path, error: error.code })
    if (number === 0 || this.crashPoint?.mutation !== number || this.crashPoint.moment !== 'after') return
    this.#crashAt(this.crashPoint)
  }

  /** Draws the latency of an operation. */
  latencyMs(operation: DiskOperation): number {
    const latencyClass = LATENCY_CLASS[operation]
    if (latencyClass === 'none') return 0
    const distribution = this.#latency[latencyClass]
    return distribution === undefined ? 0 : drawDelayMs(distribution, this.random)
  }

  /** Returns how far a file can grow towards `end` with the space that is left. */
  reachableSize(file: StoredFile, end: number): number {
    return Math.min(end, Math.max(0, file.visible.size + this.#capacityBytes - this.#usedBytes))
  }

  /** Applies changes to directory entries as one journal record, and returns its sequence number. */
  changeNames(changes: readonly NameChange[]): number {
    this.#backingStore?.onNames(changes)
    return this.tree.journal.record(changes, this.#lastMutation)
  }

  /** Writes to a file without syncing, and returns the sequence number of the change. */
  writeFile(file: StoredFile, position: number, bytes: Uint8Array): number {
    this.#backingStore?.onWrite(file, position, bytes)
    return this.#changeFile(file, () => file.write(position, bytes, this.tree.journal.lastSequence, this.#lastMutation))
  }

  /** Sets the size of a file without syncing, and returns the sequence number of the change. */
  truncateFile(file: StoredFile, size: number): number {
    this.#backingStore?.onTruncate(file, size)
    return this.#changeFile(file, () => file.truncate(size, this.tree.journal.lastSequence, this.#lastMutation))
  }

  /** Makes a directory's changes durable, up to the sequence number `throughSequence`. ext4 commits its whole journal. */
  syncNames(directory: StoredDirectory, throughSequence: number, extent: FailureExtent): void {
    this.#backingStore?.save()
    if (this.fileSystem === 'strict') this.tree.journal.applySync(directory, throughSequence, extent, this.random)
    else if (extent === 'all') this.#commitJournal(Infinity)
  }

  /** Makes a file's changes durable, up to the sequence number `throughSequence`. */
  syncFile(file: StoredFile, throughSequence: number, extent: FailureExtent): void {
    this.#backingStore?.save()
    const { journalThrough } = file
    if (this.fileSystem === 'ext4' && extent === 'all' && journalThrough !== undefined)
      this.#commitJournal(journalThrough)
    file.applySync(throughSequence, extent, this.random)
    if (!file.isDirty) this.#dirtyFiles.delete(file)
  }

  fileUnlinked(file: StoredFile): void {
    file.unlinked = true
    this.#releaseSpace(file)
  }

  handleClosed(file: StoredFile): void {
    file.openHandles--
    this.#releaseSpace(file)
  }

  /**
   * Locks a directory for a mount.
   * @throws SandboxError DISK_LOCKED if the directory is already locked.
   */
  lock(mount: DeviceUser, directory: StoredDirectory, path: string): DiskLock {
    if (this.#locks.has(directory)) {
      throw diskError('DISK_LOCKED', 'lock', path, 'another process of the simulation holds the lock of the directory')
    }
    this.#locks.set(directory, mount)
    let isReleased = false
    return {
      release: () => {
        if (!isReleased && this.#locks.get(directory) === mount) this.#locks.delete(directory)
        isReleased = true
        return Promise.resolve()
      },
    }
  }

  releaseLocksOf(mount: DeviceUser): void {
    for (const [directory, holder] of this.#locks) if (holder === mount) this.#locks.delete(directory)
  }

  /** Flips `bits` bits at random places. */
  flipBits(bytes: Uint8Array, bits: number): void {
    if (bytes.length === 0) return
    for (let flipped = 0; flipped < bits; flipped++) {
      const position = this.random.integer(0, bytes.length - 1)
      bytes[position] = (bytes[position] ?? 0) ^ (1 << this.random.integer(0, 7))
    }
  }

  /** Commits name changes and truncations together and in order, as ext4 does when it syncs a file or directory. */
  #commitJournal(throughSequence: number): void {
    this.tree.journal.commit(throughSequence)
    for (const file of this.#dirtyFiles) file.commitTruncations(throughSequence + 1)
  }

  #countUsedBytes(): void {
    this.#usedBytes = 0
    for (const file of this.tree.filesBelow(this.tree.root)) this.#usedBytes += file.visible.size
  }

  #crashAt(point: CrashPoint): void {
    this.crashPoint = undefined
    this.crash(point.options ?? {})
    point.onCrash?.()
  }

  #changeFile(file: StoredFile, change: () => number): number {
    const sizeBefore = file.visible.size
    const sequence = change()
    this.#usedBytes += file.visible.size - sizeBefore
    this.#dirtyFiles.add(file)
    return sequence
  }

  #releaseSpace(file: StoredFile): void {
    if (!file.unlinked || file.openHandles > 0 || file.released) return
    file.released = true
    this.#usedBytes -= file.visible.size
  }
}
