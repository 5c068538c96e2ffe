import { SandboxError } from '#base/errors/sandbox-error'
import type { DecisionView } from '#database/model/decision-view'
import {
  schedulingSettings,
  type LimitPreset,
  type SchedulerMode,
  type SchedulerName,
} from '#database/model/scheduling'
import { plainOf } from '#database/rpc/messages/plain'
import { decisionView, schedulingView, type SchedulingView } from '#tools/inspection/changes/scheduling-view'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { configureSchedulers } from '#tools/operations/schedulers'

/**
 * Gives the screens access to the schedulers of the open cluster. Every method throws the errors of the client, or
 * CLUSTER_NOT_RUNNING without a cluster.
 */
export class ClusterScheduling {
  readonly #reader: ClusterReader

  constructor(reader: ClusterReader) {
    this.#reader = reader
  }

  /** Returns the current state of the schedulers. */
  async get(): Promise<SchedulingView> {
    return schedulingView(await this.#reader.client.scheduling.read(), await this.#reader.catalogue())
  }

  /** Returns the changes that schedulers made to a region, oldest first, or none if the coordinators do not respond. */
  async decisions(regionId: number): Promise<readonly DecisionView[]> {
    try {
      const { decisions } = await this.#reader.client.scheduling.read({ regionId })
      const catalogue = await this.#reader.catalogue()
      return decisions.map((decision) => decisionView(plainOf(decision), catalogue))
    } catch (thrown) {
      // Only this program's clusters have schedulers, and a cluster can close meanwhile. Neither should show an error.
      if (SandboxError.from(thrown).code === 'INTERNAL') throw thrown
      return []
    }
  }

  /** Changes the mode or the limits of the schedulers. @throws SandboxError RPC_FAILED for a DingoDB cluster */
  async configure(choice: {
    readonly mode?: SchedulerMode | undefined
    readonly limits?: LimitPreset | undefined
  }): Promise<void> {
    await configureSchedulers(this.#reader.client, schedulingSettings(choice))
  }

  /** Runs a scheduler once, and returns its decision: the change that it made, or why there is none. */
  async run(scheduler: SchedulerName): Promise<DecisionView | undefined> {
    const decision = await this.#reader.client.scheduling.run(scheduler)
    return decision && decisionView(plainOf(decision), await this.#reader.catalogue())
  }

  /** Marks a store as leaving the cluster, so that its replicas are moved away, or undoes that. */
  setLeaving(storeId: number, isLeaving: boolean): Promise<void> {
    return this.#reader.client.scheduling.setLeaving(storeId, isLeaving)
  }
}
