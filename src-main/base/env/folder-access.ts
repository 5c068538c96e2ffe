/** A file or directory, as {@link FolderAccess} finds it. */
export interface FolderEntry {
  readonly isDirectory: boolean
  /** The size in bytes. */
  readonly size: number
  /** The wall time of the last change, in ms. */
  readonly modifiedAtMs: number
}

/** Reads folders that belong to other programs, and has no way to change them. Paths are in the system's notation. */
export interface FolderAccess {
  /**
   * Returns the regular files and directories in a directory by name, or undefined if it is none.
   * @throws SandboxError DISK_IO
   */
  list(path: string): Promise<ReadonlyMap<string, FolderEntry> | undefined>
  /**
   * Reads at most `length` bytes of a file, and returns its state after that.
   * @throws SandboxError DISK_NOT_FOUND, DISK_IO; ENGINE_CORRUPTION if the disk cannot read these bytes
   */
  read(path: string, position: number, length: number): Promise<FolderEntry & { readonly bytes: Uint8Array }>
  /** Whether a process is known to hold the lock of RocksDB or LevelDB on this file. Only Linux and Windows report that. */
  isLocked(path: string): Promise<boolean>
}
