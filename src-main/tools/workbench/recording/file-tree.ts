import type { Disk } from '../../../base/env'
import { joinPath } from '../../../base/env/disk-path'
import { crc32c } from '../../../base/bytes/crc32c'

/** The contents of files by relative path, in a fixed order. A directory has the value undefined. */
export type FileTree = ReadonlyMap<string, Uint8Array | undefined>

/** Reads everything below a directory. The result is empty if the directory does not exist. */
export async function readTree(disk: Disk, directory: string): Promise<FileTree> {
  const tree = new Map<string, Uint8Array | undefined>()
  const visit = async (path: string): Promise<void> => {
    for (const { name, kind } of await disk.list(joinPath(directory, path))) {
      const inside = path === '' ? name : `${path}/${name}`
      tree.set(inside, kind === 'file' ? await disk.readFile(joinPath(directory, inside)) : undefined)
      if (kind === 'directory') await visit(inside)
    }
  }
  if ((await disk.status(directory)) !== undefined) await visit('')
  return tree
}

/** Replaces the directory. Does not sync. */
export async function writeTree(disk: Disk, directory: string, tree: FileTree): Promise<void> {
  if ((await disk.status(directory)) !== undefined) await disk.remove(directory)
  await disk.makeDirectory(directory)
  for (const [path, bytes] of tree) {
    if (bytes === undefined) await disk.makeDirectory(joinPath(directory, path))
    else {
      const file = await disk.open(joinPath(directory, path), { mode: 'create' })
      const used = withoutEmptyEnd(bytes)
      await file.write(0, used)
      if (used.length < bytes.length) await file.truncate(bytes.length)
      await file.close()
    }
  }
}

/** The paths of files that differ. */
export function differentFiles(left: FileTree, right: FileTree): readonly string[] {
  return [...new Set([...left.keys(), ...right.keys()])].filter((path) => {
    const one = left.get(path)
    const other = right.get(path)
    return one === undefined || other === undefined
      ? left.has(path) !== right.has(path) || one !== other
      : Buffer.compare(one, other) !== 0
  })
}

/** The same for equal trees. */
export const treeKey = (tree: FileTree): string =>
  [...tree]
    .map(([path, bytes]) => `${path} ${bytes && `${String(bytes.length)} ${String(crc32c(withoutEmptyEnd(bytes)))}`}`)
    .join('\n')

const emptyBlock = new Uint8Array(64 * 1024)

/**
 * Omits the zeros at the end of a file if there are at least 64 KiB of them. Engines allocate logs in advance, such as fjall's
 * 64 MiB, and a run would spend its time on these zeros.
 */
export function withoutEmptyEnd(bytes: Uint8Array): Uint8Array {
  let end = bytes.length
  while (end >= emptyBlock.length && Buffer.compare(bytes.subarray(end - emptyBlock.length, end), emptyBlock) === 0) {
    end -= emptyBlock.length
  }
  if (end === bytes.length) return bytes
  return bytes.subarray(0, bytes.subarray(0, end).findLastIndex((byte) => byte !== 0) + 1)
}
