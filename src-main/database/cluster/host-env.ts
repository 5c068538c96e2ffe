import { homedir } from 'node:os'
import { resolve } from 'node:path'
import type { Env } from '#base/env'
import { realEnv } from '#base/env/real'
import { joinDiskPath, toDiskPath } from './workspace/disk-path'
import { userDataDirectory } from './workspace/user-data-directory'

/** Creates the real environment of this machine. All entry points get theirs from this function. */
export function hostEnv(): Env {
  return realEnv({ secretsDirectory: secretsPath() })
}

/** Returns the folder in which this account's nodes publish their secrets, as a Disk path. */
export const secretsPath = (): string => joinDiskPath(userDataPath(), 'node-secrets')

/** Returns the default data folder of the window and the HTTP server, as a Disk path. */
export function userDataPath(): string {
  const platform = { operatingSystem: process.platform, environment: process.env, homeDirectory: homeDirectory() }
  return toDiskPath(resolve(userDataDirectory(platform)))
}

function homeDirectory(): string {
  try {
    return homedir()
  } catch {
    // In some containers the account is not in the user database.
    return '/'
  }
}
