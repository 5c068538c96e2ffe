// Tests power losses for an engine that uses the real file system, where none can be simulated. The engine's system
// calls are recorded once and repeated on a simulated disk, which knows what was not yet synced at each moment.
//
// 1. Run the operations under strace, and repeat the recorded calls.
// 2. If that leaves other files than the engine did, and the engine does not find all its writes in them, skip the
//    test: the recording has missed something.
// 3. Simulate several kinds of loss at each chosen moment. Many leave the same files, and opening is slow, so each set
//    of files is opened once, the most frequent first.
// 4. Compare what the engine then contains with the writes that it had to keep.
// 5. Record a recovery with further writes, and test power losses during that in the same way.

import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import type { ChangeFate, CrashOptions } from '#base/env/simulated'
import type { OperationList } from '#database/raw-engines/operations/operation'
import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { futileWritebacks, packCrashImage } from '#tools/workbench/crash-image'
import { readContent, type EngineContent } from '#tools/workbench/operations/content'
import { isListOfSyncs } from '#tools/workbench/operations/generate-syncs'
import { shuffled } from '#tools/workbench/operations/shuffled'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { tracedWorkloads } from '#tools/workbench/operations/workloads'
import type { WriteHistory } from '#tools/workbench/operations/write-history'
import { bootIdProblem, readsBootId } from '#tools/workbench/recording/boot-id'
import {
  differentFiles,
  readTree,
  treeFingerprint,
  writeTree,
  type FileTree,
} from '#tools/workbench/recording/file-tree'
import {
  collectCrashPoints,
  REPLAYED_DIRECTORY,
  type RecordedCrashPoints,
  type RecoveredFiles,
} from '#tools/workbench/recording/recorded-crash-points'
import { recordedFiles } from '#tools/workbench/recording/recorded-run'
import { straceProblem } from '#tools/workbench/recording/strace-problem'
import type { Failure } from '#tools/workbench/run-events'
import { searchAtomicBatches } from '../atomic-batches'
import { powerLossCrashContext } from '../crash-context'
import type { WorkbenchRun, RunContext } from '../run'
import type { CaseAttempt } from '../search'
import {
  recoveryFailure,
  describeCrashPoint,
  generateWrites,
  lostLastSector,
  processCrash,
  failUnlessEmpty,
  checkContent,
  totalLoss,
  type CrashPoint,
} from './crash-point'
import { describeWritesAfterRecovery, writesAfterRecovery } from './second-power-loss'

/** The kinds of list for consecutive seeds. */
const workloads = [...tracedWorkloads, 'many-syncs'] as const

// The limits are counts instead of times, so that a seed shows the same defects on a busy machine.

/** The maximum number of crash states that the engine opens after one recording. */
const MAX_OPENINGS = 48
/** The number of crash states without torn writes that are opened for each one with torn writes. */
const PLAIN_STATES_PER_TORN = 2
/** The reduced limit on openings that applies to large sizes, after a recorded recovery, and while a known defect is shrunk. */
const FEWER_OPENINGS = 16
/**
 * The kinds of loss that involve no randomness. They leave equal files at many crash points, and show most defects.
 *
 * In all kinds tested here, names change in order and before later bytes arrive, as on journaling file systems. LevelDB
 * relies on that.
 */
const plainLosses: readonly CrashOptions[] = [processCrash, totalLoss, { writes: 'none', names: 'all' }, lostLastSector]
const randomLosses: readonly CrashOptions[] = [
  { writes: 'none', names: 'prefix' },
  { writes: 'prefix', names: 'all' },
  { writes: 'subset', names: 'all' },
]

/**
 * Tests power losses for an engine that accesses its files directly. It records the engine's system calls, and lets it
 * open the files that a power loss would have left.
 */
export const recordedPowerLoss: WorkbenchRun = async (context) => {
  const problem = await straceProblem()
  if (problem !== undefined) return { skipped: problem }
  const test = new RecordedPowerLossTest(context)
  const outcome = await searchAtomicBatches(
    { ...context, seeds: (minCount) => test.whileReliable(context.seeds(minCount)) },
    {
      name: 'power-loss',
      seedsPerRound: workloads.length,
      generate: (random, seed) => generateWrites(random, itemOfSeed(workloads, seed), context.engine.supports.limits),
      attempt: (list, seed) => test.attempt(list, seed),
    },
  )
  if ('skipped' in outcome) return outcome
  for (const gap of test.mappedNote()) context.reportGap(gap)
  return test.unreliableReason === undefined ? { ...outcome, notes: test.notes() } : { skipped: test.unreliableReason }
}

class RecordedPowerLossTest {
  readonly #context: RunContext
  readonly #mappedFiles = new Set<string>()
  #maxOpenings = MAX_OPENINGS
  #triedLossCount = 0
  #possibleLossCount = 0
  #currentAttempt: readonly [OperationList, number] | undefined
  #changesBootId = false
  #testsOnlySyncs = false
  /** The reason why the recording cannot be trusted, if there is one. */
  unreliableReason: Text | undefined

  constructor(context: RunContext) {
    this.#context = context
  }

  *whileReliable(seeds: Iterable<number>): Generator<number> {
    for (const seed of seeds) {
      if (this.unreliableReason !== undefined) return
      yield seed
    }
  }

  notes(): readonly Text[] {
    const [count, all] = [this.#triedLossCount, this.#possibleLossCount].map((number) =>
      number.toLocaleString('en'),
    ) as [string, string]
    return [text('engines.tried', { count, all })]
  }

  async attempt(list: OperationList, seed: number): Promise<CaseAttempt> {
    const { env, directory } = this.#context
    const random = new SeededRandom(seed)
    this.#currentAttempt = [list, seed]
    this.#testsOnlySyncs = isListOfSyncs(list)
    const recordingDirectory = await directory()
    try {
      const recording = await this.#record(list, recordingDirectory, random)
      if (recording.failure !== undefined) {
        const { reason, at } = recording.failure
        return { checks: 1, failure: { title: reason, at } }
      }
      const engineDirectory = `${recordingDirectory}/${recordedFiles.engine}`
      this.unreliableReason ??= await this.#whyUnreliable(recording, list, engineDirectory)
      if (this.unreliableReason !== undefined) return { checks: 0, failure: undefined }
      if (this.#testsOnlySyncs)
        return await this.#tryLosses(recording, list, engineDirectory, random, Infinity, describeLoss)
      const isLarge = this.#context.operations === undefined && itemOfSeed(workloads, seed) !== 'mixed'
      const maxOpenings = isLarge ? FEWER_OPENINGS : this.#maxOpenings
      const first = await this.#tryLosses(recording, list, engineDirectory, random, maxOpenings, describeLoss)
      if (first.failure !== undefined) {
        this.#maxOpenings = Math.max(FEWER_OPENINGS, first.openings)
        return first
      }
      if (isLarge) return first
      const again = new SeededRandom(`${seed} again`)
      const secondLossResult = await this.#testSecondLoss(first.recovered, recording, list, recordingDirectory, again)
      return { checks: first.checks + secondLossResult.checks, failure: secondLossResult.failure }
    } finally {
      await env.disk.remove(recordingDirectory)
    }
  }

  /** Records the operations under strace, starting from `initialFiles` if given, and returns their crash points. */
  async #record(
    list: OperationList,
    recordingDirectory: string,
    random: Random,
    initialFiles?: RecoveredFiles,
  ): Promise<RecordedCrashPoints> {
    const { env, record, doing, fileSystem } = this.#context
    if (initialFiles !== undefined)
      await writeTree(env.disk, `${recordingDirectory}/${recordedFiles.engine}`, initialFiles.tree)
    await record(list, recordingDirectory, this.#changesBootId)
    const trace = new TextDecoder().decode(await env.disk.readFile(`${recordingDirectory}/${recordedFiles.trace}`))
    if (!this.#changesBootId && readsBootId(trace)) {
      this.unreliableReason ??= await bootIdProblem()
      if (this.unreliableReason === undefined) {
        this.#changesBootId = true
        this.#context.note(text('engines.changedBootId'))
        await env.disk.remove(`${recordingDirectory}/${recordedFiles.engine}`)
        return this.#record(list, recordingDirectory, random, initialFiles)
      }
    }
    const recording = await collectCrashPoints(
      list,
      recordingDirectory,
      trace,
      { random, fileSystem, testsOnlySyncs: this.#testsOnlySyncs },
      initialFiles,
      () => {
        doing(() => text('engines.repeatRecorded'))
      },
    )
    for (const file of recording.mappedFiles) this.#mappedFiles.add(file)
    return recording
  }

  /**
   * Returns why a recording cannot be trusted, if it cannot. If the replay leaves different files than the engine did,
   * the engine must at least find all its writes in them.
   */
  async #whyUnreliable(
    { disk, history }: RecordedCrashPoints,
    list: OperationList,
    directory: string,
  ): Promise<Text | undefined> {
    const replayedFiles = await readTree(disk, REPLAYED_DIRECTORY)
    const mismatchedFiles = differentFiles(
      replayedFiles,
      await readTree(this.#context.env.disk, directory, this.#context.heartbeat),
    )
    if (mismatchedFiles.length === 0) return undefined
    const mismatchNote = text('engines.straceMisses', { files: mismatchedFiles.slice(0, 3).join(', ') })
    const content = await this.#openAndRead(replayedFiles, list, directory, mismatchNote)
    if (!('title' in content) && history.matchingPrefixLength(content, history.length) !== undefined) return undefined
    return mismatchNote
  }

  /** Lets the engine open a recording's crash states. Returns the first failure, and the states it recovered from. */
  async #tryLosses(
    { crashPoints, all, history, callNames }: RecordedCrashPoints,
    list: OperationList,
    directory: string,
    random: Random,
    maxOpenings: number,
    describe: (loss: Loss) => readonly TextValue[],
  ): Promise<CaseAttempt & { readonly openings: number; readonly recovered: readonly RecoveredState[] }> {
    this.#possibleLossCount += all * (plainLosses.length + randomLosses.length)
    let openings = 0
    let checks = 0
    const recovered: RecoveredState[] = []
    const chosenStates: Array<CrashState & { readonly withData: Loss | undefined; readonly rank: number }> = []
    for await (const crashState of this.#crashStatesOf(crashPoints, random)) {
      const withData = crashState.losses.find((loss) => history.hadData(this.#minWritesAfter(loss)))
      if (chosenStates.push({ ...crashState, withData, rank: chosenStates.length + 1 }) === maxOpenings) break
    }
    // A crash on files without durable data ends the run without a finding, so they come last.
    chosenStates.sort((left, right) => Number(left.withData === undefined) - Number(right.withData === undefined))
    for (const { tree, losses, withData, rank } of chosenStates) {
      openings = rank
      if (withData !== undefined) await this.#prepareForCrash(tree, withData, describe(withData), callNames)
      const excuse = withData === undefined ? text('engines.crashWithoutData') : undefined
      const content = await this.#openAndRead(tree, list, directory, excuse)
      checks += losses.length
      this.#triedLossCount += losses.length
      for (const loss of losses) {
        const failure = this.#judge(loss, content, history)
        if (failure === undefined) continue
        const details = [...describe(loss), ...writebackNote(loss), ...this.mappedNote(), ...(failure.details ?? [])]
        const pack = () => packCrashImage(REPLAYED_DIRECTORY, tree, loss.fates, callNames, loss.moment.writebacks)
        return {
          checks,
          failure: { ...failure, at: loss.moment.at, details, lostNames: loss.lostNames, packCrashImage: pack },
          openings,
          recovered,
        }
      }
      if ('title' in content || losses[0] === undefined) continue
      recovered.push({ tree, loss: losses[0], content })
    }
    return { checks, failure: undefined, openings, recovered }
  }

  /**
   * Loses the power a second time: during the recovery, and after later writes, which must not depend on data that the
   * recovery ignored.
   */
  async #testSecondLoss(
    recoveredStates: readonly RecoveredState[],
    { history, callNames }: RecordedCrashPoints,
    { columnFamilies }: OperationList,
    recordingDirectory: string,
    random: Random,
  ): Promise<CaseAttempt> {
    let checks = 0
    const statesWithData = shuffled(
      recoveredStates.filter(({ loss }) => this.#minWritesAfter(loss) > 0),
      random,
    )
    for (const [listIndex, operations] of writesAfterRecovery.entries()) {
      const chosenState = statesWithData[listIndex] ?? statesWithData[0]
      if (chosenState === undefined) break
      const { tree, loss, content } = chosenState
      const laterList = { columnFamilies, operations }
      const known = history.prefix(loss.moment.begunWrites)
      const minWrites = this.#minWritesAfter(loss)
      // An engine without `syncWrites` may have kept fewer writes.
      const writes = known.matchingPrefixLength(content, minWrites) ?? known.matchingPrefixLength(content, 0) ?? 0
      const files = { tree, history: known.prefix(writes), durable: Math.min(minWrites, writes) }
      await this.#prepareForCrash(
        tree,
        loss,
        [...describeLoss(loss), ...describeWritesAfterRecovery(operations)],
        callNames,
      )
      const recording = await this.#record(laterList, recordingDirectory, random, files)
      const engineDirectory = `${recordingDirectory}/${recordedFiles.engine}`
      const describe = (secondLoss: Loss) => [...describeLoss(loss), ...describeSecondLoss(secondLoss, laterList)]
      const pack = () => packCrashImage(REPLAYED_DIRECTORY, tree, loss.fates, callNames, loss.moment.writebacks)
      const attempt: CaseAttempt =
        recording.failure === undefined
          ? await this.#tryLosses(recording, laterList, engineDirectory, random, FEWER_OPENINGS, describe)
          : {
              checks: 1,
              failure: { title: recording.failure.reason, details: describeLoss(loss), packCrashImage: pack },
            }
      checks += attempt.checks
      if (attempt.failure === undefined) continue
      const lostNames = [...loss.lostNames, ...(attempt.failure.lostNames ?? [])]
      return { checks, failure: { ...attempt.failure, at: loss.moment.at, lostNames, simpler: laterList } }
    }
    return { checks, failure: undefined }
  }

  /** Yields the different crash states, the most frequent first. States with torn writes are mixed in from the start. */
  async *#crashStatesOf(crashPoints: readonly CrashPoint[], random: Random): AsyncGenerator<CrashState> {
    const plainStates = new Map<string, CrashState>()
    const torn = new Map<string, CrashState>()
    for (const [kinds, statesByFingerprint] of [[plainLosses, plainStates] as const, [randomLosses, torn] as const]) {
      for (const crashPoint of crashPoints) {
        this.#context.doing(() => text('engines.simulateLosses'))
        for (const kind of kinds) {
          if (this.#testsOnlySyncs && kind !== totalLoss) continue
          const disk = crashPoint.disk.fork({ random })
          const fates = disk.crashAndExplain(kind)
          const tree = await readTree(disk, REPLAYED_DIRECTORY)
          const key = treeFingerprint(tree)
          if (statesByFingerprint === torn && plainStates.has(key)) continue
          const knownState = statesByFingerprint.get(key)
          const loss = { moment: crashPoint, kind, fates, lostNames: disk.lostNames }
          if (knownState === undefined) statesByFingerprint.set(key, { tree, losses: [loss] })
          else knownState.losses.push(loss)
        }
      }
    }
    const sortByFrequency = (remains: ReadonlyMap<string, CrashState>) =>
      [...shuffled([...remains.values()], random)].sort((left, right) => right.losses.length - left.losses.length)
    const plainQueue = sortByFrequency(plainStates)
    const tornQueue = sortByFrequency(torn)
    while (plainQueue.length + tornQueue.length > 0) {
      yield* plainQueue.splice(0, PLAIN_STATES_PER_TORN)
      yield* tornQueue.splice(0, 1)
    }
  }

  /**
   * Sends the files to the host before the engine opens them. A module that crashes ends this process, and the next
   * recording may differ.
   */
  async #prepareForCrash(
    tree: FileTree,
    loss: Loss,
    details: readonly TextValue[],
    callNames: RecordedCrashPoints['callNames'],
  ): Promise<void> {
    const { isExecutable, expectsCrash = false, setCrashContext } = this.#context
    const currentAttempt = this.#currentAttempt
    if (currentAttempt === undefined || (isExecutable && !expectsCrash)) return
    const pack = () => packCrashImage(REPLAYED_DIRECTORY, tree, loss.fates, callNames, loss.moment.writebacks)
    await setCrashContext?.(() =>
      powerLossCrashContext(...currentAttempt, { details, lostNames: loss.lostNames, packCrashImage: pack }),
    )
  }

  /** Returns the number of writes that must survive a loss. */
  #minWritesAfter({ moment, kind }: Loss): number {
    const { survivesProcessDeath } = this.#context.engine.supports
    // With another boot id, the engine takes the end of its process for a power loss.
    return kind === processCrash && survivesProcessDeath && !this.#changesBootId
      ? moment.resolvedWrites
      : moment.durable
  }

  #judge(loss: Loss, content: EngineContent | Failure, history: WriteHistory): Failure | undefined {
    if ('title' in content && tearsManifest(loss) && /corrupt/i.test(english(content.title))) {
      this.#context.note(text('engines.tornManifest', { what: content.title }))
      return undefined
    }
    if ('title' in content) return failUnlessEmpty(this.#context, history.hadData(this.#minWritesAfter(loss)), content)
    const historyAtLoss = history.prefix(loss.moment.begunWrites)
    const failure = checkContent(historyAtLoss, this.#minWritesAfter(loss), content)
    const { syncWrites } = this.#context.engine.declared
    if (failure === undefined || (loss.kind === processCrash && !this.#changesBootId) || syncWrites !== undefined)
      return failure
    const otherFailure = checkContent(historyAtLoss, 0, content)
    // An engine that does not declare `syncWrites` guarantees nothing here, so it neither fails nor passes.
    if (otherFailure === undefined) this.#context.reportGap(text('engines.mayLoseSynced'))
    return otherFailure
  }

  /**
   * Opens the files and reads the engine's content. This happens in the directory of the recording, because an engine
   * may store its path.
   * @param excuse why a crash on these files is not a defect
   */
  async #openAndRead(
    tree: FileTree,
    { columnFamilies }: OperationList,
    directory: string,
    excuse?: Text,
  ): Promise<EngineContent | Failure> {
    const { env, engine, doing } = this.#context
    await writeTree(env.disk, directory, tree)
    let operation: 'open' | 'readData' = 'open'
    doing(() => text('engines.openAfterPowerLoss'), excuse && { note: excuse, checks: this.#triedLossCount })
    try {
      const openedEngine = await engine.open({ directory, columnFamilies })
      try {
        operation = 'readData'
        return await readContent(openedEngine)
      } finally {
        await openedEngine.close({ flush: false })
      }
    } catch (thrown) {
      return recoveryFailure(operation, thrown)
    }
  }

  mappedNote(): readonly Text[] {
    if (this.#mappedFiles.size === 0) return []
    const files = [...this.#mappedFiles].map((path) => path.slice(REPLAYED_DIRECTORY.length + 1)).join(', ')
    return [text('engines.mapped', { files })]
  }
}

interface Loss {
  readonly moment: CrashPoint
  readonly kind: CrashOptions
  readonly fates: readonly ChangeFate[]
  readonly lostNames: readonly string[]
}

/**
 * Whether a random loss has left only some unsynced bytes of a manifest in LevelDB's format. LevelDB and RocksDB cannot
 * distinguish a record with a hole from a damaged one, and refuse to open on purpose. They must still accept a record that
 * ends early, which {@link lostLastSector} tests.
 */
function tearsManifest({ kind, fates }: Loss): boolean {
  const results = new Set(fates.filter(({ cause }) => /\/MANIFEST-\d{6}$/.test(cause.path)).map(({ fate }) => fate))
  return randomLosses.includes(kind) && (results.has('torn') || (results.has('kept') && results.has('lost')))
}

const describeLoss = ({ moment, kind }: Loss): readonly Text[] => describeCrashPoint(moment, kind === processCrash)

const writebackNote = ({ fates, moment }: Loss): readonly Text[] =>
  futileWritebacks(fates, moment.writebacks).length > 0 ? [text('engines.futileWriteback')] : []

function describeSecondLoss({ moment, kind }: Loss, laterList: OperationList): readonly TextValue[] {
  const crashDescription = describeCrashPoint(moment, kind === processCrash, 'recovery')
  return moment.at === -1
    ? crashDescription
    : [...describeWritesAfterRecovery(laterList.operations.slice(0, moment.at + 1)), ...crashDescription]
}

/** The files after a power loss, and all losses that lead to them. */
interface CrashState {
  readonly tree: FileTree
  readonly losses: Loss[]
}

/** A crash state that the engine has opened, with the content that it recovered. */
interface RecoveredState {
  readonly tree: FileTree
  readonly loss: Loss
  readonly content: EngineContent
}
