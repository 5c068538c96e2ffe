import type { EngineRegion } from '../../../src-main/engine/engine-region'
import type { RegionRecords, RegionUpdate } from '../../../src-main/engine/region-update'
import type { KeyValue } from '../../../src-main/shared/bytes'
import type { KeyRange } from '../../../src-main/shared/model/key-range'
import { isEmptyRange, rangesOverlap } from '../../../src-main/shared/model/key-range'

type MutableRegion = { -readonly [Name in keyof EngineRegion]: EngineRegion[Name] }

/** Keeps the records of one store in memory. Ignores updates of regions that it does not have. */
export class TestRecords implements RegionRecords {
  readonly regions = new Map<number, MutableRegion>()
  readonly updates: RegionUpdate[] = []

  constructor(...regions: readonly EngineRegion[]) {
    for (const region of regions) this.regions.set(region.id, region)
  }

  isUnknown(regionId: number): boolean {
    return !this.regions.has(regionId)
  }

  regionsIn(range: KeyRange, exceptId: number): readonly EngineRegion[] {
    const overlaps = (region: EngineRegion) => !isEmptyRange(region.range) && rangesOverlap(range, region.range)
    return [...this.regions.values()].filter((region) => region.id !== exceptId && overlaps(region))
  }

  reserve(): void {
    // Tests restore snapshots one after the other.
  }

  release(): void {
    // As above.
  }

  async update(
    updates: readonly RegionUpdate[],
    write: (records: readonly KeyValue[]) => Promise<void>,
  ): Promise<void> {
    await write([])
    for (const update of updates) {
      this.updates.push(update)
      const { regionId, parentId, range, epoch, members, state, frozen, jobId } = update
      const base = this.regions.get(regionId) ?? (parentId === undefined ? undefined : this.regions.get(parentId))
      if (base === undefined) continue
      const region: MutableRegion = this.regions.get(regionId) ?? { ...base, id: regionId }
      this.regions.set(regionId, region)
      if (range !== undefined) region.range = range
      if (epoch !== undefined) region.epoch = epoch
      if (members !== undefined) region.members = members
      if (state !== undefined) {
        region.state = { name: state, mayApply: state === 'normal' }
        region.frozen = frozen
      }
      if (jobId !== undefined) region.lastChangeJobId = jobId
    }
  }
}
