import { formatLocation } from '#database/client/regions/region-route'
import { CoordinatorState } from '#proto/dingodb/common_pb'
import type { GetCoordinatorMapResponse } from '#proto/dingodb/coordinator_pb'

/** The coordinators, as their leader lists them. All addresses are `host:port`. */
export interface CoordinatorList {
  /** All coordinators, including any that are down. In DingoDB's list, the ids are 0. */
  readonly nodes: ReadonlyArray<{ readonly id: number; readonly address: string }>
  /** The addresses of the coordinators that the leader does not reach. */
  readonly offline?: readonly string[]
  /** The addresses that clients are given. */
  readonly addresses: readonly string[]
  /** The leader's address, or an empty string if there is no leader. */
  readonly leaderAddress: string
  /** Whether the TSO has a leader, which hands out timestamps. */
  readonly hasTimestampLeader: boolean
}

export const coordinatorListOf = (response: GetCoordinatorMapResponse): CoordinatorList => ({
  nodes: (response.coordinatorMap?.coordinators ?? []).map(({ id, location }) => ({
    id: Number(id),
    address: formatLocation(location),
  })),
  offline: (response.coordinatorMap?.coordinators ?? [])
    .filter(({ state }) => state === CoordinatorState.COORDINATOR_OFFLINE)
    .map(({ location }) => formatLocation(location)),
  addresses: response.coordinatorLocations.map(formatLocation),
  leaderAddress: formatLocation(response.leaderLocation),
  hasTimestampLeader: (response.tsoLeaderLocation?.port ?? 0) !== 0,
})
