// eslint-disable-next-line no-restricted-imports -- Replaces functions that the engine imports.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

/**
 * Newer versions of Node refuse all syncs of a process that may not access all files. A test needs none: the machine does not
 * really lose power. Does nothing in a process with all rights, which may measure the time of syncs.
 *
 * @param readable the path of a file that the process may read
 */
export async function ignoreSyncs(readable: string): Promise<void> {
  const { permission } = process as { readonly permission?: object }
  if (permission === undefined) return
  const ignore = (_file: number, done: (error: Error | null) => void): void => {
    process.nextTick(done, null)
  }
  Object.assign(fs, { fsync: ignore, fdatasync: ignore, fsyncSync: () => undefined, fdatasyncSync: () => undefined })
  syncBuiltinESMExports()
  // Node does not export the class of its files.
  const file = await fs.promises.open(readable)
  const handles = Object.getPrototypeOf(file) as Pick<fs.promises.FileHandle, 'sync' | 'datasync'>
  Object.assign(handles, { sync: () => Promise.resolve(), datasync: () => Promise.resolve() })
  await file.close()
}
