import { SandboxError } from '#base/errors/sandbox-error'
import type { OperationOptions } from '#database/client/calls/deadline'
import type { NodeInspection } from '#database/client/inspection-client'
import { indexProblemOf, type IndexSummary } from '#database/model/index-summary'
import { text } from '#locales/tools/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { ClusterReader } from '../inspection/cluster-reader'
import { clusterFactsOf, type RegionFacts } from '../inspection/regions/region-facts'
import { leaderNodeOf, examineIndex } from '../inspection/vectors/count-vectors'
import { regionNotFound } from './change-region'
import { requireKnownOwner } from './region-owner'

const POLL_INTERVAL_MS = 500
/** The default time to wait for the build. A large index takes minutes. */
const BUILD_TIMEOUT_MS = 600_000

interface RebuildOptions extends Pick<OperationOptions, 'signal' | 'timeoutMs'> {
  readonly force: boolean
  readonly wait: boolean
  /** Called with each poll while the leader builds. */
  readonly onWait?: (storeId: number) => void
}

/**
 * Makes a region's leader in DingoDB build its vector index again. With `wait`, it then counts the vectors, and returns the
 * state of the `index`.
 * @throws SandboxError CLIENT_NOT_FOUND; INVALID_ARGUMENT without an index or a leader; as {@link requireKnownOwner} and
 * {@link awaitBuild}
 */
export async function rebuildIndex(reader: ClusterReader, regionId: number, options: RebuildOptions) {
  const { signal } = options
  const client = reader.client
  const { facts, maps } = await readRegion(reader, regionId)
  const node = leaderNodeOf(client, facts, maps)
  if (facts.index === undefined || node === undefined) {
    const id = facts.index === undefined ? 'operations.noVectorIndex' : 'operations.noIndexLeader'
    throw new SandboxError('INVALID_ARGUMENT', text(id, { regionId }))
  }
  const isRepair = async () => {
    const { index = READY } = await examineIndex(client, facts, maps, signal)
    return indexProblemOf(index) !== undefined
  }
  await requireKnownOwner(reader, [regionId], { ...options, isRepair })
  const pollBuild = await watchBuilds(node, facts, signal)
  await node.rebuildIndex(regionId, { signal })
  const storeId = facts.leaderStoreId
  if (!options.wait) return { storeId, index: undefined, isUncounted: false }
  const failure = await awaitBuild(reader, facts, pollBuild, options)
  if (failure !== undefined) return { storeId, index: failure, isUncounted: false }
  const { index = READY, isUncounted } = await examineIndex(client, { ...facts, index: READY }, maps, signal)
  return { storeId, index, isUncounted }
}

/** The state assumed after a build. It replaces the last report, which can still show an earlier build's failure. */
const READY: IndexSummary = { state: 'ready' }

const hasFailed = (index: IndexSummary | undefined): boolean => index?.state.endsWith('failed') === true

async function readRegion(reader: ClusterReader, regionId: number) {
  const { facts, maps } = await clusterFactsOf(await reader.maps(), reader.clock)
  const regionFacts = facts.find(({ entry }) => entry.id === regionId)
  if (regionFacts === undefined) throw regionNotFound(reader.client, regionId)
  return { facts: regionFacts, maps }
}

/**
 * Returns a function that polls the index, and resolves with whether the build has ended. Call this before the
 * build starts.
 */
async function watchBuilds(node: NodeInspection, { entry }: RegionFacts, signal?: AbortSignal) {
  // DingoDB does not report a running build, but gives each new index a higher version.
  const readIndexVersion = async () => {
    const { vectorIndexMetrics } = await node.debug(DebugType.INDEX_VECTOR_INDEX_METRICS, [entry.id], { signal })
    return vectorIndexMetrics?.entries[0]?.version ?? -1n
  }
  const before = await readIndexVersion()
  return async () => (await readIndexVersion()) > before
}

/**
 * Waits for the build to end. Returns the state of the index if the build has failed, otherwise undefined.
 * @throws SandboxError CLIENT_TIMED_OUT, or CLIENT_OUTCOME_UNKNOWN if the leader changes.
 */
async function awaitBuild(
  reader: ClusterReader,
  initialFacts: RegionFacts,
  pollBuild: () => Promise<boolean>,
  { signal, timeoutMs = BUILD_TIMEOUT_MS, onWait }: RebuildOptions,
): Promise<IndexSummary | undefined> {
  const { clock } = reader
  const regionId = String(initialFacts.entry.id)
  const store = initialFacts.leaderStoreId ?? 0
  const deadlineMs = clock.monotonicMs() + timeoutMs
  while (clock.monotonicMs() < deadlineMs) {
    if (await pollBuild()) return undefined
    const { facts } = await readRegion(reader, initialFacts.entry.id)
    if (facts.leaderStoreId !== initialFacts.leaderStoreId) {
      throw new SandboxError(
        'CLIENT_OUTCOME_UNKNOWN',
        text('operations.leaderLostInBuild', { store: text.node(store), regionId }),
      )
    }
    // DingoDB shows a failure only in the region's report, where an earlier build's failure also remains.
    if (hasFailed(facts.index) && !hasFailed(initialFacts.index)) return facts.index
    onWait?.(store)
    await clock.sleep(POLL_INTERVAL_MS, signal)
  }
  const message = text('operations.buildTimedOut', {
    seconds: Math.ceil(timeoutMs / 1_000),
    store: text.node(store),
    regionId,
  })
  throw new SandboxError('CLIENT_TIMED_OUT', message)
}
