<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { NodeHealth } from './cluster-picture'

/** A badge with a node's condition. It is violet if the user caused the condition, and red if the user must act. */
defineProps<{ condition: NodeHealth }>()

const troubles: readonly NodeHealth[] = [
  'failed',
  'damaged',
  'diskHangs',
  'diskFull',
  'diskSlow',
  'linksSlow',
  'cutOff',
  'engineFailed',
  'troubled',
]

const { t } = useI18n()
</script>

<template>
  <span class="condition inline-row quiet nowrap" :class="[condition, { trouble: troubles.includes(condition) }]">
    <svg class="state-sign rigid" viewBox="0 0 12 12" aria-hidden="true">
      <circle v-if="condition === 'running'" class="filled" cx="6" cy="6" r="2.5" />
      <path v-else-if="condition === 'paused'" d="M4 2.5v7M8 2.5v7" />
      <path v-else-if="condition === 'killed'" d="M2.5 2.5 9.5 9.5M9.5 2.5 2.5 9.5" />
      <path v-else-if="condition === 'stopped'" class="filled" d="M3 3h6v6H3Z" />
      <path v-else-if="troubles.includes(condition)" d="M6 1.5v5.5M6 9.5v1" />
      <path v-else-if="condition === 'silent'" d="M2.5 6h7" />
      <circle v-else cx="6" cy="6" r="3.5" />
    </svg>
    {{ t(`cluster.state.${condition}`) }}
  </span>
</template>

<style scoped>
.condition {
  gap: 6px;
}

.filled {
  fill: currentcolor;
}

.running {
  color: var(--color-text);
}

.running svg {
  color: var(--color-text-muted);
}

.paused,
.killed,
.stopped {
  color: var(--color-done-by-person);
}

.trouble,
.silent {
  color: var(--color-alarm);
}
</style>
