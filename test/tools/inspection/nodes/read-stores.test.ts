import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { storeOf } from '#database/rpc/messages/store'
import { StoreMapSchema, StoreState } from '#proto/dingodb/common_pb'
import { readStores } from '#tools/inspection/nodes/read-stores'

const CLUSTER_MS = TIMESTAMP_EPOCH_MS + 1_000_000

/** A store that does not answer, with a heartbeat `ageMs` ago. */
async function stateOf(ageMs: number, clockAheadMs: number, currentTimeMs: () => Promise<number>) {
  const lastSeenTimestamp = BigInt(CLUSTER_MS - ageMs)
  const serverLocation = { host: 'store', port: 1 }
  const stores = [{ id: 1n, state: StoreState.STORE_NORMAL, lastSeenTimestamp, serverLocation }]
  const inspection = {
    stores: () => Promise.resolve(create(StoreMapSchema, { stores }).stores.map(storeOf)),
    node: () => ({ nodeInfo: () => Promise.reject(new Error('It is out of reach.')) }),
  }
  const client = { inspection, transactionalReads: { currentTimeMs } }
  const [store] = await readStores(client as never, CLUSTER_MS + clockAheadMs)
  return store?.state
}

const clusterTime = () => Promise.resolve(CLUSTER_MS - TIMESTAMP_EPOCH_MS)

it('takes a silent store for dead if its heartbeats are late by the clock of the coordinators', async () => {
  expect(await stateOf(11_000, 0, clusterTime)).toBe('STORE_OFFLINE')
  expect(await stateOf(2_000, 3_600_000, clusterTime)).toBe('STORE_NORMAL')
  expect(await stateOf(11_000, 0, () => Promise.reject(new Error('It is a saved cluster.')))).toBe('STORE_OFFLINE')
})
