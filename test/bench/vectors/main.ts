// Usage: npm run bench -- vectors [options]
// Measures vector searches on RocksDB through gRPC, beside a plain scan of as many rows of the same size. One coordinator,
// one store and the client run in this process, so the processor time is that of them all.
//
//   --vectors N     (default: 10000)
//   --dimension N   (default: 128)
import { mkdtemp, rm } from 'node:fs/promises'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { realEnv } from '#base/env/real'
import { connectToCluster } from '#database/client/connect'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { createRegion, keyOf } from '#test/support/raft-region'

const ROUNDS = 21

/** Prints the median times of searches and of a plain scan, in ms. */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: { vectors: { type: 'string', default: '10000' }, dimension: { type: 'string', default: '128' } },
  })
  const count = Number(values.vectors)
  const dimension = Number(values.dimension)
  const env = realEnv()
  const directory = await mkdtemp(join(tmpdir(), 'bench-vectors-'))
  const topology = { coordinators: 1, stores: 1 }
  const host = await openRealCluster({ env, directory, isolation: 'inline', topology, basePort: 0 })
  await host.start()
  const client = connectToCluster(env, { coordinators: host.addresses().coordinators })
  try {
    await createRegion(host, client)
    const table = await client.vectors.create({ name: 'vectors', dimension, replicas: 1 })
    const draw = () => Float32Array.from({ length: dimension }, Math.random)
    const rows = Array.from({ length: count }, (_, i) => ({
      id: BigInt(i + 1),
      values: draw(),
      scalars: { n: BigInt(i) },
    }))
    await client.vectors.put(table, rows, { timeoutMs: 600_000 })
    await client.kv.batchPut(
      rows.map((row) => ({ key: keyOf(`a${row.id}`), value: new Uint8Array(row.values.buffer) })),
    )
    const scan = await measure(async () => {
      let bytes = 0
      for await (const { value } of client.kv.scan({ start: keyOf('a'), end: keyOf('b') })) bytes += value.length
      return bytes
    })
    const results = {
      'plain scan': scan,
      search: await measure(() => client.vectors.search(table, draw())),
      'search, one vector passes the filter': await measure(() =>
        client.vectors.search(table, draw(), { where: { n: 1n } }),
      ),
    }
    console.log(`${count} vectors of ${dimension} numbers; load ${loadavg()[0]}`)
    const withRatio = (times: typeof scan) => ({
      ...times,
      ratioToScan: Number((times.processorMs / scan.processorMs).toFixed(2)),
    })
    console.table(Object.fromEntries(Object.entries(results).map(([name, times]) => [name, withRatio(times)])))
    return 0
  } finally {
    await client.close()
    await host.close()
    await rm(directory, { recursive: true, force: true })
  }
}

async function measure(run: () => Promise<unknown>) {
  const elapsed: number[] = []
  const processor: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    const startedMs = performance.now()
    const usageBefore = process.cpuUsage()
    await run()
    const { user, system } = process.cpuUsage(usageBefore)
    elapsed.push(performance.now() - startedMs)
    processor.push((user + system) / 1_000)
  }
  const median = (times: readonly number[]) => Math.round(times.toSorted((a, b) => a - b)[ROUNDS >> 1] ?? NaN)
  return { firstMs: Math.round(elapsed[0] ?? NaN), elapsedMs: median(elapsed), processorMs: median(processor) }
}
