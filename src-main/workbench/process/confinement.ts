import { dirname, join } from 'node:path'
import type { RawEngineSpec } from '../../cluster/user-engine'
import { text } from '../../shared/words/text'
import type { Text } from '../../shared/words/text'

/** The second is its name in Node 20. */
const permissionOptions = ['--permission', '--experimental-permission']

const systemFiles = [
  // For the lock of a directory, which names its holder.
  ...['/etc/machine-id', '/proc/sys/kernel/random/boot_id', '/proc/self/ns/pid'],
  // For time limits.
  ...['/proc/self/schedstat', '/proc/self/stat'],
]

/** In the errors of an engine that needs more. */
export const isDenied = (text: string): boolean =>
  /ERR_ACCESS_DENIED|ERR_DLOPEN_DISABLED|Access to this API has been restricted|Permission Model/.test(text)

/**
 * Options of Node that let the engine's process read only its own folder, packages and this program, and write only the
 * data directory.
 *
 * @param program absolute path of `engine-process.cjs`
 * @param directory of the data
 * @returns or why there are none
 */
export function confinementOf(
  engine: RawEngineSpec,
  program: string,
  directory: string,
): { readonly options: readonly string[] } | { readonly unconfined: Text | undefined } {
  if (typeof engine === 'string') return { unconfined: undefined }
  if ('command' in engine) return { unconfined: text('engines.isExecutable') }
  const confine = permissionOptions.find((option) => process.allowedNodeEnvironmentFlags.has(option))
  if (process.versions['electron'] !== undefined || confine === undefined) {
    return { unconfined: text('engines.oldNode') }
  }
  const folder = dirname(engine.module)
  const readable = [
    ...[`${dirname(program)}/*`, `${folder}/*`, `${dirname(directory)}*`, ...systemFiles],
    ...[...foldersAbove(folder), ...foldersAbove(dirname(program))].flatMap((above) => [
      join(above, 'package.json'),
      join(above, 'node_modules', '*'),
    ]),
  ]
  return {
    options: [
      ...[confine, '--allow-worker', `--allow-fs-write=${directory}*`],
      ...['SecurityWarning', 'ExperimentalWarning'].map((warning) => `--disable-warning=${warning}`),
      ...new Set(readable.map((path) => `--allow-fs-read=${path}`)),
    ],
  }
}

function foldersAbove(folder: string): readonly string[] {
  const above = dirname(folder)
  return above === folder ? [folder] : [folder, ...foldersAbove(above)]
}
