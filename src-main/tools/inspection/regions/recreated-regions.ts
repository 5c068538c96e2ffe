// A dropped region is gone for all timestamps. If a new one takes its keys, a read finds them empty, and gets no error.
// Splits and merges also change the ids of regions, but they raise the epoch's version, whereas a new region begins with 1.

import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { KeyRange } from '#database/model/key-range'
import { text } from '#locales/tools/text'

/** Reads the ids of the regions in the ranges, for {@link expectNoRecreatedRegion}. Call it before the first read. */
export const readRegionIds = async (
  client: ClusterClient,
  ranges: readonly KeyRange[],
  options: OperationOptions = {},
): Promise<readonly number[]> => (await readRegions(client, ranges, options)).map(({ id }) => id)

/**
 * Checks after a read that no newly created region has replaced one of the regions `earlierIds`.
 * @throws SandboxError CLIENT_INCOMPLETE_READ
 */
export async function expectNoRecreatedRegion(
  client: ClusterClient,
  ranges: readonly KeyRange[],
  earlierIds: readonly number[],
  options: OperationOptions = {},
): Promise<void> {
  const regions = await readRegions(client, ranges, options)
  const missingIds = new Set(earlierIds)
  const newRegions = regions.filter(({ id }) => !missingIds.delete(id))
  const created = newRegions.find(({ epoch }) => epoch.version === 1)
  // A new leader of DingoDB's coordinators lists only some regions at first, so a new id alone proves nothing.
  if (created === undefined || missingIds.size === 0) return
  throw new SandboxError('CLIENT_INCOMPLETE_READ', text('operations.regionRecreated', { region: created.id }), {
    details: { reason: 'regionRecreated', regionId: created.id },
  })
}

async function readRegions(client: ClusterClient, ranges: readonly KeyRange[], options: OperationOptions) {
  const regionsByRange = []
  for (const range of ranges) regionsByRange.push(await client.regions.scan(range, options))
  return regionsByRange.flat()
}
