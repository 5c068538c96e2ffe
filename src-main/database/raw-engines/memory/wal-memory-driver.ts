import type { Disk } from '#base/env'
import { SerialQueue } from '#base/queues'
import { systemColumnFamily } from '../column-family'
import type { RawWriteOperation } from '../raw-write-batch'
import { MemoryDriver } from './memory-driver'
import type { MemoryImage } from './memory-image'
import type { SortedTree } from './sorted-tree'
import { WriteAheadLog } from './write-ahead-log'

const lastBatchKey = new TextEncoder().encode('last-batch')

/**
 * An in-memory driver with a write-ahead log (WAL), like RocksDB's: each write is in the log before it resolves, and a
 * flush replaces the log with an image. A process crash loses nothing, and a power loss loses only the last writes.
 */
export class WalMemoryDriver extends MemoryDriver {
  readonly #image: MemoryImage
  readonly #log: WriteAheadLog
  /** The number of the last batch. The image contains it, too. */
  #lastBatchNumber: number
  #failedSync: Promise<void> | undefined
  readonly #writeQueue = new SerialQueue()
  readonly #flushQueue = new SerialQueue()
  /** Syncs and removes log files one at a time. */
  readonly #fileQueue = new SerialQueue()

  private constructor(trees: ReadonlyMap<string, SortedTree>, image: MemoryImage, log: WriteAheadLog) {
    super(trees, image)
    this.#image = image
    this.#log = log
    this.#lastBatchNumber = lastBatchOf(trees)
  }

  /**
   * Replays the WAL onto the `trees` that were loaded from the image, and starts a new WAL.
   * @throws SandboxError ENGINE_CORRUPTION, DISK_*
   */
  static async recover(
    trees: ReadonlyMap<string, SortedTree>,
    image: MemoryImage,
    disk: Disk,
  ): Promise<WalMemoryDriver> {
    const { directory } = image
    const replayDriver = new MemoryDriver(trees, image)
    const last = lastBatchOf(trees)
    for await (const operations of WriteAheadLog.read(disk, directory, last)) await replayDriver.write(operations)
    if (lastBatchOf(trees) > last) await replayDriver.flush()
    await WriteAheadLog.removeAll(disk, directory)
    return new WalMemoryDriver(trees, image, new WriteAheadLog(disk, directory))
  }

  override write(operations: readonly RawWriteOperation[], sync = false): Promise<void> {
    return this.#writeQueue.run(async () => {
      if (this.#failedSync !== undefined) await this.#failedSync
      const batchNumber = this.#lastBatchNumber + 1
      const value = new TextEncoder().encode(String(batchNumber))
      const all = [...operations, { kind: 'put', columnFamily: systemColumnFamily, key: lastBatchKey, value } as const]
      await this.#log.append(batchNumber, all)
      if (sync) await this.#syncWrite()
      this.#lastBatchNumber = batchNumber
      await super.write(all)
    })
  }

  /** Syncs a batch before readers see it. After a failure the log may have a gap, so all later writes fail, too. */
  async #syncWrite(): Promise<void> {
    this.#failedSync = this.#fileQueue.run(() => this.#log.sync())
    await this.#failedSync
    this.#failedSync = undefined
  }

  /** Syncs the log, and recovers from a failed sync as the RocksDB driver does. */
  async sync(): Promise<void> {
    try {
      await this.#fileQueue.run(() => this.#log.sync())
    } catch {
      // After a failed sync, the system may have dropped the log's data, so write it again as an image.
      await this.flush()
    }
  }

  /** Saves an image and removes the log files that it covers. Later writes do not wait for it. */
  override flush(): Promise<void> {
    return this.#flushQueue.run(async () => {
      const { content, removeOld } = await this.#writeQueue.run(() =>
        Promise.resolve({ content: this.createSnapshot(), removeOld: this.#log.rotate() }),
      )
      await this.#image.save(() => content)
      await this.#fileQueue.run(removeOld)
    })
  }

  override async close(): Promise<void> {
    await this.#log.close()
    await super.close()
  }
}

function lastBatchOf(trees: ReadonlyMap<string, SortedTree>): number {
  const storedValue = trees.get(systemColumnFamily)?.get(lastBatchKey)
  return storedValue === undefined ? 0 : Number(new TextDecoder().decode(storedValue))
}
