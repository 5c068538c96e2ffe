import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { DirectoryEntry, Disk, DiskCapacity, DiskFile, DiskLock, FileStatus, OpenOptions } from '../disk'
import { checkOpenOptions, diskError, type DiskOperation } from '../disk-error'
import { compareNames, isAtOrBelow, normalizePath, pathSegments } from '../disk-path'
import { FileReplacer, readWholeFile } from '../replace-file'
import type { Clock } from '../time/clock'
import { MUTATIONS, type DiskDevice } from './disk-device'
import { SimulatedDiskFile, type OperationSteps } from './simulated-disk-file'
import { StoredDirectory, type NameChange, type StoredNode } from './stored-directory'
import { StoredFile } from './stored-file'
import { checkWindowsName, checkWindowsRename } from './windows-rules'

const ALREADY_RESOLVED = Promise.resolve()
const SYNCS: ReadonlySet<DiskOperation> = new Set(['sync', 'sync-directory'])

/**
 * A simulated disk as one run of a process sees it: all its handles, locks and operations end together when the process
 * or the machine does, while the device lives on.
 */
export class DiskMount implements Disk {
  readonly device: DiskDevice
  readonly #clock: Clock
  readonly #replacer = new FileReplacer(this)
  readonly #abortCallbacks = new Set<() => void>()
  readonly #handles = new Set<SimulatedDiskFile>()
  #hasEnded = false

  constructor(device: DiskDevice, clock: Clock) {
    this.device = device
    this.#clock = clock
  }

  /** Ends the process's access to the disk: later operations fail with DISK_CLOSED. Written data remains. */
  end(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    for (const handle of this.#handles) this.device.handleClosed(handle.stored)
    this.#handles.clear()
    this.device.releaseLocksOf(this)
    const callbacks = [...this.#abortCallbacks]
    this.#abortCallbacks.clear()
    for (const abort of callbacks) abort()
  }

  open(path: string, options: OpenOptions): Promise<DiskFile> {
    return this.#withPath(path, (diskPath) => {
      checkOpenOptions(options, diskPath)
      const tree = this.device.tree
      const isCreation = options.mode !== 'open' && tree.find(diskPath) === undefined
      let sequence = 0
      return this.run<StoredFile>({
        operation: isCreation ? 'create' : 'open',
        path: diskPath,
        start: () => {
          const node = tree.find(diskPath)
          if (node?.kind === 'directory') throw diskError('DISK_IO', 'open', diskPath, 'it is a directory')
          if (node !== undefined) {
            if (options.mode === 'create') throw diskError('DISK_ALREADY_EXISTS', 'create', diskPath)
            return node
          }
          const slot = tree.slot(diskPath)
          if (options.mode === 'open' || slot === undefined) throw diskError('DISK_NOT_FOUND', 'open', diskPath)
          if (this.device.hasWindowsRules) checkWindowsName('create', diskPath, slot)
          const file = new StoredFile()
          sequence = this.device.changeNames([{ ...slot, node: file }])
          file.journalThrough = sequence
          return file
        },
        finish: () => {
          tree.journal.markResolved(sequence)
        },
      }).then((storedFile) => {
        if (this.#hasEnded) return this.#refuse('open', diskPath)
        return this.#openHandle(diskPath, storedFile, options.readOnly === true)
      })
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#withPath(from, (source) => this.#withPath(to, (target) => this.#rename(source, target)))
  }

  remove(path: string): Promise<void> {
    return this.#withPath(path, (diskPath) => {
      const tree = this.device.tree
      return this.#changeNames('remove', diskPath, () => {
        const node = tree.find(diskPath)
        const slot = tree.slot(diskPath)
        if (node === undefined) throw diskError('DISK_NOT_FOUND', 'remove', diskPath)
        if (slot === undefined) throw diskError('DISK_IO', 'remove', diskPath, 'the root cannot be removed')
        const files = [...tree.filesBelow(node)]
        const sequence = this.#unlink({ ...slot, node })
        for (const file of files) this.device.fileUnlinked(file)
        return sequence
      })
    })
  }

  removeEmptyDirectory(path: string): Promise<void> {
    return this.#withPath(path, (diskPath) =>
      this.#changeNames('remove', diskPath, () => {
        const node = this.#requireDirectory('remove', diskPath)
        const slot = this.device.tree.slot(diskPath)
        if (slot === undefined) throw diskError('DISK_IO', 'remove', diskPath, 'the root cannot be removed')
        if (node.entries.size === 0) return this.#unlink({ ...slot, node })
        throw diskError('DISK_ALREADY_EXISTS', 'remove', diskPath, 'the directory is not empty')
      }),
    )
  }

  list(path: string): Promise<readonly DirectoryEntry[]> {
    return this.#withPath(path, (diskPath) =>
      this.run<readonly DirectoryEntry[]>({
        operation: 'list',
        path: diskPath,
        start: () => {
          const entries = [...this.#requireDirectory('list', diskPath).entries]
          return entries
            .map(([name, { kind }]): DirectoryEntry => ({ name, kind }))
            .sort((left, right) => compareNames(left.name, right.name))
        },
      }),
    )
  }

  makeDirectory(path: string): Promise<void> {
    return this.#withPath(path, (diskPath) =>
      this.#changeNames('make-directory', diskPath, () => {
        const tree = this.device.tree
        let sequence = 0
        let directory = tree.root
        for (const name of pathSegments(diskPath)) {
          let child = directory.entries.get(name)
          if (child === undefined) {
            if (this.device.hasWindowsRules) checkWindowsName('make-directory', diskPath, { directory, name })
            child = new StoredDirectory()
            sequence = this.device.changeNames([{ directory, name, node: child }])
          }
          if (child.kind === 'file') {
            throw diskError('DISK_ALREADY_EXISTS', 'make-directory', diskPath, `"${name}" is a file`)
          }
          directory = child
        }
        return sequence
      }),
    )
  }

  async isTrusted(directory: string): Promise<boolean> {
    return (await this.status(directory))?.kind === 'directory'
  }

  makePrivate(): Promise<void> {
    // A simulated machine has one account.
    return Promise.resolve()
  }

  status(path: string): Promise<FileStatus | undefined> {
    return this.#withPath(path, (diskPath) =>
      this.run<FileStatus | undefined>({
        operation: 'status',
        path: diskPath,
        start: () => {
          const node = this.device.tree.find(diskPath)
          if (node === undefined) return undefined
          return node.kind === 'file' ? { kind: 'file', size: node.visible.size } : { kind: 'directory', size: 0 }
        },
      }),
    )
  }

  capacity(path: string): Promise<DiskCapacity | undefined> {
    return this.#withPath(path, (diskPath) =>
      this.run<DiskCapacity | undefined>({
        operation: 'capacity',
        path: diskPath,
        start: () => {
          if (this.device.tree.find(diskPath) === undefined) throw diskError('DISK_NOT_FOUND', 'capacity', diskPath)
          return this.device.capacity
        },
      }),
    )
  }

  syncDirectory(path: string): Promise<void> {
    return this.#withPath(path, (diskPath) => {
      const throughSequence = this.device.tree.journal.resolvedThrough
      let directory: StoredDirectory | undefined
      return this.run({
        operation: 'sync-directory',
        path: diskPath,
        start: (): void => {
          directory = this.#requireDirectory('sync-directory', diskPath)
        },
        finish: (extent) => {
          if (directory !== undefined) this.device.syncNames(directory, throughSequence, extent)
        },
      })
    })
  }

  readFile(path: string): Promise<Uint8Array> {
    return readWholeFile(this, path)
  }

  replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    return this.#withPath(path, (diskPath) => this.#replacer.replace(diskPath, bytes))
  }

  lock(directory: string): Promise<DiskLock> {
    return this.#withPath(directory, (diskPath) =>
      this.run<DiskLock>({
        operation: 'lock',
        path: diskPath,
        start: () => this.device.lock(this, this.#requireDirectory('lock', diskPath), diskPath),
      }),
    )
  }

  handleClosed(handle: SimulatedDiskFile): void {
    if (this.#handles.delete(handle)) this.device.handleClosed(handle.stored)
  }

  run<T>(steps: OperationSteps<T>): Promise<T> {
    const result = this.#simulate(steps)
    if (!this.device.isSilentAfterEnd) return result
    return result.catch((error: unknown) => {
      if (this.#hasEnded) return this.#refuse<T>(steps.operation, steps.path)
      throw error
    })
  }

  get isBusy(): boolean {
    return this.#abortCallbacks.size > 0
  }

  /** Fails an operation of a process that has ended, or never answers if the device is silent after the end. */
  #refuse<T>(operation: DiskOperation, path: string): Promise<T> {
    return this.device.isSilentAfterEnd ? new Promise(() => undefined) : Promise.reject(endedError(operation, path))
  }

  /** Runs an operation's `start` now and its `finish` after the latency, applying injected faults and crash points. */
  #simulate<T>(steps: OperationSteps<T>): Promise<T> {
    const { device } = this
    if (this.#hasEnded) return Promise.reject(endedError(steps.operation, steps.path))
    if (device.clock.isOutOfBand && !MUTATIONS.has(steps.operation)) return readOutOfBand(steps)
    const mutationNumber = device.beginOperation(steps.operation, steps.path, steps.otherPath)
    if (this.#hasEnded) return Promise.reject(endedError(steps.operation, steps.path))

    const fault = device.faults.drawFault(steps.operation, steps.path, steps.otherPath)
    const extent = fault?.kind === 'fail' ? (fault.extent ?? 'none') : 'all'
    let result: T | undefined
    let failure: SandboxError | undefined
    if (extent !== 'none') {
      try {
        result = steps.start(extent)
      } catch (error) {
        failure = SandboxError.from(error)
      }
    }
    const hasStartFailed = failure !== undefined
    if (fault?.kind === 'fail') failure ??= diskError(fault.code ?? 'DISK_IO', steps.operation, steps.path)
    if (fault?.kind === 'flip-bits' && result instanceof Uint8Array) device.flipBits(result, fault.bits ?? 1)

    const abandon = (): SandboxError => {
      // The system already has the data, so a later sync covers it. A sync itself counts only once completed.
      if (!hasStartFailed && !SYNCS.has(steps.operation)) steps.finish?.(extent)
      return endedError(steps.operation, steps.path)
    }
    const complete = (): T => {
      if (this.#hasEnded) throw abandon()
      if (!hasStartFailed) steps.finish?.(extent)
      device.endOperation(mutationNumber, steps.operation, steps.path, failure)
      if (this.#hasEnded) throw endedError(steps.operation, steps.path)
      if (failure !== undefined) throw failure
      return result as T
    }
    if (fault?.kind === 'hang') return this.#completeAfter(undefined, complete, abandon)
    const delayMs = device.latencyMs(steps.operation) + (fault?.kind === 'delay' ? fault.delayMs : 0)
    return delayMs === 0 ? ALREADY_RESOLVED.then(complete) : this.#completeAfter(delayMs, complete, abandon)
  }

  #openHandle(path: string, storedFile: StoredFile, readOnly: boolean): SimulatedDiskFile {
    const handle = new SimulatedDiskFile(this, path, storedFile, readOnly)
    this.#handles.add(handle)
    storedFile.openHandles++
    return handle
  }

  /** Completes an operation after `delayMs`, or never if that is undefined. It rejects if the mount ends first. */
  #completeAfter<T>(delayMs: number | undefined, complete: () => T, abandon: () => SandboxError): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer =
        delayMs === undefined
          ? undefined
          : this.#clock.setTimer(delayMs, () => {
              this.#abortCallbacks.delete(abort)
              try {
                resolve(complete())
              } catch (error) {
                reject(SandboxError.from(error))
              }
            })
      const abort = (): void => {
        timer?.cancel()
        reject(abandon())
      }
      this.#abortCallbacks.add(abort)
    })
  }

  #rename(source: string, target: string): Promise<void> {
    const tree = this.device.tree
    return this.#changeNames(
      'rename',
      source,
      () => {
        const node = tree.find(source)
        const from = tree.slot(source)
        const to = tree.slot(target)
        if (node === undefined) throw diskError('DISK_NOT_FOUND', 'rename', source)
        if (from === undefined) throw diskError('DISK_IO', 'rename', source, 'the root cannot be moved')
        if (source === target) return 0
        if (to === undefined) throw diskError('DISK_NOT_FOUND', 'rename', target)
        checkNotInside(source, target)
        const replacedNode = tree.find(target)
        if (replacedNode !== undefined && (replacedNode.kind === 'directory' || node.kind === 'directory')) {
          throw diskError('DISK_ALREADY_EXISTS', 'rename', target)
        }
        if (this.device.hasWindowsRules) {
          checkWindowsName('rename', target, to)
          checkWindowsRename(tree, node, target)
        }
        const sequence = this.device.changeNames([
          { ...from, node: undefined },
          { ...to, node },
        ])
        if (replacedNode?.kind === 'file') this.device.fileUnlinked(replacedNode)
        return sequence
      },
      target,
    )
  }

  #changeNames(operation: DiskOperation, path: string, change: () => number, otherPath?: string): Promise<void> {
    let sequence = 0
    return this.run({
      operation,
      path,
      ...(otherPath !== undefined && { otherPath }),
      start: (): void => {
        sequence = change()
      },
      finish: () => {
        this.device.tree.journal.markResolved(sequence)
      },
    })
  }

  /** Removes a name and everything below it. */
  #unlink(entry: NameChange & { readonly node: StoredNode }): number {
    if (entry.node.kind === 'directory') {
      for (const [name, node] of [...entry.node.entries]) this.#unlink({ directory: entry.node, name, node })
    }
    return this.device.changeNames([{ ...entry, node: undefined }])
  }

  #requireDirectory(operation: DiskOperation, path: string): StoredDirectory {
    const node = this.device.tree.find(path)
    if (node?.kind !== 'directory') throw diskError('DISK_NOT_FOUND', operation, path, 'the directory does not exist')
    return node
  }

  /** Calls `run` with the normalized path, and turns an invalid path into a rejection. */
  #withPath<T>(path: string, run: (diskPath: string) => Promise<T>): Promise<T> {
    try {
      return run(normalizePath(path))
    } catch (error) {
      return Promise.reject(SandboxError.from(error))
    }
  }
}

/** Runs a read without latency or faults, because they would consume random numbers of the run. */
async function readOutOfBand<T>({ start, finish }: OperationSteps<T>): Promise<T> {
  const result = start('all')
  finish?.('all')
  return Promise.resolve(result)
}

function checkNotInside(source: string, target: string): void {
  if (!isAtOrBelow(target, source)) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.moveIntoItself', { source, target }), {
    details: { from: source, to: target },
  })
}

function endedError(operation: DiskOperation, path: string): SandboxError {
  return diskError('DISK_CLOSED', operation, path, 'the process that used the disk has ended')
}
