import { compareBytes } from '#base/bytes/bytes'
import { isWithin } from '#database/engine/added/owned-keys'
import { decodeRaftRecord, META_FAMILY, raftRecordKey } from '#database/engine/apply/raft-record'
import { encodeRange, versionTimestamp } from '#database/engine/mvcc/version-codec'
import type { Replica } from '#database/model/replica'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import type { Failure } from '../run-events'

/**
 * Checks that a batch with rows of a region also has its new record. A test that waited for the consequences would need
 * a power loss between the very two batches.
 */
export function checkRecord(operations: readonly RawWriteOperation[], { id, range }: Replica): Failure | undefined {
  const storedRange = encodeRange(range)
  const rows = operations.filter((each) => each.columnFamily !== META_FAMILY && isWithin(storedRange, each))
  const record = operations.findLast(
    (each) => each.columnFamily === META_FAMILY && 'key' in each && compareBytes(each.key, raftRecordKey(id)) === 0,
  )
  if (rows.length === 0 || record?.kind === 'delete') return undefined
  const rule = { title: text('upperTests.recordApart'), expected: text('upperTests.rowsAndRecord') }
  if (record?.kind !== 'put') return { ...rule, actual: text('upperTests.noRecord') }
  const { maxAppliedTs } = decodeRaftRecord(record.value)
  const isOld = rows.some(
    (row) => row.kind === 'put' && row.columnFamily === 'default' && versionTimestamp(row.key) > maxAppliedTs,
  )
  return isOld ? { ...rule, actual: text('upperTests.oldRecord') } : undefined
}
