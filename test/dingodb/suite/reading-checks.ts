import assert from 'node:assert/strict'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { scanPairs } from '#tools/inspection/keys/scan-pairs'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import type { CheckedCluster } from './checked-cluster'

export interface Check {
  readonly promise: string
  /** @returns what it has looked at @throws if the promise is broken */
  run(cluster: CheckedCluster): Promise<string>
}

interface KeyJson {
  readonly hex: string
}

/** Of each kind, so that the suite stays short on large clusters. */
const MAX_CHECKED = 20
const MAX_TABLES = 3
/** No cluster has this job. */
const NO_JOB = Number.MAX_SAFE_INTEGER

/** They change nothing. */
export const readingChecks: readonly Check[] = [
  {
    promise: 'Each coordinator alone is enough to connect',
    async run(cluster) {
      const expected = idsOf(await cluster.stores())
      const running = await cluster.answering(await cluster.coordinators())
      for (const address of running) {
        const client = cluster.connect({ coordinators: [address] })
        try {
          const map = await client.inspection.storeMap({ signal: cluster.signal })
          assert.deepEqual(idsOf(map?.stores ?? []), expected, `Through ${address}, there are other stores.`)
        } finally {
          await client.close()
        }
      }
      return pluralize(running.length, 'coordinator')
    },
  },
  {
    promise: 'The status has all nodes, and says which answer',
    async run(cluster) {
      const status = await cluster.json<{
        readonly coordinators: ReadonlyArray<{ readonly address: string; readonly leader: boolean }>
        readonly stores: ReadonlyArray<{ readonly id: string; readonly away: boolean }>
      }>('status')
      assert.equal(status.coordinators.filter(({ leader }) => leader).length, 1, 'Not exactly one coordinator leads.')
      assert.deepEqual(
        status.stores.map(({ id }) => id),
        idsOf(await cluster.stores()),
      )
      const running = await cluster.runningStores()
      for (const { id, away } of status.stores) {
        assert.equal(away, !running.has(id), `The status is wrong about store ${id}.`)
      }
      return `${pluralize(status.coordinators.length, 'coordinator')}, ${pluralize(status.stores.length, 'store')}`
    },
  },
  {
    promise: 'Each region has the leader that is shown',
    async run(cluster) {
      let seen = 0
      // Leaders may change meanwhile.
      await cluster.until(async () => {
        const { regions } = await cluster.json<{
          readonly regions: ReadonlyArray<{ readonly id: string; readonly leaderStoreId: string | null }>
        }>('region', 'list')
        seen = regions.length
        const addresses = await cluster.runningStores()
        for (const { id, leaderStoreId } of regions.slice(0, MAX_CHECKED)) {
          const address = addresses.get(leaderStoreId ?? '')
          if (address === undefined) continue
          const [entry] = await cluster.client.inspection.node(address).raftStatus([Number(id)])
          if (entry?.raftStatus?.raftState !== RaftNodeState.STATE_LEADER)
            return `Store ${leaderStoreId} does not lead region ${id}`
        }
        return undefined
      })
      return pluralize(seen, 'region')
    },
  },
  {
    promise: 'A row that a scan returns can also be read alone',
    async run(cluster) {
      const tables = await tablesWithRows(cluster)
      for (const { schema, name } of tables) {
        const { regions } = await cluster.json<{ readonly regions: readonly unknown[] }>(
          ...['table', 'show', name, '--schema', schema],
        )
        assert.notEqual(regions.length, 0, `${name} is shown without regions.`)
        const table = ['--table', name, '--schema', schema, '--hex']
        const scanned = await cluster.json<Record<'key' | 'value', KeyJson>>('scan', '--limit', '1', ...table)
        const got = await cluster.json<{ readonly value?: KeyJson }>('get', scanned.key.hex, ...table)
        assert.equal(got.value?.hex, scanned.value.hex, `get and scan return other values of a row of ${name}.`)
      }
      return tables.length === 0 ? 'no table has rows' : tables.map(({ name }) => name).join(', ')
    },
  },
  {
    promise: 'The locks of transactions can be listed',
    async run(cluster) {
      const { status, stdout, stderr } = await cluster.run(['lock', 'list', '--json'])
      const { transactions } = JSON.parse(stdout) as { readonly transactions: readonly unknown[] }
      const regions = await cluster.client.regions.list({ signal: cluster.signal })
      const isWhole = regions.every((region) => {
        return region.entry.state === 'REGION_NORMAL' && region.status.lastLeaderId !== undefined
      })
      if (isWhole) assert.equal(status, 0, `Some regions could not be read: ${stderr}`)
      return pluralize(transactions.length, 'transaction')
    },
  },
  {
    promise: 'Jobs can be listed, and those that have ended also by their ids',
    async run(cluster) {
      const { jobs } = await cluster.json<{
        readonly jobs: ReadonlyArray<{ readonly jobId: number; readonly status: string }>
      }>('jobs', '--finished')
      for (const { jobId, status } of jobs.slice(0, MAX_CHECKED)) {
        assert.match(status, /^(?:RUNNING|DONE|FAILED|CANCELL(?:ING|ED))$/, `The status of job ${jobId} is unknown.`)
        const [job] = await cluster.client.inspection.jobs({ jobId, signal: cluster.signal })
        assert.equal(job?.id, jobId, `Job ${jobId} is only in the list.`)
      }
      return pluralize(jobs.length, 'job')
    },
  },
  {
    promise: 'The doctor names the nodes that do not answer, and no others',
    async run(cluster) {
      const { stdout } = await cluster.run(['doctor', '--json'])
      const { findings } = JSON.parse(stdout) as {
        readonly findings: ReadonlyArray<{
          readonly problem: string
          readonly storeIds: readonly number[]
          readonly details: readonly string[]
        }>
      }
      const running = await cluster.runningStores()
      const silent = idsOf(await cluster.stores()).filter((id) => !running.has(id))
      const isOfNode = (problem: string) => /^store-(?:offline|not-reached)$/.test(problem)
      const named = findings.filter(({ problem }) => isOfNode(problem)).flatMap(({ storeIds }) => storeIds.map(String))
      assert.deepEqual(named.sort(), silent.sort(), 'The doctor names other stores than those that do not answer.')
      const coordinators = await cluster.coordinators()
      const answering = await cluster.answering(coordinators)
      assert.deepEqual(
        findings.filter(({ problem }) => problem === 'coordinator-not-reached').flatMap(({ details }) => details),
        coordinators.filter((address) => !answering.includes(address)),
        'The doctor names other coordinators than those that do not answer.',
      )
      const uncompared = findings.filter(({ problem }) => problem === 'store-not-compared')
      assert.deepEqual(
        uncompared.flatMap(({ details }) => details),
        [],
        'The doctor could not read all stores that answer.',
      )
      return findings.length === 0 ? 'no problems' : findings.map(({ problem }) => problem).join(', ')
    },
  },
  {
    promise: 'A client that only reads refuses changes',
    async run(cluster) {
      const client = cluster.connect()
      // If the client did send it, it would do no harm.
      const change = client.regions.cancelJob(NO_JOB, { signal: cluster.signal })
      try {
        await assert.rejects(change, (thrown) => SandboxError.is(thrown, 'CLIENT_READ_ONLY'))
      } finally {
        await client.close()
      }
      return 'CLIENT_READ_ONLY'
    },
  },
]

const idsOf = (stores: ReadonlyArray<{ readonly id: bigint }>): readonly string[] =>
  stores
    .map(({ id }) => id)
    .sort((left, right) => Number(left - right))
    .map(String)

/** The first ones that have rows in a region that can be read. */
async function tablesWithRows(cluster: CheckedCluster): Promise<readonly CatalogueTable[]> {
  const { client, signal } = cluster
  const reader = new ClusterReader({ kind: 'remote', client })
  const names = await reader.catalogue()
  const running = await cluster.runningStores()
  const found: CatalogueTable[] = []
  for (const { entry, status } of await client.regions.list({ signal })) {
    const table = names.table(entry.tableId)
    if (found.length === MAX_TABLES) break
    if (
      entry.range.end.length === 0 ||
      table === undefined ||
      found.includes(table) ||
      !running.has(String(status.lastLeaderId))
    )
      continue
    const first = await scanPairs(client, names, entry.range, { limit: 1, signal }).next()
    if (first.done !== true) found.push(table)
  }
  return found
}
