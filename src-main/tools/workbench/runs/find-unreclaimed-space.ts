import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { EngineSession } from '../operations/engine-session'
import type { Finding } from '../run-events'
import { hasCompaction, MAX_UNFREED_BYTES, peakBytesUntilFreed } from './find-growth'
import { overwriteBatch, leakWorkloads } from './leak-workloads'
import type { ResourceMeter } from './machine-meter'
import { startMeasurementDeadline } from './measurement-deadline'
import { MEGABYTE } from './overwrite-values'
import type { RunContext } from './run'

const INITIAL_WRITE_BYTES = 16 * MEGABYTE
const MAX_KEPT_BYTES = 8 * MEGABYTE

/** Overwrites large values, and reports an engine that does not free their space. */
export async function findUnreclaimedSpace(
  meter: ResourceMeter,
  { engine }: EngineSession,
  context: RunContext,
): Promise<Finding | undefined> {
  const { isExecutable, doing } = context
  const keyCount = 8
  const valueBytes = 32 * 1024
  let written = 0
  const overwriteUntil = async (bytes: number) => {
    for (; written < bytes; written += keyCount * valueBytes) {
      doing(() => text('engines.overwriteSome', { count: keyCount }))
      await engine.write(overwriteBatch(engine, keyCount, valueBytes, written))
    }
    await engine.flush()
  }
  const spaceFinding = (title: Text, usedBytes: number): Finding => ({
    title,
    expected: text('engines.dataSize', { size: (keyCount * valueBytes) / 1024 }),
    actual: `${Math.round(usedBytes / 1024)} KiB`,
  })
  await overwriteUntil(INITIAL_WRITE_BYTES)
  if (await hasCompaction(meter, engine)) {
    // Logs can remain, up to a limit: Pebble reuses them, and fjall has one of 64 MiB. So only steady growth is a defect.
    let previousSample = { written: 0, usedBytes: 0 }
    for (;;) {
      const { usedBytes } = await meter.usage()
      if (usedBytes - previousSample.usedBytes < (written - previousSample.written) / 2) return undefined
      if (written >= MAX_UNFREED_BYTES) return spaceFinding(text('engines.keptByCompaction'), usedBytes)
      previousSample = { written, usedBytes }
      await overwriteUntil(2 * written)
      await hasCompaction(meter, engine)
    }
  }
  // Without compaction, the engine must free the space by itself, at the latest when most of it is wasted.
  // `findProcessLeak` tests executables for longer.
  const hasTime = startMeasurementDeadline(context, text('engines.overwriteLarge'))
  while (!isExecutable && (context.engine.usesDisk || hasTime())) {
    const { usedBytes } = await meter.usage()
    if (usedBytes < written / 2) break
    if (written >= MAX_UNFREED_BYTES) return spaceFinding(text('engines.keptSpace'), usedBytes)
    await overwriteUntil(written + INITIAL_WRITE_BYTES / 4)
  }
  return undefined
}

/**
 * Writes and deletes empty values, and reports an engine that does not free their records. An engine that decides by
 * itself when to free space may count only the bytes of values.
 */
export async function findUnreclaimedRecords(
  meter: ResourceMeter,
  session: EngineSession,
  context: RunContext,
): Promise<Finding | undefined> {
  const { engine } = session
  if (await hasCompaction(meter, engine)) return undefined
  const hasTime = context.engine.usesDisk ? () => true : startMeasurementDeadline(context, text('engines.writeEmpty'))
  const usualPeakBytes = await peakBytesUntilFreed(meter, MAX_KEPT_BYTES, hasTime, async (round) => {
    await engine.write(overwriteBatch(engine, 8, 8 * 1024, round))
    await engine.flush()
  })
  if (usualPeakBytes === undefined || usualPeakBytes === 0) return undefined
  const writeEmpty = leakWorkloads.writeEmpty()
  const maxBytes = 4 * Math.max(usualPeakBytes, MEGABYTE)
  context.doing(() => text('engines.writeEmpty'))
  if ((await peakBytesUntilFreed(meter, maxBytes, hasTime, (round) => writeEmpty(session, round))) !== undefined)
    return undefined
  return {
    title: text('engines.keptRecords'),
    expected: text('engines.freedAt', { size: Math.round(usualPeakBytes / 1024) }),
    actual: `${Math.round(maxBytes / 1024)} KiB`,
  }
}
