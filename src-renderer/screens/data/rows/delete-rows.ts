import { computed, shallowReactive, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { toApiError } from '#renderer/services/connection/api-client'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'
import { keyInSentence } from '#renderer/ui/values/key-parts'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { RestoreView } from '#tools/inspection/keys/keyspace'

/** The number of requests that are sent concurrently. */
const BATCH_SIZE = 8

/** The deletion of a row or the edit of a cell, which `putBack` undoes. */
export interface RowChange {
  readonly key: KeyView
  readonly putBack: () => Promise<RestoreView['result'] | 'changed'>
  readonly losesExpiry?: boolean
}

/**
 * Returns functions that delete rows and undo changes, the latest first. Notices report the results, and `select`
 * receives the restored rows.
 */
export function useDeleteRows(select: (keys: readonly KeyView[]) => void) {
  const { t, locale } = useI18n()
  const rowStore = useRowStore()
  const session = useSessionStore()
  const changes = shallowReactive<Array<readonly RowChange[]>>([])
  watch(
    () => session.generation,
    () => changes.splice(0),
  )
  /** The keys that are being deleted, in hex. Deleting a row twice would hide its value from the undo. */
  const keysInFlight = new Set<string>()
  /** The latest deletion while it is in flight. It resolves with the rows that it has deleted. */
  const deletionInFlight = shallowRef<Promise<readonly RowChange[]>>()

  /** Returns the title of a notice, which names a single row and counts several. */
  function noticeTitle(name: 'deleted' | 'notDeleted' | 'restored' | 'notRestored', keys: readonly KeyView[]): string {
    const [firstKey] = keys
    const key = firstKey && keyInSentence({ ...firstKey, text: keyName(firstKey) })
    return t(`data.${name}.${keys.length === 1 ? 'one' : 'several'}`, {
      key,
      count: formatCount(keys.length, locale.value),
    })
  }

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
   * Deletes rows, and stops at the first error.
   * @returns the rows that remain, or undefined if one is already being deleted or the cluster has closed
   */
  async function remove(keys: readonly KeyView[]): Promise<readonly KeyView[] | undefined> {
    const hexKeys = keys.map(({ bytes }) => bytesToHex(bytes))
    if (hexKeys.some((hex) => keysInFlight.has(hex))) return undefined
    for (const hex of hexKeys) keysInFlight.add(hex)
    const deletedRows: RowChange[] = []
    const remainingKeys = new Set(keys)
    let error: SerializedSandboxError | undefined
    const removeOne = async (key: KeyView) => {
      try {
        deletedRows.push({ key, ...(await rowStore.remove(key.bytes)) })
        remainingKeys.delete(key)
      } catch (thrown) {
        error ??= toApiError(thrown)
      }
    }
    const work = runInBatches(keys, removeOne, () => error === undefined)
    const thisDeletion = work.then(() => deletedRows)
    deletionInFlight.value = thisDeletion
    const batchOutcome = await work
    if (deletionInFlight.value === thisDeletion) deletionInFlight.value = undefined
    for (const hex of hexKeys) keysInFlight.delete(hex)
    if (batchOutcome === 'closed') return undefined
    if (error !== undefined && deletedRows.length === 0) {
      notice.value = { kind: 'error', title: noticeTitle('notDeleted', keys), error }
      return keys
    }
    changes.push(deletedRows)
    const counts = { count: formatCount(deletedRows.length, locale.value), all: formatCount(keys.length, locale.value) }
    const title = error === undefined ? noticeTitle('deleted', keys) : t('data.partlyDeleted', counts)
    const text = deletedRows.some(({ losesExpiry }) => losesExpiry) ? t('data.undoLosesExpiry') : undefined
    notice.value = { kind: 'undo', title, text, error, undo: () => void undo(deletedRows) }
    return [...remainingKeys]
  }

  /** Restores the rows of a change. After an error, the next undo retries the remaining ones. */
  async function undo(change: readonly RowChange[] | undefined): Promise<void> {
    if (change === undefined || !changes.includes(change)) return
    changes.splice(changes.indexOf(change), 1)
    const restoredKeys: KeyView[] = []
    const lostKeys: KeyView[] = []
    const reasons = new Set<string>()
    const remainingRows = new Set(change)
    let error: SerializedSandboxError | undefined
    /** Whether a retryable error has stopped the undo. An old value that the store has removed does not stop it. */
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
        if (failure.code !== 'CLIENT_NOT_FOUND') canRetry = true
        else if (remainingRows.delete(row)) lostKeys.push(row.key)
      }
    }
    if ((await runInBatches(change, restoreOne, () => !canRetry)) === 'closed') return
    const rowsToRetry = [...remainingRows]
    const failed = [...lostKeys, ...rowsToRetry.map(({ key }) => key)]
    const title = failed.length > 0 ? noticeTitle('notRestored', failed) : noticeTitle('restored', restoredKeys)
    if (rowsToRetry.length > 0) {
      changes.push(rowsToRetry)
      notice.value = { kind: 'undo', title, error, undo: () => void undo(rowsToRetry) }
    } else if (error === undefined) {
      const why = reasons.size > 1 ? 'both' : [...reasons][0]
      notice.value = {
        kind: 'reason',
        isProblem: failed.length > 0,
        title,
        text: why === undefined ? '' : t(`data.restore.${why}`, failed.length),
      }
    } else notice.value = { kind: 'error', title, error }
    if (restoredKeys.length > 0) select(restoredKeys)
  }

  /** Undoes the latest change. If a deletion is still in flight, waits for it first. */
  const undoLatest = async () => undo((await deletionInFlight.value) ?? changes.at(-1))

  return {
    remove,
    addUndo: (change: RowChange) => void changes.push([change]),
    undo: undoLatest,
    canUndo: computed(() => changes.length > 0 || deletionInFlight.value !== undefined),
  }
}
