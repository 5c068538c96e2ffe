<script setup lang="ts">
import { useMediaQuery } from '@vueuse/core'
import { computed } from 'vue'
import { maxOf } from '#base/collections'
import type { ListedSentence } from './listed-sentence'
import SentenceRow from './SentenceRow.vue'

/**
 * Narrates a run as a list of sentences; clicking one jumps to its moment. If its flex column is too short, the list
 * scrolls, but a final alarm and the slot stay visible.
 */
const { sentences, position } = defineProps<{
  sentences: readonly ListedSentence[]
  /** The position of the cursor. The last sentence at or before it is marked. */
  position: number
  label: string
}>()
const emit = defineEmits<{ seek: [position: number, place: number] }>()

/** The number of sentences above which the list uses tighter spacing, to fit the window. */
const MAX_SPACIOUS_ROWS = 16
const MAX_SPACIOUS_ROWS_IF_TALL = 22
const isTallWindow = useMediaQuery('(min-height: 860px)')
const tight = computed(() => sentences.length > (isTallWindow.value ? MAX_SPACIOUS_ROWS_IF_TALL : MAX_SPACIOUS_ROWS))
const currentPosition = computed(() => maxOf(sentences.map((item) => item.position).filter((item) => item <= position)))
const numberLength = computed(() =>
  maxOf(
    sentences.map(({ number = '' }) => number.length),
    7,
  ),
)
const finalAlarm = computed(() => (sentences.at(-1)?.isAlarm === true ? sentences.at(-1) : undefined))
const scrollingSentences = computed(() => (finalAlarm.value === undefined ? sentences : sentences.slice(0, -1)))
</script>

<template>
  <div class="column shrinkable-height" :style="{ '--number-length': numberLength }">
    <ol class="scroll" :aria-label="label">
      <li v-for="(item, index) in scrollingSentences" :key="index">
        <SentenceRow
          :sentence="item"
          :is-current="item.position === currentPosition"
          :tight
          @click="emit('seek', item.position, index)"
        />
      </li>
    </ol>
    <div class="end row rigid wrap gap-2" :class="{ tight }">
      <SentenceRow
        v-if="finalAlarm"
        :sentence="finalAlarm"
        :is-current="finalAlarm.position === currentPosition"
        :tight
        @click="emit('seek', finalAlarm.position, scrollingSentences.length)"
      />
      <slot />
    </div>
  </div>
</template>

<style scoped>
/* In very short windows, the column around the list scrolls instead. */
ol {
  min-height: 72px;
}

.end {
  margin-top: 4px;
}

/* The slot sits next to the alarm to save a row. */
.end.tight .alarm {
  flex: 1 1 280px;
}
</style>
