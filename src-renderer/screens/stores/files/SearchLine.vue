<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { computed } from 'vue'
import type { SearchStep } from './search-path'
import { MEMORY_HEIGHT, MEMORY_TOP, type LevelRow } from './tree-layout'

/** Draws a lookup as a line from the memtable down to the file with the key, marking each place checked. */
const { left, steps, levels } = defineProps<{
  /** The horizontal position of the key on the key axis. */
  left: number
  keyText: string
  steps: readonly SearchStep[]
  levels: readonly LevelRow[]
}>()

const TOP_PX = 64

const marks = computed(() => {
  const blocksByFile = new Map(levels.flatMap((level) => level.blocks).map((block) => [block.file.name, block]))
  return steps.flatMap(({ file, outcome }) => {
    if (outcome.startsWith('only')) return []
    const block = file === undefined ? { top: MEMORY_TOP, height: MEMORY_HEIGHT } : blocksByFile.get(file.name)
    // After a compaction, the file may be gone until the search has been repeated.
    if (block === undefined) return []
    return [{ id: file?.name ?? '', top: block.top + block.height / 2, isFound: outcome === 'found', outcome }]
  })
})
const lineEndPx = computed(() => marks.value.at(-1)?.top ?? TOP_PX)
/** A key that changes with each new search, to restart the animation from the top. */
const animationKey = computed(() => `${left} ${marks.value.map(({ id }) => id).join(' ')}`)
</script>

<template>
  <div :key="animationKey" class="search-line" aria-hidden="true" :style="{ '--steps': Math.min(7, marks.length) }">
    <div class="at" :style="{ left: `${(left * 100).toFixed(3)}%` }">
      <i class="line" :style="{ top: `${TOP_PX}px`, height: `${lineEndPx - TOP_PX}px` }" />
      <i class="rest" :style="{ top: `${lineEndPx}px` }" />
      <i
        v-for="({ id, top, isFound, outcome }, index) in marks"
        :key="id"
        class="mark stack by-user"
        :class="{ found: isFound }"
        :style="{ top: `${top}px`, '--at': Math.min(7, index + 1) }"
      >
        <Check v-if="isFound" :size="14" :stroke-width="3" />
        <strong v-else-if="outcome === 'maybe'" class="small">?</strong>
        <X v-else :size="11" :stroke-width="3" />
      </i>
      <span class="key one-line small medium by-user" :style="{ translate: `${-left * 100}%` }">{{ keyText }}</span>
    </div>
  </div>
</template>

<style scoped>
.search-line {
  top: 0;
  bottom: 46px;
  pointer-events: none;
}

.at {
  position: absolute;
  top: 0;
  bottom: 0;
}

.line,
.rest {
  position: absolute;
  left: -1px;
  width: 2px;
}

.line {
  background: var(--color-done-by-person);
  animation: descend calc(var(--motion-quick) * var(--steps)) linear;
}

.rest {
  bottom: 0;
  background: radial-gradient(circle, var(--color-done-by-person) 1px, transparent 1.2px) 0 0 / 2px 7px;
  opacity: 0.4;
}

.key {
  position: absolute;
  bottom: 6px;
  max-width: 240px;
  padding: 0 var(--space-2);
  border-radius: var(--radius);
  background: var(--color-done-by-person-surface);
}

.mark {
  font-style: normal;
  position: absolute;
  place-items: center;
  width: 20px;
  height: 20px;
  border-radius: 50%;
  background: var(--color-surface);
  box-shadow: 0 0 0 2px var(--color-done-by-person);
  transform: translate(-50%, -50%);
  animation: appear calc(var(--motion-quick) * var(--at)) step-end;
}

.found {
  width: 22px;
  height: 22px;
  background: var(--color-done-by-person);
  color: var(--color-surface);
}

@keyframes descend {
  from {
    clip-path: inset(0 0 100%);
  }
}

@keyframes appear {
  from {
    visibility: hidden;
  }
}
</style>
