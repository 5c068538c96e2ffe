import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterProgress } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { rawEngineTitle } from '#database/cluster/engines/user-engine'
import { text } from '#locales/app/text'
import type { TextId } from '#locales/text'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import type { OpenCluster } from './open-cluster'
import type { SessionView, SessionWarning, WorkspaceReference } from './session-view'

/** The session's record of a cluster, from the moment it is asked for until it has closed. */
export interface SessionEntry {
  phase: Exclude<SessionView['phase'], 'closed'>
  /** The cluster, once it serves clients. */
  cluster?: OpenCluster
  timelineFile?: TimelineFile | undefined
  workspace?: WorkspaceReference
  host?: ClusterHost
  /** Whether a test owns the host, and closes it. */
  readonly isBorrowed?: true
  progress?: ClusterProgress
  readyMs?: number
  warnings: readonly SessionWarning[]
  engineOutput?: SessionView['engineOutput']
  /** A promise that resolves when opening has succeeded or failed. It never rejects. */
  opened?: Promise<unknown>
  /** A promise that resolves when the nodes have started, or have failed to. It never rejects. */
  started?: Promise<void>
  /** A promise that resolves when the cluster has closed. It is set when closing begins. */
  ending?: Promise<void>
  /** The reason for closing, unless the user has asked for it. */
  error?: SandboxError | undefined
  /** Stops watching the workspace folder. */
  stopWatching?: () => void
}

/** Builds the view that pages get. `error` is the reason why the last cluster closed, unless the user closed it. */
export function sessionViewOf(entry: SessionEntry | undefined, error: SerializedSandboxError | undefined): SessionView {
  const isRunning = entry?.phase === 'running'
  const { local, external } = entry?.cluster ?? {}
  const isHosted = isRunning && local !== undefined
  const remote = external?.view
  return {
    phase: entry?.phase ?? 'closed',
    remote,
    workspace: entry?.workspace,
    topology: entry?.host?.topology,
    engine: entry?.host && rawEngineTitle(entry.host.engine),
    isolation: entry?.host?.nodes()[0]?.isolation,
    clusterId: entry?.host?.clusterId,
    progress: entry?.progress,
    readyMs: entry?.readyMs,
    nodes: entry?.host?.nodes() ?? [],
    cutLinks: entry?.host?.faults.cutLinks ?? [],
    delayedLinks: entry?.host?.faults.delayedLinks ?? [],
    slowDisks: entry?.host?.faults.slowDisks ?? [],
    needsRepair: isRunning && entry.host?.needsRepair === true,
    ...(entry?.host?.userCode.exists && {
      engineEdit: entry.host.userCode.edit,
      engineOutput: entry.engineOutput ?? [],
    }),
    writeLoad: isRunning ? local?.writeLoad.view : undefined,
    warnings: entry?.warnings ?? [],
    capabilities: {
      ...capabilitiesOf(remote ?? { kind: 'local' }),
      control: isHosted,
      write: isHosted || (isRunning && remote?.isReadOnly === false && remote.state !== 'stores-alone'),
      inspect: isHosted || (isRunning && external?.answersInspection === true),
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
export const notRunningError = (entry: SessionEntry | undefined): SandboxError =>
  new SandboxError('CLUSTER_NOT_RUNNING', text(textIdByPhase[entry?.phase ?? 'closed']))

/** Creates the error CLUSTER_ALREADY_OPEN, which names the cluster that is in the way. */
export function alreadyOpenError({ phase, workspace, cluster }: SessionEntry): SandboxError {
  const name = cluster?.external?.view.name ?? workspace?.name ?? ''
  const errorText = text(phase === 'closing' ? 'sessionErrors.isClosing' : 'sessionErrors.isOpen', { name })
  return new SandboxError('CLUSTER_ALREADY_OPEN', errorText, {
    advice: text('sessionErrors.adviceFor.CLUSTER_ALREADY_OPEN'),
    details: { directory: workspace?.directory ?? null, phase },
  })
}
