import { basename } from 'node:path'
import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { checkInputSize } from '#base/input-limits'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/app/text'
import { isLink, parseLinkAddress, parseLabLink } from '#tools/lab/common/links'
import { exactTextOfFile, fileKind, type FileKind } from './common/file-kind'
import type { Lab } from './lab/lab'
import type { SavedClusters } from './saved-clusters'
import type { Session } from './session'
import type { Workbench } from './workbench/workbench'

/** A file or link that the user has opened outside of the page, such as with a double click. The page shows it. */
export interface OpenedItem {
  /** A number that increases with each opened item. */
  readonly itemId: number
  /** The name of the file; empty for a link. */
  readonly name: string
  /** The address within the page that shows the item, or undefined after an error. */
  readonly address: string | undefined
  readonly error: SerializedSandboxError | undefined
}

export interface FileOpenerOptions {
  readonly disk: Pick<Disk, 'readFile' | 'status'>
  readonly session: Pick<Session, 'ownView'>
  readonly savedClusters: Pick<SavedClusters, 'open'>
  readonly lab: Pick<Lab, 'open'>
  readonly workbench: Pick<Workbench, 'openFile'>
}

/**
 * Opens all files and links that reach the program. They may come from strangers, so none can run code or change a cluster
 * (docs/reference/security.md#files-and-links).
 */
export class FileOpener {
  readonly #options: FileOpenerOptions
  readonly #itemOpened = new Emitter<OpenedItem>()
  /** Fires when an item from outside of the page has been opened, or has failed to open. */
  readonly onItem = this.#itemOpened.event
  #lastItem: OpenedItem | undefined

  constructor(options: FileOpenerOptions) {
    this.#options = options
  }

  /** The item that was opened last, for pages that were loaded later. */
  get last(): OpenedItem | undefined {
    return this.#lastItem
  }

  /**
   * Opens a file according to its content, and returns the address within the page that shows it. `name` is only for
   * display.
   * @throws SandboxError FILE_UNKNOWN; CLUSTER_ALREADY_OPEN if a saved cluster would replace a temporary one; the
   * errors of the file's kind, such as RUN_FILE_INVALID
   */
  async open(name: string, content: Uint8Array): Promise<string> {
    const kind = fileKind(content)
    if (kind === undefined) throw unknownFileError(name)
    checkInputSize(kind, content.length, name)
    switch (kind) {
      case 'savedCluster':
        this.#expectNoTemporaryCluster()
        await this.#options.savedClusters.open(content)
        return '/overview'
      case 'run':
        await this.#options.lab.open(exactTextOfFile(content), true)
        return '/lab'
      case 'operations':
        this.#options.workbench.openFile(name, exactTextOfFile(content))
        return '/workbench?view=file'
    }
  }

  /**
   * Opens a file or link from outside of the page, and notifies the page of the result or the error.
   * @param item an absolute path in the system's notation, or a link
   * @param beforeOpen may refuse a file by throwing. The page does not show CANCELLED.
   * @throws SandboxError as {@link open} does, LINK_INVALID, DISK_*
   */
  async openItem(item: string, beforeOpen: (kind: FileKind) => Promise<void> = () => Promise.resolve()): Promise<void> {
    const name = isLink(item) ? '' : basename(item)
    try {
      // The page opens the link itself. It is parsed here only to reject a damaged run early.
      if (isLink(item)) await parseLabLink(item)
      const address = isLink(item) ? parseLinkAddress(item) : await this.#openPath(item, name, beforeOpen)
      this.#publishItem({ name, address, error: undefined })
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      if (error.code !== 'CANCELLED') this.#publishItem({ name, address: undefined, error: error.serialize() })
      throw error
    }
  }

  /**
   * Checks that no temporary cluster is open, which would be lost when a saved cluster replaces it.
   * @throws SandboxError CLUSTER_ALREADY_OPEN
   */
  #expectNoTemporaryCluster(): void {
    const { phase, remote, workspace } = this.#options.session.ownView
    if (phase === 'closed' || remote !== undefined || workspace?.directory !== undefined) return
    throw new SandboxError('CLUSTER_ALREADY_OPEN', text('sessionErrors.temporaryOpen'), {
      advice: text('sessionErrors.adviceFor.CLUSTER_ALREADY_OPEN'),
    })
  }

  async #openPath(path: string, name: string, beforeOpen: (kind: FileKind) => Promise<void>): Promise<string> {
    const { disk } = this.#options
    const diskPath = toDiskPath(path)
    const status = await disk.status(diskPath)
    if (status === undefined)
      throw new SandboxError('DISK_NOT_FOUND', text('sessionErrors.noFile', { path }), { details: { path } })
    // The content decides the kind, so the largest limit applies until it is read.
    checkInputSize('savedCluster', status.size, name)
    const content = await disk.readFile(diskPath)
    const kind = fileKind(content)
    if (kind !== undefined) await beforeOpen(kind)
    return this.open(name, content)
  }

  #publishItem(item: Omit<OpenedItem, 'itemId'>): void {
    this.#lastItem = { itemId: (this.#lastItem?.itemId ?? 0) + 1, ...item }
    this.#itemOpened.fire(this.#lastItem)
  }
}

const unknownFileError = (name: string) => new SandboxError('FILE_UNKNOWN', text('sessionErrors.unknownFile', { name }))
