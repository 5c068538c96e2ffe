import { compareBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { OperationOptions } from '#database/client/cluster-client'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { keyRangeOf } from '#database/rpc/messages/region'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { SkipReason, type CheckResult, type SkippedReplica } from '#proto/sandbox/consistency_pb'
import type { ClusterReader } from '../cluster-reader'
import { keyViewOf, type TableNames } from '../keys/key-view'
import { clusterFactsOf, type RegionFacts } from '../regions/region-facts'
import { countReplicas, describeLacking, describeRepair, describeUncounted, type ReplicaCounts } from './count-replicas'
import { differingRowOf } from './differing-row'

const MAX_PARALLEL_CHECKS = 4
/** The error codes that end the whole comparison, because they would be the same for every region. */
const fatalCodes: ReadonlySet<string> = new Set([
  'CANCELLED',
  'CLIENT_CLOSED',
  'CLIENT_READ_ONLY',
  'RPC_FAILED',
  'INTERNAL',
])

/** The result of comparing the rows of one region's replicas. */
export interface RegionRowComparison {
  readonly regionId: number
  readonly tableName: string | undefined
  /** The verdict. It is `equal` only if all replicas were compared, and `single` if the region has only one. */
  readonly outcome: 'equal' | 'different' | 'incomplete' | 'single'
  /** The log entry at which the replicas were compared; undefined if the check did not run. */
  readonly logIndex?: number | undefined
  readonly comparedStoreIds: readonly number[]
  /** The number of stored versions that were found equal. */
  readonly versionCount: number
  /** One sentence for each reason why replicas were not compared. */
  readonly notCompared: readonly Text[]
  readonly difference?: DifferingRow
  /** Whether only the numbers of versions and bytes were compared, as in DingoDB. */
  readonly onlyNumbers?: boolean
  /** Whether only the first and last rows were compared, because the replicas drop old versions by themselves. */
  readonly onlyEnds?: boolean
  /** The stores that lack rows, and sentences that give the evidence and the repair. */
  readonly lacking?: { readonly storeIds: readonly number[]; readonly description: readonly Text[] }
}

/** The selection of regions to compare, by default all. `timeoutMs` applies to each region. */
export interface RowComparisonOptions extends Pick<OperationOptions, 'signal' | 'timeoutMs'> {
  readonly regionId?: number | undefined
  /** The store on which the selected regions must have a replica. */
  readonly storeId?: number | undefined
  /** The text that the names of the selected tables must contain, ignoring case. */
  readonly table?: string | undefined
  readonly onProgress?: (doneCount: number, total: number) => void
}

/**
 * Runs a consistency check of each selected region. A region that splits meanwhile gets one result for each part.
 * DingoDB has no such check, so its replicas are counted.
 *
 * @throws SandboxError CLIENT_NOT_FOUND, CLIENT_READ_ONLY, CANCELLED, and the
 * errors of {@link ClusterReader.maps}
 */
export async function compareReplicaRows(
  reader: ClusterReader,
  options: RowComparisonOptions = {},
): Promise<readonly RegionRowComparison[]> {
  const { regionId, storeId, table = '', onProgress, ...callOptions } = options
  if (regionId !== undefined) await reader.client.regions.get(regionId, callOptions)
  reader.invalidateAll()
  const { facts, maps } = await clusterFactsOf(await reader.withCurrentLeaders(await reader.maps()), reader.clock)
  const selectedRegions = facts.filter(
    ({ entry, storeIds, tableName = '' }) =>
      (regionId === undefined || entry.id === regionId) &&
      (storeId === undefined || storeIds.includes(storeId)) &&
      tableName.toLowerCase().includes(table.toLowerCase()),
  )
  const semaphore = new Semaphore(MAX_PARALLEL_CHECKS)
  let doneCount = 0
  const compare = async (region: RegionFacts) => {
    const parts = await semaphore.run(() => compareRegion(reader, region, maps.names, callOptions))
    onProgress?.(++doneCount, selectedRegions.length)
    return parts
  }
  return (await Promise.all(selectedRegions.map(compare))).flat()
}

async function compareRegion(
  reader: ClusterReader,
  region: RegionFacts,
  names: TableNames,
  callOptions: OperationOptions,
): Promise<readonly RegionRowComparison[]> {
  const { entry, tableName, storeIds, concerns } = region
  const uncheckedResult = (outcome: 'incomplete' | 'single', reason: Text): RegionRowComparison => ({
    regionId: entry.id,
    tableName,
    outcome,
    comparedStoreIds: [],
    versionCount: 0,
    notCompared: [reason],
  })
  if (storeIds.length < 2) return [uncheckedResult('single', text('rowComparison.single'))]
  if (concerns.includes('no-leader')) return [uncheckedResult('incomplete', text('rowComparison.noLeader'))]
  const parts: RegionRowComparison[] = []
  try {
    if (!reader.capabilities.ownNodes)
      return [
        { ...comparisonOfCounts(entry.id, await countReplicas(reader.client, entry, callOptions), names), tableName },
      ]
    for (let key = entry.range.start; compareBytes(key, entry.range.end) < 0;) {
      const result = await reader.client.regions.checkConsistency(key, callOptions)
      parts.push({ ...comparisonOf(result, reader, names), tableName })
      key = keyRangeOf(result.range).end
    }
  } catch (thrown) {
    const { code, fullText } = SandboxError.from(thrown)
    if (fatalCodes.has(code)) throw thrown
    parts.push(uncheckedResult('incomplete', text('rowComparison.failed', { reason: fullText })))
  }
  return parts
}

function comparisonOf(
  result: CheckResult,
  { nodeNames }: ClusterReader,
  names: TableNames,
): Omit<RegionRowComparison, 'tableName'> {
  const { difference, skipped, comparedStoreIds } = result
  const notCompared = skipped.map((each) => describeSkipReason(each, nodeNames.short(Number(each.storeId))))
  const commonFields = {
    regionId: Number(result.regionId),
    logIndex: Number(result.logIndex),
    comparedStoreIds: comparedStoreIds.map(Number),
    versionCount: Number(result.versionCount),
    notCompared,
  }
  if (difference !== undefined)
    return { ...commonFields, outcome: 'different', difference: differingRowOf(difference, names) }
  if (skipped.length > 0) return { ...commonFields, outcome: 'incomplete' }
  if (comparedStoreIds.length > 1) return { ...commonFields, outcome: 'equal' }
  return { ...commonFields, outcome: 'single', notCompared: [text('rowComparison.single')] }
}

function comparisonOfCounts(
  regionId: number,
  result: ReplicaCounts,
  names: TableNames,
): Omit<RegionRowComparison, 'tableName'> {
  const { counts, logIndex, lackingStoreIds: storeIds } = result
  const notCompared = describeUncounted(result).map((reason) => text('rowComparison.count.notChecked', { reason }))
  const comparedStoreIds = counts.map(({ storeId }) => storeId)
  const [store] = storeIds
  const onlyEnds = counts.length > 0 && (store === undefined ? logIndex === undefined : result.lackedRows !== undefined)
  const commonFields = { regionId, logIndex, comparedStoreIds, notCompared, onlyNumbers: !onlyEnds, onlyEnds }
  if (store === undefined) {
    const outcome = notCompared.length > 0 ? 'incomplete' : 'equal'
    return { ...commonFields, outcome, versionCount: onlyEnds ? 0 : (counts[0]?.versions ?? 0) }
  }
  const description = [
    ...describeLacking(result, (key) => text.key(keyViewOf(key, names).text)),
    describeRepair(regionId, store, result),
  ]
  return { ...commonFields, outcome: 'different', versionCount: 0, lacking: { storeIds, description } }
}

function describeSkipReason({ reason, errmsg }: SkippedReplica, store: string): Text {
  if (reason === SkipReason.NO_ANSWER) return text('rowComparison.skipped.noAnswer', { store })
  if (reason === SkipReason.NO_SNAPSHOT) return text('rowComparison.skipped.noSnapshot', { store })
  return text('rowComparison.skipped.failed', { store, reason: errmsg })
}
