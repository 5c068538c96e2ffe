import type { KeyValue } from '#base/bytes/bytes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { MEM_ENGINE_MEBIBYTES } from '#database/model/rows/table-description'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { Op } from '#proto/dingodb/store_pb'
import type { TransactionRequest } from '../transactions/transaction-request'
import type { WriteDatum } from '../write-data'

/** The approximate heap overhead of one entry. If it were ignored, small rows would use many times the limit. */
const ENTRY_OVERHEAD_BYTES = 200

/** Limits the memory of all regions of a MemEngine. Regions that write at the same time can exceed it by one batch each. */
export class MemoryLimit {
  readonly #rawEngine: RawEngine

  constructor(rawEngine: RawEngine) {
    this.#rawEngine = rawEngine
  }

  /** Returns how many bytes new rows may still use. Old versions count until they are removed. */
  async freeBytes(): Promise<number> {
    const { columnFamilies } = await this.#rawEngine.properties()
    let remainingBytes = MEM_ENGINE_MEBIBYTES * 1024 * 1024
    for (const { storedBytes = 0, estimatedEntries = 0 } of columnFamilies) {
      remainingBytes -= storedBytes + estimatedEntries * ENTRY_OVERHEAD_BYTES
    }
    return Math.max(0, remainingBytes)
  }
}

/** Estimates the memory for the rows that a write adds. Deletions count as 0, so that a full engine can be emptied. */
export function bytesAddedByDatum(datum: WriteDatum): number {
  if (datum.kind === 'compare-and-set') return bytesOf(datum.entries.filter(({ value }) => value.length > 0))
  return 'entries' in datum ? bytesOf(datum.entries) : 0
}

/**
 * Estimates the memory that a transaction's request adds. Only a prewrite counts, so a transaction that has begun to
 * commit can always finish.
 */
export function bytesAddedByTransaction(request: TransactionRequest): number {
  if (request.case !== 'prewrite') return 0
  return bytesOf(request.value.mutations.filter(({ op }) => op === Op.Put || op === Op.PutIfAbsent))
}

const bytesOf = (entries: readonly KeyValue[]): number =>
  entries.reduce((sum, { key, value }) => sum + key.length + value.length + ENTRY_OVERHEAD_BYTES, 0)

/** Returns the error ESYSTEM_MEMORY_CAPACITY_FULL for a write that does not fit. */
export const memoryFull = (regionId: number): SandboxError =>
  dingoError(
    Errno.ESYSTEM_MEMORY_CAPACITY_FULL,
    text('storeErrors.memoryFull', { region: regionId, most: MEM_ENGINE_MEBIBYTES }),
    { details: { regionId } },
  )
