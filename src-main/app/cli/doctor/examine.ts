import { NodeNames } from '#database/model/node-names'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { comparisonViewOf, readLockProblems, type ComparisonView } from '#tools/inspection/comparison/comparison-view'
import { verdictOf } from '#tools/inspection/health/common/verdict'
import { readVersions } from '#tools/inspection/health/node-versions'
import { OverviewReader } from '#tools/inspection/health/overview-reader'
import { HEARTBEAT_LATE_MS } from '#tools/inspection/health/read-stores'
import { compareRegions } from '../cluster/compare-command'
import type { CommandContext } from '../command'
import { findingOf, type ClusterEvidence } from './problem-findings'

/** A note on what {@link quickCheckCluster} skips, so that a clean result is not mistaken for a healthy cluster. */
export const QUICK_CHECK_NOTE =
  'Only "doctor" compares the metadata of replicas, counts the vectors in indexes, and looks for old locks.'

/**
 * Checks a cluster quickly, with the data of the Overview screen and without comparing replicas.
 * @throws the errors of the client
 */
export async function quickCheckCluster({ signal }: CommandContext, reader: ClusterReader) {
  return diagnose(reader, await new OverviewReader(reader).readNow(signal), undefined, signal)
}

/**
 * Examines the whole cluster, which includes comparing the replicas and reading the locks. It takes ten seconds longer
 * if a difference must be confirmed. From the stores alone, it is the quick check.
 * @throws the errors of the client
 */
export async function examineCluster(context: CommandContext, reader: ClusterReader) {
  if (reader.client().outage !== undefined) return quickCheckCluster(context, reader)
  const { signal } = context
  const overviewReader = new OverviewReader(reader)
  const awaitHeartbeats = async () => {
    const { stores } = (await overviewReader.readNow(signal)).overview
    const mayHaveDied = stores.some(({ answers, state }) => !answers && state === 'STORE_NORMAL')
    if (!mayHaveDied || reader.isSaved) return
    // Until the next heartbeat is late, a dead store looks like one that cannot be reached from here.
    await reader.clock.sleep(HEARTBEAT_LATE_MS, signal)
    // Invalidate the cache: maps that took long to read are cached for longer than the wait.
    reader.invalidateTables()
  }
  const [comparison, lockProblems] = await Promise.all([
    compareRegions(context, reader),
    readLockProblems(reader),
    awaitHeartbeats(),
  ])
  // Read the overview again, so that the verdict describes the end of the examination.
  return diagnose(reader, await overviewReader.readNow(signal), comparisonViewOf(comparison, lockProblems), signal)
}

/**
 * Works like {@link quickCheckCluster}, and also compares the replicas of one region.
 * @throws the errors of the client
 */
export async function examineRegion(context: CommandContext, reader: ClusterReader, regionId: number) {
  if (reader.client().outage !== undefined) return quickCheckCluster(context, reader)
  const { signal } = context
  const comparison = comparisonViewOf(await compareRegions(context, reader, regionId), { oldLocks: [] })
  return diagnose(reader, await new OverviewReader(reader).readNow(signal), comparison, signal)
}

/** Reads the nodes' versions, and returns all evidence together with a finding for each problem. */
async function diagnose(
  reader: ClusterReader,
  { overview, known }: Pick<ClusterEvidence, 'overview' | 'known'>,
  comparison: ComparisonView | undefined,
  signal: AbortSignal,
) {
  const coordinators = overview.coordinators.flatMap(({ answers, serverAddress }) => (answers ? serverAddress : []))
  const stores = overview.stores.filter(({ answers }) => answers)
  const versions = await readVersions(reader.client(), coordinators, stores, signal)
  const evidence: ClusterEvidence = { overview, known, versions, comparison, nodes: new NodeNames(false) }
  const problems = verdictOf({
    ...evidence,
    isComparisonNew: true,
    epochsDifferForMs: reader.isSaved ? Infinity : 0,
    version: versions[0]?.version,
  })
  return {
    ...evidence,
    /** The findings with nodes named by their ids, for `--json`. */
    findings: problems.map((problem) => findingOf(problem, evidence)),
    /** The findings with nodes named as users know them. */
    namedFindings: problems.map((problem) => findingOf(problem, { ...evidence, nodes: reader.nodeNames })),
  }
}
