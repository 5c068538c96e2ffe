import type { ChangeRegionOptions } from '../../../database/client/regions/region-changes'
import { bytesToHex } from '../../../base/bytes/hex'
import { rangeContains } from '../../../database/model/key-range'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/tools/text'
import type { ClusterReader } from '../cluster-reader'
import { keyViewOf } from '../keys/key-view'
import { beginsPartition } from '../regions/region-keys'

/**
 * Splits the region that has the key, and returns the id of the new region.
 *
 * @throws SandboxError INVALID_ARGUMENT at the first key of a range partition, where the coordinators would accept the split and
 * leave a region that can never have a row; otherwise what the client throws
 */
export async function requestSplit(
  reader: ClusterReader,
  key: Uint8Array,
  options?: ChangeRegionOptions,
): Promise<number> {
  const names = await reader.catalogue()
  const regions = beginsPartition(key, names) ? (await reader.maps()).regions : []
  const regionId = regions.find(({ entry }) => rangeContains(entry.range, key))?.entry.id
  if (regionId === undefined) return reader.client().regions.split(key, options)
  const begins = text('regionErrors.firstKey', { region: regionId, key: keyViewOf(key, names).text })
  throw new SandboxError('INVALID_ARGUMENT', begins, {
    advice: text('advice.laterKey'),
    details: { key: bytesToHex(key), regionId },
  })
}
