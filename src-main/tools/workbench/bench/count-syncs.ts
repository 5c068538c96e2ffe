import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import { straceProblem } from '../recording/strace-problem'
import type { RunContext } from '../runs/run'

const SYNC_CALL = /^\d+ +(?:fsync|fdatasync|msync|sync|syncfs)\(/gm
const TRACED_CALLS = 'trace=fsync,fdatasync,msync,sync,syncfs,?open,openat'

/**
 * Counts the syncs of an engine that does not use `disk`, by making synced writes in another process, under strace. The
 * timed workloads run without strace, which would slow them down.
 * @param directory the directory of the engine, which must be closed
 * @param batches the batch of each write
 * @returns the syncs for each write, or null after a note that says why they are unknown
 */
export async function countSyncsPerWrite(
  context: RunContext,
  directory: string,
  batches: readonly RawWriteBatch[],
): Promise<number | null> {
  const { disk } = context.env
  const { syncWrites } = context.engine.supports
  if ((await straceProblem()) !== undefined) {
    context.note(text('bench.syncsNeedStrace'))
    return null
  }
  const traceFile = `${directory}.syncs`
  const readTrace = async () => new TextDecoder().decode(await disk.readFile(traceFile))
  const options = ['-f', '-qq', '--seccomp-bpf', '-e', 'signal=none', '-e', TRACED_CALLS, '-o', traceFile]
  const engine = context.trace(directory, { columnFamilies: [], operations: [] }, options, () => undefined)
  try {
    let outcome = await engine.send({ kind: 'open' })
    const openingLength = 'error' in outcome ? 0 : (await readTrace()).length
    for (const { operations } of batches) {
      if ('error' in outcome) break
      context.heartbeat?.()
      outcome = await engine.send({ kind: 'write', changes: operations, sync: syncWrites })
      if (!syncWrites && !('error' in outcome)) outcome = await engine.send({ kind: 'sync' })
    }
    if ('error' in outcome) {
      context.note(text('bench.syncsFailed', { reason: outcome.error }))
      return null
    }
    const trace = await readTrace()
    // After a kill, the next workload would time a recovery.
    await engine.send({ kind: 'close' })
    if (!/\bO_D?SYNC\b/.test(trace)) return (trace.slice(openingLength).match(SYNC_CALL)?.length ?? 0) / batches.length
    context.note(text('bench.syncsByFlag'))
    return null
  } finally {
    await engine.kill()
  }
}
