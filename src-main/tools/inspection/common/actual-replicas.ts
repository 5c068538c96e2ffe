import { maxOf, minOf } from '#base/collections'

/** The smallest and the largest number of replicas that the regions of a table have. */
export interface ActualReplicas {
  readonly min: number
  readonly max: number
}

/** Sums up the replica counts of a table's regions. Returns undefined if all of them have the `wanted` number. */
export function actualReplicasOf(wanted: number, counts: readonly number[]): ActualReplicas | undefined {
  // Every region has a replica, so 0 means that the answer does not list them.
  const knownCounts = counts.filter((count) => count > 0)
  if (knownCounts.every((count) => count === wanted)) return undefined
  return { min: minOf(knownCounts), max: maxOf(knownCounts) }
}
