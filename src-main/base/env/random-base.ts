import { text } from '#locales/base/text'
import { SandboxError } from '../errors/sandbox-error'
import type { Random } from './random'

const TWO_TO_32 = 2 ** 32
const TWO_TO_MINUS_53 = 2 ** -53

/** Derives all kinds of random values from the 32-bit numbers of a generator. */
export abstract class RandomBase implements Random {
  abstract uint32(): number
  abstract fork(name: string): Random

  fraction(): number {
    const high = this.uint32() >>> 5
    const low = this.uint32() >>> 6
    return (high * 2 ** 26 + low) * TWO_TO_MINUS_53
  }

  integer(low: number, high: number): number {
    if (!Number.isSafeInteger(low) || !Number.isSafeInteger(high) || low > high) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.randomBounds', { low, high }))
    }
    const count = high - low + 1
    if (count <= TWO_TO_32) return low + this.#integerBelow(count)
    return Number(BigInt(low) + this.#bigintBelow(BigInt(high) - BigInt(low) + 1n))
  }

  chance(probability: number): boolean {
    if (!(probability >= 0 && probability <= 1)) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.probability', { probability }))
    }
    return this.fraction() < probability
  }

  bytes(length: number): Uint8Array {
    if (!Number.isSafeInteger(length) || length < 0) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.randomBytes', { length }))
    }
    const bytes = new Uint8Array(length)
    let word = 0
    for (let position = 0; position < length; position++) {
      word = position % 4 === 0 ? this.uint32() : word >>> 8
      bytes[position] = word
    }
    return bytes
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.emptyList'))
    return items[this.#integerBelow(items.length)] as T
  }

  /** Draws a number from 0 to `count - 1`. Rejection sampling avoids the modulo bias towards low results. */
  #integerBelow(count: number): number {
    const rejectionLimit = TWO_TO_32 - (TWO_TO_32 % count)
    let word = this.uint32()
    while (word >= rejectionLimit) word = this.uint32()
    return word % count
  }

  /** Draws a number from 0 to `count - 1`, for counts above 2^32. */
  #bigintBelow(count: bigint): bigint {
    const range = 1n << 64n
    const rejectionLimit = range - (range % count)
    for (;;) {
      const word = (BigInt(this.uint32()) << 32n) | BigInt(this.uint32())
      if (word < rejectionLimit) return word % count
    }
  }
}
