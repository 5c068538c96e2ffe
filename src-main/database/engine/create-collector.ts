import type { KeyRange } from '../model/key-range'
import type { RawEngine } from '../raw-engines/raw-engine'
import { RegionCollector, type CollectedReplica, type Collector } from './mvcc/region-collector'
import { encodeRange } from './mvcc/version-codec'
import { TransactionCollector, type TransactionalReplica } from './transactions/transaction-collector'
import { isTransactional } from './transactions/transaction-records'

type Replica = Pick<CollectedReplica, 'bounds' | 'wallTimeMs' | 'write'> &
  Pick<TransactionalReplica, 'appliedIndex' | 'transactions'>

/**
 * Creates the garbage collector for a raw or transactional region.
 * @param range the region's range of user keys, which must not change while the collector is in use
 */
export function createCollector(rawEngine: RawEngine, range: KeyRange, replica: Replica): Collector {
  const collectedReplica = { ...replica, rawEngine, range: () => encodeRange(range) }
  return isTransactional(range) ? new TransactionCollector(collectedReplica) : new RegionCollector(collectedReplica)
}
