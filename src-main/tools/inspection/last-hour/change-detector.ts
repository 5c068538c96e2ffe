import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { isEmptyRange, rangeCovers } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import type { PlacedChange } from '../heat-map/log-growth'
import type { StoreView } from '../overview/overview'
import type { ClusterFacts, RegionFacts } from '../regions/region-facts'
import type { Catalogue } from '../tables/catalogue'
import { changeKinds, HOUR_MS, type ChangeKind, type HourFinding } from './common/last-hour'

/** The maximum number of stores or tables listed separately for one kind of change. More are merged into one finding. */
const MAX_SUBJECTS = 3

type CountChange = (kind: ChangeKind, subject: string | number | undefined) => void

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

  readonly #placedChanges: PlacedChange[] = []

  /** Returns and clears the splits, merges, moves and leader changes found so far, each with its key. */
  takePlacedChanges(): readonly PlacedChange[] {
    return this.#placedChanges.splice(0)
  }

  /** Returns the changes since the previous call. The first call only sets the baseline. */
  async detect(
    { maps, facts }: ClusterFacts,
    stores: readonly StoreView[],
    clock: Pick<Clock, 'atEndOfTurn'>,
  ): Promise<ReadonlyArray<HourFinding<ChangeKind>>> {
    const countsByKind = new Map(changeKinds.map((kind) => [kind, new Map<string, number>()]))
    const countChange: CountChange = (kind, subject = '') => {
      const countsBySubject = countsByKind.get(kind)
      countsBySubject?.set(String(subject), (countsBySubject.get(String(subject)) ?? 0) + 1)
    }
    this.#compareStores(stores, countChange)
    // From the stores alone, stores and tables come and go with the stores that answer.
    if (maps.outage === undefined) {
      this.#compareMembers(maps, countChange)
      this.#compareTables(maps.names, countChange)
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
      if (oldRegion?.entry.id === id) this.#compareRegion(oldRegion, newRegion, maps.takenAtMs, countChange)
    })
    return [...countsByKind].flatMap(([kind, countsBySubject]) => {
      const findings = [...countsBySubject].map(([subject, count]) => ({ kind, subject, count }))
      if (findings.length <= MAX_SUBJECTS) return findings
      return { kind, subject: '', count: findings.reduce((sum, { count }) => sum + count, 0) }
    })
  }

  #compareStores(stores: readonly StoreView[], countChange: CountChange): void {
    const previousPeaks = this.#peakMemoryBytes
    this.#peakMemoryBytes = new Map()
    for (const { storeId, peakMemoryBytes } of stores) {
      // The peak of a process never falls, so a lower one means a restart.
      if ((peakMemoryBytes ?? Infinity) < (previousPeaks.get(storeId) ?? 0)) countChange('restarted', storeId)
      this.#peakMemoryBytes.set(storeId, peakMemoryBytes ?? previousPeaks.get(storeId))
    }
  }

  #compareMembers({ stores, coordinators: { leaderAddress } }: ClusterFacts['maps'], countChange: CountChange): void {
    for (const { id } of stores) if (this.#storeIds?.has(id) === false) countChange('joined', id)
    this.#storeIds = new Set(stores.map(({ id }) => id))
    if (leaderAddress === undefined) return
    if ((this.#leaderAddress ?? leaderAddress) !== leaderAddress) countChange('coordinator-elected', leaderAddress)
    this.#leaderAddress = leaderAddress
  }

  #compareTables({ tables, sqlError }: Catalogue, countChange: CountChange): void {
    // If the SQL catalogue cannot be read, its tables would wrongly count as deleted.
    if (sqlError !== undefined) return
    const currentNames = new Map(tables.map(({ tableId, name }) => [tableId, name]))
    const previousNames = this.#previousTableNames ?? currentNames
    this.#previousTableNames = currentNames
    for (const [tableId, name] of previousNames) if (!currentNames.has(tableId)) countChange('deleted', name)
    for (const [tableId, name] of currentNames) if (!previousNames.has(tableId)) countChange('created', name)
  }

  /** Only regions in both maps are compared: the others could belong to a table that is being created or dropped. */
  #compareRegion(oldRegion: MappedRegion, newRegion: RegionFacts, atMs: number, countChange: CountChange): void {
    const oldRange = oldRegion.entry.range
    const newRange = newRegion.entry.range
    // A region has an empty range while a split prepares it, and after a merge.
    if (isEmptyRange(oldRange) || isEmptyRange(newRange)) return
    const recordAtKey = (kind: PlacedChange['kind'], key: Uint8Array, toStoreId?: number) =>
      this.#placedChanges.push({
        kind,
        atMs,
        key: bytesToHex(key),
        regionId: newRegion.entry.id,
        toStoreId,
        decision: undefined,
      })
    if (!rangeCovers(newRange, oldRange)) {
      countChange('split', newRegion.tableName)
      recordAtKey('split', compareBytes(newRange.start, oldRange.start) > 0 ? newRange.start : newRange.end)
    }
    if (!rangeCovers(oldRange, newRange)) {
      countChange('merged', newRegion.tableName)
      recordAtKey('merge', compareBytes(newRange.start, oldRange.start) < 0 ? oldRange.start : oldRange.end)
    }
    const oldLeaderId = oldRegion.status.lastLeaderId
    const leaderId = newRegion.status.lastLeaderId
    // A newly elected coordinator leader knows no region leaders at first.
    if (oldLeaderId !== undefined && leaderId !== undefined && oldLeaderId !== leaderId) {
      countChange('led', leaderId)
      recordAtKey('transfer', newRange.start, leaderId)
    }
    const oldStoreIds = storeIdsOf(oldRegion.entry)
    const addedStoreIds = newRegion.storeIds.filter((storeId) => !oldStoreIds.includes(storeId))
    for (const removedStoreId of oldStoreIds.filter((storeId) => !newRegion.storeIds.includes(storeId))) {
      const target = addedStoreIds.pop() ?? this.#lastAddedReplicas.get(newRegion.entry.id)?.storeId ?? removedStoreId
      this.#lastAddedReplicas.delete(newRegion.entry.id)
      countChange(target === removedStoreId ? 'replica-removed' : 'moved', target)
      if (target !== removedStoreId) recordAtKey('move', newRange.start, target)
    }
    for (const storeId of addedStoreIds) {
      this.#lastAddedReplicas.set(newRegion.entry.id, { storeId, atMs })
      countChange('replica-added', storeId)
    }
  }
}
