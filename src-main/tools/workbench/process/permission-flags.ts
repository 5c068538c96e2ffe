// eslint-disable-next-line no-restricted-imports -- Node checks its permissions against the machine's real paths.
import { existsSync, realpathSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

/** The names that mark the folder of a project. */
const projectMarkers = ['package.json', 'tsconfig.json', 'node_modules']

const systemFiles = [
  // A directory lock reads these files to identify its holder.
  '/etc/machine-id',
  '/proc/sys/kernel/random/boot_id',
  '/proc/self/ns/pid',
  // Time limits are measured with these files.
  '/proc/self/schedstat',
  '/proc/self/stat',
  // replace-syncs.ts needs a file that is not in an installer's archive.
  process.execPath,
  // The run `resources` counts the open files.
  '/proc/self/fd',
  // A benchmark counts the bytes that are read and written, and looks for mapped files.
  '/proc/self/io',
  '/proc/self/maps',
  // Packages with native code read these files to choose the build for the system's C library.
  '/etc/alpine-release',
  '/proc/self/exe',
  '/usr/bin/ldd',
  // node-gyp-build also looks for a package's binary beside Node.
  join(dirname(process.execPath), 'prebuilds', '*'),
]

/**
 * Returns the Node flags that let a process read only the project of a user's module, packages and this program.
 * @param program the absolute path of the script that loads the module
 * @param directory the directory that the process may write to
 * @param allowed the other files and folders that the process may read and change
 */
export function permissionFlags(
  module: string,
  program: string,
  directory: string,
  allowed: readonly string[] = [],
): readonly string[] {
  const folder = dirname(module)
  const allowedPaths = allowed.flatMap(withContents)
  const readablePaths = [
    // An installer packs the program into an archive.
    join(dirname(program).replace(/(?<=\.asar)[/\\].*/, ''), '*'),
    join(projectOf(folder), '*'),
    `${dirname(directory)}*`,
    ...systemFiles,
    ...allowedPaths,
    ...[...folderAndAncestors(folder), ...folderAndAncestors(dirname(program))].flatMap((ancestor) => [
      join(ancestor, 'package.json'),
      join(ancestor, 'tsconfig.*'),
      ...withContents(join(ancestor, 'node_modules')),
    ]),
  ]
  return [
    process.allowedNodeEnvironmentFlags.has('--permission') ? '--permission' : '--experimental-permission',
    '--allow-worker',
    '--allow-addons',
    // Releases without this flag do not restrict the network.
    ...(process.allowedNodeEnvironmentFlags.has('--allow-net') ? ['--allow-net'] : []),
    ...['SecurityWarning', 'ExperimentalWarning'].map((warning) => `--disable-warning=${warning}`),
    ...withoutCovered([`${directory}*`, ...allowedPaths]).map((path) => `--allow-fs-write=${path}`),
    ...withoutCovered(readablePaths).map((path) => `--allow-fs-read=${path}`),
  ]
}

/** Follows the links in a path, or returns it unchanged if it does not exist. */
export const realPathOf = (path: string): string => (existsSync(path) ? realpathSync.native(path) : path)

/** Returns the patterns for a path and all that is below it. For Node, `path/*` also matches `path` itself. */
const withContents = (path: string): readonly string[] => [join(path, '*'), join(realPathOf(path), '*')]

/** Node 20.19.0 and 22.12 ignore `folder/*` if a path inside that folder is allowed, too. */
const withoutCovered = (paths: readonly string[]): readonly string[] =>
  [...new Set(paths)].filter(
    (path) => !paths.some((other) => other !== path && other.endsWith('*') && path.startsWith(other.slice(0, -1))),
  )

/** Returns the nearest project that contains a folder, or else the folder. A stray file does not make the home folder a project. */
function projectOf(folder: string): string {
  const sharedFolders = [homedir(), tmpdir()].map(realPathOf).flatMap(folderAndAncestors)
  const isProject = (path: string) =>
    !sharedFolders.includes(path) && projectMarkers.some((name) => existsSync(join(path, name)))
  return folderAndAncestors(folder).find(isProject) ?? folder
}

function folderAndAncestors(folder: string): readonly string[] {
  const parent = dirname(folder)
  return parent === folder ? [folder] : [folder, ...folderAndAncestors(parent)]
}
