import type { MessageInitShape } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Random } from '#base/env/random'
import type { Clock, Timer } from '#base/env/time/clock'
import type { TransactionReader } from '#database/engine/transactions/transaction-reader'
import type { KeyRange } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { fatalRequestError } from '#database/rpc/fatal-requests'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { LockInfo } from '#proto/dingodb/store_pb'
import type { StreamRequestMeta, StreamResponseMetaSchema } from '#proto/dingodb/stream_pb'

const IDLE_TIMEOUT_MS = 60_000
const MAX_STREAMS = 10_000
const STREAM_ID_BYTES = 16

/** The position at which the next page of a stream begins. */
export interface StreamPosition {
  readonly method: 'TxnScan' | 'TxnScanLock'
  readonly reader: TransactionReader
  readonly remainingRange: KeyRange
  /** The maximum number of rows or locks in a page. The first request sets it. */
  readonly limit: number
  /** The lock that came after the rows of the last page. The stream cannot pass it. */
  readonly lock?: LockInfo | undefined
}

interface OpenStream {
  readonly regionId: number
  /** The region's epoch version when the stream was opened. */
  readonly version: number
  readonly idleTimer: Timer
  readonly position: Omit<StreamPosition, 'reader'>
  /** The snapshot of the earlier pages; undefined if the next page takes a new one. */
  readonly reader: TransactionReader | undefined
}

export interface StreamPage {
  readonly hasMore: boolean
  /** The key after which the next page begins, or undefined if it begins where this one did. */
  readonly endKey: Uint8Array | undefined
  readonly rows?: readonly unknown[]
  /** The lock that has ended the page. */
  readonly lock?: LockInfo | undefined
}

/**
 * The cursors of transactional scans: how far each client has read, and from which snapshot. As in DingoDB
 * (common/stream.cc), each request advances its stream, so a client that has lost a response must open a new one.
 */
export class TransactionStreams {
  readonly #clock: Clock
  readonly #random: Random
  /** The streams by their ids. The least recently used comes first. */
  readonly #streams = new Map<string, OpenStream>()
  #isClosed = false

  constructor({ clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#clock = clock
    this.#random = random
  }

  /**
   * Reads the next page. A request without an id begins at `initialPosition`, and opens a stream if there is more. An error ends the stream.
   *
   * @throws SandboxError DINGODB_ERROR ESTREAM_EXPIRED; EILLEGAL_PARAMTETERS for a stream of the other method; and the errors of `readPage`
   */
  async read<Page extends StreamPage>(
    { id: regionId, epoch: { version } }: Replica,
    initialPosition: StreamPosition,
    meta: StreamRequestMeta | undefined,
    readPage: (position: StreamPosition) => Promise<Page>,
  ): Promise<{ readonly page: Page; readonly streamMeta: MessageInitShape<typeof StreamResponseMetaSchema> }> {
    const requestedId = meta?.streamId ?? ''
    const stream = this.#takeStream(requestedId)
    try {
      if (requestedId !== '' && (stream?.regionId !== regionId || stream.version !== version))
        throw streamExpiredError(requestedId, regionId)
      const position = { ...initialPosition, ...stream?.position, reader: stream?.reader ?? initialPosition.reader }
      if (position.method !== initialPosition.method)
        throw fatalRequestError(initialPosition.method, text('requestErrors.fatal.otherStream'))
      const page = await readPage(position)
      const streamId = requestedId === '' ? bytesToHex(this.#random.bytes(STREAM_ID_BYTES)) : requestedId
      if (page.hasMore && meta?.close !== true && !this.#isClosed) {
        // Drop the snapshot after a lock conflict, because the lock would stay in it for ever.
        const reader = page.lock !== undefined ? undefined : position.reader.retain()
        this.#saveStream(streamId, { regionId, version, reader, position: positionAfter(position, page) })
      }
      return { page, streamMeta: { streamId, hasMore: page.hasMore } }
    } finally {
      await stream?.reader?.release()
    }
  }

  /** Ends all streams, and resolves when their snapshots are closed. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#streams.keys()].map((streamId) => this.#endStream(streamId)))
  }

  #saveStream(streamId: string, stream: Omit<OpenStream, 'idleTimer'>): void {
    const idleTimer = this.#clock.setTimer(IDLE_TIMEOUT_MS, () => void this.#endStream(streamId))
    this.#streams.set(streamId, { ...stream, idleTimer })
    const [oldestStreamId = ''] = this.#streams.keys()
    if (this.#streams.size > MAX_STREAMS) void this.#endStream(oldestStreamId)
  }

  #takeStream(streamId: string): OpenStream | undefined {
    const stream = this.#streams.get(streamId)
    this.#streams.delete(streamId)
    stream?.idleTimer.cancel()
    return stream
  }

  async #endStream(streamId: string): Promise<void> {
    try {
      await this.#takeStream(streamId)?.reader?.release()
    } catch {
      // The engine releases its snapshots when it closes.
    }
  }
}

function positionAfter(
  { method, remainingRange, limit }: StreamPosition,
  { endKey, rows = [], lock }: StreamPage,
): OpenStream['position'] {
  // The stream does not advance at a lock: some clients keep the rows before it and others drop them, so no new
  // position would be right for all.
  if (lock !== undefined) return { method, remainingRange, limit, lock: rows.length > 0 ? lock : undefined }
  return {
    method,
    remainingRange: endKey === undefined ? remainingRange : { start: keyAfter(endKey), end: remainingRange.end },
    limit,
  }
}

function streamExpiredError(streamId: string, regionId: number): Error {
  return dingoError(Errno.ESTREAM_EXPIRED, text('storeRequests.streamEnded', { streamId, regionId }), {
    details: { regionId },
  })
}
