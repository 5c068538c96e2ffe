<script setup lang="ts">
import { computed } from 'vue'
import type { ListedSentence } from './listed-sentence'

/** A list of what happened. A click on a sentence goes to its moment. */
const { sentences, position, label } = defineProps<{
  sentences: readonly ListedSentence[]
  /** The position of the cursor. The last sentence at or before it is marked. */
  position: number
  label: string
}>()
const emit = defineEmits<{ seek: [position: number, place: number] }>()

/** With more sentences, the list is set tighter so that it fits the window. */
const MOST_AT_EASE = 16
const now = computed(() => Math.max(...sentences.map((each) => each.position).filter((each) => each <= position)))
const digits = computed(() => Math.max(2, ...sentences.map(({ number = 0 }) => String(number).length)))
</script>

<template>
  <ol :aria-label="label" :class="{ tight: sentences.length > MOST_AT_EASE }" :style="{ '--digits': digits }">
    <li v-for="(each, place) in sentences" :key="place">
      <button
        type="button"
        :class="{ aside: each.number === undefined, alarm: each.isAlarm }"
        :aria-current="each.position === now ? 'step' : undefined"
        :title="each.hint"
        @click="emit('seek', each.position, place)"
      >
        <span class="number">{{ each.number }}</span>
        <span class="breaks">
          <span class="sentence">{{ each.text }}</span>
          <small v-if="each.detail" class="small">{{ each.detail }}</small>
        </span>
      </button>
    </li>
  </ol>
</template>

<style scoped>
button {
  display: grid;
  grid-template-columns: calc(var(--digits) * 1ch) minmax(0, 1fr);
  gap: 8px;
  width: 100%;
  padding: 4px 4px 4px 5px;
  border-left: 2px solid transparent;
  border-radius: 0 4px 4px 0;
  line-height: 18px;
  text-align: left;
}

.tight button {
  font-size: var(--text-small);
  line-height: 16px;
}

button:hover {
  background: var(--color-hover);
}

.number {
  font-variant-numeric: tabular-nums;
  text-align: right;
}

.number,
.aside {
  color: var(--color-text-muted);
}

button[aria-current] {
  border-color: var(--color-accent);
}

button.alarm {
  margin-top: 4px;
  padding-block: 5px;
  background: var(--color-alarm-surface);
  color: var(--color-text);
}

.alarm .sentence {
  color: var(--color-alarm);
  font-weight: 600;
}

small {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 4;
}
</style>
