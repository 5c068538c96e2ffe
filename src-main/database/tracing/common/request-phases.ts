import { isChangeOperation } from './change-steps'
import { isWithoutRaft, type StorageMode } from './request-engine'
import { isRead, phasesOf, type RequestPhase, type RequestStep } from './request-steps'

/** A phase as users see it. Regions without Raft have three of their own. */
export type ShownPhase = RequestPhase | 'find-store' | 'write' | 'delete'

/** Returns the name that a phase has on the engine of a request. A phase that does not exist there joins another one. */
export function shownPhaseOf(phase: RequestPhase, operation: string | undefined, storageMode: StorageMode): ShownPhase {
  if (storageMode === 'one-log' && phase === 'replicate') return 'log'
  if (!isWithoutRaft(storageMode) || isChangeOperation(operation)) return phase
  if (phase === 'find-leader') return 'find-store'
  if (phase === 'prove') return 'read'
  if (phase !== 'log' && phase !== 'replicate' && phase !== 'commit' && phase !== 'apply') return phase
  return operation?.includes('Delete') === true ? 'delete' : 'write'
}

/** Returns the phases of a request on its engine, in order. */
export function shownPhasesOf(operation: string | undefined, storageMode: StorageMode): readonly ShownPhase[] {
  return [...new Set(phasesOf(operation).map((phase) => shownPhaseOf(phase, operation, storageMode)))]
}

/** Returns the values of `RequestStep.number` that a request passes, or undefined if their order is not fixed. */
function stepNumbersOf(operation: string | undefined, storageMode: StorageMode, replicaCount: number) {
  if (isChangeOperation(operation) || operation === 'Transaction' || storageMode === 'added') return undefined
  if (isRead(operation)) return isWithoutRaft(storageMode) ? [1, 2, 4, 11] : [1, 2, 3, 4, 11]
  if (isWithoutRaft(storageMode)) return [1, 2, 10, 11]
  if (storageMode === 'one-log') return [1, 2, 3, 8, 10, 11]
  return replicaCount === 3 ? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16] : undefined
}

/**
 * Returns the place of a step among those of its request, from 1. It is undefined for transactions, for changes, for added
 * Engines, and for writes to two or to more than three replicas.
 */
export function stepPositionOf(
  step: RequestStep,
  operation: string | undefined,
  storageMode: StorageMode,
  replicaCount: number,
): { readonly number: number; readonly count: number } | undefined {
  const stepNumbers = stepNumbersOf(operation, storageMode, replicaCount)
  if (stepNumbers?.includes(step.number) !== true) return undefined
  return { number: stepNumbers.indexOf(step.number) + 1, count: stepNumbers.length }
}
