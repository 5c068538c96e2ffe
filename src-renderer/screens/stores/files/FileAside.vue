<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import IconButton from '#renderer/ui/IconButton.vue'
import HexView from '#renderer/ui/values/HexView.vue'
import type { TableFileView } from '#tools/inspection/engines/engine'
import { numberOfFile } from './tree-layout'
import { useStatFormatters } from './use-stat-formatters'

/** Shows the details of an SST file: level, size, key range and sequence numbers. */
const { file } = defineProps<{ file: TableFileView }>()
const emit = defineEmits<{ close: [] }>()

const { t } = useI18n()
const { bytes } = useStatFormatters()
const boundaryKeys = computed(() => [
  { title: t('storage.firstKey'), key: file.smallestKey, text: file.smallestText, family: file.otherFamilies?.[0] },
  { title: t('storage.lastKey'), key: file.largestKey, text: file.largestText, family: file.otherFamilies?.[1] },
])
</script>

<template>
  <section class="stack gap-4" :aria-label="t('storage.file', { number: numberOfFile(file) })">
    <header class="flex spread">
      <div>
        <p>{{ t('storage.levelSize', { level: file.level, size: bytes(file.bytes) }) }}</p>
        <h2 class="headline">{{ t('storage.file', { number: numberOfFile(file) }) }}</h2>
      </div>
      <IconButton :label="t('action.close')" :icon="X" :size="16" @click="emit('close')" />
    </header>
    <div v-for="{ title, key, text, family } in boundaryKeys" :key="title">
      <h3>{{ title }}</h3>
      <p v-if="family">{{ t('storage.inOtherFamily', { family }) }}</p>
      <template v-else>
        <p class="mono small">{{ text }}</p>
        <HexView :bytes="key" :label="title" />
      </template>
    </div>
    <div v-if="file.smallestSequence !== undefined">
      <h3>{{ t('storage.sequences') }}</h3>
      <p class="mono small">{{ t('storage.range', { from: file.smallestSequence, to: file.largestSequence }) }}</p>
    </div>
    <div>
      <h3>{{ t('storage.onDiskAs') }}</h3>
      <p class="mono small">{{ file.name }}</p>
    </div>
  </section>
</template>

<style scoped>
p {
  color: var(--color-text-muted);
  overflow-wrap: anywhere;
  user-select: text;
}

/* The column is too narrow for them. */
section :deep(.offset) {
  display: none;
}
</style>
