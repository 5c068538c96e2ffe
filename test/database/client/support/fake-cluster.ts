import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes } from '#base/bytes/bytes'
import { SeededRandom, type Clock } from '#base/env'
import { ClusterClient, type ClusterClientOptions } from '#database/client/cluster-client'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { LocalNetwork } from '#database/rpc/local/local-network'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { RegionState, StoreState, type RegionMetricsSchema, type RegionSchema } from '#proto/dingodb/common_pb'
import { CoordinatorService, RegionCmdType, type JobSchema } from '#proto/dingodb/coordinator_pb'
import type { DumpRegionResponse_KVSchema } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { ControlService } from '#proto/sandbox/control_pb'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { FakeMeta } from './fake-meta'
import { FakeStore } from './fake-store'

/** One byte per character, so that tests can write any key as text. */
export const bytes = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0))
export const text = (value: Uint8Array | undefined): string | undefined =>
  value === undefined ? undefined : String.fromCharCode(...value)

/**
 * A region, shared by the fake coordinators and stores: all of them see a change immediately, except for `announced`.
 */
export interface FakeRegion {
  id: number
  start: string
  end: string
  version: number
  /** Index of the leading store. */
  leader: number
  tableId?: number | undefined
  partitionId?: number | undefined
  /** Default REGION_NORMAL. */
  state?: RegionState
  /** What ScanRegions returns while the coordinators are outdated. */
  announced?: { start: string; end: string; version: number; leader?: number } | 'hidden'
}

type Control = ServiceHandlers<typeof ControlService>

const COORDINATORS = ['coordinator:1', 'coordinator:2']
export const STORES = ['store-0:1', 'store-1:1', 'store-2:1']

/** Two coordinators, of which the second leads, and three stores, in memory. */
export class FakeCluster {
  readonly network: LocalNetwork
  readonly regions: FakeRegion[] = []
  readonly pairs = new Map<string, Uint8Array>()
  readonly stores = STORES.map((_, index) => new FakeStore(this, index))
  readonly meta = new FakeMeta(this)
  /** What DumpRegion returns for every key. */
  readonly versions: Array<MessageInitShape<typeof DumpRegionResponse_KVSchema>> = []
  /** Reported by the leaders of the regions. */
  readonly metrics: Array<MessageInitShape<typeof RegionMetricsSchema>> = []
  /** The coordinators' jobs, running and finished. */
  readonly jobs: Array<MessageInitShape<typeof JobSchema>> = []
  /** Of the last KvPutIfAbsent. */
  lastTtlMs = 0n
  lookUps = 0
  /** Of the coordinators. */
  readonly control: { -readonly [Name in keyof Control]: Control[Name] } = {}
  /** How often the complete region map was read. */
  wholeReads = 0
  /** Number of registered stores. */
  storeCount = STORES.length
  /** Age of the cluster in ms; undefined if unknown. */
  ageMs: () => number | undefined = () => undefined
  /** Indexes. */
  readonly #killedStores = new Set<number>()
  droppedRegions: number[] = []
  #servers = new Map<string, { close(): void }>()

  /** A test that waits for a timeout passes a simulated clock. */
  constructor(clock: Clock = new SleepDrivenClock()) {
    this.network = new LocalNetwork(clock)
    for (const store of this.stores) this.serveStore(store.index)
    for (const index of COORDINATORS.keys()) this.serveCoordinator(index)
  }

  serveCoordinator(index: number): void {
    const address = COORDINATORS[index] ?? ''
    const registry = new ServiceRegistry()
    const follower = (): never => {
      throw dingoError(Errno.ERAFT_NOTLEADER, 'I follow.', { leaderLocation: { host: 'coordinator', port: 2 } })
    }
    registry.add(CoordinatorService, {
      hello: () => ({}),
      scanRegions: index === 0 ? follower : (request) => this.#scanRegions(request.key, request.rangeEnd),
      getRegionMap: () => {
        this.wholeReads += 1
        return { regionmap: { regions: this.regions.map((region) => this.#describe(region)) } }
      },
      getRegionMetrics: () => {
        this.wholeReads += 1
        return { regionMetrics: this.metrics }
      },
      getStoreMetrics: () => ({ storeMetrics: STORES.map((_, index) => this.#reports(index)) }),
      getJobList: ({ includeArchive, archiveStartId }) => ({
        jobList: this.jobs.filter(({ id = 0n, finishTime = '' }) =>
          finishTime === '' ? true : includeArchive && id >= archiveStartId,
        ),
      }),
      queryRegion: ({ regionId }) => {
        const metrics = this.metrics.find(({ id }) => id === regionId)
        return { region: this.#describe(this.region(Number(regionId)), metrics) }
      },
      createRegionId: () => ({ regionIds: [BigInt(this.regions.length + 1)] }),
      createRegion: ({ regionId, range }) => {
        const start = text(range?.startKey) ?? ''
        const end = text(range?.endKey) ?? ''
        this.regions.push({ id: Number(regionId), start, end, version: 1, leader: 0 })
        return { regionId }
      },
      dropRegion: ({ regionId }) => {
        this.droppedRegions.push(Number(regionId))
        return {}
      },
      getStoreMap: () => ({
        storemap: {
          stores: STORES.slice(0, this.storeCount).map((_, index) => ({
            id: BigInt(20_001 + index),
            state: this.#killedStores.has(index) ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL,
            serverLocation: location(index),
            ...this.#seen(),
          })),
        },
      }),
      getCoordinatorMap: ({ getCoordinatorMap }) => {
        if (getCoordinatorMap && index === 0) follower()
        const coordinatorLocations = [1, 2].map((port) => ({ host: 'coordinator', port }))
        const coordinatorMap = { coordinators: coordinatorLocations.map((location) => ({ location })) }
        return { leaderLocation: { host: 'coordinator', port: 2 }, coordinatorLocations, coordinatorMap }
      },
    })
    registry.add(NodeService, { getNodeInfo: () => ({}) })
    this.meta.addTo(registry)
    registry.add(ControlService, {
      addStore: (...call) => this.control.addStore?.(...call) ?? {},
      removeStore: (...call) => this.control.removeStore?.(...call) ?? {},
    })
    this.#servers.set(address, this.network.serve(address, registry))
  }

  region(id: number): FakeRegion {
    const region = this.regions.find((each) => each.id === id)
    if (region === undefined) throw dingoError(Errno.EREGION_NOT_FOUND, `Region ${id} not found.`)
    return region
  }

  serveStore(index: number): void {
    const registry = new ServiceRegistry()
    this.stores[index]?.addTo(registry)
    this.#servers.set(STORES[index] ?? '', this.network.serve(STORES[index] ?? '', registry))
  }

  /** The coordinators have noticed it. */
  killStore(index: number): void {
    this.#killedStores.add(index)
    this.stop(STORES[index] ?? '')
  }

  stop(address: string): void {
    this.#servers.get(address)?.close()
  }

  client(options: Partial<ClusterClientOptions> = {}): ClusterClient {
    return new ClusterClient({
      coordinators: COORDINATORS,
      channels: this.network.channels('client'),
      clock: this.network.clock,
      random: new SeededRandom(1),
      ...options,
    })
  }

  #seen() {
    const ageMs = this.ageMs()
    return ageMs === undefined ? {} : { createTimestamp: 1_000n, lastSeenTimestamp: BigInt(1_000 + ageMs) }
  }

  #scanRegions(key: Uint8Array, rangeEnd: Uint8Array) {
    this.lookUps++
    const regions = this.regions
      .filter((region) => region.announced !== 'hidden')
      .map((region) => ({ ...region, ...(typeof region.announced === 'object' ? region.announced : {}) }))
      .filter(({ start, end }) => {
        if (rangeEnd.length === 0) return compareBytes(bytes(start), key) <= 0 && compareBytes(key, bytes(end)) < 0
        return compareBytes(bytes(start), rangeEnd) < 0 && compareBytes(key, bytes(end)) < 0
      })
      .sort((left, right) => compareBytes(bytes(left.start), bytes(right.start)))
    return {
      regions: regions.map(({ id, start, end, version, leader }) => ({
        regionId: BigInt(id),
        range: { startKey: bytes(start), endKey: bytes(end) },
        regionEpoch: { confVersion: 1n, version: BigInt(version) },
        ...(leader < 0 ? {} : { leader: location(leader) }),
        voters: STORES.map((_, index) => location(index)),
      })),
    }
  }

  /** The report of a store about the regions that it leads. */
  #reports(index: number) {
    const led = this.metrics.filter(
      ({ id }) => this.regions.find((region) => BigInt(region.id) === id)?.leader === index,
    )
    return {
      id: BigInt(20_001 + index),
      regionMetricsMap: Object.fromEntries(led.map((each) => [String(each.id), each])),
    }
  }

  #describe(
    region: FakeRegion,
    metrics?: MessageInitShape<typeof RegionMetricsSchema>,
  ): MessageInitShape<typeof RegionSchema> {
    return {
      ...(metrics && { metrics }),
      id: BigInt(region.id),
      state: region.state ?? RegionState.REGION_NORMAL,
      leaderStoreId: region.leader < 0 ? 0n : BigInt(20_001 + region.leader),
      definition: {
        tableId: BigInt(region.tableId ?? 0),
        partId: BigInt(region.partitionId ?? 0),
        id: BigInt(region.id),
        name: `region ${region.id}`,
        epoch: { confVersion: 1n, version: BigInt(region.version) },
        range: { startKey: bytes(region.start), endKey: bytes(region.end) },
        peers: STORES.map((_, index) => ({ storeId: BigInt(20_001 + index), serverLocation: location(index) })),
      },
    }
  }
}

export const location = (index: number) => ({ host: `store-${index}`, port: 1 })

/**
 * A job to create a region that two of three stores have refused five times.
 *
 * @param job finished if it has a `finishTime`
 */
export function refusedCreations(regionId: number, job: { readonly finishTime: string }) {
  const storeOperations = STORES.map((_, index) => ({
    storeId: BigInt(20_001 + index),
    regionCmds: [{ regionId: BigInt(regionId), regionCmdType: RegionCmdType.CMD_CREATE }],
    isSuccess: index === 0,
    retryCount: index === 0 ? 0 : 5,
    errors: index === 0 ? [] : [{ errcode: Errno.EENGINE_NOT_FOUND, errmsg: 'There is no such engine.' }],
  }))
  return [{ id: 7n, name: 'CreateRegion', tasks: [{ storeOperations }], ...job }]
}
