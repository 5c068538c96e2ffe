<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { compareBytes } from '#base/bytes/bytes'
import type { GridColumn, GridSort } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { shortGridHeightPx } from '#renderer/ui/grid/short-grid'
import type { ColumnFamilyView, TableFileView } from '#tools/inspection/engines/engine'
import { useStatFormatters } from './use-stat-formatters'

/** Lists the SST files of a column family in a sortable table. */
const { family } = defineProps<{ family: ColumnFamilyView; chosen: string | undefined }>()
const emit = defineEmits<{ choose: [name: string] }>()

const { t } = useI18n()
const { bytes } = useStatFormatters()

const MAX_ROWS_SHOWN = 10
const sort = ref<GridSort>({ id: 'level', descending: false })

const comparators: Readonly<Record<string, (left: TableFileView, right: TableFileView) => number>> = {
  name: (left, right) => (left.name < right.name ? -1 : 1),
  level: (left, right) => left.level - right.level || compareBytes(left.smallestKey, right.smallestKey),
  bytes: (left, right) => left.bytes - right.bytes,
  smallestKey: (left, right) => compareBytes(left.smallestKey, right.smallestKey),
}
const files = computed(() => {
  const compare = comparators[sort.value.id] ?? (() => 0)
  const direction = sort.value.descending ? -1 : 1
  return [...family.files].sort((left, right) => direction * compare(left, right))
})
const columns = computed<ReadonlyArray<GridColumn<TableFileView>>>(() => [
  { id: 'name', title: t('storage.grid.file'), width: 112, mono: true, sortable: true, text: ({ name }) => name },
  {
    id: 'level',
    title: t('storage.grid.level'),
    width: 72,
    align: 'end',
    mono: true,
    sortable: true,
    text: ({ level }) => String(level),
  },
  {
    id: 'bytes',
    title: t('storage.grid.size'),
    width: 96,
    align: 'end',
    mono: true,
    sortable: true,
    text: (file) => bytes(file.bytes),
  },
  {
    id: 'smallestKey',
    title: t('storage.firstKey'),
    width: 160,
    grow: true,
    mono: true,
    sortable: true,
    text: ({ smallestText }) => smallestText,
  },
  {
    id: 'largestKey',
    title: t('storage.lastKey'),
    width: 160,
    grow: true,
    mono: true,
    text: ({ largestText }) => largestText,
  },
  {
    id: 'sequences',
    title: t('storage.sequences'),
    width: 136,
    mono: true,
    text: ({ smallestSequence, largestSequence }) =>
      smallestSequence === undefined ? '–' : t('storage.range', { from: smallestSequence, to: largestSequence }),
  },
])
</script>

<template>
  <div :style="{ height: `${shortGridHeightPx(family.files.length, MAX_ROWS_SHOWN)}px` }">
    <DataGrid
      :rows="files"
      :columns
      :row-key="(file) => file.name"
      :selected-key="chosen"
      :sort
      :label="t('storage.files')"
      @sort="(newSort) => (sort = newSort)"
      @select="({ name }) => emit('choose', name)"
      @open="({ name }) => emit('choose', name)"
    />
  </div>
</template>
