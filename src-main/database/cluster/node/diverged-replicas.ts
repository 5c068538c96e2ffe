import * as z from 'zod/mini'
import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { NodeFault } from '#database/model/node-fault'
import { english, text } from '#locales/database/text'
import { integer, parseJson } from '../validation'
import { joinDiskPath } from '../workspace/disk-path'
import { describeGroups } from './known-faults'

/** The name of the file that lists a node's diverged replicas. */
const DIVERGED_FILE_NAME = 'diverged.json'

/**
 * The replicas of a node whose committed entries or rows differ from those of their groups. They may be the only copy of acknowledged
 * writes. The list is a file, because the proof disappears when the leader's log grows or is compacted. Only the user removes it.
 */
export class DivergedReplicas {
  readonly #disk: Disk
  readonly #path: string
  readonly #onWarning: (error: SandboxError) => void
  readonly #regionIds = new Set<number>()
  readonly #writeQueue = new SerialQueue()
  readonly #addEmitter = new Emitter<number>()
  /** Fires with the region id of each replica that is added. */
  readonly onAdd = this.#addEmitter.event
  #savedCount = 0

  constructor(disk: Disk, directory: string, onWarning: (error: SandboxError) => void) {
    this.#disk = disk
    this.#path = joinDiskPath(directory, DIVERGED_FILE_NAME)
    this.#onWarning = onWarning
  }

  /** Reads the list of earlier runs. @throws SandboxError WORKSPACE_DAMAGED, DISK_* */
  async load(): Promise<void> {
    const bytes = await this.#disk.readFile(this.#path).catch(ignoreNotFound)
    if (bytes === undefined) return
    const { regionIds } = parseJson(
      z.object({ regionIds: z.array(integer(0)) }),
      bytes,
      this.#path,
      'WORKSPACE_DAMAGED',
    )
    for (const id of regionIds) this.#regionIds.add(id)
    this.#savedCount = regionIds.length
  }

  has(regionId: number): boolean {
    return this.#regionIds.has(regionId)
  }

  /** Adds a replica, warns of it, and saves the list in the background. */
  add(regionId: number): void {
    if (this.has(regionId)) return
    this.#regionIds.add(regionId)
    this.#addEmitter.fire(regionId)
    const description = text('dataErrors.diverged', { groups: describeGroups([regionId]) })
    this.#onWarning(
      new SandboxError('REPLICAS_DIFFER', description, {
        advice: text('dataErrors.divergedAdvice'),
        details: { regionId },
      }),
    )
    void this.save()
  }

  /** Saves the list, unless the file has all of it. An error becomes a warning. */
  save(): Promise<void> {
    return this.#writeQueue
      .run(async () => {
        const regionIds = [...this.#regionIds]
        if (regionIds.length === this.#savedCount) return
        await this.#disk.replaceFile(this.#path, new TextEncoder().encode(`${JSON.stringify({ regionIds })}\n`))
        this.#savedCount = regionIds.length
      })
      .catch((thrown: unknown) => this.#onWarning(SandboxError.from(thrown)))
  }

  get fault(): NodeFault | undefined {
    if (this.#regionIds.size === 0) return undefined
    return {
      kind: 'node-diverged',
      reason: english(text('dataErrors.diverged', { groups: describeGroups([...this.#regionIds]) })),
    }
  }
}
