import { mkdir, mkdtemp, realpath, rm } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'

declare module 'vitest' {
  interface ProvidedContext {
    /** The temporary folder of this test run. It contains the home folder. */
    runDirectory: string
  }
}

/** Tools find their installation or settings through these variables. The values are their defaults in the real home folder. */
const TOOL_PATHS = {
  ASDF_DATA_DIR: '.asdf',
  RUSTUP_HOME: '.rustup',
  XAUTHORITY: '.Xauthority',
  npm_config_userconfig: '.npmrc',
}

/** The variables that name a user's folders on Linux, macOS or Windows, and their places in the home folder. */
const USER_FOLDERS = {
  HOME: '',
  USERPROFILE: '',
  APPDATA: 'AppData/Roaming',
  LOCALAPPDATA: 'AppData/Local',
  XDG_CACHE_HOME: '.cache',
  XDG_CONFIG_HOME: '.config',
  XDG_DATA_HOME: '.local/share',
  XDG_STATE_HOME: '.local/state',
}

/**
 * Gives all tests, and the processes that they start, a home folder and a temporary folder of their own.
 *
 * @returns a function that removes both
 */
export async function setup(project: Pick<TestProject, 'provide'>): Promise<() => Promise<void>> {
  // The temporary folder is behind a link on macOS, and may have a name like RUNNER~1 on Windows. Our name is short,
  // because Chromium creates sockets there, whose paths are limited to about 100 bytes.
  const directory = await realpath(await mkdtemp(join(tmpdir(), 't-')))
  for (const [name, path] of Object.entries(TOOL_PATHS)) process.env[name] ??= join(homedir(), path)
  for (const [name, path] of Object.entries(USER_FOLDERS)) {
    const folder = join(directory, 'home', path)
    await mkdir(folder, { recursive: true })
    process.env[name] = folder
  }
  for (const name of ['TMPDIR', 'TEMP', 'TMP']) process.env[name] = directory
  // With these, tests would write to the user's own cluster.
  delete process.env['DINGO_SANDBOX_WORKSPACE']
  delete process.env['DINGO_SANDBOX_COORDINATORS']
  // Under `npx vitest`, the program would suggest commands with npx.
  delete process.env['npm_command']
  // The program would otherwise test engines with other operations each time.
  process.env['DINGO_SANDBOX_FIRST_SEED'] = '1'
  project.provide('runDirectory', directory)
  return () => rm(directory, { recursive: true, force: true, maxRetries: 5 })
}
