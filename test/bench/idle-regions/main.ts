// Usage: npm run bench -- idle-regions [options]
// Measures the start, processor time and memory of a cluster with many idle regions.
//
//   --regions N       (default: 1000)
//   --seconds N       of the measurement (default: 30)
//   --settle SECONDS  the wait before it (default: 20)
//   --data-dir DIR    keep the cluster there for the next run
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { realEnv } from '#base/env/real'
import type { ClusterClient } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { coreShare, cpuMs, residentMiB } from '../cluster/dingo'

/** Tables have at most 1,024 partitions. */
const REGIONS_PER_TABLE = 1_000
const TIMEOUT_MS = 3_600_000

/**
 * Restarts a cluster of three coordinators and three stores with many idle regions. Measures the time and the processor
 * time until all have a leader, and what the idle cluster then costs.
 */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      regions: { type: 'string', default: '1000' },
      seconds: { type: 'string', default: '30' },
      settle: { type: 'string', default: '20' },
      'data-dir': { type: 'string' },
    },
  })
  const regions = Number(values.regions)
  const directory = values['data-dir'] ?? (await mkdtemp(join(tmpdir(), 'bench-idle-regions-')))
  await mkdir(directory, { recursive: true })
  const start = () => startCluster(['--base-port', '0', '--data-dir', directory, '--schedulers', 'off'], process.cwd())
  const measure = async (client: ClusterClient, cluster: ClusterProcess) => {
    // Created regions are not opened again, and leave garbage in memory.
    if (await createRegions(client, regions)) return undefined
    const { readyMs } = cluster
    const usableMs = readyMs + (await untilAllHaveLeaders(client, regions))
    const startCpuMs = await cpuMs(cluster.pid)
    await sleep(Number(values.settle) * 1_000)
    const percentOfCore = await coreShare(cluster.pid, Number(values.seconds) * 1_000)
    const memory = await residentMiB(cluster.pid)
    return { readyMs, usableMs, startCpuMs, percentOfCore, residentMiB: memory, writeToAllMs: await writeToAll(client) }
  }
  try {
    const figures = (await withCluster(await start(), measure)) ?? (await withCluster(await start(), measure))
    if (figures === undefined) throw new Error('The regions of the last run are missing.')
    console.table(
      Object.fromEntries(Object.entries(figures).map(([name, figure]) => [name, Number(figure.toFixed(1))])),
    )
    return 0
  } finally {
    if (values['data-dir'] === undefined) await rm(directory, { recursive: true, force: true })
  }
}

async function withCluster<Result>(
  cluster: ClusterProcess,
  work: (client: ClusterClient, cluster: ClusterProcess) => Promise<Result>,
): Promise<Result> {
  const client = connectToCluster(realEnv(), { coordinators: cluster.ready.coordinators })
  try {
    return await work(client, cluster)
  } finally {
    await client.close()
    await cluster.stop()
  }
}

/** Adds what the cluster lacks. @returns whether it lacked any */
async function createRegions(client: ClusterClient, regions: number): Promise<boolean> {
  const before = (await client.regions.list()).length
  let count = before
  while (count < regions) {
    const partitions = Math.min(regions - count, REGIONS_PER_TABLE)
    await client.tables.create({ name: `IDLE_${count}`, partitions }, { timeoutMs: TIMEOUT_MS })
    count += partitions
    console.log(`${count} regions`)
  }
  return count > before
}

/** @returns the time until the coordinators know the leader of each region, in ms */
async function untilAllHaveLeaders(client: ClusterClient, regions: number): Promise<number> {
  const begun = performance.now()
  while ((await client.regions.list()).filter(({ status }) => status.lastLeaderId !== undefined).length < regions)
    await sleep(500)
  return performance.now() - begun
}

/** Writes to every region, a few at a time. @returns the duration in ms */
async function writeToAll(client: ClusterClient): Promise<number> {
  const begun = performance.now()
  const regions = [...(await client.regions.list())]
  const write = async () => {
    for (let region = regions.pop(); region !== undefined; region = regions.pop())
      await client.kv.put(region.entry.range.start, new Uint8Array(100))
  }
  await Promise.all(Array.from({ length: 16 }, write))
  return performance.now() - begun
}
