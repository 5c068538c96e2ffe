// A lock is a folder with one file, which names the holder. The folder appears with that file in one rename, which fails if
// the name has a folder with a file. The file's name is a token that is unique to each attempt. So a slow process that
// removes a dead holder's file, and then the folder if it is empty, can never remove the lock of the next holder.

import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import { diskError } from '../disk-error'

/** A file in the lock's folder. */
export interface LockRecord<P> {
  readonly token: string
  /** The holder, or undefined if the file is damaged. A living holder's file is complete before the folder appears. */
  readonly process: P | undefined
}

/** The file and process operations that the lock protocol needs. Each is atomic, but other processes may act in between. */
export interface LockBackend<P> {
  /** Creates the folder with a file that names this process. It returns false if the folder exists, but may replace an empty one. */
  create(token: string): Promise<boolean>
  /** Reads the files in the folder. A missing folder has none. */
  read(): Promise<ReadonlyArray<LockRecord<P>>>
  removeFile(token: string): Promise<void>
  removeIfEmpty(): Promise<void>
  /** Whether a process may be alive. It returns false only if the process is certainly dead. */
  mayBeAlive(process: P): Promise<boolean>
  /** Names a process for error messages. */
  describe(process: P): string
}

/** The maximum number of attempts. A third one is needed only if the holder changes meanwhile. */
const MAX_ATTEMPTS = 100

/**
 * Acquires the lock at the path `name`, and takes it over if its holder is dead.
 * @throws SandboxError DISK_LOCKED, naming the holder
 */
export async function acquireLock<P>(backend: LockBackend<P>, name: string, ownToken: string): Promise<void> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (await backend.create(ownToken)) return
    for (const { token, process } of await backend.read()) {
      if (process !== undefined && (await backend.mayBeAlive(process)))
        throw lockedError(name, backend.describe(process))
      await backend.removeFile(token)
    }
    await backend.removeIfEmpty()
  }
  throw lockedError(name, 'an unknown program')
}

/** Releases a lock, unless another process holds it by now. */
export async function releaseLock<P>(backend: LockBackend<P>, ownToken: string): Promise<void> {
  await backend.removeFile(ownToken)
  await backend.removeIfEmpty()
}

/** Creates the error DISK_LOCKED, which names the holder. */
export function lockedError(lockFile: string, holder: string): SandboxError {
  const { code, details } = diskError('DISK_LOCKED', 'lock', lockFile)
  return new SandboxError(code, text('diskErrors.inUse', { holder }), {
    advice: text('diskErrors.stopHolder', { file: lockFile }),
    details: { ...details, holder },
  })
}
