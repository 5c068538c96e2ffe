import { fromJson } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock } from '#base/env/simulated'
import { partitionRange } from '#database/client/table-description'
import { reportedIndexOf } from '#database/rpc/messages/index-state'
import { RegionMetricsSchema } from '#proto/dingodb/common_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { VECTOR_REGION_ID, type FakeIndex } from '#test/support/fake-dingodb/fake-indexes'
import { APPLIED_INDEX } from '#test/support/fake-dingodb/fake-node'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readComparison } from '#tools/inspection/comparison/read-comparison'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'

const LEADER = 20_004

async function clusterWith(given: Partial<FakeIndex> = {}) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end', withVectors: true })
  onTestFinished(() => cluster.close())
  const index = Object.assign(cluster.region(VECTOR_REGION_ID).index!, given)
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = async (command: string) => {
    const { stdout, stderr } = await clock.finish(line.run(...command.split(' ')))
    return stdout + stderr
  }
  const client = cluster.client({ readOnly: true })
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  return { clock, cluster, index, line, run, reader }
}

describe('the reports of a store of DingoDB', () => {
  const ready = { is_ready: true, is_own_ready: true, is_hold_vector_index: true, apply_log_id: 4 }
  const built = { ...ready, last_build_epoch_version: 1 }
  const dropped = { apply_log_id: 4, snapshot_log_id: 4, last_build_epoch_version: 1 }

  it.each([
    ['a new leader', 'LEADER', 1, {}, 'unreported'],
    ['a new index that is not saved yet', 'LEADER', 1, ready, 'ready'],
    ['a leader that loads its index', 'LEADER', 1, dropped, 'not-ready'],
    ['a former leader', 'FOLLOWER', 1, { ...dropped, is_rebuild_error: true }, 'absent'],
    ['the parent after a split', 'LEADER', 2, built, 'rebuilding'],
    ['the child after a split', 'LEADER', 2, ready, 'rebuilding'],
  ])('are read rightly for %s', (_, role, version, status, state) => {
    const report = fromJson(RegionMetricsSchema, {
      braft_status: { raft_state: `STATE_${role}` },
      region_definition: { epoch: { version } },
      vector_index_status: status,
      vector_index_metrics: { vector_index_type: 'VECTOR_INDEX_TYPE_HNSW' },
    })
    expect(reportedIndexOf(report)).toEqual({ state })
  })
})

describe('a cluster of DingoDB with index nodes', () => {
  it('shows the ids and the index of a region, and which replica has it', async () => {
    const { clock, run, reader } = await clusterWith({ reported: 'dropped' })
    expect(await run('region list')).toMatch(/id 1 +the end +ready, 19 vectors\n/)
    expect(await run('region show 80025')).toContain('Index: ready, 19 vectors')
    const { replicas, differing } = await clock.finish(readRegionDetail(reader, VECTOR_REGION_ID))
    expect(replicas.map(({ index }) => index?.state)).toEqual(['ready', 'absent', 'absent'])
    expect(differing).toEqual([])
  })

  it.each(['search hs2 --vector [1,2]', 'get 1 --table hs2', 'scan --table hs2', 'table export hs2'])(
    'finds an index that is in no list of tables for "%s"',
    async (command) => {
      const { cluster, run } = await clusterWith()
      for (const id of cluster.regions.keys()) if (id !== VECTOR_REGION_ID) cluster.regions.delete(id)
      Object.assign(cluster.region(VECTOR_REGION_ID), { range: partitionRange('x', 60_041) })
      await run(command)
      expect(cluster.store(LEADER).calls.join()).toMatch(/IndexService\/Vector(Search|BatchQuery|ScanQuery)/)
    },
  )

  it.each<[string, Partial<FakeIndex>]>([
    ['deleted vectors', {}],
    ['expired vectors', { stored: 10 }],
    ['no vectors', { stored: 0, indexed: 0, deleted: 0 }],
    ['a late report', { reported: 'dropped' }],
    ['a failure on a former leader', { failedOn: [20_005] }],
  ])('has no problem with %s', async (_, given) => {
    const { run } = await clusterWith(given)
    expect(await run('doctor')).toMatch(
      /^No problems found in \d+ regions on 3 stores and 3 index nodes. This command does not compare the rows of replicas/,
    )
  })

  it('cannot count the vectors of a region that still uses the index of its parent after a split', async () => {
    const { run } = await clusterWith({ state: 'shared' })
    expect(await run('doctor')).toContain('is incomplete. Not fully checked: vector indexes.')
  })

  it('has vanished vectors if a count exceeds its index, and doctor names the command that brings them back', async () => {
    const { run } = await clusterWith({ stored: 20 })
    const output = await run('doctor')
    expect(output).toMatch(/^Error: 1 region has vectors that are not in its index/)
    expect(output).toContain('on index node 20004: VectorCount 20, index 19')
    expect(output).toContain('dingo-sandbox region rebuild-index 80025')
    expect(await run('region show 80025')).toContain('Index: lacks vectors: searches find 19 of 20')
    expect(await run('region rebuild-index 80025 --force')).toBe(
      'Rebuilt the index of region 80025: ready, 20 vectors.\n',
    )
    expect(await run('doctor')).toMatch(/^No problems found/)
  })

  it('does not compare the counts of a region that is being written', async () => {
    const { cluster, run } = await clusterWith({ stored: 20 })
    let lastIndex = APPLIED_INDEX
    cluster.store(LEADER).answers['GetRaftStatus'] = () => {
      lastIndex += 1n
      return {
        entries: [{ regionId: BigInt(VECTOR_REGION_ID), raftStatus: { lastIndex, knownAppliedIndex: lastIndex } }],
      }
    }
    expect(await run('doctor')).toMatch(/The vectors of 1 region were not counted.*is incomplete/s)
  })

  it('counts no vectors unless the user asks', async () => {
    const { clock, cluster, reader } = await clusterWith({ stored: 20 })
    expect(await clock.finish(readComparison(reader, {}))).toMatchObject({ differences: [], uncountedIndexes: 1 })
    expect(cluster.store(LEADER).calls.join()).not.toContain('VectorCount')
  })

  it('is saved with the reports of its indexes', async () => {
    // Compression takes real time.
    const cluster = await FakeDingoDB.open({ moment: 'end', withVectors: true })
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    cluster.region(VECTOR_REGION_ID).index!.failedOn = [LEADER]
    const saving = saveCluster(cluster.client(), clock, { name: 'a', keysPerRegion: 0, hideKeys: false })
    const { client, savedAtMs } = openSavedCluster((await saving).bytes, {
      clock,
      random: new SeededRandom(1),
    })
    const saved = new ClusterReader({ kind: 'saved', client, savedAtMs }, clock)
    const { differences } = await readComparison(saved, { withCounts: true })
    expect(differences).toMatchObject([{ kind: 'index-failed', severity: 'warning' }])
  })

  it('has an index that is not ready only if that lasts', async () => {
    const { clock, index, run } = await clusterWith({ state: 'not-ready', reported: 'empty' })
    expect(await run('region show 80025')).toContain('Index: not ready: searches fail')
    expect(await run('doctor')).toMatch(/^Error: 1 region has a vector index that is not ready/)
    clock.setTimer(5_000, () => (index.state = 'ready'))
    expect(await run('doctor')).toMatch(/^No problems found/)
  })

  it('has a failed build, which is an error if no older index answers', async () => {
    const { index, run } = await clusterWith({ failedOn: [LEADER] })
    expect(await run('doctor')).toMatch(/^Warning: 1 region could not build its vector index/)
    Object.assign(index, { state: 'not-ready', reported: 'dropped' })
    expect(await run('doctor')).toMatch(/^Error: 1 region could not build its vector index.*1 problem found/s)
  })
})

describe('an index that DingoDB calls ready, but that has none of the stored vectors', () => {
  const emptied = { stored: 1_303, indexed: 0, deleted: 0, withoutDimension: [1_100] }

  it('is an error for each command, and the vector without a dimension is named', async () => {
    const { clock, cluster, line, run } = await clusterWith(emptied)
    expect(await run('status')).toContain('1 region has vectors that are not in its index')
    expect(await run('region list')).toMatch(/index-incomplete.*empty: searches find none/)
    expect(cluster.store(LEADER).calls.join()).not.toMatch(/VectorCount|VectorScanQuery/)
    expect(await run('doctor')).toMatch(/^Error: .*VectorCount 1303, index 0; bad dimension: id 1100.*1 problem found/s)
    expect(await run('region show 80025')).toMatch(/searches find 0 of 1,303\nVector 1100 has a missing or wrong/)
    expect((await clock.finish(line.run('doctor'))).status).toBe(5)
  })

  it('fails a search, and marks the vector in a scan', async () => {
    const { cluster, run } = await clusterWith(emptied)
    for (const id of cluster.regions.keys()) if (id !== VECTOR_REGION_ID) cluster.regions.delete(id)
    Object.assign(cluster.region(VECTOR_REGION_ID), { range: partitionRange('x', 60_041) })
    expect(await run('search hs2 --vector [1,2]')).toContain('region rebuild-index 80025')
    expect(await run('get 1100 --table hs2')).toContain('Vector 1100 has a missing or wrong')
    expect(await run('scan 1099 1101 --table hs2')).toContain('1099\t[1099,1]\t{}\n1100\t[1100,1] (bad "dimension")')
  })

  it('is an error for assistants, who see the id of the vector only with --rows', async () => {
    const { clock, line } = await clusterWith(emptied)
    // Without events, the simulation would end while a message is in a stream.
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    const answers = [
      await clock.finish(ask('compare_replicas', { region: VECTOR_REGION_ID })),
      await clock.finish(ask('doctor')),
      await clock.finish(ask('overview')),
    ]
    expect(answers[0]).toMatch(/index 0; bad dimension[^]*region rebuild-index 80025/)
    for (const answer of answers) {
      expect(answer).toContain('index-incomplete')
      expect(answer).not.toMatch(/agree|\b1100\b/)
    }
  })

  it('is repaired by a rebuild only after that vector is deleted', async () => {
    const { clock, index, line } = await clusterWith(emptied)
    const first = await clock.finish(line.run('region', 'rebuild-index', '80025', '--force'))
    expect(first).toMatchObject({ status: 5, stdout: expect.stringMatching(/not repaired.*Vector 1100 has/s) })
    Object.assign(index, { withoutDimension: [], stored: 1_302 })
    const second = await clock.finish(line.run('region', 'rebuild-index', '80025', '--force', '--json'))
    expect(JSON.parse(second.stdout)).toMatchObject({ done: true, index: { state: 'ready', count: 1_302 } })
  })

  it.each([false, true])('is still an error in a saved cluster (hidden keys: %s)', async (hideKeys) => {
    // Compression takes real time.
    const cluster = await FakeDingoDB.open({ moment: 'end', withVectors: true })
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    Object.assign(cluster.region(VECTOR_REGION_ID).index!, emptied)
    const file = await saveCluster(cluster.client({ readOnly: true }), clock, { name: 'a', keysPerRegion: 0, hideKeys })
    const { client, savedAtMs } = openSavedCluster(file.bytes, { clock, random: new SeededRandom(1) })
    const saved = new ClusterReader({ kind: 'saved', client, savedAtMs }, clock)
    const { differences } = await readComparison(saved, { withCounts: true })
    expect(differences).toMatchObject([{ severity: 'error', store: 'VectorCount 1303, index 0' }])
    expect((await readRegionDetail(saved, VECTOR_REGION_ID)).row.concerns).toEqual(['index-incomplete'])
  })
})

describe('region rebuild-index', () => {
  it('needs a client that may change the cluster', async () => {
    const { cluster, line, run } = await clusterWith()
    line.connect = () => cluster.client({ readOnly: true })
    expect(await run('region rebuild-index 80025 --force')).toMatch(/read-only/)
    expect(cluster.store(LEADER).calls.join()).not.toContain('TriggerRebuild')
  })

  it('refuses a region without vectors, and says when a build fails or does not end', async () => {
    const { clock, cluster, index, run } = await clusterWith()
    const [other] = cluster.regions.keys()
    expect(await run(`region rebuild-index ${other}`)).toContain('has no vector index')
    clock.setTimer(2_000, () => (index.failedOn = [LEADER]))
    expect(await run('region rebuild-index 80025 --force')).toContain(
      'is not repaired. Index: ready, but the last build failed',
    )
    expect(await run('region rebuild-index 80025 --force --timeout 20000')).toContain(
      'After 20 seconds, index node 20004 has no new',
    )
  })
})
