import { describe, expect, it, onTestFinished } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SeededRandom } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { DOCUMENT_REGION_ID } from '#test/support/fake-dingodb/fake-documents'
import { VECTOR_REGION_ID } from '#test/support/fake-dingodb/fake-indexes'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'
import '#app/cli/completion/print-completions'
import '#app/cli/completion/cluster-names'

/** Stores 20001 to 20004, index nodes 20005 to 20007, and the document node 20008. */
async function setUp() {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end', stores: 4, withVectors: true, withDocuments: true })
  onTestFinished(() => cluster.close())
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = (command: string) => clock.finish(line.run(...command.split(' ')))
  const keyIn = (regionId: number) => `${bytesToHex(cluster.region(regionId).range.start)}01`
  return { clock, cluster, line, run, keyIn }
}

const allKeys = { from: noBytes, rangeStart: noBytes, rangeEnd: noBytes, limit: 5 }

describe('the regions of index nodes and document nodes', () => {
  it('are left out of all keys', async () => {
    const { clock, cluster } = await setUp()
    const client = cluster.client({ readOnly: true })
    const keys = keyspaceCalls(new ClusterReader({ kind: 'local', client }, clock))
    const from = cluster.region(DOCUMENT_REGION_ID).range.start
    expect((await clock.finish(keys.page({ ...allKeys, from }))).pairs).toHaveLength(5)
  })

  it('are not missing from a cluster that is saved with keys', async () => {
    // Compression takes real time.
    const cluster = await FakeDingoDB.open({ moment: 'end', withVectors: true, withDocuments: true })
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    const options = { name: 'all', keysPerRegion: 1, hideKeys: false }
    const { bytes, missing } = await saveCluster(cluster.client({ readOnly: true }), clock, options)
    expect(missing).toEqual({ storeIds: [], regionIds: [], sqlTables: false })
    const { client } = openSavedCluster(bytes, { clock, random: new SeededRandom(1) })
    const keys = keyspaceCalls(new ClusterReader({ kind: 'local', client }, clock))
    const { range } = cluster.region(VECTOR_REGION_ID)
    const page = await keys.page({ ...allKeys, rangeStart: range.start, rangeEnd: range.end })
    expect(page.pairs).toEqual([])
  })

  it('are named by a scan that leaves them out', async () => {
    const { run } = await setUp()
    const { status, stderr } = await run('scan 72 73 --hex --count')
    expect(stderr).toContain('Region 80020 is left out: it has documents')
    expect(stderr).toContain('Region 80025 is left out: it has vectors')
    expect(status).toBe(0)
  })

  it.each([
    [VECTOR_REGION_ID, 'Region 80025 is on index nodes'],
    [DOCUMENT_REGION_ID, 'Region 80020 is on document nodes'],
  ])('have no pair to get in region %d', async (regionId, reason) => {
    const { run, keyIn } = await setUp()
    expect((await run(`get ${keyIn(regionId)} --hex`)).stderr).toContain(reason)
  })

  it('have no middle key if they have documents', async () => {
    const { run } = await setUp()
    expect((await run('region split --middle 80020')).stderr).toContain('Region 80020 is on document nodes')
  })
})

describe('the role of a node', () => {
  it('is shown by status, which asks each node for its version in its own service', async () => {
    const { run } = await setUp()
    expect((await run('status')).stdout).toMatch(
      /^STORE [^]*^20004 .*\n\nINDEX NODE [^]* 20007 .*\n\nDOCUMENT NODE .*\n +20008 /m,
    )
    const { stores } = JSON.parse((await run('status --json')).stdout) as { readonly stores: readonly object[] }
    expect(stores.slice(3)).toMatchObject(
      ['store', 'index', 'index', 'index', 'document'].map((role) => ({ role, version: 'DingoDB 4.0.0' })),
    )
  })

  it('is named by doctor if the node does not answer', async () => {
    const { cluster, run } = await setUp()
    expect((await run('doctor')).stdout).toContain('on 4 stores, 3 index nodes, and 1 document node')
    await cluster.stop(cluster.store(20_006))
    expect((await run('doctor')).stdout).toContain('index node 20006')
  })

  it('is shown to the assistant', async () => {
    const { clock, cluster, line } = await setUp()
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    expect(await clock.finish(ask('overview'))).toMatch(/^4 stores$[^]*^3 index nodes$[^]*^1 document node$/m)
    await cluster.stop(cluster.store(20_006))
    const compared = await clock.finish(ask('compare_replicas', { region: VECTOR_REGION_ID }))
    expect(compared).toContain('Index node 20006 gave no answer')
  })

  it('is shown by Tab, which offers only the nodes that can have the region', async () => {
    const { clock, line } = await setUp()
    const offered = async (typed: string) => {
      const { stdout } = await clock.finish(line.run('__complete', 'fish', `dingo-sandbox ${typed}`, ''))
      return stdout.split('\n').slice(1, -1)
    }
    expect(await offered('region move 80020 --to 2')).toEqual(['20008\tdocument node, 10.0.0.108:20008'])
    expect(await offered('region transfer 80025 2')).toHaveLength(3)
    expect(await offered('region move 1055 --to 2')).toHaveLength(4)
    expect(await offered('drain 2')).toContain('20005\tindex node, 10.0.0.105:20005')
  })

  it.each([
    ['region move 1055 --to 20005', '20005 is an index node, but region 1055 can only be on stores'],
    ['region move 80025 --to 20001', '20001 is a store, but region 80025 can only be on index nodes'],
    ['region move 80025 --to 20008', '20008 is a document node, but region 80025 can only be on index nodes'],
    ['region transfer 1055 20005', '20005 is an index node, but region 1055 can only be on stores'],
  ])('is the reason why "%s" is refused', async (command, reason) => {
    const { run } = await setUp()
    expect(await run(command)).toMatchObject({ status: 2, stderr: expect.stringContaining(reason) })
  })
})
