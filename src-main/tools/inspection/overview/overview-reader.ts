import type { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { clusterFactsOf, type ClusterFacts } from '../regions/region-facts'
import { checkNodes, buildOverview, type ClusterOverview } from './overview'
import { OverviewHistory } from './overview-history'
import { readLeaderlessRegion } from './read-voters'
import { readRescueCommands } from './rescue-commands'

/** Reads overviews of one cluster, and remembers what changed between them. */
export class OverviewReader {
  readonly #reader: ClusterReader
  readonly #history = new OverviewHistory()

  constructor(reader: ClusterReader) {
    this.#reader = reader
  }

  /**
   * Asks the nodes of some maps how they are. The overview lacks the data of those that do not respond.
   * @param error why the maps could not be renewed, if they are old
   * @throws SandboxError CANCELLED, CLIENT_CLOSED
   */
  async read(
    maps: ClusterMaps,
    error?: SandboxError,
    signal?: AbortSignal,
  ): Promise<{ overview: ClusterOverview; known: ClusterFacts }> {
    const { client, clock, capabilities, folders } = this.#reader
    const { ownNodes: hasOwnNodes, hosted, live } = capabilities
    const [known, checks] = await Promise.all([
      clusterFactsOf(maps, clock),
      checkNodes(client, maps, !hosted, this.#history, signal),
    ])
    const leaderless = await readLeaderlessRegion(client, known, checks.stores, signal)
    const { nowMs } = this.#reader
    const remembered = this.#history.update(known, checks, nowMs)
    const overview = buildOverview({
      known,
      checks,
      hasOwnNodes,
      nowMs,
      remembered,
      leaderless,
      error: error?.serialize(),
    })
    if (folders) return { overview: { ...overview, folders: folders.folders }, known }
    const rescue = leaderless && hasOwnNodes && live && (await readRescueCommands(client, known, overview, signal))
    return { overview: rescue ? { ...overview, leaderless: { ...leaderless, rescue } } : overview, known }
  }
}
