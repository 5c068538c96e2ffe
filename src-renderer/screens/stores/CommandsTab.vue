<script setup lang="ts">
import { refDebounced } from '@vueuse/core'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import type { EngineNode } from '#renderer/parts/nodes/engine-nodes'
import { useQueryChange } from '#renderer/services/change-query'
import { translateText } from '#renderer/services/messages/translate-text'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatCount, formatDateTime } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { describeCommands } from '#tools/inspection/stores/common/store-views'
import type { StoreCommand } from '#tools/inspection/stores/store-commands'
import CommandTimeline from './CommandTimeline.vue'
import IdFilter from './IdFilter.vue'
import { useIdFilter } from './store-tabs'
import TabHeading from './TabHeading.vue'
import { useStoreRead } from './use-store-read'

/** The tab Commands: the orders of the coordinators, and in the right column the timeline of the selected one. */
const { node } = defineProps<{ node: EngineNode; aside: HTMLElement | null }>()
const emit = defineEmits<{ select: [] }>()

const MAX_ROWS = 1_000
/** A store sends all its commands for each request, so neither a long list is polled, nor each typed digit sent. */
const MAX_POLLED_COMMANDS = 300
const TYPING_MS = 300

const { t, locale } = useI18n()
const route = useRoute()
const changeQuery = useQueryChange<'command'>('stores')
const text = useIdFilter()
const settledText = refDebounced(text, TYPING_MS)
const { view, error, load } = useStoreRead(
  'inspection.storeCommands',
  () => ({ storeId: node.nodeId, text: settledText.value, limit: MAX_ROWS }),
  ({ count }) => count > MAX_POLLED_COMMANDS,
)

const keyOf = ({ commandId, jobId, regionId }: StoreCommand) => commandId ?? `${jobId}-${regionId}`
const selected = computed(() => {
  const commands = view.value?.commands ?? []
  return commands.find((command) => keyOf(command) === route.query['command']) ?? commands[0]
})

function select(command: StoreCommand): void {
  void changeQuery({ command: keyOf(command) }, 'replace')
  emit('select')
}

const columns = computed(() => {
  const untitled: ReadonlyArray<Omit<GridColumn<StoreCommand>, 'title'>> = [
    { id: 'job', width: 68, text: ({ jobId }) => String(jobId || '–') },
    { id: 'region', width: 68, text: ({ regionId }) => String(regionId) },
    { id: 'command', width: 200, grow: true, text: ({ description }) => translateText(t, description) },
    { id: 'status', width: 96, text: ({ status }) => t(`storeView.status.${status}`) },
    {
      id: 'created',
      width: 176,
      text: ({ createdAtMs }) => (createdAtMs === undefined ? '–' : formatDateTime(createdAtMs, locale.value)),
    },
  ]
  return untitled.map((column) => ({ ...column, title: t(`stores.column.${column.id}`) }))
})
</script>

<template>
  <div class="column gap-3 full-height">
    <TabHeading
      :node
      :subject="t('stores.fromCoordinators')"
      :headline="view && describeCommands(view.count, node.label, locale)"
      :taken-at-ms="view?.takenAtMs"
      :error
      :refresh="load"
    />
    <template v-if="view && view.count > 0">
      <div class="row wrap gap-4" role="search">
        <IdFilter v-model="text" :label="t('stores.findCommand')" />
        <p v-if="view.matchCount > view.commands.length" class="quiet">
          {{ t('storeView.newest', { number: formatCount(view.commands.length, locale) }) }}
        </p>
      </div>
      <EmptyState v-if="!selected" :title="t('stores.noMatch')" text="">
        <ActionButton @click="text = ''">{{ t('regions.filters.clear') }}</ActionButton>
      </EmptyState>
      <div v-else class="grid clipped numbers" :class="{ quiet: error }">
        <DataGrid
          :rows="view.commands"
          :columns
          :row-key="keyOf"
          :selected-key="keyOf(selected)"
          :label="t('stores.tab.commands')"
          @select="select"
          @open="select"
        >
          <template #cell-status="{ row }">
            <span :class="{ alarm: row.status === 'failed', bold: row.status === 'pending' }">{{
              t(`storeView.status.${row.status}`)
            }}</span>
          </template>
        </DataGrid>
      </div>
      <Teleport v-if="aside && selected" :to="aside">
        <CommandTimeline :command="selected" :events="view.timelines.get(selected.jobId) ?? []" />
      </Teleport>
    </template>
  </div>
</template>

<style scoped>
.grid {
  flex: 1 1 240px;
  min-height: 200px;
}
</style>
