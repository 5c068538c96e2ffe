import { text } from '#locales/base/text'
import { murmurHash } from '../bytes/murmur-hash'
import { SandboxError } from '../errors/sandbox-error'
import { RandomBase } from './random-base'

/** The seed of a random generator. Seeds of different types give unrelated sequences. */
export type RandomSeed = number | string | Uint8Array

const WARM_UP_ROUNDS = 12

/** The tag byte of each kind of seed, which makes the seeds 1 and "1" differ. */
const SEED_KIND = { number: 0, text: 1, bytes: 2, fork: 3 } as const

/**
 * A deterministic random generator: sfc32 (Chris Doty-Humphrey, PractRand), seeded with MurmurHash3. Saved runs depend
 * on its output, so do not change it.
 */
export class SeededRandom extends RandomBase {
  #a = 0
  #b = 0
  #c = 0
  #counter = 0

  /**
   * Creates a generator.
   * @throws SandboxError INVALID_ARGUMENT if the seed is a number that is not finite.
   */
  constructor(seed: RandomSeed) {
    super()
    this.#seedFrom(seedBytes(seed))
  }

  uint32(): number {
    const result = (this.#a + this.#b + this.#counter) | 0
    const c = this.#c
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (c + (c << 3)) | 0
    this.#c = (((c << 21) | (c >>> 11)) + result) | 0
    return result >>> 0
  }

  fork(name: string): SeededRandom {
    const nameBytes = new TextEncoder().encode(name)
    const material = new Uint8Array(17 + nameBytes.length)
    const view = new DataView(material.buffer)
    material[0] = SEED_KIND.fork
    view.setInt32(1, this.#a, true)
    view.setInt32(5, this.#b, true)
    view.setInt32(9, this.#c, true)
    view.setInt32(13, this.#counter, true)
    material.set(nameBytes, 17)
    const child = new SeededRandom(0)
    child.#seedFrom(material)
    return child
  }

  #seedFrom(material: Uint8Array): void {
    this.#a = murmurHash(material, 0x9e3779b9) | 0
    this.#b = murmurHash(material, 0x243f6a88) | 0
    this.#c = murmurHash(material, 0xb7e15162) | 0
    this.#counter = murmurHash(material, 0x6a09e667) | 0
    for (let round = 0; round < WARM_UP_ROUNDS; round++) this.uint32()
  }
}

function seedBytes(seed: RandomSeed): Uint8Array {
  if (typeof seed === 'number') {
    if (!Number.isFinite(seed)) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.seed', { seed }))
    }
    const bytes = new Uint8Array(9)
    bytes[0] = SEED_KIND.number
    new DataView(bytes.buffer).setFloat64(1, seed, true)
    return bytes
  }
  const content = typeof seed === 'string' ? new TextEncoder().encode(seed) : seed
  const bytes = new Uint8Array(1 + content.length)
  bytes[0] = typeof seed === 'string' ? SEED_KIND.text : SEED_KIND.bytes
  bytes.set(content, 1)
  return bytes
}
