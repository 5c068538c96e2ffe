import type { KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { murmurHash } from '#base/bytes/murmur-hash'
import { groupBy } from '#base/collections'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { takeBatch } from '#database/client/calls/call-sizes'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'
import { MAX_BATCHES_IN_FLIGHT } from '#tools/row-files/common/import-batches'

/** The recent batches kept per partition. Batches finish in any order, so the newest sample may not be the newest write. */
const MAX_BATCHES_PER_PARTITION = 2 * MAX_BATCHES_IN_FLIGHT
/** The margin before a row's expiry in which it is not checked, because the store's clock decides when it expires. */
const MAX_CLOCK_SKEW_MS = 10_000

interface WrittenRow extends ExpiringPair {
  readonly line: number
  /** All keys that the row may have. */
  readonly keys: readonly Uint8Array[]
}

interface Sample extends Omit<WrittenRow, 'value'> {
  readonly bytes: number
  readonly checksum: number
}

/** The rows of a batch in one partition that the import has not replaced since, by key in hex. */
type BatchSamples = Map<string, Sample>

/**
 * Notices that a store without replication has lost rows of an import. A restart loses either all writes or the newest ones, so
 * it is enough to check one row of each recent batch. Such a table has one region for each partition.
 */
export class LostWriteDetector {
  readonly #batchesByPartition = new Map<string, readonly BatchSamples[]>()

  /** Remembers the written rows of a batch. */
  add(rows: readonly WrittenRow[]): void {
    for (const [partition, partitionRows] of groupBy(rows, ({ key }) => bytesToHex(key.subarray(0, USER_KEY_OFFSET)))) {
      const batch: BatchSamples = new Map()
      for (const { value, ...row } of partitionRows)
        batch.set(bytesToHex(row.key), { ...row, bytes: value.length, checksum: murmurHash(value, 0) })
      const earlierBatches = this.#batchesByPartition.get(partition)?.filter(({ size }) => size > 0) ?? []
      this.#batchesByPartition.set(partition, [...earlierBatches, batch].slice(-MAX_BATCHES_PER_PARTITION))
    }
  }

  /** Forgets the samples that the given rows are about to overwrite. */
  forget(rows: readonly WrittenRow[]): void {
    const keys = rows.map(({ key }) => bytesToHex(key))
    for (const batch of this.#allBatches()) for (const key of keys) batch.delete(key)
  }

  /**
   * Reads back one row of each recent batch, and throws if it is missing or different.
   * @param read returns the stored pairs of the rows that exist, by line
   * @throws SandboxError CLIENT_ROWS_LOST; the errors of `read`
   */
  async check(
    clock: Clock,
    read: (samples: readonly Sample[]) => Promise<ReadonlyMap<number, KeyValue>>,
  ): Promise<void> {
    const mustExist = ({ expiresAtMs = Infinity }: Sample) => expiresAtMs > clock.wallTimeMs() + MAX_CLOCK_SKEW_MS
    const samplesToCheck = this.#allBatches().flatMap((batch) => {
      for (const sample of batch.values()) if (mustExist(sample)) return { batch, sample }
      return []
    })
    while (samplesToCheck.length > 0) {
      const chunk = samplesToCheck.splice(0, takeBatch(samplesToCheck, Infinity, ({ sample }) => sample.bytes).length)
      const storedPairs = await read(chunk.map(({ sample }) => sample))
      for (const { batch, sample } of chunk) {
        const value = storedPairs.get(sample.line)?.value
        if (value !== undefined && murmurHash(value, 0) === sample.checksum) continue
        // This is no loss if another batch replaced the row during the read, or the row has expired.
        if (!batch.has(bytesToHex(sample.key)) || !mustExist(sample)) continue
        throw new SandboxError('CLIENT_ROWS_LOST', text('tableErrors.rowsLost', { line: String(sample.line) }))
      }
    }
  }

  #allBatches(): BatchSamples[] {
    return [...this.#batchesByPartition.values()].flat()
  }
}
