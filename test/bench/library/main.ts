// Usage: npm run bench -- library
// Measures how long a new process takes until its cluster is ready, with the library and with the command, beside an empty
// Node program. Then it measures operations of the library, and one test on real and on simulated clusters.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import type * as Library from '#app/library/library'
import { applications } from '#test/app/library/applications'

const RUNS = 11
const ROWS = 2_000
const REAL_TESTS = 15
const SEEDS = 200
const WITH_LIBRARY = `require(${JSON.stringify(resolve('out/main/library.cjs'))}).startCluster().then((cluster) => {
  process.once('SIGTERM', cluster.close)
  console.log('ready')
})`

/** Each has the arguments of Node. It prints something when it is ready, and ends after SIGTERM. */
const subjects = [
  ['an empty program', ['-e', 'console.log(0)']],
  ['startCluster()', ['-e', WITH_LIBRARY]],
  ['the command', [resolve('src-main/app/cli/dingo-sandbox.cjs'), 'cluster', '--ephemeral', '--base-port', '0']],
] as const

async function readyAfterMs(args: readonly string[]): Promise<number> {
  // With that variable, Node reads its certificates before it starts any program.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined }
  const startedMs = performance.now()
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] })
  const ended = once(child, 'close')
  const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), ended.then(() => false)])
  const readyMs = performance.now() - startedMs
  child.kill('SIGTERM')
  await ended
  if (!isReady) throw new Error(`"${args.join(' ')}" has ended without output. Run npm run build first.`)
  return readyMs
}

/** Returns the mean microseconds of a put, a get and a row of a scan. */
async function measureOperations(): Promise<Record<string, number>> {
  const { startCluster } = createRequire(import.meta.url)(resolve('out/main/library.cjs')) as typeof Library
  const cluster = await startCluster()
  const table = await cluster.client.createTable('rows')
  const keys = Array.from({ length: ROWS }, (_, index) => String(index))
  const microsecondsOf = async (work: () => Promise<unknown>) => {
    const startedMs = performance.now()
    await work()
    return Math.round(((performance.now() - startedMs) * 1000) / ROWS)
  }
  const result = {
    put: await microsecondsOf(async () => {
      for (const key of keys) await table.put(key, key)
    }),
    get: await microsecondsOf(async () => {
      for (const key of keys) await table.get(key)
    }),
    'row of a scan': await microsecondsOf(async () => {
      for await (const row of table.scan()) void row
    }),
  }
  await cluster.close()
  return result
}

/** Returns the mean ms of a run of a queue like the README's, on real clusters and in `simulate`. */
async function measureTest(): Promise<Record<string, number>> {
  const require = createRequire(import.meta.url)
  const { simulate, startCluster } = require(resolve('out/main/library.cjs')) as typeof Library
  const test = applications.repeatedJob(true)
  const meanMsOf = async (count: number, work: () => Promise<unknown>) => {
    const startedMs = performance.now()
    await work()
    return Math.round((performance.now() - startedMs) / count)
  }
  const onRealClusters = (hasFaults: boolean) => async () => {
    for (let run = 0; run < REAL_TESTS; run++) {
      const cluster = await startCluster()
      await test(hasFaults ? cluster : { ...cluster, withFaults: async (work) => work() }).finally(cluster.close)
    }
  }
  return {
    startCluster: await meanMsOf(REAL_TESTS, onRealClusters(true)),
    'startCluster, without faults': await meanMsOf(REAL_TESTS, onRealClusters(false)),
    // The first includes the start of the thread, and the time in which its code is compiled.
    [`a seed of the first ${SEEDS}`]: await meanMsOf(SEEDS, () => simulate({ seeds: SEEDS, firstSeed: 1 }, test)),
    [`a seed of the next ${SEEDS}`]: await meanMsOf(SEEDS, () =>
      simulate({ seeds: SEEDS, firstSeed: SEEDS + 1 }, test),
    ),
  }
}

export async function main(): Promise<number> {
  const times = subjects.map((): number[] => [])
  // In turns, because the speed of a machine changes.
  for (let run = 0; run < RUNS; run++)
    for (const [index, [, args]] of subjects.entries()) times[index]?.push(await readyAfterMs(args))
  for (const each of times) each.sort((one, other) => one - other)
  const median = (index: number) => times[index]?.[(RUNS - 1) / 2] ?? NaN
  const rows = subjects.map(([name], index) => ({
    name,
    'median ms': Math.round(median(index)),
    'slowest ms': Math.round(times[index]?.at(-1) ?? NaN),
    ratio: Number((median(index) / median(0)).toFixed(1)),
  }))
  console.table(rows)
  console.table({ µs: await measureOperations() })
  console.table({ ms: await measureTest() })
  return 0
}
