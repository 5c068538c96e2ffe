import { maxBigInt } from '#base/collections'
import type { RawReader } from '../raw-engines/raw-engine'
import { readRaftRecord } from './apply/raft-record'

/**
 * Returns the timestamp at which a read sees all writes that a region has applied, and no later one; and its
 * `historyStartTs`. Both come from the region's record, which is written in one batch with the rows.
 * @throws SandboxError the errors of the raw engine
 */
export async function readStoredReadPoint(
  rawEngine: RawReader,
  regionId: number,
): Promise<{ readonly timestamp: bigint; readonly historyStartTs: bigint }> {
  const { maxAppliedTs, historyStartTs = 0n } = await readRaftRecord(rawEngine, regionId)
  return { timestamp: maxBigInt(maxAppliedTs, historyStartTs), historyStartTs }
}
