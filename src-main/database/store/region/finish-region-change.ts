import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RegionEvent } from '#database/engine/region-change'
import type { CommandType } from '#database/model/region-command'
import { foundingMembers } from '#database/model/replica'
import { stage, type Tracer } from '#database/tracing/stage'
import type { RegionController } from '../controller/region-controller'
import type { StoreContext } from '../store-node-options'
import type { FirstElection } from './first-election'

/**
 * Finishes splits and merges on this store, after their log entry has changed the records: starts the replicas of new
 * regions, and removes those of regions whose keys another one has taken. {@link resume} does what a crash prevented.
 */
export class RegionChangeFinisher {
  readonly #context: StoreContext
  readonly #controller: RegionController
  readonly #elections: FirstElection
  readonly #onFailed: (regionId: number, error: SandboxError) => void
  /** The work that is deferred until the store has started its replicas; undefined from then on. */
  #deferredWork: Array<() => void> | undefined = []

  constructor(
    context: StoreContext,
    controller: RegionController,
    elections: FirstElection,
    onFailed: (regionId: number, error: SandboxError) => void,
  ) {
    this.#context = context
    this.#controller = controller
    this.#elections = elections
    this.#onFailed = onFailed
  }

  /** Reports a changed region, and starts the new replica after a split or removes the sources after a merge. */
  handleChange(event: RegionEvent, trace?: Tracer): void {
    const { meta, storage, storeId, report } = this.#context
    const { regionId } = event
    storage.noteChange(regionId)
    void stage(trace, 'region.reportChange', { regionId }, () => report(regionId)) // @stage region.reportChange
    if (event.kind === 'split' && event.isHere) {
      const isLeader = meta.find(regionId)?.leaderStoreId === storeId
      this.#onceStarted(() => {
        this.#runInBackground(event.childId, () => this.#startChild(event.childId, isLeader, trace))
      })
    } else if (event.kind === 'merged') {
      if (event.historyRaise !== undefined) storage.noteHistoryRaise(event.historyRaise)
      this.#onceStarted(() => {
        for (const sourceId of event.sourceIds) this.#removeMerged(sourceId, trace)
      })
    }
    if (event.kind === 'split') this.#record(regionId, 'CMD_SPLIT', `split off region ${event.childId}`)
    // A snapshot does not say which job has made the merge.
    if (event.kind === 'merged' && event.isRestored !== true)
      this.#record(regionId, 'CMD_MERGE', `took the keys of region ${event.sourceIds.join(', ')}`)
  }

  /** Adds the change to its job's timeline. Followers get no command, so they would otherwise have no record of it. */
  #record(regionId: number, jobType: CommandType, outcome: string): void {
    const { meta, env, onWarning } = this.#context
    const jobId = meta.find(regionId)?.lastChangeJobId
    if (jobId === undefined) return
    const change = { regionId, jobId, jobType, content: `${jobType} of region ${regionId}` }
    const events = [{ atMs: env.clock.wallTimeMs(), event: `Region ${regionId} ${outcome}` }]
    this.#onceStarted(() => {
      this.#controller
        .runBetweenCommands(regionId, () => meta.changes.record(change, events))
        .catch((thrown: unknown) => onWarning(SandboxError.from(thrown)))
    })
  }

  /**
   * Runs the deferred work. Call it when all replicas have started: early ones can replay a split or merge while others
   * are still opening.
   */
  markStarted(): void {
    const deferredWork = this.#deferredWork ?? []
    this.#deferredWork = undefined
    for (const finish of deferredWork) finish()
  }

  #onceStarted(finish: () => void): void {
    if (this.#deferredWork === undefined) finish()
    else {
      markCovered('a restart repeats a split or merge')
      this.#deferredWork.push(finish)
    }
  }

  /**
   * Cleans up after a crash: removes unused logs and merged replicas. Call it before any replica starts.
   * @throws SandboxError RAFT_LOG_DAMAGED, ENGINE_*
   */
  async resume(): Promise<void> {
    const { meta, storage, onWarning } = this.#context
    const regions = meta.regions.all()
    // An unfinished creation still needs its log.
    const creating = this.#controller.pending.map(({ regionId }) => regionId)
    await storage.removeUnused(new Set([...regions.map(({ id }) => id), ...creating])).catch((thrown: unknown) => {
      if (SandboxError.is(thrown, 'RAFT_LOG_DAMAGED')) throw thrown
      // Unused logs do not prevent the store from working.
      onWarning(SandboxError.from(thrown))
    })
    // A power loss must not undo splits and freezes that other nodes rely on.
    const hasSplitsOrFreezes = regions.some(({ parentId, frozen }) => parentId !== 0 || frozen !== undefined)
    if (hasSplitsOrFreezes) await meta.storage.makeDurable()
    for (const { id, state } of regions) if (state === 'TOMBSTONE') this.#removeMerged(id)
  }

  async #startChild(childId: number, isLeader: boolean, trace: Tracer | undefined): Promise<void> {
    const { meta, storage, report } = this.#context
    const region = meta.find(childId)
    if (region?.state !== 'NORMAL' || storage.statusOf(region) !== undefined) return
    await stage(trace, 'region.startChild', { regionId: childId }, async () => {
      // Saving the record and creating the log both sync the disk, so they run in parallel.
      const recordSync = meta.storage.makeDurable()
      recordSync.catch(() => undefined)
      await storage.engineOf(region).addRegion(region, foundingMembers(region), async (step) => {
        // The record must be durable first, or a power loss could undo the region but keep its votes.
        if (step === 'raftManager.add') await recordSync // @stage region.startChild
      })
    })
    storage.noteChange(childId)
    const campaign = () => this.#elections.begin(childId, isLeader) // @stage raft.campaign
    await stage(isLeader ? trace : undefined, 'raft.campaign', { regionId: childId }, campaign)
    report(childId)
  }

  #removeMerged(regionId: number, trace?: Tracer): void {
    this.#runInBackground(regionId, async () => {
      const { meta, storage, report } = this.#context
      const region = meta.regions.find(regionId)
      if (region?.state !== 'TOMBSTONE') return
      // The log has the freeze, which must not be lost before the merge is durable.
      await meta.storage.makeDurable()
      await stage(trace, 'region.removeSource', { regionId }, () => storage.engineOf(region).removeRegion(regionId)) // @stage region.removeSource
      await meta.regions.remove(regionId)
      report(regionId)
    })
  }

  #runInBackground(regionId: number, work: () => Promise<void>): void {
    this.#controller.runBetweenCommands(regionId, work).catch((thrown: unknown) => {
      this.#onFailed(regionId, SandboxError.from(thrown))
    })
  }
}
