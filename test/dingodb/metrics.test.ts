import { describe, expect, it } from 'vitest'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { clusterFactsOf } from '#tools/inspection/regions/region-facts'
import { CommandLine } from '../app/cli/support'
import { RecordedCluster } from './recorded-cluster'

function readerOf(cluster: RecordedCluster): ClusterReader {
  const client = cluster.client()
  return new ClusterReader({ kind: 'remote', client }, cluster.clock)
}

async function figures(file: string): Promise<Record<number, readonly unknown[]>> {
  const cluster = new RecordedCluster(file)
  const reader = readerOf(cluster)
  const { facts } = await cluster.clock.finish(reader.maps().then((maps) => clusterFactsOf(maps, cluster.clock)))
  return Object.fromEntries(facts.map(({ entry, stats: known }) => [entry.id, [known?.sizeBytes, known?.keyCount]]))
}

describe('the metrics of a real DingoDB', () => {
  it('have the highest memory use of a store in KiB', async () => {
    const cluster = new RecordedCluster('healthy')
    const overviews = new QuickOverviews(readerOf(cluster))
    const { stores } = await cluster.clock.finish(overviews.read())
    // A store with RocksDB takes about 100 MB.
    expect(stores.map(({ peakMemoryBytes }) => Math.round((peakMemoryBytes ?? 0) / 1_000_000))).toEqual([108, 107, 108])
  })

  it('have zeros for what has not been measured yet', async () => {
    const unknown = [undefined, undefined]
    const before = await figures('healthy')
    expect(Object.values(before)).toEqual(Array(7).fill(unknown))
    // Region 80001 has a row that was written after the count, and 80007 is transactional.
    expect(await figures('healthy-later')).toEqual({
      80_001: unknown,
      80_002: [undefined, 1],
      80_003: [undefined, 4],
      80_004: [undefined, 1],
      80_005: [undefined, 2],
      80_006: [undefined, 1],
      80_007: unknown,
    })
  })

  it('are not reported as zeros on the command line', async () => {
    const show = async (file: string, regionId: number, ...options: string[]) => {
      const cluster = new RecordedCluster(file)
      const line = new CommandLine()
      line.connect = ({ coordinators: _, ...given }) => cluster.client(given)
      const { stdout } = await cluster.clock.finish(line.run('region', 'show', String(regionId), ...options))
      return stdout
    }
    expect(await show('healthy', 80_003)).toMatch(/^Size: not reported yet, rows: not reported yet$/m)
    expect(await show('healthy-later', 80_003)).toMatch(/^Size: not reported yet, rows: about 4$/m)
    expect(JSON.parse(await show('healthy-later', 80_003, '--json'))).toMatchObject({ sizeBytes: null, keyCount: 4 })
    expect(await show('healthy-later', 80_007)).toMatch(/rows: not counted$/m)
  })
})
