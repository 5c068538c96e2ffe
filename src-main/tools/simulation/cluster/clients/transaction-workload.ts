import { keyAfter } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { Transaction, TransactionOptions } from '#database/client/transactions/transaction'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { Errno } from '#proto/dingodb/error_pb'
import type { CheckName } from '#tools/simulation/common/rules'
import { SHORT_TTL_MS, transactionShapes, type TransactionShape } from '../actions'
import { TransactionHistory, type RecordedTransaction } from '../checks/transaction-history'
import { FINAL_READ_TIMEOUT_MS, OPERATION_TIMEOUT_MS, type ClientPool } from './client-pool'
import { partsOfValue } from './client-values'
import type { RequestLog } from './request-log'
import { splitPath, type WorkloadTable } from './workload-table'

const SEPARATOR = ' '
/** The character that ends the list in a row. The padding after it only makes the row longer. */
const LIST_END = '\n'
/** The value of the marker row after a list. It exists while the list's length is odd, so that deletions are tested too. */
const MARKER = new TextEncoder().encode('odd')
const MARKER_SUFFIX = '\0'
const LOCK_POLL_INTERVAL_MS = 1_000
/** The duration after which others may have ended a transaction, because its client seemed to be gone. */
const LONG_TRANSACTION_MS = 10_000

/** A key by its path, TABLE/KEY. */
export interface TransactionalKey {
  readonly path: string
  readonly key: Uint8Array
}

export interface AppendOptions {
  /** The shape of the transaction. By default, the shapes take turns. */
  readonly shape?: TransactionShape | undefined
  /** A pause between the last read and the commit. */
  readonly pauseMs?: number
  readonly timeoutMs?: number
  /** Whether the client may die or pause at any time. Its locks then get a short TTL. */
  readonly mayDie?: boolean
}

export interface TransactionWorkloadOptions {
  readonly clients: Pick<ClientPool, 'nameOf'>
  readonly log: RequestLog
  readonly clock: Clock
  /** Returns the GC safe point. Transactions that began before it may be refused. */
  readonly safePoint: () => bigint
  readonly report: (check: CheckName, description: Text) => void
}

/** The lists that a transaction has read, by path, or why it has failed. */
export type TransactionResult = ReadonlyMap<string, readonly string[]> | SandboxError

interface TransactionSpec {
  /** The value to append, or undefined if the transaction only reads. */
  readonly value?: string
  readonly isRolledBack?: boolean
  readonly mayDie?: boolean
  readonly options: TransactionOptions
  readonly run: (transaction: Transaction, lists: Map<string, readonly string[]>) => Promise<void>
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Runs list-append transactions, and records their history for checking. */
export class TransactionWorkload {
  readonly history = new TransactionHistory()
  /** The monotonic time until which a living client may keep locks on purpose. */
  holdsLocksUntilMs = 0
  readonly #options: TransactionWorkloadOptions
  readonly #usedKeys = new Map<string, TransactionalKey>()
  #shapeCounter = 0

  constructor(options: TransactionWorkloadOptions) {
    this.#options = options
  }

  /** Returns whether a transaction has named the key at this path. */
  uses(path: string): boolean {
    return this.#usedKeys.has(path)
  }

  /** Appends a value to several lists. */
  async append(
    client: ClusterClient,
    value: string,
    keys: readonly TransactionalKey[],
    { shape, pauseMs = 0, timeoutMs = OPERATION_TIMEOUT_MS, mayDie = false }: AppendOptions = {},
  ): Promise<TransactionResult> {
    const { beginning, length } = partsOfValue(value)
    const { isRolledBack = false, ...options }: TransactionOptions & { readonly isRolledBack?: boolean } =
      shape === undefined ? this.#nextShape() : transactionShapes[shape]
    const isPessimistic = options.isPessimistic === true
    return this.#runTransaction(client, keys, {
      value: beginning,
      isRolledBack,
      mayDie,
      options: { ...(mayDie && { lockLifeMs: SHORT_TTL_MS }), ...options, timeoutMs },
      run: async (transaction, lists) => {
        for (const { path, key } of keys) {
          const list = decodeList(await (isPessimistic ? transaction.lock(key) : transaction.get(key)))
          const row = encoder.encode([...list, beginning].join(SEPARATOR) + (length > 0 ? LIST_END.padEnd(length) : ''))
          if (shape !== undefined && list.length === 0) await transaction.insert(key, row)
          else await transaction.put(key, row)
          if (list.length % 2 === 0) await transaction.put(keyAfter(key), MARKER)
          else await transaction.delete(keyAfter(key))
          lists.set(path, list)
        }
        this.holdsLocksUntilMs = Math.max(this.holdsLocksUntilMs, this.#options.clock.monotonicMs() + pauseMs)
        if (pauseMs > 0) await client.clock.sleep(pauseMs)
      },
    })
  }

  /** Reads several lists in one snapshot. With `againMs`, it reads them again after that time, and compares. */
  async read(client: ClusterClient, keys: readonly TransactionalKey[], againMs?: number): Promise<TransactionResult> {
    return this.#runTransaction(client, keys, {
      options: {},
      run: async (transaction, lists) => {
        for (const { path, key } of keys) lists.set(path, decodeList(await transaction.get(key)))
        if (againMs === undefined) return
        await client.clock.sleep(againMs)
        for (const { path, key } of keys) {
          const before = lists.get(path)?.join(SEPARATOR) ?? ''
          const after = decodeList(await transaction.get(key)).join(SEPARATOR)
          if (after === before) continue
          const description = { start: String(transaction.startTs), key: path, before, after }
          this.#options.report('snapshot-isolation', text('violations.changedRead', description))
        }
      },
    })
  }

  /** Reads all lists of a table in one snapshot. */
  async readAll(client: ClusterClient, table: WorkloadTable): Promise<TransactionResult> {
    const pathOf = (key: string): string => `${table.name}/${key}`
    const knownKeys = [...this.#usedKeys.values()].filter(({ path }) => path.startsWith(pathOf('')))
    return this.#runTransaction(client, [], {
      options: {},
      run: async (transaction, lists) => {
        const scannedLists = new Map<string, readonly string[]>()
        const markedPaths = new Set<string>()
        for (const range of table.ranges()) {
          for await (const { key, value } of transaction.scan(range)) {
            const path = pathOf(table.decode(key) ?? '')
            if (path.endsWith(MARKER_SUFFIX)) markedPaths.add(path.slice(0, -MARKER_SUFFIX.length))
            else {
              this.#usedKeys.set(path, { path, key })
              scannedLists.set(path, decodeList(value))
            }
          }
        }
        if (table.isDropped) return
        for (const { path } of knownKeys) lists.set(path, [])
        for (const [path, list] of scannedLists) lists.set(path, list)
        for (const [path, list] of lists) this.#checkMarker(transaction, path, list, markedPaths.has(path))
      },
    })
  }

  /**
   * Runs a few uncontended transactions, reads all lists, and checks the history. Call it once the cluster has
   * recovered.
   * @param tableExists returns whether the table of a key still exists
   */
  async check(client: ClusterClient, tableExists: (path: string) => boolean): Promise<void> {
    const { report } = this.#options
    if (this.#usedKeys.size === 0) return
    await this.#resolveAbandonedLocks(client)
    const keys = [...this.#usedKeys.values()].filter(({ path }) => tableExists(path))
    for (const [index, shape] of (['optimistic', 'early', 'pessimistic'] as const).entries()) {
      const keyPair = keys.slice(index, index + 2)
      if (keyPair.length === 0) continue
      const result = await this.append(client, `last-${index}`, keyPair, { shape, timeoutMs: FINAL_READ_TIMEOUT_MS })
      if (!SandboxError.is(result)) continue
      const description = { keys: keyPair.map(({ path }) => path).join(', '), reason: result.fullText }
      report('no-needless-abort', text('violations.failsAlone', description))
    }
    const finalLists = new Map<string, readonly string[]>()
    while (finalLists.size < keys.length) await this.#readFinalLists(client, keys.slice(finalLists.size), finalLists)
    const violation = this.history.findViolation(finalLists)
    if (violation !== undefined) report('snapshot-isolation', violation)
    const needlessConflict = this.history.findNeedlessConflict()
    if (needlessConflict !== undefined) report('no-needless-abort', needlessConflict)
  }

  /**
   * Reads as many final lists as one snapshot allows. With many lists and a slow network, stores collect the snapshot
   * before the reads finish. No client writes any more, so the next snapshot is identical.
   */
  async #readFinalLists(
    client: ClusterClient,
    keys: readonly TransactionalKey[],
    finalLists: Map<string, readonly string[]>,
  ): Promise<void> {
    const transaction = await client.transactions.begin({ timeoutMs: FINAL_READ_TIMEOUT_MS })
    const initialSize = finalLists.size
    try {
      for (const { path, key } of keys) {
        const list = decodeList(await transaction.get(key))
        this.#checkMarker(transaction, path, list, (await transaction.get(keyAfter(key))) !== undefined)
        finalLists.set(path, list)
      }
    } catch (thrown) {
      const isCollected = isTooOld(thrown) && transaction.startTs <= this.#options.safePoint()
      if (!isCollected || finalLists.size === initialSize) throw thrown
    }
  }

  #checkMarker({ startTs }: Transaction, key: string, list: readonly string[], hasMarker: boolean): void {
    if ((list.length % 2 === 1) === hasMarker) return
    const description = { start: String(startTs), key, count: list.length }
    const id = hasMarker ? 'violations.lastingRow' : 'violations.missingRow'
    this.#options.report('snapshot-isolation', text(id, description))
  }

  /** Resolves the locks whose client is gone, as soon as they have expired. */
  async #resolveAbandonedLocks(client: ClusterClient): Promise<void> {
    const { clock, report } = this.#options
    const deadlineMs = clock.monotonicMs() + FINAL_READ_TIMEOUT_MS
    const { startTs } = await client.transactions.begin({ timeoutMs: FINAL_READ_TIMEOUT_MS })
    while ((await client.transactions.resolveLocks(startTs, { timeoutMs: FINAL_READ_TIMEOUT_MS })) < startTs) {
      if (clock.monotonicMs() >= deadlineMs) {
        report('no-leftovers', text('violations.lastingLocks', { seconds: FINAL_READ_TIMEOUT_MS / 1000 }))
        return
      }
      await clock.sleep(LOCK_POLL_INTERVAL_MS)
    }
  }

  #nextShape(): TransactionOptions {
    this.#shapeCounter += 1
    return { isPessimistic: this.#shapeCounter % 3 === 0, mayCommitEarly: this.#shapeCounter % 3 !== 2 }
  }

  /** Begins a transaction, runs its body, commits or rolls back, and records the outcome in the history and the log. */
  async #runTransaction(
    client: ClusterClient,
    keys: readonly TransactionalKey[],
    { value, isRolledBack = false, mayDie = false, options, run }: TransactionSpec,
  ): Promise<TransactionResult> {
    for (const usedKey of keys) this.#usedKeys.set(usedKey.path, usedKey)
    const { clients, log } = this.#options
    const keyNames = keys.map(({ path }) => splitPath(path)[1]).join(', ') || '*'
    const request = log.begin(clients.nameOf(client), value === undefined ? 'read' : 'append', keyNames, value)
    const beganAt = this.history.nextPosition()
    const beganAtMs = this.#options.clock.monotonicMs()
    let transaction: Transaction
    try {
      transaction = await client.transactions.begin({ timeoutMs: OPERATION_TIMEOUT_MS, ...options })
    } catch (thrown) {
      log.recordFailure(request, SandboxError.from(thrown))
      throw thrown
    }
    const { startTs } = transaction
    request.startTs = String(startTs)
    const readsNewest = options.isPessimistic === true
    const recorded = this.history.begin({ beganAt, value, startTs, readsNewest, keys: keys.map(({ path }) => path) })
    try {
      await run(transaction, recorded.lists)
      if (isRolledBack) await transaction.rollback()
      else recorded.commitTs = await transaction.commit()
      this.history.recordEnd(recorded, isRolledBack ? 'aborted' : 'committed')
      log.recordResponse(request, !isRolledBack)
      return recorded.lists
    } catch (thrown) {
      await transaction.rollback()
      const error = SandboxError.from(thrown)
      // A client that has died does not know the outcome either.
      const isOutcomeUnknown = error.code === 'CLIENT_OUTCOME_UNKNOWN' || error.code === 'CLIENT_CLOSED'
      this.history.recordEnd(recorded, isOutcomeUnknown ? 'unknown' : 'aborted')
      log.recordFailure(request, error, isOutcomeUnknown)
      if (!SandboxError.is(thrown)) throw thrown
      const mayHaveExpired =
        options.lockLifeMs !== undefined || this.#options.clock.monotonicMs() - beganAtMs >= LONG_TRANSACTION_MS
      this.#checkFailure(recorded, error, mayHaveExpired)
      return error
    } finally {
      // A client that has died leaves its locks, also those of an asynchronous commit.
      if (!mayDie) {
        void transaction.finished.then(() => {
          this.history.recordRelease(recorded)
        })
      }
    }
  }

  /**
   * Checks that a transaction's error is justified, and notes whether it was a conflict.
   * @param mayHaveExpired whether others may have rolled the transaction back because its locks expired
   */
  #checkFailure(transaction: RecordedTransaction, error: SandboxError, mayHaveExpired: boolean): void {
    const { startTs } = transaction
    if (isTooOld(error) && startTs > this.#options.safePoint()) {
      const description = text('violations.transactionTooEarlyGone', { start: String(startTs), reason: error.fullText })
      this.#options.report('repeatable-reads', description)
    }
    const isConflict = error.code === 'CLIENT_CONFLICT' || error.code === 'CLIENT_KEY_EXISTS'
    // On stores with DingoDB's defects, the client gives up if a request that it has repeated could still arrive.
    transaction.hasConflicted = isConflict && !mayHaveExpired && error.details['isPrecaution'] !== true
  }
}

const decodeList = (value: Uint8Array | undefined): readonly string[] =>
  value === undefined ? [] : (decoder.decode(value).split(LIST_END, 1)[0] ?? '').split(SEPARATOR)

/** Whether a store has refused a request for its age. It refuses a commit or a status check as an illegal parameter. */
function isTooOld(thrown: unknown): boolean {
  const errno = errnoOf(thrown)
  return errno === Errno.ETXN_LT_GC_SAFE_POINT || errno === Errno.EILLEGAL_PARAMTETERS
}
