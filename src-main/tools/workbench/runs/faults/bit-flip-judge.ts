import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { Failure } from '#tools/workbench/run-events'
import { guaranteesIntegrity } from '../applicable-runs'
import type { RunContext } from '../run'

/** How the engine has left the files whose bits are flipped. */
export type Ending = 'notClosed' | 'wasClosed'

/** A failure that a bit flip has caused, and the capability with which an engine guarantees to prevent it. */
export interface IntegrityViolation {
  readonly guarantee: 'verifiesReads' | 'reportsDamagedLog'
  readonly failure: Failure
}

/**
 * Decides whether the effect of a bit flip is a defect: only if the engine guarantees to prevent it. For example,
 * SQLite, LMDB and redb do not verify each read, and LevelDB drops a corrupt end of its log.
 */
export class BitFlipJudge {
  readonly #context: RunContext
  readonly #untestedEndings = new Set<Ending>()
  #flipCount = 0
  /** Whether the engine guarantees anything about damaged files. */
  readonly hasGuarantee: boolean
  /** Whether there was a failure that the engine does not guarantee to prevent. */
  hasExcused = false

  constructor(context: RunContext) {
    this.#context = context
    this.hasGuarantee = guaranteesIntegrity(context.engine)
  }

  /** Reports that the engine fails on such files even without damage. If it has a guarantee, the run is then incomplete. */
  reportUntested(ending: Ending, reason: TextValue): void {
    // Reasons often name a temporary directory, so only the first is shown.
    if (this.#untestedEndings.has(ending)) return
    this.#untestedEndings.add(ending)
    const gap = text('engines.failsUndamaged', { ending: text(`engines.${ending}`), reason })
    if (this.hasGuarantee) this.#context.reportGap(gap)
    else {
      this.hasExcused = true
      this.#context.note(gap)
    }
  }

  /** Reports that the engine is about to use a corrupt file. Unless it verifies its reads, a crash or hang is then excused. */
  begin(operation: Text): void {
    const { engine, doing } = this.#context
    this.#flipCount += 1
    const excuse = { note: notGuaranteed('verifiesReads'), checks: this.#flipCount }
    doing(() => operation, engine.declared.verifiesReads === true ? undefined : excuse)
  }

  /**
   * Returns the failure if the engine declares the violated guarantee, and otherwise reports it as a note.
   * @param details explanatory lines, of which the first says which bit was flipped
   */
  defectOf({ guarantee, failure }: IntegrityViolation, details: readonly Text[]): Failure | undefined {
    const { engine, note } = this.#context
    if (engine.declared[guarantee] === true) return { ...failure, details }
    this.hasExcused = true
    const parts = { flipped: details[0] ?? '', excuse: notGuaranteed(guarantee) }
    note(guarantee === 'verifiesReads' ? text('engines.unverifiedNote', parts) : text('engines.droppedLogNote', parts))
    return undefined
  }
}

const notGuaranteed = (capability: IntegrityViolation['guarantee']): Text => text('engines.notPromised', { capability })
