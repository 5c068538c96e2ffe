<script setup lang="ts">
import type { ListedSentence } from './listed-sentence'

/** One row of a `SentenceList`. It relies on the list to set the CSS variable `--number-length`. */
defineProps<{ sentence: ListedSentence; isCurrent: boolean; tight: boolean }>()
</script>

<template>
  <button
    type="button"
    class="sentence-row stack gap-2 full-width"
    :class="{
      tight,
      aside: sentence.number === undefined,
      alarm: sentence.isAlarm,
      reason: sentence.isReason,
    }"
    :aria-current="isCurrent ? 'step' : undefined"
    :title="sentence.hint"
  >
    <span class="number">{{ sentence.number }}</span>
    <span class="breaks">
      <span class="sentence">{{ sentence.text }}</span>
      <small v-if="sentence.detail" class="small">{{ sentence.detail }}</small>
    </span>
  </button>
</template>

<style scoped>
button {
  grid-template-columns: calc(var(--number-length) * 6.6px) minmax(0, 1fr);
  align-content: center;
  min-height: 24px;
  padding: 4px 4px 4px 5px;
  border-left: 2px solid transparent;
  border-radius: 0 4px 4px 0;
  line-height: 18px;
  text-align: left;

  /* The list would clip a focus ring drawn outside the row. */
  outline-offset: -2px;
}

.tight {
  padding-block: 2px;
  font-size: var(--text-small);
  line-height: 15px;
}

button:hover {
  background: var(--color-hover);
}

.number {
  font-variant-numeric: tabular-nums;
  font-size: var(--text-small);
  white-space: nowrap;
}

.number,
.aside {
  color: var(--color-text-muted);
}

button[aria-current] {
  border-color: var(--color-accent);
}

button.alarm {
  min-height: 32px;
  padding-block: 5px;
  background: var(--color-alarm-surface);
  color: var(--color-text);
}

.alarm .sentence {
  color: var(--color-alarm);
  font-weight: 600;
}

.reason .sentence {
  color: var(--color-text);
  font-weight: 600;
}

small {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 4;
}
</style>
