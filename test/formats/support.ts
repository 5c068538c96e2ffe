import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { CommandLine } from '#test/app/cli/support'
import type { Files } from '#test/database/raw-engines/support/damaged-files'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { readArchive, writeFiles } from '#test/tools/folders/support'

/** The commits whose files are in this folder, the oldest first. */
export const releases = ['99fd6933d', '132e81b40', '16e8c679d'] as const
export type Release = (typeof releases)[number]

/** Returns the files in a folder of a release's archive, with paths relative to that folder. */
export async function storedFiles(release: Release, folder: string): Promise<Files> {
  const files = [...(await readArchive(join(import.meta.dirname, `${release}.tar.gz`)))]
  return new Map(
    files.flatMap(([path, bytes]) => (path.startsWith(`${folder}/`) ? [[path.slice(folder.length + 1), bytes]] : [])),
  )
}

/** Writes a folder of a release's archive to a temporary directory, which lasts until the end of the test. */
export async function unpack(release: Release, folder: string): Promise<string> {
  const directory = await temporaryDiskDirectory('dingo-formats-')
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  await writeFiles(directory, await storedFiles(release, folder))
  return directory
}

export const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes)

/** Requires that each table has the rows which the release exported from it. */
export async function expectAllRows(
  line: CommandLine,
  release: Release,
  state: string,
  source: readonly string[] = [],
): Promise<void> {
  const exports = await storedFiles(release, `expected-${state}`)
  expect(exports.size).toBe(5)
  for (const [name, rows] of exports) {
    const outcome = await line.run('table', 'export', name.replace('.jsonl', ''), '--format', 'json', ...source)
    // A folder cannot show that it has the newest rows.
    const status = source.includes('--folder') ? 6 : 0
    // A saved cluster has no times of expiry.
    const stdout = source.includes('--saved') ? textOf(rows).replace(/,"_dingo_expires_at":"[^"]*"/g, '') : textOf(rows)
    expect(outcome, `${name}: ${outcome.stderr}`).toMatchObject({ status, stdout })
  }
}
