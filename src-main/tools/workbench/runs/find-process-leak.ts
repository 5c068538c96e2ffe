import { descendantUsage } from '#base/env/real'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { Finding } from '../run-events'
import { MachineMeter } from './machine-meter'
import { startMeasurementDeadline } from './measurement-deadline'
import { DATA_BYTES, MEGABYTE, overwriteValues } from './overwrite-values'
import type { RunContext } from './run'

const STEP_BYTES = 32 * MEGABYTE
/** The amount to write before an engine can pass. Its memory and its files must then be below half of the bytes written. */
const MIN_WRITTEN_BYTES = 256 * MEGABYTE
/** The limit on memory and on disk space. It is far above the caches and logs of large engines, and uncollected garbage. */
const MAX_USED_BYTES = 512 * MEGABYTE
/** The most memory per written byte that a leak explains. Faster growth suggests large buffers. */
const MAX_LEAK_RATIO = 1.5
/** The largest share of its final size that a leak has after half of the writes. */
const MAX_HALFWAY_SHARE = 0.7

/**
 * Overwrites 4 MiB of data repeatedly, and reports an executable engine whose memory or files keep growing. A snapshot
 * is always open, which should cost only one more version of the data.
 */
export async function findProcessLeak(context: RunContext): Promise<Finding | undefined> {
  const {
    engine,
    env: { disk },
    directory,
  } = context
  const path = await directory()
  const meter = new MachineMeter(disk, path)
  const rawEngine = await engine.open({ directory: path })
  const baselineBytes = (await descendantUsage())?.memoryBytes ?? 0
  const hasTime = startMeasurementDeadline(context, text('engines.measureMemory'))
  const growthFinding = (title: Text, bytes: number, writtenBytes: number): Finding => ({
    title,
    expected: text('engines.dataAndCache', { size: formatMegabytes(DATA_BYTES) }),
    actual: text('engines.afterWriting', { size: formatMegabytes(bytes), written: formatMegabytes(writtenBytes) }),
  })
  const memorySamples: number[] = []
  let snapshot = rawEngine.snapshot()
  try {
    for (let writtenBytes = 0; hasTime();) {
      const previousSnapshot = snapshot
      snapshot = rawEngine.snapshot()
      await snapshot.get(Uint8Array.of(0x61, 0))
      await previousSnapshot.close()
      await overwriteValues(rawEngine, context, STEP_BYTES, writtenBytes / STEP_BYTES)
      writtenBytes += STEP_BYTES
      const memoryBytes = ((await descendantUsage())?.memoryBytes ?? 0) - baselineBytes
      const { usedBytes } = await meter.usage()
      memorySamples.push(memoryBytes)
      const memoryVerdict = classifyMemoryGrowth(memorySamples)
      if (memoryVerdict === 'leak') return growthFinding(text('engines.growingMemory'), memoryBytes, writtenBytes)
      if (usedBytes > MAX_USED_BYTES) return growthFinding(text('engines.keptSpace'), usedBytes, writtenBytes)
      if (memoryVerdict === 'unclear') {
        context.reportGap(
          text('engines.largeBuffers', { size: formatMegabytes(memoryBytes), written: formatMegabytes(writtenBytes) }),
        )
        return undefined
      }
      if (writtenBytes >= MIN_WRITTEN_BYTES && Math.max(memoryBytes, usedBytes) < writtenBytes / 2) break
    }
  } finally {
    await rawEngine.close()
  }
  return undefined
}

/**
 * Classifies the memory growth of an engine. A leak grows in step with the writes. Buffers fill faster and then level
 * off, at 2 GiB for badger.
 * @param memorySamples the bytes of new memory after each 32 MiB of writes
 */
export function classifyMemoryGrowth(memorySamples: readonly number[]): 'small' | 'leak' | 'unclear' {
  const last = memorySamples.at(-1) ?? 0
  if (last <= MAX_USED_BYTES) return 'small'
  const hasSlowed = memorySamples.slice(0, memorySamples.length >> 1).some((bytes) => bytes > MAX_HALFWAY_SHARE * last)
  return hasSlowed || last > MAX_LEAK_RATIO * memorySamples.length * STEP_BYTES ? 'unclear' : 'leak'
}

const formatMegabytes = (bytes: number): string => String(Math.round(bytes / MEGABYTE))
