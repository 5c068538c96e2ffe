<script setup lang="ts">
// A searchable list of the properties that the storage library itself reports.

import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import Card from '#renderer/ui/Card.vue'
import TextField from '#renderer/ui/fields/TextField.vue'

const { properties } = defineProps<{ properties: Readonly<Record<string, string>> }>()

const { t } = useI18n()
const search = ref('')

const all = computed(() => Object.entries(properties).sort(([left], [right]) => (left < right ? -1 : 1)))
const shown = computed(() => {
  const searchTerm = search.value.trim().toLowerCase()
  return all.value.filter(([name, value]) => `${name}\n${value}`.toLowerCase().includes(searchTerm))
})
</script>

<template>
  <Card :title="t('storage.native.title')" :note="t('storage.native.count', { shown: shown.length, all: all.length })">
    <p v-if="all.length === 0" class="hint">{{ t('storage.native.none') }}</p>
    <template v-else>
      <div class="search"><TextField v-model="search" :label="t('storage.native.search')" mono /></div>
      <p v-if="shown.length === 0" class="hint" role="status">
        {{ t('storage.native.noMatch', { text: search.trim() }) }}
      </p>
      <div v-else class="list" role="group" tabindex="0" :aria-label="t('storage.native.title')">
        <dl class="small">
          <div v-for="[name, value] in shown" :key="name" class="stack gap-3">
            <dt class="mono breaks quiet">{{ name }}</dt>
            <dd class="mono breaks copyable pre-wrap">{{ value }}</dd>
          </div>
        </dl>
      </div>
    </template>
  </Card>
</template>

<style scoped>
.search {
  max-width: 320px;
  padding: var(--space-2) var(--space-4);
}

.hint {
  padding: var(--space-2) var(--space-4) var(--space-3);
  color: var(--color-text-muted);
}

/* Lay out long texts only when they scroll into view. */
.list {
  max-height: 420px;
  overflow-y: auto;
  content-visibility: auto;
  contain-intrinsic-size: auto 420px;
}

.list:focus-visible {
  outline-offset: -2px;
}

dl {
  padding: 0 var(--space-4) var(--space-3);
}

dl > div {
  grid-template-columns: minmax(160px, 320px) minmax(0, 1fr);
  padding: 2px 0;
  content-visibility: auto;
  contain-intrinsic-size: auto 20px;
  border-top: 1px solid var(--color-line);
}
</style>
