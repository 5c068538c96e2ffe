import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env/seeded-random'
import type { ByteStore, SimulatedDisk } from '#base/env/simulated'
import { isEngineMalfunction } from '#database/raw-engines/native-errors'
import type { OperationResult, OperationList } from '#database/raw-engines/operations/operation'
import { formatOperationResult, bytesLiteral, formatOperation } from '#database/raw-engines/operations/operation-text'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { text } from '#locales/tools/workbench-text'
import { readContent, type EngineContent } from '#tools/workbench/operations/content'
import { engineErrorReason } from '#tools/workbench/operations/engine-error'
import { isEngineFile, EngineTimeoutError, launcherOn } from '#tools/workbench/operations/engine-launcher'
import { EngineSession } from '#tools/workbench/operations/engine-session'
import { generateOperations } from '#tools/workbench/operations/generate-operations'
import { isSameAnswer } from '#tools/workbench/operations/same-answer'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { faultWorkloads } from '#tools/workbench/operations/workloads'
import { WriteHistory } from '#tools/workbench/operations/write-history'
import { extentsOf } from '#tools/workbench/recording/sparse-file'
import type { Failure } from '#tools/workbench/run-events'
import { skipCorruption } from '../applicable-runs'
import { searchAtomicBatches } from '../atomic-batches'
import { timeoutWrapperFor, RealFiles, SimulatedFiles } from '../engine-files'
import type { RunContext, WorkbenchRun } from '../run'
import type { CaseAttempt } from '../search'
import { BitFlipJudge, type Ending, type IntegrityViolation } from './bit-flip-judge'

/** The usual values are short, so that many bytes on the disk are the engine's own metadata. */
const sizes = { maxBatchOperations: 320, maxKeyBytes: 320, maxValueBytes: 80_000, usualValueBytes: 40 }
const mix = { write: 10, flush: 1, compact: 1, reopen: 1 }
/**
 * The operations after a large batch. Engines differ in which of the first three writes it to a table file of several
 * blocks. The put of a greater key lets a scan that skips a damaged block end without an error.
 */
const intoTableFile: OperationList['operations'] = [
  { kind: 'flush' },
  { kind: 'compact' },
  { kind: 'reopen' },
  {
    kind: 'write',
    changes: [{ kind: 'put', columnFamily: 'default', key: Uint8Array.of(0x79), value: Uint8Array.of(0x76) }],
    sync: true,
  },
]
/** The maximum number of keys that are read one by one after a bit flip. */
const MAX_GETS = 50
const SIMULATED_DISK_FLIPS = 200
/** The number of bit flips for an engine on the real disk. It is lower because an executable is slow to start. */
const REAL_DISK_FLIPS = 25
/** The number of bit flips while the engine is open, which take longer. */
const FLIPS_DURING_USE = 50

/**
 * Flips stored bits, before the engine opens its files and while it uses them. The engine must return correct data or
 * an error, as far as it guarantees that ({@link BitFlipJudge}). Every write is synced, so only the last one can be
 * mistaken for a torn write.
 */
export const corruption: WorkbenchRun = async (context) => {
  const { engine, isExecutable } = context
  const skipOutcome = skipCorruption(engine, isExecutable)
  if (skipOutcome !== undefined) return skipOutcome
  const judge = new BitFlipJudge(context)
  const outcome = await searchAtomicBatches(context, {
    name: 'corruption',
    seedsPerRound: faultWorkloads.length,
    generate: (random, seed) => {
      const workload = itemOfSeed(faultWorkloads, seed)
      const { limits } = engine.supports
      const count = workload === 'mixed' ? 10 : 3
      const list = generateOperations(random, { workload, count, sizes, limits, mix, syncProbability: 1 })
      if (workload !== 'large-batches') return list
      return { ...list, operations: [...list.operations.slice(0, 1), ...intoTableFile] }
    },
    refuses: ({ operations }) =>
      operations.some((operation) => operation.kind === 'write' && !operation.sync)
        ? text('engines.needsSyncs')
        : undefined,
    attempt: (list, seed) => flipBits(context, judge, list, seed),
  })
  const isExcused = !judge.hasGuarantee && judge.hasExcused && context.operations === undefined
  return isExcused ? { skipped: text('engines.noDamagePromise'), isInapplicable: true } : outcome
}

/** Runs a list, then flips one bit at a time in copies of the files, and checks the engine on each copy. */
async function flipBits(
  context: RunContext,
  judge: BitFlipJudge,
  list: OperationList,
  seed: number,
): Promise<CaseAttempt> {
  const { engine, doing } = context
  const { usesDisk } = engine
  const random = new SeededRandom(seed)
  const withTimeout = timeoutWrapperFor(context)
  const history = new WriteHistory()
  const images = new Map<Ending, SimulatedDisk>()
  const files = usesDisk ? new SimulatedFiles(context, list, random) : await RealFiles.create(context, list, random)
  try {
    doing(() => text('engines.openUndamaged'))
    const session = await withTimeout(EngineSession.start(files.launcher))
    for (const operation of list.operations) {
      doing(() => formatOperation(operation))
      if (operation.kind === 'write') history.write(operation.changes)
      await withTimeout(session.run(operation))
    }
    images.set('notClosed', await files.copy())
    await withTimeout(session.close())
    images.set('wasClosed', await files.copy())
  } catch (thrown) {
    return { checks: 0, failure: { title: engineErrorReason(thrown) } }
  }
  const allowedContents = [history.content(), beforeLastChange(history)]
  const prefixContents = Array.from({ length: history.length }, (_, writeCount) => history.content(writeCount))
  const openAndCheck = async (copy: SimulatedDisk) => {
    const session = await withTimeout(EngineSession.start(files.launcherFor(copy)))
    let violation: IntegrityViolation | undefined
    try {
      violation = await withTimeout(findViolation(session.engine, allowedContents, prefixContents))
    } finally {
      const closingViolation = await withTimeout(session.close({ flush: false })).then(
        () => undefined,
        violationOfError,
      )
      violation ??= closingViolation
    }
    return violation
  }
  /** The control experiment: an error or wrong data says something about a flipped bit only if there is none without it. */
  const readsUndamaged = async (ending: Ending, image: SimulatedDisk): Promise<boolean> => {
    doing(() => text('engines.openUndamaged'))
    const copy = image.fork({ random: new SeededRandom(seed), silentAfterEnd: true })
    const reason = await openAndCheck(copy).then(
      (violation) => violation && text('engines.otherData'),
      engineErrorReason,
    )
    if (reason !== undefined) judge.reportUntested(ending, reason)
    return reason === undefined
  }
  let checks = 0
  for (const [ending, image] of images) {
    if (!(await readsUndamaged(ending, image))) {
      images.delete(ending)
      continue
    }
    for (const { path, position } of chooseFlipTargets(
      image,
      random,
      usesDisk ? SIMULATED_DISK_FLIPS : REAL_DISK_FLIPS,
    )) {
      const damagedDisk = image.fork({ random, silentAfterEnd: true })
      damagedDisk.damage(path, { position, length: 1 })
      judge.begin(text('engines.openFlipped', { path }))
      checks += 1
      const details = [text('engines.flipped', { position, path, ending: text(`engines.${ending}`) })]
      const violation = await openAndCheck(damagedDisk).catch(violationOfError)
      const failure = violation && judge.defectOf(violation, details)
      if (failure !== undefined) return { checks, failure }
    }
    // A failed opening can leave a lock behind, which has then caused the errors of all later ones.
    await readsUndamaged(ending, image)
  }
  const image = usesDisk ? images.get('notClosed') : undefined
  for (let flip = 0; flip < FLIPS_DURING_USE && image !== undefined; flip += 1) {
    checks += 1
    const diskInUse = image.fork({ random, silentAfterEnd: true })
    const chooseTarget = () => chooseFlipTargets(diskInUse, random, FLIPS_DURING_USE)[flip]
    const failure = await flipDuringUse(context, judge, list, diskInUse, chooseTarget, history, prefixContents)
    if (failure !== undefined) return { checks, failure }
  }
  return { checks, failure: undefined }
}

/** Returns a violation for a hang, a crash or an invalid answer. With any other error, the engine has detected the corruption. */
function violationOfError(thrown: unknown): IntegrityViolation | undefined {
  if (thrown instanceof EngineTimeoutError) return { guarantee: 'verifiesReads', failure: { title: thrown.fullText } }
  if (!isEngineMalfunction(thrown)) return undefined
  const failure = {
    title: text('engines.flippedFailure'),
    expected: text('engines.dataOrError'),
    actual: engineErrorReason(thrown),
  }
  return { guarantee: 'verifiesReads', failure }
}

/**
 * Reads all data, and returns the guarantee that is violated if the data is none of the allowed contents.
 * @param prefixContents the contents that are left if the engine drops the end of its log
 * @throws the error of an engine that has detected the corruption
 */
async function findViolation(
  engine: RawEngine,
  allowedContents: readonly EngineContent[],
  prefixContents: readonly EngineContent[],
): Promise<IntegrityViolation | undefined> {
  const failure = await findWrongData(engine, allowedContents)
  if (failure === undefined) return undefined
  // The engine has already returned wrong data, so an error that it reports only now does not excuse it.
  const secondFailure = await findWrongData(engine, [...allowedContents, ...prefixContents]).catch(violationOfError)
  if (secondFailure !== undefined) return { guarantee: 'verifiesReads', failure }
  return { guarantee: 'reportsDamagedLog', failure: { ...failure, title: text('engines.droppedLog') } }
}

/** Returns the content before the last write with an effect. Engines need not store no-ops, such as empty deletes. */
function beforeLastChange(history: WriteHistory): EngineContent {
  const finalContent = history.content()
  let writeCount = history.length
  while (history.matchingPrefixLength(finalContent, writeCount, writeCount) !== undefined) writeCount -= 1
  return history.content(Math.max(0, writeCount))
}

/** The key that is written after a bit flip. No generated operation uses it, so the write has an effect and must be stored. */
const laterKey = Uint8Array.of(0x7a)

interface FlipTarget {
  readonly path: string
  readonly position: number
}

/**
 * Flips a bit after the engine has read its files, and then writes, compacts and reopens. The engine must not rewrite
 * the corrupt data as if it were correct.
 * @param prefixContents the contents that are left if the engine drops the end of its log
 */
async function flipDuringUse(
  context: RunContext,
  judge: BitFlipJudge,
  { columnFamilies }: OperationList,
  disk: SimulatedDisk,
  chooseTarget: () => FlipTarget | undefined,
  initialHistory: WriteHistory,
  prefixContents: readonly EngineContent[],
): Promise<Failure | undefined> {
  const { engine, doing } = context
  const withTimeout = timeoutWrapperFor(context)
  doing(() => text('engines.openUndamaged'))
  const session = await withTimeout(EngineSession.start(launcherOn(disk, engine, columnFamilies)))
  const readAll = (...allowedContents: readonly EngineContent[]) => findViolation(session.engine, allowedContents, [])
  await withTimeout(readContent(session.engine))
  const target = chooseTarget()
  if (target === undefined) return undefined
  const { path, position } = target
  disk.damage(path, { position, length: 1 })
  judge.begin(text('engines.useFlipped', { path }))

  const history = initialHistory.prefix(initialHistory.length)
  const put = { kind: 'put', columnFamily: 'default', key: laterKey, value: laterKey } as const
  history.write([put])
  const contentWithoutPut = history.content(history.length - 1)
  const contentWithPut = history.content()
  let isWritten = false
  const steps: ReadonlyArray<() => Promise<IntegrityViolation | undefined>> = [
    () => readAll(contentWithoutPut),
    async () => {
      await session.run({ kind: 'write', changes: [put], sync: true })
      isWritten = true
      return undefined
    },
    async () => {
      for (const columnFamily of session.engine.columnFamilies) await session.engine.compact({ columnFamily })
      return undefined
    },
    () => (isWritten ? readAll(contentWithPut) : readAll(contentWithPut, contentWithoutPut)),
    async () => {
      await session.run({ kind: 'reopen' })
      return undefined
    },
    () =>
      findViolation(
        session.engine,
        [contentWithPut, contentWithoutPut, ...(isWritten ? [] : [beforeLastChange(initialHistory)])],
        prefixContents,
      ),
  ]
  const details = [
    text('engines.flipped', { position, path, ending: text('engines.duringUse') }),
    text('engines.thenUsed'),
  ]
  for (const step of steps) {
    // Continue after an error, because the engine must not return wrong data later either.
    const violation = await withTimeout(step()).catch(violationOfError)
    if (violation !== undefined) return judge.defectOf(violation, details)
  }
  await session.close({ flush: false }).catch(() => undefined)
  return undefined
}

/** The number of zero bytes from which a file counts as preallocated. Flipping bits in them would test nothing. */
const MIN_UNUSED_BYTES = 64 * 1024

function usedRanges(content: ByteStore): ReadonlyArray<{ readonly start: number; readonly length: number }> {
  const extents = extentsOf(content)
  const unusedBytes = extents.reduce((rest, { bytes }) => rest - bytes.length, content.size)
  if (unusedBytes < MIN_UNUSED_BYTES) return [{ start: 0, length: content.size }]
  return extents.map(({ position, bytes }) => ({
    start: position,
    length: bytes.findLastIndex((byte) => byte !== 0) + 1,
  }))
}

/** Chooses the positions to corrupt, evenly distributed over the used bytes of the engine's files. */
function chooseFlipTargets(disk: SimulatedDisk, random: SeededRandom, count: number): FlipTarget[] {
  const files = [...disk.sparseFiles()]
    .filter(([path]) => isEngineFile(path))
    .flatMap(([path, content]) => usedRanges(content).map((range) => [path, range] as const))
  const bytes = files.reduce((sum, [, { length }]) => sum + length, 0)
  const step = Math.max(1, bytes / count)
  const targets = []
  let before = 0
  let next = random.fraction() * step
  for (const [path, { start, length }] of files) {
    for (; next < before + length; next += step) targets.push({ path, position: start + Math.floor(next) - before })
    before += length
  }
  return targets
}

/**
 * Returns the first scan or get whose answer matches none of the allowed contents.
 * @throws the error of an engine that has detected the corruption
 */
async function findWrongData(engine: RawEngine, allowed: readonly EngineContent[]): Promise<Failure | undefined> {
  const failureUnlessAllowed = (operation: string, answers: readonly OperationResult[], actual: OperationResult) =>
    answers.some((expected) => isSameAnswer(expected, actual))
      ? undefined
      : {
          title: text('engines.flippedAnswer', { operation }),
          expected: formatOperationResult(answers[0]),
          actual: formatOperationResult(actual),
        }
  // Reading continues after an error, because the engine must not return wrong data elsewhere either.
  const errors: unknown[] = []
  const noteError = (thrown: unknown): undefined => {
    if (violationOfError(thrown) !== undefined) throw thrown
    errors.push(thrown)
  }
  for (const columnFamily of engine.columnFamilies) {
    const answers = allowed.map((content) => content.get(columnFamily) ?? [])
    const entries: KeyValue[] = []
    let isDetected = false
    try {
      for await (const entry of engine.iterate({ columnFamily })) entries.push(entry)
    } catch (thrown) {
      // An error detects the corruption in time only if the entries before it were right.
      isDetected = answers.some((answer) => isSameAnswer(answer.slice(0, entries.length), entries))
      if (isDetected) noteError(thrown)
    }
    const failure = isDetected ? undefined : failureUnlessAllowed(`scan ${columnFamily}`, answers, entries)
    if (failure !== undefined) return failure
    const keys = answers.flat().map(({ key }) => key)
    const step = Math.ceil(keys.length / MAX_GETS)
    for (const key of keys.filter((_, index) => index % step === 0)) {
      const values = answers.map((each) => [each.find((entry) => compareBytes(entry.key, key) === 0)?.value])
      const getFailure = await engine
        .get(key, { columnFamily })
        .then((value) => failureUnlessAllowed(`get ${columnFamily} ${bytesLiteral(key)}`, values, [value]), noteError)
      if (getFailure !== undefined) return getFailure
    }
  }
  if (errors.length > 0) throw errors[0]
  return undefined
}
