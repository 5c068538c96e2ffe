// A vector is an ordinary row. Its key has the id (see model/keys/vector-key.ts). Its value begins with the vector's
// numbers as little-endian floats, or with its bits, so that a search decodes no message. A VectorWithId with the
// remaining fields follows.

import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { concatBytes } from '#base/bytes/bytes'
import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'
import { ValueType, VectorWithIdSchema, type Vector, type VectorWithId } from '#proto/dingodb/common_pb'

/** The fields of an index definition that determine the type and the length of its vectors. */
export type VectorShape = Pick<VectorIndexDefinition, 'type' | 'dimension'>

/** The components of a vector: floats, or bytes that each hold 8 dimensions. */
export type VectorValues = Float32Array | Uint8Array

/** A row of a vector table, as a read returns it. */
export interface StoredVector {
  readonly id: bigint
  readonly value: Uint8Array
}

/** Returns the number of bytes that the components take at the start of a row's value. */
export const valuesLength = (shape: VectorShape): number =>
  isBinaryIndex(shape) ? shape.dimension / 8 : shape.dimension * Float32Array.BYTES_PER_ELEMENT

/** Returns the components of a vector that has passed `checkVectorShape`. */
export const valuesOf = ({ valueType, floatValues, binaryValues }: Vector): VectorValues =>
  valueType === ValueType.FLOAT ? new Float32Array(floatValues) : Uint8Array.from(binaryValues, ([byte = 0]) => byte)

/** Encodes a vector as the value of its row. It includes the expiry time, which the engine's gets do not return. */
export function encodeVector(
  vector: Vector,
  { scalarData, tableData }: VectorWithId,
  expiresAtMs: number | undefined,
): Uint8Array {
  const details = create(VectorWithIdSchema, { scalarData, tableData, sandbox: BigInt(Math.ceil(expiresAtMs ?? 0)) })
  return concatBytes(new Uint8Array(valuesOf(vector).buffer), toBinary(VectorWithIdSchema, details))
}

/**
 * Returns a function that decodes the components in a row's value. Each call overwrites the array that the previous one
 * returned. The bytes are copied, because a Float32Array cannot begin at an unaligned offset.
 */
export function createValuesDecoder(shape: VectorShape): (value: Uint8Array) => VectorValues {
  const bytes = new Uint8Array(valuesLength(shape))
  const values = isBinaryIndex(shape) ? bytes : new Float32Array(bytes.buffer)
  return (value) => {
    bytes.set(value.subarray(0, bytes.length))
    return values
  }
}

/**
 * Decodes the scalar data, the table data and the expiry time in a row's value. Unknown fields are dropped, because
 * each would be an object that no response limit counts.
 */
export const decodeDetails = (shape: VectorShape, value: Uint8Array): VectorWithId =>
  fromBinary(VectorWithIdSchema, value.subarray(valuesLength(shape)), { readUnknownFields: false })
