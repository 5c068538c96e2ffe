import { expect, test } from 'vitest'
import type { Disk } from '#base/env'
import { itemsOf } from '#base/pages'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'

const C1 = 22_001
const bytes = (text: string) => new TextEncoder().encode(text)

async function replace(disk: Disk, folder: string, source: string): Promise<void> {
  if ((await disk.status(folder)) !== undefined) await disk.remove(folder)
  await disk.makeDirectory(folder)
  for (const { name, kind } of await disk.list(source)) {
    if (kind === 'directory') await replace(disk, `${folder}/${name}`, `${source}/${name}`)
    else await disk.replaceFile(`${folder}/${name}`, await disk.readFile(`${source}/${name}`))
  }
}

test('keys fail at once with the cause, if restored coordinators have missed a split and a merge', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 })
  cluster.stopChecks()
  const { client, host, simulated } = cluster
  const folder = host.nodes().find(({ nodeId }) => nodeId === C1)?.directory ?? ''
  const copyWhileStopped = async (from: string, to: string) => {
    await host.stopNode(C1)
    await replace(simulated.machine(C1).disk, to, from)
    await host.startNode(C1)
    await client.clock.sleep(20_000)
  }
  const scenario = async () => {
    const table = await client.tables.create({ name: 'T' })
    const other = await client.tables.create({ name: 'U' })
    const keyOf = (name: string, of = table) => client.tables.keys(of).encode(bytes(name))
    await client.kv.put(keyOf('a'), bytes('1'))
    const idsBefore = (await client.regions.list()).map(({ entry }) => entry.id)
    await copyWhileStopped(folder, `${folder}.backup`)
    await client.regions.split(keyOf('m'), { wait: true })
    await client.clock.sleep(20_000)
    const childId = (await client.regions.list()).find(({ entry }) => !idsBefore.includes(entry.id))?.entry.id ?? 0
    const [parentId = 0] = idsBefore
    await client.regions.merge(parentId, childId, { wait: true })
    await client.clock.sleep(20_000)
    await copyWhileStopped(`${folder}.backup`, folder)

    const beganMs = client.clock.monotonicMs()
    await expect(client.kv.get(keyOf('a'))).rejects.toThrow(/older than the stores.*table export T --folder/)
    await expect(client.kv.put(keyOf('z'), bytes('1'))).rejects.toThrow('older than the stores')
    const range = { start: keyOf('a'), end: keyOf('z') }
    const rows = itemsOf(
      client.open(ClusterSnapshot, 'copy', { ranges: [range] }).scanRaw(range, { required: [range] }),
    )
    await expect(rows.next()).rejects.toThrow('older than the stores')
    await expect(client.kv.scan(range, {}).next()).rejects.toThrow('older than the stores')
    expect(client.clock.monotonicMs() - beganMs).toBeLessThan(2_000)
    await client.kv.put(keyOf('a', other), bytes('1'))

    const { findings } = await diagnoseCluster(client).then(verdictJson)
    expect(findings.filter(({ severity }) => severity === 'error')).toMatchObject([
      { problem: 'region-replaced', regionIds: [parentId], advice: expect.stringContaining('table export') as string },
    ])
  }
  await cluster.run(scenario())
})
