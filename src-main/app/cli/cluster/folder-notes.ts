import { printableLine } from '#base/strings/visible-text'
import { english, text } from '#locales/app/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { describeMissingRows, lostWritesOf } from '#tools/inspection/comparison/check-folder-read'
import { keyViewOf } from '#tools/inspection/keys/key-view'
import { expectOutsideFolders } from '../../files/outside-folders'
import { exitStatus, type Output } from '../command'
import type { ReachOptions } from '../options'
import { checkedClients } from '../rows/read-check'

/** @throws SandboxError INVALID_ARGUMENT if `--output` is in a folder of `--folder` */
export async function expectOutputElsewhere(options: ReachOptions): Promise<void> {
  const path = options.output ?? '-'
  if (path !== '-') await expectOutsideFolders(path, options.folder ?? [])
}

/**
 * Runs a command on the folders of stopped nodes, and says what they cannot know. If the command has met missing rows or locks,
 * and has not said so itself, this names them, and turns the exit statuses for "found" and "not found" into "incomplete".
 * @throws SandboxError FOLDER_CHANGED, and the errors of `run`
 */
export async function withFolderNotes<Result>(
  reader: ClusterReader,
  output: Output,
  run: () => Promise<Result>,
): Promise<Result> {
  const { folders } = reader
  if (folders === undefined) return run()
  output.note(english(text('folders.limits')))
  const result = await run()
  await folders.expectUnchanged()
  if (checkedClients.has(reader.client)) return result
  const names = await reader.catalogue()
  const losses = [...folders.skippedRows.map((each) => describeMissingRows(each, names)), ...lostWritesOf(folders)]
  for (const loss of losses) output.note(`FOLDER_ROWS_MISSING: ${printableLine(english(loss))}`)
  for (const { key } of folders.metLocks)
    output.note(
      printableLine(
        `The row ${keyViewOf(key, names).text} has its value from before a transaction that may have committed.`,
      ),
    )
  if (!folders.hasCoordinator) output.note(english(text('folders.otherPartitions')))
  const isAnswer = result === exitStatus.ok || result === exitStatus.notFound
  return losses.length + folders.metLocks.length > 0 && isAnswer ? (exitStatus.incomplete as Result) : result
}
