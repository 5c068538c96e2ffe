import { describe, expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { addEntity, addRecordedTenant } from '#test/support/fake-dingodb/fake-tenants'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import { readTableDetail, tableTree } from '#tools/inspection/tables/tables'
import { CommandLine } from '../support'

const KEY_OF_ACME = '72000000000000ea7e01'
const KEY_OF_DOCUMENTS = '72000000000000ea8201'

/** The tenants 7 and 8 have the same schema and table. Only `acme` has INVOICES and the vector table FACES. */
async function setUp({ secondTenant = 'beta', saves = false } = {}) {
  const { clock } = simulatedEnv({ seed: 1 })
  // Saving compresses in another thread, which a simulated clock does not wait for.
  const cluster = await FakeDingoDB.open({ ...(!saves && { clock }), moment: 'end', withDocuments: true })
  onTestFinished(() => cluster.close())
  addRecordedTenant(cluster)
  cluster.listing.tenants.push({ id: 8, name: secondTenant })
  cluster.listing.schemas.push({ id: 901, name: 'ACME', tenantId: 8 }, { id: 902, name: 'DINGO', tenantId: 7 })
  addEntity(cluster, { kind: 'table', name: 'ORDERS', schemaId: 901, id: 61_000, regionId: 81_000 })
  addEntity(cluster, { kind: 'table', name: 'INVOICES', schemaId: 902, id: 61_002, regionId: 81_002 })
  addEntity(cluster, { kind: 'vectors', name: 'FACES', schemaId: 902, id: 61_004, regionId: 81_004 })
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = (command: string) => {
    const running = line.run(...command.split(' '))
    return saves ? running : clock.finish(running)
  }
  const changes = () =>
    cluster.nodes.flatMap(({ calls }) => calls).filter((call) => /Drop|Create|Put|Delete|VectorAdd|Split/.test(call))
  const client = cluster.client({ readOnly: false })
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  return { clock, cluster, client, reader, line, run, changes }
}

describe('tables of other tenants, and document indexes', () => {
  it('are in "table list", and "table show" has their regions', async () => {
    const { run } = await setUp()
    const { stdout } = await run('table list')
    expect(stdout).toMatch(/60029 +acme\/ACME +ORDERS/)
    expect(stdout).toMatch(/61000 +beta\/ACME +ORDERS/)
    expect(stdout).toMatch(/61004 +acme\/DINGO +FACES/)
    expect(stdout).toMatch(/60033 +DINGO +docs3 .*document index/)
    expect((await run('table show acme/ACME.ORDERS')).stdout).toContain('80018')
    expect((await run('table show ORDERS --schema beta/ACME')).stdout).toContain('81000')
    expect((await run('table show docs3')).stdout).toMatch(/document index[^]*80020/)
  })

  it('are in the window, where regions name the tenant of their table', async () => {
    const { clock, client, reader } = await setUp()
    const catalogue = await clock.finish(reader.catalogue())
    const nodes = tableTree(catalogue).flatMap(({ tables }) => tables)
    expect(nodes.find(({ tableId }) => tableId === 60_029)).toMatchObject({ schema: 'acme/ACME', tenant: 'acme' })
    expect(nodes.find(({ tableId }) => tableId === 60_033)).toMatchObject({ rowFormat: 'documents' })
    const detail = await clock.finish(readTableDetail(client, catalogue.table(60_033)!, catalogue, reader))
    expect(detail.partitions).toMatchObject([{ regionId: 80_020 }])
    const { facts } = await clock.finish(readRegionFacts(reader))
    const nameOf = (regionId: number) => facts.find(({ entry }) => entry.id === regionId)?.tableName
    expect([80_018, 81_000, 80_020].map(nameOf)).toEqual(['acme/ACME.ORDERS', 'beta/ACME.ORDERS', 'docs3'])
  })

  it('are in a saved cluster', async () => {
    const { run } = await setUp({ saves: true })
    expect((await run('snapshot save saved.dingo')).status).toBe(0)
    expect((await run('table show beta/ACME.ORDERS --saved saved.dingo')).stdout).toContain('81000')
    expect((await run('table show docs3 --saved saved.dingo')).stdout).toContain('80020')
  })

  it('have the id of the tenant in their names if two tenants have the same name', async () => {
    const { run } = await setUp({ secondTenant: 'acme' })
    expect((await run('table list')).stdout).toMatch(/60029 +7\/ACME +ORDERS[^]*61000 +8\/ACME +ORDERS/)
  })

  it.each(['table show INVOICES', 'table show DINGO.INVOICES', 'scan --table invoices', 'table drop INVOICES'])(
    'are not found by "%s", which names no tenant',
    async (command) => {
      const { run, changes } = await setUp()
      expect((await run(command)).stderr).toContain('Did you mean acme/DINGO.INVOICES?')
      expect(changes()).toEqual([])
    },
  )

  it.each([
    ['table drop acme/ACME.ORDERS', 'belongs to the tenant acme'],
    ['table drop acme/DINGO.FACES', 'belongs to the tenant acme'],
    ['put a b --table beta/ACME.ORDERS', 'belongs to the tenant beta'],
    ['delete 1 --table acme/DINGO.FACES', 'belongs to the tenant acme'],
    [`put ${KEY_OF_ACME} 01 --hex`, 'belongs to the tenant acme'],
    ['table create NEW --schema acme/ACME', 'only in schemas of the default tenant'],
    ['region drop 80018', 'acme/ACME.ORDERS'],
    ['table drop docs3', 'is a document index'],
    [`delete ${KEY_OF_DOCUMENTS} --hex`, 'is a document index'],
    ['scan --table docs3', 'is a document index'],
    ['table export docs3', 'is a document index'],
  ])('refuse "%s"', async (command, reason) => {
    const { run, changes } = await setUp()
    expect((await run(command)).stderr).toContain(reason)
    expect(changes()).toEqual([])
  })

  it('are not changed from the window', async () => {
    const { clock, reader, changes } = await setUp()
    const deleted = keyspaceCalls(reader).delete({ kind: 'table', tableId: 60_029, text: 'a' })
    await expect(clock.finish(deleted)).rejects.toThrow('belongs to the tenant acme')
    expect(changes()).toEqual([])
  })
})
