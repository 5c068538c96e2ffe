import { enterStage } from '#database/tracing/stage'
import type { Snapshot } from '../core/model/snapshot'
import type { SaveRequest } from '../core/model/storage'
import { recordBytes } from '../log/log-record'
import type { LogUpdate } from '../log/raft-log-store'
import type { NodeContext } from './raft-node-options'
import type { OpenEntryStages } from './replica-probe'

type WriterContext = Pick<NodeContext<never>, 'log' | 'inbox' | 'probe' | 'fail'>

/** The stages of a traced request that end with its sync. */
type SyncStages = Readonly<Record<'recordStage' | 'syncStage', OpenEntryStages | undefined>>

/** Writes the core's save requests to the log. Once they are durable, it reports them to the inbox, in order. */
export class LogWriter {
  readonly #context: WriterContext
  readonly #installSnapshot: (snapshot: Snapshot) => Promise<void>
  /** The requests that are not appended yet, because the first is traced and may be paused at a breakpoint. */
  readonly #queuedRequests: SaveRequest[] = []
  /** A promise that resolves when all appended requests that need a response are in the inbox. It never rejects. */
  #lastResponse: Promise<void> | undefined
  #syncsInFlight = 0

  /** Creates a writer. `installSnapshot` restores the state machine from a snapshot, once the log is reset for it. */
  constructor(context: WriterContext, installSnapshot: (snapshot: Snapshot) => Promise<void>) {
    this.#installSnapshot = installSnapshot
    this.#context = context
  }

  /** Whether a sync is running or will follow. */
  get isSyncing(): boolean {
    return this.#syncsInFlight > 0 || this.#queuedRequests.length > 0
  }

  /** The requests that a breakpoint keeps from the log, oldest first. */
  get waitingSaves(): readonly SaveRequest[] {
    return this.#queuedRequests
  }

  /** Appends a request to the log, after all earlier ones, and syncs it in the background if it needs that. */
  save(request: SaveRequest): void {
    this.#queuedRequests.push(request)
    if (this.#queuedRequests.length === 1) void this.#writeQueued()
  }

  /** Appends the waiting requests in order, and waits only at a breakpoint. It never rejects: an error stops the node. */
  async #writeQueued(): Promise<void> {
    const { probe, inbox, fail } = this.#context
    let appendStage: OpenEntryStages | undefined
    try {
      for (let request = this.#queuedRequests[0]; request !== undefined; request = this.#queuedRequests[0]) {
        const { entries } = request
        const trace = probe.entriesOf(entries)
        appendStage = trace && enterStage(trace, 'log.append', { entries })
        if (appendStage?.resumed !== undefined) await appendStage.resumed
        const recordStage = trace && enterStage(trace, 'log.record', { entries, recordBytes })
        if (recordStage?.resumed !== undefined) await recordStage.resumed
        this.#append(request)
        appendStage?.leave()
        if (inbox.isClosed) return
        const syncStage = trace && enterStage(trace, 'log.sync', {})
        if (syncStage?.resumed !== undefined) await syncStage.resumed
        // The next request does not wait for this sync, so that it can share it.
        this.#syncAndRespond(request, { recordStage, syncStage })
        this.#queuedRequests.shift()
      }
    } catch (error) {
      appendStage?.leave(() => ({ error }))
      fail(error)
    }
  }

  #append({ hardState, snapshot, entries }: SaveRequest): void {
    const { log, inbox } = this.#context
    if (inbox.isClosed) return
    const reset = snapshot && { index: snapshot.index, term: snapshot.term }
    const update: LogUpdate = { hardState, reset, entries: entries.length > 0 ? entries : undefined }
    log.append(update) // @stage log.append
  }

  /** Starts a sync if the request needs one. Its error stops the node. */
  #syncAndRespond(request: SaveRequest, stages: SyncStages): void {
    if (!request.needsSync || this.#context.inbox.isClosed) return
    this.#lastResponse = this.#respond(request, this.#sync(stages), this.#lastResponse)
  }

  /** Makes the log durable. This is where a put waits for the disk, on the leader and on each follower. */
  async #sync({ recordStage, syncStage }: SyncStages): Promise<void> {
    const { log, probe } = this.#context
    this.#syncsInFlight += 1
    try {
      await log.sync() // @stage log.sync
    } catch (error) {
      syncStage?.leave(() => ({ error }))
      recordStage?.leave(() => ({ error }))
      throw error
    }
    this.#syncsInFlight -= 1
    syncStage?.leave()
    // Only a saved record can be read.
    recordStage?.leave(async ({ index }) => ({ after: await probe.readRecord(index, log) }))
  }

  /** Reports a request to the inbox once it is synced and all earlier ones are reported. Never rejects. */
  async #respond(request: SaveRequest, syncPromise: Promise<void>, previousResponse?: Promise<void>): Promise<void> {
    const { inbox, fail } = this.#context
    try {
      await syncPromise
      // An earlier request may still be installing a snapshot.
      await previousResponse
      if (request.snapshot !== undefined && !inbox.isClosed) await this.#installSnapshot(request.snapshot)
      inbox.put({ kind: 'saved', request })
    } catch (error) {
      fail(error)
    }
  }
}
