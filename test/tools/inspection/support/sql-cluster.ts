import { create } from '@bufbuild/protobuf'
import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { SimulatedClock } from '#base/env/simulated'
import { itemsOf } from '#base/pages'
import type { ClusterClient } from '#database/client/cluster-client'
import type { TransactionalReads } from '#database/client/transactional-reads'
import { rangeContains } from '#database/model/key-range'
import { RegionSchema } from '#proto/dingodb/common_pb'
import { SchemaSchema } from '#proto/dingodb/meta_pb'
import { bytesOf, defaultDirectory, readLines } from '#test/sql-layer/recorded-tables'
import { ClusterReader } from '#tools/inspection/cluster-reader'

export const recordedCatalogue = readLines(defaultDirectory, 'catalog.tsv').map(([key, value]) => ({
  key: bytesOf(key),
  value: bytesOf(value),
}))

const regionNames = {
  [1051]: ['T_1006_PRODUCTS_part_1098[1051]', 1097n, 0n, 1098n],
  [1052]: ['I_1006_PRODUCTS.BY_SINCE_part_1101[1052]', 1097n, 1099n, 1101n],
  [1055]: ['T_1006_ORDERS_part_1106[1055]', 1105n, 0n, 1106n],
  [1001]: ['meta', 0n, 0n, 0n],
} as const

/** A cluster whose coordinators have only the schema DINGO, and whose stores return the recorded pairs. */
export function sqlCluster(pairs: KeyValue[] = recordedCatalogue, remote?: { readonly timeZone: string | undefined }) {
  const world = { pairs, scanned: 0, answers: true, timeZone: 'Asia/Shanghai' as string | undefined }
  const transactionalReads: Pick<TransactionalReads, 'lockOf' | 'scan' | 'scanPages'> = {
    lockOf: () => Promise.resolve(undefined),
    scan: (range) => itemsOf(transactionalReads.scanPages(range)),
    async *scanPages(range) {
      await Promise.resolve()
      if (!world.answers) throw new Error('no answer')
      const found = world.pairs.filter(({ key }) => rangeContains(range, key))
      world.scanned += found.length
      if (found.length > 0) yield found.sort((left, right) => compareBytes(left.key, right.key))
    },
  }
  const regions = Object.entries(regionNames).map(([id, [name, tableId, indexId, partId]]) =>
    create(RegionSchema, { id: BigInt(id), definition: { name, schemaId: 1006n, tableId, indexId, partId } }),
  )
  const clock = new SimulatedClock()
  const client: ClusterClient = {
    clock,
    timed: () => client,
    transactionalReads,
    // It serves as a snapshot, and as the variables of the SQL layer.
    open: () => ({
      timeZone: () => (world.answers ? Promise.resolve(world.timeZone) : Promise.reject(new Error('no answer'))),
      scanRows: transactionalReads.scanPages.bind(transactionalReads),
      verify: () => Promise.resolve(),
      regionReads: [],
      state: {},
      caveats: [],
    }),
    tables: {
      schemas: () => Promise.resolve([create(SchemaSchema, { id: { entityId: 2n }, name: 'DINGO' })]),
      list: () => Promise.resolve([]),
    },
    inspection: { regionMap: () => Promise.resolve({ regions: [...regions] }) },
  } as unknown as ClusterClient
  return {
    world,
    client,
    clock,
    reader: new ClusterReader(remote ? { kind: 'remote', client, ...remote } : { kind: 'local', client }, clock),
  }
}
