// What only the system calls of an engine show: its syncs, and the files that it maps for a moment. They are traced in
// another process, because strace would slow the timed workloads down.

import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { TextValue } from '#locales/text'
import { descriptorIn, mappedFileIn, parseTrace, type SystemCall } from '../recording/system-calls'
import type { TracedRequest } from '../recording/traced-engine'
import type { RunContext } from '../runs/run'
import type { IoBytes } from './io-meter'

const SYNC_CALL = /^(?:fsync|fdatasync|msync|sync|syncfs)$/
const TRACED_CALLS =
  'trace=fsync,fdatasync,msync,sync,syncfs,?open,openat,close,mmap,write,writev,pwrite64,pwritev,?pwritev2'

/** The findings of {@link traceSyncedWrites}. */
export interface TracedCalls {
  readonly syncsPerWrite: number
  /** Which bytes go through a mapping of a file, so that no counter has them. */
  readonly isMapped: Readonly<Record<keyof IoBytes, boolean>>
}

/**
 * Makes a synced write of each batch under strace, and reads its keys again.
 * @param directory the directory of the engine, which must be closed
 * @returns the engine's error if it fails
 */
export async function traceSyncedWrites(
  context: RunContext,
  directory: string,
  batches: readonly RawWriteBatch[],
): Promise<TracedCalls | { readonly error: TextValue }> {
  const { syncWrites } = context.engine.supports
  const traceFile = `${directory}.syncs`
  const readCalls = async () => parseTrace(new TextDecoder().decode(await context.env.disk.readFile(traceFile)), '(')
  const options = ['-f', '-qq', '-y', '-xx', '-s0', '--seccomp-bpf', '-e', 'signal=none', '-e', TRACED_CALLS]
  const list = { columnFamilies: [], operations: [] }
  const engine = context.trace(directory, list, [...options, '-o', traceFile], () => undefined)
  const writes = batches.flatMap(({ operations }): TracedRequest[] => [
    { kind: 'write', changes: operations, sync: syncWrites },
    ...(syncWrites ? [] : [{ kind: 'sync' } as const]),
  ])
  const keys = batches.flatMap(({ operations }) =>
    operations.flatMap((change) => ('key' in change ? [change.key] : [])),
  )
  const get = { kind: 'get', at: 'now', columnFamily: 'default', keys } as const
  try {
    /** The number of syncs after the opening, the writes and the reads. */
    const syncCounts: number[] = []
    let calls: readonly SystemCall[] = []
    for (const requests of [[{ kind: 'open' } as const], writes, [get]]) {
      for (const request of requests) {
        context.heartbeat?.()
        const outcome = await engine.send(request)
        if ('error' in outcome) return outcome
      }
      calls = await readCalls()
      syncCounts.push(countSyncs(calls))
    }
    // After a kill, the next workload would time a recovery.
    await engine.send({ kind: 'close' })
    const [afterOpening = 0, afterWrites = 0] = syncCounts
    return { syncsPerWrite: (afterWrites - afterOpening) / batches.length, isMapped: findMappings(calls, directory) }
  } finally {
    await engine.kill()
  }
}

/** Counts the calls that wait for the disk. A write does so if its file is open with O_SYNC or O_DSYNC, as LMDB's is. */
export function countSyncs(calls: readonly SystemCall[]): number {
  const syncedFiles = new Set<string>()
  let count = 0
  for (const { name, args, result, resultPath } of calls) {
    const { number, path } = descriptorIn(args) ?? {}
    const file = `${number} ${path}`
    if (name.startsWith('open') && /\bO_D?SYNC\b/.test(args)) syncedFiles.add(`${result} ${resultPath}`)
    else if (name === 'close') syncedFiles.delete(file)
    else if (name.includes('write') ? syncedFiles.has(file) || /\bRWF_D?SYNC\b/.test(args) : SYNC_CALL.test(name))
      count += 1
  }
  return count
}

function findMappings(calls: readonly SystemCall[], directory: string): TracedCalls['isMapped'] {
  const maps = (access: 'read' | 'write') =>
    calls.some(({ name, args }) => name === 'mmap' && mappedFileIn(args, access)?.startsWith(`${directory}/`) === true)
  return { read: maps('read'), written: maps('write') }
}
