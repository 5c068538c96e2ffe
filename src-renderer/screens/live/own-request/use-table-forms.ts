import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { freeTableName } from '#renderer/parts/requests/table-creation'
import { toTableDescription, formProblems, emptyTableForm } from '#renderer/parts/requests/table-draft-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import type { TableNode } from '#tools/inspection/tables/table-view-types'

const EXAMPLE_NAME = 'books'

/**
 * Manages the "New table" and "Delete table" forms of the request dialog.
 * @param isShown Whether either form is open.
 * @param shownTableId The table on the Live screen, which "Delete table" preselects.
 */
export function useTableForms(isShown: () => boolean, shownTableId: () => number | undefined) {
  const tables = useTablesStore()
  const stepping = useStepRequests()
  const newTableForm = reactive(emptyTableForm())
  const tableIdToDelete = ref('')
  /** The table whose deletion the user is asked to confirm. */
  const tableToConfirm = shallowRef<TableNode>()
  const deletable = computed(() => tables.defaultTenantTables.filter(({ source }) => source === 'coordinator'))
  const options = computed(() => deletable.value.map(({ tableId, name }) => ({ value: String(tableId), label: name })))

  watch(
    isShown,
    async (isOpen) => {
      if (!isOpen) return
      await tables.load()
      newTableForm.name ||= freeTableName(EXAMPLE_NAME, tables.tables)
      const preselectedTable = deletable.value.find(({ tableId }) => tableId === shownTableId()) ?? deletable.value[0]
      tableIdToDelete.value = String(preselectedTable?.tableId ?? '')
    },
    { immediate: true },
  )

  /** Returns a function that begins the creation and returns its trace id, or undefined if a field is wrong. */
  function check(): (() => Promise<string>) | undefined {
    if (formProblems(newTableForm).length > 0) return undefined
    return async () => {
      const traceId = await stepping.createTable(toTableDescription(newTableForm))
      newTableForm.name = ''
      return traceId
    }
  }

  function askToDelete(): void {
    tableToConfirm.value = deletable.value.find(({ tableId }) => String(tableId) === tableIdToDelete.value)
  }

  return { newTableForm, tableIdToDelete, options, tableToConfirm, check, askToDelete }
}
