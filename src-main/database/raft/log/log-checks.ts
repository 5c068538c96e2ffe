import { SandboxError, type ErrorDetails } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { Entry } from '../core/model/entry'
import type { HardState } from '../core/model/storage'
import type { LogPositions } from './log-positions'
import { MAX_PAYLOAD_BYTES } from './log-record'
import type { LogUpdate } from './raft-log-store'

/** Returns the error for an index before the start of the log. */
export function compactedError(index: number, firstIndex: number): SandboxError {
  return new SandboxError('RAFT_LOG_COMPACTED', text('dataErrors.compacted', { index, first: firstIndex }), {
    details: { index, firstIndex },
  })
}

/** Returns the error for an index after the end of the log. */
export function outOfRangeError(index: number, lastIndex: number): SandboxError {
  return new SandboxError('RAFT_LOG_OUT_OF_RANGE', text('dataErrors.noEntry', { index, last: lastIndex }), {
    details: { index, lastIndex },
  })
}

/**
 * Checks that the log has all entries in `[low, high)`.
 * @throws SandboxError RAFT_LOG_COMPACTED, RAFT_LOG_OUT_OF_RANGE, INVALID_ARGUMENT
 */
export function checkIndexRange(low: number, high: number, firstIndex: number, lastIndex: number): void {
  if (low > high) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.entryRange', { low, high }), { details: { low, high } })
  }
  if (low < firstIndex) throw compactedError(low, firstIndex)
  if (high > lastIndex + 1) throw outOfRangeError(high - 1, lastIndex)
}

/**
 * Checks that the log can be compacted up to an index.
 * @throws SandboxError INVALID_ARGUMENT, RAFT_LOG_OUT_OF_RANGE
 */
export function checkCompaction(lastIndexToDrop: number, lastIndex: number): void {
  if (!Number.isSafeInteger(lastIndexToDrop)) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.compactionIndex', { lastIndexToDrop }))
  }
  if (lastIndexToDrop > lastIndex) throw outOfRangeError(lastIndexToDrop, lastIndex)
}

/** Returns the first entries that fit into `maxBytes`, but at least one. */
export function limitBytes(entries: readonly Entry[], maxBytes: number): readonly Entry[] {
  let bytes = 0
  for (const [position, entry] of entries.entries()) {
    bytes += entry.data.length
    if (bytes > maxBytes && position > 0) return entries.slice(0, position)
  }
  return entries
}

const invalidUpdate = (reason: Text, details: ErrorDetails): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('nodeErrors.logUpdate', { reason }), {
    details,
  })

/**
 * Checks that an update keeps Raft's invariants: no gaps, no falling terms, no replaced commits and no second vote.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkUpdate(
  positions: Pick<LogPositions, 'mark' | 'lastIndex' | 'term'>,
  currentState: HardState,
  update: LogUpdate,
): void {
  const { reset, entries = [], hardState } = update
  if (reset !== undefined) checkIndexAndTerm(text('damageReasons.update.snapshot'), reset.index, reset.term)
  if (reset !== undefined && reset.index < currentState.commit) {
    throw invalidUpdate(text('damageReasons.update.snapshotBeforeCommit'), {
      snapshotIndex: reset.index,
      commit: currentState.commit,
    })
  }
  const mark = reset ?? positions.mark
  const oldLastIndex = reset?.index ?? positions.lastIndex
  const newLastIndex = checkEntries(entries, mark.index, oldLastIndex, currentState.commit, (index) =>
    index === mark.index ? mark.term : positions.term(index),
  )
  if (hardState !== undefined) checkHardState(currentState, hardState)
  const { commit } = hardState ?? currentState
  if (commit > newLastIndex)
    throw invalidUpdate(text('damageReasons.update.commitAfterEnd'), { commit, lastIndex: newLastIndex })
}

function checkIndexAndTerm(subject: Text, index: number, term: number): void {
  if (Number.isSafeInteger(index) && index >= 0 && Number.isSafeInteger(term) && term >= 0) return
  throw invalidUpdate(text('damageReasons.update.indexAndTerm', { subject }), { index, term })
}

/** Checks that the entries can continue the log, and returns the last index after the update. */
function checkEntries(
  entries: readonly Entry[],
  markIndex: number,
  lastIndex: number,
  commit: number,
  termAt: (index: number) => number,
): number {
  const firstEntry = entries[0]
  if (firstEntry === undefined) return lastIndex
  checkIndexAndTerm(text('damageReasons.update.entry'), firstEntry.index, firstEntry.term)
  if (firstEntry.index > lastIndex + 1)
    throw invalidUpdate(text('damageReasons.update.gap'), { firstIndex: firstEntry.index, lastIndex })
  if (firstEntry.index <= markIndex)
    throw invalidUpdate(text('damageReasons.update.covered'), { firstIndex: firstEntry.index, markIndex })
  if (firstEntry.index <= commit)
    throw invalidUpdate(text('damageReasons.update.replacesCommitted'), { firstIndex: firstEntry.index, commit })
  let previousTerm = termAt(firstEntry.index - 1)
  let expectedIndex = firstEntry.index
  for (const { index, term, data } of entries) {
    checkIndexAndTerm(text('damageReasons.update.entry'), index, term)
    if (index !== expectedIndex)
      throw invalidUpdate(text('damageReasons.update.notConsecutive'), { index, expectedIndex })
    if (term < previousTerm) throw invalidUpdate(text('damageReasons.update.lowerTerm'), { index, term, previousTerm })
    if (data.length > MAX_PAYLOAD_BYTES)
      throw invalidUpdate(text('damageReasons.update.longEntry'), {
        index,
        bytes: data.length,
        maxBytes: MAX_PAYLOAD_BYTES,
      })
    previousTerm = term
    expectedIndex += 1
  }
  return expectedIndex - 1
}

function checkHardState(currentState: HardState, nextState: HardState): void {
  checkIndexAndTerm(text('damageReasons.update.hardState'), nextState.commit, nextState.term)
  if (!Number.isSafeInteger(nextState.vote) || nextState.vote < 0)
    throw invalidUpdate(text('damageReasons.update.vote'), { vote: nextState.vote })
  if (nextState.term < currentState.term)
    throw invalidUpdate(text('damageReasons.update.termDecreases'), {
      term: nextState.term,
      currentTerm: currentState.term,
    })
  if (nextState.commit < currentState.commit)
    throw invalidUpdate(text('damageReasons.update.commitDecreases'), {
      commit: nextState.commit,
      currentCommit: currentState.commit,
    })
  if (nextState.term === currentState.term && currentState.vote !== 0 && nextState.vote !== currentState.vote) {
    throw invalidUpdate(text('damageReasons.update.secondVote'), {
      term: nextState.term,
      vote: nextState.vote,
      currentVote: currentState.vote,
    })
  }
}
