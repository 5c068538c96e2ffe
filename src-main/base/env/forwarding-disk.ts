import type { DirectoryEntry, Disk, DiskCapacity, DiskFile, DiskLock, FileStatus, OpenOptions } from './disk'

/** A disk that forwards every operation to another disk. Subclasses override the operations that they change. */
export class ForwardingDisk implements Disk {
  readonly #getDisk: () => Disk

  /** Takes a function that returns the target disk. It is called for each operation, because the disk may change. */
  constructor(getDisk: () => Disk) {
    this.#getDisk = getDisk
  }

  open(path: string, options: OpenOptions): Promise<DiskFile> {
    return this.forward(path, (disk) => disk.open(path, options))
  }

  rename(from: string, to: string): Promise<void> {
    return this.forward(from, (disk) => disk.rename(from, to))
  }

  remove(path: string): Promise<void> {
    return this.forward(path, (disk) => disk.remove(path))
  }

  removeEmptyDirectory(path: string): Promise<void> {
    return this.forward(path, (disk) => disk.removeEmptyDirectory(path))
  }

  list(path: string): Promise<readonly DirectoryEntry[]> {
    return this.forward(path, (disk) => disk.list(path))
  }

  makeDirectory(path: string): Promise<void> {
    return this.forward(path, (disk) => disk.makeDirectory(path))
  }

  isTrusted(directory: string): Promise<boolean> {
    return this.forward(directory, (disk) => disk.isTrusted(directory))
  }

  makePrivate(directory: string): Promise<void> {
    return this.forward(directory, (disk) => disk.makePrivate(directory))
  }

  status(path: string): Promise<FileStatus | undefined> {
    return this.forward(path, (disk) => disk.status(path))
  }

  capacity(path: string): Promise<DiskCapacity | undefined> {
    return this.forward(path, (disk) => disk.capacity(path))
  }

  syncDirectory(path: string): Promise<void> {
    return this.forward(path, (disk) => disk.syncDirectory(path))
  }

  readFile(path: string): Promise<Uint8Array> {
    return this.forward(path, (disk) => disk.readFile(path))
  }

  replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    return this.forward(path, (disk) => disk.replaceFile(path, bytes))
  }

  lock(directory: string): Promise<DiskLock> {
    return this.forward(directory, (disk) => disk.lock(directory))
  }

  /** Runs an operation on the target disk. All others go through this method, so a subclass can observe them here. */
  protected forward<Result>(_path: string, operation: (disk: Disk) => Promise<Result>): Promise<Result> {
    return operation(this.#getDisk())
  }
}
