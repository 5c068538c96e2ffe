import { backOffMs } from '#base/back-off'
import type { Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { shortageOf } from '#database/engine/engine-errors'
import { foundingMembers, type Replica, type ReplicaStateName } from '#database/model/replica'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import type { RegionController } from '../controller/region-controller'
import type { StoreContext } from '../store-node-options'

/** The states in which a replica runs, and is started together with its store. */
const runningStates: ReadonlySet<ReplicaStateName> = new Set(['NORMAL', 'MERGING'])

const MAX_CONCURRENT_STARTS = 16
/** The pause before the first restart. It doubles with each failure. */
const FIRST_RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000

interface RestartState {
  /** The number of failures in a row. */
  failures: number
  timer: Timer | undefined
  /** The time of the last successful restart, on the monotonic clock. */
  restartedAtMs: number | undefined
}

/**
 * Starts the replicas with their store (Recover in dingo-store). Restarts those that stop because the disk is full or no
 * more files can be opened, as soon as the shortage is over. They cannot continue their log after a failed write, but
 * can read it from disk again. After any other failure, a user must act.
 */
export class ReplicaSupervisor {
  readonly #context: StoreContext
  readonly #controller: RegionController
  readonly #onRestarted: (regionId: number) => void
  readonly #restarts = new Map<number, RestartState>()
  /** Limits how many replicas start at once. After a failed write to their common log, all are due at the same time. */
  readonly #semaphore = new Semaphore(MAX_CONCURRENT_STARTS)
  #isStopped = false

  constructor(context: StoreContext, controller: RegionController, onRestarted: (regionId: number) => void) {
    this.#context = context
    this.#controller = controller
    this.#onRestarted = onRestarted
  }

  /** Starts the store's replicas, and returns those that are now running. */
  async startAll(): Promise<readonly Replica[]> {
    const startedReplicas: Replica[] = []
    const start = async (region: Replica): Promise<void> => {
      try {
        await this.#context.storage.engineOf(region).addRegion(region, foundingMembers(region))
        startedReplicas.push(region)
      } catch (thrown) {
        this.handleFailure(region.id, SandboxError.from(thrown))
      }
    }
    const replicasToRun = this.#context.meta.regions
      .all()
      .filter(({ id, state }) => runningStates.has(state) && !this.#controller.isBeingRemoved(id))
      .filter(({ id }) => this.#context.outdated?.waits(id) !== true)
    // Replicas whose election timeout has passed campaign in this order. If all stores had the same one, they would split their votes.
    const positionIn = ({ peers }: Replica) => peers.findIndex(({ storeId }) => storeId === this.#context.storeId)
    replicasToRun.sort((left, right) => positionIn(left) - positionIn(right))
    await Promise.all(replicasToRun.map((region) => this.#semaphore.run(() => start(region))))
    return startedReplicas
  }

  /** Schedules a restart of a replica that failed or did not start for lack of resources. Reports any other failure. */
  handleFailure(regionId: number, error: SandboxError): void {
    if (this.#isStopped) return
    if (shortageOf(error) === undefined) {
      this.#restarts.delete(regionId)
      this.#context.onFailure(error)
      return
    }
    const restartState = this.#restarts.get(regionId)
    // Warn only once per series of attempts.
    if (restartState === undefined) this.#context.onWarning(error)
    this.#scheduleRestart(regionId, restartState)
  }

  /** Cancels the scheduled restart of a replica. */
  forget(regionId: number): void {
    this.#restarts.get(regionId)?.timer?.cancel()
    this.#restarts.delete(regionId)
  }

  stop(): void {
    this.#isStopped = true
    for (const regionId of this.#restarts.keys()) this.forget(regionId)
  }

  #scheduleRestart(regionId: number, previousState: RestartState | undefined): void {
    const { clock } = this.#context.env
    const { restartedAtMs } = previousState ?? {}
    // If the replica fails again soon, the shortage is not over.
    const wasStable = restartedAtMs !== undefined && clock.monotonicMs() - restartedAtMs > 2 * MAX_RETRY_MS
    const failures = previousState === undefined || wasStable ? 1 : previousState.failures + 1
    previousState?.timer?.cancel()
    const timer = clock.setTimer(backOffMs(failures, FIRST_RETRY_MS, MAX_RETRY_MS), () => {
      void this.#tryRestart(regionId)
    })
    this.#restarts.set(regionId, { failures, timer, restartedAtMs })
  }

  /** Tries once to restart a replica, and handles the failure if that does not work. Never rejects. */
  async #tryRestart(regionId: number): Promise<void> {
    const { meta, env } = this.#context
    const previousState = this.#restarts.get(regionId)
    if (previousState !== undefined) previousState.timer = undefined
    try {
      await this.#controller.runBetweenCommands(regionId, () => this.#semaphore.run(() => this.#restart(regionId)))
    } catch (thrown) {
      this.handleFailure(regionId, SandboxError.from(thrown))
      return
    }
    const restartState = this.#restarts.get(regionId)
    // A new timer means that the replica has already failed again.
    if (this.#isStopped || restartState === undefined || restartState.timer !== undefined) return
    if (!this.#shouldRun(meta.find(regionId))) {
      this.#restarts.delete(regionId)
      return
    }
    restartState.restartedAtMs = env.clock.monotonicMs()
    this.#onRestarted(regionId)
  }

  async #restart(regionId: number): Promise<void> {
    const region = this.#context.meta.find(regionId)
    if (this.#isStopped || !this.#shouldRun(region)) return
    // The first start may have failed before the region's record was durable. A power loss must not keep its votes but
    // lose the record.
    await this.#context.meta.storage.makeDurable()
    try {
      await this.#context.storage.engineOf(region).addRegion(region, foundingMembers(region))
    } catch (thrown) {
      // A command has started it in the meantime.
      if (errnoOf(thrown) !== Errno.EREGION_EXIST) throw thrown
    }
  }

  /** Whether a region's replica should be running. A region that is still NEW may have one, too. */
  #shouldRun(region: Replica | undefined): region is Replica {
    if (region === undefined || this.#controller.isBeingRemoved(region.id)) return false
    return runningStates.has(region.state) || region.state === 'NEW'
  }
}
