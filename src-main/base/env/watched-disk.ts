import type { Disk, DiskFile, OpenOptions } from './disk'
import { ForwardingDisk } from './forwarding-disk'

/** Receives an operation on a path as it begins, and returns it. */
export type WatchOperation = <Result>(path: string, operation: Promise<Result>) => Promise<Result>

/** A disk wrapper that shows each operation to a function, which can then notice one that never ends. */
export class WatchedDisk extends ForwardingDisk {
  readonly #watch: WatchOperation

  constructor(disk: Disk, watch: WatchOperation) {
    super(() => disk)
    this.#watch = watch
  }

  override async open(path: string, options: OpenOptions): Promise<DiskFile> {
    const watch = <Result>(operation: Promise<Result>) => this.#watch(path, operation)
    const file = await super.open(path, options)
    return {
      path: file.path,
      read: (position, length) => watch(file.read(position, length)),
      write: (position, bytes) => watch(file.write(position, bytes)),
      writeMany: (position, parts) => watch(file.writeMany(position, parts)),
      writeDurably: (position, bytes) => watch(file.writeDurably(position, bytes)),
      truncate: (size) => watch(file.truncate(size)),
      sync: () => watch(file.sync()),
      size: () => watch(file.size()),
      close: () => watch(file.close()),
    }
  }

  protected override forward<Result>(path: string, operation: (disk: Disk) => Promise<Result>): Promise<Result> {
    return this.#watch(path, super.forward(path, operation))
  }
}
