import type RocksDB from 'rocksdb-native'
import type { Disk } from '#base/env'
import { makeDurableDirectory } from '#base/env/durable-directory'
import { familiesToOpen, isColumnFamilyName } from '../column-family'
import { ManagedRawEngine } from '../core/managed-raw-engine'
import { rawEngineLimits } from '../limits'
import { loadBinding } from '../load-binding'
import { familiesNotOpened, fromRocksOpenError } from '../native-errors'
import type { RawEngineOptions, RawEngineSupport } from '../raw-engine'
import { LargeValueIndex } from './large-value-index'
import { hexKeys, RocksDriver } from './rocks-driver'
import { WRITE_BUFFER_BYTES } from './rocks-inspection'
import type { RocksSnapshot } from './rocks-snapshot'

export interface RawRocksEngineOptions extends RawEngineOptions {
  /** The disk for the directory and file sizes; RocksDB itself always uses the machine's disk. */
  readonly disk: Disk
  /** The maximum number of open table files, at least 20. Default: unlimited. */
  readonly maxOpenFiles?: number | undefined
}

const support: RawEngineSupport = {
  persistent: true,
  survivesProcessDeath: true,
  syncWrites: true,
  nativeColumnFamilies: true,
  nativeDeleteRange: true,
  inspection: true,
  limits: rawEngineLimits,
}

/** The raw engine on RocksDB, through rocksdb-native. Reads can see a write with `sync` before it is durable. */
export class RawRocksEngine extends ManagedRawEngine<RocksSnapshot> {
  private constructor(driver: RocksDriver) {
    super('RocksDB', support, driver)
  }

  /**
   * Opens the database in a directory, or creates it.
   * @throws SandboxError ENGINE_NOT_AVAILABLE, ENGINE_LOCKED, ENGINE_OPEN_FAILED, INVALID_ARGUMENT, DISK_IO
   */
  static async open(options: RawRocksEngineOptions): Promise<RawRocksEngine> {
    const { directory, disk } = options
    let families = familiesToOpen(options.columnFamilies ?? [])
    const binding = (await loadBinding('rocksdb-native', () => import('rocksdb-native'))).default
    await makeDurableDirectory(disk, directory)
    try {
      return await this.#openWith(binding, families, options)
    } catch (thrown) {
      // RocksDB must open all existing column families, so retry with those that its error names.
      const missing = familiesNotOpened(thrown)
      if (missing.length === 0 || !missing.every(isColumnFamilyName)) throw fromRocksOpenError(thrown, directory)
      families = [...families, ...missing]
    }
    try {
      return await this.#openWith(binding, families, options)
    } catch (thrown) {
      throw fromRocksOpenError(thrown, directory)
    }
  }

  static async #openWith(
    binding: typeof RocksDB,
    families: readonly string[],
    options: RawRocksEngineOptions,
  ): Promise<RawRocksEngine> {
    const root = new binding(options.directory, {
      columnFamilies: families.filter((name) => name !== 'default'),
      keyEncoding: hexKeys,
      maxBackgroundJobs: 2,
      // At level 0, the statistics count nothing. The level is raised only to locate a key or explain a read.
      enableStatistics: true,
      statsLevel: 0,
      maxOpenFiles: options.maxOpenFiles ?? -1,
      writeBufferSize: WRITE_BUFFER_BYTES,
    })
    await root.ready()
    const largeValues = new LargeValueIndex()
    await largeValues.load(root.session({ keyEncoding: null }), families)
    const { directory, disk } = options
    return new RawRocksEngine(new RocksDriver(root, families, directory, disk, largeValues))
  }
}
