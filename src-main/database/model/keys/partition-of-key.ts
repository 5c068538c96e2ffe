import { compareBytes } from '#base/bytes/bytes'
import { murmurHash } from '#base/bytes/murmur-hash'

/** Returns the index of a user key's partition, given the ascending keys at which the second and all later ones start. */
export function partitionByRange(userKey: Uint8Array, boundaries: readonly Uint8Array[]): number {
  const nextBoundaryIndex = boundaries.findIndex((boundary) => compareBytes(userKey, boundary) < 0)
  return nextBoundaryIndex < 0 ? boundaries.length : nextBoundaryIndex
}

/** Returns the index of a user key's partition: its MurmurHash3 (32 bits, seed 0) modulo the number of partitions. */
export const partitionByHash = (userKey: Uint8Array, partitionCount: number): number =>
  murmurHash(userKey, 0) % partitionCount
