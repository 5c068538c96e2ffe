import { hexToBytes } from '#base/bytes/hex'
import { getOrInsert } from '#base/collections'
import { textOfBytes } from '#base/strings/visible-text'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { isClientCall } from '#database/tracing/common/stages'
import type { Text } from '#locales/text'

/** A stage of a traced transaction, with its messages as JSON. */
export interface TransactionStage {
  readonly stage: string
  /** The node on which the stage ran, or 0 for the client. */
  readonly nodeId: number
  readonly operation: string | undefined
  readonly regionId: number | undefined
  readonly cause?: Text
  readonly entry: { readonly regionId: number; readonly index: number } | undefined
  readonly before: ReadonlyArray<{ readonly json: string | undefined }>
  readonly after: ReadonlyArray<{ readonly json: string | undefined }>
}

/**
 * A row's state in a transaction. A `locked` row's lock holds the new value until the commit. `undone` means that the
 * write was rolled back.
 */
export type TransactionRowState = 'open' | 'locked' | 'committed' | 'undone'

/** A row that a traced transaction reads or writes. */
export interface TransactionRow {
  /** The row's key without its table, such as `anna`. */
  readonly key: string
  /** The row's region, or undefined until a store has received a request for the row. */
  readonly regionId: number | undefined
  readonly leaderId: number | undefined
  /** The value that the transaction has read, or undefined if it has not read the row or the row did not exist. */
  readonly before: string | undefined
  /** The value that the transaction writes, or undefined if it is not known yet or the row is deleted. */
  readonly after: string | undefined
  readonly state: TransactionRowState
  /** The last value that a store has rejected with a write conflict. It is kept when the transaction retries. */
  readonly refused?: { readonly storeId: number; readonly value: string } | undefined
  /** The stores that have saved the newest log entry of the transaction in this region. */
  readonly savedOn: readonly number[]
}

/** The state of a traced transaction, as reconstructed from its stages. */
export interface TransactionRows {
  /** The rows, in the order in which the transaction named them. */
  readonly rows: readonly TransactionRow[]
  /** The primary key, whose lock decides the outcome of the whole transaction. It is undefined until the prewrite. */
  readonly primaryKey: string | undefined
  /** The commit timestamp, or undefined until the client has chosen it. */
  readonly commitTs: bigint | undefined
}

interface Conflict {
  readonly write_conflict?: { readonly key?: string; readonly reason?: string }
}

/** The fields of a transaction request or response that this file reads. */
interface TransactionMessage {
  readonly key?: string
  readonly value?: string
  readonly keys?: readonly string[]
  readonly mutations?: ReadonlyArray<{ readonly op?: string; readonly key: string; readonly value?: string } | string>
  readonly primary_lock?: string
  readonly start_ts?: string
  readonly commit_ts?: string
  readonly one_pc_commit_ts?: string
  /** The reason why a request had no effect. */
  readonly error?: unknown
  readonly txn_result?: Conflict | readonly Conflict[]
  readonly keys_already_exist?: unknown
}

type MutableRow = { -readonly [Field in keyof Omit<TransactionRow, 'savedOn'>]: TransactionRow[Field] }

const rowStateAfter: Readonly<Partial<Record<string, TransactionRowState>>> = {
  TxnPrewrite: 'locked',
  TxnCommit: 'committed',
  TxnBatchRollback: 'undone',
}

/** Formats the keys and values of a trace for display. The trace has binary ones in hex. */
export interface TracedRowFormatter {
  keyOf(key: string): string
  textOf(key: string, value: string): string
}

const PLAIN_FORMATTER: TracedRowFormatter = { keyOf: userKeyOf, textOf: (_key, value) => value }

/** Reconstructs the state of a transaction's rows from the stages of its trace so far, which must be in order. */
export function transactionRows(stages: readonly TransactionStage[], formatter = PLAIN_FORMATTER): TransactionRows {
  let rows = new Map<string, MutableRow>()
  let startTs: string | undefined
  let primaryKey: string | undefined
  let commitTs: string | undefined
  /** The calls for which a store has changed locks but has not responded yet, by region and operation. */
  const changing = new Map<string, { readonly operation: string; readonly isApplied: boolean }>()
  const requestsByCall = new Map<string, TransactionMessage>()
  const refusalByKey = new Map<string, TransactionRow['refused']>()

  function rowOf(key: string): MutableRow {
    return getOrInsert(rows, key, () => {
      const unknownFields = { regionId: undefined, leaderId: undefined, before: undefined, after: undefined }
      return { key: formatter.keyOf(key), ...unknownFields, state: 'open' }
    })
  }

  function applyRequest(request: TransactionMessage): void {
    // A new start timestamp means that the transaction is retrying after a conflict.
    if (request.start_ts !== startTs) rows = new Map()
    startTs = request.start_ts
    primaryKey = request.primary_lock ?? primaryKey
    if (request.key !== undefined) rowOf(request.key)
    for (const mutation of request.mutations ?? []) {
      if (typeof mutation === 'string') continue
      rowOf(mutation.key).after =
        mutation.op === 'Delete' ? undefined : formatter.textOf(mutation.key, mutation.value ?? '')
    }
  }

  function applyResponse(operation: string, request: TransactionMessage, response: TransactionMessage): void {
    if ([response.error, response.txn_result, response.keys_already_exist].some((each) => each !== undefined)) return
    if (operation === 'TxnGet' && request.key !== undefined)
      rowOf(request.key).before = response.value && formatter.textOf(request.key, response.value)
    const state = response.one_pc_commit_ts === undefined ? rowStateAfter[operation] : 'committed'
    if (state === undefined) return
    for (const key of keysOf(request)) {
      const row = rows.get(key)
      if (row !== undefined) row.state = state
    }
  }

  for (const { stage, nodeId, operation = '', regionId, before, after, cause } of stages) {
    const callKey = `${regionId} ${operation}`
    if (stage === 'client.txnGet' || stage === 'client.prewrite') applyRequest(messageOf(before))
    else if (stage === 'service.validate') {
      const request = messageOf(before)
      requestsByCall.set(callKey, request)
      commitTs = request.commit_ts ?? commitTs
      for (const key of keysOf(request)) Object.assign(rows.get(key) ?? {}, { regionId, leaderId: nodeId })
    } else if (stage === 'rawEngine.columnFamily') {
      const isLeader = keysOf(requestsByCall.get(callKey) ?? {}).some((key) => rows.get(key)?.leaderId === nodeId)
      if (isLeader && cause?.parameters['family'] === 'lock') changing.set(callKey, { operation, isApplied: false })
    } else if (stage === 'closure.run') {
      if (changing.has(callKey)) changing.set(callKey, { operation, isApplied: true })
    } else if (stage === 'service.respond') {
      changing.delete(callKey)
      const response = messageOf(after)
      for (const key of conflictingKeysIn(response)) {
        const value = rows.get(key)?.after
        if (value !== undefined) refusalByKey.set(key, { storeId: nodeId, value })
      }
      applyResponse(operation, requestsByCall.get(callKey) ?? {}, response)
    }
  }
  for (const [callKey, { operation, isApplied }] of changing)
    if (isApplied) applyResponse(operation, requestsByCall.get(callKey) ?? {}, {})
  return {
    rows: [...rows].map(([key, row]) => ({ ...row, refused: refusalByKey.get(key), savedOn: savedOn(stages, row) })),
    primaryKey: primaryKey && formatter.keyOf(primaryKey),
    commitTs: commitTs === undefined ? undefined : BigInt(commitTs),
  }
}

/** Returns the keys of the rows that the client's last call among these stages is about. */
export function calledKeys(stages: readonly TransactionStage[], formatter = PLAIN_FORMATTER): readonly string[] {
  const call = stages.findLast(({ stage }) => isClientCall(stage))
  return keysOf(messageOf(call?.before ?? [])).map((key) => formatter.keyOf(key))
}

const messageOf = ([datum]: TransactionStage['before']): TransactionMessage =>
  datum?.json === undefined ? {} : (JSON.parse(datum.json) as TransactionMessage)

const conflictingKeysIn = ({ txn_result: result = [] }: TransactionMessage): readonly string[] =>
  [result]
    .flat()
    .flatMap(({ write_conflict: conflict }) => (conflict?.reason === 'Optimistic' ? (conflict.key ?? []) : []))

const keysOf = ({ key, keys = [], mutations = [] }: TransactionMessage): readonly string[] => [
  ...(key === undefined ? [] : [key]),
  ...keys,
  ...mutations.flatMap((mutation) => (typeof mutation === 'string' ? [] : mutation.key)),
]

/** Returns the user's part of a table key, which a trace has in hex. Other texts are returned unchanged. */
export function userKeyOf(key: string): string {
  const bytes = key.startsWith('\\x') ? hexToBytes(key) : undefined
  return bytes === undefined ? key : textOfBytes(bytes.subarray(USER_KEY_OFFSET))
}

/** Returns the stores that have saved the transaction's newest log entry in a row's region. */
function savedOn(stages: readonly TransactionStage[], { regionId, leaderId }: MutableRow): readonly number[] {
  const isOfRegion = ({ entry }: TransactionStage) => regionId !== undefined && entry?.regionId === regionId
  const index = stages.findLast(isOfRegion)?.entry?.index
  const first = stages.findIndex((each) => isOfRegion(each) && each.entry?.index === index && each.nodeId === leaderId)
  if (first < 0) return []
  const savingStages = stages.slice(first).filter(({ stage, nodeId, entry }) =>
    // A `log.sync` stage cannot be matched by index, because the disk does not know which entries it saves.
    nodeId === leaderId ? stage === 'log.sync' : stage === 'raft.ack' && entry?.index === index,
  )
  return [...new Set(savingStages.map(({ nodeId }) => nodeId))].sort((left, right) => left - right)
}
