<script setup lang="ts">
// Lists an engine's column families with their sizes, and lets the user choose one.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Card from '#renderer/ui/Card.vue'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { numericColumn, shortGridHeightPx } from '#renderer/ui/grid/short-grid'
import type { ColumnFamilyView } from '#tools/inspection/engines/engine'
import { useStatFormatters } from './use-stat-formatters'

defineProps<{
  families: readonly ColumnFamilyView[]
  chosen: string | undefined
}>()
const emit = defineEmits<{ choose: [name: string] }>()

const { t } = useI18n()
const { bytes, count } = useStatFormatters()

const column = numericColumn<ColumnFamilyView>
const columns = computed<ReadonlyArray<GridColumn<ColumnFamilyView>>>(() => [
  { id: 'name', title: t('storage.families.name'), width: 140, grow: true, mono: true, text: ({ name }) => name },
  column('entries', t('storage.families.entries'), 112, ({ estimatedEntries }) => count(estimatedEntries)),
  column('memtable', t('storage.families.memtable'), 112, ({ memtable }) => bytes(memtable.unflushedBytes)),
  column('stored', t('storage.families.stored'), 112, ({ storedBytes }) => bytes(storedBytes)),
  column('live', t('storage.families.live'), 120, ({ liveBytes }) => bytes(liveBytes)),
  column('pending', t('storage.families.pending'), 104, ({ pendingCompactionBytes }) => bytes(pendingCompactionBytes)),
])
</script>

<template>
  <Card
    :title="t('storage.families.title')"
    :note="t('storage.families.count', { count: families.length }, families.length)"
  >
    <div :style="{ height: `${shortGridHeightPx(families.length)}px` }">
      <DataGrid
        :rows="families"
        :columns
        :row-key="(family) => family.name"
        :selected-key="chosen"
        :label="t('storage.families.title')"
        @select="({ name }) => emit('choose', name)"
        @open="({ name }) => emit('choose', name)"
      />
    </div>
  </Card>
</template>
