import type { ClusterClient } from '../client/cluster-client'
import { ClusterMemory } from './cluster-memory'
import type { ClusterReader } from './cluster-reader'
import { HourRecorder } from './last-hour/hour-recorder'
import type { ClusterOverview } from './overview'
import { checkNodes, overviewPicture } from './overview'
import { readConditions } from './read-conditions'
import { factsOfMaps } from './region-facts'

/** Reads overviews of the open cluster, and remembers what changed between them. */
export class OverviewReader {
  readonly lastHour: HourRecorder
  readonly #reader: ClusterReader
  readonly #memories = new WeakMap<ClusterClient, ClusterMemory>()

  constructor(reader: ClusterReader) {
    this.lastHour = new HourRecorder(reader)
    this.#reader = reader
  }

  /** Leaves out data of nodes that do not answer. @throws the errors of {@link ClusterReader.mapsOrLast} */
  read(): Promise<ClusterOverview> {
    return this.lastHour.reading(() => this.#read())
  }

  async #read() {
    const client = this.#reader.client()
    const { maps, error } = await this.#reader.mapsOrLast()
    const { isRemote } = this.#reader
    const memory = this.#memories.get(client) ?? new ClusterMemory()
    this.#memories.set(client, memory)
    const [known, checks, found] = await Promise.all([
      factsOfMaps(maps, this.#reader.clock),
      checkNodes(client, maps, isRemote, memory.returnedStores(maps.stores)),
      isRemote ? readConditions(client, maps) : undefined,
    ])
    const { nowMs } = this.#reader
    const remembered =
      found && memory.update(known, checks, { ...found, conditions: [...found.conditions, ...checks.faults] }, nowMs)
    const overview = overviewPicture({ known, checks, isRemote, nowMs, remembered, error: error?.serialize() })
    return { overview, known }
  }
}
