import { create } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import type { ReplicaReport, ReplicaState, RowReport, WatchedRow } from '#database/cluster/node/node-events'
import type { RaftEvent } from '#database/raft/core/model/event'
import { LogEntrySchema } from '#proto/sandbox/inspection_pb'
import { userKeyText, type TableNames } from '../keys/key-view'
import { formatValue, summarizeLogEntry, type LogEntrySummary } from './log-entry'

/** An event in the Raft group of a region. The node ids in it are store ids. */
export type ReplicaEvent = RaftEvent

/** The state of a watched region's replica right after a change. */
export interface ReplicaMoment extends ReplicaState, Pick<ReplicaReport, 'regionId' | 'event' | 'silentMs'> {
  readonly storeId: number
  /** The wall time of the change. */
  readonly atMs: number
  /** The last entries of the replica's log. */
  readonly entries: readonly LogEntrySummary[]
}

/** Prepares a store's report for the page, with readable keys and values. */
export function replicaMoment(storeId: number, atMs: number, report: ReplicaReport, tables: TableNames): ReplicaMoment {
  const { regionId, event, silentMs, state } = report
  const entries = report.entries.map((entry) => summarizeLogEntry(create(LogEntrySchema, entry), tables))
  return { ...state, regionId, storeId, atMs, event, silentMs, entries }
}

/** A row as a store's card shows it. `value` is undefined if the raw engine has no such row. */
export interface RowText {
  readonly key: string
  readonly value: string | undefined
  readonly isLocked: boolean
}

/** Decodes the key and the value of a stored row. */
export function rowText(
  key: Uint8Array,
  { value, isLocked }: NonNullable<RowReport['row']>,
  tables: TableNames,
): RowText {
  return { key: userKeyText(key, tables), value: value && formatValue(key, value, tables), isLocked }
}

/** A watched row in the raw engine of one store. `text` is undefined if the row cannot be read. */
export interface RowMoment extends WatchedRow {
  readonly storeId: number
  readonly text: RowText | undefined
}

/** Prepares a store's report of a row for the page. */
export function rowMoment(storeId: number, { regionId, key, row }: RowReport, tables: TableNames): RowMoment {
  return { storeId, regionId, key, text: row && rowText(hexToBytes(key) ?? noBytes, row, tables) }
}
