import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import { retryActionFor } from '#database/client/calls/retry-policy'
import { requestContextOf } from '#database/client/regions/region-route'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import { rangeContains } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import type { NodeId } from '#database/raft/core/model/node-id'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { throwIfError, type FallibleResponse } from '#database/rpc/errors/response-error'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { StoreNode } from '#database/store/store-node'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { EXTRA_CLIENT } from '#tools/simulation/common/rules'
import type { ClusterMonitor } from '../checks/cluster-monitor'
import type { SimulatedCluster } from '../simulated-cluster'
import { decodeClientValue, encodeClientValue } from './client-values'
import type { KeyValueWorkload, WrittenKey } from './key-value-workload'

/** The timeout of a call. It is long because a paused node answers when it resumes. */
const TIMEOUT_MS = 5_000
const KEYS_PER_PROBE = 2
/** The interval of reads while a write is pending. A new leader may serve reads before it confirms a write. */
const POLL_INTERVAL_MS = 250
const MAX_POLLS = 6

/** A node that believes it leads a region. */
interface Leader {
  readonly address: string
  readonly term: number
  /** The region with its epoch, as the node knows it. */
  readonly region: Pick<Replica, 'id' | 'epoch'>
}

/**
 * A client that probes for stale reads right after a region gets a new leader or range, while old leaders and caches
 * may still answer. It asks every node that believes it leads, as clients with old and new routes would: once one has
 * confirmed a write, none may return an older value or timestamp.
 */
export class EagerClient {
  readonly #cluster: SimulatedCluster
  readonly #monitor: ClusterMonitor
  readonly #workload: KeyValueWorkload
  readonly #channels: RpcChannels
  readonly #probedRegionIds = new Set<number>()
  #writeCount = 0

  constructor(cluster: SimulatedCluster, monitor: ClusterMonitor, workload: KeyValueWorkload) {
    this.#cluster = cluster
    this.#monitor = monitor
    this.#workload = workload
    this.#channels = cluster.createChannels('eager client')
  }

  /** Probes a region. Call it when a node begins to lead the region, or has applied a change of its range. */
  async probe(regionId: number, nodeId: NodeId): Promise<void> {
    if (this.#probedRegionIds.has(regionId)) return
    this.#probedRegionIds.add(regionId)
    try {
      if (regionId === META_REGION_ID) return await this.#probeTimestamps()
      const role = this.#monitor.nodes.get(nodeId)?.role
      const range = role instanceof StoreNode ? role.regions.find(regionId)?.range : undefined
      const keys = range === undefined ? [] : this.#workload.lastWritten(range, KEYS_PER_PROBE)
      await Promise.all(keys.map((key) => this.#probeKey(key)))
    } finally {
      this.#probedRegionIds.delete(regionId)
    }
  }

  /** Writes a key, and reads it from all leaders before, during and after the write. The history is checked later. */
  async #probeKey(key: WrittenKey): Promise<void> {
    const reads = [this.#readFromAllLeaders(key)]
    let hasWriteEnded = false
    const writeResult = this.#writeToNewestLeader(key).finally(() => {
      hasWriteEnded = true
    })
    for (let polls = 0; polls < MAX_POLLS; polls += 1) {
      await Promise.race([writeResult, this.#cluster.env.clock.sleep(POLL_INTERVAL_MS)])
      if (hasWriteEnded) break
      reads.push(this.#readFromAllLeaders(key))
    }
    if (await writeResult) reads.push(this.#readFromAllLeaders(key))
    await Promise.all(reads)
  }

  async #readFromAllLeaders(writtenKey: WrittenKey): Promise<void> {
    const { table, key } = writtenKey
    const reads = this.#leadersOf(table.encode(key)).map(({ address, region }) =>
      this.#workload.record(
        EXTRA_CLIENT,
        { table, key, input: (name) => ({ kind: 'get', key: name }) },
        async (encodedKey) => {
          const request = { context: requestContextOf(region), keys: [encodedKey] }
          const { kvs } = await this.#call(address, StoreService.method.kvBatchGet, request)
          return { output: kvs[0] === undefined ? null : decodeClientValue(kvs[0].value), from: address }
        },
      ),
    )
    await Promise.all(reads)
  }

  /** Writes to the newest leader without retrying, and returns whether the write was confirmed. */
  async #writeToNewestLeader({ table, key }: WrittenKey): Promise<boolean> {
    const [newestLeader] = this.#leadersOf(table.encode(key)).sort(
      (left, right) => right.region.epoch.version - left.region.epoch.version || right.term - left.term,
    )
    if (newestLeader === undefined) return false
    const { address, region } = newestLeader
    this.#writeCount += 1
    const value = `e${this.#writeCount}`
    const response = await this.#workload.record(
      EXTRA_CLIENT,
      { table, key, input: (name) => ({ kind: 'put', key: name, value }) },
      async (encodedKey) => {
        const request = { context: requestContextOf(region), kv: { key: encodedKey, value: encodeClientValue(value) } }
        const { ts: timestamp } = await this.#call(address, StoreService.method.kvPut, request)
        return { output: true, from: address, timestamp }
      },
    )
    return !SandboxError.is(response)
  }

  /** Takes a timestamp from the newest leader, and then from all others that believe they lead. */
  async #probeTimestamps(): Promise<void> {
    for (let polls = 0; polls < MAX_POLLS; polls += 1) {
      const [newestLeader, ...olderLeaders] = this.#leadingCoordinators()
      if (newestLeader === undefined) return
      if ((await this.#takeTimestamp(newestLeader)) && olderLeaders.length > 0) {
        await Promise.all(olderLeaders.map((address) => this.#takeTimestamp(address)))
        return
      }
      await this.#cluster.env.clock.sleep(POLL_INTERVAL_MS)
    }
  }

  /** Asks a coordinator for a timestamp, which TimestampCheck then checks. Returns whether it got one. */
  async #takeTimestamp(address: string): Promise<boolean> {
    try {
      await this.#call(address, MetaService.method.tsoService, { opType: TsoOpType.OP_GEN_TSO, count: 1n })
      return true
    } catch (thrown) {
      if (!SandboxError.is(thrown)) throw thrown
      return false
    }
  }

  /** Calls one node without retrying. @throws SandboxError CLIENT_OUTCOME_UNKNOWN if a write may have taken effect */
  async #call<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> {
    try {
      const response = await this.#channels.to(address).unary(method, request, { timeoutMs: TIMEOUT_MS })
      throwIfError(response as FallibleResponse)
      return response
    } catch (thrown) {
      if (!SandboxError.is(thrown)) throw thrown
      const errno = errnoOf(thrown)
      const isRefused = errno === undefined ? thrown.details['sent'] === false : retryActionFor(errno) !== 'unknown'
      if (isRefused || method.name !== StoreService.method.kvPut.name) throw thrown
      throw new SandboxError('CLIENT_OUTCOME_UNKNOWN', thrown.text ?? thrown.message, { cause: thrown })
    }
  }

  #leadersOf(key: Uint8Array): Leader[] {
    return this.#openNodes().flatMap(({ address, role, raftManager }) => {
      if (!(role instanceof StoreNode)) return []
      return role.regions.list().flatMap((region) => {
        const member = rangeContains(region.range, key) ? raftManager.find(region.id) : undefined
        return member?.isLeader === true ? [{ address, region, term: member.term }] : []
      })
    })
  }

  /** Returns the addresses of the coordinators that believe they lead, the highest term first. */
  #leadingCoordinators(): readonly string[] {
    const leaders = this.#openNodes().flatMap(({ address, raftManager }) => {
      const member = raftManager.find(META_REGION_ID)
      return member?.isLeader === true ? [{ address, term: member.term }] : []
    })
    return leaders.sort((left, right) => right.term - left.term).map(({ address }) => address)
  }

  #openNodes(): ReadonlyArray<OpenNode & { readonly address: string }> {
    return this.#cluster.host.nodes().flatMap(({ nodeId, serverAddress: address }) => {
      const node = this.#monitor.nodes.get(nodeId)
      return node === undefined ? [] : [{ ...node, address }]
    })
  }
}
