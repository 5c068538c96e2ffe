import { beforeEach, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

let cluster: TestCluster

function run(words: string) {
  const line = new CommandLine()
  const { coordinators } = cluster.host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
  return cluster.run(line.run(...words.split(' ')))
}

const verdictOf = async (command: string): Promise<unknown> => JSON.parse((await run(`${command} --json`)).stdout)

beforeEach(async () => {
  cluster = await TestCluster.start()
})

it.each(['--split-at m', '--partitions 1', '--vector 1'])('reports keys without a region (%s)', async (options) => {
  await run(`table create items ${options}`)
  const { id, range } = (await cluster.run(cluster.client.regions.list()))[0]!.entry
  await run(`region drop ${id} --force`)
  expect(await verdictOf('status')).toMatchObject({ verdict: 'problems', findings: [{ problem: 'hole' }] })
  await expect(cluster.run(cluster.client.kv.deleteRange(range))).rejects.toThrow('no region')
})

it('warns that timestamps are ahead after a clock has jumped and returned', async () => {
  const { clock } = cluster.simulated.machine(cluster.host.nodes()[0]!.nodeId)
  await cluster.createRegion()
  clock.setWallOffset(3_600_000)
  await cluster.run(cluster.client.transactions.begin())
  clock.setWallOffset(0)
  await cluster.run(cluster.env.clock.sleep(20_000))
  for (const command of ['status', 'doctor'])
    expect(await verdictOf(command)).toMatchObject({
      findings: [{ problem: 'timestamps-ahead', message: expect.stringContaining('60 min') }],
    })
})
