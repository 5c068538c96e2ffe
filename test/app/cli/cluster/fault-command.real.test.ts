import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { runProgram } from '../program'

requireCapabilityOfAll('rocksdb')

let cluster: ClusterProcess

const run = (line: string, coordinators = cluster.ready.coordinators.join()) =>
  runProgram([...line.split(' '), '--coordinators', coordinators])

async function leaderOfPeople(): Promise<string | undefined> {
  const { stdout } = await run('table show people')
  return /\bS\d\b/.exec(stdout)?.[0]
}

beforeAll(async () => {
  cluster = await startCluster(['--ephemeral', '--base-port', '0', '--coordinators', '1', '--schedulers', 'off'])
  await run('table create people')
  await run('put ada London --table people')
})
afterAll(() => cluster.stop())

it('kills the leader of a key, and starts it again', async () => {
  const leader = await leaderOfPeople()
  expect(await run('fault kill leader of people/ada')).toMatchObject({ status: 0, stdout: `Done: kill ${leader}\n` })
  expect(await run('get ada --table people --timeout 60000')).toMatchObject({ stdout: 'London\n' })
  await expect.poll(leaderOfPeople).not.toBe(leader)
  expect(await run(`fault start ${leader} --json`)).toMatchObject({ stdout: `{"fault":"start ${leader}"}\n` })
})

it('finds the leader of a vector by its id', async () => {
  await run('table create points --vector 2 --replicas 1')
  const store = /\bS\d\b/.exec((await run('table show points')).stdout)?.[0]
  expect(await run('fault restart leader of points/3')).toMatchObject({ status: 0, stdout: `Done: restart ${store}\n` })
  expect(await run('fault restart leader of points/x')).toMatchObject({ status: 2 })
})

it('disconnects and reconnects stores', async () => {
  for (const store of ['S1', 'S2']) await run(`fault disconnect ${store}`)
  expect((await run('put bob Paris --table people --timeout 1500')).status).not.toBe(0)
  await run('fault reconnect')
  expect(await run('put bob Paris --table people --retry-unknown --timeout 60000')).toMatchObject({ status: 0 })
})

it('brings back a cluster whose nodes were all killed', async () => {
  for (const node of ['C1', 'S1', 'S2', 'S3']) expect(await run(`fault kill ${node}`)).toMatchObject({ status: 0 })
  expect(await run('fault repair')).toMatchObject({ status: 0 })
  expect(await run('get ada --table people --timeout 60000')).toMatchObject({ stdout: 'London\n' })
})

it("keeps a kill in the workspace's timeline, but not the stop of the cluster", async () => {
  const directory = await mkdtemp(join(tmpdir(), 'timeline-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const kept = await startCluster(['--data-dir', directory, '--base-port', '0', '--coordinators', '1', '--stores', '1'])
  await run('fault kill S1', kept.ready.coordinators.join())
  const readKinds = async () =>
    (await readFile(join(directory, `timeline-${kept.ready.clusterId}.json`), 'utf8')).match(/node-\w+/g)
  await expect
    .poll(readKinds)
    .toEqual(['node-killed'])
    .finally(() => kept.stop())
  expect(await readKinds()).toEqual(['node-killed'])
})

it.each([
  ['fault kill S9', 3, 'NODE_NOT_FOUND'],
  ['fault kill', 2, 'kill NODE'],
  ['fault melt S1', 2, 'kill, stop, start'],
  ['fault disk S1 slow 99999', 2, '10000'],
])('refuses "%s"', async (line, status, said) => {
  expect(await run(line)).toMatchObject({ status, stderr: expect.stringContaining(said) })
})

it('refuses the cluster of another account, whose secret it cannot read, and one that has ended', async () => {
  const refused = { status: 1, stderr: expect.stringContaining('CLUSTER_IS_REMOTE') }
  const home = { HOME: cluster.ready.directory, APPDATA: cluster.ready.directory, XDG_CONFIG_HOME: '' }
  const small = ['--ephemeral', '--base-port', '0', '--coordinators', '1', '--stores', '1']
  const [foreign, killed] = await Promise.all([startCluster(small, undefined, home), startCluster(small)])
  try {
    expect(await run('fault kill S1', foreign.ready.coordinators.join())).toMatchObject(refused)
  } finally {
    await Promise.all([foreign.stop(), killed.kill()])
  }
  expect(await run('fault kill S1', killed.ready.coordinators.join())).toMatchObject(refused)
})
