import type { Clock } from '../../env'
import { inSlices } from '../../env/in-slices'
import type { Region } from '../../rpc/generated/dingodb/common_pb'
import { keyRangeOf } from '../../rpc/messages/region'
import { isEmptyRange, rangeCovers } from '../../shared/model/key-range'
import type { ChangeKind, HourFinding } from '../../shared/last-hour'
import { changeKinds, HOUR_MS } from '../../shared/last-hour'
import type { Catalogue } from '../catalogue'
import type { StoreView } from '../overview'
import type { FactsOfMaps, RegionFacts } from '../region-facts'

/** A change of more stores or tables becomes one finding. */
const MOST_SUBJECTS = 3

type Add = (kind: ChangeKind, subject: string | number | undefined) => void

/** Finds what has changed by comparing maps with the previous ones. Makes no calls. */
export class ChangeFinder {
  /** In the order of ids. */
  #regions: readonly Region[] = []
  /** Names by id. */
  #tables: ReadonlyMap<number, string> | undefined
  /** By store. */
  #peakMemoryBytes = new Map<number, number | undefined>()
  /** By region: the store that got a replica last. A move adds a replica, and removes another one later. */
  readonly #added = new Map<number, { readonly storeId: number; readonly atMs: number }>()

  /** Finds nothing in the first maps. */
  async next(
    { maps, facts }: FactsOfMaps,
    stores: readonly StoreView[],
    clock: Pick<Clock, 'atEndOfTurn'>,
  ): Promise<ReadonlyArray<HourFinding<ChangeKind>>> {
    const counts = new Map(changeKinds.map((kind) => [kind, new Map<string, number>()]))
    const add: Add = (kind, subject = '') => {
      const ofKind = counts.get(kind)
      ofKind?.set(String(subject), (ofKind.get(String(subject)) ?? 0) + 1)
    }
    this.#compareStores(stores, add)
    this.#compareTables(maps.names, add)
    for (const [regionId, { atMs }] of this.#added) if (maps.takenAtMs - atMs > HOUR_MS) this.#added.delete(regionId)
    const before = this.#regions
    this.#regions = maps.regions
    let at = 0
    await inSlices(before === maps.regions || before.length === 0 ? [] : facts, clock, (now) => {
      const { id } = now.region
      while ((before[at]?.id ?? id) < id) at += 1
      const old = before[at]
      if (old?.id === id) this.#compareRegion(old, now, maps.takenAtMs, add)
    })
    return [...counts].flatMap(([kind, bySubject]) => {
      const findings = [...bySubject].map(([subject, count]) => ({ kind, subject, count }))
      if (findings.length <= MOST_SUBJECTS) return findings
      return { kind, subject: '', count: findings.reduce((sum, { count }) => sum + count, 0) }
    })
  }

  #compareStores(stores: readonly StoreView[], add: Add): void {
    const before = this.#peakMemoryBytes
    this.#peakMemoryBytes = new Map()
    for (const { storeId, peakMemoryBytes } of stores) {
      // The peak of a process never falls, so a lower one means a restart.
      if ((peakMemoryBytes ?? Infinity) < (before.get(storeId) ?? 0)) add('restarted', storeId)
      this.#peakMemoryBytes.set(storeId, peakMemoryBytes ?? before.get(storeId))
    }
  }

  #compareTables({ tables, sqlError }: Catalogue, add: Add): void {
    // Tables that cannot be read have not been deleted.
    if (sqlError !== undefined) return
    const now = new Map(tables.map(({ tableId, name }) => [tableId, name]))
    const before = this.#tables ?? now
    this.#tables = now
    for (const [tableId, name] of before) if (!now.has(tableId)) add('deleted', name)
    for (const [tableId, name] of now) if (!before.has(tableId)) add('created', name)
  }

  /** Only regions in both maps count: the others could also belong to a table that is being created or dropped. */
  #compareRegion(old: Region, now: RegionFacts, atMs: number, add: Add): void {
    const { range: oldRange, peers = [] } = old.definition ?? {}
    const range = now.region.definition?.range
    if (oldRange === undefined || range === undefined) return
    const [was, is] = [keyRangeOf(oldRange), keyRangeOf(range)]
    // Reserved by a split.
    if (isEmptyRange(was) || isEmptyRange(is)) return
    if (!rangeCovers(is, was)) add('split', now.tableName)
    if (!rangeCovers(was, is)) add('merged', now.tableName)
    const oldLeaderId = Number(old.leaderStoreId)
    const leaderId = Number(now.region.leaderStoreId)
    // New leading coordinators know no leaders at first.
    if (oldLeaderId !== 0 && leaderId !== 0 && oldLeaderId !== leaderId) add('led', leaderId)
    const oldStoreIds = peers.map(({ storeId }) => Number(storeId))
    const added = now.storeIds.filter((storeId) => !oldStoreIds.includes(storeId))
    for (const removed of oldStoreIds.filter((storeId) => !now.storeIds.includes(storeId))) {
      const target = added.pop() ?? this.#added.get(now.regionId)?.storeId ?? removed
      this.#added.delete(now.regionId)
      add(target === removed ? 'replica-removed' : 'moved', target)
    }
    for (const storeId of added) {
      this.#added.set(now.regionId, { storeId, atMs })
      add('replica-added', storeId)
    }
  }
}
