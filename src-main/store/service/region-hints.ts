import type { MessageInitShape } from '@bufbuild/protobuf'
import type { PeerSchema } from '../../rpc/generated/dingodb/common_pb'
import { wireRangeOf } from '../../rpc/messages/region'
import type { SandboxError } from '../../shared/sandbox-error'
import { dingoError, dingoErrorHints, errnoOf } from '../../rpc/dingo-error'
import type { StoreRegionInfoSchema } from '../../rpc/generated/dingodb/error_pb'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { NodeLocation } from '../../shared/host-port'
import type { StoreServerMeta } from '../meta/store-meta-manager'
import { reachable } from '../meta/store-meta-manager'
import type { StoreRegion } from '../region/store-region'
import { formatHostPort } from '../../shared/host-port'
import { text } from '../../shared/words/text'

export type StoreLocations = Pick<StoreServerMeta, 'storeId' | 'serverLocationOf' | 'raftLocationOf'>

/** Describes the region for clients, which need every peer to have a valid location. */
export function storeRegionInfo(
  region: StoreRegion,
  locations: StoreLocations,
): MessageInitShape<typeof StoreRegionInfoSchema> {
  return {
    regionId: BigInt(region.id),
    currentRegionEpoch: { confVersion: BigInt(region.epoch.confVersion), version: BigInt(region.epoch.version) },
    currentRange: wireRangeOf(region.range),
    peers: region.peers.flatMap((peer): Array<MessageInitShape<typeof PeerSchema>> => {
      if (reachable(peer.serverLocation) !== undefined) return [peer]
      const serverLocation = locations.serverLocationOf(Number(peer.storeId))
      // Without the peer, the client looks up the region; without its location, it exits.
      if (serverLocation === undefined) return []
      return [{ storeId: peer.storeId, role: peer.role, serverLocation }]
    }),
  }
}

/** Returns a store's address from the region's peers, otherwise from the cluster map. */
function serverLocationOfPeer(
  region: StoreRegion,
  storeId: number,
  locations: StoreLocations,
): NodeLocation | undefined {
  const own = region.peers.find((peer) => Number(peer.storeId) === storeId)?.serverLocation
  return reachable(own) ?? locations.serverLocationOf(storeId)
}

/** Adds hints for clients: the leader's address to ERAFT_NOTLEADER, the current region to EREGION_VERSION. */
export function withHints(thrown: unknown, region: StoreRegion, locations: StoreLocations): unknown {
  const errno = errnoOf(thrown)
  if (errno === Errno.ERAFT_NOTLEADER) return notLeader(thrown, region, locations)
  if (errno !== Errno.EREGION_VERSION || dingoErrorHints(thrown).storeRegionInfo !== undefined) return thrown
  const { words, details } = thrown as SandboxError
  const info = storeRegionInfo(region, locations)
  return dingoError(errno, words, { details, cause: thrown, storeRegionInfo: info })
}

function notLeader(thrown: unknown, region: StoreRegion, locations: StoreLocations): SandboxError {
  const { storeId } = locations
  const reportedId = dingoErrorHints(thrown).storeId ?? 0
  const leaderId = reportedId > 0 ? reportedId : region.leaderStoreId
  // A former leader may still be recorded as leader. It must not redirect clients to itself.
  const isKnown = leaderId > 0 && leaderId !== storeId
  const leaderLocation = isKnown ? serverLocationOfPeer(region, leaderId, locations) : undefined
  const refused =
    leaderLocation === undefined
      ? text('storeErrors.unknownLeader', { region: region.id })
      : text('storeErrors.otherLeader', {
          region: region.id,
          store: `${String(leaderId)} (${formatHostPort(leaderLocation)})`,
        })
  return dingoError(Errno.ERAFT_NOTLEADER, refused, {
    cause: thrown,
    details: { regionId: region.id },
    leaderLocation,
    // Like DingoDB: its own id means that the leader is unknown.
    storeId: leaderLocation === undefined ? storeId : leaderId,
  })
}
