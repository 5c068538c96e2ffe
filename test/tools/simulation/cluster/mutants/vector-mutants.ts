import type { EngineScan } from '#database/engine/engine-reader'
import type { StoreNode } from '#database/store/store-node'
import { inStore, replaceMethod, type ClusterMutant } from './mutant'

const actions = `
cluster 1+3
@0/3000ms vector-table v
@0/5000ms put-vector v/1 at 10 5
@0/5100ms put-vector v/6 at 3
@0/5200ms transfer v/1
@0/5700ms search v for 2 near 1
@0/5800ms put-vector v/1 at 50
@0/5900ms search v for 9 near 1
@0/5950ms search v for 3 odd near 1
@0/6100ms finish`

/** Changes the rows that each page of a store's scans returns. */
function changeScans({ storage }: StoreNode, change: (rows: Rows) => Rows): void {
  replaceMethod(storage, 'newReader', (newReader) => async (context) => {
    const reader = await newReader(context)
    replaceMethod(reader, 'scan', (openScan) => (options) => {
      const scan = openScan(options)
      replaceMethod(scan, 'next', (next) => async (maxCount, maxBytes) => change(await next(maxCount, maxBytes)))
      return scan
    })
    return reader
  })
}

type Rows = Awaited<ReturnType<EngineScan['next']>>

/** Defects in the scan of a vector search. */
export const vectorMutants: readonly ClusterMutant[] = [
  {
    name: 'a search misses the last vector of a page',
    caughtBy: ['vector-search'],
    actions,
    plant: inStore((store) => changeScans(store, (rows) => rows.slice(0, -1))),
  },
  {
    name: 'a search sees the vectors that an earlier one has read',
    caughtBy: ['vector-search'],
    actions,
    plant: inStore((store) => {
      let firstPage: Rows | undefined
      changeScans(store, (rows) => (rows.length === 0 ? rows : (firstPage ??= rows)))
    }),
  },
]
