import { gunzipSync, gzipSync } from 'node:zlib'
import { create } from '@bufbuild/protobuf'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env'
import { SqlVariables } from '#database/client/sql-variables'
import { SavedClusterSchema } from '#proto/sandbox/saved_cluster_pb'
import { addDefects } from '#test/support/fake-dingodb/cli'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls } from '#test/support/screen-calls'
import { untilDone } from '#test/support/sleep-driven-clock'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { ClusterSource } from '#tools/inspection/cluster-source'
import { readComparison } from '#tools/inspection/comparison/read-comparison'
import { readEngine } from '#tools/inspection/engines/engine'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { compareClusters } from '#tools/inspection/saved-cluster/compare-clusters'
import { openSavedCluster, type OpenedSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster, type SaveOptions } from '#tools/inspection/saved-cluster/save-cluster'
import { decodeSavedCluster, encodeSavedCluster } from '#tools/inspection/saved-cluster/saved-file'

let cluster: FakeDingoDB
beforeEach(async () => {
  cluster = await FakeDingoDB.open({ coordinators: 1 })
})
afterEach(() => cluster.close())

const saveFile = (options: Partial<SaveOptions> = {}) =>
  saveCluster(cluster.client({ readOnly: true }), cluster.clock, {
    name: 'prod',
    keysPerRegion: 0,
    hideKeys: false,
    ...options,
  })
const save = async (options: Partial<SaveOptions> = {}): Promise<Uint8Array> => (await saveFile(options)).bytes

const open = (file: Uint8Array): OpenedSavedCluster =>
  openSavedCluster(file, { clock: cluster.clock, random: new SeededRandom(1) })

function viewsOf(source: ClusterSource) {
  const reader = new ClusterReader(source, cluster.clock)
  return { reader, overviews: new QuickOverviews(reader), keyspace: keyspaceCalls(reader) }
}

/** Everything that the file contains, as one text. */
function contentOf(file: Uint8Array): string {
  const { answers, ranges } = decodeSavedCluster(file)
  const parts = [...answers.map(({ response }) => response), ...ranges.map(({ pairs }) => pairs)]
  return parts.map((packed) => (packed.length === 0 ? '' : gunzipSync(packed).toString('latin1'))).join('\n')
}

const latin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')

describe('a saved cluster', () => {
  it('shows the same nodes, regions, replicas and tables as the live one, without a call to it', async () => {
    const regionId = 1001
    const read = async ({ overviews, reader }: ReturnType<typeof viewsOf>) => {
      const { stores, coordinators, tiles, regionCount, concerns } = await overviews.read()
      const { replicas, coordinator, differing, startKey } = await readRegionDetail(reader, regionId)
      const { tables, sqlError } = await reader.catalogue()
      return {
        stores: stores.map((store) => ({ ...store, heartbeatAgeMs: 0 })),
        coordinators,
        tiles,
        regionCount,
        concerns,
        replicas,
        coordinator,
        differing,
        startKey,
        sqlError,
        tables: tables.map(({ schema, name, source, rows }) => ({ schema, name, source, rows })),
      }
    }
    const live = await read(viewsOf({ kind: 'remote', client: cluster.client() }))
    const file = open(await save())
    for (const node of cluster.nodes) await cluster.stop(node)
    expect(file).toMatchObject({ name: 'prod', version: 'DingoDB 4.0.0' })
    const saved = await read(viewsOf(file))
    expect(saved).toEqual(live)
    expect(saved.tables.length).toBeGreaterThan(5)
  })

  it('says what it does not contain, instead of showing no rows', async () => {
    const { keyspace, reader } = viewsOf(open(await save()))
    const page = { from: noBytes, rangeStart: noBytes, rangeEnd: noBytes, limit: 10 }
    await expect(keyspace.page(page)).rejects.toMatchObject({ code: 'NOT_SAVED' })
    await expect(readEngine(reader, 20_001)).rejects.toMatchObject({ code: 'NOT_SAVED' })
  })

  it('shows where the coordinators and the stores disagreed, without waiting for changes', async () => {
    addDefects(cluster)
    cluster.store(20_003).behaviour = 'normal'
    const { reader } = viewsOf({ ...open(await save()), savedAtMs: 1 })
    const { groups, unread } = await readComparison(reader, {})
    expect(unread).toEqual([])
    expect(groups.map(({ kind }) => kind)).toEqual([
      'no-leader',
      'missing-replica',
      'other-range',
      'other-epoch',
      'extra-replica',
    ])
  })

  it('remembers which stores did not answer', async () => {
    await cluster.stop(cluster.store(20_003))
    const file = open(await save())
    const { stores } = await viewsOf(file).overviews.read()
    expect(stores.map(({ answers }) => answers)).toEqual([true, true, false])
  })

  it('says which rows are missing because their store did not answer', async () => {
    const led = [...cluster.regions.values()].find(({ id, leaderStoreId }) => id > 1050 && leaderStoreId === 20_003)
    await cluster.stop(cluster.store(20_003))
    const { bytes, missing } = await untilDone(cluster.clock, saveFile({ keysPerRegion: 2 }))
    expect(missing).toMatchObject({ storeIds: [20_003], sqlTables: false })
    expect(missing.regionIds).toContain(led?.id)
    const { start: from = noBytes, end = noBytes } = led?.range ?? {}
    const read = viewsOf(open(bytes)).keyspace.page({ from, rangeStart: from, rangeEnd: end, limit: 10 })
    await expect(read).rejects.toMatchObject({ message: expect.stringContaining('Their store did not answer') })
  })

  it('has no secrets, and no keys except the boundaries of regions', async () => {
    const content = contentOf(await save())
    const boundaries = [...cluster.regions.values()].map(({ range }) => latin1(range.start))
    expect(content).toContain(boundaries[5])
    expect(content).not.toContain('TO_BE_CONTINUED')
    expect(content).not.toContain('authentication_string=')
  })

  it('has no boundaries if keys are hidden, but shows the same tables and the order of regions', async () => {
    const file = await save({ hideKeys: true })
    const content = contentOf(file)
    const boundaries = [...cluster.regions.values()].map(({ range }) => latin1(range.start))
    // The keys of the SQL layer's list of tables, which are the same everywhere, begin like these two.
    const isOfAllClusters = (key: string) =>
      key.startsWith('t\0\0\0\0\0\0\0') && key.length === 9 && key.charCodeAt(8) <= 3
    expect(boundaries.filter((key) => !isOfAllClusters(key) && content.includes(key))).toEqual([])
    const shown = viewsOf(open(file))
    const live = viewsOf({ kind: 'remote', client: cluster.client() })
    const order = async ({ keyspace }: typeof live) =>
      (await keyspace.line()).segments.map((segment) => segment.regionId)
    expect(await order(shown)).toEqual(await order(live))
    expect((await shown.reader.catalogue()).tables).toHaveLength((await live.reader.catalogue()).tables.length)
  })

  it('has the first rows of each table if asked for, but never accounts', async () => {
    const file = await save({ keysPerRegion: 2 })
    expect(await open(file).client.open(SqlVariables).timeZone()).toBe('UTC')
    const { reader, keyspace } = viewsOf(open(file))
    const { tables } = await reader.catalogue()
    const rowsOf = async (schema: string) => {
      const found = []
      for (const table of tables.filter((each) => each.schema === schema)) {
        for (const { range } of table.definition.tablePartition?.partitions ?? []) {
          if (range === undefined) continue
          const page = { from: noBytes, rangeStart: range.startKey, rangeEnd: range.endKey, limit: 2 }
          found.push(
            await keyspace.page(page).then(
              ({ pairs }) => pairs.length,
              (thrown: { code: string }) => thrown.code,
            ),
          )
        }
      }
      return found
    }
    const schemas = [...new Set(tables.map(({ schema }) => schema))].filter((schema) => schema !== 'MYSQL')
    const rows = (await Promise.all(schemas.map(rowsOf))).flat()
    expect(rows).toContain(2)
    const accounts = await rowsOf('MYSQL')
    expect(accounts).toContain('NOT_SAVED')
    expect(accounts.filter((count) => typeof count === 'number' && count > 0)).toEqual([])
  })

  it('can be compared with a later one', async () => {
    const before = open(await save())
    expect(await compareClusters(before, open(await save()), cluster.clock)).toEqual([])
    const region = cluster.region(1001)
    const { leaderStoreId } = region
    region.leaderStoreId = region.storeIds.find((id) => id !== leaderStoreId) ?? 0
    region.version += 1
    const differences = await compareClusters(before, open(await save()), cluster.clock)
    expect(differences).toMatchObject([
      { thing: 'region', id: '1001', field: 'leader', before: `store ${leaderStoreId}` },
      { thing: 'region', id: '1001', field: 'epoch', before: '1-1', after: '1-2' },
    ])
  })

  it('names the end of a table in the comparison with a later one', async () => {
    const before = open(await save())
    const region = cluster.region(1051)
    region.range = { ...region.range, end: Uint8Array.of(...region.range.start, 0x80) }
    expect(await compareClusters(before, open(await save()), cluster.clock)).toMatchObject([
      { id: '1051', field: 'end key', before: expect.stringMatching(/^end of \S*PRODUCTS$/) as string },
    ])
  })
})

describe('the file of a saved cluster', () => {
  const small = encodeSavedCluster(create(SavedClusterSchema, { name: 'small' }))
  const savedAt = (savedAtMs: bigint) => encodeSavedCluster(create(SavedClusterSchema, { savedAtMs }))
  const changed = (at: number, value: number) => Uint8Array.from(small, (byte, index) => (index === at ? value : byte))

  it.each([
    ['another file', new TextEncoder().encode('{"json": true}'), 'SAVED_CLUSTER_UNKNOWN', /Choose a file/],
    ['an empty file', noBytes, 'SAVED_CLUSTER_UNKNOWN', /Choose a file/],
    ['an older format', changed(8, 1), 'SAVED_CLUSTER_VERSION', /with that version/],
    ['a newer format', changed(8, 200), 'SAVED_CLUSTER_VERSION', /with that version/],
    [
      'a truncated file',
      small.subarray(0, -3),
      'SAVED_CLUSTER_DAMAGED',
      /Only 24 of its 27 bytes.*Copy the file again/,
    ],
    ['a truncated header', small.subarray(0, 10), 'SAVED_CLUSTER_DAMAGED', /Copy the file again/],
    ['a changed byte', changed(22, 0x7a), 'SAVED_CLUSTER_DAMAGED', /checksum/],
    ['an impossible date', savedAt(2n ** 63n - 1n), 'SAVED_CLUSTER_DAMAGED', /is not a date/],
  ])('refuses %s with the next step', (_name, file, code, message) => {
    expect(() => open(file)).toThrow(expect.objectContaining({ code, message: expect.stringMatching(message) }))
  })

  it('refuses answers that would take too much memory', async () => {
    const length = 60 * 1024 * 1024
    const empties = new Uint8Array(length)
    // Empty regions in a region map: two bytes each.
    for (let at = 0; at < length; at += 2) empties[at] = 0x12
    const varint = Uint8Array.of(0x22, 0x80, 0x80, 0x80, 0x1e)
    const bombs = [gzipSync(Buffer.concat([varint, empties])), gzipSync(Buffer.alloc(200 * 1024 * 1024))]
    const { answers } = decodeSavedCluster(await save())
    for (const response of bombs) {
      for (const answer of answers) if (answer.method.endsWith('GetRegionMap')) answer.response = response
      const file = encodeSavedCluster(create(SavedClusterSchema, { answers }))
      await expect(open(file).client.inspection.regionMap()).rejects.toMatchObject({ code: 'SAVED_CLUSTER_DAMAGED' })
    }
  })
})
