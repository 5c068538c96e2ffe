import { computed, ref, shallowReactive, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { toApiError } from '#renderer/services/connection/api-client'
import { notice, type Notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'
import { useInView } from '#renderer/ui/in-view'
import { keyInSentence } from '#renderer/ui/values/key-parts'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { TableChoice } from '../data-route'
import { usePendingChanges, type ChangeFailure, type PendingChange, type PendingRow } from '../pending-changes'

/** The number of requests that are sent concurrently. */
const BATCH_SIZE = 8

/** The addition, edit or deletion of a row, which `putBack` undoes. */
export interface RowChange {
  readonly key: KeyView
  readonly putBack: () => Promise<'restored' | 'rewritten' | 'expired' | 'changed'>
  readonly isAddition?: boolean
  readonly losesExpiry?: boolean
  /** Whether the write got no answer, so that it may or may not have happened. */
  readonly isUnconfirmed?: boolean
}

/** A row with the function that computes its new value from the stored one. */
export interface RowOverwrite {
  readonly key: KeyView
  readonly encode: () => Promise<{ readonly before: Uint8Array; readonly value: Uint8Array }>
}

/** A change that the user can undo, even before it is saved. */
interface UndoEntry {
  readonly pending: PendingChange
  /** The rows as the user saw them before. */
  readonly before: readonly PendingRow[]
  /** Resolves to the rows that were changed. */
  readonly done: Promise<readonly RowChange[]>
  /** Whether rows may have been changed. The user can then undo them even after discarding the rest. */
  hasWritten?: boolean
}

/** The means with which the work of a queued change reports. */
export interface QueuedChange {
  readonly table: ChangedTable
  readonly pending: PendingChange
  /** Keeps the change on the screen as unsaved. */
  readonly fail: (failure: ChangeFailure) => void
  readonly undoIt: () => void
}

/** The changes of one table, or of the list of all keys. */
interface ChangedTable {
  readonly id: TableChoice | undefined
  /** The changes, the latest last. Queued and failed ones are among them, so an undo never depends on an answer. */
  readonly undoStack: UndoEntry[]
  /** Runs a task after all earlier ones. It resolves to undefined if another cluster, which may have the same keys, is open by then. */
  readonly run: <Result>(task: () => Promise<Result>) => Promise<Result | undefined>
  readonly isShown: () => boolean
  /** Shows a notice, which names the table whenever that is not shown. */
  readonly notify: (shown: Notice) => void
}

export type RowChanges = ReturnType<typeof useRowChanges>

/** The errors after which an undo is not tried again: the store has removed the old value, or the table is gone. */
const FINAL_ERRORS: ReadonlySet<string> = new Set(['CLIENT_NOT_FOUND', 'CLIENT_NO_REGION'])

/** Returns the error for a row that has changed since it was listed. Other rows of the same change may have been written. */
export const conflictError = (key: KeyView): SandboxError =>
  new SandboxError('CLIENT_CONFLICT', text('data.grid.changedMeanwhile', { key: keyName(key) }), {
    advice: text('data.grid.repeatChange'),
  })

/** Returns the error for an edit of a row that is gone, or whose addition has failed. */
export const missingRowError = (pair: PairView): SandboxError =>
  new SandboxError('CLIENT_NOT_FOUND', 'isUnsaved' in pair ? text('data.grid.notAdded') : text('data.noSuchKey'))

/** Returns the parts of a failure that depend on the kind of change. Its pending rows are then those that were not changed. */
type DescribeFailure = (error: SerializedSandboxError) => Pick<ChangeFailure, 'retry' | 'values' | 'conflict'>

const NOTICE_NAMES = {
  deleted: { failed: 'notDeleted', maybe: 'maybeDeleted', partly: 'partlyDeleted', atLeast: 'atLeastDeleted' },
  changed: { failed: 'notChanged', maybe: 'maybeChanged', partly: 'partlyChanged', atLeast: 'atLeastChanged' },
} as const

/**
 * Queues the changes of rows, and undoes them, the latest first. Each table has its own queue and its own undo. Notices
 * report the results.
 * @param select receives the rows that an undo will restore, at the moment at which the user asks for it
 */
export function useRowChanges(
  openTable: () => { readonly id: TableChoice | undefined; readonly name: string },
  select: (keys: readonly KeyView[]) => void,
) {
  const { t, locale } = useI18n()
  const rowStore = useRowStore()
  const session = useSessionStore()
  const isInView = useInView()
  const pending = usePendingChanges()
  const tables = shallowReactive(new Map<TableChoice | undefined, ChangedTable>())
  watch(
    () => session.generation,
    () => tables.clear(),
  )
  const changeCount = ref(0)

  function changesOfOpenTable(): ChangedTable {
    const { id, name } = openTable()
    const { generation } = session
    let queue: Promise<unknown> = Promise.resolve()
    const isShown = () => isInView.value && openTable().id === id
    const table = tables.get(id) ?? {
      id,
      undoStack: shallowReactive([]),
      run(task) {
        const result = queue.then(() => (session.generation === generation ? task() : undefined))
        queue = result.catch(() => undefined)
        return result
      },
      isShown,
      notify(shown) {
        notice.value = {
          ...shown,
          get title() {
            return isShown() ? shown.title : t('data.inTable', { table: name, title: shown.title })
          },
        }
      },
    }
    tables.set(id, table)
    return table
  }

  function fail(table: ChangedTable, change: PendingChange, failure: ChangeFailure): void {
    change.failure = failure
    if (table.isShown()) return
    // In its table, the notice would cover the change and its buttons.
    const isOutdated = table.isShown
    table.notify({ kind: 'reason', isProblem: true, title: failure.title(), text: t('data.grid.notSaved'), isOutdated })
  }

  /**
   * Shows a change of the open table at once, and queues its work.
   * @param work returns the rows that it has changed, or may have changed
   * @param retried the failed change that this one makes again
   */
  async function enqueue(
    rows: readonly PendingRow[],
    work: (queued: QueuedChange) => Promise<readonly RowChange[]>,
    retried?: PendingChange,
  ) {
    const table = changesOfOpenTable()
    const before = rows.map(({ key }) => ({ key, whole: pending.rowAt(key) ?? null }))
    const change = pending.add(table.id, rows, retried)
    const queued: QueuedChange = {
      table,
      pending: change,
      fail: (failure) => fail(table, change, failure),
      undoIt: () => void undo(table, entry),
    }
    async function run(): Promise<readonly RowChange[]> {
      let changed: readonly RowChange[] = []
      try {
        return (changed = await work(queued))
      } finally {
        entry.hasWritten = changed.length > 0
        for (const { key, isUnconfirmed } of changed) if (isUnconfirmed) void rowStore.reread(key.bytes)
        const keys = new Set(changed.flatMap(({ key, isUnconfirmed }) => (isUnconfirmed ? [] : bytesToHex(key.bytes))))
        // The work may have added rows, or have kept only those that failed.
        const allRows = [...rows, ...change.rows]
        pending.settle(
          change,
          allRows.filter(({ key }) => keys.delete(bytesToHex(key.bytes))),
        )
      }
    }
    const done = table.run(run).then((changed) => changed ?? [])
    const entry: UndoEntry = { pending: change, before, done }
    table.undoStack.push(entry)
    if ((await done).length > 0) changeCount.value += 1
  }

  /** Returns the title of a notice, which names a single row and counts several. */
  function noticeTitle(
    name:
      | 'deleted'
      | 'changed'
      | 'restored'
      | `not${'Deleted' | 'Changed' | 'Restored'}`
      | `maybe${'Deleted' | 'Changed'}`,
    keys: readonly KeyView[],
  ): string {
    const [firstKey] = keys
    const key = firstKey && keyInSentence({ ...firstKey, text: keyName(firstKey) })
    return t(`data.${name}.${keys.length === 1 ? 'one' : 'several'}`, {
      key,
      count: formatCount(keys.length, locale.value),
    })
  }

  const expiryNote = (rows: readonly RowChange[]) =>
    rows.some(({ losesExpiry }) => losesExpiry) ? t('data.undoLosesExpiry') : undefined

  /**
   * Processes items in concurrent batches while `shouldContinue` returns true. It also stops if another cluster is opened,
   * which may have the same keys.
   */
  async function runInBatches<Item>(
    items: readonly Item[],
    work: (item: Item) => Promise<void>,
    shouldContinue: () => boolean,
  ) {
    const { generation } = session
    for (let offset = 0; offset < items.length && shouldContinue(); offset += BATCH_SIZE) {
      await Promise.all(items.slice(offset, offset + BATCH_SIZE).map(work))
      if (session.generation !== generation) return 'closed'
    }
    return 'ended'
  }

  /**
   * Changes rows, stops at the first error, and returns the changed ones. The others stay as unsaved, unless a value is
   * invalid, which trying again would only repeat. Rows whose writes got no answer count as both.
   * @param undoUnconfirmed returns the undo of a write that got no answer
   */
  async function changeRows(
    { table, undoIt, ...queued }: QueuedChange,
    kind: keyof typeof NOTICE_NAMES,
    keys: readonly KeyView[],
    changeRow: (key: KeyView) => Promise<Omit<RowChange, 'key'>>,
    undoUnconfirmed: (key: KeyView) => Omit<RowChange, 'key'>,
    describe: DescribeFailure,
  ): Promise<readonly RowChange[]> {
    const names = NOTICE_NAMES[kind]
    const changedRows: RowChange[] = []
    const unconfirmedRows: RowChange[] = []
    let error: SerializedSandboxError | undefined
    const changeOne = async (key: KeyView) => {
      try {
        changedRows.push({ key, ...(await changeRow(key)) })
      } catch (thrown) {
        const failure = toApiError(thrown)
        if (failure.code === 'CLIENT_OUTCOME_UNKNOWN')
          unconfirmedRows.push({ key, ...undoUnconfirmed(key), isUnconfirmed: true })
        // A transaction's conflict says that nothing was written, which is true only of this row.
        error ??=
          failure.code === 'CLIENT_CONFLICT' && failure.details['key'] ? conflictError(key).serialize() : failure
      }
    }
    if ((await runInBatches(keys, changeOne, () => error === undefined)) === 'closed') return []
    const staysUnsaved = error?.code !== 'INVALID_ARGUMENT' || unconfirmedRows.length > 0
    if (error !== undefined && staysUnsaved) {
      const remainingKeys = new Set(keys)
      for (const { key } of changedRows) remainingKeys.delete(key)
      queued.pending.rows = queued.pending.rows.filter(({ key }) => remainingKeys.has(key))
      const unconfirmedKeys = unconfirmedRows.map(({ key }) => key)
      for (const key of unconfirmedKeys) remainingKeys.delete(key)
      function title(): string {
        const first = noticeTitle(names.maybe, unconfirmedKeys)
        const second = noticeTitle(names.failed, [...remainingKeys])
        if (unconfirmedKeys.length === 0) return second
        return remainingKeys.size === 0 ? first : t('data.twoResults', { first, second })
      }
      queued.fail({ title, error, ...describe(error) })
      if (changedRows.length === 0) return unconfirmedRows
    } else if (error !== undefined && changedRows.length === 0) {
      const countAtError = changeCount.value
      const isOutdated = () => changeCount.value > countAtError
      table.notify({ kind: 'error', title: noticeTitle(names.failed, keys), error, isOutdated })
      return []
    }
    const counts = { count: formatCount(changedRows.length, locale.value), all: formatCount(keys.length, locale.value) }
    const partly = unconfirmedRows.length > 0 ? names.atLeast : names.partly
    const title = error === undefined ? noticeTitle(kind, keys) : t(`data.${partly}`, counts)
    // An unsaved change shows the error itself, and a notice with it would cover its buttons.
    table.notify({
      kind: 'undo',
      title,
      text: expiryNote(changedRows),
      error: staysUnsaved ? undefined : error,
      undo: undoIt,
    })
    return [...changedRows, ...unconfirmedRows]
  }

  /** Gives rows new values, and returns the changed ones. Call it in the work of {@link enqueue}. */
  function overwrite(
    queued: QueuedChange,
    rows: readonly RowOverwrite[],
    describe: DescribeFailure,
  ): Promise<readonly RowChange[]> {
    // All rows are encoded before the first write, so that an invalid value changes nothing.
    const writes = new Map<KeyView, Awaited<ReturnType<RowOverwrite['encode']>>>()
    const encodeOne = async ({ key, encode }: RowOverwrite) => void writes.set(key, await encode())
    let encoding: Promise<unknown> | undefined
    const keys = rows.map(({ key }) => key)
    const undoOf = (key: KeyView) => ({
      putBack: () => rowStore.revert(key.bytes, writes.get(key)?.value, writes.get(key)?.before),
    })
    const changeOne = async (key: KeyView) => {
      const outcome = await (encoding ??= runInBatches(rows, encodeOne, () => true))
      const write = outcome === 'closed' ? undefined : writes.get(key)
      if (write === undefined || !(await rowStore.ensure(key.bytes, write.before, write.value)))
        throw conflictError(key)
      return undoOf(key)
    }
    return changeRows(queued, 'changed', keys, changeOne, undoOf, describe)
  }

  /** Takes rows from the list at once, and resolves when their deletion has ended. */
  function remove(rows: readonly PairView[]): Promise<void> {
    const seen = new Map(rows.map((row) => [row.key, rowStore.see(row)]))
    const keys = [...seen.keys()]
    const values = new Map<KeyView, Uint8Array | undefined>()
    async function removeOne(key: KeyView) {
      const value = await seen
        .get(key)?.()
        .catch(() => undefined)
      values.set(key, value)
      return rowStore.remove(key.bytes, () => Promise.resolve(value))
    }
    // Without the deletion's timestamp, only the value that the user has seen can be put back.
    const undoUnconfirmed = (key: KeyView) => ({
      putBack: async () => (values.get(key) ? rowStore.revert(key.bytes, undefined, values.get(key)) : 'changed'),
    })
    const deletions = keys.map((key) => ({ key, whole: null }))
    return enqueue(deletions, (queued) =>
      changeRows(queued, 'deleted', keys, removeOne, undoUnconfirmed, () => {
        const remainingKeys = new Set(queued.pending.rows.map(({ key }) => key))
        // Rows that were not deleted return to the list.
        queued.pending.rows = []
        return { retry: () => void remove(rows.filter(({ key }) => remainingKeys.has(key))) }
      }),
    )
  }

  const latestChange = (table: ChangedTable | undefined) =>
    table?.undoStack.findLast((entry) => !entry.pending.isDiscarded || entry.hasWritten)

  /** Shows the rows as they were before a change, and queues its undo. The part of it that has failed is discarded. */
  async function undo(table: ChangedTable, entry = latestChange(table)): Promise<void> {
    if (entry === undefined || !table.undoStack.includes(entry)) return
    table.undoStack.splice(table.undoStack.indexOf(entry), 1)
    if (table.isShown()) select(entry.before.flatMap(({ key, whole }) => (whole ? key : [])))
    await queueUndo(table, entry.before, () => {
      pending.discard(entry.pending)
      entry.pending.isUndone = true
      return entry.done
    })
  }

  function queueUndo(table: ChangedTable, rows: readonly PendingRow[], changed: () => Promise<readonly RowChange[]>) {
    const change = pending.add(table.id, rows)
    return table.run(async () => restore(table, await changed(), change).finally(() => pending.settle(change)))
  }

  /** Restores the rows of a change. After an error, the undo of the remaining ones stays on the screen as unsaved. */
  async function restore(table: ChangedTable, change: readonly RowChange[], pendingUndo: PendingChange): Promise<void> {
    if (change.length === 0) return
    const restoredKeys: KeyView[] = []
    const lostKeys: KeyView[] = []
    const reasons = new Set<string>()
    const unrestoredRows = new Set(change)
    let error: SerializedSandboxError | undefined
    /** Whether a retryable error has stopped the undo. */
    let canRetry = false
    const restoreOne = async (row: RowChange) => {
      try {
        const result = await row.putBack()
        if (result === 'restored') restoredKeys.push(row.key)
        else {
          lostKeys.push(row.key)
          reasons.add(result)
        }
        unrestoredRows.delete(row)
      } catch (thrown) {
        const failure = toApiError(thrown)
        if (!canRetry) error = failure
        if (!FINAL_ERRORS.has(failure.code)) canRetry = true
        else if (unrestoredRows.delete(row)) lostKeys.push(row.key)
      }
    }
    if ((await runInBatches(change, restoreOne, () => !canRetry)) === 'closed') return
    const rowsToRetry = [...unrestoredRows]
    const failed = [...lostKeys, ...rowsToRetry.map(({ key }) => key)]
    const isAddition = change.some((row) => row.isAddition)
    const title = () =>
      failed.length > 0
        ? noticeTitle(isAddition ? 'notDeleted' : 'notRestored', failed)
        : noticeTitle(isAddition ? 'deleted' : 'restored', restoredKeys)
    if (error !== undefined && rowsToRetry.length > 0) {
      pendingUndo.rows = []
      fail(table, pendingUndo, {
        title,
        error,
        retry: () => void queueUndo(table, [], () => Promise.resolve(rowsToRetry)),
      })
    } else if (error === undefined) {
      const why = reasons.size > 1 ? 'both' : [...reasons][0]
      table.notify({
        kind: 'reason',
        isProblem: failed.length > 0,
        title: title(),
        text: why === undefined ? (expiryNote(change) ?? '') : t(`data.restore.${why}`, failed.length),
      })
    } else table.notify({ kind: 'error', title: title(), error })
  }

  /** Whether the user's latest change in the open table is typing that has found no row. */
  function endsWithStrayKeys(): boolean {
    const { id: tableId } = openTable()
    return pending.hasStrayKeysAfter(tableId, latestChange(tables.get(tableId))?.pending.id ?? 0)
  }

  return {
    endsWithStrayKeys,
    enqueue,
    overwrite,
    remove,
    /** Resolves when the changes that are queued for the open table have ended. */
    settled: () => changesOfOpenTable().run(() => Promise.resolve()),
    undo: () => undo(changesOfOpenTable()),
    canUndo: computed(() => latestChange(tables.get(openTable().id)) !== undefined),
  }
}
