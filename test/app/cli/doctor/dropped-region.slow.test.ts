import { beforeEach, describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import { SCHEMA_VERSIONS_RANGE } from '#tools/inspection/tables/sql-catalogue-keys'
import { CommandLine } from '../support'

let cluster: TestCluster
let line: CommandLine
const run = (command: string) => cluster.run(line.run(...command.split(' ')))

beforeEach(async () => {
  cluster = await TestCluster.start()
  line = new CommandLine()
  const { coordinators } = cluster.host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
})

/** Creates the table `items` with two regions, and returns a function that drops the second. */
async function createTable(options: string) {
  expect(await run(`table create items ${options}`)).toMatchObject({ status: 0 })
  const { regions } = JSON.parse((await run('table show items --json')).stdout) as {
    regions: Array<{ id: string }>
  }
  return async () => {
    await cluster.run(cluster.client.regions.drop(Number(regions[1]?.id)))
    await cluster.run(cluster.client.clock.sleep(2_000))
  }
}

const VECTORS = '--split-at 100 --vector 2'
const PAIRS = '--split-at m --namespace x'

describe('a table that has lost a region', () => {
  it.each([
    ['doctor', PAIRS, 5],
    ['doctor', VECTORS, 5],
    ['search items --vector [1,2]', VECTORS, 3],
    ['scan --table items --count', VECTORS, 1],
    ['table export items', VECTORS, 1],
    ['table show items', PAIRS, 0],
    ['table show items', VECTORS, 0],
    ['lock list --table items', PAIRS, 1],
    ['lock list', PAIRS, 1],
  ])('is reported by "%s" (%s)', async (command, options, status) => {
    const dropRegion = await createTable(options)
    const before = await run(command)
    expect(before.status, before.stderr).toBe(0)
    expect(before.stdout + before.stderr).not.toMatch(/no region/i)
    await dropRegion()
    const after = await run(command)
    expect(after.stdout + after.stderr).toMatch(/no region/i)
    expect(after.status).toBe(status)
  })

  it('is a problem in the window until the table is dropped, and a dropped table is none', async () => {
    const dropRegion = await createTable(PAIRS)
    await run('table create other')
    const { client } = cluster
    const overviews = new HealthMonitor(new ClusterReader({ kind: 'local', client }), new AbortController().signal)
    const problemsDuring = async (seconds: number) => {
      const kinds = new Set<string>()
      for (let second = 0; second < seconds; second++) {
        for (const { kind } of (await overviews.read()).verdict.problems) kinds.add(kind)
        await client.clock.sleep(1_000)
      }
      return [...kinds]
    }
    await cluster.run(problemsDuring(1))
    await run('table drop other')
    expect(await cluster.run(problemsDuring(16))).toEqual([])
    await dropRegion()
    expect(await cluster.run(problemsDuring(12))).toEqual(['hole'])
    await run('table drop items')
    await cluster.run(problemsDuring(6))
    expect(await cluster.run(problemsDuring(1))).toEqual([])
  })
})

it("does not take the SQL layer's list of tables for empty if it has no region", async () => {
  const { client } = cluster
  const read = () => cluster.run(new ClusterReader({ kind: 'local', client }).catalogue())
  await run('region create ddl 740000000000000003 740000000000000004 --hex')
  expect((await read()).sqlError).toBeUndefined()
  await cluster.run(client.transactions.run((each) => each.put(SCHEMA_VERSIONS_RANGE.start, Uint8Array.of(1))))
  expect((await read()).sqlError?.code).toBe('CLIENT_INCOMPLETE_READ')
  await run('region create meta 740000000000000000 740000000000000001 --hex')
  expect((await read()).sqlError).toBeUndefined()
})
