import { ref, shallowReactive, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import { text } from '#renderer/locales/text'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError } from '#renderer/services/connection/api-client'
import { notice } from '#renderer/services/notice'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { parseScalarCells, reportLossyScalarCells } from '#tools/inspection/row-files/common/vector-json'
import { useVectorMessages } from './use-vector-messages'
import { useVectorRowsStore } from './vector-rows-store'
import { formatScalar, type VectorTableInfo } from './vector-text'

interface EditedScalar {
  readonly id: bigint
  readonly key: string
  /** The value that the user has seen. */
  readonly before: ScalarCells[string] | undefined
  text: string
}

/** Edits one scalar value in the list of a vector table. Notices report why a value was not saved. */
export function useScalarEdit(table: () => VectorTableInfo) {
  const { t } = useI18n()
  const vectorRows = useVectorRowsStore()
  const messages = useVectorMessages()
  const { reportLosses } = useLossNotice()
  const cell = shallowRef<EditedScalar>()
  const isSaving = ref(false)
  const isChanged = () => cell.value !== undefined && cell.value.text !== formatScalar(cell.value.before)
  const close = () => void (cell.value = undefined)
  useUnsavedInput(() => isChanged() && !isSaving.value)

  function begin({ id, scalars }: VectorRow, key: string): void {
    if (vectorRows.formMode !== undefined)
      notice.value = { kind: 'reason', title: t('data.grid.edit'), text: t('data.grid.formIsOpen') }
    else cell.value ??= shallowReactive({ id, key, before: scalars?.[key], text: formatScalar(scalars?.[key]) })
  }

  /** Returns the value as a JSON object, as the form has it. A text stays a text, and other values are typed as JSON. */
  function jsonOf({ key, before, text: typed }: EditedScalar): string {
    const example = before ?? vectorRows.rows?.find(({ scalars }) => scalars?.[key] !== undefined)?.scalars?.[key]
    if (typeof (example ?? '') === 'string') return JSON.stringify({ [key]: typed })
    return typed.trim() === '' ? '{}' : `{${JSON.stringify(key)}:${typed}}`
  }

  async function write(edited: EditedScalar): Promise<void> {
    const { tableId, index } = table()
    const { id, key, before } = edited
    const json = jsonOf(edited)
    const cells = messages.tryParse(() => parseScalarCells(json)).value
    if (cells === undefined || Object.keys(cells).length > 1)
      throw new SandboxError('INVALID_ARGUMENT', text('data.grid.notScalar', { key }))
    const row = await vectorRows.replaceScalar(tableId, id, key, before, cells[key])
    vectorRows.undo = () => vectorRows.replaceScalar(tableId, id, key, row.scalars?.[key], before)
    reportLosses((reporter) => reportLossyScalarCells(index, row, json, reporter))
  }

  /** Saves a changed cell and closes its editor. After an error, the editor stays open, and this returns false. */
  async function save(): Promise<boolean> {
    const edited = cell.value
    if (edited === undefined || isSaving.value) return false
    isSaving.value = true
    try {
      if (isChanged()) await write(edited)
      close()
    } catch (thrown) {
      const isOutdated = () => cell.value !== edited
      notice.value = { kind: 'error', title: t('data.grid.edit'), error: toApiError(thrown), isOutdated }
    }
    isSaving.value = false
    return cell.value === undefined
  }

  return { cell, isSaving, begin, save, close }
}
