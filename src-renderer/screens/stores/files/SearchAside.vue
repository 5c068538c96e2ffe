<script setup lang="ts">
import { Check, ChevronRight, CircleQuestionMark, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { bytesToHex } from '#base/bytes/hex'
import { entityAddress } from '#renderer/services/entity'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import HexView from '#renderer/ui/values/HexView.vue'
import type { KeyLocation, KeyPlace } from '#tools/inspection/engines/engine'
import { formatStoredVector } from '#tools/inspection/vectors/common/format-stored-vector'
import { useKeySearchMessages } from './key-search-messages'
import type { SearchStep } from './search-path'
import { numberOfFile } from './tree-layout'
import type { whyNoFiles } from './why-no-files'

/** Explains each place that the store checked for the key. */
const { node, location, place, steps, others, isStore, reason } = defineProps<{
  /** The node's name, such as `S1`. */
  node: string
  /** The result of the lookup, or undefined before the first search. */
  location: KeyLocation | undefined
  /** The key's place in the column family of the picture. */
  place: KeyPlace | undefined
  steps: readonly SearchStep[]
  /** The stores with the key's region, if this node does not have it. */
  others: readonly string[]
  isStore: boolean
  isUserEngine: boolean
  /** The reason why there are no files to explain, if any. */
  reason: ReturnType<typeof whyNoFiles>
}>()
const emit = defineEmits<{ chooseFile: [name: string] }>()

const { t } = useI18n()
const { headline, nameOf, describeStep } = useKeySearchMessages(
  () => node,
  () => place,
  () => steps,
  () => others,
)
const icons = {
  found: Check,
  maybe: CircleQuestionMark,
  absent: X,
  'only-smaller': ChevronRight,
  'only-larger': ChevronRight,
}
const hasPath = computed(() => others.length === 0 && reason === undefined && location?.isInMemEngine !== true)
const fileWithKey = computed(() => steps.find(({ outcome }) => outcome === 'found')?.file)
const rowRoute = computed(() =>
  isStore && location !== undefined && place?.value !== undefined
    ? entityAddress({ kind: 'key', hex: bytesToHex(location.key.bytes) })
    : undefined,
)
const tables = useTablesStore()
const vectorText = computed(() => {
  const index = tables.tables.find(({ tableId }) => tableId === location?.key.tableId)?.vectorIndex
  return index && place?.value && formatStoredVector(index, place.value)
})
</script>

<template>
  <div v-if="!location" class="aside column gap-3">
    <h2 class="headline">{{ t('storage.introduction.title', { node }) }}</h2>
    <p v-if="reason">{{ t(reason === 'memory' ? 'storage.introduction.memory' : `storage.reason.${reason}`) }}</p>
    <p v-else-if="isUserEngine">{{ t('storage.introduction.described') }}</p>
    <template v-else>
      <p>{{ t('storage.introduction.write') }}</p>
      <p>{{ t('storage.introduction.files') }}</p>
    </template>
    <p>{{ t('storage.introduction.search') }}</p>
  </div>
  <div v-else class="aside column gap-3">
    <div>
      <p class="key one-line quiet" :title="location.key.text">{{ location.key.text }}</p>
      <h2 class="headline" aria-live="polite">{{ headline }}</h2>
    </div>
    <p v-if="location.isInMemEngine">{{ t('storage.inMemEngine') }}</p>
    <p v-if="hasPath">{{ t('storage.newestWins', { node }) }}</p>
    <ol v-if="hasPath" class="stack gap-4">
      <li v-for="step in steps" :key="step.file?.name ?? ''" class="stack" :class="{ found: step.outcome === 'found' }">
        <i class="stack quiet"
          ><component :is="icons[step.outcome]" :size="12" :stroke-width="3" aria-hidden="true"
        /></i>
        <span class="quiet">
          <strong>{{ nameOf(step) }}</strong>
          {{ describeStep(step) }}
        </span>
      </li>
    </ol>
    <RouterLink v-if="rowRoute" :to="rowRoute">{{ t('storage.openRow') }}</RouterLink>
    <button v-if="fileWithKey" type="button" class="link" @click="emit('chooseFile', fileWithKey.name)">
      {{ t('storage.showKeyRange', { number: numberOfFile(fileWithKey) }) }}
    </button>
    <details v-if="place">
      <summary class="quiet">{{ t('storage.asStored') }}</summary>
      <h3 class="pt-2">{{ t('storage.key') }}</h3>
      <HexView :bytes="place.storedKey.bytes" :parts="place.storedKey.parts" :label="t('storage.key')" />
      <template v-if="place.value">
        <h3 class="pt-2">{{ t('storage.value') }}</h3>
        <p v-if="vectorText" class="mono small copyable">{{ vectorText }}</p>
        <HexView :bytes="place.value" :label="t('storage.value')" />
      </template>
    </details>
  </div>
</template>

<style scoped>
.aside {
  align-items: flex-start;
}

.aside > * {
  max-width: 100%;
}

p {
  line-height: 21px;
}

ol {
  margin: 8px 0 10px;
}

li {
  grid-template-columns: 22px 1fr;
  gap: 10px;
}

li i {
  place-items: center;
  width: 22px;
  height: 22px;
  border-radius: 50%;
  background: var(--color-hover);
}

.found i {
  background: var(--color-done-by-person);
  color: var(--color-surface);
}

li span {
  font-size: 12.5px;
  line-height: 18px;
}

li strong {
  display: block;
  color: var(--color-text);
}

a,
.link {
  color: var(--color-accent);
  font-weight: 550;
}

a:hover,
.link:hover {
  text-decoration: underline;
}

/* The column is too narrow for them. */
details :deep(.offset) {
  display: none;
}
</style>
