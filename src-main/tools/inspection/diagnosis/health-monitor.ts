// Judges a cluster again and again, from the same evidence as `doctor`. An overview is cheap, and is read on each call.
// A comparison, which includes the locks, is expensive: it runs in the background, and its result is used until the next.

import { backOffMs } from '#base/back-off'
import { lowerBound } from '#base/collections'
import { Emitter } from '#base/emitter'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { formatEpoch } from '#database/model/epoch'
import { MAX_REGIONS_PER_RESPONSE, type ClusterReader } from '../cluster-reader'
import { differenceKinds, type RegionDifference } from '../comparison/common/region-differences'
import { readComparison, type ComparisonResult } from '../comparison/read-comparison'
import type { Coverage } from '../coverage'
import { withLoadPause } from '../load-pause'
import { readVersions, type NodeVersions } from '../nodes/node-versions'
import { HEARTBEAT_LATE_MS } from '../nodes/read-stores'
import type { ClusterOverview } from '../overview/overview'
import type { PollRecorder } from '../timeline/poll-recorder'
import type { Reading } from './check'
import type { Problem } from './common/problem'
import { EvidenceReader, presentMsOf } from './evidence-reader'
import { verdictOf, type Verdict } from './verdict'

/** An overview with the verdict on its cluster. Its lists are cut to what a page can show. */
export interface JudgedOverview extends ClusterOverview, Pick<Reading, 'changes'> {
  readonly verdict: Verdict
  /** The wall time at which the verdict has measured the age of its evidence. */
  readonly judgedAtMs: number
  /** The number of affected tables, including those that the verdict leaves out. */
  readonly affectedTableCount: number
  /** The number of the comparison that the verdict uses, or undefined while it has none. */
  readonly comparisonId: number | undefined
}

/**
 * The pauses between comparisons: `cleanMs` after a clean one, and `minMs` after one that has found something, which
 * must go when it is repaired. While only calls fail, the pause doubles from `minMs` to `maxMs`.
 */
const OWN_NODES_PAUSES = { cleanMs: 30_000, minMs: 5_000, maxMs: 5_000 }
const DINGODB_PAUSES = { cleanMs: 300_000, minMs: 15_000, maxMs: 300_000 }
/** Sending more to the page would take too long. */
const MAX_DIFFERENCES = 10_000
const MAX_DETAILS = 20
const MAX_ROWS = 1_000
/** The time after a fault in which a leader may still believe that it reaches its followers. */
const FAULT_NOTICED_MS = 3_000

/** The time that a new leader of the coordinators needs to find out which stores it does not hear. */
const RECOVERY_MS = 2 * HEARTBEAT_LATE_MS

interface Comparison {
  readonly id: number
  readonly outcome: { readonly view: ComparisonResult; readonly versions: NodeVersions } | SandboxError
  /** The number of regions when the comparison began. */
  readonly regionCount: number
}

/** Reads overviews of one cluster with their verdicts, until its signal aborts. */
export class HealthMonitor {
  readonly #reader: ClusterReader
  readonly #signal: AbortSignal
  readonly #isFrozen: () => boolean
  readonly #evidence: EvidenceReader
  readonly #verdicts = new Emitter<void>()
  /** Fires when the verdict of {@link latest} may have changed without a read: after a comparison or a fault. */
  readonly onVerdict = this.#verdicts.event
  #readCount = 0
  /** The newest reading, and the number of the read that has returned it. */
  #last: { readonly reading: Reading; readonly readNumber: number } | undefined
  /** Why the connection was lost, and the number of the last read before. Only a later read ends the outage. */
  #loss: { readonly error: SerializedSandboxError; readonly readNumber: number } | undefined
  /** The wall time since which every overview has had replicas with differing epochs. */
  #epochsDifferSinceMs: number | undefined
  #seenSinceMs: ReadonlyMap<Problem['kind'], number> = new Map()
  /** The wall time at which the coordinators last had no leader that answers. */
  #lastOutageAtMs = -Infinity
  #hasAffectedTables = false
  /** The monotonic time from which a read can show that a table works. */
  #provesFromMs = -Infinity
  #lastFaultAtMs: number | undefined

  #comparisonCount = 0
  #comparison: Comparison | undefined
  /** The last comparison that a user has asked for, unless it has been discarded. */
  #deepest: ComparisonResult | undefined
  /** Cancels the comparison in flight. */
  #running: AbortController | undefined
  /** The comparison in flight, if a user has asked for it. */
  #requested: Promise<ComparisonResult> | undefined
  /** The monotonic times from which the next comparison is due, and from which it may begin if something has changed. */
  #dueAtMs = -Infinity
  #allowedAtMs = -Infinity
  /** The number of comparisons in a row that were not clean. */
  #uncleanCount = 0

  /** `isFrozen` returns whether the user has paused time. A comparison would take a paused request for a problem. */
  constructor(reader: ClusterReader, signal: AbortSignal, isFrozen = () => false, polls?: PollRecorder) {
    this.#reader = reader
    this.#signal = signal
    this.#isFrozen = isFrozen
    this.#evidence = new EvidenceReader(reader, polls)
    signal.addEventListener('abort', () => this.#running?.abort(), { once: true })
  }

  /**
   * Reads an overview, and starts a comparison if one is due. Without a connection, it returns {@link latest} at once.
   * @throws the errors of {@link EvidenceReader.read}
   */
  async read(): Promise<JudgedOverview> {
    if (this.#last !== undefined && this.#noteLoss()) return this.#judge(this.#last.reading)
    const readNumber = ++this.#readCount
    const startedMs = this.#reader.clock.monotonicMs()
    const found = await this.#evidence.read(this.#hasAffectedTables)
    const reading = startedMs < this.#provesFromMs ? withoutProof(found) : found
    this.#noteLoss()
    // A slow read can end after a later one.
    if (this.#last !== undefined && readNumber < this.#last.readNumber) return this.#judge(this.#last.reading)
    this.#record(reading, readNumber)
    return this.#judge(reading)
  }

  /** Returns the last overview with the present verdict, or undefined before the first. */
  latest(): JudgedOverview | undefined {
    this.#noteLoss()
    return this.#last && this.#judge(this.#last.reading)
  }

  /** Returns the comparison that the verdict uses. @throws its error */
  lastComparison(): ComparisonResult | undefined {
    this.#noteLoss()
    const outcome = this.#comparison?.outcome
    if (outcome instanceof SandboxError) throw outcome
    return outcome?.view
  }

  /**
   * Compares everything at the user's request. Only such a comparison makes the stores count their vectors.
   * @throws the errors of the client
   */
  async compare(): Promise<ComparisonResult> {
    const overview = this.#last?.reading.overview ?? (await this.read())
    return (this.#requested ??= this.#compare(overview, true).finally(() => (this.#requested = undefined)))
  }

  /** Lets the next read bypass the caches, and start a comparison. */
  invalidate(): void {
    this.#reader.invalidateTables()
    this.#reader.retrySqlTables()
    this.#noteLoss()
    this.#dueAtMs = -Infinity
    this.#allowedAtMs = -Infinity
  }

  /** Withdraws the evidence that tables work. Call it when a node, link or disk has changed: a read may take seconds to show that. */
  noteFault(): void {
    this.#provesFromMs = this.#reader.clock.monotonicMs() + FAULT_NOTICED_MS
    this.#lastFaultAtMs = this.#reader.nowMs
    if (this.#last?.reading.leaders === undefined) return
    this.#last = { ...this.#last, reading: withoutProof(this.#last.reading) }
    this.#verdicts.fire()
  }

  /** Records that the connection is lost, if it is. Returns whether it is. */
  #noteLoss(): boolean {
    const error = this.#reader.connectionError
    if (error === undefined) return false
    this.#loss = { error, readNumber: this.#readCount }
    this.#discardComparison()
    return true
  }

  #record(reading: Reading, readNumber: number): void {
    const { overview } = reading
    const earlier = this.#last?.reading
    if (earlier !== undefined && this.#premisesOf(earlier) !== this.#premisesOf(reading)) {
      this.#discardComparison()
      this.#reader.retrySqlTables()
    }
    this.#last = { reading, readNumber }
    if (readNumber > (this.#loss?.readNumber ?? 0)) this.#loss = undefined
    const doEpochsDiffer = overview.concerns['other-epoch'] > 0
    this.#epochsDifferSinceMs = doEpochsDiffer ? (this.#epochsDifferSinceMs ?? overview.takenAtMs) : undefined
    if (this.#isFrozen()) this.#cancelAutomatic()
    // The error is dropped here, because the verdict reports it.
    else if (this.#isComparisonDue(overview)) this.#compare(overview, false).catch(() => undefined)
  }

  /**
   * Returns a text that changes when the findings of the comparison may no longer be true: when a store or the coordinators
   * as a whole stop or begin to answer, and when a region with a difference changes its replicas or keys.
   */
  #premisesOf({ overview: { stores, error, outage }, known: { facts } }: Reading): string {
    const outcome = this.#comparison?.outcome
    const differences = outcome === undefined || outcome instanceof SandboxError ? [] : outcome.view.differences
    const epochs = differences.map(({ regionId = 0 }) => {
      const entry = facts[lowerBound(facts, (region) => region.entry.id < regionId)]?.entry
      return entry?.id === regionId ? formatEpoch(entry.epoch) : ''
    })
    const answeringIds = stores.flatMap(({ answers, storeId }) => (answers ? storeId : []))
    return [(error ?? outage) === undefined, answeringIds, epochs].join()
  }

  #discardComparison(): void {
    this.#cancelAutomatic()
    this.#comparison = undefined
    this.#deepest = undefined
    this.#dueAtMs = this.#allowedAtMs
  }

  #cancelAutomatic(): void {
    if (this.#requested === undefined) this.#running?.abort()
  }

  #isComparisonDue({ error, outage, regionCount }: ClusterOverview): boolean {
    const { capabilities, clock } = this.#reader
    // Without the coordinators, there is nothing to compare the stores with.
    if ((this.#loss ?? error ?? outage ?? this.#running) !== undefined || this.#signal.aborted) return false
    if (this.#comparison !== undefined && !capabilities.live) return false
    const hasOtherRegions = capabilities.ownNodes && this.#comparison?.regionCount !== regionCount
    return (hasOtherRegions ? this.#allowedAtMs : this.#dueAtMs) <= clock.monotonicMs()
  }

  async #compare(overview: ClusterOverview, isRequested: boolean): Promise<ComparisonResult> {
    const reader = this.#reader
    this.#running?.abort()
    const running = new AbortController()
    const { signal } = running
    this.#running = running
    // Cached tables would keep a finding alive after its table was dropped.
    if (this.#uncleanCount > 0 && reader.capabilities.ownNodes) reader.invalidateTables()
    const { regionCount } = overview
    // Asking the stores of a large cluster about every region would burden the network.
    const onlyMap = !isRequested && regionCount > MAX_REGIONS_PER_RESPONSE
    const options = { onlyMap, withCounts: isRequested, maxDifferences: MAX_DIFFERENCES, signal }
    const finish = (outcome: Comparison['outcome'], loadPauseMs: number, hasFound: boolean) => {
      if (signal.aborted || SandboxError.is(outcome, 'CANCELLED') || this.#isFrozen()) return
      this.#comparison = { id: ++this.#comparisonCount, outcome, regionCount }
      this.#scheduleComparison(hasFound, hasFailedCall(outcome), loadPauseMs)
      this.#verdicts.fire()
    }
    try {
      if (reader.folders?.isVerified === false) {
        await reader.verifyFolders(signal)
        this.#last = { reading: await this.#evidence.read(), readNumber: this.#readCount }
      }
      const { result, pauseMs } = await withLoadPause(reader.client, () => readComparison(reader, options))
      if (isRequested) this.#deepest = result
      const view = isRequested || this.#deepest === undefined ? result : withUncheckedDifferences(result, this.#deepest)
      const versions = await readVersions(reader.client, this.#last?.reading.overview ?? overview, signal)
      const { differenceCount, oldLocks, deadlocks = [] } = result
      finish({ view, versions }, pauseMs, differenceCount + oldLocks.length + deadlocks.length > 0)
      return view
    } catch (thrown) {
      finish(SandboxError.from(thrown), 0, false)
      throw thrown
    } finally {
      if (this.#running === running) this.#running = undefined
    }
  }

  #scheduleComparison(hasFound: boolean, hasFailed: boolean, loadPauseMs: number): void {
    const { clock, capabilities } = this.#reader
    const { cleanMs, minMs, maxMs } = capabilities.ownNodes ? OWN_NODES_PAUSES : DINGODB_PAUSES
    this.#uncleanCount = hasFound ? 1 : hasFailed ? this.#uncleanCount + 1 : 0
    const pauseMs = this.#uncleanCount > 0 ? backOffMs(this.#uncleanCount, minMs, maxMs) : cleanMs
    this.#allowedAtMs = clock.monotonicMs() + Math.max(loadPauseMs, capabilities.ownNodes ? 0 : minMs)
    this.#dueAtMs = Math.max(this.#allowedAtMs, clock.monotonicMs() + pauseMs)
  }

  #judge(reading: Reading): JudgedOverview {
    const { overview, capabilities, changes } = reading
    const { takenAtMs } = overview
    const outcome = this.#comparison?.outcome
    // The error of a lost connection is current, although the last overview is not.
    const judgedAtMs = this.#loss ? takenAtMs : presentMsOf(this.#reader)
    const verdict = verdictOf(
      {
        ...reading,
        connectionError: this.#loss?.error,
        ...(outcome instanceof SandboxError
          ? { comparisonError: outcome }
          : { comparison: outcome?.view, versions: outcome?.versions }),
        lastFaultAtMs: this.#lastFaultAtMs,
        mayHaveJustStopped: capabilities.hosted,
        epochsDifferForMs: capabilities.live ? takenAtMs - (this.#epochsDifferSinceMs ?? takenAtMs) : Infinity,
        maxDetails: MAX_DETAILS,
      },
      judgedAtMs,
    )
    this.#hasAffectedTables = verdict.tables.length > 0
    const sinceMs = ({ kind }: Problem) =>
      this.#seenSinceMs.get(lastingKind(kind)) ?? (this.#loss ? this.#reader.nowMs : takenAtMs)
    const isOutage = (kind: Problem['kind']) => kind === 'coordinator-outage' || kind === 'no-coordinator'
    if (verdict.problems.some(({ kind }) => isOutage(kind))) this.#lastOutageAtMs = this.#reader.nowMs
    // During an outage and just after it, the other problems are neither over nor new.
    const mayBeHidden = this.#reader.nowMs - this.#lastOutageAtMs < RECOVERY_MS
    const unknown = mayBeHidden ? [...this.#seenSinceMs].filter(([kind]) => !isOutage(kind)) : []
    this.#seenSinceMs = new Map([
      ...unknown,
      ...verdict.problems.map((each) => [lastingKind(each.kind), sinceMs(each)] as const),
    ])
    const problems = verdict.problems.map((problem) => ({
      ...shortened(problem),
      ...(capabilities.live && problem.isMissingEvidence !== true && { seenSinceMs: sinceMs(problem) }),
    }))
    return {
      ...overview,
      verdict: { ...verdict, problems, tables: verdict.tables.slice(0, MAX_ROWS) },
      judgedAtMs,
      affectedTableCount: verdict.tables.length,
      changes: changes.slice(0, MAX_ROWS),
      comparisonId: this.#comparison?.id,
    }
  }
}

/** While the leader of the coordinators has not noticed a further loss, all silent ones count as not reached. */
const lastingKind = (kind: Problem['kind']): Problem['kind'] =>
  kind === 'coordinator-not-reached' ? 'coordinator-offline' : kind

const withoutProof = (reading: Reading): Reading => ({ ...reading, leaders: undefined })

/** Cuts the lists of a problem, which can have 100,000 regions. */
function shortened(problem: Problem): Problem {
  const { moreDetails = 0, needsAllDetails = false, regionIds, impacts } = problem
  const details = problem.details.slice(0, needsAllDetails ? MAX_ROWS : MAX_DETAILS)
  return {
    ...problem,
    details,
    moreDetails: moreDetails + problem.details.length - details.length,
    regionIds: regionIds.slice(0, MAX_DETAILS),
    impacts: impacts.map((impact) =>
      impact.regionIds ? { ...impact, regionIds: impact.regionIds.slice(0, MAX_DETAILS) } : impact,
    ),
  }
}

/** Adds the differences of a requested comparison that an automatic one does not look for. They keep their age. */
function withUncheckedDifferences(view: ComparisonResult, requested: ComparisonResult): ComparisonResult {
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

function hasFailedCall(outcome: Comparison['outcome']): boolean {
  if (outcome instanceof SandboxError) return true
  const coverages = [...Object.values<Coverage>(outcome.view.coverage), outcome.versions.coverage]
  return coverages.some((coverage) => typeof coverage === 'object' && coverage.id === 'overview.checks.failed')
}
