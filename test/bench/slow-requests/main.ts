// Usage: npm run bench -- slow-requests
// Measures what the list of slow requests costs a put. Two real runs differ by more than that, so it times the list's work
// alone, and compares it with real puts of the same run.
import { create } from '@bufbuild/protobuf'
import { realEnv } from '#base/env/real'
import { StallWatch } from '#base/env/time/stall-watch'
import { connectToCluster } from '#database/client/connect'
import { firstKeyOf } from '#database/rpc/messages/request-keys'
import { SlowRequests } from '#database/store/inspection/slow-requests'
import { WaitTimer } from '#database/tracing/wait-timer'
import { KvPutRequestSchema } from '#proto/dingodb/store_pb'
import { startCluster } from '#test/support/cluster-process'

const TIMED_PUTS = 1_000_000
const MEASURE_MS = 5_000
const keyOf = (row: number) => Buffer.from(`r-bench-user-${row}`)
const value = new Uint8Array(100)
const env = realEnv()
const { clock } = env

function usedMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

/** Returns the µs for one put's timer and its offer to the list. Every wait reads the clock, although most share a reading. */
function listMicroseconds(): number {
  const stalls = new StallWatch(clock, () => undefined)
  const list = new SlowRequests(clock)
  const request = create(KvPutRequestSchema, { context: { regionId: 1n }, kv: { key: keyOf(1), value } })
  const rpc = { aborted: false, peer: '127.0.0.1:50000' }
  stalls.start()
  const beganMs = usedMs()
  for (let put = 0; put < TIMED_PUTS; put++) {
    const arrivedMs = clock.monotonicMs()
    const timer = new WaitTimer(clock, stalls, arrivedMs)
    stalls.beginWork()
    for (const kind of ['engine', 'thread', 'log', 'majority', 'engine'] as const) timer.begin(kind)
    const endedMs = clock.monotonicMs()
    timer.stop(endedMs)
    stalls.endWork()
    list.record({
      method: 'KvPut',
      request,
      firstKeyOf,
      rpc,
      response: {},
      thrown: undefined,
      arrivedMs,
      endedMs,
      waits: timer.waits,
    })
  }
  stalls.stop()
  return ((usedMs() - beganMs) * 1_000) / TIMED_PUTS
}

/**
 * Returns the share of a processor that the watch of a busy store needs. Here, each firing also wakes an idle thread. It is
 * the median of eleven seconds, because V8 collects the garbage of the whole program in one of them.
 */
async function watchShare(): Promise<number> {
  const stalls = new StallWatch(clock, () => undefined)
  stalls.start()
  stalls.beginWork()
  const shares: number[] = []
  while (shares.length < 11) {
    const beganMs = usedMs()
    await clock.sleep(1_000)
    shares.push((usedMs() - beganMs) / 1_000)
  }
  stalls.stop()
  return shares.sort((a, b) => a - b)[5]!
}

/** Prints the figures. */
export async function main(): Promise<number> {
  const listUs = listMicroseconds()
  const share = await watchShare()
  console.log(
    `the list: ${listUs.toFixed(2)} µs a put; the watch of the thread: ${(100 * share).toFixed(2)} % of a processor`,
  )
  const cluster = await startCluster(['--ephemeral', '--base-port', '0', '--schedulers', 'off'], process.cwd())
  const client = connectToCluster(env, { coordinators: cluster.ready.coordinators })
  try {
    await client.regions.create({
      name: 'bench',
      range: { start: Buffer.from('r-bench-'), end: Buffer.from('r-bench.') },
    })
    let row = 0
    const putMicroseconds = async (inFlight: number) => {
      const firstRow = row
      const endMs = clock.monotonicMs() + MEASURE_MS
      const write = async () => {
        while (clock.monotonicMs() < endMs) await client.kv.put(keyOf(row++), value)
      }
      await Promise.all(Array.from({ length: inFlight }, write))
      return (MEASURE_MS * 1_000) / (row - firstRow)
    }
    // This warms up the nodes.
    await putMicroseconds(64)
    for (const inFlight of [1, 64]) {
      const putUs = await putMicroseconds(inFlight)
      const percent = 100 * (listUs / putUs + share)
      console.log(
        `${inFlight} in flight: ${putUs.toFixed(0)} µs a put, of which both together are ${percent.toFixed(2)} %`,
      )
    }
  } finally {
    await client.close()
    await cluster.stop()
  }
  return 0
}
