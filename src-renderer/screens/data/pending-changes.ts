// The changes that the user has made on Data, and that the cluster has not confirmed. The list shows them at once, so each
// key meets the same rows and values however slow the cluster is. A change that fails stays until the user decides.

import { defineStore } from 'pinia'
import { computed, shallowReactive, watch } from 'vue'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { without, type RegionRows } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { askBeforeLeavingCluster } from '#renderer/ui/fields/unsaved-input'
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
  readonly cells?: CellValues
}

/** The reason why a change was not saved. */
export interface ChangeFailure {
  /** Names the change, such as `age of the row 7`. */
  readonly title: string
  /** A preview of the values. */
  readonly values?: string
  readonly error?: SerializedSandboxError
  readonly conflict?: WriteConflict
  /** Says what the change would lose, for which it needs the user's consent. */
  readonly warning?: string
  /** The text that the user has typed while the cursor's row was not listed. */
  readonly strayText?: string
  /** Makes the change again. After a conflict, it overwrites the stored value. */
  readonly retry?: () => void
}

/** A change that is not saved yet. Its fields are reactive. */
export interface PendingChange {
  readonly id: number
  /** The list in which the user has made it. */
  readonly table: TableChoice | undefined
  rows: readonly PendingRow[]
  failure?: ChangeFailure | undefined
  /** Whether the user has given it up, or made it again. */
  isDiscarded?: boolean
}

function applyRow(pair: PairView | undefined, { whole, cells }: PendingRow): PairView | undefined {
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
  const changes = shallowReactive(new Set<PendingChange>())
  let lastId = 0
  watch(
    () => session.generation,
    () => changes.clear(),
  )
  askBeforeLeavingCluster(
    () => changes.size > 0,
    () => changes.clear(),
  )

  const byKey = computed(() => {
    const effects = new Map<string, Array<{ readonly change: PendingChange; readonly row: PendingRow }>>()
    for (const change of changes)
      for (const row of change.rows) {
        const hex = bytesToHex(row.key.bytes)
        effects.set(hex, [...(effects.get(hex) ?? []), { change, row }])
      }
    return effects
  })
  const effectsOn = (key: KeyView) => (byKey.value.size === 0 ? [] : (byKey.value.get(bytesToHex(key.bytes)) ?? []))

  /** Returns a row as the user sees it, or undefined if there is none. */
  const rowAt = (key: KeyView, listed = rowsStore.find(key.bytes)) =>
    effectsOn(key).reduce((pair, { row }) => applyRow(pair, row), listed)

  /** Returns the latest change that has a value for a cell. */
  const changeAt = (key: KeyView, source: ListColumn['source']) =>
    effectsOn(key).findLast(({ row }) => row.cells?.has(source))?.change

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

  /** Forgets the failed edits of cells for which the user has typed other values since. */
  function dropOutdatedFailures(): void {
    for (const change of changes) {
      const [row, ...others] = change.rows
      if (change.failure === undefined || row?.cells === undefined || row.whole !== undefined) continue
      const sources = [...row.cells.keys()]
      if (others.length === 0 && sources.length > 0 && sources.every((source) => changeAt(row.key, source) !== change))
        changes.delete(change)
    }
  }

  function add(table: TableChoice | undefined, rows: readonly PendingRow[]): PendingChange {
    const change = shallowReactive({ id: (lastId += 1), table, rows })
    changes.add(change)
    dropOutdatedFailures()
    return change
  }

  /** Ends a change after the cluster has answered. It stays if it has a failure. */
  function settle(change: PendingChange): void {
    if (change.failure === undefined) changes.delete(change)
    else dropOutdatedFailures()
  }

  function discard(change: PendingChange): void {
    change.isDiscarded = true
    changes.delete(change)
  }

  const failed = computed(() => [...changes].filter(({ failure }) => failure !== undefined))
  const isSaving = (key: KeyView) => effectsOn(key).some(({ change }) => change.failure === undefined)

  return { regions, failed, rowAt, changeAt, isSaving, add, settle, discard }
})
