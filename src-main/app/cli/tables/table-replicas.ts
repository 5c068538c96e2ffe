import { groupBy } from '#base/collections'
import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import type { RangeDistribution } from '#proto/dingodb/meta_pb'
import { MAX_REGIONS_PER_RESPONSE } from '#tools/inspection/cluster-reader'
import { actualReplicasOf, type ActualReplicas } from '#tools/inspection/common/actual-replicas'
import { ignoreCallFailure } from '#tools/inspection/coverage'
import { voterCountOf } from '#tools/inspection/regions/region-facts'
import { isIncomplete, ownTableIdOf, readRegionMap } from '#tools/inspection/regions/region-map'
import type { CommandContext } from '../command'

/** Returns how many voting replicas a table's regions have, or undefined if all have the `wanted` number. */
export const actualReplicasIn = (wanted: number, regions: readonly RangeDistribution[]) =>
  actualReplicasOf(
    wanted,
    regions.map(({ voters }) => voters.length),
  )

/** Formats a table's replicas, as in `3` or `1 to 3 (3 wanted)`. A `wanted` of 0 leaves the number to the coordinators. */
export function replicasText(wanted: number, actual: ActualReplicas | undefined, noun?: 'replica'): string {
  const { min, max } = actual ?? { min: wanted, max: wanted }
  const range = `${min === max ? '' : `${min} to `}${noun === undefined ? max : pluralize(max, noun)}`
  return actual === undefined || wanted < 1 ? range : `${range} (${wanted} wanted)`
}

/**
 * Reads the region map, and returns a function like {@link actualReplicasIn} for any table. The map of a large cluster
 * takes many seconds, so that gets a note instead, as does one whose map cannot be read.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readActualReplicas(client: ClusterClient, { output, signal }: CommandContext) {
  const readSmallMap = async () =>
    (await client.inspection.regionCount({ signal })) > MAX_REGIONS_PER_RESPONSE
      ? undefined
      : readRegionMap(client, { signal })
  const regions = await readSmallMap().catch(ignoreCallFailure)
  if (regions === undefined)
    output.note('These are the numbers of replicas that the tables ask for. "table show" counts the actual ones.')
  const byTable = groupBy(
    (regions ?? []).flatMap(({ entry }) => (isIncomplete(entry) ? [] : entry)),
    ownTableIdOf,
  )
  return (tableId: number, wanted: number) => actualReplicasOf(wanted, (byTable.get(tableId) ?? []).map(voterCountOf))
}
