import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { groupBy } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { isEmptyRange, rangeCovers } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import type { StoreStatus } from '../overview/overview'
import type { ClusterFacts, RegionFacts } from '../regions/region-facts'
import type { Catalogue } from '../tables/catalogue'
import { HOUR_MS } from './common/last-hour'
import { eventKinds, type NewEvent } from './common/timeline-event'

/** The most changes of one kind and store or table that are separate events. A poll of a large cluster can find thousands. */
const MAX_SEPARATE_CHANGES = 100

type Change = Pick<NewEvent, 'kind'> & Partial<Pick<NewEvent, 'nodeIds' | 'regionIds' | 'count' | 'name' | 'key'>>
type Report = (change: Change) => void

/** Detects changes in a cluster by comparing its maps with the previous ones. Makes no calls. */
export class ChangeDetector {
  /** The regions of the previous maps, sorted by id. */
  #previousRegions: readonly MappedRegion[] = []
  /** The names of the tables in the previous maps, by id. */
  #previousTableNames: ReadonlyMap<number, string> | undefined
  #storeIds: ReadonlySet<number> | undefined
  /** The last known peak memory of each store. */
  #peakMemoryBytes = new Map<number, number | undefined>()
  /** The `host:port` of the last known leader of the coordinators. */
  #leaderAddress: string | undefined
  /** For each region, the store that got a replica last. A move adds a replica, and removes another one later. */
  readonly #lastAddedReplicas = new Map<number, { readonly storeId: number; readonly atMs: number }>()

  /** Returns the changes since the previous call. The first call only sets the baseline. */
  async detect(
    { maps, facts }: ClusterFacts,
    stores: readonly StoreStatus[],
    clock: Pick<Clock, 'atEndOfTurn'>,
  ): Promise<readonly Change[]> {
    const changes: Change[] = []
    const report: Report = (change) => changes.push(change)
    this.#compareStores(stores, report)
    // From the stores alone, stores and tables come and go with the stores that answer.
    if (maps.outage === undefined) {
      this.#compareMembers(maps, report)
      this.#compareTables(maps.names, report)
    }
    for (const [regionId, { atMs }] of this.#lastAddedReplicas)
      if (maps.takenAtMs - atMs > HOUR_MS) this.#lastAddedReplicas.delete(regionId)
    const before = this.#previousRegions
    this.#previousRegions = maps.regions
    let previousIndex = 0
    await forEachInSlices(before === maps.regions || before.length === 0 ? [] : facts, clock, (newRegion) => {
      const { id } = newRegion.entry
      while ((before[previousIndex]?.entry.id ?? id) < id) previousIndex += 1
      const oldRegion = before[previousIndex]
      if (oldRegion?.entry.id === id) this.#compareRegion(oldRegion, newRegion, maps.takenAtMs, report)
    })
    changes.sort((one, other) => eventKinds.indexOf(one.kind) - eventKinds.indexOf(other.kind))
    return [...groupBy(changes, ({ kind, nodeIds, name }) => [kind, nodeIds, name].join()).values()].flatMap(joinIfMany)
  }

  #compareStores(stores: readonly StoreStatus[], report: Report): void {
    const previousPeaks = this.#peakMemoryBytes
    this.#peakMemoryBytes = new Map()
    for (const { storeId, peakMemoryBytes } of stores) {
      // The peak of a process never falls, so a lower one means a restart.
      if ((peakMemoryBytes ?? Infinity) < (previousPeaks.get(storeId) ?? 0))
        report({ kind: 'restarted', nodeIds: [storeId] })
      this.#peakMemoryBytes.set(storeId, peakMemoryBytes ?? previousPeaks.get(storeId))
    }
  }

  #compareMembers({ stores, coordinators: { leaderAddress } }: ClusterFacts['maps'], report: Report): void {
    for (const { id } of stores) if (this.#storeIds?.has(id) === false) report({ kind: 'joined', nodeIds: [id] })
    this.#storeIds = new Set(stores.map(({ id }) => id))
    if (leaderAddress === '') return
    if ((this.#leaderAddress ?? leaderAddress) !== leaderAddress)
      report({ kind: 'coordinator-elected', name: leaderAddress })
    this.#leaderAddress = leaderAddress
  }

  #compareTables({ tables, sqlError }: Catalogue, report: Report): void {
    // If the SQL catalogue cannot be read, its tables would wrongly count as deleted.
    if (sqlError !== undefined) return
    const currentNames = new Map(tables.map(({ tableId, name }) => [tableId, name]))
    const previousNames = this.#previousTableNames ?? currentNames
    this.#previousTableNames = currentNames
    for (const [tableId, name] of previousNames) if (!currentNames.has(tableId)) report({ kind: 'deleted', name })
    for (const [tableId, name] of currentNames) if (!previousNames.has(tableId)) report({ kind: 'created', name })
  }

  /** Only regions in both maps are compared: the others could belong to a table that is being created or dropped. */
  #compareRegion(oldRegion: MappedRegion, newRegion: RegionFacts, atMs: number, report: Report): void {
    const oldRange = oldRegion.entry.range
    const newRange = newRegion.entry.range
    // A region has an empty range while a split prepares it, and after a merge.
    if (isEmptyRange(oldRange) || isEmptyRange(newRange)) return
    const regionIds = [newRegion.entry.id]
    const ofTable = { regionIds, name: newRegion.tableName }
    if (!rangeCovers(newRange, oldRange)) {
      const key = compareBytes(newRange.start, oldRange.start) > 0 ? newRange.start : newRange.end
      report({ kind: 'split', ...ofTable, key: bytesToHex(key) })
    }
    if (!rangeCovers(oldRange, newRange)) {
      const key = compareBytes(newRange.start, oldRange.start) < 0 ? oldRange.start : oldRange.end
      report({ kind: 'merged', ...ofTable, key: bytesToHex(key) })
    }
    const oldLeaderId = oldRegion.status.lastLeaderId
    const leaderId = newRegion.status.lastLeaderId
    // A newly elected coordinator leader knows no region leaders at first.
    if (oldLeaderId !== undefined && leaderId !== undefined && oldLeaderId !== leaderId)
      report({ kind: 'led', regionIds, nodeIds: [leaderId] })
    const oldStoreIds = storeIdsOf(oldRegion.entry)
    const addedStoreIds = newRegion.storeIds.filter((storeId) => !oldStoreIds.includes(storeId))
    for (const removedStoreId of oldStoreIds.filter((storeId) => !newRegion.storeIds.includes(storeId))) {
      const target = addedStoreIds.pop() ?? this.#lastAddedReplicas.get(newRegion.entry.id)?.storeId ?? removedStoreId
      this.#lastAddedReplicas.delete(newRegion.entry.id)
      report({ kind: target === removedStoreId ? 'replica-removed' : 'moved', regionIds, nodeIds: [target] })
    }
    for (const storeId of addedStoreIds) {
      this.#lastAddedReplicas.set(newRegion.entry.id, { storeId, atMs })
      report({ kind: 'replica-added', regionIds, nodeIds: [storeId] })
    }
  }
}

/** Joins similar changes into one if they are many, or are elections, which the log of a local cluster joins as well. */
function joinIfMany(changes: readonly Change[]): readonly Change[] {
  const [first] = changes
  if (first === undefined || (first.kind !== 'led' && changes.length <= MAX_SEPARATE_CHANGES)) return changes
  const regionIds = changes.flatMap((change) => change.regionIds ?? [])
  return [{ ...first, regionIds, count: changes.length, key: undefined }]
}
