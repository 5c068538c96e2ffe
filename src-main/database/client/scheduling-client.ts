import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { StoreInState } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { SchedulingService, type Decision, type GetSchedulingResponse } from '#proto/sandbox/scheduling_pb'
import { storeOf } from '../rpc/messages/store'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'
import { InspectionClient, isSandboxVersion } from './inspection-client'

/** Reads and controls how a sandbox cluster splits, merges and moves regions by itself. See docs/guide/08-the-coordinator.md#schedulers. */
export class SchedulingClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Reads the settings, and the schedulers' decisions with their reasons. `regionId` limits the decisions to one
   * region.
   * @throws SandboxError RPC_FAILED for a DingoDB cluster
   */
  read(options: OperationOptions & { readonly regionId?: number } = {}): Promise<GetSchedulingResponse> {
    const request = { regionId: options.regionId }
    return this.#core.callCoordinator(SchedulingService.method.getScheduling, request, this.#core.deadline(options))
  }

  /**
   * Runs a scheduler once, even if it is off.
   *
   * @param scheduler as in Decision, for example `balance-leaders`
   * @param options.isDryRun only returns what it would change
   * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if there is no such scheduler, ERETRY_LATER; CLIENT_OUTCOME_UNKNOWN
   */
  async run(
    scheduler: string,
    options: OperationOptions & { readonly isDryRun?: boolean } = {},
  ): Promise<Decision | undefined> {
    const { isDryRun = false } = options
    const method = SchedulingService.method.runScheduler
    const deadline = this.#core.deadline(options)
    const response = isDryRun
      ? await this.#core.callCoordinator(method, { scheduler, dryRun: true }, deadline)
      : await this.#core.sendChangeOnce(method, { scheduler }, deadline)
    return response.decision
  }

  /**
   * Changes settings, for example `{ enable_balance_region: 'suggest' }`.
   *
   * @throws SandboxError INVALID_ARGUMENT if a setting is unknown, or cannot have this value; the others are changed
   */
  async configure(settings: Readonly<Record<string, string>>, options: OperationOptions = {}): Promise<void> {
    const controlConfigVariable = Object.entries(settings).map(([name, value]) => ({ name, value }))
    const deadline = this.#core.deadline(options)
    const response = await this.#core.sendChange(
      CoordinatorService.method.controlConfig,
      { controlConfigVariable },
      deadline,
    )
    const refusedSetting = response.controlConfigVariable.find(({ isErrorOccurred }) => isErrorOccurred)
    if (refusedSetting === undefined) return
    const { name, value } = refusedSetting
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.settingRefused', { name, value }))
  }

  /**
   * Begins to move all replicas and leaders away from a store, or allows it to get new ones again. It has been drained
   * when {@link read} reports no replicas for it.
   * @throws SandboxError NODE_NOT_FOUND; RPC_FAILED for a DingoDB cluster, which stays unchanged
   */
  async setLeaving(storeId: number, isLeaving: boolean, options: OperationOptions = {}): Promise<void> {
    // Refuse DingoDB, which would only keep new regions away from the store, and never move its replicas.
    if (!isSandboxVersion(await new InspectionClient(this.#core).versionTag(options))) {
      if (!isLeaving) throw new SandboxError('RPC_FAILED', text('regionErrors.refused.undoDrain'))
      throw new SandboxError('RPC_FAILED', text('regionErrors.refused.drain'), { details: { storeToEmpty: storeId } })
    }
    const deadline = this.#core.deadline(options)
    const { storemap } = await this.#core.callCoordinator(
      CoordinatorService.method.getStoreMap,
      { epoch: 0n },
      deadline,
    )
    const store = storemap?.stores.map(storeOf).find(({ id }) => id === storeId)
    if (store === undefined)
      throw new SandboxError('NODE_NOT_FOUND', text('regionErrors.noStore', { store: text.node(storeId) }))
    const storeInState = isLeaving ? StoreInState.STORE_OUT : StoreInState.STORE_IN
    const request = { storeId, keyring: store.keyring, storeInState }
    await this.#core.sendChange(CoordinatorService.method.updateStore, request, deadline)
  }
}
