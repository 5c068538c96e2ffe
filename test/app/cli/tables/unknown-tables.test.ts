import { describe, expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { RegionType } from '#proto/dingodb/common_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CommandLine } from '../support'

const rangeOf = (start: string, end: string) => ({
  start: new Uint8Array(Buffer.from(start, 'base64')),
  end: new Uint8Array(Buffer.from(end, 'base64')),
})

// As QueryRegion of DingoDB (dc8c439c) has described them. Here the coordinators do not list them.
const ofOtherTenant = {
  id: 80_018,
  name: 'T_38237141_ORDERS_part_60030[80018]',
  type: RegionType.STORE_REGION,
  range: rangeOf('cgAAAAAAAOp+', 'cgAAAAAAAOp/'),
  schemaId: 38_237_141,
  tableId: 60_029,
  indexId: 0,
  partitionId: 60_030,
}
const ofDocuments = {
  id: 80_020,
  name: 'I_2_docs3_part_60034[80020]',
  type: RegionType.DOCUMENT_REGION,
  range: rangeOf('cgAAAAAAAOqC', 'cgAAAAAAAOqD'),
  schemaId: 2,
  tableId: 0,
  indexId: 60_033,
  partitionId: 60_034,
}
const KEY_OF_OTHER_TENANT = '72000000000000ea7e01'
const KEY_OF_SQL_CATALOGUE = '7400000000000000006d00'

async function setUp({ withWrites = false } = {}) {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock, withWrites })
  onTestFinished(() => cluster.close())
  for (const region of [ofOtherTenant, ofDocuments]) {
    cluster.regions.set(region.id, { ...region, confVersion: 1, version: 1, storeIds: [20_001], leaderStoreId: 20_001 })
  }
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = (command: string) => clock.finish(line.run(...command.split(' ')))
  const changes = () =>
    [...cluster.coordinators, ...cluster.stores]
      .flatMap(({ calls }) => calls)
      .filter((call) => /DropRegion|KvPut|KvBatchDelete|TxnPrewrite|TxnPessimisticLock/.test(call))
  return { clock, cluster, line, run, changes }
}

describe('a table or index that the program cannot list', () => {
  it.each([
    [ofOtherTenant.id, 'the table with the id 60029'],
    [ofDocuments.id, 'the index with the id 60033'],
  ])('loses its region %d only with --force', async (id, owner) => {
    const { run, changes } = await setUp()
    const { status, stderr } = await run(`region drop ${id}`)
    expect(changes()).toEqual([])
    expect([status, stderr]).toEqual([2, expect.stringMatching(new RegExp(`belongs to ${owner}.*--force`))])
    await run(`region drop ${id} --force`)
    expect(changes()).toHaveLength(1)
  })

  it.each([`put ${KEY_OF_OTHER_TENANT} 01 --hex`, `delete ${KEY_OF_OTHER_TENANT} --hex`])(
    'is not changed by "%s"',
    async (command) => {
      const { run, changes } = await setUp()
      const { stderr } = await run(command)
      expect(changes()).toEqual([])
      expect(stderr).toContain('60029, which this program cannot list')
    },
  )

  it('is not changed from the window', async () => {
    const { clock, cluster, changes } = await setUp()
    const client = cluster.client({ readOnly: false })
    const reader = new ClusterReader({ kind: 'remote', client }, clock)
    const deleted = keyspaceCalls(reader).delete({ kind: 'raw', hex: KEY_OF_OTHER_TENANT })
    await expect(clock.finish(deleted)).rejects.toThrow('which this program cannot list')
    expect(changes()).toEqual([])
  })
})

it.each(['put KEY 01', 'insert KEY 01', 'delete KEY', 'lock KEY'])(
  'refuses "%s" in a transaction for a key of the SQL layer',
  async (statement) => {
    const { line, run, changes } = await setUp({ withWrites: true })
    const script = `begin pessimistic\n${statement.replace('KEY', KEY_OF_SQL_CATALOGUE)}\ncommit\n`
    line.files.set('script', new TextEncoder().encode(script))
    const { stderr } = await run('txn script --hex')
    expect(changes()).toEqual([])
    expect(stderr).toContain("This key belongs to DingoDB's SQL layer")
  },
)

it("drops the region with the SQL layer's list of tables only with --force, even if the list is empty", async () => {
  const line = new CommandLine()
  await line.run('region', 'create', 'meta', '740000000000000000', '740000000000000001', '--hex')
  expect((await line.run('region', 'drop', '1')).stderr).toContain('belongs to DingoDB’s SQL layer')
})
