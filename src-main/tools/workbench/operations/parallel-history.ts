// Judges operations that ran on an engine at the same time. Each write sets or deletes a whole group of keys, and the
// length of its values identifies it. So a group behaves like one register, and the history can be checked for
// linearizability.
//
// `findRace` first checks that each read sees one value in all keys of a group, and that a snapshot keeps its answers.
// Then it checks the history of the registers. A read from a snapshot may take effect from the moment at which the
// snapshot was requested. To explain a wrong answer, it tries each value of the group in its place, and lists those
// that would fit.
//
// `findLostWrite` judges the content after a power loss. Flushes and synced writes that have returned, and the writes
// that survived, are anchors: no group may be older than a write that returned before an anchor was called.

import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { pushAll } from '#base/collections'
import {
  type OperationResult,
  type EngineOperation,
  makesDurable,
  fullScanOf,
} from '#database/raw-engines/operations/operation'
import { formatOperationResult, bytesLiteral, formatOperation } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { checkHistory } from '#tools/simulation/linearizability/check'
import {
  keyValueModel,
  type KeyValueInput,
  type KeyValueOutput,
} from '#tools/simulation/linearizability/models/key-value'
import type { CompletedOperation, ClientOperation } from '#tools/simulation/linearizability/operation'
import type { Failure } from '../run-events'
import type { EngineContent } from './content'
import { groupOf, keyCountsByGroup } from './generate-concurrent'

/** One executed operation of `generateConcurrent`. Its times are event numbers. */
export interface RecordedCall {
  readonly operation: EngineOperation
  readonly calledAt: number
  /** The event number of the return, or Infinity while the call is in flight. */
  returnedAt: number
  answer: OperationResult
}

/** The value of a key group, identified by its length. It is null if the keys are absent, and undefined if they disagree. */
type GroupValue = string | null | undefined

const MAX_CHECKER_MEMORY_BYTES = 16 * 1024 * 1024

/** A wrong answer among concurrent operations. */
export interface Race extends Failure {
  /** The index of the call that got the wrong answer. */
  readonly wrongCall: number
}

/** Returns a read whose answer no order of the concurrent operations explains, if there is one. */
export function findRace(calls: readonly RecordedCall[]): Race | undefined {
  const history: Array<CompletedOperation<KeyValueInput, KeyValueOutput>> = []
  const snapshots = new Map<number, RecordedCall>()
  const valuesBySnapshot = new Map<string, GroupValue>()
  for (const [index, call] of calls.entries()) {
    const { operation, returnedAt, answer } = call
    const addToHistory = (calledAt: number, input: KeyValueInput, output: KeyValueOutput) =>
      history.push({ outcome: 'known', client: String(index), input, output, calledAt, returnedAt })
    const raceOf = (title: 'partOfBatchRead' | 'snapshotChanges', expected: Text): Race => {
      const name = text(`engines.${title}`, { operation: formatOperation(operation) })
      return { title: name, expected, actual: formatOperationResult(answer), wrongCall: index }
    }
    if (operation.kind === 'write') addToHistory(call.calledAt, toRegisterInput(operation), true)
    if (operation.kind === 'snapshot') snapshots.set(operation.snapshot, call)
    if (operation.kind !== 'get' && operation.kind !== 'scan') continue
    for (const [group, value] of groupValuesOf(operation, answer)) {
      if (value === undefined) return raceOf('partOfBatchRead', text('engines.sameValue'))
      const key = String(group)
      if (operation.at === 'now') {
        addToHistory(call.calledAt, { kind: 'get', key }, value)
        continue
      }
      const snapshotKey = `${operation.at} ${key}`
      if (!valuesBySnapshot.has(snapshotKey))
        addToHistory(snapshots.get(operation.at)?.calledAt ?? call.calledAt, { kind: 'get', key }, value)
      else if (valuesBySnapshot.get(snapshotKey) !== value) return raceOf('snapshotChanges', text('engines.sameAnswer'))
      valuesBySnapshot.set(snapshotKey, value)
    }
  }
  const { partitions } = checkHistory(keyValueModel, history, { memoryBytes: MAX_CHECKER_MEMORY_BYTES })
  const failedPartition = partitions.find((partition) => partition.verdict === 'not-linearizable')
  if (failedPartition?.verdict !== 'not-linearizable') return undefined
  const wrongCall = Number(failedPartition.blocked.client)
  const { operation, answer } = calls[wrongCall] as RecordedCall
  return {
    title: text('engines.noOrder', { operation: formatOperation(operation) }),
    ...possibleAnswers(calls, failedPartition.operations, failedPartition.blocked),
    actual: formatOperationResult(answer),
    wrongCall,
  }
}

type GroupCall = ClientOperation<KeyValueInput, KeyValueOutput>

/**
 * Returns the answers that would have been correct for a read, and how its actual answer differs.
 * @param history the operations on the group that was read
 */
function possibleAnswers(
  calls: readonly RecordedCall[],
  history: readonly GroupCall[],
  read: GroupCall,
): Pick<Failure, 'expected' | 'details'> {
  const { operation, answer, calledAt, returnedAt } = calls[Number(read.client)] as RecordedCall
  const group = Number(read.input.key)
  const writes = calls.filter(
    (call) => call.operation.kind === 'write' && toRegisterInput(call.operation).key === String(group),
  )
  const writeOf = (value: KeyValueOutput) => writes.find((write) => valueOf(toRegisterInput(write.operation)) === value)
  // Leave out later reads, because their answers may be wrong too.
  const earlierCalls = history.filter(
    (groupCall) =>
      groupCall.calledAt < returnedAt &&
      (groupCall.input.kind !== 'get' || (groupCall.outcome === 'known' && groupCall.returnedAt < returnedAt)),
  )
  const values = new Set([...writes.map((write) => valueOf(toRegisterInput(write.operation)) ?? null).reverse(), null])
  const possibleValues = [...values].filter((output) => {
    const trialRead: GroupCall = { ...read, outcome: 'known', output, returnedAt }
    return (
      checkHistory(keyValueModel, [...earlierCalls, trialRead], { memoryBytes: MAX_CHECKER_MEMORY_BYTES }).verdict ===
      'linearizable'
    )
  })
  const [expected = '', ...others] = possibleValues.map((value) =>
    formatOperationResult(answerWith(operation, answer, group, writeOf(value)?.operation)),
  )
  const formatKeys = (value: KeyValueOutput) =>
    (operation.kind === 'get'
      ? operation.keys
      : putsVisibleTo(operation, writeOf(value)?.operation).map(({ key }) => key)
    )
      .map(bytesLiteral)
      .join(' ')
  const actualValue = groupValuesOf(operation, answer).get(group) ?? null
  const sourceWrite = writeOf(actualValue)
  const isOlder = writes.some(
    (write) => write.returnedAt < calledAt && sourceWrite !== undefined && sourceWrite.returnedAt < write.calledAt,
  )
  const [correctValue = null] = possibleValues
  const difference =
    actualValue === null
      ? [text('engines.missingRows', { keys: formatKeys(correctValue) })]
      : correctValue === null
        ? [text('engines.surplusRows', { keys: formatKeys(actualValue) })]
        : isOlder
          ? [text('engines.olderRows', { keys: formatKeys(actualValue) })]
          : []
  return {
    expected,
    details: [...difference, ...others.map((alternative) => text('engines.alsoPossible', { answer: alternative }))],
  }
}

/** Returns the answer that a read would have had if it had seen this write of a group. */
function answerWith(
  operation: EngineOperation,
  answer: OperationResult,
  group: number,
  write: EngineOperation | undefined,
): OperationResult {
  const entries = putsVisibleTo(operation, write)
  if (operation.kind === 'get') {
    return operation.keys.map((key) => entries.find((entry) => compareBytes(entry.key, key) === 0)?.value)
  }
  const otherEntries = (answer as readonly KeyValue[]).filter(({ key }) => groupOf(key) !== group)
  const sortedEntries = [...otherEntries, ...entries].sort((left, right) => compareBytes(left.key, right.key))
  return operation.kind === 'scan' && operation.reverse ? sortedEntries.reverse() : sortedEntries
}

/** Returns the puts of a write that are in the column family of a read. */
const putsVisibleTo = (read: EngineOperation, write: EngineOperation | undefined): readonly KeyValue[] =>
  write?.kind === 'write' && 'columnFamily' in read
    ? write.changes.flatMap((change) =>
        change.kind === 'put' && change.columnFamily === read.columnFamily ? [change] : [],
      )
    : []

/**
 * Checks the content that a power loss has left. Concurrent writes may take effect in any order, but a lost write must
 * not precede one that is durable or has survived.
 * @param lostAt the event number of the power loss
 */
export function findLostWrite(
  calls: readonly RecordedCall[],
  lostAt: number,
  content: EngineContent,
): Failure | undefined {
  const writes = calls.filter(({ operation, calledAt }) => operation.kind === 'write' && calledAt < lostAt)
  /** The calls that imply durability: every write that returned before one of them was called must survive. */
  const anchors = calls.filter(({ operation, returnedAt }) => returnedAt < lostAt && makesDurable(operation))
  const candidatesByGroup = new Map<number, readonly RecordedCall[]>()
  for (const [columnFamily, entries] of content) {
    for (const [group, value] of groupValuesOf(fullScanOf(columnFamily), entries)) {
      const candidates = writes.filter(({ operation }) => {
        const input = toRegisterInput(operation)
        return input.key === String(group) && valueOf(input) === value
      })
      if (value === undefined || (value !== null && candidates.length === 0)) {
        return {
          title: text('engines.partOfBatch'),
          expected: text('engines.sameValue'),
          actual: formatOperationResult(entries),
        }
      }
      candidatesByGroup.set(group, candidates)
      if (value !== null) pushAll(anchors, candidates)
    }
  }
  for (const [group, candidates] of candidatesByGroup) {
    const isRequired = (write: RecordedCall) =>
      anchors.some((anchor) => write.returnedAt < anchor.calledAt || (write === anchor && write.returnedAt < lostAt))
    const required = writes.filter(
      (write) => toRegisterInput(write.operation).key === String(group) && isRequired(write),
    )
    const isOlder = (one: RecordedCall | undefined) => required.some((write) => (one?.returnedAt ?? 0) < write.calledAt)
    const [lostWrite] = required
    // Without a value, the group may never have been written.
    const isEmpty = candidates.every(({ operation }) => valueOf(toRegisterInput(operation)) === null)
    const possibleWrites = isEmpty ? [undefined, ...candidates] : candidates
    if (lostWrite === undefined || !possibleWrites.every(isOlder)) continue
    return {
      title: text('engines.lostParallelWrite', { operation: formatOperation(lostWrite.operation) }),
      expected: text('engines.thatWrite'),
      actual: formatOperationResult(content.get('default')),
    }
  }
  return undefined
}

function toRegisterInput(operation: EngineOperation): KeyValueInput & { readonly kind: 'put' | 'delete' } {
  const change = operation.kind === 'write' ? operation.changes[0] : undefined
  if (change?.kind === 'put')
    return { kind: 'put', key: String(groupOf(change.key)), value: String(change.value.length) }
  const key = change?.kind === 'delete' ? change.key : change?.range.start
  return { kind: 'delete', key: String(groupOf(key ?? new Uint8Array(0))) }
}

const valueOf = (input: ReturnType<typeof toRegisterInput>): GroupValue => (input.kind === 'put' ? input.value : null)

/** Returns the value that a read saw in each key group that it covers. */
function groupValuesOf(operation: EngineOperation, answer: OperationResult): ReadonlyMap<number, GroupValue> {
  const values = new Map<number, GroupValue>()
  for (const [group, keyCount] of keyCountsByGroup(operation)) {
    const readValues =
      operation.kind === 'get'
        ? (answer as ReadonlyArray<Uint8Array | undefined>)
        : (answer as readonly KeyValue[]).filter(({ key }) => groupOf(key) === group).map(({ value }) => value)
    const lengths = new Set(readValues.map((value) => (value === undefined ? null : String(value.length))))
    if (readValues.length < keyCount) lengths.add(null)
    values.set(group, lengths.size === 1 ? [...lengths][0] : undefined)
  }
  return values
}
