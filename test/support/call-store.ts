import type { DescMessage, DescMethodUnary, MessageInitShape } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { checkResponse } from '#database/client/regions/region-caller'
import { requestContextOf } from '#database/client/regions/region-route'
import { Op, StoreService } from '#proto/dingodb/store_pb'
import type { TestCluster } from './test-cluster'

/** Sends a request to the leader of a row's region, as another client could. The caller lets the time pass. */
export async function sendToStore<Input extends DescMessage, Output extends DescMessage>(
  cluster: TestCluster,
  method: DescMethodUnary<Input, Output>,
  row: Uint8Array,
  request: object,
): Promise<void> {
  const [route] = await cluster.client.regions.scan({ start: row, end: keyAfter(row) })
  const context = route && requestContextOf(route)
  const channel = cluster.simulated.createChannels().to(route?.leader ?? '')
  checkResponse(await channel.unary(method, { ...request, context } as object as MessageInitShape<Input>))
}

/** Works like {@link sendToStore}, and lets the time pass until the store has answered. */
export const callStore: typeof sendToStore = (cluster, ...call) => cluster.run(sendToStore(cluster, ...call))

/** Locks rows for ever, as DingoDB's Python SDK does. The first one is the primary key. @returns the start of the transaction */
export async function lockForEver(cluster: TestCluster, rows: readonly Uint8Array[], more: object = {}) {
  const { startTs } = await cluster.run(cluster.client.transactions.begin())
  for (const key of rows) {
    const mutations = [{ op: Op.Put, key, value: new TextEncoder().encode('new') }]
    const lock = {
      mutations,
      primaryLock: rows[0],
      startTs,
      lockTtl: 2n ** 63n - 1n,
      txnSize: BigInt(rows.length),
      ...more,
    }
    await callStore(cluster, StoreService.method.txnPrewrite, key, lock)
  }
  return startTs
}
