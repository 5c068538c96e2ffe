import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { META_FAMILY } from '#database/engine/apply/raft-record'
import { DATA_FAMILIES } from '#database/engine/data-families'
import type { EngineContext } from '#database/engine/engine-context'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import type { RegionStateMachine } from '#database/engine/raft-kv/region-state-machine'
import { isTransactional } from '#database/engine/transactions/transaction-records'
import { rangeContains, rangeCovers, type KeyRange } from '#database/model/key-range'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { StoreNode } from '#database/store/store-node'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { AtomicCommitChecker } from './atomic-commit-checker'
import type { CoordinatorInvariants } from './coordinator-invariants'
import { whenDone, type ReportInvariantViolation } from './internal-invariants'

/** Matches the key of a replica's record, as `raftRecordKey` builds it. */
const RECORD_KEY = /^META_RAFT_(\d+)$/
const decoder = new TextDecoder()

export interface StoreInvariantParts {
  readonly nodeId: NodeId
  readonly store: StoreNode
  /** Returns the newest state machine of a region on this store. */
  readonly machineOf: (regionId: number) => RegionStateMachine | undefined
  /** Returns the greatest index of a region that any replica knows to be committed. */
  readonly committedIndex: (regionId: number) => number
  readonly coordinators: CoordinatorInvariants
  readonly outcomes: AtomicCommitChecker
  readonly report: ReportInvariantViolation
}

/** Checks each batch of commands right before the engine of a store gets it. */
export function watchWrites(engine: RawEngine, parts: StoreInvariantParts): void {
  const write = engine.write.bind(engine)
  engine.write = (batch, options) => {
    checkBatch(batch.operations, parts)
    return write(batch, options)
  }
}

function checkBatch(operations: readonly RawWriteOperation[], parts: StoreInvariantParts): void {
  const { nodeId, store, machineOf, coordinators, outcomes } = parts
  const data = operations.filter(({ columnFamily }) => DATA_FAMILIES.includes(columnFamily))
  // Check only batches of commands, which change data and then their replica's record. Splits, merges and snapshots
  // also change other records.
  const record = operations.at(-1)
  if (data.length !== operations.length - 1 || record?.kind !== 'put' || record.columnFamily !== META_FAMILY) return
  const region = store.regions.find(Number(RECORD_KEY.exec(decoder.decode(record.key))?.[1]))
  if (region === undefined || data.length === 0) return
  const textParameters = { node: text.node(nodeId), region: region.id }
  const report = (check: Parameters<ReportInvariantViolation>[0], message: Text) => {
    parts.report(check, message, nodeId, region.id)
  }
  if (region.frozen !== undefined) report('frozen-regions', text('violations.frozenWrite', textParameters))
  const range = encodeRange(region.range)
  const outside = data.find((operation) => !isWithin(range, operation))
  if (outside !== undefined) {
    const key = bytesToHex(outside.kind === 'delete-range' ? (outside.range.start ?? noBytes) : outside.key)
    report('writes-in-range', text('violations.outsideRange', { ...textParameters, key }))
  }
  const removedUntil = machineOf(region.id)?.safePoint ?? 0n
  const allowedSafePoint = isTransactional(region.range) ? coordinators.transactionSafePoint : coordinators.safePoint
  if (removedUntil > allowedSafePoint) {
    const safePoints = { timestamp: String(removedUntil), allowed: String(allowedSafePoint) }
    report('safe-points', text('violations.pastSafePoint', { ...textParameters, ...safePoints }))
  }
  const violation = outcomes.checkBatch(data)
  if (violation !== undefined) report('one-outcome', violation)
}

function isWithin(range: KeyRange, operation: RawWriteOperation): boolean {
  if (operation.kind !== 'delete-range') return rangeContains(range, operation.key)
  const { start, end } = operation.range
  return start !== undefined && end !== undefined && rangeCovers(range, { start, end })
}

/** Checks that a read sees all entries that were committed when it began, and respects the splits and freezes among them. */
export function watchReads({ nodeId, store, machineOf, committedIndex, report }: StoreInvariantParts): void {
  const { storage } = store
  /** Notes the commit index at the start of a read, and returns the check to run when the read happens. */
  const beginRead = ({ regionId, readMode }: EngineContext) => {
    const committed = allowsStaleReads(readMode) ? 0 : committedIndex(regionId)
    return (): void => {
      const index = machineOf(regionId)?.applied.last.index ?? committed
      if (index >= committed) return
      const message = text('violations.oldRead', { node: text.node(nodeId), region: regionId, index, committed })
      report('current-reads', message, nodeId, regionId)
    }
  }
  const engine = storage.engineOf({ id: 0, storeEngine: 'STORE_ENG_RAFT_STORE' })
  const newReader = engine.newReader.bind(engine)
  engine.newReader = (context) => {
    const check = beginRead(context)
    return whenDone(newReader(context), check)
  }
  const transactions = storage.transactionsOf({ id: 0, storeEngine: 'STORE_ENG_RAFT_STORE' })
  const readTransactions = transactions.readTransactions.bind(transactions)
  transactions.readTransactions = (context, scope, read) => {
    const check = beginRead(context)
    return readTransactions(context, scope, (reader) => {
      check()
      return read(reader)
    })
  }
  const newRegionReader = storage.newReader.bind(storage)
  storage.newReader = (context) => {
    const { region, epoch, readMode } = context
    const commitIndexAtStart = committedIndex(region.id)
    return whenDone(newRegionReader(context), () => {
      // A change that is committed during the read may count as happening after the read.
      if (allowsStaleReads(readMode) || (machineOf(region.id)?.snapshotsFrom ?? Infinity) > commitIndexAtStart) return
      const place = { node: text.node(nodeId), region: region.id }
      if (region.frozen !== undefined) report('frozen-regions', text('violations.frozenRead', place), nodeId, region.id)
      else if (region.epoch.version !== epoch.version)
        report('current-reads', text('violations.readAfterSplit', place), nodeId, region.id)
    })
  }
}

const allowsStaleReads = (mode: EngineContext['readMode']): boolean => mode === 'local' || mode === 'leader'
