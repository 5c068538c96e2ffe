import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { findHoles } from '../comparison/compare-ranges'
import { ignoreCallFailure } from './failure-coverage'

/** The minimum age of a reported hole. It exceeds the lifetime of the table cache, which may list a dropped table. */
const MIN_HOLE_AGE_MS = 10_000

/** Watches a local cluster, whose replicas the window does not compare, for holes: key ranges without a region. */
export class HoleWatch {
  /** When each hole was first seen, by the monotonic clock. */
  #firstSeenAtMs: ReadonlyMap<string, number> = new Map()

  /**
   * Returns the number of holes that every call has found for at least ten seconds.
   * @throws SandboxError CANCELLED, CLIENT_CLOSED
   */
  async countLasting(reader: ClusterReader, { regions, names }: ClusterMaps): Promise<number> {
    const { clock } = reader
    const tables =
      this.#firstSeenAtMs.size === 0 ? names : ((await reader.catalogue().catch(ignoreCallFailure)) ?? names)
    const holes = await findHoles(regions, tables, clock)
    const nowMs = clock.monotonicMs()
    const holeIds = holes.map(({ tableName = '', coordinators }) => `${tableName} ${coordinators}`)
    this.#firstSeenAtMs = new Map(holeIds.map((id) => [id, this.#firstSeenAtMs.get(id) ?? nowMs]))
    return holeIds.filter((id) => nowMs - (this.#firstSeenAtMs.get(id) ?? nowMs) >= MIN_HOLE_AGE_MS).length
  }
}
