import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RowValue } from '#database/model/rows/cells'
import { changeRow } from '#database/model/rows/change-row'
import { decodeRow } from '#database/model/rows/decode-row'
import { encodeRow } from '#database/model/rows/encode-row'
import { rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import type { KeyspaceCalls } from '#test/support/screen-calls'
import type { KeyLine, KeyLineOptions, KeySegment } from '#tools/inspection/keys/key-line'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import type { PairPageRequest, PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { apiError, type FakeApi } from './fake-api'
import { keyBytes, keyView } from './key-views'

type Answer<Method extends 'page' | 'delete' | 'restore' | 'compareAndSet'> = Awaited<ReturnType<KeyspaceCalls[Method]>>

interface RowInput {
  readonly tableId: number
  readonly cells: ReadonlyArray<RowValue | undefined>
  readonly replaced?: KeyValue
}

/** A fake cluster's keys. */
export class FakeKeyspace {
  segments: readonly KeySegment[] = []
  /** A page gets no more at once. */
  mostSegments = Infinity
  /** Those with columns, by id. */
  readonly tables = new Map<number, RowTable>()
  /** Expiry times by key in hex; undefined if the cluster does not report it. */
  readonly expiries = new Map<string, number | undefined>()
  /** Whether a deletion returns the value, as for DingoDB. */
  returnsCopies = false
  readonly #pairs = new Map<string, PairView>()
  readonly #deleted: Array<PairView | undefined> = []

  constructor(door: FakeApi) {
    const answers: Record<string, (input: never) => unknown> = {
      'keyspace.line': (choice: KeyLineOptions) => this.#line(choice),
      'keyspace.prefixes': ({ tableId, text }: { tableId: number; text: string }) => {
        const partitions = this.segments.filter((segment) => segment.tableId === tableId)
        return { tableName: `t${tableId}`, prefixes: partitions.map(({ regionId }) => keyBytes(regionId, text)) }
      },
      'inspection.locate': ({ nodeId }: { nodeId: number }) => ({ nodeId, places: [] }),
      'keyspace.page': (request: PairPageRequest) => this.#page(request),
      'keyspace.resolve': ({ key }: { key: KeyInput }) => keyView(bytesOf(key)),
      'keyspace.value': ({ key }: { key: KeyInput }) => {
        const found = this.at(bytesOf(key))
        return { key: keyView(bytesOf(key)), value: found && wholeOf(found), regionId: 1, row: found?.row }
      },
      'keyspace.encodeRow': ({ tableId, cells, replaced }: RowInput) => {
        try {
          if (replaced === undefined) {
            const row = this.#encode(
              tableId,
              cells.map((cell) => cell ?? null),
            )
            return { key: keyView(row.key), value: row.value }
          }
          const old = { key: replaced.key.subarray(keyBytes(0, '').length), value: replaced.value }
          return { key: keyView(replaced.key), value: changeRow(this.#format(tableId), old, cells, 1) }
        } catch (thrown) {
          throw apiError(SandboxError.from(thrown).serialize())
        }
      },
      'keyspace.expiry': ({ key }: { key: KeyInput }) => {
        const hex = bytesToHex(bytesOf(key))
        return this.expiries.has(hex) ? this.expiries.get(hex) : null
      },
      'keyspace.delete': ({ key }: { key: KeyInput }) => {
        const hex = bytesToHex(bytesOf(key))
        const old = this.#pairs.get(hex)
        this.#pairs.delete(hex)
        this.#deleted.push(old)
        const copy = this.returnsCopies && old && { copy: wholeOf(old) }
        return {
          timestamp: BigInt(this.#deleted.length - 1),
          ...copy,
        } satisfies Answer<'delete'>
      },
      'keyspace.restore': ({ key, deletedAt }: { key: KeyInput; deletedAt: bigint }) => {
        const old = this.#deleted[Number(deletedAt)]
        const isRewritten = this.at(bytesOf(key)) !== undefined
        if (old !== undefined && !isRewritten) this.add(old)
        return { result: isRewritten ? 'rewritten' : 'restored' } satisfies Answer<'restore'>
      },
      'keyspace.compareAndSet': (input: { key: KeyInput; expected?: Uint8Array; value?: Uint8Array }) => {
        const present = this.at(bytesOf(input.key))
        const isSet =
          present === undefined || input.expected === undefined
            ? present === input.expected
            : compareBytes(wholeOf(present), input.expected) === 0
        if (isSet && input.value !== undefined) this.set(bytesOf(input.key), input.value)
        else if (isSet) this.remove(bytesOf(input.key))
        return { isSet } satisfies Answer<'compareAndSet'>
      },
    }
    for (const [name, answer] of Object.entries(answers)) door.answers.set(name, answer)
  }

  at(key: Uint8Array): PairView | undefined {
    return this.#pairs.get(bytesToHex(key))
  }

  add(...pairs: readonly PairView[]): void {
    for (const pair of pairs) this.#pairs.set(bytesToHex(pair.key.bytes), pair)
  }

  remove(key: Uint8Array): void {
    this.#pairs.delete(bytesToHex(key))
  }

  set(key: Uint8Array, value: Uint8Array): void {
    const view = keyView(key)
    const { tableId = 0 } = view
    const userKey = key.subarray(keyBytes(0, '').length)
    const row = this.tables.has(tableId) ? decodeRow(this.#format(tableId), userKey, value) : undefined
    this.add({ key: view, value, valueBytes: value.length, row: row && { ...row, tableId, shortened: [] } })
  }

  /** Adds a row in the first partition of a table with columns. @returns its key */
  addRow(tableId: number, ...cells: readonly RowValue[]): Uint8Array {
    const { key, value } = this.#encode(tableId, cells)
    this.set(key, value)
    return key
  }

  #line({ tableId, from }: KeyLineOptions): KeyLine {
    const ownId = (segment: KeySegment) => segment.startKey.tableId ?? segment.tableId ?? 0
    const isOfTable = tableId !== undefined && this.segments.length > this.mostSegments
    const chosen = isOfTable ? this.segments.filter((segment) => ownId(segment) === tableId) : this.segments
    const isBefore = ({ startKey }: KeySegment) => from !== undefined && compareBytes(startKey.bytes, from) <= 0
    const first = Math.max(0, chosen.findLastIndex(isBefore))
    const keyCounts = new Map<number, number>()
    for (const segment of this.segments) {
      keyCounts.set(ownId(segment), (keyCounts.get(ownId(segment)) ?? 0) + (segment.keyCount ?? 0))
    }
    return {
      tableId: isOfTable ? tableId : undefined,
      segments: chosen.slice(first, first + this.mostSegments),
      regionCount: chosen.length,
      keyCounts,
    }
  }

  #encode(tableId: number, cells: readonly RowValue[]) {
    const { key, value } = encodeRow(this.#format(tableId), cells, { codecVersion: 1, schemaVersion: 1 })
    const prefix = keyBytes(tableId * 100, '')
    return { key: Uint8Array.of(...prefix, ...key), value }
  }

  #format(tableId: number) {
    return rowFormatOf(this.tables.get(tableId)?.columns ?? [], new TimeZone('UTC'))
  }

  #page({ from, rangeStart, rangeEnd, limit }: PairPageRequest): Answer<'page'> {
    const found = [...this.#pairs.values()]
      .filter(({ key: { bytes } }) => compareBytes(bytes, from) >= 0 && compareBytes(bytes, rangeStart) >= 0)
      .filter(({ key: { bytes } }) => rangeEnd.length === 0 || compareBytes(bytes, rangeEnd) < 0)
      .sort((one, other) => compareBytes(one.key.bytes, other.key.bytes))
    return {
      pairs: found.slice(0, limit).map((pair) => ({ ...pair, checksum: crc32c(wholeOf(pair)) })),
      tables: [...this.tables.values()],
      nextKey: found[limit]?.key.bytes,
      check: undefined,
    }
  }
}

/** Table keys are in the first partition. */
function bytesOf(key: KeyInput): Uint8Array {
  if (key.kind === 'raw') return hexToBytes(key.hex) ?? new Uint8Array(0)
  if (key.kind === 'row') throw new Error('The fake has no tables with columns.')
  const userKey = typeof key.text === 'string' ? key.text : new TextDecoder().decode(hexToBytes(key.text.hex))
  return keyBytes(key.tableId * 100, userKey)
}

/** Fills a shortened value with zeros. */
function wholeOf({ value, valueBytes }: PairView): Uint8Array {
  const whole = new Uint8Array(valueBytes)
  whole.set(value)
  return whole
}
