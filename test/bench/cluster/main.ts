// Usage: npm run bench -- cluster [options]
// Runs YCSB's workloads A, B and C on a cluster of this program, on one of etcd, and on a gRPC handler that does nothing.
// It checks every answer. It needs Linux, `etcd` on the PATH, 15 GB of disk space and about 20 minutes.
//
//   --rows N          the number of rows, each of 1,000 bytes (default: 1000000)
//   --workloads ABC   the workloads to run (default: ABC)
//   --rounds N        repetitions of each measurement (default: 3)
//   --measure-ms MS   duration of each (default: 3000)
//   --threads N       worker threads that the nodes share
//   --beside DIR      also measure the program that is built in this folder; can be repeated
//   --transactions    measure transactions instead; takes no other option
//   --start [DIR...]  measure the start of a new cluster instead, beside the programs that are built in these folders
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { coreShare, cpuMs, createRegion, startDingo } from './dingo'
import { serveEmptyHandler, startEmptyServer } from './empty-server'
import { startEtcd } from './etcd'
import { LightClient } from './light-client'
import { dingoServer, etcdServer } from './servers'
import { starts } from './start'
import { transactions } from './transactions'
import { DISTRIBUTIONS, READ_SHARES, YcsbTable, type Workload } from './ycsb'

const IN_FLIGHT = [1, 64]
const EMPTY_HANDLER = 'empty handler'
/** Node compiles the servers' code during this time. */
const FIRST_WARM_UP_MS = 5_000
const WARM_UP_MS = 500
/** The share of a core below which a server counts as idle. */
const IDLE_PERCENT = 15
const MAX_SETTLE_MS = 120_000

interface Subject {
  readonly name: string
  readonly table: YcsbTable
  readonly pids: readonly number[]
}

type Result = Readonly<Record<'perSecond' | 'p50Ms' | 'p99Ms' | 'serverUs' | 'clientPercent', number>>

export async function main(args: readonly string[]): Promise<number> {
  if (args[0] === 'empty-server') return serveEmptyHandler()
  if (args[0] === '--transactions') return transactions()
  if (args[0] === '--start') return starts(args.slice(1))
  const { values } = parseArgs({
    args: [...args],
    options: {
      rows: { type: 'string', default: '1000000' },
      workloads: { type: 'string', default: 'ABC' },
      rounds: { type: 'string', default: '3' },
      'measure-ms': { type: 'string', default: '3000' },
      threads: { type: 'string' },
      beside: { type: 'string', multiple: true, default: [] },
    },
  })
  const directory = await mkdtemp(join(tmpdir(), 'bench-cluster-'))
  const cleanups: Array<() => unknown> = [() => rm(directory, { recursive: true, force: true })]
  const subjects: Subject[] = []
  const rowCount = Number(values.rows)
  const connect = async (address: string) => {
    const client = await LightClient.connect(address)
    cleanups.push(() => client.close())
    return client
  }
  const add = async (subject: Subject) => {
    const beganMs = performance.now()
    await subject.table.load()
    console.log(`${subject.name}: loaded in ${((performance.now() - beganMs) / 1000).toFixed(0)} s`)
    await subject.table.run({ name: 'A', distribution: 'uniform', inFlight: 64 }, FIRST_WARM_UP_MS)
    subjects.push(subject)
  }
  try {
    const etcd = await startEtcd(join(directory, 'etcd'))
    cleanups.push(() => etcd.stop())
    const clusterArgs = ['--base-port', '0', ...(values.threads === undefined ? [] : ['--threads', values.threads])]
    for (const [position, folder] of [undefined, ...values.beside].entries()) {
      const cluster = await startDingo(join(directory, `cluster-${position}`), clusterArgs, folder)
      cleanups.push(() => cluster.stop())
      const region = await createRegion(cluster.client)
      const table = new YcsbTable(dingoServer(await connect(region.address), region), rowCount, true)
      await add({ name: folder ?? 'sandbox', table, pids: [cluster.process.pid] })
    }
    const etcdTable = new YcsbTable(etcdServer(await connect(await etcd.findLeader())), rowCount, true)
    await add({ name: `etcd ${etcd.version}`, table: etcdTable, pids: etcd.pids })
    const empty = await startEmptyServer()
    cleanups.push(() => empty.stop())
    const emptyTable = new YcsbTable(dingoServer(await connect(empty.region.address), empty.region), rowCount, false)
    await add({ name: EMPTY_HANDLER, table: emptyTable, pids: [empty.pid] })

    // The workloads that only read come first, so that each finds about the same rows.
    const names = (Object.keys(READ_SHARES) as Array<Workload['name']>).filter((name) =>
      values.workloads.includes(name),
    )
    for (const name of names.toReversed()) {
      for (const distribution of DISTRIBUTIONS) {
        for (const inFlight of IN_FLIGHT) {
          await compare(subjects, { name, distribution, inFlight }, Number(values.rounds), Number(values['measure-ms']))
        }
      }
    }
    return 0
  } finally {
    for (const cleanup of cleanups.toReversed()) await cleanup()
  }
}

/** Measures the servers in turns, so that other programs affect them all, and prints the medians of the rounds. */
async function compare(subjects: readonly Subject[], workload: Workload, rounds: number, measureMs: number) {
  const runs = subjects.map((subject) => ({ subject, results: new Array<Result>() }))
  for (let round = 0; round < rounds; round += 1) {
    for (const { subject, results } of runs) {
      await untilIdle(subjects)
      results.push(await measure(subject, workload, measureMs))
    }
  }
  const ours = runs[0]?.results ?? []
  const lines = runs.map(({ subject, results }) => {
    const medianOf = (name: keyof Result) => quantile(results.map((result) => result[name]))
    const ratios = results.map(({ perSecond }, round) => (ours[round]?.perSecond ?? NaN) / perSecond)
    const [least, median, most] = [0, 0.5, 1].map((share) => quantile(ratios, share).toFixed(2))
    const columns = {
      'calls/s': Math.round(medianOf('perSecond')),
      'sandbox / this': `${median} (${least} to ${most})`,
      'p50 ms': Number(medianOf('p50Ms').toFixed(2)),
      'p99 ms': Number(medianOf('p99Ms').toFixed(2)),
      'server CPU µs/call': Math.round(medianOf('serverUs')),
      'client CPU %': Math.round(medianOf('clientPercent')),
    }
    return [subject.name, columns] as const
  })
  console.log(`Workload ${workload.name}, ${workload.distribution} keys, ${workload.inFlight} in flight`)
  console.table(Object.fromEntries(lines))
}

async function measure({ table, pids }: Subject, workload: Workload, measureMs: number): Promise<Result> {
  const serverMs = async () => (await Promise.all(pids.map(cpuMs))).reduce((sum, ms) => sum + ms)
  await table.run(workload, WARM_UP_MS)
  const serverBeforeMs = await serverMs()
  const clientBefore = process.cpuUsage()
  const beganMs = performance.now()
  const latenciesMs = await table.run(workload, measureMs)
  const tookMs = performance.now() - beganMs
  const { user, system } = process.cpuUsage(clientBefore)
  return {
    perSecond: (latenciesMs.length * 1000) / tookMs,
    serverUs: (((await serverMs()) - serverBeforeMs) * 1000) / latenciesMs.length,
    clientPercent: (user + system) / 10 / tookMs,
    p50Ms: quantile(latenciesMs),
    p99Ms: quantile(latenciesMs, 0.99),
  }
}

/** Waits for compactions and other background work, which would slow down the next server. */
async function untilIdle(subjects: readonly Subject[]): Promise<void> {
  for (const deadlineMs = performance.now() + MAX_SETTLE_MS; performance.now() < deadlineMs; await sleep(200)) {
    const shares = await Promise.all(subjects.flatMap(({ pids }) => pids.map((pid) => coreShare(pid, 300))))
    if (shares.every((percent) => percent < IDLE_PERCENT)) return
  }
  console.log('A server is still busy, so the next figures may be too low.')
}

function quantile(values: readonly number[], share = 0.5): number {
  const sorted = Float64Array.from(values).sort()
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? NaN
}
