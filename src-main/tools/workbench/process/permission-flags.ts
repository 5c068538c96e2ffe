import { dirname, join } from 'node:path'

/** The flags that turn on Node's permission model. The second is the name in Node 20. */
const permissionModelSwitches = ['--permission', '--experimental-permission']

const systemFiles = [
  // A directory lock reads these files to identify its holder.
  '/etc/machine-id',
  '/proc/sys/kernel/random/boot_id',
  '/proc/self/ns/pid',
  // Time limits are measured with these files.
  '/proc/self/schedstat',
  '/proc/self/stat',
]

/** Whether an error's text says that confined code needed a permission that it lacks. */
export const isPermissionDenied = (text: string): boolean =>
  /ERR_ACCESS_DENIED|ERR_DLOPEN_DISABLED|Access to this API has been restricted|Permission Model/.test(text)

/**
 * Returns the Node flags that let a process read only the folder of a user's module, packages and this program.
 * @param program the absolute path of the script that loads the module
 * @param directory the only directory that the process may write to
 * @returns undefined in Electron, or if this Node has no permission model
 */
export function permissionFlags(module: string, program: string, directory: string): readonly string[] | undefined {
  const permissionFlag = permissionModelSwitches.find((option) => process.allowedNodeEnvironmentFlags.has(option))
  if (process.versions['electron'] !== undefined || permissionFlag === undefined) return undefined
  const folder = dirname(module)
  const readablePaths = [
    join(dirname(program), '*'),
    join(folder, '*'),
    `${dirname(directory)}*`,
    ...systemFiles,
    ...[...folderAndAncestors(folder), ...folderAndAncestors(dirname(program))].flatMap((ancestor) => [
      join(ancestor, 'package.json'),
      join(ancestor, 'node_modules', '*'),
    ]),
  ]
  // Node 20.19.0 and 22.12 ignore `folder/*` if a path inside that folder is allowed, too.
  const isCovered = (path: string) =>
    readablePaths.some((other) => other !== path && other.endsWith('*') && path.startsWith(other.slice(0, -1)))
  return [
    permissionFlag,
    '--allow-worker',
    `--allow-fs-write=${directory}*`,
    ...['SecurityWarning', 'ExperimentalWarning'].map((warning) => `--disable-warning=${warning}`),
    ...new Set(readablePaths.filter((path) => !isCovered(path)).map((path) => `--allow-fs-read=${path}`)),
  ]
}

function folderAndAncestors(folder: string): readonly string[] {
  const parent = dirname(folder)
  return parent === folder ? [folder] : [folder, ...folderAndAncestors(parent)]
}
