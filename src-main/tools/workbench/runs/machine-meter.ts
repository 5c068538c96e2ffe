import type { Disk } from '#base/env'
import { joinPath } from '#base/env/disk-path'
import { descendantUsage } from '#base/env/real'

/** Measures the disk space, files and disk operations that an engine uses. */
export interface ResourceMeter {
  /** The number of disk operations so far, or 0 if they are not counted. */
  readonly operationCount: number
  /** Returns the engine's current number of files, their size, and its number of open files. */
  usage(): Promise<{ readonly files: number; readonly usedBytes: number; readonly openFiles: number }>
  /** Returns a value that changes when the engine's files change. */
  fingerprint(): Promise<number | string>
}

/** The name pattern of the info logs of RocksDB and LevelDB. They are not counted, because RocksDB keeps a thousand. */
const INFO_LOG_PATTERN = /^LOG(?:\.old.*)?$/

/** A meter for an engine that accesses its files directly. */
export class MachineMeter implements ResourceMeter {
  readonly operationCount = 0
  readonly #disk: Disk
  readonly #directory: string

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  async usage() {
    const sizes = await this.#readFileSizes()
    const processUsage = await descendantUsage()
    const usedBytes = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0)
    return { files: sizes.size, usedBytes, openFiles: processUsage?.openFiles ?? 0 }
  }

  async fingerprint(): Promise<string> {
    return JSON.stringify([...(await this.#readFileSizes())].sort())
  }

  /** Returns the sizes of all files with data, by their paths. The engine can remove them at any time. */
  async #readFileSizes(directory = this.#directory): Promise<ReadonlyMap<string, number>> {
    const sizes = new Map<string, number>()
    for (const { name, kind } of await this.#disk.list(directory).catch(() => [])) {
      if (INFO_LOG_PATTERN.test(name)) continue
      const path = joinPath(directory, name)
      const status = await this.#disk.status(path)
      if (kind === 'file') sizes.set(path, status?.allocatedBytes ?? status?.size ?? 0)
      else for (const [nestedPath, size] of await this.#readFileSizes(path)) sizes.set(nestedPath, size)
    }
    return sizes
  }
}
