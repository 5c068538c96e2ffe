// A region in the output of commands. In `--json` (docs/reference/commands.md), ids and other 64-bit fields are strings.

import { formatWallTime } from '#database/model/keys/timestamp'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Peer } from '#database/model/peer'
import { mapRegionFields } from '#tools/inspection/regions/common/region-fields'
import type { RegionFacts } from '#tools/inspection/regions/region-facts'
import { addressJson, epochJson, rangeJson, stateName } from '../output/format'

const peerJson = (peer: Peer) => ({
  storeId: String(peer.storeId),
  role: peer.role.toUpperCase(),
  server: addressJson(peer.serverLocation),
  raft: addressJson(peer.raftLocation),
})

/** Returns a region as `--json` prints it. */
export const regionJson = ({ entry, status, leaderStoreId, concerns, stats, index }: RegionFacts) => ({
  id: String(entry.id),
  name: entry.name,
  state: stateName(entry.state),
  /** The region's problems, under the names that `doctor` uses. */
  problems: concerns,
  epoch: epochJson(entry.epoch),
  range: rangeJson(entry.range),
  /** The region's size, or null if its leader has not reported it. */
  sizeBytes: stats?.sizeBytes ?? null,
  keyCount: stats?.keyCount ?? null,
  leaderStoreId: leaderStoreId === undefined ? null : String(leaderStoreId),
  peers: entry.peers.map(peerJson),
  tableId: String(entry.tableId),
  ...mapRegionFields({ entry, status }, (value, { kind }) => (kind === 'id' ? value?.toString() : value) ?? null),
  /** The vector index, which only a region with vectors has. */
  ...(index && { index }),
})

/** Returns a line such as `PART_ID: 1002` for each plain field that the cluster reports. Times are in UTC. */
export function regionFieldLines(region: MappedRegion): readonly string[] {
  const lines = mapRegionFields(region, (value, { heading, kind }) =>
    value === undefined ? [] : [`${heading}: ${kind === 'time' ? `${formatWallTime(value)} UTC` : value}`],
  )
  return Object.values(lines).flat()
}
