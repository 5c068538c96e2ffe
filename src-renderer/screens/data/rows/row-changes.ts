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
import type { TableChoice } from '../data-route'
import { usePendingCells } from '../grid/pending-cells'

/** The number of requests that are sent concurrently. */
const BATCH_SIZE = 8

/** The addition, edit or deletion of a row, which `putBack` undoes. */
export interface RowChange {
  readonly key: KeyView
  readonly putBack: () => Promise<'restored' | 'rewritten' | 'expired' | 'changed'>
  readonly isAddition?: boolean
  readonly losesExpiry?: boolean
}

/** A row with the function that computes its new value from the stored one. */
export interface RowOverwrite {
  readonly key: KeyView
  readonly encode: () => Promise<{ readonly before: Uint8Array; readonly value: Uint8Array }>
}

/** The changes of one table, or of the list of all keys. */
export interface ChangedTable {
  /** The changes that can be undone, the latest last. Those that are still queued are among them. */
  readonly undoStack: Array<Promise<readonly RowChange[]>>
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

const NOTICE_NAMES = {
  deleted: { failed: 'notDeleted', partly: 'partlyDeleted' },
  changed: { failed: 'notChanged', partly: 'partlyChanged' },
} as const

/**
 * Queues the changes of rows, and undoes them, the latest first. Each table has its own queue and its own undo. Notices
 * report the results.
 * @param prepareSelection is called when the user asks for an undo. Its result receives the restored rows.
 */
export function useRowChanges(
  openTable: () => { readonly id: TableChoice | undefined; readonly name: string },
  prepareSelection: () => (keys: readonly KeyView[]) => void,
) {
  const { t, locale } = useI18n()
  const rowStore = useRowStore()
  const session = useSessionStore()
  const isInView = useInView()
  const pending = usePendingCells()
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

  /** Removes a change from the undo, and returns whether it was there. */
  function take({ undoStack }: ChangedTable, change: Promise<readonly RowChange[]>): boolean {
    return undoStack.includes(change) && undoStack.splice(undoStack.indexOf(change), 1).length > 0
  }

  /**
   * Queues a change of the open table.
   * @param work returns the rows that it has changed. It receives a function that undoes them.
   */
  async function enqueue(work: (table: ChangedTable, undoIt: () => void) => Promise<readonly RowChange[]>) {
    const table = changesOfOpenTable()
    const change: Promise<readonly RowChange[]> = table
      .run(() => work(table, () => void undo(table, change)))
      .then((rows) => rows ?? [])
    table.undoStack.push(change)
    if ((await change).length === 0) take(table, change)
    else changeCount.value += 1
    return change
  }

  /** Returns the title of a notice, which names a single row and counts several. */
  function noticeTitle(
    name: 'deleted' | 'notDeleted' | 'changed' | 'notChanged' | 'restored' | 'notRestored',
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

  /** Changes rows, stops at the first error, and returns the changed ones. */
  async function changeRows(
    table: ChangedTable,
    undoIt: () => void,
    kind: keyof typeof NOTICE_NAMES,
    keys: readonly KeyView[],
    changeRow: (key: KeyView) => Promise<Omit<RowChange, 'key'>>,
  ): Promise<readonly RowChange[]> {
    const names = NOTICE_NAMES[kind]
    const changedRows: RowChange[] = []
    let error: SerializedSandboxError | undefined
    const changeOne = async (key: KeyView) => {
      try {
        changedRows.push({ key, ...(await changeRow(key)) })
      } catch (thrown) {
        const failure = toApiError(thrown)
        // A transaction's conflict says that nothing was written, which is true only of this row.
        error ??=
          failure.code === 'CLIENT_CONFLICT' && failure.details['key'] ? conflictError(key).serialize() : failure
      }
    }
    if ((await runInBatches(keys, changeOne, () => error === undefined)) === 'closed') return []
    if (error !== undefined && changedRows.length === 0) {
      const countAtError = changeCount.value
      const isOutdated = () => changeCount.value > countAtError
      table.notify({ kind: 'error', title: noticeTitle(names.failed, keys), error, isOutdated })
      return []
    }
    const counts = { count: formatCount(changedRows.length, locale.value), all: formatCount(keys.length, locale.value) }
    const title = error === undefined ? noticeTitle(kind, keys) : t(`data.${names.partly}`, counts)
    table.notify({ kind: 'undo', title, text: expiryNote(changedRows), error, undo: undoIt })
    return changedRows
  }

  /** Gives rows new values, and returns the changed ones. Call it in the work of {@link enqueue}. */
  function overwrite(table: ChangedTable, undoIt: () => void, rows: readonly RowOverwrite[]) {
    // All rows are encoded before the first write, so that an invalid value changes nothing.
    const writes = new Map<KeyView, Awaited<ReturnType<RowOverwrite['encode']>>>()
    const encodeOne = async ({ key, encode }: RowOverwrite) => void writes.set(key, await encode())
    let encoding: Promise<unknown> | undefined
    const keys = rows.map(({ key }) => key)
    return changeRows(table, undoIt, 'changed', keys, async (key) => {
      const outcome = await (encoding ??= runInBatches(rows, encodeOne, () => true))
      const write = outcome === 'closed' ? undefined : writes.get(key)
      if (write === undefined || !(await rowStore.replace(key.bytes, write.before, write.value)))
        throw conflictError(key)
      return { putBack: () => rowStore.revert(key.bytes, write.value, write.before) }
    })
  }

  /** The keys that are being deleted, in hex. Deleting a row twice would hide its value from the undo. */
  const deletedKeys = new Set<string>()

  /** Deletes rows, and returns those that remain, or undefined if one is already being deleted or the cluster has closed. */
  async function remove(keys: readonly KeyView[]): Promise<readonly KeyView[] | undefined> {
    const { generation } = session
    const hexKeys = keys.map(({ bytes }) => bytesToHex(bytes))
    if (hexKeys.some((hex) => deletedKeys.has(hex))) return undefined
    for (const hex of hexKeys) deletedKeys.add(hex)
    const removeOne = ({ bytes }: KeyView) => rowStore.remove(bytes)
    const removed = await enqueue((table, undoIt) => changeRows(table, undoIt, 'deleted', keys, removeOne))
    for (const hex of hexKeys) deletedKeys.delete(hex)
    const removedKeys = new Set(removed.map(({ key }) => key))
    return session.generation === generation ? keys.filter((key) => !removedKeys.has(key)) : undefined
  }

  /** Queues the undo of a change. If that change then fails, it undoes nothing. */
  async function undo(table: ChangedTable, change = table.undoStack.at(-1)): Promise<void> {
    if (change === undefined || !take(table, change)) return
    const position = table.undoStack.length
    const select = prepareSelection()
    select((await table.run(async () => restore(table, await change, position))) ?? [])
  }

  /** Restores the rows of a change, and returns them. After an error, the remaining ones return to this position of the undo. */
  async function restore(table: ChangedTable, change: readonly RowChange[], position: number) {
    if (change.length === 0) return []
    const restoredKeys: KeyView[] = []
    const lostKeys: KeyView[] = []
    const reasons = new Set<string>()
    const remainingRows = new Set(change)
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
        remainingRows.delete(row)
      } catch (thrown) {
        const failure = toApiError(thrown)
        if (!canRetry) error = failure
        if (!FINAL_ERRORS.has(failure.code)) canRetry = true
        else if (remainingRows.delete(row)) lostKeys.push(row.key)
      }
    }
    if ((await runInBatches(change, restoreOne, () => !canRetry)) === 'closed') return []
    const rowsToRetry = [...remainingRows]
    const failed = [...lostKeys, ...rowsToRetry.map(({ key }) => key)]
    const isAddition = change.some((row) => row.isAddition)
    const title =
      failed.length > 0
        ? noticeTitle(isAddition ? 'notDeleted' : 'notRestored', failed)
        : noticeTitle(isAddition ? 'deleted' : 'restored', restoredKeys)
    if (rowsToRetry.length > 0) {
      const retry = Promise.resolve(rowsToRetry)
      table.undoStack.splice(position, 0, retry)
      table.notify({ kind: 'undo', title, error, undo: () => void undo(table, retry) })
    } else if (error === undefined) {
      const why = reasons.size > 1 ? 'both' : [...reasons][0]
      table.notify({
        kind: 'reason',
        isProblem: failed.length > 0,
        title,
        text: why === undefined ? (expiryNote(change) ?? '') : t(`data.restore.${why}`, failed.length),
      })
    } else table.notify({ kind: 'error', title, error })
    return isAddition ? [] : restoredKeys
  }

  return {
    pending,
    enqueue,
    overwrite,
    remove,
    /** Resolves when the changes that are queued for the open table have ended. */
    settled: () => changesOfOpenTable().run(() => Promise.resolve()),
    /** Records a change that a form has written. */
    addUndo: (change: RowChange) => void enqueue(() => Promise.resolve([change])),
    undo: () => undo(changesOfOpenTable()),
    canUndo: computed(() => (tables.get(openTable().id)?.undoStack.length ?? 0) > 0),
  }
}
