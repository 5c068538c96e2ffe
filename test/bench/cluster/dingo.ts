import { readFile } from 'node:fs/promises'
import { realEnv } from '#base/env/real'
import { addressOf, type ClusterClient } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'

export interface DingoCluster {
  readonly process: ClusterProcess
  readonly client: ClusterClient
  stop(): Promise<void>
}

/** The address and context for requests to a region. */
export interface RegionTarget {
  /** The leader's `host:port`. */
  readonly address: string
  readonly regionId: bigint
  readonly epoch: { readonly confVersion: bigint; readonly version: bigint }
  /** The start of the region's range. */
  readonly prefix: Uint8Array
}

/** @param more options of `dingo-sandbox cluster` */
export async function startDingo(
  directory: string,
  more: readonly string[],
  programFolder = process.cwd(),
): Promise<DingoCluster> {
  const args = ['--coordinators', '3', '--stores', '3', '--engine', 'rocksdb', '--schedulers', 'off', ...more]
  const process_ = await startCluster([...args, '--data-dir', directory], programFolder)
  const client = connectToCluster(realEnv(), { coordinators: process_.ready.coordinators })
  return {
    process: process_,
    client,
    stop: async () => {
      await client.close()
      await process_.stop()
    },
  }
}

/** Creates a region with three replicas. */
export async function createRegion(client: ClusterClient): Promise<RegionTarget> {
  const range = { start: Buffer.from('wbenchkey0'), end: Buffer.from('wbenchkey1') }
  return targetOf(client, await client.regions.create({ name: 'bench', range, replicas: 3 }))
}

/** Waits for the heartbeat that reports the leader. */
export async function targetOf(client: ClusterClient, regionId: number): Promise<RegionTarget> {
  const { entry, status } = await client.regions.waitUntilReady(regionId)
  const leader = entry.peers.find(({ storeId }) => storeId === status.lastLeaderId)
  const address = addressOf(leader?.serverLocation)
  if (address === undefined) throw new Error(`Region ${regionId} has a leader without an address.`)
  const epoch = { confVersion: BigInt(entry.epoch.confVersion), version: BigInt(entry.epoch.version) }
  return { address, regionId: BigInt(regionId), epoch, prefix: entry.range.start }
}

/** Includes child processes. */
export async function residentMiB(pid: number): Promise<number> {
  let kib = 0
  for (const id of await withChildren(pid)) {
    kib += Number(/VmRSS:\s+(\d+)/.exec(await readFile(`/proc/${id}/status`, 'utf8'))?.[1] ?? 0)
  }
  return kib / 1024
}

/** In percent of one core, with child processes. */
export async function coreShare(pid: number, overMs: number): Promise<number> {
  const beforeMs = await cpuMs(pid)
  const begun = performance.now()
  await new Promise((resolve) => setTimeout(resolve, overMs))
  return (((await cpuMs(pid)) - beforeMs) * 100) / (performance.now() - begun)
}

/** The processor time so far, with child processes. */
export async function cpuMs(pid: number): Promise<number> {
  let ticks = 0
  for (const id of await withChildren(pid)) {
    const stat = await readFile(`/proc/${id}/stat`, 'utf8')
    const [userTicks = '0', systemTicks = '0'] = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .slice(11, 13)
    ticks += Number(userTicks) + Number(systemTicks)
  }
  // A tick is 10 ms (USER_HZ).
  return ticks * 10
}

async function withChildren(pid: number): Promise<number[]> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '')
  const below = await Promise.all(
    children
      .trim()
      .split(' ')
      .filter(Boolean)
      .map((child) => withChildren(Number(child))),
  )
  return [pid, ...below.flat()]
}
