import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TracingState } from '#database/tracing/tracing-views'
import { text } from '#locales/app/text'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { steppedRegionIds } from '#tools/stepping/stepped-regions'
import type { HostedCluster, Session } from './session'

export interface SessionSteppingParts {
  readonly session: Pick<Session, 'view' | 'onChange' | 'hosted' | 'runningHosts'>
  startTracing(cluster: HostedCluster): ClusterStepping
}

interface SteppedCluster {
  readonly host: HostedCluster['host']
  readonly stepping: ClusterStepping
  readonly stopWatching: (() => void) | undefined
}

/** Attaches tracing to each local cluster that the session opens. Every cluster has its own breakpoints and traces. */
export class SessionStepping {
  readonly #parts: SessionSteppingParts
  readonly #unsubscribeFromSession: () => void
  readonly #states = new Emitter<TracingState>()
  readonly onState = this.#states.event
  /** The stepping of each running cluster. A cluster that is not shown keeps its breakpoints, but they pause nothing. */
  readonly #steppingByHost = new Map<HostedCluster['host'], ClusterStepping>()
  #watcherCount = 0
  #currentCluster: SteppedCluster | undefined

  constructor(parts: SessionSteppingParts) {
    this.#parts = parts
    this.#unsubscribeFromSession = parts.session.onChange(() => {
      this.#onSessionChange()
    })
    this.#onSessionChange()
  }

  /**
   * Enables breakpoints, in this cluster and in those opened later. Call it only for a debugger that can resume
   * operations.
   * @returns a function that detaches the debugger. When the last one detaches, all operations resume.
   */
  watch(): () => void {
    this.#watcherCount += 1
    if (this.#watcherCount === 1) this.#updateWatch()
    let isDetached = false
    return () => {
      if (isDetached) return
      isDetached = true
      this.#watcherCount -= 1
      if (this.#watcherCount === 0) this.#updateWatch()
    }
  }

  /** Stops tracing and resumes all paused requests. */
  async close(): Promise<void> {
    this.#unsubscribeFromSession()
    await this.#stopTracingExcept([])
  }

  /**
   * Returns the stepping of the open cluster. Do not keep the result, because the cluster can change.
   * @throws SandboxError CLUSTER_NOT_RUNNING, CLUSTER_IS_REMOTE
   */
  running(): ClusterStepping {
    if (this.#currentCluster !== undefined) return this.#currentCluster.stepping
    // `hosted` throws a more precise error if there is no cluster that can be traced.
    this.#parts.session.hosted()
    throw new SandboxError('CLUSTER_NOT_RUNNING', text('sessionErrors.justStarted'), {
      advice: text('advice.soon'),
    })
  }

  /** Returns the ids of the regions that the user is changing step by step, or undefined if no cluster is traced. */
  steppedRegionIds(): ReadonlySet<number> | undefined {
    return this.#currentCluster && steppedRegionIds(this.#currentCluster.stepping.controller)
  }

  /** Whether time is paused on the nodes of the traced cluster. */
  get isFrozen(): boolean {
    return this.#currentCluster?.stepping.controller.state.isFrozen === true
  }

  /** Moves tracing to the session's current cluster, if that has changed. */
  #onSessionChange(): void {
    const { session } = this.#parts
    const { phase, remote } = session.view
    const cluster = phase === 'running' && remote === undefined ? session.hosted() : undefined
    // Paused requests would keep nodes from stopping.
    void this.#stopTracingExcept(session.runningHosts)
    if (cluster?.host === this.#currentCluster?.host) return
    this.#leaveCurrentCluster()
    if (cluster === undefined) return
    const stepping = this.#steppingByHost.get(cluster.host) ?? this.#startTracing(cluster)
    const stopWatching = this.#watcherCount > 0 ? stepping.controller.watch() : undefined
    this.#currentCluster = { host: cluster.host, stepping, stopWatching }
  }

  #startTracing(cluster: HostedCluster): ClusterStepping {
    const stepping = this.#parts.startTracing(cluster)
    this.#steppingByHost.set(cluster.host, stepping)
    stepping.controller.onState((state) => {
      if (stepping === this.#currentCluster?.stepping) this.#states.fire(state)
      else if (state.pauses.length > 0) resumeHidden(stepping)
    })
    return stepping
  }

  #leaveCurrentCluster(): void {
    const { stepping, stopWatching } = this.#currentCluster ?? {}
    this.#currentCluster = undefined
    stopWatching?.()
    if (stepping !== undefined) resumeHidden(stepping)
  }

  #updateWatch(): void {
    if (this.#currentCluster === undefined) return
    const { stepping, stopWatching } = this.#currentCluster
    if (this.#watcherCount === 0) stopWatching?.()
    this.#currentCluster = {
      ...this.#currentCluster,
      stopWatching: this.#watcherCount > 0 ? stepping.controller.watch() : undefined,
    }
  }

  async #stopTracingExcept(keptHosts: Session['runningHosts']): Promise<void> {
    const endedClusters = [...this.#steppingByHost].filter(([host]) => !keptHosts.includes(host))
    for (const [host] of endedClusters) {
      this.#steppingByHost.delete(host)
      if (host === this.#currentCluster?.host) this.#currentCluster = undefined
    }
    await Promise.all(endedClusters.map(([, stepping]) => stepping.close()))
  }
}

/** Resumes a cluster that no page shows, because its clients must not wait for the user. */
function resumeHidden({ controller }: ClusterStepping): void {
  // If this fails, the controller resumes everything a few seconds after its last debugger has left.
  controller.continueAll().catch(() => undefined)
}
