import type { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, type NodeLocation } from '#base/strings/host-port'
import { peerOn } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import { dingoError, dingoErrorHints, errnoOf } from '#database/rpc/errors/dingo-error'
import { messageOf } from '#database/rpc/messages/plain'
import { peerMessage, wireRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { Errno, StoreRegionInfoSchema, type StoreRegionInfo } from '#proto/dingodb/error_pb'
import { validLocation, type StoreServerMeta } from '../meta/store-meta-manager'

/** This store's id, and the lookup of every store's addresses. */
export type StoreLocations = Pick<StoreServerMeta, 'storeId' | 'serverLocationOf' | 'raftLocationOf'>

/** Describes the region for clients, which need every peer to have a valid location. */
export function storeRegionInfo(region: Replica, locations: StoreLocations): StoreRegionInfo {
  const peers = region.peers.flatMap((peer) => {
    const serverLocation = validLocation(peer.serverLocation) ?? locations.serverLocationOf(peer.storeId)
    // Omit a peer whose location is unknown: the client then looks up the region, whereas an empty location makes it exit.
    return serverLocation === undefined ? [] : [peerMessage({ ...peer, serverLocation })]
  })
  const { id: regionId, epoch: currentRegionEpoch, range } = region
  return messageOf(StoreRegionInfoSchema, { regionId, currentRegionEpoch, currentRange: wireRangeOf(range), peers })
}

/** Returns a store's address from the region's peers, otherwise from the cluster map. */
function serverLocationOfPeer(region: Replica, storeId: number, locations: StoreLocations): NodeLocation | undefined {
  const peerLocation = peerOn(region, storeId)?.serverLocation
  return validLocation(peerLocation) ?? locations.serverLocationOf(storeId)
}

/** Adds hints for clients: the leader's address to ERAFT_NOTLEADER, the current region to EREGION_VERSION. */
export function withHints(thrown: unknown, region: Replica, locations: StoreLocations): unknown {
  const errno = errnoOf(thrown)
  if (errno === Errno.ERAFT_NOTLEADER) return notLeaderErrorWithHints(thrown, region, locations)
  if (errno !== Errno.EREGION_VERSION || dingoErrorHints(thrown).storeRegionInfo !== undefined) return thrown
  const { fullText, details } = thrown as SandboxError
  const regionInfo = storeRegionInfo(region, locations)
  return dingoError(errno, fullText, { details, cause: thrown, storeRegionInfo: regionInfo })
}

function notLeaderErrorWithHints(thrown: unknown, region: Replica, locations: StoreLocations): SandboxError {
  const { storeId } = locations
  const reportedLeaderId = dingoErrorHints(thrown).storeId ?? 0
  const leaderId = reportedLeaderId > 0 ? reportedLeaderId : region.leaderStoreId
  // A former leader may still be recorded as leader. It must not redirect clients to itself.
  const isLeaderKnown = leaderId > 0 && leaderId !== storeId
  const leaderLocation = isLeaderKnown ? serverLocationOfPeer(region, leaderId, locations) : undefined
  const message =
    leaderLocation === undefined
      ? text('storeErrors.unknownLeader', { region: region.id })
      : text('storeErrors.otherLeaderAt', {
          region: region.id,
          store: text.node(leaderId),
          address: formatHostPort(leaderLocation),
        })
  return dingoError(Errno.ERAFT_NOTLEADER, message, {
    cause: thrown,
    details: { regionId: region.id },
    leaderLocation,
    // As in DingoDB, the store's own id means that the leader is unknown.
    storeId: leaderLocation === undefined ? storeId : leaderId,
  })
}
