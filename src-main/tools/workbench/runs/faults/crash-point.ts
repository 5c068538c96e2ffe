import type { Random } from '#base/env'
import { isPartOfLock } from '#base/env/disk'
import type { CrashOptions, DiskEvent, SimulatedDisk, UnsyncedFile } from '#base/env/simulated'
import { rawEngineLimits, type RawEngineLimits } from '#database/raw-engines/limits'
import type { OperationList } from '#database/raw-engines/operations/operation'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { Writeback } from '#tools/workbench/crash-image'
import type { EngineContent } from '#tools/workbench/operations/content'
import { engineErrorReason } from '#tools/workbench/operations/engine-error'
import { generateOperations } from '#tools/workbench/operations/generate-operations'
import { generateSyncs } from '#tools/workbench/operations/generate-syncs'
import type { WorkloadName } from '#tools/workbench/operations/workloads'
import type { WriteHistory } from '#tools/workbench/operations/write-history'
import type { Failure } from '#tools/workbench/run-events'
import type { RunContext } from '../run'

const sizes = {
  maxBatchOperations: 5_120,
  maxKeyBytes: rawEngineLimits.maxKeyBytes,
  maxValueBytes: 1_200_000,
  usualValueBytes: 4_096,
}
const mix = { write: 10, flush: 2, sync: 2, compact: 1, reopen: 1, 'add-family': 0.5 }

/** The kinds of list of a power-loss test. */
export type PowerLossWorkload = WorkloadName | 'many-syncs'

/** Generates a list of writes for a power-loss test, within the engine's limits. */
export function generateWrites(random: Random, workload: PowerLossWorkload, limits: RawEngineLimits): OperationList {
  if (workload === 'many-syncs') return generateSyncs(random)
  // With large sizes, each power loss takes longer. So there are few writes, and they must test the sync, too.
  const shape = workload === 'mixed' ? { count: 14, syncProbability: 0.4 } : { count: 3, syncProbability: 1 }
  return generateOperations(random, { workload, sizes, limits, mix, ...shape })
}

/** The power loss that keeps only what was synced. A list of syncs is too long for the others, and gets it after each sync. */
export const totalLoss: CrashOptions = { writes: 'none', names: 'none' }
/** The crash in which only the process dies, so that nothing written is lost. */
export const processCrash: CrashOptions = { writes: 'all', names: 'all' }
/** The power loss that leaves nearly all of a batch. It exposes a batch that is logged in parts of any size. */
export const lostLastSector: CrashOptions = { writes: 'all', names: 'all', losesLastSector: true }
/** The kinds of power loss, by which unsynced changes survive. The last kind chooses at random. */
export const powerLossKinds: readonly CrashOptions[] = [
  totalLoss,
  { writes: 'none', names: 'all' },
  { writes: 'all', names: 'none' },
  lostLastSector,
  // A commit record reaches the disk before the data that it names.
  { writes: 'none', names: 'all', keepsLastChange: true, tearProbability: 0 },
  { writes: 'prefix', names: 'all' },
  { writes: 'subset', names: 'all' },
  {},
]

/** A point at which a power loss is simulated: just before a change of the disk, or after an operation. */
export interface CrashPoint {
  readonly disk: SimulatedDisk
  readonly nextEvent: DiskEvent | undefined
  /** The index of the operation, or -1 during the first opening. */
  readonly at: number
  /** The number of writes sent to the engine. Of these, `resolvedWrites` have returned and `durable` were acknowledged as durable. */
  readonly begunWrites: number
  readonly resolvedWrites: number
  readonly durable: number
  /** The calls of `sync_file_range` so far. Only a recording has them. */
  readonly writebacks?: readonly Writeback[]
}

/** Returns a failure unless the content results from a prefix of the history with at least `least` writes. */
export function checkContent(history: WriteHistory, least: number, content: EngineContent): Failure | undefined {
  return history.matchingPrefixLength(content, least) === undefined ? history.explain(content, least) : undefined
}

/** Returns the failure for an engine that throws while it opens, reads or closes after a power loss. */
export const recoveryFailure = (phase: 'open' | 'readData' | 'close', thrown: unknown): Failure => ({
  title: text('engines.cannotAfterPowerLoss', { doing: text(`engines.${phase}`), reason: engineErrorReason(thrown) }),
})

/**
 * Returns the failure of an engine that cannot use its files after a fault, or only reports a note if it had no durable
 * data. Its user then loses nothing by creating it again. LMDB, for example, does not sync the file that its first
 * opening writes.
 * @param hadData whether any key had to survive
 */
export function failUnlessEmpty(
  { note }: Pick<RunContext, 'note'>,
  hadData: boolean,
  failure: Failure,
): Failure | undefined {
  if (hadData) return failure
  note(text('engines.nothingDurable', { what: failure.title }))
  return undefined
}

/** Describes when the power was lost or the process was killed, and which files were not synced. */
export function describeCrashPoint(
  { disk, nextEvent, at }: CrashPoint,
  isProcessCrash: boolean,
  opening: 'firstOpening' | 'recovery' = 'firstOpening',
): readonly Text[] {
  // After a recovery, a number would be mistaken for one of the first operations.
  const operation =
    opening === 'recovery' ? text('engines.lastOperation') : text('engines.operation', { number: at + 1 })
  const moment = at === -1 ? text(`engines.${opening}`) : operation
  const when =
    nextEvent === undefined
      ? text('engines.after', { moment })
      : text('engines.beforeOperation', { moment, operation: `${nextEvent.operation} ${nextEvent.path}` })
  if (isProcessCrash) return [text('engines.killed', { when }), text('engines.nothingLost')]
  const unsyncedFiles = disk.unsyncedFiles().filter(({ path }) => !isPartOfLock(path))
  const [firstFile = text('engines.nothing'), ...otherFiles] = unsyncedFiles.map(describeUnsyncedFile)
  const files = otherFiles.reduce((list, file) => text('engines.list', { list, file }), firstFile)
  return [text('engines.powerLost', { when }), text('engines.notSynced', { files })]
}

const describeUnsyncedFile = ({ path, isContentUnsynced, isNameUnsynced }: UnsyncedFile): Text =>
  text(`engines.${isContentUnsynced ? (isNameUnsynced ? 'contentAndName' : 'content') : 'name'}`, { path })
