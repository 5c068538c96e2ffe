// DingoDB records the number of replicas only in the definition of a table, and even there it can be 0, for the default. Nor does
// its epoch show that peers have changed (SmConfigurationCommittedEventListener::OnEvent). So for other regions, the evidence is
// what the cluster's tables ask for.

import { groupBy } from '#base/collections'
import { DEFAULT_REPLICAS } from '#database/client/regions/region-client'
import { isSqlCatalogueKey } from '#database/model/keys/store-key'
import { usesRaft, type RegionEntry } from '#database/model/region'
import { roleOfReplicas, roleOfStore } from '#database/model/store'
import type { ClusterMaps } from '../cluster-reader'
import type { Catalogue, CatalogueTable } from '../tables/catalogue'
import { ownTableIdOf } from './region-map'

/** Returns the number of voters that a region should have, or 0 if nothing shows it. */
export function wantedReplicasOf(
  region: RegionEntry,
  { names, stores, ownNodes }: Pick<ClusterMaps, 'names' | 'stores' | 'ownNodes'>,
): number {
  if (!usesRaft(region)) return 0
  const table = names.table(ownTableIdOf(region))
  const isDefined = table !== undefined && table.source !== 'regions'
  if (isDefined && table.definition.replica > 0) return table.definition.replica
  // A region of ours whose peers have never changed still has the number that it was created with.
  if (ownNodes === true) return isDefined && region.epoch.confVersion > 1 ? DEFAULT_REPLICAS : 0
  const { ofSystemTables, ofAllTables } = usualReplicasOf(names)
  // The SQL layer creates its catalogue together with its system tables.
  if (ofSystemTables !== undefined && isSqlCatalogueKey(region.range.start)) return ofSystemTables
  if (!hasEvenVoters(region)) return 0
  if (ofAllTables !== undefined) return ofAllTables
  const role = roleOfReplicas(region, stores)
  return stores.filter((store) => roleOfStore(store) === role).length >= DEFAULT_REPLICAS ? DEFAULT_REPLICAS : 0
}

/** Whether a region has an even number of voters. That survives no more failures than one voter less, so it is rarely intended. */
export const hasEvenVoters = ({ peers }: Pick<RegionEntry, 'peers'>): boolean =>
  peers.filter(({ role }) => role === 'voter').length % 2 === 0

/** The numbers of replicas that most tables ask for, if any does. */
type UsualReplicas = Readonly<Record<'ofSystemTables' | 'ofAllTables', number | undefined>>

const usualReplicasCache = new WeakMap<Catalogue, UsualReplicas>()

function usualReplicasOf(names: Catalogue): UsualReplicas {
  const usual = usualReplicasCache.get(names) ?? {
    ofSystemTables: mostCommonReplicas(names.tables.filter(({ schema }) => schema === 'MYSQL')),
    ofAllTables: mostCommonReplicas(names.tables),
  }
  usualReplicasCache.set(names, usual)
  return usual
}

function mostCommonReplicas(tables: readonly CatalogueTable[]): number | undefined {
  const defined = tables.filter(({ source, definition }) => source !== 'regions' && definition.replica > 0)
  const groups = [...groupBy(defined, ({ definition }) => definition.replica)]
  return groups.sort(([, left], [, right]) => right.length - left.length)[0]?.[0]
}
