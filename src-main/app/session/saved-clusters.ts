import { basename, isAbsolute } from 'node:path'
import type { Clock, Random } from '#base/env'
import type { FolderAccess } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/app/text'
import type { HourRecorder } from '#tools/inspection/last-hour/hour-recorder'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster, type SavedFile, type SaveOptions } from '#tools/inspection/saved-cluster/save-cluster'
import { fileExtensions } from './common/file-kind'
import { createPastCluster } from './connections/past-cluster'
import type { Session } from './session'

export interface SavedClustersParts {
  readonly clock: Clock
  readonly random: Random
  readonly session: Pick<Session, 'running' | 'show' | 'showOverlay' | 'view'>
  readonly folderAccess?: FolderAccess | undefined
  readonly lastHour: Pick<HourRecorder, 'view' | 'restore'>
}

/** Saves the open cluster to a file, and opens such files, or the folders of stopped nodes. */
export class SavedClusters {
  readonly #parts: SavedClustersParts

  constructor(parts: SavedClustersParts) {
    this.#parts = parts
  }

  /**
   * Returns the state of the open cluster as a file, with a suggested file name.
   * @throws SandboxError CLUSTER_NOT_RUNNING, INVALID_ARGUMENT for a saved cluster; the errors of saveCluster
   */
  async save(options: Omit<SaveOptions, 'name' | 'lastHour'>): Promise<SavedFile & { readonly fileName: string }> {
    const { clock, session, lastHour } = this.#parts
    const { client } = session.running()
    if (session.view.remote?.savedAtMs !== undefined) {
      if (session.view.remote.folders) throw new SandboxError('INVALID_ARGUMENT', text('folders.needsCluster'))
      throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.alreadyInFile'), {
        advice: text('advice.copyFile'),
      })
    }
    const name = session.view.remote?.name ?? session.view.workspace?.name ?? 'cluster'
    const file = await saveCluster(client, clock, { ...options, name, lastHour: lastHour.view() })
    const day = formatWallTime(clock.wallTimeMs()).slice(0, 10)
    return { fileName: `${name.replace(/[^\p{L}\p{N}._-]+/gu, '-')}-${day}${fileExtensions.savedCluster}`, ...file }
  }

  /** Shows a saved cluster instead of the open one. @throws the errors of openSavedCluster and Session.show */
  async open(file: Uint8Array): Promise<void> {
    const { client, savedAtMs, name, version, lastHour } = openSavedCluster(file, this.#parts)
    if (lastHour !== undefined) this.#parts.lastHour.restore(client, lastHour)
    await this.#parts.session.show(
      createPastCluster({
        client,
        view: { kind: 'saved', connectionId: '', name, colour: 'grey', version, savedAtMs },
        answersInspection: false,
        refusal: { reason: text('sessionErrors.savedIsReadOnly'), advice: text('sessionErrors.adviceFor.NOT_SAVED') },
      }),
    )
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
    const { client, savedAtMs, version } = await openFolders(paths, { access, clock, random })
    const names = { connectionId: `folders ${paths.join()}`, name: paths.map((each) => basename(each)).join(', ') }
    await session.showOverlay(
      createPastCluster({
        client,
        view: { kind: 'folders', ...names, colour: 'grey', version, savedAtMs, folders: paths },
        answersInspection: true,
        refusal: { reason: text('folders.readOnly'), advice: text('folders.needsCluster') },
      }),
    )
  }
}
