import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ChangeRegionOptions } from '#database/client/regions/region-changes'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../cluster-reader'
import { keyViewOf } from '../keys/key-view'
import { beginsPartition } from '../regions/region-keys'
import { requireEqualReplicas, type RowCheckOptions } from './check-change'
import { requireKnownOwner, type OwnerCheckOptions } from './region-owner'

/**
 * Splits the region that has the key, and returns the id of the new region.
 *
 * @param client sends the request; that of a stepped split has a clock that stops during a pause
 * @throws SandboxError INVALID_ARGUMENT at the first key of a range partition, where the coordinators would accept the split and
 * leave a region that can never have a row; otherwise as {@link requireKnownOwner}, {@link requireEqualReplicas} and the
 * client. `force` allows no invalid key.
 */
export async function requestSplit(
  reader: ClusterReader,
  key: Uint8Array,
  { force, onUnchecked, ...options }: ChangeRegionOptions & OwnerCheckOptions & RowCheckOptions = {},
  client = reader.client(),
): Promise<number> {
  const { signal } = options
  const { regions } = client
  const catalogue = await reader.catalogue()
  const regionId = await regions.regionToSplit(key, { signal })
  if (beginsPartition(key, catalogue)) {
    const message = text('regionErrors.firstKey', { region: regionId, key: keyViewOf(key, catalogue).text })
    throw new SandboxError('INVALID_ARGUMENT', message, {
      advice: text('advice.laterKey'),
      details: { key: bytesToHex(key), regionId },
    })
  }
  await requireKnownOwner(reader, [regionId], { force, signal })
  await requireEqualReplicas(reader.client(), [regionId], { force, signal, onUnchecked })
  return regions.split(key, options)
}
