/** The options of {@link Disk.open}. */
export interface OpenOptions {
  /** `open` needs an existing file, and `create` a missing one. */
  readonly mode: 'open' | 'create' | 'open-or-create'
  /** Whether to open the file only for reading, which needs the mode `open`. Default: false. */
  readonly readOnly?: boolean
}

/** A name in a directory. */
export interface DirectoryEntry {
  readonly name: string
  readonly kind: 'file' | 'directory'
}

/** The kind and size of an existing path. */
export interface FileStatus {
  readonly kind: 'file' | 'directory'
  /** The size in bytes; 0 for a directory. */
  readonly size: number
  /** The space in bytes that a sparse or compressed file takes. It is set only if that is at least 1 MiB below its size. */
  readonly allocatedBytes?: number
}

/** The size of a file system. */
export interface DiskCapacity {
  readonly totalBytes: number
  /** The free space, without the part that is reserved for the superuser. */
  readonly freeBytes: number
}

/**
 * An open file, with positions and lengths in bytes. Writes are visible at once, but survive a machine crash only after
 * a {@link sync} that began after they resolved.
 */
export interface DiskFile {
  readonly path: string
  /** Reads `length` bytes at a position, or fewer at the end of the file. */
  read(position: number, length: number): Promise<Uint8Array>
  /** Writes bytes at a position, and fills any gap before it with zeros. Do not change `bytes` before it resolves. */
  write(position: number, bytes: Uint8Array): Promise<void>
  /** Writes the parts one after another, in one system call where possible. */
  writeMany(position: number, parts: readonly Uint8Array[]): Promise<void>
  /**
   * Writes and syncs these bytes, faster than {@link write} and {@link sync}. Does not sync earlier writes. After an
   * error, the bytes may or may not be durable.
   */
  writeDurably(position: number, bytes: Uint8Array): Promise<void>
  /** Sets the length of the file, by truncating it or extending it with zeros. */
  truncate(size: number): Promise<void>
  /**
   * Makes content and length durable (fdatasync), but not the name; see {@link Disk.syncDirectory}. After an error, any
   * earlier write may be lost, and a later successful sync does not cover it.
   */
  sync(): Promise<void>
  /** Returns the length in bytes, including unsynced writes. */
  size(): Promise<number>
  /** Closes the file without syncing it. */
  close(): Promise<void>
}

/** The name of the lock in a locked directory. On a real disk, it is a folder. */
export const LOCK_FILE_NAME = '.sandbox-lock'

/** Whether a path is a lock, a lock that is being prepared, or a file in one of them. */
export const isPartOfLock = (path: string): boolean => `/${path}`.includes(`/${LOCK_FILE_NAME}`)

/** The lock of a directory, from {@link Disk.lock}. */
export interface DiskLock {
  release(): Promise<void>
}

/**
 * A real or simulated file system.
 *
 * Paths are absolute, with `/` on every system, and names that differ only in letter case may be the same file. Changes
 * of names are durable only after {@link syncDirectory}. Errors are SandboxErrors with a DISK_* code, or
 * INVALID_ARGUMENT for a bad path.
 */
export interface Disk {
  /**
   * Opens or creates a file.
   * @throws SandboxError DISK_NOT_FOUND, DISK_ALREADY_EXISTS, DISK_IO (also for a directory)
   */
  open(path: string, options: OpenOptions): Promise<DiskFile>
  /**
   * Moves a file or directory. Replacing a file with another is atomic. On Windows, the replaced file and the files in a
   * moved directory must be closed.
   *
   * @throws SandboxError DISK_ALREADY_EXISTS if a directory would replace or be replaced, INVALID_ARGUMENT if it would
   * move into itself
   */
  rename(from: string, to: string): Promise<void>
  /**
   * Removes a file, or a directory with its content.
   *
   * @throws SandboxError DISK_NOT_FOUND
   */
  remove(path: string): Promise<void>
  /**
   * Removes a directory only if it is empty.
   * @throws SandboxError DISK_ALREADY_EXISTS if it is not empty, DISK_NOT_FOUND (also for a file)
   */
  removeEmptyDirectory(path: string): Promise<void>
  /**
   * Returns the entries in byte order of their names.
   *
   * @throws SandboxError DISK_NOT_FOUND
   */
  list(path: string): Promise<readonly DirectoryEntry[]>
  /**
   * Creates a directory and its missing parents. Their names are not durable yet.
   *
   * @throws SandboxError DISK_ALREADY_EXISTS if a file is in the way
   */
  makeDirectory(path: string): Promise<void>
  /** Whether only this account can have written to the directory. A link or a missing directory is not trusted. */
  isTrusted(directory: string): Promise<boolean>
  /** Denies other accounts access to a directory of this account. Does not change shared ones, such as /tmp. */
  makePrivate(directory: string): Promise<void>
  /** Returns the kind and size of a path, or undefined if it does not exist. */
  status(path: string): Promise<FileStatus | undefined>
  /**
   * Returns the size and free space of a path's file system, or undefined if it has no known limit.
   * @throws SandboxError DISK_NOT_FOUND
   */
  capacity(path: string): Promise<DiskCapacity | undefined>
  /** Makes the names in a directory durable, not its files. */
  syncDirectory(path: string): Promise<void>
  readFile(path: string): Promise<Uint8Array>
  /** Replaces a file atomically and durably. A crash can leave `<name>.replacing`, which the next call reuses. */
  replaceFile(path: string, bytes: Uint8Array): Promise<void>
  /**
   * Locks a directory until released or this process ends.
   *
   * @throws SandboxError DISK_LOCKED, naming the holder if known
   */
  lock(directory: string): Promise<DiskLock>
}
