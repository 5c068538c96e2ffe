import { expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

it('store show prints the timelines of a split and a merge on the leader and on the followers', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 })
  const { env, simulated } = cluster
  const { coordinators } = cluster.host.addresses()
  async function run(words: string): Promise<string> {
    const line = new CommandLine()
    line.clock = env.clock
    line.connect = (options) =>
      new ClusterClient({ ...env, ...options, coordinators, channels: simulated.createChannels() })
    const { status, stdout, stderr } = await cluster.run(line.run(...words.split(' ')))
    expect(status, stderr).toBe(0)
    return stdout
  }
  await run('table create people')
  await run('region split m --table people')
  await run('region merge 1002 1001')
  const outputs = [await run('store show S1'), await run('store show S2'), await run('store show S3')]
  for (const output of outputs) {
    expect(output).toMatch(/1001 +start of people +end of people +NORMAL +1-\d +(leader|follower)( +\d+){3} +listed/)
    expect(output).toMatch(/Region 1001 took the keys of region 1002.*Region 1001 split off region 1002/s)
  }
  expect(outputs.filter((output) => /Split off 1002 at people\/m +done/.test(output))).toHaveLength(1)
  expect(outputs.filter((output) => /leader's split +from the log/.test(output))).toHaveLength(2)
})
