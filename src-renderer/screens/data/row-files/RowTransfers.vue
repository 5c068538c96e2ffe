<script setup lang="ts">
import { shallowReactive } from 'vue'
import type { TableDetail, TableNode } from '../../../../src-main/tools/inspection/tables/table-answers'
import ImportRows from './ImportRows.vue'
import SaveTable from './SaveTable.vue'

/** Holds the imports and exports, which continue while another table or screen is open. */
const emit = defineEmits<{ written: [tableId: number] }>()

const imports = shallowReactive(new Map<number, TableDetail>())
const exports = shallowReactive(new Map<number, TableNode>())
let lastId = 0

defineExpose({
  importRows: (detail: TableDetail) => void imports.set(++lastId, detail),
  saveAll: (table: TableNode) => void exports.set(++lastId, table),
})
</script>

<template>
  <Teleport to="body">
    <div class="row-transfers stack gap-2">
      <ImportRows
        v-for="[id, detail] in imports"
        :key="id"
        :detail
        @written="emit('written', detail.table.tableId)"
        @close="imports.delete(id)"
      />
      <SaveTable v-for="[id, table] in exports" :key="id" :table @close="exports.delete(id)" />
    </div>
  </Teleport>
</template>

<style scoped>
.row-transfers {
  position: fixed;
  right: var(--space-4);
  bottom: 48px;
  /* Below a notice, which disappears by itself. */
  z-index: 14;
  width: min(400px, calc(100vw - 32px));
}
</style>
