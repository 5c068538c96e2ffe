import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { Job } from '#database/model/job'
import type { problemTexts } from '#locales/tools/problem-text'
import type { ClusterMaps } from '../cluster-reader'
import type { Capabilities } from '../common/cluster-kind'
import type { ComparisonResult } from '../comparison/read-comparison'
import type { Coverage } from '../coverage'
import type { FolderSource } from '../folder-source'
import type { NodeVersions } from '../nodes/node-versions'
import type { ClusterOverview } from '../overview/overview'
import type { LeaderProbeResult } from '../regions/probe-leaders'
import type { ClusterFacts } from '../regions/region-facts'
import type { ChangeInProgress } from './common/changes'
import type { Problem } from './common/problem'

/** The name of a check, which its texts declare. Scripts can rely on these names. */
export type CheckName = keyof typeof problemTexts.check

/** A check turns evidence into finished problems. It either judges what has been read anyway, or makes its own calls. */
export type Check = {
  /** The name under which its result is reported. Several checks can share one. */
  readonly name: CheckName
} & (
  | {
      /** When it runs: while the cluster answers (the default), while it does not, or on the folders of stopped nodes. */
      readonly source?: 'answers' | 'silence' | 'folders'
      readonly judge: (evidence: Evidence) => Findings
    }
  | {
      /** Returns the function that is called with each overview of one cluster. If that throws, its last problems stay and age. */
      readonly createProbe: () => Probe
    }
)

export interface Findings {
  readonly problems: readonly Problem[]
  /** How much of its evidence the check had. Default: all. */
  readonly coverage?: Coverage
}

/** Asks a cluster in a few small calls. @throws the errors of the client */
export type Probe = (context: ProbeContext) => Promise<Findings>

export interface ProbeContext {
  readonly client: ClusterClient
  readonly maps: ClusterMaps
  readonly ownNodes: boolean
  /** The options for each call, with a short time limit. */
  readonly options: OperationOptions
  /** The wall time of this reading. */
  readonly atMs: number
  /** The time by the coordinators' clock, as far as their heartbeats show it. */
  readonly clusterTimeMs: number
  /** The open jobs of the coordinators. */
  readonly jobs: Promise<readonly Job[]>
}

/** The evidence that is read with each overview. */
export interface Reading {
  readonly overview: ClusterOverview
  readonly known: ClusterFacts
  readonly capabilities: Capabilities
  /** The findings of the checks that make their own calls. */
  readonly probed: ReadonlyMap<Check, Findings>
  readonly changes: readonly ChangeInProgress[]
  /** The stores' own claims to lead, if they were asked. */
  readonly leaders: LeaderProbeResult | undefined
  readonly folders?: FolderSource | undefined
}

/** Everything that is known about a cluster when it is judged. */
export interface Evidence extends Reading {
  /** The last comparison of the replicas, if there was one. */
  readonly comparison?: ComparisonResult | undefined
  /** The error of the last attempt to compare. There is then no `comparison`. */
  readonly comparisonError?: { readonly message: string } | undefined
  /** The versions of the nodes, if they were read. */
  readonly versions?: NodeVersions | undefined
  /** Why the connection to the coordinators is lost, if it is. */
  readonly connectionError?: SerializedSandboxError | undefined
  /** Whether the comparison was made for this verdict. Otherwise it can be minutes old. */
  readonly isComparisonNew?: boolean
  /** The wall time at which a node, link or disk of a local cluster last changed. */
  readonly lastFaultAtMs?: number | undefined
  /** Whether a store that refuses connections counts as stopped, because no later heartbeat was awaited. */
  readonly mayHaveJustStopped?: boolean
  /** The time for which some replicas have had another epoch, or Infinity if they cannot catch up by waiting. Default 0. */
  readonly epochsDifferForMs?: number
  /** The number of places of a problem that are worth describing. Default: all. */
  readonly maxDetails?: number
}
