import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TracingState } from '#database/tracing/tracing-views'
import { text } from '#locales/app/text'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { steppedRegionIds } from '#tools/stepping/stepped-regions'
import type { HostedCluster, Session } from './session'

export interface SessionSteppingParts {
  readonly session: Pick<Session, 'view' | 'onChange' | 'hosted'>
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
    await this.#stopTracing()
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

  /** Moves tracing to the session's current cluster, if that has changed. */
  #onSessionChange(): void {
    const { session, startTracing } = this.#parts
    const { phase, remote } = session.view
    const cluster = phase === 'running' && remote === undefined ? session.hosted() : undefined
    if (cluster?.host === this.#currentCluster?.host) return
    // Paused requests would keep nodes from stopping.
    void this.#stopTracing()
    if (cluster === undefined) return
    const stepping = startTracing(cluster)
    stepping.controller.onState((state) => this.#states.fire(state))
    const stopWatching = this.#watcherCount > 0 ? stepping.controller.watch() : undefined
    this.#currentCluster = { host: cluster.host, stepping, stopWatching }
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

  async #stopTracing(): Promise<void> {
    const cluster = this.#currentCluster
    this.#currentCluster = undefined
    await cluster?.stepping.close()
  }
}
