import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { SerialQueue } from '#base/queues'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { peerOn } from '#database/model/region'
import { removableStates } from '#database/model/replica'
import { RowDifferencesSchema, type CheckResult, type RowDifference } from '#proto/sandbox/consistency_pb'
import { decodeRecord } from '../meta/meta-storage'
import type { StoreMetaManager } from '../meta/store-meta-manager'
import { areSameVersions } from './compare-snapshots'

const RECORD_KEY = new TextEncoder().encode('META_DIFFERENCES')

const stillDiffers = ({ replicas }: RowDifference): boolean => !areSameVersions(replicas.map(({ version }) => version))

/**
 * The differences that checks have found in the regions of a store. Every compared store saves them, so they survive restarts,
 * new leaders and a faulty engine. A difference belongs to its key, and follows it through splits and merges.
 */
export class KnownDifferences {
  readonly #meta: StoreMetaManager
  readonly #writeQueue = new SerialQueue()
  #differences: readonly RowDifference[] = []

  constructor(meta: StoreMetaManager) {
    this.#meta = meta
  }

  /**
   * Loads the saved differences.
   * @throws SandboxError STORE_RECORD_DAMAGED, ENGINE_*
   */
  async load(): Promise<void> {
    const value = await this.#meta.storage.read(RECORD_KEY)
    if (value === undefined) return
    this.#differences = decodeRecord({ key: RECORD_KEY, value }, (bytes) =>
      fromBinary(RowDifferencesSchema, bytes),
    ).differences
  }

  /** Returns the differences between replicas that still exist, each with the region that has its key now. */
  list(): readonly RowDifference[] {
    return this.#mapToCurrentRegions().filter(stillDiffers)
  }

  /** Returns the saved differences whose keys this store still has, without the replicas that were removed. */
  #mapToCurrentRegions(): readonly RowDifference[] {
    if (this.#differences.length === 0) return []
    const regions = this.#meta.list().filter(({ state }) => state === 'NEW' || !removableStates.has(state))
    const ranges = regions.map(({ range }) => encodeRange(range))
    return this.#differences.flatMap((difference) => {
      const region = regions[ranges.findIndex((range) => rangeContains(range, difference.key))]
      if (region === undefined) return []
      const replicas = difference.replicas.filter(({ storeId }) => peerOn(region, Number(storeId)))
      return [{ ...difference, regionId: BigInt(region.id), replicas }]
    })
  }

  /**
   * Saves the result of a check. An earlier difference in its range is dropped only if the check found another one, or
   * compared all its replicas again.
   * @throws SandboxError ENGINE_*
   */
  async record(range: KeyRange, { difference, comparedStoreIds }: CheckResult): Promise<void> {
    const checkedRange = encodeRange(range)
    const isReplaced = ({ key, replicas }: RowDifference) =>
      rangeContains(checkedRange, key) &&
      (difference !== undefined || replicas.every(({ storeId }) => comparedStoreIds.includes(storeId)))
    const remainingDifferences = this.list().filter((savedDifference) => !isReplaced(savedDifference))
    if (difference !== undefined) await this.#save([...remainingDifferences, difference])
    else if (remainingDifferences.length < this.#differences.length) await this.#save(remainingDifferences)
  }

  /**
   * Forgets the differences of removed replicas, because their stores may get new replicas of the same region.
   * @returns the ids of this store's regions that had such a difference
   * @throws SandboxError ENGINE_*
   */
  async prune(): Promise<readonly number[]> {
    const located = this.#mapToCurrentRegions()
    if (this.#differences.length > 0) await this.#save(located.filter(stillDiffers))
    return located.filter((savedDifference) => !stillDiffers(savedDifference)).map(({ regionId }) => Number(regionId))
  }

  #save(differences: readonly RowDifference[]): Promise<void> {
    this.#differences = differences
    const { storage } = this.#meta
    const value = toBinary(RowDifferencesSchema, create(RowDifferencesSchema, { differences: [...differences] }))
    return this.#writeQueue.run(async () => {
      await storage.write([{ key: RECORD_KEY, ...(differences.length > 0 && { value }) }])
      await storage.makeDurable()
    })
  }
}
