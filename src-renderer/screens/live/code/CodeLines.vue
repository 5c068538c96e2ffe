<script setup lang="ts">
import { computed } from 'vue'
import { minOf } from '../../../../src-main/base/collections'
import type { StageCode } from '../../../../src-main/app/browser/common/stage-code'

/** The lines of a function with their numbers. A long line wraps below its own beginning, but in an excerpt only the marked one does. */
const { code, most = Infinity } = defineProps<{
  code: StageCode
  /** Shows only this many lines, around the marked one. */
  most?: number
}>()

const shown = computed(() => {
  const all = code.lines.map((tokens, at) => {
    const indent = tokens
      .map(([text]) => text)
      .join('')
      .search(/\S/)
    const start = tokens.findIndex(([text]) => text.trim() !== '')
    const parts = tokens
      .slice(start)
      .map(([text, kind], place) => ({ text: place === 0 ? text.trimStart() : text, kind }))
    return { number: code.first + at, indent, parts }
  })
  const start = Math.max(0, Math.min(code.line - code.first - Math.floor(most / 2), all.length - most))
  const lines = all.slice(start, start + most)
  const least = minOf(lines.flatMap(({ indent }) => (indent < 0 ? [] : indent)))
  return lines.map((line) => ({ ...line, indent: Math.max(0, line.indent - least) }))
})
</script>

<template>
  <div class="code-lines mono copyable" :class="{ excerpt: most < Infinity }" translate="no">
    <div
      v-for="{ number, indent, parts } in shown"
      :key="number"
      class="line"
      :aria-current="number === code.line ? 'step' : undefined"
    >
      <span class="number">{{ number }}</span>
      <code :style="{ paddingLeft: `${indent + 2}ch` }"
        ><span v-for="({ text, kind }, place) in parts" :key="place" :class="kind">{{ text }}</span></code
      >
    </div>
  </div>
</template>

<style scoped>
.code-lines {
  overflow: hidden;
  padding: 8px 0;
  border-radius: var(--radius);
  background: var(--color-canvas);
  font-size: max(11px, var(--text-least));
  line-height: 17px;
}

.line {
  display: grid;
  grid-template-columns: 3ch minmax(0, 1fr);
  gap: 8px;
  padding: 1px 8px 1px 5px;
  border-left: 3px solid transparent;
}

[aria-current] {
  border-color: var(--color-done-by-person);
  background: var(--color-done-by-person-surface);
}

.number {
  text-align: right;
  user-select: none;
}

code {
  font: inherit;
  overflow-wrap: anywhere;
  text-indent: -2ch;
  white-space: pre-wrap;
}

.excerpt .line:not([aria-current]) code {
  overflow: hidden;
  mask-image: linear-gradient(to left, transparent, currentcolor 24px);
  white-space: pre;
}

.number,
.comment {
  color: var(--color-text-muted);
}

.keyword {
  color: var(--color-accent);
}
</style>
