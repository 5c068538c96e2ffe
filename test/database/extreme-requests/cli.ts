// Usage: npm run suite -- extreme-requests [--only PATTERN] [--low-limits PATTERN] [--engine NAME] [--every N] [--huge]
// Makes each field of each valid request extreme. Then it restarts all nodes, and writes and reads.
//
//   --only PATTERN        only the cases whose names match, such as "KvPut.kv.key = 70000"
//   --low-limits PATTERN  gives the engines of these simulated nodes low limits, such as "store-3", or "." for all
//   --engine NAME         uses a real cluster on rocksdb, level or memory for each request, instead of a simulated one
//                         for each field
//   --every N             only every Nth case
//   --huge                the cases with 64 MiB or 150,000 elements, instead of all others
import { parseArgs } from 'node:util'
import { groupBy } from '#base/collections'
import type { RawEngineName } from '#database/cluster/engines/raw-engine-registry'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { RealCluster } from '../cluster/real-cluster'
import { HUGE } from './extreme-values'
import { casesOf, sendCase, simulate, type FuzzCase } from './fuzz'
import { FuzzedCluster } from './fuzzed-cluster'
import { validRequests } from './valid-requests'

/** Runs the cases, and returns 1 if a cluster did not survive. */
export async function main(args: readonly string[]): Promise<number> {
  const option = { type: 'string' } as const
  const options = {
    only: option,
    'low-limits': option,
    engine: option,
    every: option,
    huge: { type: 'boolean' },
  } as const
  const {
    only = '',
    'low-limits': limited,
    engine,
    every = '1',
    huge = false,
  } = parseArgs({ args: [...args], options }).values
  const counts = { cases: 0, refused: 0, clusters: 0, failures: 0 }
  const send = (cases: readonly FuzzCase[], settleMs: number) => async (cluster: FuzzedCluster) => {
    counts.clusters += 1
    for (const each of cases) {
      counts.cases += 1
      if ((await sendCase(cluster, each)) !== undefined) counts.refused += 1
    }
    // Jobs, heartbeats and garbage collection meet the stored values later.
    await cluster.clock.sleep(settleMs)
    await cluster.expectWorking()
  }
  let position = 0
  for (const valid of validRequests) {
    const cases = (await simulate((cluster) => casesOf(cluster, valid)))
      .filter(({ field, value }) => new RegExp(only).test(`${valid.name}${field} = ${value}`))
      .filter(({ value }) => value.startsWith(HUGE) === huge)
      .filter(() => (position += 1) % Number(every) === 0)
    for (const [field, group] of groupBy(cases, (each) => (engine === undefined ? each.field : ''))) {
      try {
        if (engine !== undefined) await onRealCluster(engine as RawEngineName, send(group, 500))
        else await simulate(send(group, 30_000), limited === undefined ? undefined : new RegExp(limited))
      } catch (thrown) {
        counts.failures += 1
        console.log(`FAILED ${valid.name}${field}: ${String(thrown).replace(/\s+/g, ' ').slice(0, 400)}`)
      }
    }
    if (cases.length > 0) console.log(`${valid.name}: ${cases.length} cases`)
  }
  console.log(counts)
  return counts.failures === 0 && counts.cases > 0 ? 0 : 1
}

async function onRealCluster(engine: RawEngineName, work: (cluster: FuzzedCluster) => Promise<void>): Promise<void> {
  const real = new RealCluster({ engine, isolation: 'inline', topology: { coordinators: 1, stores: 3 } })
  const channels = new GrpcChannels({ env: real.env })
  try {
    await real.start()
    await work(new FuzzedCluster(real.host, real.client, channels, real.env.clock))
  } finally {
    await channels.close()
    await real.remove()
  }
}
