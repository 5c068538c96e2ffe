import type { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { readConditions, UNREAD_CONDITIONS } from '../diagnosis/read-conditions'
import { folderConditions } from '../folder-findings'
import { HourRecorder } from '../last-hour/hour-recorder'
import { explainOutage } from '../nodes/explain-outage'
import { clusterFactsOf } from '../regions/region-facts'
import { checkNodes, buildOverview, type ClusterOverview } from './overview'
import { OverviewHistory } from './overview-history'
import { readLeaderlessRegion } from './read-voters'
import { readRescueCommands } from './rescue-commands'

/** The timeout for a local cluster's conditions. The overview waits as long for the nodes, so these calls do not delay it. */
const LOCAL_TIMEOUT_MS = 800

/** Reads overviews of the open cluster, and remembers what changed between them. */
export class OverviewReader {
  readonly lastHour: HourRecorder
  readonly #reader: ClusterReader
  readonly #historyByClient = new WeakMap<ClusterClient, OverviewHistory>()

  constructor(reader: ClusterReader) {
    this.lastHour = new HourRecorder(reader)
    this.#reader = reader
  }

  /**
   * Reads an overview for the screens, without the data of nodes that do not respond.
   * @throws the errors of {@link ClusterReader.mapsOrLast}
   */
  read(): Promise<ClusterOverview> {
    return this.lastHour.recordOverview(async () => {
      const client = this.#reader.client
      const { maps, error } = await this.#reader.mapsOrLast({ forVerdict: true })
      const canProbeCoordinators = error !== undefined && !this.#reader.isDisconnected
      return this.#probeAndBuild(
        client,
        maps,
        canProbeCoordinators ? await explainOutage(client, error, maps.coordinators.addresses) : error,
      )
    })
  }

  /**
   * Reads an overview for a command. It never falls back to earlier maps, and records nothing in {@link lastHour}.
   * @throws the errors of the client
   */
  async readNow(signal?: AbortSignal) {
    const client = this.#reader.client
    const maps = await this.#reader.withCurrentLeaders(await this.#reader.maps())
    return this.#probeAndBuild(client, maps, undefined, signal)
  }

  async #probeAndBuild(
    client: ClusterClient,
    maps: ClusterMaps,
    error: SandboxError | undefined,
    signal?: AbortSignal,
  ) {
    const { capabilities, folders } = this.#reader
    const { ownNodes: hasOwnNodes, live, control } = capabilities
    const isRemote = !capabilities.hosted
    const history = this.#historyByClient.get(client) ?? new OverviewHistory()
    this.#historyByClient.set(client, history)
    // The Lab may have to replay its run before it answers.
    const options = { signal, ...(control && { timeoutMs: LOCAL_TIMEOUT_MS }) }
    const [known, checks, found] = await Promise.all([
      clusterFactsOf(maps, this.#reader.clock),
      checkNodes(client, maps, isRemote, history, signal),
      (error ?? folders) === undefined
        ? readConditions(client, maps, hasOwnNodes, options, history.switches)
        : UNREAD_CONDITIONS,
    ])
    const leaderless = await readLeaderlessRegion(client, known, checks.stores, signal)
    const { nowMs } = this.#reader
    const conditions = folders ? folderConditions(folders, maps.names) : [...found.conditions, ...checks.faults]
    const overview = buildOverview({
      known,
      checks,
      hasOwnNodes,
      isRemote,
      nowMs,
      remembered: history.update(known, checks, { ...found, conditions }, nowMs),
      leaderless,
      stateCoverage: found.coverage,
      error: error?.serialize(),
    })
    if (folders) return { overview: { ...overview, folders: folders.folders }, known }
    const rescue = leaderless && hasOwnNodes && live && (await readRescueCommands(client, known, overview, signal))
    return { overview: rescue ? { ...overview, leaderless: { ...leaderless, rescue } } : overview, known }
  }
}
