import { basename, isAbsolute } from 'node:path'
import type { Clock, Random } from '#base/env'
import type { FolderAccess } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/app/text'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster, type SavedFile, type SaveOptions } from '#tools/inspection/saved-cluster/save-cluster'
import { fileExtensions } from './common/file-kind'
import { pastCluster } from './connections/past-cluster'
import type { OpenCluster } from './open-cluster'
import type { Session } from './session'

export interface SavedClustersOptions {
  readonly clock: Clock
  readonly random: Random
  readonly session: Pick<Session, 'show' | 'showOverlay' | 'view'>
  readonly folderAccess?: FolderAccess | undefined
}

/** Saves the open cluster to a file, and opens such files, or the folders of stopped nodes. */
export class SavedClusters {
  readonly #parts: SavedClustersOptions

  constructor(parts: SavedClustersOptions) {
    this.#parts = parts
  }

  /**
   * Returns the state of a cluster as a file, with a suggested file name.
   * @throws SandboxError INVALID_ARGUMENT for a saved cluster; the errors of saveCluster
   */
  async save(
    cluster: OpenCluster,
    options: Omit<SaveOptions, 'name' | 'lastHour'>,
  ): Promise<SavedFile & { readonly fileName: string }> {
    const { clock, session } = this.#parts
    const { client, reader, external, timeline } = cluster
    if (reader.source.kind === 'folders') throw new SandboxError('INVALID_ARGUMENT', text('folders.needsCluster'))
    if (!reader.capabilities.live) {
      throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.alreadyInFile'), {
        advice: text('advice.copyFile'),
      })
    }
    const name = external?.view.name ?? session.view.workspace?.name ?? 'cluster'
    const file = await saveCluster(client, clock, { ...options, name, lastHour: timeline.lastHour() })
    const day = formatWallTime(clock.wallTimeMs()).slice(0, 10)
    return { fileName: `${name.replace(/[^\p{L}\p{N}._-]+/gu, '-')}-${day}${fileExtensions.savedCluster}`, ...file }
  }

  /** Shows a saved cluster instead of the open one. @throws the errors of openSavedCluster and Session.show */
  async open(file: Uint8Array): Promise<void> {
    const saved = openSavedCluster(file, this.#parts)
    await this.#parts.session.show(pastCluster(saved, { connectionId: '', name: saved.name }))
  }

  /**
   * Shows the folders of stopped nodes until `Session.closeOverlay`. The open cluster keeps running meanwhile.
   * @param paths absolute paths in the system's notation
   * @throws SandboxError INVALID_ARGUMENT, NOT_SUPPORTED_IN_BROWSER; the errors of openFolders
   */
  async openFolders(paths: readonly string[]): Promise<void> {
    const { clock, random, session, folderAccess: access } = this.#parts
    if (access === undefined) throw new SandboxError('NOT_SUPPORTED_IN_BROWSER', text('folders.notInBrowser'))
    const path = paths.find((each) => !isAbsolute(each))
    if (path !== undefined) throw new SandboxError('INVALID_ARGUMENT', text('folders.notAbsolute', { path }))
    const { openFolders } = await import('#tools/folders/open-folders')
    const source = await openFolders(paths, { access, clock, random })
    const name = paths.map((each) => basename(each)).join(', ')
    await session.showOverlay(pastCluster(source, { connectionId: `folders ${paths.join()}`, name, folders: paths }))
  }
}
