import type { ClusterReader } from '../cluster-reader'
import type { ComparisonOptions } from '../comparison/compare-cluster'
import { findHoles } from '../comparison/compare-ranges'
import { readComparison, type ComparisonResult } from '../comparison/read-comparison'
import { readVersions } from '../nodes/node-versions'
import { HEARTBEAT_LATE_MS } from '../nodes/read-stores'
import type { StoreStatus } from '../overview/overview'
import type { Reading } from './check'
import { storesWithFault } from './common/region-advice'
import { EvidenceReader, presentMsOf } from './evidence-reader'
import { verdictOf } from './verdict'

const MAX_HEARTBEAT_WAITS = 3
const HEARTBEAT_POLL_MS = 500

/** A note on what {@link quickCheckCluster} skips, so that a clean result is not mistaken for a healthy cluster. */
export const QUICK_CHECK_NOTE =
  'Only "doctor" compares the metadata of replicas, counts the vectors in indexes, and looks for old locks.'

/**
 * Checks a cluster quickly, with the data of the Overview screen and without comparing replicas. If keys seem to have
 * no region, it takes ten seconds to confirm that, because their table may just be changing.
 * @throws the errors of the client
 */
export async function quickCheckCluster(reader: ClusterReader, signal?: AbortSignal) {
  const examination = new Examination(reader, signal)
  const reading = await examination.read()
  const { regions, names, outage } = reading.known.maps
  const hasAllRegions = outage === undefined && reader.folders === undefined && !reading.overview.regionsLeftOut
  if (!hasAllRegions || (await findHoles(regions, names, reader.clock)).length === 0) return examination.judge(reading)
  const comparison = await readComparison(reader, { onlyMap: true, signal })
  return examination.judge(await examination.read(), comparison)
}

/**
 * Examines the whole cluster, which includes comparing the replicas and reading the locks. It takes ten seconds longer
 * if a difference must be confirmed. From the stores alone, it is the quick check. Of folders, it checks all files.
 * @throws the errors of the client
 */
export async function examineCluster(
  reader: ClusterReader,
  { signal, onRepeat, onVerified }: Pick<ComparisonOptions, 'signal' | 'onRepeat' | 'onVerified'> = {},
) {
  await reader.verifyFolders(signal, onVerified)
  if ((reader.client.outage ?? reader.folders) !== undefined) return quickCheckCluster(reader, signal)
  const examination = new Examination(reader, signal)
  let hasWaited = false
  const awaitHeartbeats = async () => {
    if (hasWaited) return
    let last = await examination.read()
    for (let count = 0; count < MAX_HEARTBEAT_WAITS && needsHeartbeats(last) && reader.capabilities.live; count += 1) {
      hasWaited = true
      await reader.clock.sleep(HEARTBEAT_LATE_MS, signal)
      // Invalidate the cache: maps that took long to read are cached for longer than the wait.
      reader.invalidateTables()
      const earlier = last
      last = await examination.read()
      if (hasSettled(earlier, last)) return
    }
  }
  const [comparison] = await Promise.all([
    readComparison(reader, { withCounts: true, signal, onRepeat }),
    awaitHeartbeats(),
    reader.capabilities.ownNodes && reader.capabilities.live && awaitNextHeartbeats(reader, signal),
  ])
  // The coordinators may have changed their leader meanwhile.
  await awaitHeartbeats()
  await reader.readPendingReports()
  // Read the overview again, so that the verdict describes the end of the examination.
  return examination.judge(await examination.read(), comparison)
}

/**
 * Waits until each running store has sent another heartbeat, or counts as offline. A store that was just cut off from the
 * other nodes looks healthy until then. Our own stores send one every 2 s.
 */
async function awaitNextHeartbeats(reader: ClusterReader, signal: AbortSignal | undefined): Promise<void> {
  const readRunning = async () =>
    (await reader.client.inspection.stores({ signal })).filter(({ state }) => state === 'STORE_NORMAL')
  const firstSeen = new Map((await readRunning()).map(({ id, lastSeenAtMs }) => [id, lastSeenAtMs]))
  for (let waitedMs = 0; waitedMs <= HEARTBEAT_LATE_MS; waitedMs += HEARTBEAT_POLL_MS) {
    await reader.clock.sleep(HEARTBEAT_POLL_MS, signal)
    if ((await readRunning()).every(({ id, lastSeenAtMs }) => firstSeen.get(id) !== lastSeenAtMs)) break
  }
  // The cached maps have the stores' earlier states.
  reader.invalidateTables()
}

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
function needsHeartbeats({ overview: { stores, coordinators, faults }, known, capabilities }: Reading): boolean {
  // Until a heartbeat is late, a dead node looks like one that cannot be reached from here.
  const mayHaveDied =
    stores.some(({ answers, state }) => !answers && state === 'STORE_NORMAL') ||
    coordinators.some(({ answers, isDown, isCutOff }) => (answers ? isCutOff : !isDown))
  // Until a store has found a new leader of the coordinators, it has no report there, and seems to be cut off.
  const { reports } = known.maps
  const lacksReport = ({ storeId, answers, totalBytes }: StoreStatus) =>
    answers &&
    reports.isPending !== true &&
    (capabilities.ownNodes ? !reports.get(storeId)?.own : totalBytes === undefined)
  const mayBeCutOff = stores.some((store) => store.isUnheard === true || lacksReport(store))
  // The cluster forgets a removed store within seconds after its last replica was replaced.
  const mayBeForgotten = stores.some(
    ({ isLeaving, answers, regionCount }) => isLeaving && !answers && regionCount === 0,
  )
  return mayHaveDied || mayBeCutOff || mayBeForgotten || storesWithFault(faults, 'node-cut-off').length > 0
}

/**
 * Works like {@link quickCheckCluster}, and also compares the replicas of one region.
 * @throws the errors of the client
 */
export async function examineRegion(reader: ClusterReader, regionId: number, signal?: AbortSignal) {
  if (reader.client.outage !== undefined) return quickCheckCluster(reader, signal)
  const examination = new Examination(reader, signal)
  const comparison = await readComparison(reader, { regionId, withCounts: true, signal })
  return examination.judge(await examination.read(), comparison)
}

/** One look at a cluster. All evidence that it reads counts as new, however long it takes. */
class Examination {
  readonly #reader: ClusterReader
  readonly #evidence: EvidenceReader
  readonly #signal: AbortSignal | undefined
  readonly #startedAtMs: number

  constructor(reader: ClusterReader, signal: AbortSignal | undefined) {
    this.#reader = reader
    this.#evidence = new EvidenceReader(reader)
    this.#signal = signal
    this.#startedAtMs = presentMsOf(reader)
  }

  read(): Promise<Reading> {
    return this.#evidence.readNow(this.#signal)
  }

  /** Reads the nodes' versions, and returns the verdict with the overview that it describes. */
  async judge(reading: Reading, comparison?: ComparisonResult) {
    const { overview, capabilities } = reading
    const versions = await readVersions(this.#reader.client, overview, this.#signal)
    const evidence = {
      ...reading,
      comparison,
      versions,
      isComparisonNew: true,
      mayHaveJustStopped: comparison === undefined && capabilities.ownNodes,
      epochsDifferForMs: capabilities.live ? 0 : Infinity,
    }
    return { verdict: verdictOf(evidence, this.#startedAtMs), overview, versions: versions.nodes }
  }
}
