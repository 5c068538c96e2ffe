import { create } from '@bufbuild/protobuf'
import type { ReplicaReport, ReplicaState } from '#database/cluster/node/node-events'
import type { RaftEvent } from '#database/raft/core/model/event'
import { LogEntrySchema } from '#proto/sandbox/inspection_pb'
import type { TableNames } from '../keys/key-view'
import { summarizeLogEntry, type LogEntrySummary } from './log-entry'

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
