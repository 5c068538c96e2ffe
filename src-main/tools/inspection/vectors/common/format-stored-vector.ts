import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'

const FLOAT_BYTES = 4
const MAX_SHOWN_NUMBERS = 8

/**
 * Formats the first numbers of a vector, rounded, from the beginning of its row's value in this program's stores.
 * Returns undefined for a binary vector, and for the empty value of a deletion.
 */
export function formatStoredVector(index: VectorIndexDefinition, value: Uint8Array): string | undefined {
  const length = Math.min(MAX_SHOWN_NUMBERS, index.dimension, Math.floor(value.length / FLOAT_BYTES))
  if (isBinaryIndex(index) || length === 0) return undefined
  const view = new DataView(value.buffer, value.byteOffset, value.byteLength)
  const numbers = Array.from({ length }, (_, position) => view.getFloat32(FLOAT_BYTES * position, true))
  return `[${numbers.map((each) => Number(each.toPrecision(4))).join(', ')}${length < index.dimension ? ', …' : ''}]`
}
