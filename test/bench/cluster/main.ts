// Usage: npm run bench -- cluster [options]
// Compares a cluster of this program with one of etcd. Both get a million keys first.
//
//   --rounds N        repetitions of each measurement (default: 3)
//   --measure-ms MS   duration of each (default: 3000)
//   --idle-ms MS      how long to watch the idle cluster; 0 skips that part, which takes five minutes (default: 30000)
//   --isolation KIND  where nodes run: inline, worker or process (default: worker)
//   --threads N       worker threads that the nodes share
//   --leaders N       1: all load on one region; 3: a third on each store (default: 1)
//   --sockets         also measure a cluster whose Raft messages use sockets, as those of etcd do
//   --beside DIR      also measure the program that is built in this folder, such as an earlier commit
//   --transactions    measure transactions instead; takes no other option
//   --start [DIR...]  measure the start of a new cluster instead, beside the programs that are built in these folders
//   --json            print JSON instead of text
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { bareDisk, rawEngine } from './baselines'
import { compare, type Subject } from './compare'
import { coreShare, createRegions, residentMiB, startDingo, targetOf, type DingoCluster } from './dingo'
import { startEmptyServer } from './empty-server'
import { findEtcd, startEtcd, type EtcdCluster } from './etcd'
import { hasLightLoad, lightLoad } from './light-load'
import type { LoadOrder, LoadPlace } from './load'
import { LoadProgram } from './load-program'
import { EMPTY_HANDLER, OTHER_BUILD, show, type Report } from './report'
import { starts } from './start'
import { transactions } from './transactions'

// Compares a cluster of 3 + 3 nodes over gRPC with a three-member etcd, an empty gRPC handler, the raw engine and the
// bare disk, in turns.

const UNDER_WAY = [1, 64, 512] as const
const VALUE_BYTES = 256
/** Far more than fit into the caches of a store. */
const KEY_COUNT = 1_000_000
const FILLS_IN_FLIGHT = 24
const REGION_COUNT = 30
/** Key, message and header. */
const RECORD_BYTES = VALUE_BYTES + 160
const WARM_UP_MS = 700
/** Servers compile their code during this time. */
const SERVER_WARM_UP_MS = 3_000
const SETTLE_MS = 60_000
/** V8 needs this long to compile rarely used code in six threads. */
const STEADY_AFTER_MS = 240_000

export async function main(args: readonly string[]): Promise<number> {
  if (args[0] === 'load') {
    await LoadProgram.serve()
    return 0
  }
  if (args[0] === 'empty-server') return startEmptyServer.serve()
  if (args[0] === '--transactions') return transactions()
  if (args[0] === '--start') return starts(args.slice(1))
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      'measure-ms': { type: 'string', default: '3000' },
      'idle-ms': { type: 'string', default: '30000' },
      isolation: { type: 'string', default: 'worker' },
      threads: { type: 'string' },
      leaders: { type: 'string', default: '1' },
      sockets: { type: 'boolean', default: false },
      beside: { type: 'string' },
      json: { type: 'boolean', default: false },
    },
  })
  const directory = await mkdtemp(join(tmpdir(), 'bench-cluster-'))
  try {
    const report = await measure(directory, {
      rounds: Number(values.rounds),
      measureMs: Number(values['measure-ms']),
      idleMs: Number(values['idle-ms']),
      leaders: Number(values.leaders),
      withSockets: values.sockets,
      otherProgram: values.beside,
      args: ['--isolation', values.isolation, ...(values.threads === undefined ? [] : ['--threads', values.threads])],
    })
    if (values.json) console.log(JSON.stringify(report, null, 2))
    else show(report)
    return 0
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

interface Options {
  readonly rounds: number
  readonly measureMs: number
  readonly idleMs: number
  /** Stores with load, each as leader of one region. */
  readonly leaders: number
  readonly withSockets: boolean
  /** The folder of another build. */
  readonly otherProgram: string | undefined
  /** Of `dingo-sandbox cluster`. */
  readonly args: readonly string[]
}

async function measure(directory: string, options: Options): Promise<Report> {
  const { rounds, measureMs, args } = options
  let dingo = await startDingo(join(directory, 'dingo'), args)
  let etcd: EtcdCluster | undefined
  const otherClusters: DingoCluster[] = []
  const empty = await startEmptyServer.start()
  const program = LoadProgram.start()
  try {
    const regionNumbers = Array.from({ length: REGION_COUNT }, (_, number) => number)
    const regionIds = await createRegions(dingo.client, regionNumbers)
    const footprint = options.idleMs === 0 ? undefined : await measureFootprint(dingo, options.idleMs)
    await dingo.stop()
    dingo = await startDingo(join(directory, 'dingo'), args)
    const reopenedMs = dingo.process.readyMs

    const version = await findEtcd()
    if (version !== undefined) {
      await mkdir(join(directory, 'etcd'))
      etcd = await startEtcd(join(directory, 'etcd'), version)
    }
    const regions = await ledByDifferentStores(dingo, regionIds, options.leaders)
    const subjects = subjectsOf(regions, etcd, empty.address)
    const addCluster = async (name: string, more: readonly string[], programFolder?: string) => {
      const cluster = await startDingo(join(directory, name), [...args, '--base-port', '0', ...more], programFolder)
      otherClusters.push(cluster)
      const itsRegionIds = await createRegions(cluster.client, regionNumbers)
      const places = await ledByDifferentStores(cluster, itsRegionIds, options.leaders)
      subjects.push({ name, order: { dialect: 'dingo', places } })
    }
    // Streams skip the socket only if the host is an IP address.
    if (options.withSockets) await addCluster('sandbox with sockets', ['--host', 'localhost'])
    if (options.otherProgram !== undefined) await addCluster(OTHER_BUILD, [], options.otherProgram)
    const common = { warmUpMs: WARM_UP_MS, measureMs, keyCount: KEY_COUNT, valueBytes: VALUE_BYTES }
    const measure = (order: LoadOrder) => program.run(order)
    for (const { name, order } of subjects.filter((subject) => subject.name !== EMPTY_HANDLER)) {
      const { firstError } = await measure({ ...common, ...order, operation: 'fill', underWay: FILLS_IN_FLIGHT })
      if (firstError !== undefined) throw new Error(`The keys could not be written to ${name}: ${firstError}`)
    }
    const warmUp = { ...common, warmUpMs: 0, measureMs: SERVER_WARM_UP_MS }
    await compare(subjects, { rounds: 1, underWay: [64], common: warmUp }, measure)
    const course = { rounds, underWay: UNDER_WAY, common }
    const measurements = await compare(subjects, course, measure)
    const lightMeasurements = (await hasLightLoad())
      ? await compare(subjects, course, (order) => lightLoad(directory, order))
      : undefined
    const baselines = []
    for (const underWay of UNDER_WAY) {
      const bareDiskPuts = await bareDisk(directory, underWay, RECORD_BYTES, measureMs)
      const raw = await rawEngine(directory, underWay, { keyCount: KEY_COUNT, valueBytes: VALUE_BYTES, measureMs })
      baselines.push({ underWay, bareDiskPuts, rawPuts: raw.put, rawGets: raw.get })
    }
    return {
      etcdVersion: version,
      footprint: footprint && { ...footprint, reopenedMs },
      measurements,
      lightMeasurements,
      baselines,
    }
  } finally {
    program.stop()
    await etcd?.stop()
    for (const cluster of otherClusters) await cluster.stop()
    empty.stop()
    await dingo.stop()
  }
}

async function measureFootprint(dingo: DingoCluster, idleMs: number) {
  const { pid, readyMs } = dingo.process
  await sleep(SETTLE_MS)
  const earlyIdlePercent = await coreShare(pid, idleMs)
  await sleep(Math.max(0, STEADY_AFTER_MS - SETTLE_MS - idleMs))
  const idlePercent = await coreShare(pid, idleMs)
  return { readyMs, residentMiB: await residentMiB(pid), earlyIdlePercent, idlePercent, regionCount: REGION_COUNT }
}

async function ledByDifferentStores(
  { client }: DingoCluster,
  regionIds: readonly number[],
  leaders: number,
): Promise<readonly LoadPlace[]> {
  const byStore = new Map<string, LoadPlace>()
  for (const regionId of regionIds) {
    const place = await targetOf(client, regionId)
    if (!byStore.has(place.address)) byStore.set(place.address, place)
    if (byStore.size === leaders) return [...byStore.values()]
  }
  throw new Error(`Only ${byStore.size} stores lead regions, not ${leaders}.`)
}

/** All servers get equally many connections. */
function subjectsOf(regions: readonly LoadPlace[], etcd: EtcdCluster | undefined, emptyAddress: string): Subject[] {
  const subjects: Subject[] = [{ name: 'sandbox', order: { dialect: 'dingo', places: regions } }]
  const everywhere = (place: LoadPlace) => regions.map(() => place)
  if (etcd !== undefined) {
    const places = everywhere({ address: etcd.leader, target: {} })
    subjects.push({ name: 'etcd', order: { dialect: 'etcd', places } })
  }
  const places = everywhere({ address: emptyAddress, target: { anyValue: 'yes' } })
  subjects.push({ name: EMPTY_HANDLER, order: { dialect: 'dingo', places } })
  return subjects
}
