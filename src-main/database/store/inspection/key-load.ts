import { copyBytes, noBytes } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { mixBits } from '#base/bytes/murmur-hash'
import { MAX_SAMPLED_KEY_LENGTH, rangeContains, type KeyRange } from '#database/model/key-range'

const MAX_SAMPLES_PER_REGION = 128
/** The total number of sampled keys above which each further region gets only one sample. */
const MAX_TOTAL_SAMPLES = 2_048
/** The maximum number of tracked ranges. If the counts are never fetched, split and dropped ranges would pile up. */
const MAX_RANGES = 50_000

/** The keys of a region that were used since the counts were last taken. */
export interface RangeLoad {
  readonly range: KeyRange
  count: number
  /**
   * A uniform sample of the accessed keys. An access without a key is sampled as an empty key, so that it does not
   * inflate the load of real keys.
   */
  readonly keys: Uint8Array[]
}

/**
 * Counts and samples the key accesses of each region, for the heat map. It draws no random numbers and sets no timers,
 * so simulated runs do not change.
 */
export class KeyLoad {
  /** The load of each range. A split or merge gives a region a new range, and so a new entry. */
  #loadsByRange = new Map<KeyRange, RangeLoad>()
  #sampleCount = 0
  #hashCounter = 0
  #totalCount = 0

  /** The number of all accesses so far. {@link take} does not reset it. */
  get totalCount(): number {
    return this.#totalCount
  }

  /** Records one access to a region. Omit the key if the request concerns no single key. */
  add(range: KeyRange, key: Uint8Array = noBytes): void {
    const load = this.#loadsByRange.get(range) ?? this.#addRange(range)
    load.count += 1
    this.#totalCount += 1
    const { keys } = load
    if (keys.length === 0 || (keys.length < MAX_SAMPLES_PER_REGION && this.#sampleCount < MAX_TOTAL_SAMPLES)) {
      this.#sampleCount += 1
      keys.push(toSample(key, range))
      return
    }
    // Reservoir sampling. Taking every nth key would miss keys that clients use in turn.
    this.#hashCounter = (this.#hashCounter + 1) | 0
    const sampleIndex = (mixBits(this.#hashCounter) >>> 1) % load.count
    if (sampleIndex < keys.length) keys[sampleIndex] = toSample(key, range)
  }

  /** Returns the regions that had requests, and resets the counts. */
  take(): readonly RangeLoad[] {
    const loads = [...this.#loadsByRange.values()]
    this.#loadsByRange = new Map()
    this.#sampleCount = 0
    return loads
  }

  #addRange(range: KeyRange): RangeLoad {
    if (this.#loadsByRange.size >= MAX_RANGES) this.take()
    const load = { range, count: 0, keys: [] }
    this.#loadsByRange.set(range, load)
    return load
  }
}

/** Copies a key, which would otherwise keep its whole request in memory. A long key becomes a prefix and a checksum. */
function toSample(key: Uint8Array, range: KeyRange): Uint8Array {
  if (key.length <= MAX_SAMPLED_KEY_LENGTH) return copyBytes(key)
  const shortenedKey = new Uint8Array(MAX_SAMPLED_KEY_LENGTH + 4)
  shortenedKey.set(key.subarray(0, MAX_SAMPLED_KEY_LENGTH))
  new DataView(shortenedKey.buffer).setUint32(MAX_SAMPLED_KEY_LENGTH, crc32c(key))
  // If a region boundary shares the key's prefix, the checksum could move the sample into the neighbouring region.
  return rangeContains(range, shortenedKey) ? shortenedKey : noBytes
}
