import { copyBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { SentCall } from '#database/client/client-channels'
import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import { MAX_SAMPLED_KEY_LENGTH } from '#database/model/key-range'
import type { Store } from '#database/model/store'
import { fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { firstKeyOf, keyCountOf, type RequestKeys } from '#database/rpc/messages/request-keys'
import { outcomeOfResponse } from '#database/rpc/messages/request-outcome'
import { SlowestList } from '#database/tracing/common/slowest-list'
import type { ResponseInfo, TimeInfo } from '#proto/dingodb/common_pb'
import { Errno, type Error as ErrorMessage } from '#proto/dingodb/error_pb'
import type { Context } from '#proto/dingodb/store_pb'
import { ReadPointService } from '#proto/sandbox/read_point_pb'
import { phaseKinds, type PhaseKind, type SlowRequest, type Wait } from './common/slow-request'

/** A request whose key has not been given its table's name yet. */
export type UnnamedRequest = Omit<SlowRequest, 'table' | 'key'> & { readonly key: Uint8Array | undefined }

type KeptCall = Omit<UnnamedRequest, 'storeId'> & { readonly address: string }
type RegionRequest = RequestKeys & { readonly context?: Partial<Context> | undefined; readonly startTs?: bigint }

interface StoreResponse {
  readonly responseInfo?: ResponseInfo | undefined
  readonly error?: ErrorMessage | undefined
}

/** Keeps the slowest and the failed calls that one client makes to regions, with the phases that DingoDB reports. */
export class OwnCalls {
  readonly #clock: ClusterClient['clock']
  readonly #served = new SlowestList<KeptCall>()
  readonly #failed = new SlowestList<KeptCall>()

  /** Records the calls from now on, for as long as the client exists. */
  constructor(client: Pick<ClusterClient, 'clock' | 'onCall'>) {
    this.#clock = client.clock
    client.onCall((call) => {
      if ((call.request as RegionRequest).context?.regionId === undefined) return
      // DingoDB has no read points. This call only finds that out, so its failure means nothing.
      if (call.method.name === ReadPointService.method.getReadPoint.name) return
      const sentMs = this.#clock.monotonicMs()
      call.response.then(
        (response) => this.#record(call, sentMs, response as StoreResponse, undefined),
        (thrown: unknown) => this.#record(call, sentMs, undefined, SandboxError.from(thrown)),
      )
    })
  }

  /** Returns the calls of the last hour. `stores` give the called addresses their ids. */
  list(stores: readonly Store[]): UnnamedRequest[] {
    const nowMs = this.#clock.monotonicMs()
    const idByAddress = new Map(stores.map(({ id, serverLocation }) => [formatLocation(serverLocation), id]))
    return [...this.#served.list(nowMs), ...this.#failed.list(nowMs)].map(({ address, ...call }) => ({
      ...call,
      storeId: idByAddress.get(address),
    }))
  }

  #record(call: SentCall, sentMs: number, response: StoreResponse | undefined, thrown: SandboxError | undefined): void {
    // This program has ended the call itself, as it does when the user leaves a screen.
    if (thrown?.code === 'CANCELLED') return
    const request = call.request as RegionRequest
    const endedMs = this.#clock.monotonicMs()
    const durationMs = endedMs - sentMs
    const refusal = response?.error?.errcode === Errno.OK ? undefined : response?.error
    const error = refusal === undefined ? thrown : fromErrorMessage(refusal)
    const outcome = response === undefined || error !== undefined ? 'failed' : outcomeOfResponse(request, response)
    const key = firstKeyOf(request)
    const kept: KeptCall = {
      address: call.address,
      endedAtMs: this.#clock.wallTimeMs(),
      durationMs,
      method: call.method.name,
      regionId: Number(request.context?.regionId),
      key: key && copyBytes(key.subarray(0, MAX_SAMPLED_KEY_LENGTH)),
      keyCount: keyCountOf(request),
      client: undefined,
      userAgent: undefined,
      attempts: 1,
      outcome,
      error: error?.serialize(),
      waits: phasesOf(response?.responseInfo?.timeInfo, durationMs),
    }
    const list = outcome === 'served' ? this.#served : this.#failed
    list.add(kept, durationMs, endedMs)
  }
}

/** Divides a call's duration by the `time_info` of its answer. Without a total in it, nothing is known. */
export function phasesOf(timeInfo: TimeInfo | undefined, durationMs: number): readonly Wait[] {
  if (timeInfo === undefined || timeInfo.totalRpcTimeNs <= 0n) return []
  const toMs = (ns: bigint) => Math.max(0, Number(ns) / 1e6)
  const totalMs = toMs(timeInfo.totalRpcTimeNs)
  const reported = {
    queue: toMs(timeInfo.serviceQueueWaitTimeNs),
    prepare: toMs(timeInfo.prepairCommitTimeNs),
    commit: toMs(timeInfo.raftCommitTimeNs),
    applyQueue: toMs(timeInfo.raftQueueWaitTimeNs),
    apply: toMs(timeInfo.raftApplyTimeNs),
  }
  const reportedMs = Object.values(reported).reduce((sumMs, ms) => sumMs + ms, 0)
  const phases: Record<PhaseKind, number> = { ...reported, store: totalMs - reportedMs, network: durationMs - totalMs }
  return phaseKinds.map((kind) => ({ kind, ms: phases[kind] })).filter(({ ms }) => ms > 0)
}
