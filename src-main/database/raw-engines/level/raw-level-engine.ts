import type { Snapshot } from 'classic-level'
import type { Disk } from '#base/env'
import { makeDurableDirectory } from '#base/env/durable-directory'
import { rangesOverlap, type KeyRange } from '#database/model/key-range'
import { familiesToOpen } from '../column-family'
import { ManagedRawEngine } from '../core/managed-raw-engine'
import { rawEngineLimits } from '../limits'
import { loadBinding } from '../load-binding'
import { fromLevelOpenError, keysLostError } from '../native-errors'
import type { RawEngineOptions, RawEngineSupport } from '../raw-engine'
import { byteEncodings, catalogRange, openCatalog, type ByteLevel } from './level-catalog'
import { LevelDriver } from './level-driver'

export interface RawLevelEngineOptions extends RawEngineOptions {
  /** The disk that creates and syncs the directory and reports file sizes. LevelDB itself always uses the real disk. */
  readonly disk: Disk
  /** The maximum number of open table files, at least 74. Default 1,000. */
  readonly maxOpenFiles?: number | undefined
  /** The ranges of LevelDB's own keys that damaged blocks covered. Reads that touch one fail with ENGINE_CORRUPTION. */
  readonly lostRanges?: readonly KeyRange[] | undefined
}

const support: RawEngineSupport = {
  persistent: true,
  survivesProcessDeath: true,
  syncWrites: true,
  nativeColumnFamilies: false,
  nativeDeleteRange: false,
  inspection: false,
  limits: rawEngineLimits,
}

/** The raw engine on LevelDB. It has no native delete range, so it reads and deletes each key. */
export class RawLevelEngine extends ManagedRawEngine<Snapshot> {
  private constructor(driver: LevelDriver) {
    super('LevelDB', support, driver)
    this.onError((error) => {
      if (error.code === 'ENGINE_CORRUPTION' && error.details['isKnown'] !== true) driver.unlocatedDamage ??= error
    })
  }

  /**
   * Opens the database in a directory, or creates it.
   * @throws SandboxError ENGINE_NOT_AVAILABLE, ENGINE_LOCKED, ENGINE_OPEN_FAILED, ENGINE_CORRUPTION, INVALID_ARGUMENT, DISK_IO
   */
  static async open(options: RawLevelEngineOptions): Promise<RawLevelEngine> {
    const { directory, disk, maxOpenFiles = 1000, lostRanges = [] } = options
    if (lostRanges.some((range) => rangesOverlap(range, catalogRange))) throw keysLostError(directory)
    const families = familiesToOpen(options.columnFamilies ?? [])
    const { ClassicLevel } = await loadBinding('classic-level', () => import('classic-level'))
    await makeDurableDirectory(disk, directory)
    const database: ByteLevel = new ClassicLevel(directory, {
      ...byteEncodings,
      maxOpenFiles,
    })
    try {
      await database.open()
    } catch (thrown) {
      throw fromLevelOpenError(thrown, directory)
    }
    try {
      // LevelDB renames CURRENT and deletes the old manifest without syncing the directory (google/leveldb#189, #195): a power loss
      // could bring the old CURRENT back, and the database would not open.
      await disk.syncDirectory(directory)
      return new RawLevelEngine(new LevelDriver(database, await openCatalog(database, families), disk, lostRanges))
    } catch (thrown) {
      await database.close()
      throw fromLevelOpenError(thrown, directory)
    }
  }
}
