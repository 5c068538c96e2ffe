import type { FileSystem } from '../common/file-systems'
import type { Disk } from '../disk'
import { diskError } from '../disk-error'
import { normalizePath } from '../disk-path'
import { ForwardingDisk } from '../forwarding-disk'
import type { Random } from '../random'
import type { Clock } from '../time/clock'
import type { ByteStore } from './byte-store'
import type { ChangeFate } from './change-fates'
import type { CrashOptions } from './crash-options'
import { DiskDevice, type CrashPoint, type DiskBackingStore, type DiskLatency } from './disk-device'
import type { DiskEvent, Mutation } from './disk-event'
import type { DiskFaults } from './disk-faults'
import { DiskMount } from './disk-mount'
import { SimulatedClock } from './simulated-clock'
import type { StoredFile } from './stored-file'
import type { UnsyncedFile } from './stored-tree'

export interface SimulatedDiskOptions {
  /** The generator that decides crashes, failures and latencies. */
  readonly random: Random
  /** The file system whose crash behavior is simulated. The default is `strict`; a fork inherits that of its origin. */
  readonly fileSystem?: FileSystem
  /**
   * Whether names and renames that Windows would refuse fail with DISK_IO. It is off by default, because a user's
   * engine need not run on Windows.
   */
  readonly windowsRules?: boolean
  /** The clock on which latencies pass. */
  readonly clock?: SimulatedClock
  /** The duration of operations. By default they complete at once. */
  readonly latency?: DiskLatency
  /** The size of the disk, beyond which operations fail with DISK_FULL. The default is no limit. */
  readonly capacityBytes?: number
  readonly trace?: (event: DiskEvent) => void
  /** A callback that runs before each {@link Mutation}. It may {@link SimulatedDisk.fork} the disk. */
  readonly beforeMutation?: (event: Mutation) => void
  /**
   * Whether the operations of an ended process never settle, so that its code stops where it is. By default they fail
   * with DISK_CLOSED.
   */
  readonly silentAfterEnd?: boolean
  /**
   * The store that persists the data beyond this object. It is not notified of {@link SimulatedDisk.crash}, `replace`
   * and `damage`.
   */
  readonly backingStore?: DiskBackingStore
}

export interface DamageOptions {
  /** The first byte that may be damaged. The default is 0. */
  readonly position?: number
  /** The length of the range that may be damaged. By default it reaches the end of the file. */
  readonly length?: number
  /** The number of bits to flip. The default is 1. */
  readonly bits?: number
}

/**
 * An in-memory disk that tracks which changes are durable, and can crash, fail, stall and corrupt data
 * (docs/contributing/env.md). The object itself serves one process at a time: {@link crash} and {@link endProcess} hand
 * it to the next. For several processes, {@link mount} creates one Disk each.
 */
export class SimulatedDisk extends ForwardingDisk {
  readonly #device: DiskDevice
  readonly #clock: Clock
  #mount: DiskMount

  constructor(options: SimulatedDiskOptions) {
    super(() => this.#mount)
    const clock = options.clock ?? new SimulatedClock()
    this.#device = new DiskDevice(options.random, clock, options)
    this.#device.trace = options.trace
    this.#device.beforeMutation = options.beforeMutation
    this.#device.isSilentAfterEnd = options.silentAfterEnd ?? false
    this.#device.fileSystem = options.fileSystem ?? 'strict'
    this.#device.hasWindowsRules = options.windowsRules ?? false
    this.#clock = clock
    this.#mount = this.#newMount(clock)
  }

  get faults(): DiskFaults {
    return this.#device.faults
  }

  get fileSystem(): FileSystem {
    return this.#device.fileSystem
  }

  /** The paths whose creation, rename or removal the last crash has undone. */
  get lostNames(): readonly string[] {
    return this.#device.lostNames
  }

  /** Whether an operation waits for its latency, or hangs. */
  get isBusy(): boolean {
    return this.#device.isBusy
  }

  get operationCount(): number {
    return this.#device.operationCount
  }

  get mutationCount(): number {
    return this.#device.mutationCount
  }

  get crashCount(): number {
    return this.#device.crashCount
  }

  get usedBytes(): number {
    return this.#device.usedBytes
  }

  /** The used space without the holes of sparse files; see {@link usedBytes}. */
  get allocatedBytes(): number {
    const files = [...this.sparseFiles().values()]
    return files.reduce((sum, { size, allocatedBytes }) => sum - size + allocatedBytes, this.usedBytes)
  }

  /** Returns an independent copy of the disk, with the same data and the same unsynced changes. */
  fork(options: SimulatedDiskOptions): SimulatedDisk {
    const fork = new SimulatedDisk({ fileSystem: this.fileSystem, ...options })
    fork.#device.copyFrom(this.#device)
    return fork
  }

  /** Returns access to this disk for another process. It ends with the next crash. */
  mount(clock: Clock = this.#clock): Disk {
    return this.#newMount(clock)
  }

  /** Ends a process's access to the disk. Its operations then fail with DISK_CLOSED, and written data remains. */
  unmount(mount: Disk): void {
    if (mount instanceof DiskMount && mount.device === this.#device) this.#device.endMount(mount)
  }

  /** Ends the process that uses this object, like {@link unmount}. The next process can use it again. */
  endProcess(): void {
    this.#device.endMount(this.#mount)
    this.#mount = this.#newMount(this.#clock)
  }

  /** Simulates a power loss: some unsynced changes survive, and all handles, locks and mounts end. */
  crash(options: CrashOptions = {}): void {
    this.#device.crash(options)
    this.#mount = this.#newMount(this.#clock)
  }

  /** Calls {@link crash}, and returns the fate of each unsynced change, in order. */
  crashAndExplain(options: CrashOptions = {}): readonly ChangeFate[] {
    const readFates = this.#device.watchFates()
    this.crash(options)
    return readFates()
  }

  /** Replaces the disk with an empty one, or with a copy of `backup`: like {@link crash}, but nothing survives. Faults and counters remain. */
  replace(backup?: SimulatedDisk): void {
    this.#device.replace()
    if (backup !== undefined) this.#device.copyFrom(backup.#device)
    this.#mount = this.#newMount(this.#clock)
  }

  /** Sets the point at which the disk will crash, replacing an earlier one. Undefined cancels the crash. */
  crashAt(point: CrashPoint | undefined): void {
    this.#device.crashPoint =
      point === undefined
        ? undefined
        : {
            ...point,
            onCrash: () => {
              this.#mount = this.#newMount(this.#clock)
              point.onCrash?.()
            },
          }
  }

  /**
   * Flips stored bits, as a failing medium does. Bytes not yet synced are damaged only until their sync.
   *
   * @throws SandboxError DISK_NOT_FOUND, or DISK_IO if there are no bytes at that place
   */
  damage(path: string, options: DamageOptions = {}): void {
    const { random } = this.#device
    const file = this.#fileAt(path)
    const start = options.position ?? 0
    const end = Math.min(file.visible.size, start + (options.length ?? Infinity))
    if (end <= start) throw diskError('DISK_IO', 'read', path, 'there are no bytes to damage at that position')
    for (let flipCount = 0; flipCount < (options.bits ?? 1); flipCount++) {
      const position = random.integer(start, end - 1)
      const bit = random.integer(0, 7)
      file.visible.flipBit(position, bit)
      if (position < file.durable.size) file.durable.flipBit(position, bit)
    }
  }

  /** Returns the contents of all files below a directory by path, as a process sees them. This does not count as an operation. */
  visibleFiles(directory = '/'): ReadonlyMap<string, Uint8Array> {
    return this.#device.tree.files('visible', normalizePath(directory))
  }

  /** Returns the same files as {@link visibleFiles}, without filling their holes. Do not change or keep them. */
  sparseFiles(directory = '/'): ReadonlyMap<string, ByteStore> {
    return this.#device.tree.contents('visible', normalizePath(directory))
  }

  /** Returns a copy of a file without filling its holes. @throws SandboxError DISK_NOT_FOUND */
  sparseFile(path: string): ByteStore {
    return this.#fileAt(path).visible.copy()
  }

  /** Returns the files whose content or name a crash could change. */
  unsyncedFiles(): readonly UnsyncedFile[] {
    return this.#device.tree.unsyncedFiles()
  }

  /** Returns the files that survive any crash, by path. */
  durableFiles(): ReadonlyMap<string, Uint8Array> {
    return this.#device.tree.files('durable')
  }

  /** Returns the names in a directory that survive any crash. Unlike {@link durableFiles}, it copies no content. */
  durableNames(directory: string): readonly string[] {
    return this.#device.tree.durableNames(directory)
  }

  #newMount(clock: Clock): DiskMount {
    const mount = new DiskMount(this.#device, clock)
    this.#device.addMount(mount)
    return mount
  }

  #fileAt(path: string): StoredFile {
    const node = this.#device.tree.find(normalizePath(path))
    if (node?.kind !== 'file') throw diskError('DISK_NOT_FOUND', 'read', path)
    return node
  }
}
