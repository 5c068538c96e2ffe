// An ingest reads its stream twice. The first pass checks all of it and changes nothing. The second pass writes: a
// small stream replaces the range in one batch. A large one needs several batches, so the first of them empties the
// range and stores a marker in the system family, and the last removes the marker. A marker that is left after a crash
// shows that the range has only part of its data.

import type { KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { prefixRange, rangeCovers, rangesOverlap, type KeyBounds } from '#database/model/key-range'
import { text } from '#locales/database/text'
import { systemColumnFamily } from '../column-family'
import { checkKey, checkRange, checkValue, type RawEngineLimits } from '../limits'
import {
  atomicIngestBytes,
  type IncompleteIngest,
  type IngestOptions,
  type IngestResult,
  type RangeSource,
} from '../range-transfer'
import type { RawWriteOperation } from '../raw-write-batch'
import { encodeHeaderPayload, type RangeStreamHeader, type RangeStreamTotals } from './format'
import { decodeHeaderPayload, decodeRangeStream } from './range-decoder'

/** The engine that an ingest writes to, with access to its system family. */
export interface IngestTarget {
  readonly limits: RawEngineLimits
  /** The largest stream that is ingested atomically. A larger one is written in steps. Default {@link atomicIngestBytes}. */
  readonly atomicBytes?: number | undefined
  checkFamily(name: string): void
  /** Applies all operations or none. */
  write(operations: readonly RawWriteOperation[]): Promise<void>
  readAll(columnFamily: string, range: KeyBounds): Promise<readonly KeyValue[]>
}

type CheckedStream = RangeStreamHeader & RangeStreamTotals

/** The prefix of the keys in the system family that mark an ingest in steps, until it is complete. */
export const INGEST_MARKER_PREFIX = 'ingest/'

/** Writes the stream of an exported range to an engine. range-transfer.ts describes the guarantees. */
export class RangeIngester {
  readonly #target: IngestTarget
  /** The ranges of the ingests in flight. An overlapping one is refused, because the two would leave a mixture. */
  readonly #runningRanges = new Set<RangeStreamHeader>()
  readonly #runningIds = new Set<string>()
  #lastIngestNumber = 0
  /** Undefined until the markers are first read. Each replica asks for them when it opens, and there are usually none. */
  #mayHaveMarkers: boolean | undefined

  constructor(target: IngestTarget) {
    this.#target = target
  }

  /** Verifies a stream, and then replaces its range with its entries. */
  async ingest(source: RangeSource, options: IngestOptions): Promise<IngestResult> {
    const stream = await this.#verifyStream(source, options)
    return this.#runExclusively(stream, async () => {
      const atomic = stream.bytes <= (this.#target.atomicBytes ?? atomicIngestBytes)
      if (atomic) await this.#applyAtomically(source, stream)
      else await this.#applyInSteps(source, stream)
      const { range, columnFamilies, entries, bytes } = stream
      return { range, columnFamilies, entries, bytes, atomic }
    })
  }

  /** Returns the ingests that were interrupted: they have a marker, but are no longer running. */
  async listIncomplete(): Promise<IncompleteIngest[]> {
    if (this.#mayHaveMarkers === false) return []
    const markers: IncompleteIngest[] = []
    const markerRange = prefixRange(new TextEncoder().encode(INGEST_MARKER_PREFIX))
    const entries = await this.#target.readAll(systemColumnFamily, markerRange)
    this.#mayHaveMarkers ??= entries.length > 0
    for (const { key, value } of entries) {
      const id = new TextDecoder().decode(key).slice(INGEST_MARKER_PREFIX.length)
      this.#lastIngestNumber = Math.max(this.#lastIngestNumber, Number.parseInt(id, 16))
      if (!this.#runningIds.has(id)) markers.push({ id, ...decodeHeaderPayload(value) })
    }
    return markers
  }

  /** Deletes the partial data and the marker of an interrupted ingest. */
  async discard({ id }: IncompleteIngest): Promise<void> {
    // Read the marker again: if the ingest has been repeated since, discarding it would delete a complete range.
    const marker = (await this.listIncomplete()).find((candidate) => candidate.id === id)
    if (marker === undefined) {
      throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.noIngest', { id }))
    }
    await this.#runExclusively(marker, () => this.#target.write([...clearRange(marker), deleteMarker(id)]))
  }

  /** Checks the whole stream before anything changes. */
  async #verifyStream(source: RangeSource, options: IngestOptions): Promise<CheckedStream> {
    const { limits } = this.#target
    let header: RangeStreamHeader | undefined
    for await (const part of decodeRangeStream(source())) {
      if (part.kind === 'header') {
        header = part
        checkRange(header.range, limits)
        for (const family of header.columnFamilies) this.#target.checkFamily(family)
        if (options.within !== undefined && !rangeCovers(options.within, header.range)) {
          throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.ingestOutside'))
        }
      } else if (part.kind === 'entries') {
        for (const { key, value } of part.entries) {
          checkKey(key, 'key', limits)
          checkValue(value, limits)
        }
      } else if (header !== undefined) {
        const { range, columnFamilies } = header
        return { range, columnFamilies, entries: part.entries, bytes: part.bytes }
      }
    }
    assert(false, 'a range stream ends with a footer')
  }

  async #applyAtomically(source: RangeSource, stream: CheckedStream): Promise<void> {
    const operations = [...clearRange(stream), ...(await this.#findSupersededIds(stream)).map(deleteMarker)]
    await this.#secondPass(source, stream, async (puts) => {
      for (const put of puts) operations.push(put)
    })
    await this.#target.write(operations)
  }

  async #applyInSteps(source: RangeSource, stream: CheckedStream): Promise<void> {
    const supersededIds = await this.#findSupersededIds(stream)
    const id = (++this.#lastIngestNumber).toString(16).padStart(16, '0')
    this.#runningIds.add(id)
    this.#mayHaveMarkers = true
    try {
      await this.#target.write([...supersededIds.map(deleteMarker), putMarker(id, stream), ...clearRange(stream)])
      await this.#secondPass(source, stream, (puts) => this.#target.write(puts))
      await this.#target.write([deleteMarker(id)])
    } finally {
      this.#runningIds.delete(id)
    }
  }

  /** Reads the stream again, and passes its entries to `apply`. Throws if its header or totals have changed. */
  async #secondPass(
    source: RangeSource,
    firstPass: CheckedStream,
    apply: (puts: RawWriteOperation[]) => Promise<void>,
  ): Promise<void> {
    const expectedHeader = encodeHeaderPayload(firstPass)
    let matchesFirstPass = false
    for await (const part of decodeRangeStream(source())) {
      if (part.kind === 'header') {
        if (Buffer.compare(encodeHeaderPayload(part), expectedHeader) !== 0) break
      } else if (part.kind === 'entries') {
        const { columnFamily } = part
        if (part.entries.length === 0) continue
        await apply(part.entries.map(({ key, value }) => ({ kind: 'put', columnFamily, key, value })))
      } else {
        matchesFirstPass = part.entries === firstPass.entries && part.bytes === firstPass.bytes
      }
    }
    if (matchesFirstPass) return
    throw new SandboxError(
      'ENGINE_CORRUPTION',
      text('dataErrors.dataDamaged', { what: text('damageReasons.range.otherStream') }),
    )
  }

  /** Returns the ids of incomplete ingests whose whole range this stream replaces. */
  async #findSupersededIds(stream: RangeStreamHeader): Promise<string[]> {
    const families = new Set(stream.columnFamilies)
    return (await this.listIncomplete())
      .filter(
        (marker) =>
          rangeCovers(stream.range, marker.range) && marker.columnFamilies.every((name) => families.has(name)),
      )
      .map((marker) => marker.id)
  }

  async #runExclusively<T>(selection: RangeStreamHeader, work: () => Promise<T>): Promise<T> {
    for (const runningRange of this.#runningRanges) {
      const sharesFamily = runningRange.columnFamilies.some((name) => selection.columnFamilies.includes(name))
      if (!sharesFamily || !rangesOverlap(runningRange.range, selection.range)) continue
      throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.ingestOverlaps'))
    }
    this.#runningRanges.add(selection)
    try {
      return await work()
    } finally {
      this.#runningRanges.delete(selection)
    }
  }
}

function clearRange({ range, columnFamilies }: RangeStreamHeader): RawWriteOperation[] {
  return columnFamilies.map((columnFamily) => ({ kind: 'delete-range', columnFamily, range }))
}

function putMarker(id: string, stream: RangeStreamHeader): RawWriteOperation {
  return { kind: 'put', columnFamily: systemColumnFamily, key: markerKey(id), value: encodeHeaderPayload(stream) }
}

function deleteMarker(id: string): RawWriteOperation {
  return { kind: 'delete', columnFamily: systemColumnFamily, key: markerKey(id) }
}

function markerKey(id: string): Uint8Array {
  return new TextEncoder().encode(INGEST_MARKER_PREFIX + id)
}
