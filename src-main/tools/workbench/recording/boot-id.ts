// lmdb-js and libmdbx store the kernel's boot id with their commits. While it is the same, no power was lost, so they trust
// data that they never synced. A simulated power loss must therefore change it. Such an engine is recorded in a mount
// namespace where the id is random, so every later opening sees another one.

import { execFile } from 'node:child_process'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { straceHexOf } from './system-calls'

const BOOT_ID_PATH = '/proc/sys/kernel/random/boot_id'
/** The file that replaces the boot id. It has the same format and is also on procfs, which lmdb-js checks. */
const RANDOM_UUID_PATH = '/proc/sys/kernel/random/uuid'

/** Returns whether the engine has opened the boot id. The program's own locks spell its path differently. */
export const readsBootId = (trace: string): boolean => trace.includes(`"${straceHexOf(BOOT_ID_PATH)}"`)

/** Returns a command that runs the given one with another boot id. It needs no privileges. */
export const withOtherBootId = (command: readonly string[]): readonly [string, ...string[]] => [
  'unshare',
  '--map-root-user',
  '--mount',
  'sh',
  '-c',
  `mount -o bind ${RANDOM_UUID_PATH} ${BOOT_ID_PATH} && exec "$@"`,
  'sh',
  ...command,
]

/** Returns why this machine cannot change the boot id of a process, or undefined if it can. */
export function bootIdProblem(): Promise<Text | undefined> {
  const [program, ...args] = withOtherBootId(['true'])
  return new Promise((resolve) => {
    execFile(program, args, (error, _, stderr) => {
      resolve(
        error === null ? undefined : text('engines.sameBootId', { reason: stderr.split('\n')[0] || error.message }),
      )
    })
  })
}
