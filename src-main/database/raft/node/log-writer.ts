import { stage } from '../../tracing/stage'
import type { EntryId } from '../core/model/entry'
import type { Message } from '../core/model/message'
import { recordBytes } from '../log/log-record'
import type { LogUpdate } from '../log/raft-log-store'
import type { NodeContext } from './raft-node-options'
import type { EntriesTrace } from './replication-tracer'
import { entryData } from './replication-tracer'
import { text } from '../../../words/database/text'

type WriterContext = Pick<NodeContext<never>, 'log' | 'inbox' | 'tracer' | 'observer' | 'fail'>

export interface SaveOrder {
  readonly update: LogUpdate
  /** Further work for which the responses of this order and of later ones wait. */
  readonly afterSync?: (() => Promise<void>) | undefined
  /**
   * The messages that are delivered after the sync. Without any, there is no sync: the next one covers this update,
   * too.
   */
  readonly responses: readonly Message[]
}

/** Writes updates to the log. When they are on the disk, it puts their responses into the inbox, in order. */
export class LogWriter {
  readonly #context: WriterContext
  /** The orders that are not appended yet, because the first is traced and may be paused at a breakpoint. */
  readonly #waiting: SaveOrder[] = []
  /** Resolves when all appended orders have their responses in the inbox. Never rejects. */
  #responded: Promise<void> | undefined
  #syncsInFlight = 0
  /** Whether an update since the last sync has entries, a term or a vote. Nodes can learn a commit index again. */
  #needsSync = false

  constructor(context: WriterContext) {
    this.#context = context
  }

  /** Whether a sync is running or will follow. */
  get isSyncing(): boolean {
    return this.#syncsInFlight > 0 || this.#waiting.length > 0
  }

  save(order: SaveOrder): void {
    this.#waiting.push(order)
    if (this.#waiting.length === 1) void this.#writeWaiting()
  }

  /** Never rejects. */
  async #writeWaiting(): Promise<void> {
    const { tracer, inbox, fail } = this.#context
    try {
      for (let order = this.#waiting[0]; order !== undefined && !inbox.isClosed; order = this.#waiting[0]) {
        const trace = tracer.entriesOf(order.update.entries ?? [])
        if (trace !== undefined) await this.#writeTraced(order, trace)
        else {
          this.#append(order.update)
          void this.#syncAndRespond(order)
        }
        this.#waiting.shift()
      }
    } catch (error) {
      fail(error)
    }
  }

  #append(update: LogUpdate): void {
    const { log, inbox, observer } = this.#context
    if (inbox.isClosed) return
    const { entries, reset, hardState = log.hardState } = update
    const changesVote = hardState.term !== log.hardState.term || hardState.vote !== log.hardState.vote
    this.#needsSync ||= entries !== undefined || reset !== undefined || changesVote
    log.append(update) // @stage log.append
    observer?.appended?.(update)
  }

  /** @returns the sync, if one is needed. Its error stops the node, so the caller need not handle it */
  #syncAndRespond(order: SaveOrder): Promise<void> | undefined {
    if (order.responses.length === 0 || this.#context.inbox.isClosed) return undefined
    const synced = this.#needsSync ? this.#sync() : undefined
    this.#responded = this.#respond(order, synced, this.#responded)
    return synced
  }

  /** This is where a put waits for the disk, on the leader and on each follower. */
  async #sync(): Promise<void> {
    const { log, inbox, observer } = this.#context
    const { lastIndex } = log
    const written = observer?.written
    this.#needsSync = false
    this.#syncsInFlight += 1
    await log.sync(written && (() => written(lastIndex))) // @stage log.sync
    this.#syncsInFlight -= 1
    if (!inbox.isClosed) observer?.durable?.(lastIndex)
  }

  /** Never rejects. */
  async #respond(order: SaveOrder, synced?: Promise<void>, earlier?: Promise<void>): Promise<void> {
    const { inbox, fail } = this.#context
    try {
      await synced
      // Also an order without a sync of its own may acknowledge entries that an earlier one is still saving.
      await earlier
      if (order.afterSync !== undefined && !inbox.isClosed) await order.afterSync()
      inbox.put(order.responses)
    } catch (error) {
      fail(error)
    }
  }

  /** Takes the same two steps as stages. Resolves when the sync has started, so that the next order can share it. */
  async #writeTraced(order: SaveOrder, trace: EntriesTrace): Promise<void> {
    const { log, tracer } = this.#context
    const { entries = [] } = order.update
    const recording = await stage(
      trace,
      'log.append',
      ({ index }: EntryId) => ({ before: entryData(entries, index), cause: text('causes.log.append', { index }) }),
      async () => {
        const record = trace.enter('log.record', ({ index }) => {
          const bytes = recordBytes(entries.find((entry) => entry.index === index)?.data.length ?? 0)
          return { before: entryData(entries, index), cause: text('causes.log.record', { bytes }) }
        })
        if (record.held !== undefined) await record.held
        this.#append(order.update)
        return record
      },
    )
    if (this.#context.inbox.isClosed) return
    const syncing = trace.enter('log.sync', () => ({ before: [], cause: text('causes.log.sync') }))
    if (syncing.held !== undefined) await syncing.held
    this.#syncAndRespond(order)?.then(
      () => {
        syncing.leave()
        // Only a saved record can be read.
        recording.leave(async ({ index }) => ({ after: await tracer.readRecord(index, log) }))
      },
      (error: unknown) => {
        syncing.leave(() => ({ error }))
        recording.leave(() => ({ error }))
      },
    )
  }
}
