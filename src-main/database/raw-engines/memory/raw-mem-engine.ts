import type { Disk } from '#base/env'
import { familiesToOpen } from '../column-family'
import { ManagedRawEngine } from '../core/managed-raw-engine'
import { rawEngineLimits } from '../limits'
import type { RawEngineSupport } from '../raw-engine'
import { MemoryDriver, type MemorySnapshot } from './memory-driver'
import { MemoryImage } from './memory-image'
import { SortedTree } from './sorted-tree'
import { WalMemoryDriver } from './wal-memory-driver'

export interface RawMemEngineOptions {
  /** The column families in addition to `default`. */
  readonly columnFamilies?: readonly string[] | undefined
  /** The size above which a range is ingested in steps, which a crash can interrupt. Default 4 MiB. */
  readonly atomicIngestBytes?: number | undefined
  /** The place to which flushes and a normal close write the data. Without it, nothing is persistent. */
  readonly storage?:
    | {
        readonly disk: Disk
        readonly directory: string
        /** Whether to keep a write-ahead log, so that no data is lost when the process dies. Default false. */
        readonly writeAheadLog?: boolean | undefined
        /** Whether a write can ask for a sync of that log. Default false, as with RocksDB's binding. */
        readonly syncWrites?: boolean | undefined
      }
    | undefined
}

const SUPPORT_WITHOUT_DISK: RawEngineSupport = {
  persistent: false,
  survivesProcessDeath: false,
  syncWrites: false,
  nativeColumnFamilies: true,
  nativeDeleteRange: true,
  inspection: false,
  verifiesReads: true,
  reportsDamagedLog: true,
  limits: rawEngineLimits,
}

/**
 * A deterministic raw engine in memory, for MemEngine, simulations and tests. Without a write-ahead log, a crash loses
 * what was written since the last flush.
 */
export class RawMemEngine extends ManagedRawEngine<MemorySnapshot> {
  private constructor(driver: MemoryDriver, supports: RawEngineSupport, atomicIngestBytes?: number) {
    super('memory', supports, driver, atomicIngestBytes)
  }

  /** Creates an empty engine that never touches a disk. It holds only memory, so it need not be closed. */
  static withoutDisk(columnFamilies: readonly string[]): RawMemEngine {
    const trees = new Map(familiesToOpen(columnFamilies).map((name) => [name, new SortedTree()]))
    return new RawMemEngine(new MemoryDriver(trees, undefined), SUPPORT_WITHOUT_DISK)
  }

  /**
   * Creates an engine, and loads its earlier data if it has `storage`.
   * @throws SandboxError ENGINE_LOCKED, ENGINE_OPEN_FAILED, INVALID_ARGUMENT, DISK_IO
   */
  static async open(options: RawMemEngineOptions = {}): Promise<RawMemEngine> {
    const { storage } = options
    const families = familiesToOpen(options.columnFamilies ?? [])
    const image = storage && (await MemoryImage.open(storage.disk, storage.directory))
    try {
      const trees = (await image?.load()) ?? new Map<string, SortedTree>()
      for (const name of families) if (!trees.has(name)) trees.set(name, new SortedTree())
      const hasLog = storage?.writeAheadLog === true && image !== undefined
      const driver = hasLog ? await WalMemoryDriver.recover(trees, image, storage.disk) : new MemoryDriver(trees, image)
      const syncWrites = hasLog && storage.syncWrites === true
      const supports = {
        ...SUPPORT_WITHOUT_DISK,
        persistent: image !== undefined,
        survivesProcessDeath: hasLog,
        syncWrites,
      }
      return new RawMemEngine(driver, supports, options.atomicIngestBytes)
    } catch (thrown) {
      await image?.release()
      throw thrown
    }
  }
}
