import { expect, it, onTestFinished } from 'vitest'
import { RealClock, SeededRandom } from '#base/env'
import { connectToCluster } from '#database/client/connect'
import { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'

const env = { clock: new RealClock(), random: new SeededRandom(1) }
const value = Uint8Array.of(1)

/** Opens a cluster with one table. All such clusters give it the same ids. */
async function openWithTable() {
  const cluster = await FakeDingoDB.open({ overGrpc: true, withWrites: true })
  onTestFinished(() => cluster.close())
  const client = connect(cluster)
  const key = client.tables.keys(await client.tables.create({ name: 'T' })).encode(value)
  return { cluster, client, key }
}

function connect({ coordinators }: FakeDingoDB) {
  const client = connectToCluster(env, {
    coordinators: coordinators.map(({ address }) => address),
    retryUnknown: true,
    timeoutMs: 60_000,
  })
  onTestFinished(() => client.close())
  return client
}

async function replace(first: FakeDingoDB, second: FakeDingoDB): Promise<void> {
  for (const cluster of [first, second]) for (const node of cluster.nodes) await cluster.stop(node)
  for (const [index, node] of second.nodes.entries()) {
    node.port = first.nodes[index]?.port ?? 0
    await second.start(node)
  }
}

it('neither reads nor writes rows of another DingoDB that has taken over the addresses', async () => {
  const { cluster, client, key } = await openWithTable()
  const other = await openWithTable()
  await client.kv.put(key, value)
  await replace(cluster, other.cluster)
  await expect(client.kv.get(key)).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
  await expect(client.kv.put(key, value)).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
  expect(await connect(other.cluster).kv.get(key)).toBeUndefined()
})

it('continues after a restart of the same DingoDB', async () => {
  const { cluster, client, key } = await openWithTable()
  await client.kv.put(key, value)
  await replace(cluster, cluster)
  await client.kv.put(key, Uint8Array.of(2))
  expect(await client.kv.get(key)).toEqual(Uint8Array.of(2))
})
