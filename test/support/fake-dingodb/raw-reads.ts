import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import type { StoreService } from '#proto/dingodb/store_pb'
import type { FakeDingoDB } from './fake-dingodb'
import type { FakeStore } from './fake-store'
import { plainRange } from './transactional-reads'

/** The methods that read tables without transactions. */
export function rawReads(cluster: FakeDingoDB, store: FakeStore): ServiceHandlers<typeof StoreService> {
  const scans = store.openScans
  const nextPage = (scanId: bigint, maxFetchCnt: bigint) => {
    const rest = scans.get(scanId)
    if (rest === undefined) throw dingoError(Errno.ESCAN_NOTFOUND, 'Not found scan id.')
    const kvs = rest.splice(0, Number(maxFetchCnt))
    return { kvs, hasMore: rest.length > 0 }
  }
  return {
    async kvGet({ context, key }) {
      store.regionFor(context, [key])
      if (cluster.fatalKeys.has(bytesToHex(key))) return cluster.crash(store)
      return { value: (await store.dataOf(context).get(key)) ?? noBytes }
    },
    async kvBatchGet({ context, keys }) {
      store.regionFor(context, keys)
      if (keys.some((key) => cluster.fatalKeys.has(bytesToHex(key)))) return cluster.crash(store)
      const values = await store.dataOf(context).getMany(keys)
      return { kvs: keys.flatMap((key, index) => (values[index] === undefined ? [] : [{ key, value: values[index] }])) }
    },
    async kvScanBeginV2({ context, range, scanId, maxFetchCnt, keyOnly }) {
      const asked = plainRange(range)
      store.regionFor(context, asked)
      const pairs: KeyValue[] = []
      for await (const pair of store.dataOf(context).iterate({ range: asked, keysOnly: keyOnly })) pairs.push(pair)
      scans.set(scanId, pairs)
      return { scanId, kvs: nextPage(scanId, maxFetchCnt).kvs }
    },
    // Both check the epoch, but not the leader (ValidateKvScanContinueRequestV2 and ValidateKvScanReleaseRequestV2 in server/store_service.cc).
    kvScanContinueV2({ context, scanId, maxFetchCnt }) {
      store.replicaFor(context)
      return nextPage(scanId, maxFetchCnt)
    },
    kvScanReleaseV2({ context, scanId }) {
      store.replicaFor(context)
      scans.delete(scanId)
      return {}
    },
  }
}
