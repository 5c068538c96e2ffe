import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import type { NodeInspection } from '#database/client/inspection-client'
import { describeIndexSummary, invalidVectorsText, type IndexSummary } from '#database/model/index-summary'
import { english, text } from '#locales/app/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { clusterFactsOf, type RegionFacts } from '#tools/inspection/regions/region-facts'
import { examineIndex, leaderNodeOf } from '#tools/inspection/vectors/count-vectors'
import { regionNotFound } from '#tools/operations/change-region'
import { requireKnownOwner } from '#tools/operations/region-owner'
import { exitStatus, printResult, type Command, type CommandContext } from '../command'
import { withClient } from '../connection'
import { readTimeoutMs, usageError, writingOptions } from '../options'
import { forceChangeOption, parseRegionId } from '../regions/region-commands'

const POLL_INTERVAL_MS = 500
/** The default time to wait for the build. A large index takes minutes. */
const BUILD_TIMEOUT_MS = 600_000

/** The `region rebuild-index` command, which makes a region's leader in DingoDB build its vector index again. */
export const rebuildIndexCommand: Command = {
  details: `The leader builds a new index while the old one keeps answering searches, so it needs memory for both.
The command waits up to ten minutes, then counts the vectors. The exit status is 5 if the build fails, or the new index lacks vectors.`,
  options: [
    forceChangeOption,
    { name: 'no-wait', help: 'do not wait for the build; "region show" shows the index' },
    ...writingOptions,
  ],
  async run(options, context) {
    const [regionText = ''] = options.expectPositionals('REGION')
    const regionId = parseRegionId(regionText)
    return withClient(context, options, 'writes', async (client, { reader }) => {
      const { signal } = context
      const { facts, maps } = await readRegion(reader, regionId)
      const name = `region ${regionId}`
      if (facts.index === undefined) {
        throw usageError(text('commandErrors.noVectorIndex', { regionId }), text('commandErrors.noVectorIndexAdvice'))
      }
      const node = leaderNodeOf(client, facts, maps)
      if (node === undefined)
        throw usageError(text('commandErrors.noIndexLeader', { name }), text('commandErrors.noIndexLeaderAdvice'))
      await requireKnownOwner(reader, [regionId], { force: options.flag('force'), signal })
      const pollBuild = await watchBuilds(node, facts, signal)
      await node.rebuildIndex(regionId, { signal })
      const json = { regionId, storeId: facts.leaderStoreId }
      if (options.flag('no-wait')) {
        return printResult(context, options, { ...json, done: false }, () => `Rebuilding the index of ${name}.`)
      }
      const failure = await awaitBuild(context, reader, facts, pollBuild, readTimeoutMs(options) ?? BUILD_TIMEOUT_MS)
      const indexCheck = failure ? undefined : await examineIndex(client, { ...facts, index: READY }, maps, signal)
      if (indexCheck?.isUncounted === true) context.output.note(english(text('indexState.uncounted', { count: 1 })))
      const index = indexCheck?.index ?? failure ?? READY
      const done = index.state === 'ready' || index.state === 'rebuilding'
      await printResult(context, options, { ...json, done, index }, () => resultText(name, index, done))
      return done ? exitStatus.ok : exitStatus.findings
    })
  },
}

/** The state assumed after a build. It replaces the last report, which can still show an earlier build's failure. */
const READY: IndexSummary = { state: 'ready' }

const hasFailed = (index: IndexSummary | undefined): boolean => index?.state.endsWith('failed') === true

async function readRegion(reader: ClusterReader, regionId: number) {
  const { facts, maps } = await clusterFactsOf(await reader.maps(), reader.clock)
  const regionFacts = facts.find(({ entry }) => entry.id === regionId)
  if (regionFacts === undefined) throw regionNotFound(reader.client(), regionId)
  return { facts: regionFacts, maps }
}

/**
 * Returns a function that polls the index, and resolves with whether the build has ended. Call this before the
 * build starts.
 */
async function watchBuilds(node: NodeInspection, { entry }: RegionFacts, signal: AbortSignal) {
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
  { output, signal }: CommandContext,
  reader: ClusterReader,
  initialFacts: RegionFacts,
  pollBuild: () => Promise<boolean>,
  timeoutMs: number,
): Promise<IndexSummary | undefined> {
  const { clock } = reader
  const regionId = String(initialFacts.entry.id)
  const store = reader.nodeNames.phrase(initialFacts.leaderStoreId ?? 0)
  const deadlineMs = clock.monotonicMs() + timeoutMs
  while (clock.monotonicMs() < deadlineMs) {
    if (await pollBuild()) return undefined
    const { facts } = await readRegion(reader, initialFacts.entry.id)
    if (facts.leaderStoreId !== initialFacts.leaderStoreId) {
      throw new SandboxError('CLIENT_OUTCOME_UNKNOWN', text('commandErrors.leaderLostInBuild', { store, regionId }))
    }
    // DingoDB shows a failure only in the region's report, where an earlier build's failure also remains.
    if (hasFailed(facts.index) && !hasFailed(initialFacts.index)) return facts.index
    output.progress(`Waiting for ${store} to build the index`)
    await clock.sleep(POLL_INTERVAL_MS, signal)
  }
  const timeoutText = pluralize(Math.ceil(timeoutMs / 1_000), 'second')
  const message = text('commandErrors.buildTimedOut', { timeoutText, store, regionId })
  throw new SandboxError('CLIENT_TIMED_OUT', message)
}

function resultText(name: string, index: IndexSummary, isDone: boolean): string {
  const state = english(describeIndexSummary(index))
  if (isDone) return `Rebuilt the index of ${name}: ${state}.`
  const reason = 'Look for the reason in the log of its leader.'
  const cause = index.invalidIds === undefined ? reason : english(invalidVectorsText(index.invalidIds))
  return `The index of ${name} is not repaired. Index: ${state}.\n${cause}`
}
