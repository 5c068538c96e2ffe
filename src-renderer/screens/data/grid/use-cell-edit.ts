import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { truncateUtf8 } from '#base/strings/visible-text'
import type { Cell } from '#database/model/rows/cells'
import { toStoredCell } from '#database/model/rows/encode-row'
import { rowFormatOf, type RowColumn } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import {
  inputOfCell,
  isUnchanged,
  valueOfInput,
  withTypedText,
  type CellInput,
} from '#renderer/parts/tables/cell-input'
import { hasOnlyReadableCells, useRowStore, type SeenValue, type StoredValue } from '#renderer/parts/tables/row-store'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { toApiError } from '#renderer/services/connection/api-client'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { notice } from '#renderer/services/notice'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { RowChanges } from '../rows/row-changes'
import { useRowWrite } from '../rows/use-row-write'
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
  /** Whether the field is still empty, because the list has only the beginning of its value. */
  readonly isLoading: boolean
  readonly seen: SeenValue
  /** The reason why the text is not a valid value. */
  readonly error?: string | undefined
}

export type CellEdit = ReturnType<typeof useCellEdit>

/**
 * Edits one cell of the selected row. Opening and saving never wait for the cluster, so each key reaches the cell that
 * the user sees when pressing it.
 * @param whyReadOnly returns the reason why a row cannot be changed, if there is one
 */
export function useCellEdit(
  table: () => RowTable | undefined,
  whyReadOnly: (pair: PairView) => string | undefined,
  changes: RowChanges,
) {
  const { t } = useI18n()
  const rowStore = useRowStore()
  const write = useRowWrite(changes)
  const cell = shallowRef<EditedCell>()
  const isChanged = computed(() => cell.value !== undefined && !isUnchanged(cell.value.input))
  const update = (change: Partial<EditedCell>) => void (cell.value &&= { ...cell.value, ...change })
  const close = () => void (cell.value = undefined)
  const refuse = (text: string) => void (notice.value = { kind: 'reason', title: t('data.grid.edit'), text })
  const needsForm = () => t('data.grid.needsForm', { keys: formatBinding('Mod+E', onMac) })

  /**
   * Opens the editor, or says why not. A value that is too long or has no single column opens the row's form.
   * @param typed the text that replaces the value
   */
  function begin(pair: PairView, column: PlacedColumn, typed?: string): void {
    if (cell.value !== undefined) return
    const reason = whyReadOnly(pair) ?? (column.isKey ? t('data.grid.keyIsFixed') : undefined)
    if (reason !== undefined) return refuse(reason)
    const { value, valueBytes, row } = pair
    const isShortened = row ? row.shortened.some((index) => index === column.source) : value.length < valueBytes
    const isTyped = typed !== undefined
    // The list may have cut the value in the middle of a character.
    const field = fieldOf({ value: isShortened ? truncateUtf8(value, value.length - 1) : value, row }, column)
    if (field === undefined || (isShortened && valueBytes > MAX_EDITED_BYTES)) {
      // The form would lose the first character, and take only the next ones.
      return isTyped ? refuse(needsForm()) : void runCommand('data.edit')
    }
    const shown = isShortened ? inputOfCell('') : field.input
    const input = isTyped ? withTypedText(shown, typed, false) : shown
    const isLoading = isShortened && !isTyped
    cell.value = { pair, column, ...field, input, isTyped, isLoading, seen: rowStore.see(pair) }
    if (isLoading) void loadWholeValue(cell.value)
  }

  /**
   * Fills the editor, unless the user has closed it or typed another value meanwhile. If that is not possible, the editor
   * stays open and says why, because an answer must not move the focus.
   */
  async function loadWholeValue(opened: EditedCell): Promise<void> {
    const change = await readField(opened).catch((thrown: unknown) => ({
      error: errorMessageOf(t, toApiError(thrown)),
    }))
    if (cell.value === opened) update(change)
  }

  async function readField({ pair, column }: EditedCell): Promise<Partial<EditedCell>> {
    await changes.settled()
    const whole = await rowStore.wholeValueOf(pair)
    if (whole.value === undefined) return { error: t('data.noSuchKey') }
    const field = fieldOf(whole, column)
    if (field === undefined) return { error: needsForm() }
    return { ...field, isLoading: false, seen: rowStore.see(pair, whole.value) }
  }

  function fieldOf({ value, row }: StoredValue, { source }: PlacedColumn) {
    if (typeof source === 'number') {
      const input = inputOfCell(row?.cells[source] ?? null)
      if (!hasOnlyReadableCells(row) || input.filled?.isHidden === true) return undefined
      return { definition: table()?.columns[source], format: 'text' as const, input }
    }
    if (row !== undefined || value === undefined || value.length > MAX_EDITED_BYTES) return undefined
    const { format, text } = formOfValue(value)
    return { definition: undefined, format, input: inputOfCell(text) }
  }

  /** Converts the text to a value, or says why the column does not take it. */
  function parse({ definition, format, input }: EditedCell): { readonly value: Cell } | { readonly error: string } {
    if (definition === undefined) {
      const { bytes, problem } = parseValue({ format, text: input.text })
      return bytes === undefined ? { error: t(`data.form.valueProblem.${problem}`) } : { value: bytes }
    }
    const value = valueOfInput(input, definition) ?? null
    try {
      toStoredCell(rowFormatOf([definition], new TimeZone(table()?.timeZone ?? 'UTC')), 0, [value])
      return { value }
    } catch (thrown) {
      return { error: errorMessageOf(t, toApiError(thrown)) }
    }
  }

  /** Closes the editor, and queues the write of a changed cell. An invalid value keeps it open, and this returns false. */
  function save(): boolean {
    if (cell.value !== undefined && isChanged.value) {
      const parsed = parse(cell.value)
      if ('error' in parsed) {
        update(parsed)
        return false
      }
      const { pair, column, definition, seen } = cell.value
      write({ pair, seen, columns: definition && table()?.columns, cells: new Map([[column.source, parsed.value]]) })
    }
    close()
    return true
  }

  return { cell, isChanged, whyReadOnly, begin, update, save, close, refuse, needsForm }
}
