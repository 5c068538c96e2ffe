// DingoDB changes the members of a region that was split or merged only if the leading coordinator has a report of each
// replica (ChangePeerRegionWithJob in coordinator_control_coor.cc). It keeps the last report of a wiped store until that
// store reports a replica again. So the store must leave all such regions first, or it can never leave them.

import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { peerOn } from '#database/model/region'
import type { Store } from '#database/model/store'
import { text } from '#locales/tools/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { ClusterMaps } from '../cluster-reader'
import type { RegionDifference } from '../comparison/common/region-differences'
import { ignoreCallFailure } from '../coverage'
import { contactStore } from '../nodes/store-identity'
import { isIncomplete, readRegionMap } from '../regions/region-map'
import { mayHaveInheritedRows } from './prepare-copy'

/** Marks the missing replicas of DingoDB whose removal needs a report that the coordinators no longer have. */
export function markIrremovable(
  differences: readonly RegionDifference[],
  { regions, reports }: Pick<ClusterMaps, 'regions' | 'reports'>,
): readonly RegionDifference[] {
  if (differences.length === 0 || reports.isPending === true || reports.tooLarge !== undefined) return differences
  const changedIds = new Set(regions.flatMap(({ entry }) => (mayHaveInheritedRows(entry) ? entry.id : [])))
  return differences.map((difference) => {
    const { kind, regionId = 0, storeId = 0 } = difference
    const needsReport = kind === 'missing-replica' && changedIds.has(regionId)
    return needsReport && reports.get(storeId)?.regions.get(regionId) === undefined
      ? { ...difference, isIrremovable: true }
      : difference
  })
}

/**
 * Refuses to give a wiped store its first replica while it is still a member of a region that was split or merged.
 * @throws SandboxError CLIENT_UNSAFE_MOVE; the errors of the client
 */
export async function requireNoLostMembership(
  client: ClusterClient,
  store: Store,
  signal: AbortSignal | undefined,
): Promise<void> {
  // The change itself reports a store that does not answer.
  const answer = await contactStore(client, store, { signal })
    .then((node) => node.debug(DebugType.STORE_REGION_META_STAT, [], { signal }))
    .catch(ignoreCallFailure)
  const { leaderCount = 0, followerCount = 0 } = answer?.regionMetaStat ?? {}
  if (answer === undefined || leaderCount + followerCount > 0) return
  const region = (await readRegionMap(client, { signal })).find(
    ({ entry }) => mayHaveInheritedRows(entry) && !isIncomplete(entry) && peerOn(entry, store.id) !== undefined,
  )?.entry.id
  if (region === undefined) return
  throw new SandboxError(
    'CLIENT_UNSAFE_MOVE',
    [text('regionErrors.replicaMissing', { region, store: text.node(store.id) }), text('regionErrors.removalExpires')],
    { advice: text('regionErrors.removeMissing'), details: { regionId: region, storeToRemove: store.id } },
  )
}
