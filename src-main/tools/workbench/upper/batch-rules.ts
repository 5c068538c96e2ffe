// The rules that each batch of an Engine must follow. A test that waited for their consequences would need luck: a power
// loss between two batches, or another engine's table in the very range.

import { compareBytes } from '#base/bytes/bytes'
import { decodeRaftRecord, META_FAMILY, raftRecordKey } from '#database/engine/apply/raft-record'
import { encodeRange, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { rangeContains, rangeCovers } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import { bytesLiteral, formatRange } from '#database/raw-engines/operations/operation-text'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/text'
import type { Failure } from '../run-events'
import { toBytes } from './upper-operation'

/** The keys in the column family `meta` that begin with `ENGINE_`, which added engines may use as they like. */
const FREE_META_RANGE = { start: toBytes('ENGINE_'), end: toBytes('ENGINE`') }

/** Returns the rule that a batch breaks, if any. `regions` are all that the engine serves. */
export function checkBatch(operations: readonly RawWriteOperation[], regions: readonly Replica[]): Failure | undefined {
  const foreign = new Set(
    operations.filter((each) => each.columnFamily !== META_FAMILY || !isWithin(FREE_META_RANGE, each)),
  )
  for (const { id, range } of regions) {
    const storedRange = encodeRange(range)
    const rows = operations.filter((each) => each.columnFamily !== META_FAMILY && isWithin(storedRange, each))
    const records = operations.filter(
      (each) => each.columnFamily === META_FAMILY && 'key' in each && compareBytes(each.key, raftRecordKey(id)) === 0,
    )
    const failure = checkRecord(rows, records.at(-1))
    if (failure !== undefined) return failure
    for (const own of [...rows, ...records]) foreign.delete(own)
  }
  const [first] = foreign
  if (first === undefined) return undefined
  const keys = first.kind === 'delete-range' ? formatRange(first.range) : bytesLiteral(first.key)
  return {
    title: text('upperTests.foreignKey'),
    expected: text('upperTests.ownKeys'),
    actual: `${first.kind} ${first.columnFamily} ${keys}`,
  }
}

function checkRecord(rows: readonly RawWriteOperation[], record: RawWriteOperation | undefined): Failure | undefined {
  if (rows.length === 0 || record?.kind === 'delete') return undefined
  const rule = { title: text('upperTests.recordApart'), expected: text('upperTests.rowsAndRecord') }
  if (record?.kind !== 'put') return { ...rule, actual: text('upperTests.noRecord') }
  const { maxAppliedTs } = decodeRaftRecord(record.value)
  const isOld = rows.some(
    (row) => row.kind === 'put' && row.columnFamily === 'default' && versionTimestamp(row.key) > maxAppliedTs,
  )
  return isOld ? { ...rule, actual: text('upperTests.oldRecord') } : undefined
}

const isWithin = (range: Replica['range'], operation: RawWriteOperation): boolean =>
  operation.kind === 'delete-range' ? rangeCovers(range, operation.range) : rangeContains(range, operation.key)
