import type { Random } from '#base/env'
import type { FileSystem } from '#base/env/common/file-systems'
import { SimulatedDisk, type DiskEvent, type Mutation } from '#base/env/simulated'
import type { OperationList } from '#database/raw-engines/operations/operation'
import type { TextValue } from '#locales/text'
import type { Writeback } from '../crash-image'
import { WriteHistory } from '../operations/write-history'
import { processCrash, type CrashPoint } from '../runs/faults/crash-point'
import { FileReplay } from './file-replay'
import { writeTree, type FileTree } from './file-tree'
import { failureInMark, recordedFiles } from './recorded-run'
import { bytesIn, descriptorIn, numbersIn, straceHexOf, parseTrace } from './system-calls'

/** The path of the engine's recorded directory on the simulated disk. */
export const REPLAYED_DIRECTORY = `/${recordedFiles.engine}`
const MARKS_PATH = `/${recordedFiles.marks}`

/** The limit on the total size of the disk copies that are kept as crash points. */
const MAX_KEPT_BYTES = 512 * 1024 * 1024

/** The disk operations before which a crash point is kept. A power loss before other changes would reveal little more. */
const crashPointOperations: ReadonlySet<DiskEvent['operation']> = new Set([
  'sync',
  'sync-directory',
  'rename',
  'remove',
  'truncate',
])

/** The result of replaying a recording: the points at which a power loss can be simulated, and their context. */
export interface RecordedCrashPoints {
  readonly crashPoints: readonly CrashPoint[]
  /** The number of all crash points, kept or not: one before each disk change and one after each operation. */
  readonly all: number
  readonly history: WriteHistory
  /** The disk as it is after the last change. */
  readonly disk: SimulatedDisk
  /** The files that were mapped for writing with `mmap`. The trace does not show those writes. */
  readonly mappedFiles: readonly string[]
  /** The system call that made each change of the disk, by the number of the change. */
  readonly callNames: ReadonlyMap<number, string>
  /** The error that stopped the engine, if any, and the index of the operation that failed. */
  readonly failure: { readonly reason: TextValue; readonly at: number } | undefined
}

/** The files that an earlier power loss has left. */
export interface RecoveredFiles {
  readonly tree: FileTree
  /** The writes that the files contain. */
  readonly history: WriteHistory
  /** The number of writes that were acknowledged as durable. */
  readonly durable: number
}

interface CrashPointOptions {
  readonly random: Random
  readonly fileSystem: FileSystem
  /** Whether to keep only the points after operations that make all writes durable. */
  readonly testsOnlySyncs?: boolean
}

/**
 * Replays recorded file operations on a simulated disk, and copies the disk at each point where a power loss matters.
 * @param directory the directory of the recording
 * @param trace the output of strace with `straceOptions`
 * @param recoveredFiles the files with which the engine started, by default none
 * @param onProgress is called for each system call, to report progress
 */
export async function collectCrashPoints(
  { operations }: OperationList,
  directory: string,
  trace: string,
  { random, fileSystem, testsOnlySyncs = false }: CrashPointOptions,
  recoveredFiles: RecoveredFiles | undefined,
  onProgress: () => void,
): Promise<RecordedCrashPoints> {
  const history = recoveredFiles?.history ?? new WriteHistory()
  let crashPoints: CrashPoint[] = []
  let crashPointCount = 0
  // The engine's first opening gets no crash points: an engine without data can simply be created again.
  let isEngineOpen = false
  let operationIndex = -1
  let resolvedWrites = history.length
  let durable = recoveredFiles?.durable ?? 0
  const callNames = new Map<number, string>()
  let callName = ''
  let writebacks: readonly Writeback[] = []
  const keepCrashPoint = (nextEvent?: Mutation) => {
    if (nextEvent !== undefined) callNames.set(nextEvent.number, callName)
    if (!isEngineOpen) return
    crashPointCount += 1
    if (testsOnlySyncs && (nextEvent !== undefined || durable < history.length)) return
    if (nextEvent !== undefined && !crashPointOperations.has(nextEvent.operation)) return
    if (crashPoints.length * disk.allocatedBytes > MAX_KEPT_BYTES)
      crashPoints = crashPoints.filter((_, index) => index % 2 === 0)
    crashPoints.push({
      disk: disk.fork({ random }),
      nextEvent,
      at: operationIndex,
      begunWrites: history.length,
      resolvedWrites,
      durable,
      writebacks,
    })
  }
  const disk = new SimulatedDisk({ random, fileSystem, beforeMutation: keepCrashPoint })
  if (recoveredFiles !== undefined) {
    await writeTree(disk, REPLAYED_DIRECTORY, recoveredFiles.tree)
    disk.crash(processCrash)
    isEngineOpen = true
  }

  // strace prints real paths, but the directory may have been reached through a symlink. So match only its last two segments.
  const directorySuffix = `/${directory.split('/').slice(-2).join('/')}`
  const pathOnDisk = (path: string) => {
    const start = path.indexOf(`${directorySuffix}/`)
    if (start !== -1) return path.slice(start + directorySuffix.length)
    return path.endsWith(directorySuffix) ? '/' : undefined
  }
  const replay = new FileReplay(disk, pathOnDisk)
  let failure: RecordedCrashPoints['failure']
  for (const call of parseTrace(trace, straceHexOf(directorySuffix))) {
    onProgress()
    const isMark = call.name === 'pwrite64' && pathOnDisk(descriptorIn(call.args)?.path ?? '') === MARKS_PATH
    if (!isMark) {
      callName = call.name
      const path = call.name.startsWith('sync_file_range') ? pathOnDisk(descriptorIn(call.args)?.path ?? '') : undefined
      if (path !== undefined) {
        const [position = 0, length = 0] = numbersIn(call.args)
        writebacks = [...writebacks, { path, position, length, afterChange: disk.mutationCount }]
      }
      await replay.apply(call)
      continue
    }
    const reason = failureInMark(bytesIn(call.args))
    if (reason !== undefined) {
      failure = { reason, at: operationIndex }
      break
    }
    const ended = operations[operationIndex]
    resolvedWrites = history.length
    const isDurable = ended?.kind === 'flush' || ended?.kind === 'reopen' || (ended?.kind === 'write' && ended.sync)
    if (isDurable) durable = resolvedWrites
    isEngineOpen = true
    keepCrashPoint()
    operationIndex += 1
    const nextOperation = operations[operationIndex]
    if (nextOperation?.kind === 'write') history.write(nextOperation.changes)
    // After the last operation comes the normal close, which is not tested.
    isEngineOpen = nextOperation !== undefined
  }
  return { crashPoints, all: crashPointCount, history, disk, mappedFiles: [...replay.mapped], callNames, failure }
}
