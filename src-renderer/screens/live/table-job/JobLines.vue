<script setup lang="ts">
import { Check, Circle, CircleDot, Hourglass, Minus, X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { JobStep } from './job-view'

/** Numbered steps with their progress. The slot is shown below the first one. */
defineProps<{
  lines: readonly JobStep[]
  /** Whether open steps show their number instead of a circle. */
  hasNumbers: boolean
}>()
defineEmits<{ open: [kind: JobStep['kind']] }>()

const { t } = useI18n()
const icons = { done: Check, skipped: Minus, failed: X, waiting: Hourglass, now: CircleDot, ahead: Circle }
</script>

<template>
  <ol class="stack one-column" :class="{ numbered: hasNumbers }">
    <li v-for="({ kind, text, progress }, index) in lines" :key="index" :aria-current="progress === 'now' && 'step'">
      <button
        type="button"
        class="job-line row full-width quiet"
        :class="progress"
        :title="t(`jobPicture.progress.${progress}`, { step: text })"
        @click="$emit('open', kind)"
      >
        <component
          :is="icons[progress]"
          v-if="!hasNumbers || (progress !== 'now' && progress !== 'ahead')"
          class="mark rigid"
          :size="13"
          :stroke-width="2.6"
          aria-hidden="true"
        />
        <small v-else class="mark rigid numbers">{{ index + 1 }}</small>
        <span class="one-line">{{ text }}</span>
      </button>
      <slot v-if="index === 0" />
    </li>
  </ol>
</template>

<style scoped>
.job-line {
  gap: 6px;
  height: var(--line-height);
  padding: 0 6px;
  border-radius: 7px;
  font-size: 12.5px;
}

.job-line:is(:hover, :focus):not(.now) {
  background: var(--color-hover);
}

.mark {
  width: 13px;
  font-size: max(11.5px, var(--text-least));
  text-align: center;
}

.ahead svg {
  color: var(--color-line-strong);
  stroke-width: 1.8;
}

.done {
  color: var(--color-text);
}

.now {
  background: var(--color-done-by-person-surface);
  color: var(--color-done-by-person);
  font-weight: 620;
}

.failed {
  color: var(--color-alarm);
  font-weight: 620;
}

@container card (max-width: 200px) {
  .job-line {
    gap: 4px;
    padding: 0 3px;
    font-size: var(--text-small);
  }

  /* The rows of a table must stay level, so only a card wraps them. */
  .numbered .job-line {
    height: auto;
    min-height: var(--line-height);
    padding-block: 3px;
    line-height: 14px;
    text-align: start;
  }

  .numbered span {
    white-space: normal;
  }
}
</style>
