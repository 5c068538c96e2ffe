import type { VectorMetric } from '#database/model/vector-index'
import type { VectorValues } from './stored-vector'

type Distance = (a: VectorValues, b: VectorValues) => number

/**
 * Returns the distance between two vectors of the same length, as a 32-bit float like that on the wire. Smaller is
 * nearer. An overflow can give NaN, which cannot be ordered, so it becomes Infinity.
 */
export function distanceBetween(metric: VectorMetric, a: VectorValues, b: VectorValues): number {
  const distance = Math.fround(distances[metric](a, b))
  return Number.isNaN(distance) ? Infinity : distance
}

/** Returns a copy of a vector, scaled to length 1. The zero vector stays as it is. */
export function toUnitLength(values: VectorValues): Float32Array {
  const length = lengthOf(values)
  return Float32Array.from(values, (value) => value / length)
}

const distances: Readonly<Record<VectorMetric, Distance>> = {
  l2: sumOfSquares,
  'inner-product': (a, b) => 1 - Math.fround(dotProduct(a, b)),
  cosine: (a, b) => 1 - Math.fround(cosineOf(a, b)),
  hamming: countDifferingBits,
}

function sumOfSquares(a: VectorValues, b: VectorValues): number {
  let sum = 0
  for (let i = 0; i < a.length; i++) {
    const difference = (a[i] as number) - (b[i] as number)
    sum += difference * difference
  }
  return sum
}

function dotProduct(a: VectorValues, b: VectorValues): number {
  let sum = 0
  for (let i = 0; i < a.length; i++) sum += (a[i] as number) * (b[i] as number)
  return sum
}

/** Returns the length of a vector, or 1 for the zero vector, so that it can be a divisor. */
const lengthOf = (values: VectorValues): number => Math.sqrt(dotProduct(values, values)) || 1

/** Scales both vectors to length 1 as 32-bit floats, which gives the same last digits as DingoDB. */
function cosineOf(a: VectorValues, b: VectorValues): number {
  const lengthOfA = lengthOf(a)
  const lengthOfB = lengthOf(b)
  let sum = 0
  for (let i = 0; i < a.length; i++)
    sum += Math.fround((a[i] as number) / lengthOfA) * Math.fround((b[i] as number) / lengthOfB)
  return sum
}

function countDifferingBits(a: VectorValues, b: VectorValues): number {
  let count = 0
  for (let i = 0; i < a.length; i++) {
    for (let bits = (a[i] as number) ^ (b[i] as number); bits !== 0; bits &= bits - 1) count++
  }
  return count
}
