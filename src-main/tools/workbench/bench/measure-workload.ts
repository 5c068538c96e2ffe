import type { WatchedProcess } from '#database/raw-engines/module/engine-watcher'
import { text } from '#locales/tools/workbench-text'
import type { RunContext } from '../runs/run'
import type { Measurement } from './common/bench-report'
import type { IoBytes, IoMeter } from './io-meter'

/** The time without any read or write after which an engine's background work counts as done. */
const QUIET_MS = 25
const MAX_SETTLING_MS = 1_000
const EMPTY_CALLS = 200
/** The number of calls from which their times show how much they vary. */
export const MIN_TIMED_CALLS = 3

/** The calls of a workload. */
export interface Calls {
  /** The number of rows to write or request. */
  readonly planned: number
  readonly rowsPerCall: number
  /** Prepares the call for the rows `[from, to)` of the plan. Only the returned function is timed. */
  prepare(from: number, to: number): () => Promise<void>
  /** Completes the work that the calls have put off. It counts for the rate and the bytes, but not for the latencies. */
  readonly finish?: () => Promise<void>
}

/** The place where a workload runs. */
export interface MeteredEngine {
  readonly context: RunContext
  readonly meter: IoMeter
  readonly directory: string
  readonly executable: WatchedProcess | undefined
}

/** The result of {@link measureCalls}. A number of bytes is null if it could not be counted. */
export type MeasuredCalls = Pick<Measurement, 'done' | 'planned' | 'metrics' | 'usualMs'> &
  Record<keyof IoBytes, number | null>

/** Makes calls one after another, at least one, until all are done or the stopwatch reaches `deadlineMs`. */
export async function measureCalls(engine: MeteredEngine, calls: Calls, deadlineMs: number): Promise<MeasuredCalls> {
  const { context, meter, directory, executable } = engine
  const { planned, rowsPerCall, finish } = calls
  const timeOf = async (call: () => Promise<unknown>) => {
    const startedMs = context.stopwatch.monotonicMs()
    await call()
    const tookMs = context.stopwatch.monotonicMs() - startedMs
    context.heartbeat?.()
    return tookMs
  }
  const bytesSoFar = await meter.start()
  const requestsBefore = executable?.traffic.requests ?? 0
  const latencies: number[] = []
  let done = 0
  do {
    const from = done
    done = Math.min(planned, from + rowsPerCall)
    latencies.push(await timeOf(calls.prepare(from, done)))
  } while (done < planned && context.stopwatch.monotonicMs() < deadlineMs)
  const totalMs = latencies.reduce((sum, ms) => sum + ms, finish === undefined ? 0 : await timeOf(finish))
  if (finish !== undefined) await settle(context, bytesSoFar)
  const bytes = bytesSoFar?.()
  const blindSpots = meter.blindSpots(directory)
  const counted = (name: keyof IoBytes) => {
    const isCounted = bytes !== undefined && !Number.isNaN(bytes[name])
    if (isCounted && !blindSpots[name]) return bytes[name]
    context.note(text(isCounted ? 'bench.mappedFiles' : 'bench.bytesNeedLinux'))
    return null
  }
  const metrics = {
    rowsPerSecond: (1000 * done) / totalMs,
    medianMs: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
  }
  const measured = {
    done,
    planned,
    read: counted('read'),
    written: counted('written'),
    metrics,
    usualMs: usualRangeOf(latencies),
  }
  if (executable === undefined) return measured
  const requests = executable.traffic.requests - requestsBefore
  const roundTripMs = await measureRoundTrip(executable, timeOf)
  const protocolShare = roundTripMs === null ? null : Math.min(1, (requests * roundTripMs) / totalMs)
  return { ...measured, metrics: { ...metrics, protocolShare } }
}

/** Waits until an engine stops reading and writing, so that its compactions count for the workload that caused them. */
export async function settle({ env, stopwatch }: RunContext, bytesSoFar: (() => IoBytes) | undefined): Promise<void> {
  if (bytesSoFar === undefined) return
  const deadlineMs = stopwatch.monotonicMs() + MAX_SETTLING_MS
  while (stopwatch.monotonicMs() < deadlineMs) {
    const before = bytesSoFar()
    await env.clock.sleep(QUIET_MS)
    const { read, written } = bytesSoFar()
    // A runtime can wake its own threads with a few bytes.
    if (!(read + written - before.read - before.written > 256)) return
  }
}

/** Returns the median time of a get without keys, for which the engine does nothing, or null if the engine refuses it. */
async function measureRoundTrip(
  executable: WatchedProcess,
  timeOf: (call: () => Promise<unknown>) => Promise<number>,
): Promise<number | null> {
  const times: number[] = []
  try {
    for (let totalMs = 0; times.length < EMPTY_CALLS && totalMs < QUIET_MS; totalMs += times.at(-1) ?? 0)
      times.push(await timeOf(() => executable.ping()))
  } catch {
    // If the process has ended, the engine's next call reports that.
    return null
  }
  return quantile(times, 0.5)
}

/** Returns `Measurement.usualMs` for the times of calls. */
export const usualRangeOf = (timesMs: readonly number[]): Measurement['usualMs'] =>
  timesMs.length < MIN_TIMED_CALLS ? undefined : [quantile(timesMs, 0.1), quantile(timesMs, 0.9)]

/** Returns a quantile by the nearest rank. */
const quantile = (values: readonly number[], fraction: number): number =>
  values.toSorted((left, right) => left - right)[Math.ceil(fraction * values.length) - 1] ?? NaN
