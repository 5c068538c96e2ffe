import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { notice } from '#renderer/services/notice'
import { mayDiscardVisible } from '#renderer/ui/fields/unsaved-input'
import { useDataRoute } from '../data-route'
import { usePendingChanges } from '../pending-changes'
import { useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'
import { vectorLabel } from './vector-text'

/**
 * Registers the commands that change rows of a vector table, which replace those of the Data screen.
 * @param canWrite hides the commands while it returns false
 * @param onFormOpen is called when a form opens
 */
export function provideVectorCommands(tableId: number, canWrite: () => boolean, onFormOpen: () => void): void {
  const { t } = useI18n()
  const vectorRows = useVectorRowsStore()
  const pending = usePendingChanges()
  const { view, updateQuery } = useDataRoute()
  const { select } = useVectorAddress()

  async function openForm(form: 'add' | 'edit'): Promise<void> {
    if (vectorRows.formMode === form || !(await mayDiscardVisible())) return
    await updateQuery({ view: undefined })
    vectorRows.formMode = form
    onFormOpen()
  }

  // The Live screen links here with `add` in the query. Wait for the rows, which the form needs to suggest an id.
  const route = useRoute()
  watch(
    () => route.query['add'] !== undefined && vectorRows.rows !== undefined,
    async (shouldOpenForm) => {
      if (!shouldOpenForm) return
      await updateQuery({ add: undefined }, 'replace')
      if (canWrite()) await openForm('add')
    },
  )

  async function deleteSelectedRow(): Promise<void> {
    const { id, row: shownRow } = vectorRows.selection ?? {}
    if (id === undefined) return
    const description = { title: () => t('data.notDeleted.one', { key: String(id) }) }
    const deletion = vectorRows.enqueue({ tableId, id, apply: () => undefined, description }, () =>
      vectorRows.remove(tableId, id),
    )
    let isUndone = false
    async function undo(): Promise<void> {
      if (isUndone || id === undefined) return
      isUndone = true
      if (vectorRows.undo === undo) vectorRows.undo = undefined
      const failed = { title: () => t('data.notRestored.one', { key: String(id) }) }
      await vectorRows.enqueue({ tableId, id, apply: () => shownRow, description: failed }, async () => {
        const { row } = (await deletion) ?? {}
        if (row !== undefined) await vectorRows.put(tableId, row)
        notice.value = undefined
      })
    }
    vectorRows.undo = undo
    await select(undefined)
    const { row, isPartial } = (await deletion) ?? {}
    if (row === undefined) return
    const title = t('data.deleted.one', { key: vectorLabel(row) })
    const text = isPartial ? t('vectorData.rows.undoLoses') : undefined
    notice.value = { kind: 'undo', title, text, undo: () => void undo() }
  }

  function unavailableReason(): string | undefined {
    if (view.value !== 'rows' || vectorRows.selection?.row === undefined) return t('data.selectFirst')
    return vectorRows.lacksScalars ? t('vectorData.unread.refused') : undefined
  }

  const group = 'edit'
  provideCommands(
    [
      { id: 'data.add', title: () => t('data.addRow'), group, keys: ['Mod+I'], run: () => openForm('add') },
      {
        id: 'data.edit',
        title: () => t('data.edit'),
        group,
        keys: ['Mod+E'],
        unavailable: unavailableReason,
        run: () => openForm('edit'),
      },
      {
        id: 'data.delete',
        title: () => t('data.delete', 1),
        group,
        keys: ['Delete'],
        unavailable: unavailableReason,
        run: deleteSelectedRow,
      },
      {
        id: 'data.undo',
        title: () => t('data.undoChange'),
        group,
        keys: ['Mod+Z'],
        unavailable() {
          if (pending.hasStrayKeysAfter(tableId)) return t('data.grid.strayBeforeUndo')
          return vectorRows.undo ? undefined : t('data.noChangeToUndo')
        },
        run: async () => void (await vectorRows.undo?.()),
      },
    ],
    canWrite,
  )
}
