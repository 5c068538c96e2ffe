import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterReader } from '../cluster-reader'
import type { ComparisonOptions } from '../comparison/compare-cluster'
import { explainOutage } from '../nodes/explain-outage'
import { parseVersionTag } from '../nodes/node-versions'
import { examineCluster } from './examine'
import { outageFinding, type DoctorFinding } from './findings'
import { summarizeVerdict, verdictJson, type VerdictJson } from './verdict-text'

/** The result of examining a cluster, as plain data in English. Without coordinators, it has no checks and no counts. */
export interface Diagnosis extends VerdictJson {
  /** The problems and the warnings about missing evidence, the most serious first. Nodes have their ids. */
  readonly findings: readonly DoctorFinding[]
  /** The same findings with nodes named as users know them, such as `S1`. */
  readonly namedFindings: readonly DoctorFinding[]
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
    const { verdict, findings, namedFindings, overview } = await examineCluster(
      reader ?? (await openReader(client, signal)),
      options,
    )
    return {
      ...verdictJson(verdict),
      findings,
      namedFindings,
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
 * @throws as {@link outageFinding}
 */
export function diagnoseOutage(thrown: unknown, nowMs: number): Diagnosis {
  const findings = [outageFinding(thrown, nowMs)]
  return { verdict: 'problems', checks: {}, findings, namedFindings: findings }
}

async function openReader(client: ClusterClient, signal: AbortSignal | undefined): Promise<ClusterReader> {
  // The reader would wait much longer for a leader, because its answers can be large.
  await client.inspection.coordinatorMap({ signal })
  const version = parseVersionTag(await client.inspection.versionTag({ signal }))
  return new ClusterReader({ kind: 'remote', client, version })
}
