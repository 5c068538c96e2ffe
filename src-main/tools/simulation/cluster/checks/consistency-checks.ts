import { bytesToHex } from '#base/bytes/hex'
import { markCovered } from '#base/coverage-points'
import type { RoleNode } from '#database/cluster/node/role-node'
import { StoreNode } from '#database/store/store-node'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { SkipReason } from '#proto/sandbox/consistency_pb'

/**
 * Reports each difference that a store's consistency checks find. Simulated engines never corrupt data, so a difference
 * is a defect or a false alarm.
 */
export function watchConsistencyChecks(role: RoleNode, report: (message: Text, regionId: number) => void): void {
  if (!(role instanceof StoreNode)) return
  role.consistency.onResult(({ regionId, logIndex, difference, skipped, versionCount }) => {
    if (versionCount > 0n) markCovered('replicas compare their rows')
    if (skipped.some(({ reason }) => reason === SkipReason.NO_SNAPSHOT))
      markCovered('a replica misses a consistency check')
    if (difference === undefined) return
    const details = { region: Number(regionId), index: Number(logIndex), key: bytesToHex(difference.key) }
    report(text('violations.rowsDiffer', details), details.region)
  })
}
