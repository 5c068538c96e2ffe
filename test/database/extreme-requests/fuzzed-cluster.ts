import { deepStrictEqual } from 'node:assert'
import type { DescMessage, DescMethodUnary, Message, MessageShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { throwIfError, type FallibleResponse } from '#database/rpc/errors/response-error'
import { messageOf, type PlainFields } from '#database/rpc/messages/plain'
import type { RpcChannels } from '#database/rpc/rpc-channel'

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

/** Returns a key that begins with a namespace and the id of a partition. */
export const keyIn = (namespace: string, partitionId: number, name = ''): Uint8Array =>
  new Uint8Array([
    ...bytes(namespace),
    ...Buffer.from(partitionId.toString(16).padStart(16, '0'), 'hex'),
    ...bytes(name),
  ])

/** A simulated or real cluster with one coordinator, and the steps that prepare requests and check their effects. */
export class FuzzedCluster {
  readonly host: ClusterHost
  readonly client: ClusterClient
  readonly clock: Clock
  readonly #channels: RpcChannels
  /** The keys that must stay writable. No request names them. */
  readonly witnesses: Uint8Array[] = []
  readonly #defects = new Set<string>()
  #lastId = 1_000_000

  constructor(host: ClusterHost, client: ClusterClient, channels: RpcChannels, clock: Clock) {
    this.host = host
    this.client = client
    this.clock = clock
    this.#channels = channels
    host.subscribe((event) => {
      if (event.kind === 'warning' && event.warning.code === 'INTERNAL') this.#defects.add(event.warning.message)
      if (event.kind === 'node' && event.node.lastError) this.#defects.add(event.node.lastError.message)
    })
  }

  /** Returns an unused id. The next nine are free, too. */
  newId(): number {
    return (this.#lastId += 10)
  }

  /** Sends a request to an address, by default the coordinator's. @throws the error of the response */
  async send(method: DescMethodUnary, request: Message, to = this.host.addresses().coordinators[0] ?? '') {
    const response = await this.#channels.to(to).unary(method, request, { timeoutMs: 20_000 })
    throwIfError(response as FallibleResponse)
    return response
  }

  /** Works like {@link send}, with plain fields. */
  call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    fields: PlainFields<MessageShape<Input>>,
    to?: string,
  ) {
    return this.send(method, messageOf(method.input, fields), to) as Promise<MessageShape<Output>>
  }

  /** Creates a region that {@link expectWorking} will write to. */
  async newRegion(namespace = 'w', replicas = 3, partitionId = this.newId()) {
    const key = (name: string) => keyIn(namespace, partitionId, name)
    const range = { start: key(''), end: keyIn(namespace, partitionId + 1) }
    const regionId = await this.client.regions.create({ name: 'fuzzed', range, replicas })
    this.witnesses.push(key('a-witness'), key('z-witness'))
    return { ...(await this.locate(regionId)), partitionId, key }
  }

  /** Returns a region with the address of its leader, and the context of requests to it. */
  async locate(regionId: number) {
    const { entry: region, status } = await this.client.regions.get(regionId)
    const leaderId = status.lastLeaderId ?? 0
    const to = this.host.nodes().find(({ nodeId }) => nodeId === leaderId)?.serverAddress
    const follower = region.peers.find(({ storeId }) => storeId !== leaderId)
    const context = { regionId, regionEpoch: region.epoch, isolationLevel: 1 }
    return { regionId, region, leaderId, followerId: follower?.storeId, to, context }
  }

  /** Regions must accept writes and return them, both now and after a restart of all nodes. */
  async expectWorking(): Promise<void> {
    const { host, client } = this
    deepStrictEqual([...this.#defects], [])
    await this.#writeAndRead()
    await host.stop()
    await host.start()
    await client.tables.create({ name: `after_${this.newId()}` })
    await client.regions.split((await this.newRegion('x')).key('m'))
    await this.#writeAndRead()
    await Promise.all([client.regions.list(), client.tables.list(), client.vectors.list()])
    deepStrictEqual([...this.#defects], [])
  }

  async #writeAndRead(): Promise<void> {
    const { client } = this
    const value = bytes(String(this.newId()))
    for (const key of this.witnesses) {
      const isRaw = key[0] === bytes('w')[0]
      await (isRaw ? client.kv.put(key, value) : client.transactions.run((writer) => writer.put(key, value)))
      const reader = isRaw ? client.kv : await client.transactions.begin()
      deepStrictEqual([...((await reader.get(key)) ?? [])], [...value])
    }
  }
}
