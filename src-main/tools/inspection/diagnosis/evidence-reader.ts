import type { SandboxError } from '#base/errors/sandbox-error'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { failureCoverage, ignoreCallFailure } from '../coverage'
import { explainOutage } from '../nodes/explain-outage'
import { clusterTimeOf } from '../nodes/read-stores'
import type { ClusterOverview } from '../overview/overview'
import { OverviewReader } from '../overview/overview-reader'
import { probeLeaders } from '../regions/probe-leaders'
import type { PollRecorder } from '../timeline/poll-recorder'
import { checks } from './all-checks'
import type { Check, Findings, Probe, ProbeContext, Reading } from './check'
import { findChangesInProgress } from './open-jobs'

const TIMEOUT_MS = 3_000
/** The overview waits as long for the nodes of a local cluster, so these calls do not delay it. */
const LOCAL_TIMEOUT_MS = 800

/** Returns the wall time at which the age of evidence is measured. A saved cluster ages, although its own time does not pass. */
export const presentMsOf = ({ source, clock, nowMs }: ClusterReader): number =>
  source.kind === 'saved' ? clock.wallTimeMs() : nowMs

/** Reads the cheap evidence about one cluster: an overview, and meanwhile the calls that checks make themselves. */
export class EvidenceReader {
  readonly #polls: PollRecorder | undefined
  readonly #reader: ClusterReader
  readonly #overviews: OverviewReader
  readonly #probes = checks.flatMap((check): Array<[Check, Probe]> =>
    'createProbe' in check ? [[check, check.createProbe()]] : [],
  )
  #probed: Reading['probed'] = new Map()

  /** `polls` records each {@link read} of a remote cluster in its timeline. */
  constructor(reader: ClusterReader, polls?: PollRecorder) {
    this.#polls = polls
    this.#reader = reader
    this.#overviews = new OverviewReader(reader)
  }

  /**
   * Reads for the screens. If the coordinators do not answer, the overview has the last maps and the error.
   * @param needsLeaders whether a problem that only a comparison shows affects a table, whose state then needs evidence
   * @throws the errors of {@link ClusterReader.mapsOrLast}
   */
  read(needsLeaders = false): Promise<Reading> {
    const read = async () => {
      const reader = this.#reader
      const { maps, error } = await reader.mapsOrLast({ forVerdict: true })
      const canAsk = error !== undefined && !reader.isDisconnected
      return this.#readWith(
        maps,
        canAsk ? await explainOutage(reader.client, error, maps.coordinators.addresses) : error,
        undefined,
        needsLeaders,
      )
    }
    return this.#polls?.recordRead(read) ?? read()
  }

  /** Reads for a command, and never falls back to earlier maps. @throws the errors of the client */
  async readNow(signal?: AbortSignal): Promise<Reading> {
    return this.#readWith(await this.#reader.withCurrentLeaders(await this.#reader.maps()), undefined, signal)
  }

  async #readWith(
    maps: ClusterMaps,
    error: SandboxError | undefined,
    signal?: AbortSignal,
    needsLeaders = false,
  ): Promise<Reading> {
    const { capabilities, folders } = this.#reader
    // The Lab may have to replay its run before it answers.
    const options = { signal, timeoutMs: capabilities.control ? LOCAL_TIMEOUT_MS : TIMEOUT_MS }
    const answers = (error ?? folders) === undefined
    const [{ overview, known }, probes] = await Promise.all([
      this.#overviews.read(maps, error, signal),
      answers ? this.#probe(maps, options) : { probed: new Map(), changes: [] },
    ])
    const asksLeaders = answers && maps.leaders === undefined && (needsLeaders || showsTrouble(overview, probes.probed))
    const leaders = asksLeaders ? await this.#confirmLeaders(maps, overview) : maps.leaders
    return { overview, known, capabilities, folders, leaders, ...probes }
  }

  async #probe(maps: ClusterMaps, options: ProbeContext['options']): Promise<Pick<Reading, 'probed' | 'changes'>> {
    const { client, capabilities, nowMs: atMs } = this.#reader
    const { ownNodes } = capabilities
    const jobs = client.inspection.jobs(options)
    const context = { client, maps, ownNodes, options, atMs, clusterTimeMs: clusterTimeOf(maps), jobs }
    const afterFailure = (check: Check, thrown: unknown): Findings => ({
      problems: this.#probed.get(check)?.problems ?? [],
      // Old releases refuse an unknown operation of a method that they know with this error.
      coverage: errnoOf(thrown) === Errno.EILLEGAL_PARAMTETERS ? 'unsupported' : failureCoverage(thrown),
    })
    const [openJobs = [], ...findings] = await Promise.all([
      jobs.catch(ignoreCallFailure),
      ...this.#probes.map(
        async ([check, probe]) => [check, await probe(context).catch((thrown) => afterFailure(check, thrown))] as const,
      ),
    ])
    this.#probed = new Map(findings)
    return { probed: this.#probed, changes: findChangesInProgress(openJobs, maps) }
  }

  /** Asks the stores of a local cluster whom they lead and reach. The map follows only seconds later. */
  #confirmLeaders({ stores, regions }: ClusterMaps, overview: ClusterOverview): Promise<Reading['leaders']> {
    const silentIds = overview.stores.flatMap(({ storeId, answers }) => (answers ? [] : storeId))
    return probeLeaders(this.#reader.client, this.#reader.clock, {
      stores: stores.map((store) => (silentIds.includes(store.id) ? { ...store, state: 'STORE_OFFLINE' } : store)),
      regions,
      withFollowers: true,
      timeoutMs: LOCAL_TIMEOUT_MS,
    })
  }
}

const showsTrouble = ({ stores, faults, concerns }: ClusterOverview, probed: Reading['probed']): boolean =>
  stores.some(({ answers }) => !answers) ||
  faults.length > 0 ||
  Object.values(concerns).some((count) => count > 0) ||
  [...probed.values()].some(({ problems }) => problems.length > 0)
