import { makeDurableDirectory, type DirectoryEntry, type Disk } from '#base/env'
import { joinDiskPath } from '../workspace/disk-path'
import { KNOWN_DAMAGE_FILE_NAME } from './known-damage'

/** The order matters: if a crash left the data without its log, the store would have forgotten its votes. */
const MOVED_NAMES = ['data', 'snapshot', 'raft', KNOWN_DAMAGE_FILE_NAME]
const UNFINISHED_COPY_NAME = 'outdated.tmp'

/** Moves a node's data to a new folder, such as `damaged-1`, and returns its path. The node then starts empty. */
export async function setDataAside(disk: Disk, directory: string): Promise<string> {
  const names = await namesIn(disk, directory)
  const damageFolder = await makeNextFolder(disk, directory, names)
  for (const name of MOVED_NAMES) {
    if (!names.has(name)) continue
    await disk.rename(joinDiskPath(directory, name), joinDiskPath(damageFolder, name))
    await disk.syncDirectory(damageFolder)
    await disk.syncDirectory(directory)
  }
  return damageFolder
}

/**
 * Copies a closed node's data durably to a new folder, such as `outdated-1`, and returns its name.
 * @throws SandboxError DISK_*
 */
export async function copyDataAside(disk: Disk, directory: string): Promise<string> {
  const entries = await disk.list(directory)
  const names = new Set(entries.map(({ name }) => name))
  // An attempt that fails, as on a full disk, must not leave one more copy each time.
  const unfinished = joinDiskPath(directory, UNFINISHED_COPY_NAME)
  if (names.has(UNFINISHED_COPY_NAME)) await disk.remove(unfinished)
  await copyEntries(
    disk,
    directory,
    unfinished,
    entries.filter(({ name }) => MOVED_NAMES.includes(name)),
  )
  const name = nextName('outdated', names)
  await disk.rename(unfinished, joinDiskPath(directory, name))
  await disk.syncDirectory(directory)
  return name
}

async function copyEntries(disk: Disk, from: string, to: string, entries: readonly DirectoryEntry[]): Promise<void> {
  await makeDurableDirectory(disk, to)
  for (const { name, kind } of entries) {
    const source = joinDiskPath(from, name)
    const target = joinDiskPath(to, name)
    if (kind === 'directory') await copyEntries(disk, source, target, await disk.list(source))
    else await disk.replaceFile(target, await disk.readFile(source))
  }
}

/** Creates the next folder for damaged files, such as `damaged-1`, and returns its path. Its name is not durable yet. */
export async function makeDamageFolder(disk: Disk, directory: string): Promise<string> {
  return makeNextFolder(disk, directory, await namesIn(disk, directory))
}

const namesIn = async (disk: Disk, directory: string) => new Set((await disk.list(directory)).map(({ name }) => name))

async function makeNextFolder(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<string> {
  const folder = joinDiskPath(directory, nextName('damaged', names))
  await disk.makeDirectory(folder)
  return folder
}

function nextName(prefix: string, names: ReadonlySet<string>): string {
  let number = 1
  while (names.has(`${prefix}-${number}`)) number += 1
  return `${prefix}-${number}`
}
