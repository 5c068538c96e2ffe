import { createReadStream, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DownloadItem, Session } from 'electron'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import { openWriter, writeWhole } from '../files/file-writer'
import { expectOutsideFolders } from '../files/outside-folders'
import { isOwnBlob } from './security'

interface SaveDialogs {
  /** Asks where to save a file with this name. Returns undefined if the user cancels. */
  choosePath(name: string): Promise<string | undefined>
  /** Returns the folders of the stopped nodes that the window shows. */
  readFolders(): readonly string[]
  showFailure(reason: string): void
}

/**
 * Saves downloads of the page's own blobs, and refuses all others. Chromium has its own rules for links, pipes and
 * modes, so it only downloads into a private folder, from which the writer of the commands copies the file.
 */
export function saveOwnDownloads(session: Session, dialogs: SaveDialogs): void {
  session.on('will-download', (event, item) => {
    if (!isOwnBlob(item.getURL())) {
      event.preventDefault()
      return
    }
    saveDownload(item, dialogs).catch((thrown: unknown) => dialogs.showFailure(SandboxError.from(thrown).message))
    // Without a private folder, Electron would ask for a path and write the file itself.
    if (item.getSavePath() === '') event.preventDefault()
  })
}

async function saveDownload(item: DownloadItem, dialogs: SaveDialogs): Promise<void> {
  // Electron needs the path before the event's listener returns.
  const folder = mkdtempSync(join(tmpdir(), 'dingo-download-'))
  const downloadPath = join(folder, 'content')
  item.setSavePath(downloadPath)
  const removeFolder = () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  process.once('exit', removeFolder)
  try {
    const [state, path] = await Promise.all([
      new Promise<string>((resolve) => item.once('done', (_event, endState) => resolve(endState))),
      dialogs.choosePath(item.getFilename()),
    ])
    if (path === undefined) return
    await expectOutsideFolders(path, dialogs.readFolders())
    if (state !== 'completed')
      throw new SandboxError('DISK_IO', text('fileErrors.downloadFailed', { folder: tmpdir() }))
    await writeWhole(await openWriter(path), createReadStream(downloadPath))
  } finally {
    process.off('exit', removeFolder)
    removeFolder()
  }
}
