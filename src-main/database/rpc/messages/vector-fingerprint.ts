import { create, toBinary } from '@bufbuild/protobuf'
import { concatBytes } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { VectorWithIdSchema, type VectorWithId } from '#proto/dingodb/common_pb'

/**
 * Returns a checksum of a vector and its scalar values, from 1 to 2^32. A conditional VectorAdd names the row that it
 * replaces by it.
 * @param values the components as little-endian floats, or their bits
 */
export function vectorFingerprint(values: Uint8Array, { scalarData }: Pick<VectorWithId, 'scalarData'>): bigint {
  const scalars = create(VectorWithIdSchema, { scalarData: { scalarData: scalarData?.scalarData ?? {} } })
  return BigInt(crc32c(concatBytes(values, toBinary(VectorWithIdSchema, scalars))) >>> 0) + 1n
}
