import type { MessageInitShape } from '@bufbuild/protobuf'
import { omitUndefined } from '#base/collections'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type {
  ColumnFamilyProperties,
  RawEngineProperties,
  RocksColumnFamilyInspection,
  RocksInspection,
  SstFile,
} from '#database/raw-engines/raw-engine-properties'
import type { GcStats } from '#database/store/garbage-collector'
import { text } from '#locales/database/text'
import type { ColumnFamilySchema, GetEngineResponseSchema, TableFileSchema } from '#proto/sandbox/inspection_pb'

/** The maximum number of files that are listed for a column family. Its levels still count all files. */
const MAX_LISTED_FILES = 1000
const DESCRIBE_TIMEOUT_MS = 2_000

type FamilyMessage = MessageInitShape<typeof ColumnFamilySchema>

/**
 * Serves InspectionService.GetEngine: returns the raw engine's stats, without those that it does not report.
 * @throws SandboxError ENGINE_CLOSED, ENGINE_IO
 */
export async function inspectEngine(
  rawEngine: RawEngine,
  clock: Clock,
  gcStats?: GcStats,
): Promise<MessageInitShape<typeof GetEngineResponseSchema>> {
  const properties = await rawEngine.properties()
  const { inspection, error } = await inspectFiles(rawEngine, clock)
  const { userMethods } = rawEngine.supports
  const { engine, directory, diskBytes, openSnapshots, openIterators, native } = properties
  const compaction = inspection?.columnFamilies[0]?.compaction
  return {
    engine,
    ...omitUndefined({
      directory,
      diskBytes: rounded(diskBytes),
      runningCompactions: compaction?.running,
      runningFlushes: compaction?.runningFlushes,
    }),
    openSnapshots,
    openIterators,
    columnFamilies: familyMessages(properties, inspection),
    ...(inspection && { writeAheadLog: walMessage(inspection) }),
    native: { ...native },
    ...(userMethods && { userEngine: { ...userMethods, ...(error && { filesError: error.message }) } }),
    ...(gcStats && {
      oldVersions: {
        safePoint: gcStats.safePoint,
        removedVersions: gcStats.versions,
        removedBytes: gcStats.bytes,
      },
    }),
  }
}

/**
 * Returns the memtables and files of an engine that describes them, or the error with which a user's engine fails to.
 * @throws SandboxError ENGINE_CLOSED or ENGINE_IO from RocksDB
 */
export async function inspectFiles(
  rawEngine: RawEngine,
  clock: Clock,
): Promise<{ readonly inspection?: RocksInspection; readonly error?: SandboxError }> {
  if (rawEngine.supports.inspection) return { inspection: await rawEngine.inspect() }
  if (rawEngine.supports.userMethods?.describeFiles !== true) return {}
  return new Promise((resolve) => {
    const timer = clock.setTimer(DESCRIBE_TIMEOUT_MS, () => {
      const message = text('engineErrors.lateFiles', { seconds: DESCRIBE_TIMEOUT_MS / 1000 })
      resolve({ error: new SandboxError('ENGINE_IO', message) })
    })
    void rawEngine
      .inspect()
      .then(
        (inspection) => resolve({ inspection }),
        (thrown: unknown) => resolve({ error: SandboxError.from(thrown) }),
      )
      .finally(() => timer.cancel())
  })
}

/** Returns the name of a table file. RocksDB's are like `000012.sst`. */
export const sstFileName = ({ name, number }: SstFile): string => name ?? `${String(number).padStart(6, '0')}.sst`

function walMessage({ writeAheadLog: { bytes, files } }: RocksInspection) {
  return { bytes, files: files.map((file) => ({ name: file.name, bytes: file.bytes })) }
}

function familyMessages(
  { columnFamilies }: RawEngineProperties,
  inspection: RocksInspection | undefined,
): FamilyMessage[] {
  const inspectionsByFamily = new Map(inspection?.columnFamilies.map((family) => [family.name, family]))
  return columnFamilies.map((family) => familyMessage(family, inspectionsByFamily.get(family.name)))
}

function familyMessage(
  { name, estimatedEntries, storedBytes, memtableBytes }: ColumnFamilyProperties,
  inspection: RocksColumnFamilyInspection | undefined,
): FamilyMessage {
  const { memtables, blockCache, compaction } = inspection ?? {}
  return {
    name,
    ...omitUndefined({
      estimatedEntries: rounded(inspection?.estimatedEntries ?? estimatedEntries),
      liveBytes: rounded(inspection?.estimatedLiveBytes),
      storedBytes: rounded(storedBytes ?? inspection?.levels.reduce((sum, { bytes }) => sum + bytes, 0)),
      pendingCompactionBytes: rounded(compaction?.estimatedPendingBytes),
      blockCacheUsedBytes: rounded(blockCache?.usedBytes),
      blockCacheCapacityBytes: rounded(blockCache?.capacityBytes),
    }),
    ...inspection?.written,
    memtable: omitUndefined({
      activeBytes: rounded(memtables?.activeBytes),
      activeEntries: rounded(memtables?.activeEntries),
      immutableCount: memtables?.immutableCount,
      unflushedBytes: rounded(memtables?.unflushedBytes ?? memtableBytes),
      flushPending: memtables?.flushPending,
      capacityBytes: rounded(memtables?.capacityBytes),
    }),
    levels: (inspection?.levels ?? []).map(({ level, files, bytes }) => ({ level, files, bytes })),
    files: [...(inspection?.files ?? [])]
      .sort((left, right) => left.level - right.level || left.number - right.number)
      .slice(0, MAX_LISTED_FILES)
      .map(fileMessage),
  }
}

function fileMessage(file: SstFile): MessageInitShape<typeof TableFileSchema> {
  const { level, bytes, smallestKey, largestKey, smallestSequence, largestSequence, firstFamily, lastFamily } = file
  return {
    name: sstFileName(file),
    level,
    bytes,
    smallestKey,
    largestKey,
    ...omitUndefined({ smallestSequence, largestSequence, firstFamily, lastFamily }),
  }
}

/** Rounds an optional value, because some engines report fractions. */
const rounded = (value: number | undefined): number | undefined => (value === undefined ? undefined : Math.round(value))
