import { maxOf, minOf } from '#base/collections'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { EngineSession } from '../operations/engine-session'
import type { Finding } from '../run-events'
import type { WorkloadRound } from './leak-workloads'
import type { ResourceMeter } from './machine-meter'
import { startMeasurementDeadline } from './measurement-deadline'
import { MEGABYTE } from './overwrite-values'
import type { RunContext } from './run'

/**
 * The maximum number of measured rounds. Only the last two thirds are compared, so that the engine can first reach its
 * usual size.
 */
const MAX_ROUNDS = 90
/** The time after which an engine on the real disk gets no rounds beyond {@link MIN_ROUNDS}. */
const MAX_MEASURING_MS = 2_000
const MIN_ROUNDS = 30
/**
 * The number of extra rounds in which an engine may still free its space. Their values are longer, to reach its
 * threshold soon.
 */
const EXTRA_ROUNDS = 100
const EXTRA_ROUND_VALUE_BYTES = 20_000
/** The number of drops in usage, in each third of the rounds, that shows that an engine frees its space periodically. */
const MIN_DROPS = 2
/** The number of rounds after which an engine that updates its files in place needs no more space. */
const IN_PLACE_WARMUP_ROUNDS = 20
/** The most space that an engine may leave unreclaimed if the program cannot make it compact. */
export const MAX_UNFREED_BYTES = 128 * MEGABYTE
const MAX_NEW_FILES = 8
const MAX_NEW_BYTES = 512 * 1024

const maxGrowth = { files: MAX_NEW_FILES, openFiles: MAX_NEW_FILES, usedBytes: MAX_NEW_BYTES } as const
type Metric = keyof typeof maxGrowth

/** Returns whether `compact` changes the engine's files. An engine without compaction ignores the call. */
export async function hasCompaction(meter: ResourceMeter, engine: RawEngine): Promise<boolean> {
  let hasChanged = false
  // Some engines compact only a part each time.
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await engine.write(new RawWriteBatch().put(Uint8Array.of(0x61), Uint8Array.of(attempt)))
    await engine.flush()
    const versionBefore = await meter.fingerprint()
    await engine.compact()
    hasChanged ||= versionBefore !== (await meter.fingerprint())
  }
  return hasChanged
}

/** Repeats a workload that keeps the amount of data constant, and returns a finding if a resource grows anyway. */
export async function findGrowth(
  meter: ResourceMeter,
  session: EngineSession,
  context: RunContext,
  runRound: WorkloadRound,
  workloadName: Text,
  metrics: readonly Metric[] = ['openFiles', 'files', 'usedBytes'],
): Promise<Finding | undefined> {
  const {
    env: { clock },
    engine,
    isExecutable,
    doing,
  } = context
  const usages: Array<Awaited<ReturnType<ResourceMeter['usage']>>> = []
  const deadlineMs = engine.usesDisk ? Infinity : clock.monotonicMs() + MAX_MEASURING_MS
  const hasTime = engine.usesDisk ? () => true : startMeasurementDeadline(context, workloadName)
  for (let round = 1; round <= MAX_ROUNDS; round += 1) {
    if (round <= MIN_ROUNDS ? !hasTime() : clock.monotonicMs() >= deadlineMs) break
    doing(() => text('engines.roundOf', { doing: workloadName, round }))
    await runRound(session, round)
    usages.push(await meter.usage())
    if (metrics.every((metric) => isSteady(usages.map((usage) => usage[metric]).slice(-MIN_ROUNDS), metric)))
      return undefined
  }
  const rounds = usages.length
  if (rounds < MIN_ROUNDS) return undefined
  // An engine that ignores `compact` frees its space only from time to time.
  const canCompact = await hasCompaction(meter, session.engine)
  for (const metric of metrics) {
    const values = usages.map((usage) => usage[metric])
    const middleThird = values.slice(rounds / 3, (2 * rounds) / 3)
    const lastThird = values.slice((2 * rounds) / 3)
    const baseline = minOf(middleThird)
    const finalUsage = minOf(lastThird)
    if (finalUsage - baseline < maxGrowth[metric]) continue
    // Compaction need not free the WAL: the engine fjall replaces its WAL only at 64 MiB.
    const mayBeWal = isExecutable && metric === 'usedBytes'
    if ((!canCompact || mayBeWal) && Math.min(countDrops(middleThird), countDrops(lastThird)) < MIN_DROPS) {
      // The engine may still free its space later.
      if (metric !== 'usedBytes') continue
      let extraRounds = 0
      const hasExtraRoundsLeft = () => extraRounds < EXTRA_ROUNDS && hasTime()
      const useMore = () => runRound(session, rounds + (extraRounds += 1), EXTRA_ROUND_VALUE_BYTES)
      if ((await peakBytesUntilFreed(meter, MAX_UNFREED_BYTES, hasExtraRoundsLeft, useMore)) !== undefined) continue
    }
    const format = (value: number) =>
      metric === 'usedBytes' ? `${Math.round(value / 1024)} KiB` : value.toLocaleString('en')
    return {
      title: text('engines.growsDuring', { what: text(`engines.${metric}`), doing: workloadName }),
      expected: text('engines.before', { count: format(baseline), rounds: Math.round(rounds / 3) }),
      actual: text('engines.now', { count: format(finalUsage), rounds }),
    }
  }
  return undefined
}

/** Whether a metric grew so little in the last rounds that it would never reach its limit. */
function isSteady(values: readonly number[], metric: Metric): boolean {
  const half = MIN_ROUNDS / 2
  const growth = maxOf(values.slice(half)) - minOf(values.slice(0, half))
  return values.length === MIN_ROUNDS && growth < maxGrowth[metric] / 4
}

/**
 * Writes until an engine frees some of its space by itself, or needs no more.
 * @param hasTime ends the attempt when it returns false
 * @returns the peak of the used bytes, 0 if the time was too short, or undefined if the usage reached the limit
 */
export async function peakBytesUntilFreed(
  meter: ResourceMeter,
  limit: number,
  hasTime: () => boolean,
  write: (round: number) => Promise<void>,
): Promise<number | undefined> {
  let peakBytes = 0
  // A file can grow beyond the limit in one step, and then stay as it is or shrink.
  for (let round = 1; peakBytes < limit || round <= IN_PLACE_WARMUP_ROUNDS + 1; round += 1) {
    if (!hasTime()) return 0
    await write(round)
    const { usedBytes } = await meter.usage()
    if (usedBytes < peakBytes) return peakBytes
    // The usage is constant, so the engine updates its files in place.
    if (round > IN_PLACE_WARMUP_ROUNDS && usedBytes === peakBytes) return peakBytes
    peakBytes = usedBytes
  }
  return undefined
}

const countDrops = (values: readonly number[]): number =>
  values.filter((value, index) => value < (values[index - 1] ?? value)).length
