import { until } from '@vueuse/core'
import { computed, onScopeDispose, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import type { RowColumn } from '#database/model/rows/row-columns'
import {
  inputOfCell,
  isUnchanged,
  valueOfInput,
  withTypedText,
  type CellInput,
} from '#renderer/parts/tables/cell-input'
import {
  hasOnlyReadableCells,
  isAsListed,
  rawKey,
  useRowStore,
  type StoredValue,
} from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { runAction, runCommand } from '#renderer/services/commands/run-command'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { notice } from '#renderer/services/notice'
import { changesScreen } from '#renderer/ui/fields/unsaved-input'
import { useInView } from '#renderer/ui/in-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { RowChange } from '../rows/row-changes'
import { conflictOf, type WriteConflict } from '../rows/write-conflict'
import { formOfValue, MAX_EDITED_BYTES, parseValue, type ValueFormat } from '../values/value-input'
import type { PlacedColumn } from './use-column-layout'

/** A cell that is being edited. */
export interface EditedCell {
  readonly pair: PairView
  readonly column: PlacedColumn
  /** The definition of the column, or undefined for the value of a pair. */
  readonly definition: RowColumn | undefined
  readonly format: ValueFormat
  readonly input: CellInput
  /** Whether the edit began with typed text, which has replaced the value. */
  readonly isTyped: boolean
  /** The whole row as the user last saw it. The other columns are kept from it. */
  readonly base: StoredValue
  readonly conflict?: WriteConflict | undefined
  /** The reason why the last attempt to save has failed. */
  readonly error?: string | undefined
}

export type CellEdit = ReturnType<typeof useCellEdit>

/**
 * Edits one cell of the selected row, and saves it with a compare-and-set of the whole row.
 * @param whyReadOnly returns the reason why a row cannot be changed, if there is one
 * @param onSaved receives each change that can be undone
 */
export function useCellEdit(
  table: () => RowTable | undefined,
  whyReadOnly: (pair: PairView) => string | undefined,
  onSaved: (change: RowChange) => void,
) {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const { reportRowLosses } = useLossNotice()
  const nowMs = useHostNowMs()
  const route = useRoute()
  const isInView = useInView()
  const cell = shallowRef<EditedCell>()
  /** Whether a cell is being loaded or saved. */
  const isBusy = ref(false)
  const isChanged = computed(() => cell.value !== undefined && !isUnchanged(cell.value.input))
  const update = (change: Partial<EditedCell>) => void (cell.value &&= { ...cell.value, ...change })
  const close = () => void (cell.value = undefined)
  const settled = async () => void (await until(isBusy).toBe(false))
  const refuse = (text: string) => void (notice.value = { kind: 'reason', title: t('data.grid.edit'), text })

  // A click elsewhere saves and navigates. If saving fails, the guard of unsaved input must still find the text.
  onScopeDispose(useRouter().beforeEach((to) => (isBusy.value && changesScreen(route, to) ? settled() : undefined)))

  /**
   * Opens the editor, or says why not. A value that is too long or has no single column opens the row's form.
   * @param typed the text that replaces the value
   */
  async function begin(pair: PairView, column: PlacedColumn, typed?: string): Promise<void> {
    if (isBusy.value || cell.value !== undefined) return
    const reason = whyReadOnly(pair) ?? (column.isKey ? t('data.grid.keyIsFixed') : undefined)
    if (reason !== undefined) return refuse(reason)
    isBusy.value = true
    await runAction(t('data.grid.edit'), async () => {
      const base = await rowStore.wholeValueOf(pair)
      if (base.value === undefined) return refuse(t('data.noSuchKey'))
      // The user may have opened a form while the value was loading.
      if (whyReadOnly(pair) !== undefined) return
      const field = fieldOf(base, column)
      const isTyped = typed !== undefined
      if (field === undefined || field.input.filled?.isHidden === true) {
        // The form would lose the first character, and take only the next ones.
        if (isTyped) refuse(t('data.grid.needsForm'))
        else await runCommand('data.edit')
      } else {
        const input = isTyped ? withTypedText(field.input, typed, false) : field.input
        cell.value = { pair, column, base, ...field, input, isTyped }
      }
    })
    isBusy.value = false
  }

  function fieldOf({ value, row }: StoredValue, { source }: PlacedColumn) {
    if (typeof source === 'number') {
      if (!hasOnlyReadableCells(row)) return undefined
      return {
        definition: table()?.columns[source],
        format: 'text' as const,
        input: inputOfCell(row?.cells[source] ?? null),
      }
    }
    if (row !== undefined || value === undefined || value.length > MAX_EDITED_BYTES) return undefined
    const { format, text } = formOfValue(value)
    return { definition: undefined, format, input: inputOfCell(text) }
  }

  /** Writes the cell, and returns what prevented that, if anything. @throws API errors */
  async function write({ pair, column, definition, format, input, isTyped, base, conflict }: EditedCell) {
    const key = pair.key.bytes
    const inputs = base.row?.cells.map((stored, index) => (index === column.source ? input : inputOfCell(stored)))
    let value: Uint8Array
    if (definition === undefined) {
      const { bytes, problem } = parseValue({ format, text: input.text })
      if (bytes === undefined) return { error: t(`data.form.valueProblem.${problem}`) }
      value = bytes
    } else {
      const cells = (inputs ?? []).map((each) => (each === input ? valueOfInput(input, definition) : undefined))
      const replaced = base.value && { key, value: base.value }
      value = (await client.keyspace.encodeRow.query({ tableId: pair.row?.tableId ?? 0, cells, replaced })).value
    }
    const isDeleted = conflict?.kind === 'deleted'
    // A deleted row has no stored expiry to keep.
    const { expiresAtMs = 0 } = pair
    const expiry = isDeleted && expiresAtMs > nowMs.value ? { expiresAtMs } : {}
    // Typing has replaced the value at once, so the user has only seen the listed one.
    const isBaseUnseen = isTyped && conflict === undefined && !isAsListed(base, pair)
    const { present } = isBaseUnseen
      ? { present: base }
      : await rowStore.write(rawKey(key), { value, expected: isDeleted ? undefined : base.value, ...expiry })
    if (present === undefined) {
      const before = isDeleted ? undefined : base.value
      onSaved({ key: pair.key, putBack: () => rowStore.revert(key, value, before), isAddition: isDeleted })
      if (definition !== undefined) reportRowLosses([definition], [[valueOfInput(input, definition)]])
      return undefined
    }
    const seen = isBaseUnseen ? { value: pair.value, row: pair.row } : base
    return {
      conflict: conflictOf({ before: seen, present, mine: value, columns: table()?.columns, inputs }),
      base: present.value === undefined ? base : present,
      // From now on, even the original text differs from the stored one.
      input: { ...input, filled: undefined },
    }
  }

  /** Saves a changed cell and closes the editor. After an error or a conflict, it stays open, and this returns false. */
  async function save(): Promise<boolean> {
    if (cell.value === undefined || isBusy.value) return false
    isBusy.value = true
    try {
      const obstacle = isChanged.value ? await write(cell.value) : undefined
      if (obstacle === undefined) close()
      else update({ error: undefined, ...obstacle })
      return obstacle === undefined
    } catch (thrown) {
      update({ error: errorMessageOf(t, toApiError(thrown)) })
      return false
    } finally {
      isBusy.value = false
      if (cell.value !== undefined && !isInView.value)
        notice.value = { kind: 'reason', isProblem: true, title: t('data.grid.edit'), text: t('data.grid.notSaved') }
    }
  }

  /** Saves the open cell, if any, and resolves to whether the editor is closed. It never overwrites after a conflict. */
  async function finish(): Promise<boolean> {
    if (cell.value !== undefined) await settled()
    return cell.value === undefined || (cell.value.conflict === undefined && (await save()))
  }

  return { cell, isBusy, isChanged, whyReadOnly, begin, update, save, finish, close, settled }
}
