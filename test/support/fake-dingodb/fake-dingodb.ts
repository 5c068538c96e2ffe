import type { MessageInitShape } from '@bufbuild/protobuf'
import { RealClock, SeededRandom, type Clock } from '#base/env'
import { ClusterClient, type ClusterClientOptions } from '#database/client/cluster-client'
import { rangeContains } from '#database/model/key-range'
import { timestampAt } from '#database/model/keys/timestamp'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { LocalNetwork } from '#database/rpc/local/local-network'
import { wireRangeOf } from '#database/rpc/messages/region'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import {
  ClusterRole,
  PeerRole,
  RawEngine as RawEngineType,
  type RegionDefinitionSchema,
} from '#proto/dingodb/common_pb'
import type { JobSchema } from '#proto/dingodb/coordinator_pb'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { BrpcServer } from './brpc-server'
import { EncodedAnswers } from './encoded-answers'
import { FakeCollection } from './fake-collection'
import { FakeCoordinator, type CoordinatorDuty } from './fake-coordinator'
import { fakeDocumentRegion } from './fake-documents'
import { fakeIndexParameter, fakeVectorRegion } from './fake-indexes'
import type { FakeLoad } from './fake-load'
import type { FakeNode } from './fake-node'
import { epochOf, FakeStore } from './fake-store'
import type { FakeListing } from './fake-tenants'
import { FakeWrites } from './fake-writes'
import { openEmptyData, openRecordedData } from './recorded-data'
import { generatedRegions, recordedRegions, type FakeRegion, type RegionPlace } from './regions'
import { defaultRelease, isBefore, type Release } from './releases'
import { WebAndGrpcPort } from './web-and-grpc-port'

export interface FakeDingoDBOptions {
  /** Default: the newest. */
  readonly release?: Release
  /** Default 3. */
  readonly coordinators?: number
  /** Default 3. */
  readonly stores?: number
  /** Stores that are index or document nodes instead, by id. */
  readonly roles?: Readonly<Record<number, ClusterRole>>
  /** Adds three index nodes after the stores, and a region with vectors on them. */
  readonly withVectors?: boolean
  /** Adds a document node as the last node, and the region of a document index on it. */
  readonly withDocuments?: boolean
  /** Lets clients create tables and write rows. */
  readonly withWrites?: boolean
  /** Empty regions in addition to the recorded ones. Default 0. */
  readonly extraRegions?: number
  /** All nodes announce it, for example `127.0.0.1` or `host.docker.internal`. Default: where they listen. */
  readonly announcedHost?: string
  /** Default `killed`, with the locks of a killed client. */
  readonly moment?: 'end' | 'killed'
  /** Serves over gRPC on free ports of 127.0.0.1 instead of within the process. */
  readonly overGrpc?: boolean
  /** Over gRPC, whether the same ports answer web pages, as brpc's do. Takes more time for each call. */
  readonly webPages?: boolean
  readonly clock?: Clock
}

const FIRST_COORDINATOR_ID = 22_001
const FIRST_STORE_ID = 20_001
const REPLICAS = 3
/** In regions. */
const LARGE_CLUSTER = 10_000
/** Of the recorded regions, `meta` and `ddl`. */
const CATALOGUE_REGIONS = [1001, 1002]

/**
 * A DingoDB cluster that only answers: with the data that DingoDB's SQL layer wrote, and with the peculiarities of real
 * clusters. Change the fields of nodes and regions at any time. It changes regions (`fake-changes.ts`), but refuses
 * other writes unless it has the option `withWrites`.
 */
export class FakeDingoDB {
  readonly clock: Clock
  readonly data: RawEngine
  /** The contents of a replica that did not get its rows. */
  readonly noData: RawEngine
  readonly coordinators: FakeCoordinator[]
  readonly stores: FakeStore[]
  readonly regions: Map<number, FakeRegion>
  /** The index of the leading coordinator for each duty; -1 for none. */
  readonly leaders: Record<CoordinatorDuty, number>
  /** Those with a `finishTime` are in the archive. */
  readonly jobs: Array<MessageInitShape<typeof JobSchema>> = []
  readonly listing: FakeListing = { tenants: [], schemas: [], entities: [] }
  /** The side effects of reads. Safe reads leave `maxAccessTs` in the past, and no open streams. */
  readonly effects = { maxAccessTs: 0n, openStreams: 0 }
  /** The keys, in hex, that were written with an empty value and a time to live. Reading one ends the store. */
  readonly fatalKeys = new Set<string>()
  /** The reason that an operator has given for making the cluster read-only. */
  forcedReadOnly: string | undefined
  readonly garbageCollection: FakeCollection = new FakeCollection(this)
  /** Wall time since which timestamps have not advanced. */
  timestampsStalledAtMs: number | undefined
  /** Default: the logs do not grow. */
  load: FakeLoad | undefined
  /** Only with the option `withWrites`. */
  readonly writes: FakeWrites | undefined
  /** Only in large clusters. */
  readonly encoded: EncodedAnswers | undefined
  /** Wall time of the cluster. */
  nowMs: () => number
  readonly createdAtMs: number
  readonly #network: LocalNetwork
  readonly #servers = new Map<FakeNode, { close(): unknown }>()
  readonly #overGrpc: boolean
  readonly #webPages: boolean
  readonly #rawRows = new Map<number, number>()

  private constructor(options: FakeDingoDBOptions, data: RawEngine, noData: RawEngine) {
    const { release = defaultRelease, coordinators = 3, stores = 3, announcedHost } = options
    this.clock = options.clock ?? (options.overGrpc === true ? new RealClock() : new SleepDrivenClock())
    this.data = data
    this.noData = noData
    this.writes = options.withWrites === true ? new FakeWrites(this) : undefined
    this.#network = new LocalNetwork(this.clock)
    this.#overGrpc = options.overGrpc ?? false
    this.#webPages = options.webPages ?? false
    this.nowMs = () => this.clock.wallTimeMs()
    this.createdAtMs = Math.round(this.nowMs()) - 86_400_000
    // Different leaders, so that clients must send each call to its own.
    this.leaders = { meta: 1 % coordinators, kv: 2 % coordinators, tso: 0, autoIncrement: 0 }
    const place = (index: number, firstId: number, firstHost: number) => {
      const id = firstId + index
      return { id, host: `10.0.0.${firstHost + index}`, port: id, announcedHost, release }
    }
    this.coordinators = Array.from({ length: coordinators }, (_, index) => {
      const role = ClusterRole.COORDINATOR
      return new FakeCoordinator(this, { ...place(index, FIRST_COORDINATOR_ID, 1), role })
    })
    const roles = Array.from(
      { length: stores },
      (_, index) => options.roles?.[FIRST_STORE_ID + index] ?? ClusterRole.STORE,
    )
    if (options.withVectors === true) roles.push(ClusterRole.INDEX, ClusterRole.INDEX, ClusterRole.INDEX)
    if (options.withDocuments === true) roles.push(ClusterRole.DOCUMENT)
    this.stores = roles.map((role, index) => new FakeStore(this, { ...place(index, FIRST_STORE_ID, 101), role }))
    const placeOf = (index: number): RegionPlace => {
      const storeIds = Array.from({ length: Math.min(REPLICAS, stores) }, (_, replica) => {
        return FIRST_STORE_ID + ((index + replica) % stores)
      })
      return { storeIds, leaderStoreId: storeIds[0] ?? 0 }
    }
    const recorded = recordedRegions(placeOf).filter(
      ({ id }) => !isBefore(release, '1.0.0') || !CATALOGUE_REGIONS.includes(id),
    )
    const regions = [...recorded, ...generatedRegions(options.extraRegions ?? 0, placeOf)]
    const addedIds = this.stores.slice(stores).map(({ id }) => id)
    if (options.withVectors === true) regions.push(fakeVectorRegion(addedIds.slice(0, REPLICAS)))
    if (options.withDocuments === true) regions.push(fakeDocumentRegion(addedIds.at(-1) ?? 0))
    this.regions = new Map(regions.map((region) => [region.id, region]))
    this.encoded = regions.length >= LARGE_CLUSTER ? new EncodedAnswers() : undefined
  }

  static async open(options: FakeDingoDBOptions = {}): Promise<FakeDingoDB> {
    const cluster = new FakeDingoDB(options, await openRecordedData(options.moment ?? 'killed'), await openEmptyData())
    for await (const { key } of cluster.data.iterate({ keysOnly: true })) {
      const region = [...cluster.regions.values()].find(({ range }) => rangeContains(range, key))
      if (region !== undefined) cluster.#rawRows.set(region.id, cluster.rawRowsOf(region) + 1)
    }
    for (const node of cluster.nodes) await cluster.start(node)
    return cluster
  }

  get nodes(): FakeNode[] {
    return [...this.coordinators, ...this.stores]
  }

  store(id: number): FakeStore {
    return found(this.stores[id - FIRST_STORE_ID], `store ${id}`)
  }

  region(id: number): FakeRegion {
    return found(this.regions.get(id), `region ${id}`)
  }

  leaderOf(duty: CoordinatorDuty): FakeCoordinator | undefined {
    return this.coordinators[this.leaders[duty]]
  }

  regionIdsOf(storeId: number): number[] {
    return [...this.regions.values()].flatMap(({ id, storeIds }) => (storeIds.includes(storeId) ? [id] : []))
  }

  /** Does not count the rows of transactions, as DingoDB. */
  rawRowsOf({ id, reportedRows }: FakeRegion): number {
    return reportedRows ?? this.#rawRows.get(id) ?? 0
  }

  definitionOf(region: FakeRegion): MessageInitShape<typeof RegionDefinitionSchema> & { readonly peers: object[] } {
    return {
      id: BigInt(region.id),
      epoch: epochOf(region),
      name: region.name,
      peers: region.storeIds.map((storeId) => {
        const { location, raftLocation } = this.store(storeId)
        return { storeId: BigInt(storeId), role: PeerRole.VOTER, serverLocation: location, raftLocation }
      }),
      range: wireRangeOf(region.range),
      schemaId: BigInt(region.schemaId),
      tableId: BigInt(region.tableId),
      indexId: BigInt(region.indexId),
      partId: BigInt(region.partitionId),
      tenantId: BigInt(region.tenantId ?? 0),
      ...(region.usesBdb === true && { rawEngine: RawEngineType.RAW_ENG_BDB }),
      ...(region.index && { indexParameter: fakeIndexParameter() }),
    }
  }

  /** The current timestamp of the TSO. */
  timestamp(): bigint {
    return timestampAt(this.nowMs())
  }

  /** With an address of its own, `host:port`, regardless of the one it announces. */
  async start(node: FakeNode): Promise<void> {
    node.stoppedAtMs = undefined
    if (this.#overGrpc) {
      const isFirst = node.host !== '127.0.0.1'
      const port = isFirst ? 0 : node.port
      const server = await BrpcServer.start(node.registry, this.#webPages ? 0 : port, this.clock)
      const shared = this.#webPages ? await WebAndGrpcPort.open(node, port, server.port) : undefined
      node.host = '127.0.0.1'
      node.port = shared?.port ?? server.port
      this.#servers.set(node, { close: () => Promise.all([shared?.close(), server.closeNow()]) })
    } else {
      this.#servers.set(node, this.#network.serve(node.address, node.registry))
    }
  }

  /** Connections to it are refused from now on. */
  async stop(node: FakeNode): Promise<void> {
    node.stoppedAtMs = this.nowMs()
    await this.#servers.get(node)?.close()
    this.#servers.delete(node)
  }

  /** Ends a node in the middle of a call, as a failed check of DingoDB does. */
  async crash(node: FakeNode): Promise<never> {
    await this.stop(node)
    throw new Error(`Node ${node.id} has crashed.`)
  }

  async close(): Promise<void> {
    for (const node of this.#servers.keys()) await this.stop(node)
    this.writes?.close()
    await this.data.close()
    await this.noData.close()
  }

  channels(): RpcChannels {
    if (this.#overGrpc) return new GrpcChannels({ env: this })
    return wrapChannels(this.#network.channels('client'), (channel) => (method, request, options) => {
      const { address } = channel
      const isStopped = this.nodes.some((node) => node.address === address && !this.#servers.has(node))
      if (!isStopped) return channel.unary(method, request, options)
      // As a machine answers whose process has ended.
      return Promise.reject(
        nodeUnavailable(address, methodName(method), false, 'nothing listens', undefined, 'refused'),
      )
    })
  }

  client(options: Partial<ClusterClientOptions> = {}): ClusterClient {
    return new ClusterClient({
      coordinators: this.coordinators.map(({ address }) => address),
      channels: this.channels(),
      clock: this.clock,
      random: new SeededRandom(1),
      ...options,
    })
  }
}

function found<Thing>(thing: Thing | undefined, name: string): Thing {
  if (thing === undefined) throw new Error(`The fake cluster has no ${name}.`)
  return thing
}
