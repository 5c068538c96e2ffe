<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { tableLabel } from '#tools/inspection/common/table-label'
import { useDataRoute } from './data-route'

/** The dropdown that replaces the list of tables in a narrow window. */
defineProps<{ name: string }>()

const { t } = useI18n()
const tables = useTablesStore()
const { openTable } = useDataRoute()

const items = computed<MenuItem[]>(() => [
  ...tables.tables.map((table) => ({
    id: String(table.tableId),
    label: tableLabel(table),
    run: () => void openTable(table.tableId),
  })),
  { id: 'all', label: t('data.allKeys'), separated: true, run: () => void openTable('all') },
])
</script>

<template>
  <DropdownMenu :label="name || t('data.tables')" :items />
</template>
