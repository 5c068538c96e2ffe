// Decides whether a store with damaged data can be restored from the other stores. It can if each of its regions has a
// leader and a majority without it.

import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { formatHostPort } from '#base/strings/host-port'
import { ALL_TENANTS, peerOn, type Region, type RegionEntry } from '#database/model/region'
import { canElectWithoutOneVoter } from '#database/raft/node/elect-without-lost-voter'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { regionEntryOf } from '#database/rpc/messages/region'
import { fetchRaftPosition } from '#database/rpc/raft-position'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { validLocation } from '../meta/store-meta-manager'
import type { StoreNodeOptions } from '../store-node-options'

/** The maximum wait for the other nodes. It is long because they may be starting, too. */
const MAX_WAIT_MS = 20_000
const POLL_INTERVAL_MS = 1_000
const CALL_TIMEOUT_MS = 3_000
const MAX_CONCURRENT_CHECKS = 16

/** Whether the coordinators want the store to have a replica of the region. */
export const isAssignedTo = (entry: RegionEntry, storeId: number): boolean =>
  !['REGION_TOMBSTONE', 'REGION_DELETING', 'REGION_DELETED'].includes(entry.state) &&
  peerOn(entry, storeId) !== undefined

/** Whether a region is new, and no leader has reported it yet. A region that comes from a split has data from the start. */
export const isNewAndEmpty = ({ state, epoch }: RegionEntry): boolean => state === 'REGION_NEW' && epoch.version === 1

/** A store that asks the others whether they have its data. */
export type RestoreCheckContext = Pick<StoreNodeOptions, 'env' | 'storeId' | 'coordinators' | 'stores'> & {
  readonly hasRegions: boolean
}

/**
 * Returns a copy of a damage error with `canRestore` in its details: whether all regions of the store have a leader and
 * a majority without it. Polls the other stores for up to 20 seconds.
 * @param damage the error of the Raft log or the raw engine. With `canContinue` in its details, the wait ends as soon
 * as a region turns out to have too few replicas
 */
export async function withRestoreCheck(
  damage: SandboxError,
  store: RestoreCheckContext,
  signal: AbortSignal,
): Promise<SandboxError> {
  const { stores, env } = store
  const deadlineMs = env.clock.monotonicMs() + MAX_WAIT_MS
  let canRestore = false
  while (stores !== undefined && !canRestore && !signal.aborted && env.clock.monotonicMs() < deadlineMs) {
    canRestore = await canRestoreFromPeers(store, stores)
    if (damage.details['canContinue'] === true && (await hasUnrestorableRegion(store))) break
    if (!canRestore) await env.clock.sleep(POLL_INTERVAL_MS, signal).catch(() => undefined)
  }
  const { code, text: message = damage.message, details, cause } = damage
  return new SandboxError(code, message, {
    advice: text('advice.startOthers'),
    details: { ...details, canRestore },
    cause,
  })
}

/** Whether a region on the store's disk has too few other replicas to restore it. False if the coordinators do not answer. */
async function hasUnrestorableRegion({ storeId, coordinators }: RestoreCheckContext): Promise<boolean> {
  const request = { tenantId: BigInt(ALL_TENANTS) }
  const response = await coordinators
    .call(CoordinatorService.method.getRegionMap, request, { timeoutMs: CALL_TIMEOUT_MS })
    .catch(() => undefined)
  return (response?.regionmap?.regions ?? [])
    .map(regionEntryOf)
    .filter((entry) => isAssignedTo(entry, storeId) && entry.storeEngine !== 'STORE_ENG_MEMORY')
    .some(({ peers }) => !canElectWithoutOneVoter(peers.length))
}

/** Asks once whether all regions of a store have a leader and a majority without it. Never rejects. */
export async function canRestoreFromPeers(
  { storeId, coordinators, hasRegions }: RestoreCheckContext,
  stores: RpcChannels,
): Promise<boolean> {
  const options = { timeoutMs: CALL_TIMEOUT_MS }
  const hasLeaderAndQuorum = async ({ id, peers }: Region): Promise<boolean> => {
    const voters = peers.filter(({ role }) => role === 'voter')
    const others = voters.filter((peer) => peer.storeId !== storeId && validLocation(peer.serverLocation) !== undefined)
    const positions = await Promise.all(
      others.map(async ({ serverLocation }) =>
        fetchRaftPosition(stores.to(formatHostPort(serverLocation)), id, options),
      ),
    )
    // A leader may not have noticed yet that it has lost its majority. Without one, the replica could not be restored.
    const responses = positions.filter((position) => position !== undefined && position.lastIndex > 0)
    const highestTerm = maxOf(responses.map((position) => position?.term ?? 0))
    return (
      responses.length * 2 > voters.length &&
      responses.some((position) => position?.isLeader === true && position.term === highestTerm)
    )
  }
  try {
    const { regionmap } = await coordinators.call(
      CoordinatorService.method.getRegionMap,
      { tenantId: BigInt(ALL_TENANTS) },
      options,
    )
    const entries = (regionmap?.regions ?? []).map(regionEntryOf)
    // New, empty regions are skipped: their other replicas may wait for this store before they elect a first leader.
    const ownRegions = entries.filter((entry) => isAssignedTo(entry, storeId) && !isNewAndEmpty(entry))
    // The restart empties a region of MemEngine in any case.
    const onDisk = ownRegions.filter(({ storeEngine }) => storeEngine !== 'STORE_ENG_MEMORY')
    // Coordinators that lost their data know no regions.
    if (hasRegions && regionmap?.regions.length === 0) return false
    const semaphore = new Semaphore(MAX_CONCURRENT_CHECKS)
    return (await Promise.all(onDisk.map((region) => semaphore.run(() => hasLeaderAndQuorum(region))))).every(Boolean)
  } catch {
    // The coordinators do not answer, or have no leader.
    return false
  }
}

/**
 * Refuses work on a replica that has diverged from its group.
 * @throws SandboxError DINGODB_ERROR EREGION_STATE
 */
export function checkNotDiverged({ diverged }: Pick<StoreNodeOptions, 'diverged'>, regionId: number): void {
  if (diverged?.has(regionId) !== true) return
  const groups = text('dataErrors.region', { region: regionId })
  throw dingoError(Errno.EREGION_STATE, text('dataErrors.diverged', { groups }), {
    advice: text('dataErrors.divergedAdvice'),
    details: { regionId },
  })
}
