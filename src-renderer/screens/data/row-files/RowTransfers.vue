<script setup lang="ts">
import { nextTick, ref, shallowReactive } from 'vue'
import type { TableDetail, TableNode } from '#tools/inspection/tables/table-view-types'
import type { ApprovedFile } from './chosen-file'
import ImportRows from './ImportRows.vue'
import SaveTable from './SaveTable.vue'
import TableFromFile from './TableFromFile.vue'

/** Hosts the dialogs of imports and exports, so that they continue while another table or screen is open. */
const emit = defineEmits<{ written: [tableId: number]; created: [tableId: number]; importClosed: [] }>()

const imports = shallowReactive(new Map<number, { detail: TableDetail; approved?: ApprovedFile }>())
const exports = shallowReactive(new Map<number, { table: TableNode; where: string | undefined }>())
const isPlanning = ref(false)
let lastId = 0

function fillNewTable(detail: TableDetail, approved: ApprovedFile): void {
  isPlanning.value = false
  imports.set(++lastId, { detail, approved })
  emit('created', detail.table.tableId)
}

async function closeImport(id: number): Promise<void> {
  imports.delete(id)
  // An open dialog would take the focus back.
  await nextTick()
  emit('importClosed')
}

defineExpose({
  importRows: (detail: TableDetail) => void imports.set(++lastId, { detail }),
  tableFromFile: () => void (isPlanning.value = true),
  saveAll: (table: TableNode, where?: string) => void exports.set(++lastId, { table, where }),
})
</script>

<template>
  <Teleport to="body">
    <div class="row-transfers stack gap-2">
      <ImportRows
        v-for="[id, { detail, approved }] in imports"
        :key="id"
        :detail
        :approved
        @written="emit('written', detail.table.tableId)"
        @close="closeImport(id)"
      />
      <TableFromFile v-if="isPlanning" @created="fillNewTable" @close="isPlanning = false" />
      <SaveTable v-for="[id, { table, where }] in exports" :key="id" :table :where @close="exports.delete(id)" />
    </div>
  </Teleport>
</template>

<style scoped>
.row-transfers {
  position: fixed;
  right: var(--space-4);
  bottom: 48px;
  /* Below a notice, which the user can close. */
  z-index: 14;
  width: min(400px, calc(100vw - 32px));
}
</style>
