import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { LOCK_FILE_NAME } from '#base/env'

/** Returns the path of the file that names the holder of a locked directory. */
export function holderFile(directory: string): string {
  const lock = join(directory, LOCK_FILE_NAME)
  return join(lock, readdirSync(lock)[0] ?? '')
}
