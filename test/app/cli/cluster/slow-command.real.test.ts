import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { realEnv } from '#base/env/real'
import { connectToCluster } from '#database/client/connect'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { runProgram } from '../program'

requireCapabilityOfAll('rocksdb')

let directory: string
let cluster: ClusterProcess

const run = (line: string, input?: string) =>
  runProgram([...line.split(' '), '--coordinators', cluster.ready.coordinators.join()], input)

interface Listed {
  readonly key?: string
  readonly client?: string
  readonly userAgent?: string
  readonly waitsMs: Record<string, number>
}

async function slowestWith(key: string): Promise<Listed | undefined> {
  const { requests } = JSON.parse((await run('slow --json --limit 1000')).stdout) as { requests: Listed[] }
  return requests.find((request) => request.key?.endsWith(key))
}

/** The longest wait of a key's slowest request. It ignores the thread, which depends on the load of the machine. */
async function waitOf(key: string): Promise<string | undefined> {
  const waits = Object.entries((await slowestWith(key))?.waitsMs ?? {}).filter(([kind]) => kind !== 'thread')
  return waits.sort((one, other) => other[1] - one[1])[0]?.[0]
}

const leader = async () => /\bS\d\b/.exec((await run('table show people')).stdout)?.[0] ?? ''

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'slow-'))
  cluster = await startCluster([
    '--data-dir',
    directory,
    '--base-port',
    '0',
    '--coordinators',
    '1',
    '--schedulers',
    'off',
  ])
  await run('table create people')
})
afterAll(async () => {
  await cluster.stop()
  await rm(directory, { recursive: true })
})

it('names the sync of the log for a slow disk, and the client', async () => {
  await run(`fault disk ${await leader()} slow 800`)
  await run('put disk 1 --table people')
  await run('fault repair')
  expect(await waitOf('disk')).toBe('log')
  const { client, userAgent } = (await slowestWith('disk'))!
  expect(`${client} ${userAgent}`).toMatch(/^127\.0\.0\.1:\d+ grpc-node-js/)
})

it('names the majority for slow links', async () => {
  const from = await leader()
  for (const to of ['S1', 'S2', 'S3']) if (to !== from) await run(`fault delay ${from} to ${to} 600`)
  await run('put link 1 --table people')
  await run('fault repair')
  expect(await waitOf('link')).toBe('majority')
})

it('names the lock of another transaction', async () => {
  await run('table create accounts --namespace x')
  const lines = ['a', 'b'].flatMap((name) => [`${name}: begin pessimistic`, `${name}: lock held`])
  await run('txn --table accounts --timeout 2000', lines.join('\n'))
  expect(await waitOf('held')).toBe('lock')
})

it.skipIf(process.platform === 'win32')('records a stall of the nodes in the timeline', async () => {
  process.kill(cluster.pid, 'SIGSTOP')
  await run('get stall --table people --timeout 2000').finally(() => process.kill(cluster.pid, 'SIGCONT'))
  const readTimeline = () => readFile(join(directory, `timeline-${cluster.ready.clusterId}.json`), 'utf8')
  await expect.poll(readTimeline).toContain('"stalled"')
})

it('names the leader for an election', async () => {
  // A command could start too late for the election, so the put comes from here, while no majority is left.
  const client = connectToCluster(realEnv(), { coordinators: cluster.ready.coordinators })
  onTestFinished(() => client.close())
  const range = { start: Buffer.from('r-test--'), end: Buffer.from('r-test-.') }
  await client.regions.create({ name: 'voting', range })
  for (const store of ['S1', 'S2', 'S3']) await run(`fault kill ${store}`)
  await run('fault start S1')
  await Promise.all([
    client.kv.put(Buffer.from('r-test--election'), Uint8Array.of(1), { timeoutMs: 60_000 }),
    run('fault start S2'),
  ])
  expect(await waitOf('election')).toBe('leader')
})
