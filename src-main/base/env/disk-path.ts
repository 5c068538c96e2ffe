import { text } from '#locales/base/text'
import type { Text } from '#locales/text'
import { SandboxError } from '../errors/sandbox-error'

/** Matches the root of an absolute path: `/`, `C:/`, or the two slashes of `//server/share`. */
const ROOT = /^(?:[A-Za-z]:|\/(?=\/[^/]))?\//
/** Matches a network share, which is a root like a drive, because its server is not a directory. */
const SHARE = /^\/\/[^/]+\/[^/]+/
/** Matches most normalized paths. This shortcut matters because each disk operation checks its path. */
const ALREADY_NORMALIZED = /^(?:\/[\w-][\w.-]*)+$/

/**
 * Validates an absolute path, and removes repeated and trailing slashes.
 * @throws SandboxError INVALID_ARGUMENT for relative paths, `.`, `..`, backslashes and zero bytes, which differ between
 * systems or can leave a directory.
 */
export function normalizePath(path: string): string {
  if (ALREADY_NORMALIZED.test(path)) return path
  const root = ROOT.exec(path)?.[0]
  if (root === undefined) throw invalidPath(path, text('argumentErrors.relativePath'))
  if (path.includes('\0') || path.includes('\\')) throw invalidPath(path, text('argumentErrors.pathCharacter'))
  const segments = path
    .slice(root.length)
    .split('/')
    .filter((segment) => segment !== '')
  if (segments.some((segment) => segment === '.' || segment === '..')) {
    throw invalidPath(path, text('argumentErrors.pathDots'))
  }
  return root + segments.join('/')
}

/** Splits a normalized path into the names below its root. */
export function pathSegments(path: string): readonly string[] {
  const relativePath = path.slice(rootEnd(path) + (path.startsWith('//') ? 1 : 0))
  return relativePath === '' ? [] : relativePath.split('/')
}

/** Returns the parent directory of a normalized path. The root is its own parent. */
export function parentPath(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf('/'), rootEnd(path)))
}

const rootEnd = (path: string): number =>
  path.startsWith('//') ? (SHARE.exec(path)?.[0].length ?? path.length) : path.indexOf('/') + 1

export function joinPath(directory: string, name: string): string {
  return directory.endsWith('/') ? directory + name : `${directory}/${name}`
}

/** Whether `path` is the directory itself or inside it. */
export function isAtOrBelow(path: string, directory: string): boolean {
  return path === directory || path.startsWith(directory.endsWith('/') ? directory : `${directory}/`)
}

/** Compares names by their UTF-8 bytes, which is the order of {@link Disk.list}. */
export function compareNames(left: string, right: string): number {
  const length = Math.min(left.length, right.length)
  for (let position = 0; position < length; position++) {
    const difference = codeUnitRank(left.charCodeAt(position)) - codeUnitRank(right.charCodeAt(position))
    if (difference !== 0) return difference
  }
  return left.length - right.length
}

/** Ranks a UTF-16 code unit in code point order, in which surrogates come last because they encode the highest code points. */
function codeUnitRank(unit: number): number {
  if (unit < 0xd800) return unit
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800
}

function invalidPath(path: string, reason: Text): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', text('argumentErrors.path', { path, reason }), { details: { path } })
}
