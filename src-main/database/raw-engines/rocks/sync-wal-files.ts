import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'

/**
 * Makes the writes of RocksDB durable. It passes each write to the system at once, in the files `<number>.log` of its
 * directory, so syncing these is enough.
 *
 * @param syncedNames the result of the last call. The directory needs a sync only if a log is not among these.
 * @returns the names of the logs
 * @throws SandboxError DISK_*; then the system may have dropped data
 */
export async function syncWalFiles(
  disk: Disk,
  directory: string,
  syncedNames: readonly string[] = [],
): Promise<readonly string[]> {
  const names = (await disk.list(directory)).map(({ name }) => name).filter((name) => /^\d+\.log$/.test(name))
  await Promise.all(names.map((name) => syncFile(disk, `${directory}/${name}`)))
  if (names.some((name) => !syncedNames.includes(name))) await disk.syncDirectory(directory)
  return names
}

async function syncFile(disk: Disk, path: string): Promise<void> {
  try {
    const file = await disk.open(path, { mode: 'open' })
    await file.sync().finally(() => file.close())
  } catch (thrown) {
    // RocksDB deletes a log only when its data is in table files, which are durable.
    if (!SandboxError.is(thrown, 'DISK_NOT_FOUND')) throw thrown
  }
}
