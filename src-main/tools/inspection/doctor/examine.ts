import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { NodeNames } from '#database/model/node-names'
import { ClusterReader } from '../cluster-reader'
import { compareCluster, type ComparisonOptions } from '../comparison/compare-cluster'
import { findHoles } from '../comparison/compare-ranges'
import { comparisonViewOf, readLockProblems, SKIPPED_LOCKS, type ComparisonView } from '../comparison/comparison-view'
import { storesWithFault, verdictOf } from '../health/common/verdict'
import { explainOutage } from '../health/explain-outage'
import { parseVersionTag, readVersions } from '../health/node-versions'
import type { ClusterOverview, StoreView } from '../health/overview'
import { OverviewReader } from '../health/overview-reader'
import { HEARTBEAT_LATE_MS } from '../health/read-stores'
import { outageFinding, type DoctorFinding } from './findings'
import { findingOf, type ClusterEvidence } from './problem-findings'

const MAX_HEARTBEAT_WAITS = 3
const RETRY_PAUSE_MS = 2_000

/** A note on what {@link quickCheckCluster} skips, so that a clean result is not mistaken for a healthy cluster. */
export const QUICK_CHECK_NOTE =
  'Only "doctor" compares the metadata of replicas, counts the vectors in indexes, and looks for old locks.'

/**
 * Returns the findings of `doctor` for a client's cluster, with nodes named by their ids. All waits use `clock`, so it
 * also runs in a simulation. If the coordinators have no leader, that is the only finding.
 * @throws the errors of the client, for example if no coordinator answers
 */
export async function runDoctor(client: ClusterClient, clock: Clock): Promise<readonly DoctorFinding[]> {
  try {
    // The reader would wait much longer for a leader, because its answers can be large.
    await client.inspection.coordinatorMap()
    const facts = { timeZone: undefined, version: parseVersionTag(await client.inspection.versionTag()) }
    return (
      await examineCluster(
        new ClusterReader(
          () => client,
          clock,
          () => facts,
        ),
      )
    ).findings
  } catch (thrown) {
    if (!(thrown instanceof SandboxError)) throw thrown
    return [outageFinding(await explainOutage(client, thrown, client.knownCoordinators), clock.wallTimeMs())]
  }
}

/**
 * Checks a cluster quickly, with the data of the Overview screen and without comparing replicas. If keys seem to have
 * no region, it takes ten seconds to confirm that, because their table may just be changing.
 * @throws the errors of the client
 */
export async function quickCheckCluster(reader: ClusterReader, signal?: AbortSignal) {
  const overviewReader = new OverviewReader(reader)
  const reading = await overviewReader.readNow(signal)
  const { regions, names, outage } = reading.known.maps
  const hasAllRegions = outage === undefined && !reading.overview.regionsLeftOut
  if (!hasAllRegions || (await findHoles(regions, names, reader.clock)).length === 0)
    return diagnose(reader, reading, undefined, signal)
  const comparison = comparisonViewOf(await compareCluster(reader, { onlyMap: true, signal }), SKIPPED_LOCKS)
  return diagnose(reader, await overviewReader.readNow(signal), comparison, signal)
}

/**
 * Examines the whole cluster, which includes comparing the replicas and reading the locks. It takes ten seconds longer
 * if a difference must be confirmed. From the stores alone, it is the quick check.
 * @throws the errors of the client
 */
export async function examineCluster(
  reader: ClusterReader,
  { signal, onRepeat }: Pick<ComparisonOptions, 'signal' | 'onRepeat'> = {},
) {
  if (reader.client().outage !== undefined) return quickCheckCluster(reader, signal)
  const overviewReader = new OverviewReader(reader)
  let hasWaited = false
  const awaitHeartbeats = async () => {
    if (hasWaited) return
    let last = await overviewReader.readNow(signal)
    for (let count = 0; count < MAX_HEARTBEAT_WAITS && needsHeartbeats(last.overview) && !reader.isSaved; count += 1) {
      hasWaited = true
      await reader.clock.sleep(HEARTBEAT_LATE_MS, signal)
      // Invalidate the cache: maps that took long to read are cached for longer than the wait.
      reader.invalidateTables()
      const earlier = last
      last = await overviewReader.readNow(signal)
      if (hasSettled(earlier, last)) return
    }
  }
  const [comparison, lockProblems] = await Promise.all([
    withRetry(
      reader,
      signal,
      () => compareCluster(reader, { withCounts: true, signal, onRepeat }),
      ({ replicaCoverage, unread }) => typeof replicaCoverage === 'object' && unread.length === 0,
    ),
    withRetry(
      reader,
      signal,
      () => readLockProblems(reader),
      ({ coverage: { locks } }) => typeof locks === 'object' && locks.id === 'overview.checks.failed',
    ),
    awaitHeartbeats(),
  ])
  // The coordinators may have changed their leader meanwhile.
  await awaitHeartbeats()
  await reader.readPendingReports()
  // Read the overview again, so that the verdict describes the end of the examination.
  return diagnose(reader, await overviewReader.readNow(signal), comparisonViewOf(comparison, lockProblems), signal)
}

/** Reads once more after a pause if the result has a gap, because a region may just have moved or changed its leader. */
async function withRetry<Result>(
  reader: ClusterReader,
  signal: AbortSignal | undefined,
  read: () => Promise<Result>,
  hasGap: (result: Result) => boolean,
): Promise<Result> {
  const first = await read()
  if (!hasGap(first) || reader.isSaved) return first
  await reader.clock.sleep(RETRY_PAUSE_MS, signal)
  reader.invalidateTables()
  return read()
}

type Reading = Pick<ClusterEvidence, 'overview' | 'known'>

/** Whether a wait has shown that the silent stores send heartbeats. A new leader of the coordinators only assumes that they do. */
function hasSettled(earlier: Reading, later: Reading): boolean {
  const leaderOf = ({ overview }: Reading) => overview.coordinators.find(({ isLeader }) => isLeader)?.nodeId
  const heartbeatOf = ({ known }: Reading, storeId: number) =>
    known.maps.stores.find(({ id }) => id === storeId)?.lastSeenAtMs
  return later.overview.stores
    .filter(({ answers, state }) => !answers && state === 'STORE_NORMAL')
    .every(
      ({ storeId }) =>
        leaderOf(earlier) === leaderOf(later) && heartbeatOf(earlier, storeId) !== heartbeatOf(later, storeId),
    )
}

/** Whether only the next heartbeats can show what an overview means. */
function needsHeartbeats({ stores, coordinators, conditions, coverage }: ClusterOverview): boolean {
  // Until a heartbeat is late, a dead node looks like one that cannot be reached from here.
  const mayHaveDied =
    stores.some(({ answers, state }) => !answers && state === 'STORE_NORMAL') ||
    coordinators.some(({ answers, isDown, isCutOff }) => (answers ? isCutOff : !isDown))
  // Until a store has found a new leader of the coordinators, it has no report there, and seems to be cut off.
  const lacksReport = ({ answers, totalBytes }: StoreView) =>
    answers && totalBytes === undefined && typeof coverage.disks === 'object'
  const mayBeCutOff = stores.some((store) => store.isUnheard === true || lacksReport(store))
  return mayHaveDied || mayBeCutOff || storesWithFault(conditions, 'node-cut-off').length > 0
}

/**
 * Works like {@link quickCheckCluster}, and also compares the replicas of one region.
 * @throws the errors of the client
 */
export async function examineRegion(reader: ClusterReader, regionId: number, signal?: AbortSignal) {
  if (reader.client().outage !== undefined) return quickCheckCluster(reader, signal)
  const comparison = comparisonViewOf(
    await compareCluster(reader, { regionId, withCounts: true, signal }),
    SKIPPED_LOCKS,
  )
  return diagnose(reader, await new OverviewReader(reader).readNow(signal), comparison, signal)
}

/** Reads the nodes' versions, and returns all evidence together with a finding for each problem. */
async function diagnose(
  reader: ClusterReader,
  { overview, known }: Reading,
  comparison: ComparisonView | undefined,
  signal: AbortSignal | undefined,
) {
  const coordinators = overview.coordinators.flatMap(({ answers, serverAddress }) => (answers ? serverAddress : []))
  const stores = overview.stores.filter(({ answers }) => answers)
  const versions = await readVersions(reader.client(), coordinators, stores, signal)
  const evidence: ClusterEvidence = {
    overview,
    known,
    versions: versions.nodes,
    comparison,
    nodes: new NodeNames(false),
  }
  const verdict = verdictOf({
    ...evidence,
    versions,
    isComparisonNew: true,
    mayHaveJustStopped: comparison === undefined && reader.hasOwnNodes,
    epochsDifferForMs: reader.isSaved ? Infinity : 0,
    version: versions.nodes[0]?.version,
  })
  return {
    ...evidence,
    verdict,
    /** The findings with nodes named by their ids, for `--json`. */
    findings: verdict.findings.map((problem) => findingOf(problem, evidence)),
    /** The findings with nodes named as users know them. */
    namedFindings: verdict.findings.map((problem) => findingOf(problem, { ...evidence, nodes: reader.nodeNames })),
  }
}
