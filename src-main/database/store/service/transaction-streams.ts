import type { Clock } from '../../../base/env/time/clock'
import type { Random } from '../../../base/env/random'
import { dingoError } from '../../rpc/errors/dingo-error'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { StreamRequestMeta, StreamResponseMetaSchema } from '../../rpc/generated/dingodb/stream_pb'
import type { MessageInitShape } from '@bufbuild/protobuf'
import { keyAfter } from '../../../base/bytes/bytes'
import { bytesToHex } from '../../../base/bytes/hex'
import type { KeyRange } from '../../model/key-range'
import type { Replica } from '../../model/replica'

const IDLE_MS = 60_000
const MOST_PAGES = 10_000
const ID_BYTES = 16

interface NextPage {
  readonly regionId: number
  /** The version in the region's epoch. */
  readonly version: number
  readonly lastUseMs: number
  /** The rest of the range. */
  readonly rest: KeyRange
  /** The id of the previous page. */
  readonly previousId: string
}

export interface StreamPage {
  readonly hasMore: boolean
  /** The last row or lock that was read; undefined if there was none. */
  readonly endKey: Uint8Array | undefined
}

/**
 * Remembers how far clients have read. A new snapshot at the same start_ts has the same rows, so no snapshot is kept
 * (common/stream.cc in dingo-store). Each answer has another id, with which the client can ask for the next page more than
 * once: DingoDB's clients do so if the answer was lost, and if the page met a lock, whose earlier rows they drop.
 */
export class TransactionStreams {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #random: Random
  /** How to read the next page of each stream, by its id. */
  readonly #pages = new Map<string, NextPage>()

  constructor({ clock, random }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly random: Random }) {
    this.#clock = clock
    this.#random = random
  }

  get size(): number {
    return this.#pages.size
  }

  /**
   * Reads the next page. A request without `stream_meta` has only one; one without an id opens a stream if there is more.
   *
   * @throws SandboxError DINGODB_ERROR ESTREAM_EXPIRED
   */
  async read<Page extends StreamPage>(
    region: Replica,
    range: KeyRange,
    meta: StreamRequestMeta | undefined,
    readPage: (rest: KeyRange) => Promise<Page>,
  ): Promise<{ readonly page: Page; readonly streamMeta?: MessageInitShape<typeof StreamResponseMetaSchema> }> {
    this.#dropIdle()
    const previousId = meta?.streamId ?? ''
    const rest = previousId === '' ? range : this.#find(previousId, region)
    const page = await readPage(rest)
    if (meta === undefined) return { page }
    if (!page.hasMore || meta.close) return { page, streamMeta: { hasMore: page.hasMore } }
    const streamId = bytesToHex(this.#random.bytes(ID_BYTES))
    const start = page.endKey === undefined ? rest.start : keyAfter(page.endKey)
    this.#keep(streamId, {
      regionId: region.id,
      version: region.epoch.version,
      rest: { start, end: rest.end },
      previousId,
    })
    return { page, streamMeta: { streamId, hasMore: true } }
  }

  #find(streamId: string, region: Replica): KeyRange {
    const page = this.#pages.get(streamId)
    this.#pages.delete(streamId)
    if (page?.regionId === region.id && page.version === region.epoch.version) {
      this.#keep(streamId, page)
      // The client has its answer.
      this.#pages.delete(page.previousId)
      return page.rest
    }
    const message = `The stream ${streamId} of region ${String(region.id)} has ended. Start a new one after the last key that you received.`
    throw dingoError(Errno.ESTREAM_EXPIRED, message, { details: { regionId: region.id } })
  }

  #keep(streamId: string, page: Omit<NextPage, 'lastUseMs'>): void {
    this.#pages.set(streamId, { ...page, lastUseMs: this.#clock.monotonicMs() })
  }

  /** The least recently used come first. */
  #dropIdle(): void {
    const oldestMs = this.#clock.monotonicMs() - IDLE_MS
    for (const [id, { lastUseMs }] of this.#pages) {
      if (lastUseMs >= oldestMs && this.#pages.size <= MOST_PAGES) return
      this.#pages.delete(id)
    }
  }
}
