// Judges a cluster again and again, from the same evidence as `doctor`. An overview is cheap, and is read on each call.
// A comparison, which includes the locks, is expensive: it runs in the background, and its result is used until the next.

import { backOffMs } from '#base/back-off'
import { Emitter } from '#base/emitter'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { MAX_REGIONS_PER_RESPONSE, type ClusterReader } from '../cluster-reader'
import { differenceKinds, type RegionDifference } from '../comparison/common/region-differences'
import { readComparison, type ComparisonView } from '../comparison/comparison-view'
import type { HourRecorder } from '../last-hour/hour-recorder'
import { withLoadPause } from '../load-pause'
import { readVersions } from '../nodes/node-versions'
import type { ClusterOverview } from '../overview/overview'
import { OverviewReader } from '../overview/overview-reader'
import type { Coverage } from './common/checks'
import { verdictOf, type NodeVersions, type Verdict } from './common/verdict'

/** An overview with the verdict on its cluster. */
export interface JudgedOverview extends ClusterOverview {
  readonly verdict: Verdict
  /** The number of the comparison that the verdict uses, or undefined while it has none. */
  readonly comparisonId: number | undefined
}

/** The pauses between comparisons: `cleanMs` after a clean one, and otherwise from `minMs` to `maxMs`, doubling each time. */
const OWN_NODES_PAUSES = { cleanMs: 30_000, minMs: 5_000, maxMs: 5_000 }
const DINGODB_PAUSES = { cleanMs: 300_000, minMs: 15_000, maxMs: 300_000 }
/** Sending more to the page would take too long. */
const MAX_DIFFERENCES = 10_000

interface Comparison {
  readonly id: number
  readonly outcome: { readonly view: ComparisonView; readonly versions: NodeVersions } | SandboxError
  /** The number of regions when the comparison began. */
  readonly regionCount: number
}

/** The monitor's knowledge of one cluster. */
interface Watch {
  readonly client: ClusterClient
  overview: ClusterOverview
  /** The number of the read that has returned `overview`. */
  readNumber: number
  /** Why the connection was lost, and the number of the last read before. Only a later read ends the outage. */
  loss?: { readonly error: SerializedSandboxError; readonly readNumber: number } | undefined
  /** The wall time since which every overview has had replicas with differing epochs. */
  epochsDifferSinceMs?: number | undefined
  comparison?: Comparison | undefined
  /** The last comparison that a user has asked for, if no node has gone or returned since. */
  deepest?: ComparisonView | undefined
  /** Cancels the comparison in flight. */
  running?: AbortController | undefined
  /** The comparison in flight, if a user has asked for it. */
  requested?: Promise<ComparisonView> | undefined
  /** The monotonic times from which the next comparison is due, and from which it may begin if something has changed. */
  dueAtMs: number
  allowedAtMs: number
  /** The number of comparisons in a row that were not clean. */
  uncleanCount: number
}

/** Reads overviews of the open cluster with their verdicts, for local, remote and saved clusters. */
export class HealthMonitor {
  readonly lastHour: HourRecorder
  readonly #reader: ClusterReader
  readonly #isFrozen: () => boolean
  readonly #overviews: OverviewReader
  readonly #comparisons = new Emitter<void>()
  /** Fires when a comparison has ended, which can change the verdict of {@link latest}. */
  readonly onCompared = this.#comparisons.event
  #watch: Watch | undefined
  #readCount = 0
  #comparisonCount = 0

  /** `isFrozen` returns whether the user has paused time. A comparison would take a paused request for a problem. */
  constructor(reader: ClusterReader, isFrozen = () => false) {
    this.#reader = reader
    this.#isFrozen = isFrozen
    this.#overviews = new OverviewReader(reader)
    this.lastHour = this.#overviews.lastHour
  }

  /**
   * Reads an overview, and starts a comparison if one is due. Without a connection, it returns {@link latest} at once.
   * @throws the errors of {@link OverviewReader.read}
   */
  async read(): Promise<JudgedOverview> {
    const client = this.#reader.client
    const latest = this.latest()
    if (latest !== undefined && this.#reader.connectionError !== undefined) return latest
    const readNumber = ++this.#readCount
    const overview = await this.#overviews.read()
    const fresh: Watch = { client, overview, readNumber, dueAtMs: -Infinity, allowedAtMs: -Infinity, uncleanCount: 0 }
    if (this.#reader.client !== client) return this.#judge(fresh)
    const watch = this.#currentWatch() ?? fresh
    this.#watch = watch
    // A slow read can end after a later one.
    if (readNumber >= watch.readNumber) this.#record(watch, overview, readNumber)
    return this.#judge(watch)
  }

  /**
   * Returns the last overview with the present verdict, or undefined before the first.
   * @throws SandboxError CLUSTER_NOT_RUNNING
   */
  latest(): JudgedOverview | undefined {
    const watch = this.#currentWatch()
    return watch && this.#judge(watch)
  }

  /** Returns the comparison that the verdict uses. @throws its error; SandboxError CLUSTER_NOT_RUNNING */
  lastComparison(): ComparisonView | undefined {
    const outcome = this.#currentWatch()?.comparison?.outcome
    if (outcome instanceof SandboxError) throw outcome
    return outcome?.view
  }

  /**
   * Compares everything at the user's request. Only such a comparison makes the stores count their vectors.
   * @throws the errors of the client
   */
  async compare(): Promise<ComparisonView> {
    if (this.#currentWatch() === undefined) await this.read()
    const watch = this.#currentWatch()
    if (watch === undefined) return this.compare()
    return (watch.requested ??= this.#compare(watch, true).finally(() => (watch.requested = undefined)))
  }

  /** Lets the next read bypass the caches, and start a comparison. @throws SandboxError CLUSTER_NOT_RUNNING */
  invalidate(): void {
    this.#reader.invalidateTables()
    this.#reader.retrySqlTables()
    const watch = this.#currentWatch()
    if (watch !== undefined) Object.assign(watch, { dueAtMs: -Infinity, allowedAtMs: -Infinity })
  }

  /** Cancels the comparison, and frees all data. Call it when the cluster closes. */
  clearCache(): void {
    this.#watch?.running?.abort()
    this.#watch = undefined
  }

  #currentWatch(): Watch | undefined {
    if (this.#watch?.client !== this.#reader.client) this.clearCache()
    const error = this.#reader.connectionError
    if (this.#watch !== undefined && error !== undefined) {
      this.#watch.loss = { error, readNumber: this.#readCount }
      this.#discardComparison(this.#watch)
    }
    return this.#watch
  }

  #record(watch: Watch, overview: ClusterOverview, readNumber: number): void {
    if (reachableNodesOf(overview) !== reachableNodesOf(watch.overview)) {
      this.#discardComparison(watch)
      this.#reader.retrySqlTables()
    }
    watch.overview = overview
    watch.readNumber = readNumber
    if (readNumber > (watch.loss?.readNumber ?? 0)) watch.loss = undefined
    const doEpochsDiffer = overview.concerns['other-epoch'] > 0
    watch.epochsDifferSinceMs = doEpochsDiffer ? (watch.epochsDifferSinceMs ?? overview.takenAtMs) : undefined
    if (this.#isFrozen()) cancelAutomatic(watch)
    // The error is dropped here, because the verdict reports it.
    else if (this.#isComparisonDue(watch)) this.#compare(watch, false).catch(() => undefined)
  }

  /** Discards the comparison, whose findings may no longer be true after a node has gone or returned. */
  #discardComparison(watch: Watch): void {
    cancelAutomatic(watch)
    watch.comparison = undefined
    watch.deepest = undefined
    watch.dueAtMs = watch.allowedAtMs
  }

  #isComparisonDue({ overview, loss, comparison, running, dueAtMs, allowedAtMs }: Watch): boolean {
    // Without the coordinators, there is nothing to compare the stores with.
    if ((loss ?? overview.error ?? overview.outage ?? running) !== undefined) return false
    if (comparison !== undefined && !this.#reader.capabilities.live) return false
    const hasOtherRegions = this.#reader.capabilities.ownNodes && comparison?.regionCount !== overview.regionCount
    return (hasOtherRegions ? allowedAtMs : dueAtMs) <= this.#reader.clock.monotonicMs()
  }

  async #compare(watch: Watch, isRequested: boolean): Promise<ComparisonView> {
    watch.running?.abort()
    const running = new AbortController()
    const { signal } = running
    watch.running = running
    // Cached tables would keep a finding alive after its table was dropped.
    if (watch.uncleanCount > 0 && this.#reader.capabilities.ownNodes) this.#reader.invalidateTables()
    const { regionCount } = watch.overview
    const onlyMap = !isRequested && isLarge(watch.overview)
    const options = { onlyMap, withCounts: isRequested, maxDifferences: MAX_DIFFERENCES, signal }
    const finish = (outcome: Comparison['outcome'], loadPauseMs: number) => {
      if (signal.aborted || SandboxError.is(outcome, 'CANCELLED') || this.#isFrozen()) return
      watch.comparison = { id: ++this.#comparisonCount, outcome, regionCount }
      this.#scheduleComparison(watch, outcome instanceof SandboxError || !isClean(outcome), loadPauseMs)
      this.#comparisons.fire()
    }
    try {
      if (this.#reader.folders?.isVerified === false) {
        await this.#reader.verifyFolders(signal)
        watch.overview = await this.#overviews.read()
      }
      const { result, pauseMs } = await withLoadPause(watch.client, () => readComparison(this.#reader, options))
      if (isRequested) watch.deepest = result
      const view = isRequested || watch.deepest === undefined ? result : withUncheckedDifferences(result, watch.deepest)
      finish({ view, versions: await readVersions(watch.client, watch.overview, signal) }, pauseMs)
      return view
    } catch (thrown) {
      finish(SandboxError.from(thrown), 0)
      throw thrown
    } finally {
      if (watch.running === running) watch.running = undefined
    }
  }

  #scheduleComparison(watch: Watch, isUnclean: boolean, loadPauseMs: number): void {
    const { clock } = this.#reader
    const hasOwnNodes = this.#reader.capabilities.ownNodes
    const { cleanMs, minMs, maxMs } = hasOwnNodes ? OWN_NODES_PAUSES : DINGODB_PAUSES
    watch.uncleanCount = isUnclean ? watch.uncleanCount + 1 : 0
    const pauseMs = isUnclean ? backOffMs(watch.uncleanCount, minMs, maxMs) : cleanMs
    watch.allowedAtMs = clock.monotonicMs() + Math.max(loadPauseMs, hasOwnNodes ? 0 : minMs)
    watch.dueAtMs = Math.max(watch.allowedAtMs, clock.monotonicMs() + pauseMs)
  }

  #judge({ overview, loss, epochsDifferSinceMs = overview.takenAtMs, comparison }: Watch): JudgedOverview {
    const outcome = comparison?.outcome
    const verdict = verdictOf({
      overview,
      connectionError: loss?.error,
      ...(outcome instanceof SandboxError
        ? { comparisonError: outcome }
        : { comparison: outcome?.view, versions: outcome?.versions }),
      mayHaveJustStopped: this.#reader.capabilities.hosted,
      epochsDifferForMs: !this.#reader.capabilities.live ? Infinity : overview.takenAtMs - epochsDifferSinceMs,
    })
    return { ...overview, verdict, comparisonId: comparison?.id }
  }
}

function cancelAutomatic({ requested, running }: Watch): void {
  if (requested === undefined) running?.abort()
}

/** Whether an automatic comparison must not query the stores, because that would burden the network. */
const isLarge = ({ regionCount }: ClusterOverview): boolean => regionCount > MAX_REGIONS_PER_RESPONSE

/** Adds the differences of a requested comparison that an automatic one does not look for. */
function withUncheckedDifferences(view: ComparisonView, requested: ComparisonView): ComparisonView {
  const isUnchecked = ({ kind }: Pick<RegionDifference, 'kind'>) =>
    view.onlyMap ? !['no-leader', 'hole', 'overlap'].includes(kind) : kind === 'index-incomplete'
  const joined = <Item extends Pick<RegionDifference, 'kind'>>(found: readonly Item[], earlier: readonly Item[]) =>
    [...found, ...earlier.filter(isUnchecked)].sort(
      (one, other) => differenceKinds.indexOf(one.kind) - differenceKinds.indexOf(other.kind),
    )
  const differences = joined(view.differences, requested.differences)
  const differenceCount = view.differenceCount + differences.length - view.differences.length
  return { ...view, groups: joined(view.groups, requested.groups), differences, differenceCount }
}

/** Returns a text that changes when a store, or the coordinators as a whole, stop or begin to answer. */
const reachableNodesOf = ({ stores, error, outage }: ClusterOverview): string =>
  [(error ?? outage) === undefined, ...stores.flatMap(({ answers, storeId }) => (answers ? storeId : []))].join()

function isClean({ view, versions }: Exclude<Comparison['outcome'], SandboxError>): boolean {
  const hasFailed = (coverage: Coverage) => typeof coverage === 'object' && coverage.id === 'overview.checks.failed'
  const { differenceCount, oldLocks, deadlocks = [], coverage } = view
  const coverages = [...Object.values<Coverage>(coverage), versions.coverage]
  return differenceCount + oldLocks.length + deadlocks.length === 0 && !coverages.some(hasFailed)
}
