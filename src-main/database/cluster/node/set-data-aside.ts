import type { Disk } from '#base/env'
import { joinDiskPath } from '../workspace/disk-path'
import { KNOWN_DAMAGE_FILE_NAME } from './known-damage'

/** The order matters: if a crash left the data without its log, the store would have forgotten its votes. */
const MOVED_NAMES = ['data', 'snapshot', 'raft', KNOWN_DAMAGE_FILE_NAME] as const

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

/** Creates the next folder for damaged files, such as `damaged-1`, and returns its path. Its name is not durable yet. */
export async function makeDamageFolder(disk: Disk, directory: string): Promise<string> {
  return makeNextFolder(disk, directory, await namesIn(disk, directory))
}

const namesIn = async (disk: Disk, directory: string) => new Set((await disk.list(directory)).map(({ name }) => name))

async function makeNextFolder(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<string> {
  let number = 1
  while (names.has(`damaged-${number}`)) number += 1
  const folder = joinDiskPath(directory, `damaged-${number}`)
  await disk.makeDirectory(folder)
  return folder
}
