import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import type { Clock, Random } from '#base/env'
import { methodName } from '#database/rpc/errors/call-errors'
import type { CallOptions, RpcChannel, RpcChannels } from '#database/rpc/rpc-channel'
import { PastClient } from '#tools/inspection/cluster-source'
import type { LabNodeRequest } from '#tools/lab/lab-calls'
import type { BranchRecording, LabPosition } from '#tools/lab/lab-view'
import { pastCluster, type PastCluster } from '../connections/past-cluster'

export interface LabClusterOptions {
  readonly clock: Clock
  readonly random: Random
  readonly position: LabPosition
  readonly recording: BranchRecording
  /** Sends an RPC to a simulated node, in the Lab's thread. */
  readonly callNode: (nodeRequest: LabNodeRequest) => Promise<Uint8Array>
}

/** Returns a simulated cluster at one position. It is read-only: only the Lab screen can change the past, in a new branch. */
export function clusterAtPosition({ clock, random, position, recording, callNode }: LabClusterOptions): PastCluster {
  const { coordinators, epochMs, timesMs, firstEvent } = recording
  const channels = new LabChannels(position, callNode)
  const client = new PastClient({ clock, random, channels, coordinators })
  // Like a saved cluster, it has a clock that is stopped at that moment.
  const savedAtMs = Math.floor(epochMs + (timesMs[position.event - firstEvent] ?? 0))
  const connectionId = `lab ${position.branch} ${position.event}`
  return pastCluster({ kind: 'lab', client, savedAtMs }, { connectionId, name: 'Lab', lab: position })
}

/** The channels to the simulated nodes, as they are at one position. */
export class LabChannels implements RpcChannels {
  readonly #position: LabPosition
  readonly #callNode: LabClusterOptions['callNode']

  constructor(position: LabPosition, callNode: LabClusterOptions['callNode']) {
    this.#position = position
    this.#callNode = callNode
  }

  to(address: string): RpcChannel {
    return { address, unary: (method, request, options) => this.#call(address, method, request, options) }
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  async #call<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    { timeoutMs }: CallOptions = {},
  ): Promise<MessageShape<Output>> {
    const response = await this.#callNode({
      position: this.#position,
      address,
      path: `/${methodName(method)}`,
      request: toBinary(method.input, create(method.input, request)),
      timeoutMs,
    })
    return fromBinary(method.output, response)
  }
}
