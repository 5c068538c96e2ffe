// Usage: npm run bench -- folders [--engine level|rocksdb] [--mib 1100]
// Fills a store until its folder has that size, and exports its table from the running cluster and then from the folder.
// The memory of a command is known only on Linux.
import { spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { RealClock, SeededRandom } from '#base/env'
import { connectToCluster } from '#database/client/connect'
import { startCluster } from '#test/support/cluster-process'
import { upTo } from '#test/support/turns'
import { peakMiBOf } from '../features/run-process'

const BIN = resolve('src-main/app/cli/dingo-sandbox.cjs')
const MIB = 1024 * 1024
/** A value has this many random bytes in base64, and as much text again that can be compressed. */
const RANDOM_BYTES = 384
const FILLER = 'paid sent open '.repeat(34)

const sizeOf = (directory: string): number =>
  readdirSync(directory).reduce(
    (sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  )

/** Runs a command, and measures it. With `stopsAfterBytes`, it is interrupted, and the time counts from then. */
async function measure(name: string, args: readonly string[], stopsAfterBytes = Infinity) {
  let startedMs = performance.now()
  const child = spawn(process.execPath, [BIN, ...args], { stdio: ['ignore', 'pipe', 'ignore'] })
  const hash = createHash('sha256')
  let bytes = 0
  let peakMiB = NaN
  child.stdout.on('data', (chunk: Buffer) => {
    hash.update(chunk)
    if ((bytes += chunk.length) < stopsAfterBytes || child.killed) return
    startedMs = performance.now()
    child.kill('SIGINT')
  })
  const timer = setInterval(() => (peakMiB = peakMiBOf(child.pid) ?? peakMiB), 20)
  child.on('exit', () => clearInterval(timer))
  const [status] = (await once(child, 'close')) as [number]
  const seconds = Number(((performance.now() - startedMs) / 1000).toFixed(2))
  return {
    name,
    status,
    seconds,
    'peak MiB': peakMiB,
    'output MiB': Math.round(bytes / MIB),
    hash: hash.digest('hex').slice(0, 8),
  }
}

async function fill(coordinators: readonly string[], directory: string, bytes: number): Promise<number> {
  const client = connectToCluster(
    { clock: new RealClock(), random: new SeededRandom(1) },
    { coordinators, retryUnknown: true, timeoutMs: 120_000 },
  )
  const keys = client.tables.keys(await client.tables.create({ name: 'rows', replicas: 1 }))
  let rows = 0
  const nextRow = () => ({
    key: keys.encode(Buffer.from(String((rows += 1)).padStart(9, '0'))),
    value: Buffer.from(randomBytes(RANDOM_BYTES).toString('base64') + FILLER),
  })
  while (sizeOf(directory) < bytes) await Promise.all(upTo(4).map(() => client.kv.batchPut(upTo(1_000).map(nextRow))))
  await client.close()
  return rows
}

export async function main(args: readonly string[]): Promise<number> {
  const options = { engine: { type: 'string', default: 'level' }, mib: { type: 'string', default: '1100' } } as const
  const { engine, mib } = parseArgs({ args: [...args], options }).values
  const folder = mkdtempSync(join(tmpdir(), 'bench-folders-'))
  const data = join(folder, 'store-1', 'data')
  const topology = ['--coordinators', '1', '--stores', '1', '--schedulers', 'off']
  const cluster = await startCluster(
    ['--data-dir', folder, '--base-port', '0', '--engine', engine, ...topology],
    resolve(),
  )
  try {
    const { coordinators } = cluster.ready
    const rows = await fill(coordinators, data, Number(mib) * MIB)
    const exportRows = ['table', 'export', 'rows']
    const live = await measure('export, running cluster', [...exportRows, '--coordinators', coordinators.join()])
    await cluster.stop()
    const stored = await measure('export, folder', [...exportRows, '--folder', folder])
    console.log(`${rows} rows in ${Math.round(sizeOf(data) / MIB)} MiB of ${engine}`)
    console.table([
      live,
      stored,
      await measure('Ctrl+C after 100 MiB', [...exportRows, '--folder', folder], 100 * MIB),
      await measure('region list', ['region', 'list', '--folder', folder]),
      await measure('doctor', ['doctor', '--folder', folder]),
    ])
    console.log(`The folder is read at ${(live.seconds / stored.seconds).toFixed(2)} times the rate of the cluster.`)
    return live.hash === stored.hash ? 0 : 1
  } finally {
    await cluster.kill()
    rmSync(folder, { recursive: true })
  }
}
