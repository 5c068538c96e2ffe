import { expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { storeIdsOf } from '#database/model/region'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

it("says why a job has failed whose new replica's store was killed", async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 4 })
  const { client, host, env } = cluster
  const line = new CommandLine()
  const { coordinators } = host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
  const regionId = await cluster.createRegion()
  const storeIds = storeIdsOf((await cluster.run(client.regions.get(regionId))).entry)
  const spareId = [20_001, 20_002, 20_003, 20_004].find((id) => !storeIds.includes(id))!
  await cluster.run(host.killNode(spareId))
  await cluster.run(client.regions.setStores(regionId, [...storeIds, spareId]).then(() => env.clock.sleep(40_000)))
  const { stdout } = await cluster.run(line.run('jobs', '--finished'))
  expect(stdout).toMatch(/FAILED.*S\d went offline before the new replica had its data/)
})
