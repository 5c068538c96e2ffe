import { SandboxError } from '#base/errors/sandbox-error'
import type { OperationOptions } from '#database/client/cluster-client'
import { isSqlCatalogueKey, isTransactionalKey } from '#database/model/keys/store-key'
import type { RegionEntry } from '#database/model/region'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { mayHaveSqlLayer, type Catalogue, type CatalogueTable } from '../inspection/tables/catalogue'
import type { OperatedCluster } from './operated-cluster'

interface OwnerCheckOptions extends Pick<OperationOptions, 'signal'> {
  /** Whether the user wants the change even for a region of an unknown table. Default false. */
  readonly force?: boolean | undefined
  /** Resolves with whether the change only repairs the region, as `doctor` advises. That needs no `force`. */
  readonly isRepair?: () => Promise<boolean>
}

/** Returns the table or index to which a region belongs, if the catalogue has it. */
export const listedOwnerOf = (catalogue: Catalogue, { indexId, tableId }: RegionEntry): CatalogueTable | undefined =>
  catalogue.table(indexId) ?? catalogue.table(tableId)

/**
 * Returns a message if a region belongs to something that this program cannot list, or undefined if its table is known
 * or it has none.
 */
export function describeUnknownOwner(catalogue: Catalogue, entry: RegionEntry): Text | undefined {
  const listedOwner = listedOwnerOf(catalogue, entry)
  if (listedOwner !== undefined && listedOwner.source !== 'regions') return undefined
  const { id: region, tableId, indexId, range } = entry
  if (indexId !== 0) return text('regionErrors.owner.index', { region, id: String(indexId) })
  if (tableId !== 0) return text('regionErrors.owner.table', { region, id: String(tableId) })
  if (entry.type !== 'STORE_REGION' || entry.tenantId !== 0 || entry.partitionId !== 0) {
    return text('regionErrors.owner.other', { region })
  }
  const isOfSqlLayer = isSqlCatalogueKey(range.start) || (isTransactionalKey(range.start) && mayHaveSqlLayer(catalogue))
  return isOfSqlLayer ? text('regionErrors.owner.sqlLayer', { region }) : undefined
}

/**
 * Refuses to change regions of unknown tables without `force`, because this program cannot know what their owner
 * expects of them.
 * @throws SandboxError INVALID_ARGUMENT with `needsForce` in its details; CLIENT_NOT_FOUND and the other errors of the
 * client
 */
export async function requireKnownOwner(
  reader: OperatedCluster,
  regionIds: readonly number[],
  { force = false, signal, isRepair }: OwnerCheckOptions = {},
): Promise<void> {
  if (force) return
  for (const regionId of regionIds) {
    const { entry } = await reader.client.regions.get(regionId, { signal })
    // The table may be newer than the cached catalogue.
    const refusal =
      describeUnknownOwner(await reader.catalogue(), entry) && describeUnknownOwner(await reader.catalogue(0), entry)
    if (refusal === undefined || (await isRepair?.()) === true) continue
    throw new SandboxError('INVALID_ARGUMENT', refusal, {
      advice: text('advice.forceChange'),
      details: { regionId, needsForce: true },
    })
  }
}
