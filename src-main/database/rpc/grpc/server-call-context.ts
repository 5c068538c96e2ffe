import type { ServerUnaryCall } from '@grpc/grpc-js'
import type { Clock } from '#base/env'
import type { CallContext } from '../call'
import { CAUSES_HEADER, readCauses } from '../causes'
import { CLUSTER_HEADER, readClusterTag } from '../cluster-identity'
import { EXPIRY_HEADER, readExpiry } from '../expiry'
import { LEADER_WAIT_HEADER, readLeaderWait } from '../leader-wait'
import { readTraceId, TRACE_ID_HEADER } from '../trace-id'

const MAX_USER_AGENT_LENGTH = 80

/** The context of an incoming gRPC call. It computes its properties on demand. */
export class ServerCallContext implements CallContext {
  responseCauses: readonly number[] | undefined
  responseClusterTag: string | undefined
  readonly #call: ServerUnaryCall<Uint8Array, Uint8Array>
  readonly #clock: Clock
  #abortController: AbortController | undefined

  constructor(call: ServerUnaryCall<Uint8Array, Uint8Array>, clock: Clock) {
    this.#call = call
    this.#clock = clock
  }

  get aborted(): boolean {
    return this.#call.cancelled
  }

  get signal(): AbortSignal {
    if (this.#abortController === undefined) {
      const controller = new AbortController()
      this.#abortController = controller
      if (this.#call.cancelled) {
        controller.abort()
      } else {
        this.#call.once('cancelled', () => {
          controller.abort()
        })
      }
    }
    return this.#abortController.signal
  }

  get remainingMs(): number | undefined {
    const deadline = Number(this.#call.getDeadline())
    return deadline === Infinity ? undefined : Math.max(0, deadline - this.#clock.wallTimeMs())
  }

  get traceId(): string | undefined {
    return readTraceId(this.#call.metadata.get(TRACE_ID_HEADER)[0])
  }

  get clusterTag(): string | undefined {
    return readClusterTag(this.#call.metadata.get(CLUSTER_HEADER)[0])
  }

  get causes(): readonly number[] | undefined {
    return readCauses(this.#call.metadata.get(CAUSES_HEADER)[0])
  }

  get peer(): string | undefined {
    const peer = this.#call.getPeer()
    // The library no longer knows the address once the connection has closed.
    return peer === 'unknown' ? undefined : peer
  }

  get userAgent(): string | undefined {
    return this.#call.metadata.get('user-agent')[0]?.toString().slice(0, MAX_USER_AGENT_LENGTH)
  }

  get isCppSdk(): boolean {
    return this.#call.metadata.get('user-agent').some((agent) => agent.includes('grpc-c++'))
  }

  get leaderWaitMs(): number | undefined {
    return readLeaderWait(this.#call.metadata.get(LEADER_WAIT_HEADER)[0])
  }

  get expiresAtMs(): number | undefined {
    return readExpiry(this.#call.metadata.get(EXPIRY_HEADER)[0])
  }
}
