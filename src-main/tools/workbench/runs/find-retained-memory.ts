import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { text } from '#locales/tools/workbench-text'
import type { Finding } from '../run-events'
import { startMeasurementDeadline } from './measurement-deadline'
import { DATA_BYTES, MEGABYTE, overwriteValues } from './overwrite-values'
import type { RunContext } from './run'

const STEPS = 4
const STEP_BYTES = 12 * MEGABYTE
/** V8 frees buffers in another thread, and counts them only at the next collection. */
const GC_PASSES = 2
/** The memory growth from which an engine counts as leaking. Less is allowed, for caches and unflushed writes. */
const MAX_RETAINED_BYTES = 32 * MEGABYTE

/**
 * Overwrites 4 MiB of data until up to 48 MiB are written, and reports an engine whose memory grows with that. It uses
 * the real disk, because a simulated one would share the measured memory.
 */
export async function findRetainedMemory(context: RunContext): Promise<Finding | undefined> {
  const {
    engine,
    env: { clock, memory },
    directory,
  } = context
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  /** Measures the memory in use after garbage collection. It stops collecting once the result is at most `targetBytes`. */
  const measureUsedBytes = async (targetBytes = 0) => {
    let minBytes = Infinity
    for (let pass = 0; pass < GC_PASSES && minBytes > targetBytes; pass += 1) {
      collectGarbage()
      await endOfTurn(clock)
      const { heapUsedBytes, externalBytes } = memory()
      minBytes = Math.min(minBytes, heapUsedBytes + externalBytes)
    }
    return minBytes
  }
  const hasTime = startMeasurementDeadline(context, text('engines.measureMemory'))
  const rawEngine = await engine.open({ directory: await directory() })
  const baselineBytes = await measureUsedBytes()
  const measureRetainedAfter = async (steps: readonly number[]) => {
    for (const step of steps) {
      if (!hasTime()) return 0
      await overwriteValues(rawEngine, context, STEP_BYTES, step)
    }
    return (await measureUsedBytes(baselineBytes + MAX_RETAINED_BYTES - 1)) - baselineBytes
  }
  let retainedBytes = await measureRetainedAfter([1, 2, 3])
  // Measure once more, because the engine may release its memory periodically.
  if (retainedBytes >= MAX_RETAINED_BYTES) retainedBytes = await measureRetainedAfter([STEPS])
  await rawEngine.close()
  if (retainedBytes < MAX_RETAINED_BYTES) return undefined
  return {
    title: text('engines.growingMemory'),
    expected: text('engines.dataAndCache', { size: DATA_BYTES / MEGABYTE }),
    actual: text('engines.afterWriting', {
      size: Math.round(retainedBytes / MEGABYTE),
      written: (STEPS * STEP_BYTES) / MEGABYTE,
    }),
  }
}
