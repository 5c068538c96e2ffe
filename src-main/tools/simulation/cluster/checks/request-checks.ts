import type { MessageInitShape } from '@bufbuild/protobuf'
import { requestContextOf } from '#database/client/regions/region-route'
import { isTransactional } from '#database/engine/transactions/transaction-records'
import type { FallibleResponse } from '#database/rpc/errors/response-error'
import { epochMessage } from '#database/rpc/messages/region'
import type { RpcChannel } from '#database/rpc/rpc-channel'
import { StoreNode } from '#database/store/store-node'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { Errno } from '#proto/dingodb/error_pb'
import { IsolationLevel, Op, StoreService, type ContextSchema } from '#proto/dingodb/store_pb'
import type { SimulatedCluster } from '../simulated-cluster'
import type { ClusterMonitor } from './cluster-monitor'

const value = new TextEncoder().encode('misrouted')

/** Checks that each leader refuses requests with a wrong epoch or a key outside its region. Takes no simulated time. */
export async function checkRequests(monitor: ClusterMonitor, cluster: SimulatedCluster): Promise<void> {
  const { value: violations } = await cluster.inspect(async (channels) => {
    const messages: Text[] = []
    for (const { nodeId, serverAddress } of cluster.host.nodes()) {
      const role = monitor.nodes.get(nodeId)?.role
      if (!(role instanceof StoreNode)) continue
      const channel = channels.to(serverAddress)
      for (const region of role.regions.list()) {
        const { id, range, epoch, leaderStoreId } = region
        // Skip regions with vectors, which refuse these key-value requests for another reason.
        if (leaderStoreId !== nodeId || region.vectorIndex !== undefined) continue
        const context = requestContextOf({ id, epoch })
        const otherEpochs = {
          'an old epoch': epochMessage({ ...epoch, version: epoch.version - 1 }),
          'a future epoch': epochMessage({ ...epoch, version: epoch.version + 1 }),
        }
        const expect = (what: string, errno: Errno, { error }: FallibleResponse): void => {
          if (error?.errcode === errno) return
          const request = { node: text.node(nodeId), what, region: id }
          messages.push(
            error === undefined
              ? text('violations.served', request)
              : text('violations.otherRefusal', { ...request, code: Errno[error.errcode] ?? error.errcode }),
          )
        }
        const { read, write } = isTransactional(range) ? transactional(channel) : raw(channel)
        for (const [what, regionEpoch] of Object.entries(otherEpochs)) {
          const wrongEpochContext = { ...context, regionEpoch }
          expect(`read with ${what} of`, Errno.EREGION_VERSION, await read(wrongEpochContext, range.start))
          expect(`write with ${what} of`, Errno.EREGION_VERSION, await write(wrongEpochContext, range.start))
        }
        // A stale `confVersion` must not cause a refusal. The range's end is exclusive, so that key is out of range.
        const oldMembershipContext = {
          ...context,
          regionEpoch: epochMessage({ ...epoch, confVersion: 1 }),
        }
        expect('read of a key after', Errno.EKEY_OUT_OF_RANGE, await read(oldMembershipContext, range.end))
        expect('write of a key after', Errno.EKEY_OUT_OF_RANGE, await write(oldMembershipContext, range.end))
      }
    }
    return messages
  })
  for (const message of violations) monitor.report('misrouted-request', message)
}

type Requests = Readonly<
  Record<
    'read' | 'write',
    (context: MessageInitShape<typeof ContextSchema>, key: Uint8Array) => Promise<FallibleResponse>
  >
>

const raw = (channel: RpcChannel): Requests => ({
  read: (context, key) => channel.unary(StoreService.method.kvGet, { context, key }),
  write: (context, key) => channel.unary(StoreService.method.kvPut, { context, kv: { key, value } }),
})

const transactional = (channel: RpcChannel): Requests => ({
  read: (context, key) => {
    const isolationLevel = IsolationLevel.ReadCommitted
    return channel.unary(StoreService.method.txnGet, { context: { ...context, isolationLevel }, key, startTs: 1n })
  },
  write: (context, key) => {
    const lock = { primaryLock: key, startTs: 1n, lockTtl: 1n, txnSize: 1n }
    return channel.unary(StoreService.method.txnPrewrite, { context, mutations: [{ op: Op.Put, key, value }], ...lock })
  },
})
