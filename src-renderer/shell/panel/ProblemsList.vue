<script setup lang="ts">
// Lists the cluster's problems and warnings, each with its cause and advice.

import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatTime } from '#renderer/ui/format'
import type { PanelEntry } from './use-problems'

defineProps<{ problems: readonly PanelEntry[]; isChecked: boolean }>()

const { t, locale } = useI18n()
const router = useRouter()
</script>

<template>
  <p v-if="problems.length === 0" class="panel-note">{{ t(isChecked ? 'panel.noProblems' : 'panel.notChecked') }}</p>
  <ul v-else class="scroll full-height" tabindex="0" :aria-label="t('panel.problems')">
    <li v-for="problem in problems" :key="problem.id" class="stack gap-2" :class="{ urgent: problem.tone === 'alarm' }">
      <svg viewBox="0 0 12 12" aria-hidden="true"><path d="M6 1.5v5.5M6 9.5v1" /></svg>
      <div class="flex wrap">
        <strong>{{ problem.title }}</strong>
        <span class="why"><AdviceText :text="problem.why" /></span>
        <span class="quiet"><AdviceText :text="problem.next" /></span>
      </div>
      <time v-if="problem.atMs" class="mono quiet small">{{ formatTime(problem.atMs, locale) }}</time>
      <ActionButton v-if="problem.address" quiet @click="router.push(problem.address)">{{
        t('panel.look')
      }}</ActionButton>
    </li>
  </ul>
</template>

<style scoped>
li {
  grid-template-columns: 12px minmax(0, 1fr) auto auto;
  align-items: baseline;
  padding: 3px var(--space-4);
}

li:hover {
  background: var(--color-hover);
}

li > div {
  gap: 0 var(--space-2);
}

svg {
  width: 12px;
  height: 12px;
  align-self: center;
  fill: none;
  stroke: var(--color-text-muted);
  stroke-width: 1.75;
  stroke-linecap: round;
}

.urgent strong {
  color: var(--color-alarm);
}

.urgent svg {
  stroke: var(--color-alarm);
}
</style>
