import { LOCK_FILE_NAME } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { tracedWorkloads } from '#tools/workbench/operations/workloads'
import { WriteHistory } from '#tools/workbench/operations/write-history'
import { readsBootId } from '#tools/workbench/recording/boot-id'
import {
  candidateFaults,
  fileCallsIn,
  sortByDiversity,
  partialWriteFaults,
  type CallFault,
} from '#tools/workbench/recording/fault-injection'
import { straceProblem } from '#tools/workbench/recording/strace-problem'
import { mappedFileIn, parseTrace } from '#tools/workbench/recording/system-calls'
import type { Failure } from '#tools/workbench/run-events'
import { searchAtomicBatches } from '../atomic-batches'
import type { RunContext, WorkbenchRun } from '../run'
import type { CaseAttempt } from '../search'
import { generateForFaults } from './disk-faults'
import { InjectedFaultTest, relativeEnginePath, type ProcessSegment } from './injected-fault'

/** The number of faults that are injected into a mixed list, and into any other, even if the time is up. */
const minFaults = { mixed: 12, other: 2 }
/** The maximum number of faults for each random list, unless the user has chosen the seed. Other lists exercise other code. */
const MAX_FAULTS_PER_LIST = 40
/**
 * The maximum number of rounds to reproduce a finding. strace misses a call that has moved to another thread, as often
 * happens in Go.
 */
const MAX_ROUNDS = 8
/** The files that this program keeps next to those of the engine. */
const PROGRAM_FILES = ['engine.json', LOCK_FILE_NAME]

/** Tests engines that access their files directly: strace makes one of their system calls fail, then another. */
export const injectedFaults: WorkbenchRun = async (context) => {
  const problem = await straceProblem()
  if (problem !== undefined) return { skipped: problem }
  const search = new FaultSearch(context)
  const outcome = await searchAtomicBatches(context, {
    name: 'disk-faults',
    seedsPerRound: tracedWorkloads.length,
    generate: (random, seed) => generateForFaults(random, itemOfSeed(tracedWorkloads, seed), context.engine),
    refuses: ({ operations }) => (operations.every(canBeJudged) ? undefined : text('engines.notForFaults')),
    attempt: (list, seed) => search.attempt(list, seed),
  })
  return 'skipped' in outcome ? outcome : search.outcome(outcome.checks)
}

function canBeJudged(operation: EngineOperation): boolean {
  if (operation.kind === 'get' || operation.kind === 'scan') return operation.at === 'now'
  return ['write', 'flush', 'compact', 'reopen', 'kill'].includes(operation.kind)
}

interface PlannedFault {
  readonly segment: ProcessSegment
  readonly fault: CallFault
}

const faultKey = ({ segment, fault }: PlannedFault, position = fault.position): string =>
  [segment.start, fault.name, fault.path, fault.error, position].join(' ')

class FaultSearch {
  readonly #context: RunContext
  readonly #mappedFiles = new Set<string>()
  #triedFaultCount = 0
  #possibleFaultCount = 0
  #hasFailed = false
  /** The fault that has exposed a defect. Further attempts with this seed shrink the list, and need only similar faults. */
  #exposingFault: { readonly seed: number; readonly fault: CallFault } | undefined

  constructor(context: RunContext) {
    this.#context = context
  }

  outcome(checks: number): { readonly checks: number; readonly notes: readonly Text[] } | { readonly skipped: Text } {
    if (this.#triedFaultCount === 0 && !this.#hasFailed) return { skipped: text('engines.noFailedCall') }
    const notes = [text('engines.triedFaults', { count: this.#triedFaultCount, all: this.#possibleFaultCount })]
    if (this.#mappedFiles.size > 0)
      this.#context.reportGap(text('engines.mappedFaults', { files: [...this.#mappedFiles].join(', ') }))
    return { checks, notes }
  }

  /** Injects the planned faults one at a time until one exposes a defect. Later rounds retry those that missed. */
  async attempt(list: OperationList, seed: number): Promise<CaseAttempt> {
    const workDirectory = await this.#context.directory()
    const similar = this.#exposingFault?.seed === seed ? this.#exposingFault.fault : undefined
    const rounds = this.#context.operations !== undefined && similar === undefined ? MAX_ROUNDS : 1
    const injectedKeys = new Set<string>()
    const missedKeys = new Set<string>()
    // A file that never appears again has a different name in each run, so its faults are skipped.
    const unseenFiles = new Set<string>()
    for (let round = 1; round <= rounds; round += 1) {
      const plannedFaults = await this.#plan(list, workDirectory)
      if ('title' in plannedFaults) {
        this.#hasFailed = true
        return { checks: 1, failure: plannedFaults }
      }
      if (round === 1 && similar === undefined) this.#possibleFaultCount += plannedFaults.length
      const candidates = plannedFaults.filter(
        ({ fault }) => similar === undefined || (fault.name === similar.name && fault.error === similar.error),
      )
      for (const candidate of sortByDiversity(candidates, new SeededRandom(seed))) {
        if (similar === undefined && this.#hasTriedEnough(injectedKeys.size, seed)) break
        if (injectedKeys.has(faultKey(candidate)) || unseenFiles.has(candidate.fault.path)) continue
        if (round > 1 && !missedKeys.has(faultKey(candidate))) continue
        const test = new InjectedFaultTest(this.#context, candidate.segment, candidate.fault)
        const failure = await test.run()
        const position = test.failedPosition()
        if (position !== undefined && !injectedKeys.has(faultKey(candidate, position))) {
          injectedKeys.add(faultKey(candidate, position))
          if (similar === undefined) this.#triedFaultCount += 1
        }
        const wasFileAccessed = fileCallsIn(test.trace).some(({ paths }) => paths.includes(candidate.fault.path))
        if (!wasFileAccessed && position === undefined) unseenFiles.add(candidate.fault.path)
        else if (position !== candidate.fault.position) missedKeys.add(faultKey(candidate))
        if (failure === undefined) continue
        this.#exposingFault = { seed, fault: candidate.fault }
        this.#hasFailed = true
        return { checks: injectedKeys.size, failure }
      }
      if ([...missedKeys].every((key) => injectedKeys.has(key))) break
    }
    return { checks: injectedKeys.size, failure: undefined }
  }

  #hasTriedEnough(faultsOfList: number, seed: number): boolean {
    const remainingMs = this.#context.remainingMs()
    if (remainingMs === Infinity || this.#context.operations !== undefined) return false
    const min = itemOfSeed(tracedWorkloads, seed) === 'mixed' ? minFaults.mixed : minFaults.other
    return faultsOfList >= MAX_FAULTS_PER_LIST || (remainingMs <= 0 && faultsOfList >= min)
  }

  /** Runs the operations without a fault to learn which calls the engine makes, and returns the faults to inject. */
  async #plan(list: OperationList, workDirectory: string): Promise<readonly PlannedFault[] | Failure> {
    const isEnginePath = (path: string) => {
      const name = relativeEnginePath(workDirectory, path)
      return name !== undefined && !PROGRAM_FILES.some((programFile) => name.startsWith(programFile))
    }
    const plannedFaults: PlannedFault[] = []
    let segment: ProcessSegment = { list, workDirectory, start: 0, files: new Map(), history: new WriteHistory() }
    while (segment.start <= list.operations.length) {
      const test = new InjectedFaultTest(this.#context, segment, undefined)
      const failure = await test.run()
      if (failure !== undefined) return failure
      const faults = candidateFaults(fileCallsIn(test.trace), fileCallsIn(test.traceOfOpening).length, isEnginePath)
      segment = { ...segment, readsBootId: readsBootId(test.trace) }
      const filesBefore = segment.files
      const growthOf = (path: string) => {
        const name = relativeEnginePath(workDirectory, path) ?? path
        return (test.files.get(name)?.size ?? 0) - (filesBefore.get(name)?.size ?? 0)
      }
      const shortWriteFaults = this.#context.isExecutable ? partialWriteFaults(faults, growthOf) : []
      for (const fault of [...faults, ...shortWriteFaults]) plannedFaults.push({ segment, fault })
      for (const call of parseTrace(test.trace, ' mmap(')) {
        const name = relativeEnginePath(workDirectory, mappedFileIn(call.args) ?? '')
        if (name !== undefined) this.#mappedFiles.add(name)
      }
      segment = { list, workDirectory, start: test.operationIndex + 1, files: test.files, history: test.history }
    }
    return plannedFaults
  }
}
