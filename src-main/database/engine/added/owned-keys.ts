import { keyAfter } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains, rangeCovers, type KeyRange } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/database/text'
import { META_FAMILY, raftRecordKey } from '../apply/raft-record'
import { encodeRange } from '../mvcc/version-codec'

/** The keys in the column family `meta` that begin with `ENGINE_`, which added engines may use as they like. */
const FREE_META_RANGE = { start: new TextEncoder().encode('ENGINE_'), end: new TextEncoder().encode('ENGINE`') }

/** Whether an operation changes only keys of this range. */
export const isWithin = (range: KeyRange, operation: RawWriteOperation): boolean =>
  operation.kind === 'delete-range' ? rangeCovers(range, operation.range) : rangeContains(range, operation.key)

/** The keys of the shared raw engine that an added Engine may change. A wrong range must not delete other tables. */
export class OwnedKeys {
  readonly #rangesByRegion = new Map<number, { readonly rows: KeyRange; readonly record: KeyRange }>()

  add({ id, range }: Replica): void {
    const key = raftRecordKey(id)
    this.#rangesByRegion.set(id, { rows: encodeRange(range), record: { start: key, end: keyAfter(key) } })
  }

  delete(regionId: number): void {
    this.#rangesByRegion.delete(regionId)
  }

  /** Checks all operations of a batch. @throws SandboxError INVALID_ARGUMENT if one changes another key */
  check(operations: readonly RawWriteOperation[]): void {
    let owner: { readonly rows: KeyRange; readonly record: KeyRange } | undefined
    for (const operation of operations) {
      const { kind, columnFamily } = operation
      const part = columnFamily === META_FAMILY ? 'record' : 'rows'
      // Most batches stay within one region.
      if (owner !== undefined && isWithin(owner[part], operation)) continue
      if (part === 'record' && isWithin(FREE_META_RANGE, operation)) continue
      owner = [...this.#rangesByRegion.values()].find((ranges) => isWithin(ranges[part], operation))
      if (owner === undefined)
        throw new SandboxError('INVALID_ARGUMENT', text('addedEngines.foreignKey', { kind, columnFamily }))
    }
  }
}
