import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { stepsFor } from '#database/client/common/advice-steps'
import { outageOf } from '#database/client/common/coordinator-outage'
import { NodeNames } from '#database/model/node-names'
import { text } from '#locales/tools/problem-text'
import { ClusterReader } from '../cluster-reader'
import type { ComparisonOptions } from '../comparison/compare-cluster'
import { explainOutage } from '../nodes/explain-outage'
import { parseVersionTag } from '../nodes/node-versions'
import { noCoordinator, outageProblem } from './checks/coordinators'
import { examineCluster } from './examine'
import { summarizeVerdict } from './findings'
import type { Verdict } from './verdict'

/** The result of examining a cluster. Without coordinators, it has no checks and no counts. */
export interface Diagnosis extends Verdict {
  /** The names of the nodes as users know them, such as `S1`. */
  readonly nodes: NodeNames
  /** A sentence that counts the problems, and names the incomplete checks. */
  readonly summary?: string
  readonly regionCount?: number
  readonly storeCount?: number
}

export interface DiagnosisOptions extends Pick<ComparisonOptions, 'signal' | 'onRepeat' | 'onVerified'> {
  /** The reader of a caller that has already reached the cluster. A saved cluster needs one. */
  readonly reader?: ClusterReader | undefined
}

/**
 * Examines a cluster for `doctor` and all its other callers, and changes nothing. It takes 10 to 30 s if something must be
 * confirmed. All waits use the client's clock, so it also runs in a simulation.
 * @throws the errors of the client, for example if no coordinator answers
 */
export async function diagnoseCluster(
  client: ClusterClient,
  { reader, ...options }: DiagnosisOptions = {},
): Promise<Diagnosis> {
  const { signal } = options
  try {
    const examined = reader ?? (await openReader(client, signal))
    const { verdict, overview } = await examineCluster(examined, options)
    return {
      ...verdict,
      nodes: examined.nodeNames,
      summary: summarizeVerdict(verdict, overview),
      regionCount: overview.regionCount,
      storeCount: overview.stores.length,
    }
  } catch (thrown) {
    if (!(thrown instanceof SandboxError)) throw thrown
    const error = await explainOutage(client, thrown, client.knownCoordinators, signal)
    return diagnoseOutage(error, client.clock.wallTimeMs())
  }
}

/**
 * Returns the diagnosis of a cluster that could not be examined, because its coordinators have no leader that answers.
 * @throws the same error if it has another cause, or if no coordinator answers, since the address may then be wrong
 */
export function diagnoseOutage(thrown: unknown, nowMs: number): Diagnosis {
  const error = SandboxError.from(thrown)
  const outage = outageOf(error)
  const verdict = {
    outcome: 'problems',
    checks: [],
    tables: [],
    mayLackTables: true,
    nodes: new NodeNames(false),
  } as const
  // A follower names its leader until its election timeout, so a name does not show that the leader is running.
  const { leader } = error.details
  if (typeof leader === 'string') {
    const problem = noCoordinator(undefined, nowMs)
    const advice = [text('conditions.outage.election'), ...problem.advice]
    return {
      ...verdict,
      problems: [{ ...problem, effect: [error.fullText], advice, steps: stepsFor('wait', [leader]) }],
    }
  }
  if (outage === undefined || outage.answering.length === 0) throw thrown
  return { ...verdict, problems: [outageProblem(outage, nowMs)] }
}

async function openReader(client: ClusterClient, signal: AbortSignal | undefined): Promise<ClusterReader> {
  // The reader would wait much longer for a leader, because its answers can be large.
  await client.inspection.coordinatorMap({ signal })
  const version = parseVersionTag(await client.inspection.versionTag({ signal }))
  return new ClusterReader({ kind: 'remote', client, version })
}
