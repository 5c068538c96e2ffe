<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import DataGrid from '../../ui/DataGrid.vue'
import type { GridColumn } from '../../ui/data-grid'
import EntityChip from '../../services/EntityChip.vue'
import { formatTime } from '../../ui/format'
import { useClusterLogStore } from './cluster-log-store'
import type { LoggedEvent } from './cluster-log-store'
import { useEventSentence } from './use-event-sentence'

/** The events of the cluster, newest first. */
const { t, locale } = useI18n()
const log = useClusterLogStore()
const sentence = useEventSentence()

const timeOf = ({ atMs }: LoggedEvent) => (atMs === undefined ? '—' : formatTime(atMs, locale.value))
const columns = computed<ReadonlyArray<GridColumn<LoggedEvent>>>(() => [
  { id: 'time', title: t('panel.time'), width: 92, mono: true, text: timeOf },
  { id: 'sentence', title: t('panel.event'), width: 320, grow: true, text: sentence },
  { id: 'entity', title: t('panel.about'), width: 140, text: () => '' },
])
</script>

<template>
  <p v-if="log.events.length === 0" class="panel-note">{{ t('panel.noEvents') }}</p>
  <DataGrid
    v-else
    :rows="log.events"
    :columns
    :row-height="24"
    :row-key="({ number }) => number"
    :label="t('panel.events')"
  >
    <template #cell-sentence="{ row }"><span :class="row.tone">{{ sentence(row) }}</span></template>
    <template #cell-entity="{ row }"><EntityChip v-if="row.entity" :entity="row.entity" /></template>
  </DataGrid>
</template>

<style scoped>
.person {
  color: var(--color-done-by-person);
}
</style>
