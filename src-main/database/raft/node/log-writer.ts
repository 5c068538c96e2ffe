import { enterStage, stage } from '#database/tracing/stage'
import type { Snapshot } from '../core/model/snapshot'
import type { SaveRequest } from '../core/model/storage'
import { recordBytes } from '../log/log-record'
import type { LogUpdate } from '../log/raft-log-store'
import type { NodeContext } from './raft-node-options'
import type { EntriesTrace } from './replica-probe'

type WriterContext = Pick<NodeContext<never>, 'log' | 'inbox' | 'probe' | 'fail'>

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

  /** Appends a request to the log, after all earlier ones, and syncs it in the background if it needs that. */
  save(request: SaveRequest): void {
    this.#queuedRequests.push(request)
    if (this.#queuedRequests.length === 1) void this.#writeQueued()
  }

  /** Appends the waiting requests in order. It never rejects: an error stops the node. */
  async #writeQueued(): Promise<void> {
    const { probe, inbox, fail } = this.#context
    try {
      for (
        let request = this.#queuedRequests[0];
        request !== undefined && !inbox.isClosed;
        request = this.#queuedRequests[0]
      ) {
        const trace = probe.entriesOf(request.entries)
        if (trace !== undefined) await this.#writeTraced(request, trace)
        else {
          this.#append(request)
          void this.#syncAndRespond(request)
        }
        this.#queuedRequests.shift()
      }
    } catch (error) {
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

  /** Starts a sync if the request needs one, and returns it. Its error stops the node, so the caller need not handle it. */
  #syncAndRespond(request: SaveRequest): Promise<void> | undefined {
    if (!request.needsSync || this.#context.inbox.isClosed) return undefined
    const syncPromise = this.#sync()
    this.#lastResponse = this.#respond(request, syncPromise, this.#lastResponse)
    return syncPromise
  }

  /** Makes the log durable. This is where a put waits for the disk, on the leader and on each follower. */
  async #sync(): Promise<void> {
    this.#syncsInFlight += 1
    await this.#context.log.sync() // @stage log.sync
    this.#syncsInFlight -= 1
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

  /** Appends and syncs as traced stages. Resolves when the sync has started, so that the next request can share it. */
  async #writeTraced(request: SaveRequest, trace: EntriesTrace): Promise<void> {
    const { log, probe } = this.#context
    const { entries } = request
    const recordStage = await stage(trace, 'log.append', { entries }, async () => {
      const enteredStage = enterStage(trace, 'log.record', { entries, recordBytes })
      if (enteredStage.resumed !== undefined) await enteredStage.resumed
      this.#append(request)
      return enteredStage
    })
    if (this.#context.inbox.isClosed) return
    const syncStage = enterStage(trace, 'log.sync', {})
    if (syncStage.resumed !== undefined) await syncStage.resumed
    this.#syncAndRespond(request)?.then(
      () => {
        syncStage.leave()
        // Only a saved record can be read.
        recordStage.leave(async ({ index }) => ({ after: await probe.readRecord(index, log) }))
      },
      (error: unknown) => {
        syncStage.leave(() => ({ error }))
        recordStage.leave(() => ({ error }))
      },
    )
  }
}
