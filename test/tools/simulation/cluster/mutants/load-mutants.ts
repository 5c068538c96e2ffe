import { timestampAt } from '#database/model/keys/timestamp'
import type { KvBatchGetRequest } from '#proto/dingodb/store_pb'
import { engineOf, inStore, replaceMethod, type ClusterMutant } from './mutant'
import { withHandlers } from './with-handlers'

const scanned = `
@0/3000ms  table t 2
@0/5000ms  put t/a 1
@0/5010ms  put t/b 2
@0/5020ms  put t/c 3
@0/5500ms  scan t/a to t/z page=1
@0/6000ms  finish`

/** The row t/y moves to t/b, in the other region, while the scan pauses after its first row. */
const movedDuringScan = `
@0/3000ms  table t
@0/4000ms  split t/m
@0/8000ms  put t/a 1
@0/8010ms  put t/y 2
@0/8500ms  scan t/a to t/z pause=500
@0/8700ms  put t/b 2
@0/8800ms  delete t/y
@0/11000ms finish`

const readTogether = `
cluster 1+1
@0/3000ms table t
@0/5000ms put t/a 1
@0/5100ms get-many t/z and t/a and t/m
@0/5200ms finish`

/** Old versions are removed after 10 s. */
const readLater = `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5500ms  put t/a 2
@0/17000ms put t/a 3
@0/17500ms put t/a 4
@0/21000ms get t/a as of 3700
@0/22000ms finish`

/** Defects that only some kinds of requests show. */
export const loadMutants: readonly ClusterMutant[] = [
  {
    name: 'a scan skips the first key of each region',
    caughtBy: ['complete-scans'],
    actions: scanned,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'newReader', (newReader) => async (context) => {
        const reader = await newReader(context)
        replaceMethod(reader, 'scan', (scan) => (options) => {
          const rows = scan(options)
          let isFirst = true
          replaceMethod(rows, 'next', (next) => async (...limits) => {
            if (isFirst) await next(1, Infinity)
            isFirst = false
            return next(...limits)
          })
          return rows
        })
        return reader
      })
    }),
  },
  {
    name: 'a scan reads the newest versions of each region',
    caughtBy: ['complete-scans'],
    actions: movedDuringScan,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'newReader', (newReader) => async (context) => {
        const reader = await newReader(context)
        replaceMethod(reader, 'scan', (scan) => (options) => scan({ ...options, ts: undefined }))
        return reader
      })
    }),
  },
  {
    name: 'a scan returns the last key of a page again',
    caughtBy: ['complete-scans'],
    actions: scanned,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'newReader', (newReader) => async (context) => {
        const reader = await newReader(context)
        replaceMethod(reader, 'scan', (scan) => (options) => {
          const rows = scan(options)
          let before: Awaited<ReturnType<typeof rows.next>> = []
          replaceMethod(rows, 'next', (next) => async (...limits) => {
            const page = [...before.slice(-1), ...(await next(...limits))]
            before = page
            return page
          })
          return rows
        })
        return reader
      })
    }),
  },
  {
    name: 'a store reads the newest version instead of that of an earlier time',
    caughtBy: ['repeatable-reads'],
    actions: readLater,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'newReader', (newReader) => async (context) => {
        const reader = await newReader(context)
        replaceMethod(reader, 'kvGet', (get) => (key) => get(key))
        return reader
      })
    }),
  },
  {
    name: 'a store reads only the first key of a batch',
    caughtBy: ['linearizability'],
    actions: readTogether,
    plant: inStore((store) => {
      withHandlers(store, (handler) => (request, call) => {
        if (!request.$typeName.endsWith('.KvBatchGetRequest')) return handler(request, call)
        const { keys } = request as KvBatchGetRequest
        const first = { ...request, keys: keys.slice(0, 1) }
        return handler(first, call)
      })
    }),
  },
  {
    name: 'a store removes versions that it should still keep',
    caughtBy: ['repeatable-reads'],
    actions: readLater,
    plant: inStore((store) => {
      replaceMethod(engineOf(store), 'collector', (collectorOf) => (regionId) => {
        const collector = collectorOf(regionId)
        if (collector === undefined) return undefined
        const collect = collector.collect.bind(collector)
        collector.collect = (context, _safePoint, pause) =>
          collect(context, timestampAt(store.options.env.clock.wallTimeMs()), pause)
        return collector
      })
    }),
  },
  {
    name: 'a store does not remove old versions',
    caughtBy: ['no-leftovers'],
    actions: readLater,
    plant: inStore((store) => {
      replaceMethod(engineOf(store), 'collector', () => () => ({
        removableAt: undefined,
        collect: () => Promise.resolve(),
      }))
    }),
  },
  {
    name: 'a replica becomes a voter before it has the data of its region',
    caughtBy: ['caught-up-voters'],
    actions: `
cluster 3+3
@0/3000ms  table t
@0/4000ms  add-store
@0/5000ms  put t/a 1
@0/5200ms  transfer t/a to store-3
@0/5500ms  disconnect store-4 from store-1
@0/5500ms  disconnect store-4 from store-2
@0/5500ms  disconnect store-4 from store-3
@0/5600ms  move t/a to store-4
@0/9000ms  reconnect
@0/10000ms move t/a to store-4
@0/15000ms finish`,
    plant: inStore((_store, { raftManager }) => {
      replaceMethod(raftManager, 'open', (open) => async (options) => {
        const node = await open(options)
        replaceMethod(node, 'coreStatus', (coreStatus) => () => {
          const status = coreStatus()
          const caughtUp = { isPipelined: true, isReceivingSnapshot: false, matchIndex: status.log.lastIndex }
          return { ...status, followers: status.followers.map((follower) => ({ ...follower, ...caughtUp })) }
        })
        return node
      })
    }),
  },
]
