import { isAbsolute, join, resolve } from 'node:path'
import { makeDurableDirectory, type Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { readClusterRecord } from '../cluster-record'
import { toDiskPath } from './disk-path'

/** The environment variable that names the workspace folder. */
export const WORKSPACE_VARIABLE = 'DINGO_SANDBOX_WORKSPACE'

export interface WorkspaceChoice {
  /** The value of `--workspace`, which may be relative to `workingDirectory`. */
  readonly option: string | undefined
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The absolute path of the working directory. */
  readonly workingDirectory: string
}

/** Returns the absolute path of the workspace that the option names, or else the environment. */
export function namedWorkspaceDirectory(choice: WorkspaceChoice): string | undefined {
  const directory = choice.option || choice.environment[WORKSPACE_VARIABLE]
  if (!directory) return undefined
  return isAbsolute(directory) ? directory : resolve(choice.workingDirectory, directory)
}

/** Returns the workspace folder for users who have not chosen one. */
export function defaultWorkspaceDirectory(userDataDirectory: string): string {
  return join(userDataDirectory, 'my-first-cluster')
}

/** A workspace folder that this process has locked. */
export interface Workspace {
  /** The workspace folder, as an absolute system path. */
  readonly directory: string
  /** Releases the lock. It is safe to call twice. */
  close(): Promise<void>
}

/**
 * Creates the folder if it is missing, and locks it. A workspace in an unknown format is refused before anything is written.
 * @param directory absolute, in the system's notation
 * @throws SandboxError WORKSPACE_NOT_USABLE, WORKSPACE_VERSION, WORKSPACE_DAMAGED, DISK_LOCKED
 */
export async function openWorkspace(disk: Disk, directory: string): Promise<Workspace> {
  const path = toDiskPath(directory)
  const status = await disk.status(path)
  if (status?.kind === 'file') throw notUsable(directory, text('clusterErrors.isFile'))
  if (status === undefined) {
    try {
      await makeDurableDirectory(disk, path)
    } catch (cause) {
      throw notUsable(directory, text('clusterErrors.notCreated', { reason: SandboxError.from(cause).fullText }), cause)
    }
  } else await readClusterRecord(disk, path)
  const lock = await disk.lock(path)
  return { directory, close: () => lock.release() }
}

function notUsable(directory: string, reason: Text, cause?: unknown): SandboxError {
  return new SandboxError('WORKSPACE_NOT_USABLE', text('clusterErrors.folderNotUsable', { directory, reason }), {
    advice: text('advice.otherFolder'),
    details: { directory },
    cause,
  })
}
