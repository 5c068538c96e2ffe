import { create, fromBinary, toBinary, type MessageInitShape } from '@bufbuild/protobuf'
import type { Env } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { ClientChannels } from '#database/client/client-channels'
import type { ClusterClient } from '#database/client/cluster-client'
import { addressOf } from '#database/client/regions/region-route'
import type { ClusterNodeInfo, LoggedEvent } from '#database/cluster/cluster-events'
import type { NodeCommand, NodeReport } from '#database/cluster/node/node-events'
import { fromStepJson, toStepJson } from '#database/cluster/node/step/step-json'
import { STEP_PROTOCOL_VERSION } from '#database/cluster/node/step/step-service'
import type { TraceableNodes, TraceableNodesListener } from '#database/cluster/traceable-nodes'
import { shortNodeName, nodeNameOf } from '#database/model/node-number'
import { AddressMap } from '#database/rpc/address-map'
import type { ByteStream } from '#database/rpc/byte-stream'
import type { RpcTransport, ChannelOptions } from '#database/rpc/rpc-transport'
import type { AgentConnection } from '#database/tracing/agent-messages'
import { EventLog, type EventChannel } from '#database/tracing/events/event-log'
import { text } from '#locales/tools/text'
import { StepService, ControlRequestSchema, ControlResponseSchema } from '#proto/sandbox/step_pb'
import { ClusterStepping } from './cluster-stepping'

/** The size limit of a message on a control stream. It is enough for 256 stages with all their data. */
const MAX_MESSAGE_BYTES = 64 * 1024 * 1024

/** The maximum number of traced nodes. Each needs a connection, and a remote cluster can announce any number. */
const MAX_TRACED_NODES = 64
/** The node id of this program's events. The program that runs the cluster has 0. */
const GUEST_ID = 2 ** 32

/** The tracing connections to the nodes of a cluster that another program runs. */
export class RemoteTraceableNodes implements TraceableNodes {
  readonly log: EventLog<LoggedEvent>
  readonly #listeners = new Set<TraceableNodesListener>()
  readonly #nodes = new Map<number, RemoteNode>()
  readonly #addresses: readonly RemoteNodeAddress[]
  readonly #openStream: (node: RemoteNodeAddress) => Promise<ByteStream>

  constructor(
    clock: Env['clock'],
    addresses: readonly RemoteNodeAddress[],
    openStream: (node: RemoteNodeAddress) => Promise<ByteStream>,
  ) {
    this.#addresses = addresses
    this.#openStream = openStream
    this.log = new EventLog({
      clock,
      program: { key: 0, nodeId: GUEST_ID, incarnation: Math.floor(clock.wallTimeMs()) },
      askForMarks: (causes) => {
        for (const node of this.#nodes.values()) void node.send({ kind: 'mark', causes })
      },
    })
  }

  /** Returns all nodes, including those that do not answer. */
  nodes(): readonly RemoteNodeAddress[] {
    return this.#addresses
  }

  /**
   * Connects to the nodes. Unreachable nodes are skipped, unless all are unreachable.
   * @throws SandboxError TRACING_BUSY, RPC_UNAVAILABLE, RPC_UNAUTHENTICATED, INVALID_ARGUMENT
   */
  async open(): Promise<void> {
    if (this.#addresses.length > MAX_TRACED_NODES) {
      const message = text('toolErrors.tooManyNodes', { nodes: this.#addresses.length, max: MAX_TRACED_NODES })
      throw new SandboxError('INVALID_ARGUMENT', message)
    }
    const outcomes = await Promise.allSettled(this.#addresses.map((address) => this.#openNode(address)))
    const failures = outcomes.flatMap((outcome) =>
      outcome.status === 'rejected' ? [SandboxError.from(outcome.reason)] : [],
    )
    const refusal = failures.find(({ code }) => code !== 'RPC_UNAVAILABLE')
    const failure = refusal ?? (this.#nodes.size === 0 ? failures[0] : undefined)
    if (failure === undefined) return
    this.close()
    throw failure
  }

  followTraces(listener: TraceableNodesListener): () => void {
    this.#listeners.add(listener)
    for (const node of this.#nodes.values()) listener.attach(node)
    return () => this.#listeners.delete(listener)
  }

  /** Closes the streams, which makes the nodes resume their paused requests. */
  close(): void {
    for (const node of [...this.#nodes.values()]) node.close()
  }

  async #openNode(address: RemoteNodeAddress): Promise<void> {
    let channel: EventChannel<LoggedEvent> | undefined
    const node = new RemoteNode(address, await this.#openStream(address), {
      report: (nodeId, report) => {
        if (report.kind === 'paused') {
          for (const listener of this.#listeners) listener.setHasPauses(nodeId, report.hasPauses)
          return
        }
        this.log.program.key ||= report.key
        const firstId = report.events[0]?.id
        channel ??= firstId && this.log.openChannel({ ...firstId, sequence: firstId.sequence - 1 })
        channel?.receive(report.events)
      },
      ended: (nodeId) => {
        channel?.close()
        if (!this.#nodes.delete(nodeId)) return
        for (const listener of this.#listeners) listener.detach(nodeId)
      },
    })
    await node.open()
    this.#nodes.set(address.nodeId, node)
    for (const listener of this.#listeners) listener.attach(node)
  }
}

export interface RemoteSteppingOptions {
  /** The server addresses of the coordinators, as `host:port`. */
  readonly coordinators: readonly string[]
  readonly nodes: readonly RemoteNodeAddress[]
  readonly addressMap?: AddressMap
  readonly describeKey: (key: Uint8Array) => string
}

/** A {@link ClusterStepping} for a remote cluster, with a `close` that also disconnects from the nodes. */
export interface RemoteStepping {
  readonly stepping: ClusterStepping
  close(): Promise<void>
}

/**
 * Connects to a cluster that another program runs, in order to trace and step through its requests.
 * @throws SandboxError TRACING_BUSY, RPC_UNAVAILABLE, RPC_UNAUTHENTICATED
 */
export async function openRemoteStepping(
  env: Pick<Env, 'clock' | 'random'> & Pick<ChannelOptions['env'], 'secrets'>,
  rpc: Pick<RpcTransport, 'createChannels' | 'openStream'>,
  { coordinators, nodes: addresses, addressMap = new AddressMap(), describeKey }: RemoteSteppingOptions,
): Promise<RemoteStepping> {
  const nodes = new RemoteTraceableNodes(env.clock, addresses, async ({ serverAddress, secret }) => {
    const address = await addressMap.resolve(serverAddress)
    // Look the secret up by the address that is dialed, because a remote node can announce any address.
    const nodeSecret = secret ?? (await env.secrets?.find(address))
    return rpc.openStream(address, StepService.method.control, MAX_MESSAGE_BYTES, nodeSecret)
  })
  await nodes.open()
  const stepping = new ClusterStepping({
    ...env,
    nodes,
    coordinators,
    createChannels: () => new ClientChannels(rpc.createChannels({ env }), addressMap, false),
    describeKey,
    isGuest: true,
  })
  return {
    stepping,
    async close() {
      try {
        await stepping.close()
      } finally {
        nodes.close()
      }
    },
  }
}

/** The identity and address of a node that another program runs. */
export interface RemoteNodeAddress extends Pick<ClusterNodeInfo, 'nodeId' | 'name' | 'serverAddress'> {
  /** The node's secret, which is needed if another account runs the node. */
  readonly secret?: string | undefined
}

/** Receives the trace reports of a {@link RemoteNode}, and the end of its stream. */
export interface RemoteNodeListener {
  report(nodeId: number, report: NodeReport): void
  ended(nodeId: number, error: SandboxError | undefined): void
}

/** Traces one node through StepService. */
export class RemoteNode implements AgentConnection {
  readonly nodeId: number
  readonly name: string
  readonly #stream: ByteStream
  readonly #listener: RemoteNodeListener
  /** The resolvers of the commands that the node has not acknowledged yet, by command number. */
  readonly #pendingCommands = new Map<bigint, () => void>()
  #settleOpen: (error?: SandboxError) => void = () => undefined
  #lastCommandNumber = 0n
  #hasEnded = false

  constructor({ nodeId, name }: RemoteNodeAddress, stream: ByteStream, listener: RemoteNodeListener) {
    this.nodeId = nodeId
    this.name = name
    this.#stream = stream
    this.#listener = listener
  }

  /** Takes control of the node's tracing. @throws SandboxError TRACING_BUSY, RPC_UNAVAILABLE, INVALID_ARGUMENT */
  open(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#settleOpen = (error) => {
        if (error === undefined) resolve()
        else reject(error)
      }
      this.#stream.listen({
        frame: (bytes) => {
          this.#handleFrame(bytes)
        },
        ended: (error) => {
          this.#handleStreamEnd(error)
        },
      })
      this.#writeFrame({ case: 'hello', value: STEP_PROTOCOL_VERSION })
    })
  }

  send(command: NodeCommand): Promise<void> {
    if (this.#hasEnded) return Promise.resolve()
    this.#lastCommandNumber += 1n
    const number = this.#lastCommandNumber
    return new Promise((resolve) => {
      this.#pendingCommands.set(number, resolve)
      this.#writeFrame({ case: 'command', value: { number, json: toStepJson(command) } })
    })
  }

  /** Closes the stream, which makes the node resume its paused requests. It is safe to call this again. */
  close(): void {
    this.#stream.close()
    this.#handleStreamEnd(undefined)
  }

  #handleFrame(bytes: Uint8Array): void {
    const { frame } = fromBinary(ControlResponseSchema, bytes)
    switch (frame.case) {
      case 'hello':
        this.#settleOpen()
        break
      case 'taken':
        this.#pendingCommands.get(frame.value)?.()
        this.#pendingCommands.delete(frame.value)
        break
      case 'report':
        // The cast is safe because both ends speak the same protocol version.
        this.#listener.report(this.nodeId, fromStepJson(frame.value) as NodeReport)
        break
      case 'refusal':
        this.#handleStreamEnd(SandboxError.deserialize(fromStepJson(frame.value) as SerializedSandboxError))
        break
      case undefined:
    }
  }

  #handleStreamEnd(error: SandboxError | undefined): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    const streamEndedError = new SandboxError(
      'RPC_UNAVAILABLE',
      text('clusterErrors.endedUnexpectedly', { node: shortNodeName(this.name) }),
      {
        advice: text('advice.startNode'),
      },
    )
    this.#settleOpen(error ?? streamEndedError)
    for (const resolve of this.#pendingCommands.values()) resolve()
    this.#pendingCommands.clear()
    this.#listener.ended(this.nodeId, error)
  }

  #writeFrame(frame: MessageInitShape<typeof ControlRequestSchema>['frame']): void {
    this.#stream.write(
      toBinary(ControlRequestSchema, create(ControlRequestSchema, frame === undefined ? {} : { frame })),
    )
  }
}

/** Returns the coordinators that answer, followed by the stores, each sorted by id. */
export async function listTraceableNodes(
  client: ClusterClient,
  signal?: AbortSignal,
): Promise<readonly RemoteNodeAddress[]> {
  const [coordinatorMap, allStores] = await Promise.all([
    client.inspection.coordinatorMap({ signal }),
    client.inspection.stores({ signal }),
  ])
  const stores = allStores.flatMap(({ id, serverLocation }) => {
    const serverAddress = addressOf(serverLocation)
    return serverAddress === undefined ? [] : [{ nodeId: id, serverAddress }]
  })
  const addresses = coordinatorMap.coordinatorLocations.flatMap((location) => addressOf(location) ?? [])
  const coordinators = await Promise.all(addresses.map((address) => coordinatorAt(client, address, signal)))
  return [...namedAndSortedById(coordinators.filter((node) => node !== undefined)), ...namedAndSortedById(stores)]
}

async function coordinatorAt(client: ClusterClient, serverAddress: string, signal?: AbortSignal) {
  try {
    const info = await client.inspection.node(serverAddress).nodeInfo({ signal, timeoutMs: COORDINATOR_TIMEOUT_MS })
    return info === undefined ? undefined : { nodeId: info.id, serverAddress }
  } catch {
    // The coordinator is down.
    return undefined
  }
}

const COORDINATOR_TIMEOUT_MS = 2_000

const namedAndSortedById = (nodes: ReadonlyArray<Omit<RemoteNodeAddress, 'name'>>): RemoteNodeAddress[] =>
  nodes.toSorted((one, other) => one.nodeId - other.nodeId).map((node) => ({ ...node, name: nodeNameOf(node.nodeId) }))
