// Followers of DingoDB answer no reads, except DumpRegion. It takes no key, only a number of stored keys to skip, and returns the
// same part of each column family without a limit on its size (debug_service.cc, DumpTxn). So a call costs the store as much as its
// offset, and one hot row or many deleted ones can fill it.

import { MEBIBYTE } from '#base/budget'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { text } from '#locales/tools/text'
import { Op } from '#proto/dingodb/store_pb'
import type { Sample, StoredKey } from './replica-sample'

const MAX_VERSIONS = 1_000
const MIN_VERSIONS = 8
/** A bisection among all versions of a region takes fewer calls. */
const MAX_CALLS_FOR_END = 24
const DUMP_TIMEOUT_MS = 60_000

/** The keys and rows of one replica in a range. */
export interface RowView {
  readonly storeId: number
  readonly range: KeyRange
  /** All keys in the range that the replica knows, in hex. */
  readonly keys: ReadonlySet<string>
  /** Those that are known to have a value, each with the timestamp of that version, or with 0 if a scan has found it. */
  readonly rows: ReadonlyMap<string, StoredKey>
  /** Reads about the same range again. */
  readonly again: () => Promise<RowView>
}

interface DumpedView extends RowView {
  readonly offset: number
  readonly versions: number
  /** Whether the replica has no later version. */
  readonly isLast: boolean
  /** The long values at the same offset, which belong to any keys. */
  readonly values: readonly Uint8Array[]
}

/** Reads parts of one replica of a transactional region. Its methods throw the errors of NodeInspection, and RPC_FAILED for an empty answer. */
export class ReplicaDump {
  readonly sample: Sample
  readonly #region: Pick<Region, 'id' | 'range'>
  readonly #signal: AbortSignal | undefined
  /** In the order of their offsets. */
  readonly #views: DumpedView[] = []
  /** The number of long values, if there are few. */
  #valueCount = Infinity

  constructor(sample: Sample, region: Pick<Region, 'id' | 'range'>, signal: AbortSignal | undefined) {
    this.sample = sample
    this.#region = region
    this.#signal = signal
  }

  get views(): readonly RowView[] {
    return this.#views
  }

  /** Whether the replica has values that are in another column family than their versions. */
  get hasLongValues(): boolean {
    return this.#valueCount > 0
  }

  get hasEnd(): boolean {
    return this.#views.some(({ isLast }) => isLast)
  }

  /** Whether the views have every key of the replica. */
  get isWhole(): boolean {
    return this.hasEnd && this.#widestHole() === undefined
  }

  /** Reads the first versions. It begins with a few, because the size of long values is not known. */
  async readStart(): Promise<void> {
    for (let limit = MIN_VERSIONS; ;) {
      const view = await this.#dump(0, limit)
      const { values } = view
      if (values.length < limit) this.#valueCount = values.length
      const bytes = values.reduce((sum, { length }) => sum + length, 1)
      const fitting = Math.floor(Math.min(4 * limit, (MEBIBYTE * values.length) / bytes))
      const next = Math.min(MAX_VERSIONS, values.length < limit ? Infinity : fitting)
      if (view.isLast || next <= limit) return this.#add(view)
      limit = next
    }
  }

  /** Reads the last versions, unless writes and compactions move them faster than it finds them. */
  async readEnd(): Promise<void> {
    let atLeast = this.#views[0]?.versions ?? 0
    let atMost = Infinity
    // The count is that of the fullest column family, and so can be too high.
    let guess = Math.max(this.sample.versions, atLeast)
    for (let calls = 0; calls < MAX_CALLS_FOR_END && !this.hasEnd; calls++) {
      const limit = this.#limitNear(guess)
      const view = await this.#dump(Math.max(0, guess - Math.floor(limit / 2)), limit)
      const { offset, versions, isLast } = view
      if (isLast && (versions >= limit / 4 || offset === 0)) return this.#add(view)
      if (versions === 0) atMost = offset
      else atLeast = offset + versions
      // A compaction can remove most versions between two calls.
      if (atMost < atLeast) atLeast = 0
      if (isLast && versions > 0) guess = atLeast
      // An import can append faster than single pages follow it.
      else guess = atMost === Infinity ? atLeast + limit * (2 ** calls - 1) : Math.floor((atLeast + atMost) / 2)
    }
  }

  /** Reads the middle of the largest unread part that can have further keys. */
  async readMiddle(): Promise<void> {
    const hole = this.#widestHole()
    if (hole === undefined) return
    const middle = Math.floor((hole.from + hole.to) / 2)
    const limit = this.#limitNear(middle)
    const view = await this.#dump(Math.max(hole.from - 1, middle - Math.floor(limit / 2)), limit)
    if (view.versions > 0) this.#add(view)
  }

  #widestHole(): { readonly from: number; readonly to: number } | undefined {
    const holes = this.#views.flatMap(({ offset, versions, range, isLast }, position) => {
      const next = this.#views[position + 1]
      if (next === undefined && !isLast)
        return { from: offset + versions, to: Math.max(offset + versions, this.sample.versions) }
      if (next === undefined || next.offset <= offset + versions) return []
      return compareBytes(range.end, next.range.start) < 0 ? { from: offset + versions, to: next.offset } : []
    })
    return holes.sort((left, right) => right.to - right.from - (left.to - left.from))[0]
  }

  /** Returns how many versions fit into about 1 MiB. If there are long values at an offset, at least as many share the replica's bytes. */
  #limitNear(offset: number): number {
    if (offset - MAX_VERSIONS >= this.#valueCount || this.#valueCount < MIN_VERSIONS) return MAX_VERSIONS
    const fitting = Math.floor((MEBIBYTE * offset) / Math.max(1, this.sample.bytes))
    return Math.min(MAX_VERSIONS, Math.max(MIN_VERSIONS, fitting))
  }

  #add(view: DumpedView): void {
    this.#views.push(view)
    this.#views.sort((left, right) => left.offset - right.offset)
  }

  async #dump(offset: number, limit: number): Promise<DumpedView> {
    const { node, storeId } = this.sample
    const { id, range } = this.#region
    const options = { signal: this.#signal, isRequested: true, timeoutMs: DUMP_TIMEOUT_MS }
    const dumped = (await node.dumpRegion(id, offset, limit, options))?.txn
    // The dump of an empty replica has this field, too.
    if (dumped === undefined)
      throw new SandboxError('RPC_FAILED', text('rowComparison.count.noDump', { store: text.node(storeId) }))
    const { writes, datas } = dumped
    const isLast = writes.length < limit
    const firstKey = writes[0]?.key ?? range.end
    const lastKey = writes.at(-1)?.key
    const keys = new Set<string>()
    const rows = new Map<string, StoredKey>()
    // The newest version of a key comes first, so that of the first key can be before the offset.
    const decided = new Set(offset > 0 ? [bytesToHex(firstKey)] : [])
    for (const { key, ts, writeInfo } of writes) {
      const hex = bytesToHex(key)
      keys.add(hex)
      if (decided.has(hex) || writeInfo?.op === Op.Rollback) continue
      decided.add(hex)
      if (writeInfo?.op === Op.Put) rows.set(hex, { key, ts })
    }
    return {
      storeId,
      range: {
        start: offset === 0 ? range.start : firstKey,
        end: isLast || lastKey === undefined ? range.end : keyAfter(lastKey),
      },
      keys,
      rows,
      again: () => this.#dump(offset, limit),
      offset,
      versions: writes.length,
      isLast,
      values: datas.map(({ value }) => value),
    }
  }
}
