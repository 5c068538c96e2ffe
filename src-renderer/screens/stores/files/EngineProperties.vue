<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Card from '#renderer/ui/Card.vue'
import { formatDateTime } from '#renderer/ui/format'
import type { Definition } from '#renderer/ui/values/definition'
import DefinitionTable from '#renderer/ui/values/DefinitionTable.vue'
import type { ColumnFamilyView, EngineView, TableFileView } from '#tools/inspection/engines/engine'
import ColumnFamilyGrid from './ColumnFamilyGrid.vue'
import FileGrid from './FileGrid.vue'
import NativeProperties from './NativeProperties.vue'
import { useStatFormatters } from './use-stat-formatters'

/** Shows all stats of an engine, its column families and files, and its native properties. */
const { view, family } = defineProps<{
  view: EngineView
  family: ColumnFamilyView
  file: TableFileView | undefined
}>()
const emit = defineEmits<{ chooseFamily: [name: string]; chooseFile: [name: string] }>()

const { t, locale } = useI18n()
const { bytes, count } = useStatFormatters()

const engineStats = computed<Definition[]>(() => [
  { term: t('storage.figure.library'), value: view.engine },
  { term: t('storage.figure.folder'), value: view.directory ?? t('storage.figure.noFolder'), exact: true },
  { term: t('storage.figure.disk'), value: bytes(view.diskBytes) },
  ...(view.writeAheadLog?.files ?? []).map((log) => ({
    term: t('storage.log'),
    value: `${log.name}, ${bytes(log.bytes)}`,
  })),
  { term: t('storage.figure.snapshots'), value: count(view.openSnapshots) },
  { term: t('storage.figure.iterators'), value: count(view.openIterators) },
  { term: t('storage.figure.compactions'), value: count(view.runningCompactions) },
  { term: t('storage.figure.flushes'), value: count(view.runningFlushes) },
  ...gcStats.value,
])
const gcStats = computed<Definition[]>(() => {
  if (view.oldVersions === undefined) return []
  const { safePointMs, removedVersions, removedBytes } = view.oldVersions
  // Only regions that this store leads count; followers get the deletions through the log.
  const safePointText =
    safePointMs === undefined ? t('storage.figure.notCleaned') : formatDateTime(safePointMs, locale.value)
  return [
    { term: t('storage.figure.keptSince'), value: safePointText },
    { term: t('storage.figure.removedVersions'), value: count(removedVersions) },
    { term: t('storage.figure.reclaimed'), value: bytes(removedBytes) },
  ]
})
const familyStats = computed<Definition[]>(() => {
  const { memtable, blockCache, pendingCompactionBytes } = family
  const usedText = bytes(blockCache.usedBytes)
  const capacity = bytes(blockCache.capacityBytes)
  return [
    { term: t('storage.figure.memtable'), value: bytes(memtable.activeBytes) },
    { term: t('storage.figure.waitingMemtables'), value: count(memtable.immutableCount) },
    { term: t('storage.figure.blockCache'), value: t('storage.sizeOf', { size: usedText, capacity }) },
    { term: t('storage.figure.toCompact'), value: bytes(pendingCompactionBytes) },
  ]
})
</script>

<template>
  <div class="stack gap-4 shrinkable">
    <Card class="figures" :title="t('storage.figure.title')"><DefinitionTable :definitions="engineStats" /></Card>
    <ColumnFamilyGrid :families="view.columnFamilies" :chosen="family.name" @choose="emit('chooseFamily', $event)" />
    <Card
      :title="t('storage.familyTitle', { family: family.name })"
      :note="t('storage.filesOf', { count: family.files.length, size: bytes(family.storedBytes) }, family.files.length)"
    >
      <DefinitionTable :definitions="familyStats" />
      <FileGrid v-if="family.files.length > 0" :family :chosen="file?.name" @choose="emit('chooseFile', $event)" />
    </Card>
    <NativeProperties :properties="view.native" />
  </div>
</template>

<style scoped>
.figures :deep(dl) {
  columns: 320px;
}

.figures :deep(dl div) {
  break-inside: avoid;
}
</style>
