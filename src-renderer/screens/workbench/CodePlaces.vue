<script setup lang="ts">
// Lists places in the user's code, in a card for each file. A place in the engine's own file opens in the editor.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CodePlace } from '#tools/workbench/common/never-ran'
import FileCard from './FileCard.vue'

const { places, openedFile } = defineProps<{
  places: readonly CodePlace[]
  /** The name of the file that the editor can open, if there is one. */
  openedFile: string | undefined
}>()
const emit = defineEmits<{ open: [line: number] }>()

const { t } = useI18n()
/** The places of each file. Their order stays, because it can be a ranking. */
const files = computed(() =>
  [...new Set(places.map(({ path }) => path))].map((path) => ({
    path,
    name: path.split(/[/\\]/).at(-1) ?? path,
    places: places.filter((place) => place.path === path),
  })),
)
const linesOf = ({ line, endLine }: CodePlace) => (endLine > line ? `${line}–${endLine}` : String(line))
</script>

<template>
  <FileCard v-for="file in files" :key="file.path" :name="file.name" note="" :title="file.path">
    <ul class="mono copyable scroll" tabindex="0" :aria-label="file.name">
      <li v-for="place in file.places" :key="place.line" class="flex gap-3">
        <button
          v-if="file.name === openedFile"
          type="button"
          class="link lines rigid"
          :title="t('workbench.code.open')"
          @click="emit('open', place.line)"
        >
          {{ linesOf(place) }}
        </button>
        <span v-else class="quiet lines rigid">{{ linesOf(place) }}</span>
        <span class="breaks shrinkable">{{ place.code }}</span>
      </li>
    </ul>
  </FileCard>
</template>

<style scoped>
article {
  width: 100%;
}

ul {
  max-height: 320px;
  font-size: max(11.5px, var(--text-least));
}

li {
  align-items: baseline;
}

.lines {
  min-width: 8ch;
  min-height: 24px;
  text-align: start;
}
</style>
