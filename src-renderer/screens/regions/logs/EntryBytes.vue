<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatBytes } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import HexView from '#renderer/ui/values/HexView.vue'
import JsonView from '#renderer/ui/values/JsonView.vue'

/** Shows a log entry as a decoded command, as bytes, or as its record on disk. */
const { regionId, storeId, index } = defineProps<{ regionId: number; storeId: number; index: number }>()

const { t, locale } = useI18n()
const { data: entry, error } = useApiQuery('inspection.raftLogEntry', {
  input: () => ({ regionId, storeId, index }),
  staysFresh: true,
})
const displayMode = ref<'json' | 'data' | 'record'>('json')
const displayModeOptions = computed(() =>
  (['json', 'data', 'record'] as const).map((value) => ({ value, label: t(`regions.bytes.${value}`) })),
)
</script>

<template>
  <ErrorCard v-if="error" :error />
  <LoadingNote v-else-if="!entry" :text="t('regions.bytes.loading')" />
  <div v-else class="bytes stack gap-3">
    <div class="head row wrap small">
      <SegmentedControl v-model="displayMode" :label="t('regions.bytes.showAs')" :options="displayModeOptions" />
      <span v-if="entry.segment !== undefined && entry.offset !== undefined" class="quiet mono">
        {{ t('regions.bytes.place', { file: entry.segment, offset: entry.offset }) }}
      </span>
      <span v-if="entry.recordBytes !== undefined" class="quiet">{{ formatBytes(entry.recordBytes, locale) }}</span>
    </div>
    <template v-if="displayMode === 'json'">
      <JsonView v-if="entry.json !== undefined" :json="entry.json" :depth="6" />
      <p v-else class="quiet">{{ t('regions.bytes.noCommand') }}</p>
    </template>
    <HexView v-else-if="displayMode === 'data'" :bytes="entry.data" :label="t('regions.bytes.data')" />
    <HexView v-else-if="entry.record !== undefined" :bytes="entry.record" :label="t('regions.bytes.record')" />
    <p v-else class="quiet">{{ t('regions.bytes.inMemory') }}</p>
  </div>
</template>

<style scoped>
.head {
  gap: var(--space-2) var(--space-4);
}
</style>
