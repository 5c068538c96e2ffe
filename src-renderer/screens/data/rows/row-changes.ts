import { computed, ref, shallowReactive, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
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

/** The addition, edit or deletion of a row, which `putBack` undoes. */
export interface RowChange {
  readonly key: KeyView
  readonly putBack: () => Promise<RestoreView['result'] | 'changed'>
  readonly isAddition?: boolean
  readonly losesExpiry?: boolean
}

interface RowOverwrite {
  readonly key: KeyView
  readonly encode: () => Promise<{ readonly before: Uint8Array; readonly value: Uint8Array }>
}

/** Gives rows new values, as one change that can be undone, and resolves to whether all were written. */
export type OverwriteRows = (rows: readonly RowOverwrite[]) => Promise<boolean>

const NOTICE_NAMES = {
  deleted: { failed: 'notDeleted', partly: 'partlyDeleted' },
  changed: { failed: 'notChanged', partly: 'partlyChanged' },
} as const

/**
 * Returns functions that delete or overwrite rows and undo changes, the latest first. Notices report the results, and `select`
 * receives the restored rows.
 */
export function useRowChanges(select: (keys: readonly KeyView[]) => void) {
  const { t, locale } = useI18n()
  const rowStore = useRowStore()
  const session = useSessionStore()
  const changes = shallowReactive<Array<readonly RowChange[]>>([])
  watch(
    () => session.generation,
    () => changes.splice(0),
  )
  /** The keys that are being changed, in hex. Deleting a row twice would hide its value from the undo. */
  const keysInFlight = new Set<string>()
  /** The latest change while it is in flight. It resolves with the rows that it has changed. */
  const changeInFlight = shallowRef<Promise<readonly RowChange[]>>()

  const changeCount = ref(0)

  function record(change: readonly RowChange[]): void {
    changes.push(change)
    changeCount.value += 1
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

  /**
   * Changes rows, and stops at the first error.
   * @returns the rows that remain, or undefined if one is already being changed or the cluster has closed
   */
  async function changeRows(
    kind: keyof typeof NOTICE_NAMES,
    keys: readonly KeyView[],
    changeRow: (key: KeyView) => Promise<Omit<RowChange, 'key'>>,
  ): Promise<readonly KeyView[] | undefined> {
    const names = NOTICE_NAMES[kind]
    const hexKeys = keys.map(({ bytes }) => bytesToHex(bytes))
    if (hexKeys.some((hex) => keysInFlight.has(hex))) return undefined
    for (const hex of hexKeys) keysInFlight.add(hex)
    const changedRows: RowChange[] = []
    const remainingKeys = new Set(keys)
    let error: SerializedSandboxError | undefined
    const changeOne = async (key: KeyView) => {
      try {
        changedRows.push({ key, ...(await changeRow(key)) })
        remainingKeys.delete(key)
      } catch (thrown) {
        error ??= toApiError(thrown)
      }
    }
    const work = runInBatches(keys, changeOne, () => error === undefined)
    const thisChange = work.then(() => changedRows)
    changeInFlight.value = thisChange
    const batchOutcome = await work
    if (changeInFlight.value === thisChange) changeInFlight.value = undefined
    for (const hex of hexKeys) keysInFlight.delete(hex)
    if (batchOutcome === 'closed') return undefined
    if (error !== undefined && changedRows.length === 0) {
      const countAtError = changeCount.value
      const isOutdated = () => changeCount.value > countAtError
      notice.value = { kind: 'error', title: noticeTitle(names.failed, keys), error, isOutdated }
      return keys
    }
    record(changedRows)
    const counts = { count: formatCount(changedRows.length, locale.value), all: formatCount(keys.length, locale.value) }
    const title = error === undefined ? noticeTitle(kind, keys) : t(`data.${names.partly}`, counts)
    notice.value = { kind: 'undo', title, text: expiryNote(changedRows), error, undo: () => void undo(changedRows) }
    return [...remainingKeys]
  }

  const overwrite: OverwriteRows = async (rows) => {
    // All rows are encoded before the first write, so that an invalid value changes nothing.
    const writes = new Map<KeyView, Awaited<ReturnType<RowOverwrite['encode']>>>()
    const encodeOne = async ({ key, encode }: RowOverwrite) => void writes.set(key, await encode())
    let encoding: Promise<unknown> | undefined
    const keys = rows.map(({ key }) => key)
    const remainingKeys = await changeRows('changed', keys, async (key) => {
      const outcome = await (encoding ??= runInBatches(rows, encodeOne, () => true))
      const write = outcome === 'closed' ? undefined : writes.get(key)
      if (write === undefined || !(await rowStore.replace(key.bytes, write.before, write.value)))
        throw new SandboxError('CLIENT_CONFLICT', text('data.grid.changedMeanwhile', { key: keyName(key) }))
      return { putBack: () => rowStore.revert(key.bytes, write.value, write.before) }
    })
    return remainingKeys?.length === 0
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
    const isAddition = change.some((row) => row.isAddition)
    const title =
      failed.length > 0
        ? noticeTitle(isAddition ? 'notDeleted' : 'notRestored', failed)
        : noticeTitle(isAddition ? 'deleted' : 'restored', restoredKeys)
    if (rowsToRetry.length > 0) {
      changes.push(rowsToRetry)
      notice.value = { kind: 'undo', title, error, undo: () => void undo(rowsToRetry) }
    } else if (error === undefined) {
      const why = reasons.size > 1 ? 'both' : [...reasons][0]
      notice.value = {
        kind: 'reason',
        isProblem: failed.length > 0,
        title,
        text: why === undefined ? (expiryNote(change) ?? '') : t(`data.restore.${why}`, failed.length),
      }
    } else notice.value = { kind: 'error', title, error }
    if (restoredKeys.length > 0 && !isAddition) select(restoredKeys)
  }

  /** Undoes the latest change. If a change is still in flight, waits for it first. */
  const undoLatest = async () => undo((await changeInFlight.value) ?? changes.at(-1))

  return {
    remove: (keys: readonly KeyView[]) => changeRows('deleted', keys, ({ bytes }) => rowStore.remove(bytes)),
    overwrite,
    addUndo: (change: RowChange) => record([change]),
    undo: undoLatest,
    canUndo: computed(() => changes.length > 0 || changeInFlight.value !== undefined),
  }
}
