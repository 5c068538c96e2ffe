// DingoDB answers a scan that meets a damaged block of an SST file as if the data ended there, and the store's own counts end at the
// same block. So each place where a read has found no further row needs other evidence. The cheapest is a later row (scan-end.ts).
// After the last row of a region, only another replica is a witness, and it reads its whole replica for that. Without one, a few later
// keys are tried. Exports and counts always compare all replicas, which also finds one that was copied without its rows.

import { compareBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ScanGap } from '#database/client/cluster-snapshot'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf, type Region } from '#database/model/region'
import { ignoreCallFailure } from '../coverage'
import { readStores, runningStoreIds } from '../nodes/read-stores'
import { countReplicas, describeUncounted, type CountOptions, type ReplicaCounts } from './count-replicas'
import { takeSample, type Sample } from './replica-sample'
import { ScanEnd } from './scan-end'

/** The result of checking one region. */
export interface RegionFinding {
  readonly region: number
  /** Undefined if the replicas were not compared. */
  readonly counts?: ReplicaCounts | undefined
  /** As {@link ScanEnd.hasOtherRows}. */
  readonly hasOtherRows: boolean
  /** A row that the scan does not get to. */
  readonly hiddenRow?: Uint8Array | undefined
}

/** Checks the regions of one read. */
export class RegionChecker {
  readonly #client: ClusterClient
  readonly #gaps: readonly ScanGap[]
  readonly #signal: AbortSignal | undefined
  #stores: ReturnType<typeof readStores> | undefined

  constructor(client: ClusterClient, gaps: readonly ScanGap[] = [], signal: AbortSignal | undefined) {
    this.#client = client
    this.#gaps = gaps.toSorted((left, right) => compareBytes(left.start, right.start))
    this.#signal = signal
  }

  /** Returns the parts of the read's gaps that are in a range, in key order. */
  gapsIn(range: KeyRange): ScanGap[] {
    const countBefore = (key: Uint8Array) => lowerBound(this.#gaps, ({ start }) => compareBytes(start, key) < 0)
    return this.#gaps.slice(Math.max(0, countBefore(range.start) - 1), countBefore(range.end)).flatMap((gap) => {
      const part = intersectRanges(gap, range)
      return part === undefined ? [] : { ...gap, ...part }
    })
  }

  /**
   * Checks the gaps of one region.
   * @param countsAll whether to compare all replicas even if nothing is in doubt
   * @throws the errors of scans and coordinators
   */
  async check({ entry, status }: MappedRegion, countsAll: boolean): Promise<RegionFinding> {
    const client = this.#client
    const signal = this.#signal
    const region = entry.id
    const end = new ScanEnd(client, entry.range, signal)
    await end.pass(this.gapsIn(entry.range))
    // Scans of vectors have no gaps.
    const hasGaps = entry.type === 'STORE_REGION' || isTransactionalKey(entry.range.start)
    const afterRead = hasGaps
      ? { key: end.key ?? entry.range.start, reaches: (key: Uint8Array) => end.reaches(key) }
      : {}
    const count = (options: CountOptions) =>
      entry.peers.length === 1 ? undefined : countReplicas(client, entry, { ...options, signal, timeoutMs: 0 })
    const isOpen = end.key !== undefined
    const witness = !countsAll && isOpen ? await this.#countFollower(entry, status.lastLeaderId) : undefined
    const isConfirmed = !countsAll && (!isOpen || (witness !== undefined && (await endsAsWitness(end, witness, entry))))
    let counts = isConfirmed || end.hasOtherRows ? undefined : await count({ afterRead, witness })
    const { hasOtherRows } = end
    // The leader has changed since the read, so it is no witness.
    if (hasOtherRows) counts = await count({})
    const isDecided =
      counts === undefined ? isConfirmed : counts.lackingStoreIds.length > 0 || describeUncounted(counts).length === 0
    return { region, counts, hasOtherRows, hiddenRow: isDecided ? undefined : await end.findHiddenRow() }
  }

  /** Returns the count of the first follower that answers. */
  async #countFollower(region: Region, leaderId: number | undefined): Promise<Sample | undefined> {
    if (region.peers.length === 1) return undefined
    const client = this.#client
    const signal = this.#signal
    const followerIds = storeIdsOf(region).filter((id) => id !== leaderId)
    const stores = await (this.#stores ??= readStores(client, client.clock.wallTimeMs(), { signal }))
    const runningIds = runningStoreIds(stores)
    for (const store of stores.filter(({ id }) => followerIds.includes(id) && runningIds.has(id))) {
      const sample = await takeSample(client, store, region, signal).catch(ignoreCallFailure)
      if (sample !== undefined && !sample.isLeader) return sample
    }
    return undefined
  }
}

/** Returns whether the scan gets to a follower's last key. One without rows is no witness for a leader that may have some. */
const endsAsWitness = async (end: ScanEnd, { last, versions }: Sample, { range }: Region): Promise<boolean> =>
  last === undefined ? versions === 0 && compareBytes(end.key ?? range.start, range.start) <= 0 : end.reaches(last.key)
