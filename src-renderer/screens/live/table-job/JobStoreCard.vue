<script setup lang="ts">
import { computed } from 'vue'
import StoreLink from '#renderer/parts/diagram/StoreLink.vue'
import StoreMenu from '#renderer/parts/diagram/StoreMenu.vue'
import { storeHue } from '#renderer/ui/store-hue'
import type { JobStep, JobStoreView } from './job-view'
import JobFacts from './JobFacts.vue'
import JobLines from './JobLines.vue'

/** A store with its seven steps, its own state of the region, and its saved record. The slot is in its header. */
const { store } = defineProps<{
  store: JobStoreView
  /** Whether to show only the store's name and a mark for each step. */
  isFolded: boolean
  /** Whether the card is a column of a table, whose first column names the steps and the facts. */
  isColumn: boolean
}>()
defineEmits<{ open: [kind: JobStep['kind']] }>()

const hue = computed(() => storeHue(store.ordinal))
</script>

<template>
  <article
    class="column raised"
    :class="{ down: store.isDown, folded: isFolded, 'in-table': isColumn }"
    :style="{ '--hue': hue.line, '--soft': hue.fill }"
  >
    <header class="row spread">
      <div class="row">
        <StoreLink :store-id="store.storeId">
          <span class="badge stack">{{ store.name }}</span>
        </StoreLink>
        <StoreMenu :name="store.name" :actions="store.actions" />
      </div>
      <strong v-if="store.fault" class="fault by-user">{{ store.fault }}</strong>
      <slot v-else />
    </header>
    <JobLines class="steps mt-2" :lines="store.steps" :has-numbers="!isColumn" @open="$emit('open', $event)">
      <ul v-if="store.checks.length > 0" class="checks small stack by-user" data-place="job-checks">
        <li v-for="{ text, progress } in store.checks" :key="text" :class="progress">{{ text }}</li>
      </ul>
    </JobLines>
    <!-- The checks take the place of the record, so that the card keeps its size. -->
    <footer v-if="store.checks.length === 0" class="pt-2">
      <JobFacts :facts="store.facts" />
      <p class="record mono one-line" :title="store.record">{{ store.record }}</p>
    </footer>
  </article>
</template>

<style scoped src="../../../parts/diagram/node-badge.css"></style>
<style scoped>
article {
  container: card / inline-size;
  padding: var(--card-padding);
  border-radius: var(--radius-panel);
}

.down {
  --hue: var(--color-stale) !important;
  --soft: var(--color-hover) !important;

  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  outline-offset: -1px;
  background: transparent;
  box-shadow: none;
}

.checks,
footer {
  min-height: 70px;
}

.checks {
  align-content: center;
  margin-left: 12px;
  padding-left: 12px;
  border-left: 1.5px solid var(--color-done-by-person-surface);
  line-height: 20px;
}

.checks .failed {
  color: var(--color-alarm);
}

.record {
  height: 20px;
  font-size: max(11px, var(--text-least));
}

article.folded {
  flex-direction: row;
  align-items: center;
  justify-content: space-between;
  min-height: 0;
  padding: 6px 10px;
}

.folded header {
  gap: 8px;
}

.folded .steps {
  display: flex;
  margin: 0;
}

.folded footer,
.folded .steps :deep(span) {
  display: none;
}

article.in-table {
  position: relative;
  padding-inline: 0;
  border-radius: 0;
  background: none;
  box-shadow: none;
  text-align: center;
}

.in-table header,
.in-table :deep(:is(.job-line, dl > div)) {
  justify-content: center;
  gap: 0;
}

.in-table header {
  gap: 8px;
}

.in-table :deep(.job-line) {
  border-top: 1px solid var(--color-line);
  border-radius: 0;
}

/* Screen readers still get the names. */
.in-table :deep(:is(.job-line span, dt)) {
  width: 0;
}

/* Below all steps, so that the rows stay level. */
.in-table .checks {
  position: absolute;
  inset: auto 6px 6px;
  min-height: 66px;
  margin: 0;
  padding: 0;
  border: 0;
  border-radius: 8px;
  background: var(--color-done-by-person-surface);
}

.in-table footer {
  border-top: 1px solid var(--color-line);
}

@container card (max-width: 200px) {
  .record {
    height: 28px;
    line-height: 14px;
    white-space: normal;
  }

  .checks {
    margin-left: 8px;
    padding-left: 6px;
  }
}
</style>
