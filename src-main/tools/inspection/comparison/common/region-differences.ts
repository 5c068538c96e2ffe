import { groupBy } from '#base/collections'
import type { NodeNames } from '#database/model/node-names'

/** Problems that a comparison of the coordinators with the stores finds, the most serious first. */
export const differenceKinds = [
  /** All stores of the region answer, and none has a replica. */
  'region-on-no-store',
  /** The same, but stores have its keys in a later region that the coordinators do not know. */
  'region-replaced',
  /** No store leads the region, or its leader is down. */
  'no-leader',
  /** A store has a region that the coordinators do not have. */
  'unknown-region',
  /** A part of a table's keys belongs to no region. */
  'hole',
  /** Two regions have the same keys. */
  'overlap',
  /** A store does not have its replica. */
  'missing-replica',
  'other-range',
  /** The last build of the leader's vector index has failed. */
  'index-failed',
  /** The leader is loading or building its vector index. */
  'index-not-ready',
  /** The leader has more vectors on its disk than in its index. */
  'index-incomplete',
  /** The replica has not applied all entries of its log. */
  'apply-lag',
  /** The replica has not received all entries of its leader. */
  'replication-lag',
  'other-state',
  'other-epoch',
  'other-leader',
  /** The coordinators do not know of the replica. */
  'extra-replica',
  /** A split has prepared the region, and no job finishes it. */
  'orphan-region',
] as const
export type DifferenceKind = (typeof differenceKinds)[number]

/** Whether a difference says that none of a region's stores has it, which also explains why it has no leader. */
export const isOnNoStore = ({ kind }: Pick<RegionDifference, 'kind'>): boolean =>
  kind === 'region-on-no-store' || kind === 'region-replaced'

/** A disagreement between the coordinators and a store about a region, or a defect in the region map. */
export interface RegionDifference {
  readonly kind: DifferenceKind
  readonly severity: 'error' | 'warning'
  /** The affected region. For a hole, it is the region before or after it, or undefined if the partition has none. */
  readonly regionId: number | undefined
  /** The table's name, such as `SHOP.ORDERS`; undefined outside of tables. */
  readonly tableName: string | undefined
  /** The affected store, or undefined if the problem is only in the coordinators' map. */
  readonly storeId: number | undefined
  /** The coordinators' value, in DingoDB's terms. Empty if there is none. */
  readonly coordinators: string
  /** The store's value; for a lag, the number of entries. */
  readonly store: string
  /** Set for a missing replica that DingoDB cannot remove, as `changes/wiped-store.ts` explains. */
  readonly isIrremovable?: true
  /** The first ids of the vectors whose field `dimension` is missing or wrong, if an index lacks vectors. */
  readonly invalidIds?: readonly string[] | undefined
}

/** Formats the store's value in DingoDB's terms, with the vectors that may be the cause. */
export const formatStoreValue = ({ store, invalidIds }: RegionDifference): string =>
  invalidIds === undefined ? store : `${store}; bad dimension: id ${invalidIds.join(', ')}`

/** All differences of one kind and severity. */
export interface DifferenceGroup {
  readonly kind: DifferenceKind
  readonly severity: RegionDifference['severity']
  /** The number of affected regions, or for holes the number of key ranges. */
  readonly count: number
  /** The wall time of the comparison that has found them. */
  readonly foundAtMs: number
}

/** Groups differences by kind and severity, and keeps their order. */
export function groupDifferences(differences: readonly RegionDifference[], foundAtMs: number): DifferenceGroup[] {
  const groups = groupBy(differences, ({ kind, severity }) => `${severity} ${kind}`)
  return [...groups.values()].map((group) => {
    const { kind, severity } = group[0] as RegionDifference
    const count = kind === 'hole' ? group.length : new Set(group.map(({ regionId }) => regionId)).size
    return { kind, severity, count, foundAtMs }
  })
}

export interface DifferenceFilter {
  /** The search text: part of a table's name, or a region id. An empty string matches all. */
  readonly text: string
  /** The kinds to show. An empty list shows all. */
  readonly kinds: readonly DifferenceKind[]
  readonly storeId: number | undefined
}

export function filterDifferences(
  differences: readonly RegionDifference[],
  { text, kinds, storeId }: DifferenceFilter,
): readonly RegionDifference[] {
  const wanted = text.trim().toLowerCase()
  return differences.filter(
    (each) =>
      (kinds.length === 0 || kinds.includes(each.kind)) &&
      (storeId === undefined || each.storeId === storeId) &&
      (wanted === '' || String(each.regionId) === wanted || each.tableName?.toLowerCase().includes(wanted) === true),
  )
}

/** The kinds of difference whose coordinators' side contains store ids. */
const kindsWithStoreIds: ReadonlySet<string> = new Set<RegionDifference['kind']>([
  'missing-replica',
  'extra-replica',
  'region-on-no-store',
  'no-leader',
  'other-leader',
])

/** Returns the difference with the names of the stores that its two sides mention, for users. */
export function withNamedStores(difference: RegionDifference, nodeNames: NodeNames): RegionDifference {
  const { kind, coordinators, store } = difference
  if (!kindsWithStoreIds.has(kind)) return difference
  const named = (side: string) => side.replace(/\b\d+\b/g, (id) => nodeNames.short(Number(id)))
  return { ...difference, coordinators: named(coordinators), store: kind === 'other-leader' ? named(store) : store }
}

/**
 * Returns whether one of these stores has a replica with another epoch than the coordinators. A store that has finished a merge
 * which they have not recorded has one, and a wiped store has none.
 */
export const showsUnrecordedChange = (differences: readonly RegionDifference[], storeIds: readonly number[]): boolean =>
  differences.some(({ kind, storeId = 0 }) => kind === 'other-epoch' && storeIds.includes(storeId))
