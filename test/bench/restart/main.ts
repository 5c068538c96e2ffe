// Usage: npm run bench -- restart [options]
// Compares the restart of a cluster that has many rows with that of one that has a single row, in turns. Linux only.
//
//   --rows N         rows of about 120 bytes (default: 1000000)
//   --rounds N       restarts of each cluster; only the first finds the logs as the filling has left them (default: 3)
//   --idle-ms MS     the time between the last write and the stop (default: 0)
//   --directory DIR  keeps the clusters in this folder; a later run continues with its rows
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { parseSegmentName } from '#database/raft/log/segment'
import { cpuMs } from '../cluster/dingo'
import { GrowingCluster, PATIENT } from '../growth/growing-cluster'

/** Prints a table with one line for each restart. */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rows: { type: 'string', default: '1000000' },
      rounds: { type: 'string', default: '3' },
      'idle-ms': { type: 'string', default: '0' },
      directory: { type: 'string' },
    },
  })
  const directory = resolve(values.directory ?? (await mkdtemp(join(tmpdir(), 'bench-restart-'))))
  const sizes = [1, Number(values.rows)]
  try {
    for (const rows of sizes) await fill(join(directory, String(rows)), rows, Number(values['idle-ms']))
    const restarts = []
    for (let round = 0; round < Number(values.rounds); round += 1) {
      for (const rows of sizes) restarts.push({ rows, ...(await measureStart(join(directory, String(rows)))) })
    }
    console.table(restarts)
  } finally {
    if (values.directory === undefined) await rm(directory, { recursive: true, force: true })
  }
  return 0
}

async function fill(directory: string, rows: number, idleMs: number): Promise<void> {
  const cluster = await GrowingCluster.open(directory, 'on')
  try {
    await cluster.fill(rows)
    await sleep(idleMs)
  } finally {
    const begunMs = performance.now()
    await cluster.stop()
    console.log(`The stop after ${rows} rows took ${Math.round(performance.now() - begunMs)} ms.`)
  }
}

/** A start ends when the table has answered a read and a write. */
async function measureStart(directory: string) {
  const logMiB = Math.round((await logBytes(directory)) / 2 ** 20)
  const begunMs = performance.now()
  const cluster = await GrowingCluster.open(directory, 'on')
  try {
    const { client, plain, pid } = cluster
    await client.kv.get(plain.anyKey(), PATIENT)
    const { key, value } = plain.between()
    await client.kv.put(key, value, PATIENT)
    const startMs = Math.round(performance.now() - begunMs)
    return { 'all Raft logs, MiB': logMiB, 'start, ms': startMs, 'processor, ms': await cpuMs(pid) }
  } finally {
    await cluster.stop()
  }
}

async function logBytes(directory: string): Promise<number> {
  let bytes = 0
  for (const path of await readdir(directory, { recursive: true })) {
    if (parseSegmentName(basename(path)) !== undefined) bytes += (await stat(join(directory, path))).size
  }
  return bytes
}
