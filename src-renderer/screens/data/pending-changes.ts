// The changes that the user has made on Data, and that the cluster has not confirmed. The list shows them at once, so each
// key meets the same rows and values however slow the cluster is. A change that fails stays until the user decides,
// or until later changes have saved other values in its place.

import { defineStore } from 'pinia'
import { computed, shallowReactive, watch } from 'vue'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { without, type RegionRows } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { askBeforeLeavingCluster } from '#renderer/ui/fields/unsaved-input'
import { tableLabel } from '#tools/inspection/common/table-label'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { TableChoice } from './data-route'
import type { CellValues, ListColumn } from './grid/grid-columns'
import type { WriteConflict } from './rows/write-conflict'

/** The effect of a change on one row. */
export interface PendingRow {
  readonly key: KeyView
  /** The whole row, if the change adds or restores it, or null if it deletes it. */
  readonly whole?: PairView | null | undefined
  /** Whether the change adds the row. It then never covers a stored row with the same key. */
  readonly isAddition?: boolean | undefined
  readonly cells?: CellValues
}

/** The reason why a change was not saved. Its texts are functions, so that they follow the language and the rows. */
export interface ChangeFailure {
  /** Names the change, such as `age of the row 7`. */
  readonly title: () => string
  /** A preview of the values. */
  readonly values?: (() => string) | undefined
  readonly error?: SerializedSandboxError
  /** Compares the change with the stored row. The list then shows the stored row, because a further edit would replace it. */
  readonly conflict?: (() => WriteConflict) | undefined
  /** Says what the change would lose, for which it needs the user's consent. */
  readonly warning?: () => string
  /** The text that the user has typed while the cursor's row was not listed. */
  readonly strayText?: string
  /** Whether the next keys are added to `strayText`, too. */
  readonly takesKeys?: boolean
  /** Makes the change again. After a conflict, it overwrites the stored value. */
  readonly retry?: () => void
}

/** A change that is not saved yet. Its fields are reactive. */
export interface PendingChange {
  /** Its place in the order of the user's changes, which it keeps when it is made again. */
  id: number
  /** The list in which the user has made it. */
  readonly table: TableChoice | undefined
  rows: readonly PendingRow[]
  failure?: ChangeFailure | undefined
  /** Whether the user has given it up, or made it again. */
  isDiscarded?: boolean
  isUndone?: boolean
  /** The rows that later changes have saved since. */
  savedLater: readonly Effect[]
}

interface Effect {
  readonly change: PendingChange
  readonly row: PendingRow
}

const hexOf = ({ key }: PendingRow) => bytesToHex(key.bytes)

function groupByKey(effects: readonly Effect[]): ReadonlyMap<string, readonly Effect[]> {
  const groups = new Map<string, readonly Effect[]>()
  for (const effect of effects) groups.set(hexOf(effect.row), [...(groups.get(hexOf(effect.row)) ?? []), effect])
  return groups
}

/** Returns the rows of a change without the cells and rows that later changes have saved, and that it must not overwrite. */
export function remainingRows({ rows, savedLater }: PendingChange): readonly PendingRow[] {
  if (savedLater.length === 0) return rows
  const laterByKey = groupByKey(savedLater.filter(({ change }) => change.isUndone !== true))
  return rows.flatMap((row) => {
    const later = laterByKey.get(hexOf(row))?.map((effect) => effect.row) ?? []
    if (later.some(({ whole }) => whole !== undefined)) return []
    if (row.whole !== undefined || !row.cells?.size) return row
    const cells = new Map([...row.cells].filter(([source]) => !later.some((each) => each.cells?.has(source))))
    return cells.size === 0 ? [] : { ...row, cells }
  })
}

function applyRow(pair: PairView | undefined, { whole, cells, isAddition }: PendingRow): PairView | undefined {
  if (isAddition && pair !== undefined) return pair
  const base = whole === undefined ? pair : (whole ?? undefined)
  if (base === undefined || cells === undefined) return base
  const { row } = base
  const value = cells.get('value')
  if (value instanceof Uint8Array) return { ...base, value, valueBytes: value.length }
  if (row === undefined) return base
  const values = row.cells.map((stored, index) => (cells.has(index) ? (cells.get(index) ?? null) : stored))
  return { ...base, row: { ...row, cells: values, shortened: row.shortened.filter((index) => !cells.has(index)) } }
}

/** The store of the pending changes of all tables, oldest first. */
export const usePendingChanges = defineStore('pendingChanges', () => {
  const session = useSessionStore()
  const rowsStore = useRowsStore()
  const tablesStore = useTablesStore()
  const changes = shallowReactive(new Set<PendingChange>())
  /** The changes that still have something to save. The others return if the later change is undone. */
  const unsaved = computed(() =>
    [...changes]
      .filter((change) => change.rows.length === 0 || remainingRows(change).length > 0)
      .sort((one, other) => one.id - other.id),
  )
  let lastId = 0
  watch(
    () => session.generation,
    () => changes.clear(),
  )
  askBeforeLeavingCluster(
    () => unsaved.value.length > 0,
    () => changes.clear(),
    changedTableNames,
  )

  function changedTableNames(): readonly string[] {
    const ids = new Set(unsaved.value.flatMap(({ table, rows }) => [table, ...rows.map(({ key }) => key.tableId)]))
    return tablesStore.tables.filter(({ tableId }) => ids.has(tableId)).map(tableLabel)
  }

  const byKey = computed(() =>
    groupByKey(
      unsaved.value
        .filter(({ failure }) => failure?.conflict === undefined)
        .flatMap((change) => remainingRows(change).map((row) => ({ change, row }))),
    ),
  )
  const effectsOn = (key: KeyView) => (byKey.value.size === 0 ? [] : (byKey.value.get(bytesToHex(key.bytes)) ?? []))

  /** Returns a row as the user sees it, or undefined if there is none. */
  const rowAt = (key: KeyView, listed = rowsStore.find(key.bytes)) =>
    effectsOn(key).reduce((pair, { row }) => applyRow(pair, row), listed)

  /** Returns the latest change that has a value for a cell. */
  const changeAt = (key: KeyView, source: ListColumn['source']) =>
    effectsOn(key).findLast(({ row }) => row.cells?.has(source) && !(row.isAddition && rowsStore.find(key.bytes)))
      ?.change

  /** The list as the user sees it. Only the cluster can say whether a new row matches a filter by value. */
  const regions = computed((): readonly RegionRows[] => {
    if (byKey.value.size === 0) return rowsStore.regions
    const unlistedKeys = [...byKey.value.values()].flatMap(([first]) =>
      first && rowsStore.filter === undefined && rowsStore.find(first.row.key.bytes) === undefined ? first.row.key : [],
    )
    return rowsStore.regions.map((region) => {
      const added = unlistedKeys.flatMap((key) => (rangeContains(region.range, key.bytes) && rowAt(key)) || [])
      const rows = region.rows.flatMap((pair) => rowAt(pair.key, pair) ?? []).concat(added)
      if (added.length > 0) rows.sort((one, other) => compareBytes(one.key.bytes, other.key.bytes))
      const gaps = added.reduce(
        (rest, { key }) => without(rest, { start: key.bytes, end: keyAfter(key.bytes) }),
        region.gaps,
      )
      return { ...region, rows, gaps }
    })
  })

  /** @param retried the failed change that this one makes again */
  function add(table: TableChoice | undefined, rows: readonly PendingRow[], retried?: PendingChange): PendingChange {
    const { id = (lastId += 1), savedLater = [] } = retried ?? {}
    const change = shallowReactive({ id, table, rows, savedLater })
    changes.add(change)
    return change
  }

  /**
   * Ends a change after the cluster has answered. It stays if it has a failure.
   * @param savedRows the rows that it has saved
   */
  function settle(change: PendingChange, savedRows: readonly PendingRow[] = []): void {
    if (change.failure === undefined) changes.delete(change)
    const effects = savedRows.map((row) => ({ change, row }))
    for (const earlier of changes) {
      if (earlier.id >= change.id) continue
      const keys = new Set(earlier.rows.map(hexOf))
      earlier.savedLater = earlier.savedLater.concat(effects.filter(({ row }) => keys.has(hexOf(row))))
    }
  }

  /** Makes a change without rows the latest one, because the user has added to it. */
  function renew(change: PendingChange): void {
    if (change.id !== lastId) change.id = lastId += 1
  }

  /** Whether a table has typing without a row that is newer than a change. By default, it must be the latest change of all. */
  const hasStrayKeysAfter = (table: TableChoice | undefined, id = lastId - 1): boolean =>
    failed.value.some((each) => each.table === table && each.id > id && each.failure?.strayText !== undefined)

  function discard(change: PendingChange): void {
    change.isDiscarded = true
    changes.delete(change)
  }

  const failed = computed(() => unsaved.value.filter(({ failure }) => failure !== undefined))
  const isSaving = (key: KeyView) => effectsOn(key).some(({ change }) => change.failure === undefined)

  /** Whether the user has added a row with this key, in hex, but the list shows a stored one in its place. */
  function hasBlockedAddition(hex: string): boolean {
    const rows = unsaved.value.flatMap(remainingRows).filter((row) => hexOf(row) === hex)
    const last = rows.findLast(({ whole }) => whole !== undefined)
    const shown = last?.isAddition ? rowAt(last.key) : undefined
    return shown !== undefined && shown.key !== last?.key
  }

  return {
    regions,
    failed,
    hasBlockedAddition,
    rowAt,
    changeAt,
    isSaving,
    add,
    renew,
    hasStrayKeysAfter,
    settle,
    discard,
  }
})
