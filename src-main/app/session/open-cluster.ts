import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterProgress } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { rawEngineTitle } from '#database/cluster/engines/user-engine'
import { text } from '#locales/app/text'
import type { TextId } from '#locales/text'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { ExternalCluster } from './connections/connection'
import type { SessionView, SessionWarning, WorkspaceReference, WriteLoadView } from './session-view'

/** The session's record of a cluster, from the moment it is opened until it has closed. */
export interface OpenCluster {
  phase: Exclude<SessionView['phase'], 'closed'>
  /** The cluster, if this program does not run it. `host` and `client` are then missing. */
  readonly remote?: ExternalCluster
  workspace?: WorkspaceReference
  host?: ClusterHost
  client?: ClusterClient
  progress?: ClusterProgress
  readyMs?: number
  writeLoad?: WriteLoadView | undefined
  warnings: readonly SessionWarning[]
  engineOutput?: SessionView['engineOutput']
  /** A promise that resolves when opening has succeeded or failed. It never rejects. */
  readonly opened: Promise<void>
  /** A promise that resolves when the nodes have started, or have failed to. It never rejects. */
  started?: Promise<void>
  /** A promise that resolves when the cluster has closed. It is set when closing begins. */
  ending?: Promise<void>
  needsExampleTable?: boolean
  /** Stops watching the workspace folder. */
  stopWatching?: () => void
}

/** Builds the view that pages get. `error` is the reason why the last cluster closed, unless the user closed it. */
export function sessionViewOf(
  cluster: OpenCluster | undefined,
  error: SerializedSandboxError | undefined,
): SessionView {
  const isRunning = cluster?.phase === 'running'
  const isHosted = isRunning && cluster.remote === undefined
  const remote = cluster?.remote?.view
  return {
    phase: cluster?.phase ?? 'closed',
    remote,
    workspace: cluster?.workspace,
    topology: cluster?.host?.topology,
    engine: cluster?.host && rawEngineTitle(cluster.host.engine),
    isolation: cluster?.host?.nodes()[0]?.isolation,
    clusterId: cluster?.host?.clusterId,
    progress: cluster?.progress,
    readyMs: cluster?.readyMs,
    nodes: cluster?.host?.nodes() ?? [],
    cutLinks: cluster?.host?.faults.cutLinks ?? [],
    delayedLinks: cluster?.host?.faults.delayedLinks ?? [],
    slowDisks: cluster?.host?.faults.slowDisks ?? [],
    needsRepair: isRunning && cluster.host?.needsRepair === true,
    ...(cluster?.host?.userCode.exists && {
      engineEdit: cluster.host.userCode.edit,
      engineOutput: cluster.engineOutput ?? [],
    }),
    writeLoad: isRunning ? cluster.writeLoad : undefined,
    warnings: cluster?.warnings ?? [],
    capabilities: {
      ...capabilitiesOf(remote ?? { kind: 'local' }),
      control: isHosted,
      write: isHosted || (isRunning && remote?.isReadOnly === false && remote.state !== 'stores-alone'),
      inspect: isHosted || (isRunning && cluster.remote?.answersInspection === true),
    },
    error,
  }
}

const textIdByPhase = {
  closed: 'sessionErrors.noCluster',
  starting: 'sessionErrors.starting',
  running: 'sessionErrors.running',
  closing: 'sessionErrors.closing',
} as const satisfies Record<SessionView['phase'], TextId>

/** Creates the error CLUSTER_NOT_RUNNING, which says what the cluster is doing instead. */
export const notRunningError = (cluster: OpenCluster | undefined): SandboxError =>
  new SandboxError('CLUSTER_NOT_RUNNING', text(textIdByPhase[cluster?.phase ?? 'closed']))

/** Creates the error CLUSTER_ALREADY_OPEN, which names the cluster that is in the way. */
export function alreadyOpenError({ phase, workspace, remote }: OpenCluster): SandboxError {
  const openName = remote?.view.name ?? workspace?.name
  const name = openName ?? ''
  const errorText = text(phase === 'closing' ? 'sessionErrors.isClosing' : 'sessionErrors.isOpen', { name })
  return new SandboxError('CLUSTER_ALREADY_OPEN', errorText, {
    advice: text('sessionErrors.adviceFor.CLUSTER_ALREADY_OPEN'),
    details: { directory: workspace?.directory ?? null, phase },
  })
}
