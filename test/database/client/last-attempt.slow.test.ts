import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import { lockForEver } from '#test/support/call-store'
import { TestCluster } from '#test/support/test-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const keyOf = (name: string) => new TextEncoder().encode(`taccount${name}`)
const row = keyOf('Anna')
const value = Uint8Array.of(1)
/** The time limits differ, so that they end in each of the calls of an attempt. */
const timeLimitsMs = Array.from({ length: 20 }, (_, index) => 2_000 + 37 * index)

/** Starts a cluster with one region, in which every message takes a time in this range. */
async function startCluster(travelMs: readonly [number, number], namespace = 't') {
  const topology = { coordinators: 1, stores: 1 }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology, travelMs })
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  const [start = row, end = row] = ['A', 'z'].map((name) => new TextEncoder().encode(`${namespace}account${name}`))
  await cluster.run(cluster.client.regions.create({ name: 'accounts', range: { start, end } }))
  return cluster
}

/** Returns a client that gets each response of a method with the changes of `change`. */
function clientWith(cluster: TestCluster, methodName: string, change: () => object): ClusterClient {
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
    const response = await channel.unary(method, request, options)
    return method.name === methodName ? { ...response, ...change() } : response
  })
  return new ClusterClient({ ...cluster.env, channels, coordinators: cluster.host.addresses().coordinators })
}

const refusal = (errcode: Errno) => () => ({ error: create(ErrorSchema, { errcode, errmsg: 'The real cause.' }) })

/** Runs the operation with each time limit, and returns its errors. */
async function errorsOf(cluster: TestCluster, operation: (timeoutMs: number) => Promise<unknown>) {
  const errors: string[] = []
  for (const timeoutMs of timeLimitsMs) {
    const outcome = await cluster.run(operation(timeoutMs).catch((thrown: unknown) => thrown))
    errors.push(outcome instanceof SandboxError ? `${outcome.code}: ${outcome.message}` : 'done')
  }
  return errors
}

const unlike = (pattern: RegExp, errors: readonly string[]) => errors.filter((error) => !pattern.test(error))

describe.each([[[10, 30]], [[60, 80]]] as const)(
  'an operation that runs out of time at a latency of %j ms',
  (travelMs) => {
    it.each(['put', 'lock'] as const)('blames the lock for a %s of a locked row', async (operation) => {
      const cluster = await startCluster(travelMs)
      await lockForEver(cluster, [row])
      const errors = await errorsOf(cluster, (timeoutMs) =>
        cluster.client.transactions.run<unknown>((transaction) => transaction[operation](row, value), { timeoutMs }),
      )
      expect(unlike(/^CLIENT_TIMED_OUT: .* Another transaction has locked the row\.$/, errors)).toEqual([])
    })

    it('reports the conflict of a transaction that never wins', async () => {
      const cluster = await startCluster(travelMs)
      const { transactions } = cluster.client
      const errors = await errorsOf(cluster, (timeoutMs) =>
        transactions.run(
          async (transaction) => {
            await transactions.run((rival) => rival.put(row, value))
            await transaction.put(row, value)
          },
          { timeoutMs },
        ),
      )
      expect(unlike(/^CLIENT_CONFLICT: /, errors)).toEqual([])
    })

    it('says that a change continues, if its job does not end', async () => {
      const cluster = await startCluster(travelMs)
      const { regions } = cluster.client
      const regionId = await cluster.run(regions.regionToSplit(row))
      await cluster.run(cluster.host.killNode(20_001))
      await cluster.run(regions.split(row))
      const job = await cluster.run(regions.latestChange(regionId))
      const errors = await errorsOf(cluster, (timeoutMs) => regions.awaitJob(regionId, job, { timeoutMs }))
      expect(unlike(/^CLIENT_TIMED_OUT: .*The cluster continues/, errors)).toEqual([])
    })

    it('quotes the refusal of a store, and calls a write unknown if its last attempt got no answer', async () => {
      const cluster = await startCluster(travelMs, 'w')
      const key = new TextEncoder().encode('waccountAnna')
      let answerCount = 0
      let callCount = 0
      const channels = wrapChannels(
        cluster.simulated.createChannels(),
        (channel) => async (method, request, options) => {
          if (method.name !== 'KvPut') return channel.unary(method, request, options)
          callCount++
          const response = await channel.unary(method, request, options)
          answerCount++
          return { ...response, ...refusal(Errno.EREGION_BUSY)() }
        },
      )
      const { kv } = new ClusterClient({
        ...cluster.env,
        channels,
        coordinators: cluster.host.addresses().coordinators,
      })
      const expectedCodes: string[] = []
      const errors = await errorsOf(cluster, (timeoutMs) =>
        kv.put(key, value, { timeoutMs }).finally(() => {
          expectedCodes.push(callCount > answerCount ? 'CLIENT_OUTCOME_UNKNOWN' : 'CLIENT_TIMED_OUT')
          answerCount = callCount
        }),
      )
      expect(expectedCodes).toContain('CLIENT_OUTCOME_UNKNOWN')
      expect(errors.map((error) => error.split(':')[0])).toEqual(expectedCodes)
      expect(unlike(/The real cause\./, errors)).toEqual([])
    })

    it('quotes the refusal of a coordinator', async () => {
      const cluster = await startCluster(travelMs)
      const client = clientWith(cluster, 'TsoService', refusal(Errno.ERAFT_COMMITLOG))
      const errors = await errorsOf(cluster, (timeoutMs) => client.transactions.begin({ timeoutMs }))
      expect(unlike(/The real cause\./, errors)).toEqual([])
    })
  },
)

it('blames a store that hangs during the wait for a lock, and not the lock', async () => {
  const cluster = await startCluster([10, 30])
  await lockForEver(cluster, [row])
  const put = cluster.client.transactions.run((transaction) => transaction.put(row, value))
  cluster.env.clock.setTimer(1_000, () => void cluster.host.pauseNode(20_001))
  await expect(cluster.run(put)).rejects.toThrow(/No answer from .* within \d{4} ms/)
})
