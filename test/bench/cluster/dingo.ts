import { readFile } from 'node:fs/promises'
import { realEnv } from '#base/env/real'
import { addressOf, type ClusterClient } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import type { LoadPlace } from './load'

export interface DingoCluster {
  readonly process: ClusterProcess
  readonly client: ClusterClient
  stop(): Promise<void>
}

const PREFIX = Buffer.from('wbenchkey')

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

/** Creates a region with three replicas per number. */
export async function createRegions(client: ClusterClient, numbers: readonly number[]): Promise<number[]> {
  const bound = (number: number) => Buffer.concat([PREFIX, Buffer.of(number)])
  return Promise.all(
    numbers.map((number) =>
      client.regions.create({
        name: `bench-${number}`,
        range: { start: bound(number), end: bound(number + 1) },
        replicas: 3,
      }),
    ),
  )
}

/** Waits for the heartbeat that reports the leader. */
export async function targetOf(client: ClusterClient, regionId: number): Promise<LoadPlace> {
  const { entry, status } = await client.regions.waitUntilReady(regionId)
  const leader = entry.peers.find(({ storeId }) => storeId === status.lastLeaderId)
  const address = addressOf(leader?.serverLocation)
  if (address === undefined) throw new Error(`Region ${regionId} has a leader without an address.`)
  return {
    address,
    target: {
      regionId: String(regionId),
      confVersion: String(entry.epoch.confVersion),
      version: String(entry.epoch.version),
      prefix: Buffer.from(entry.range.start).toString('hex'),
    },
  }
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
