import { expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

it('names the nodes in the error of a command, and leaves the words of the user as they are', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const line = new CommandLine()
  const { coordinators } = cluster.host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
  const errorOf = async (...words: string[]) => (await cluster.run(line.run(...words))).stderr

  expect(await errorOf('get', 'x', '--table', 'store 20001')).toContain('There is no table store 20001.')
  expect(await errorOf('store', 'show', '20009')).toContain('The cluster has no S9.')
})
