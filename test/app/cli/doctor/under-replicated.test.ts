import { expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'
import { followAdvice } from './follow-advice'

it.each(['--split-at m', '--split-at 100 --vector 2'])(
  'reports a region with fewer replicas than its table asks for, until it gets them back (%s)',
  async (options) => {
    const cluster = await TestCluster.start()
    const line = new CommandLine()
    line.program = 'npx .'
    const { coordinators } = cluster.host.addresses()
    line.connect = ({ readOnly }) =>
      new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
    const run = (command: string) => cluster.run(line.run(...command.split(' ')))
    await run(`table create items ${options}`)
    const regionId = (await cluster.run(cluster.client.regions.list()))[0]?.entry.id
    await run('table create single --replicas 1')
    for (const store of ['S1', 'S2']) await run(`region move ${regionId} --from ${store}`)

    const doctor = await run('doctor')
    expect(doctor.status).toBe(5)
    expect(doctor.stdout).toContain('items): 1 of 3 replicas')
    expect(doctor.stdout).toContain(`"npx . region move ${regionId} --to S1`)
    expect((await run('doctor --json')).stdout).toContain(`"command":"npx . region move ${regionId}`)
    expect((await run('status')).stdout).toContain('1 region has fewer replicas than it should')
    expect((await run('table show items')).stdout).toContain('1 to 3 replicas (3 wanted)')
    expect((await run('table list')).stdout).toMatch(/items +2 +1 to 3 \(3 wanted\)/)
    expect(JSON.parse((await run('table show items --json')).stdout)).toMatchObject({
      actualReplicas: { min: 1, max: 3 },
    })

    await followAdvice(run)
    expect((await run('doctor')).status).toBe(0)
    expect((await run('table show items')).stdout).toContain(', 3 replicas, ')
  },
)
