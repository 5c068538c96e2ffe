<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { useInsideStore } from './inside-store'
import type { StorePart } from './store-parts'
import type { PartLine } from './use-part-lines'

/** A box for one component of a store. Clicking it opens its explanation. */
defineProps<{
  part: StorePart
  title: string
  /** A plain-language name shown before the title, which is a class name. */
  plainName?: string | undefined
  /** The component's activity in the request. If set, it replaces the note. */
  line?: PartLine | undefined
  note?: string | undefined
  /** The formatted row count of an engine. */
  rows?: string | undefined
  /** Whether the request has yet to reach the box. It is then empty but keeps its space, so that nothing moves later. */
  isAhead?: boolean
  isInner?: boolean
  /** Whether the part is outside the store, or has no regions. */
  isDashed?: boolean
  /** Whether the box shows its line below the title. */
  isStacked?: boolean
}>()

const inside = useInsideStore()
</script>

<template>
  <section
    class="box column shrinkable small quiet"
    :class="{
      now: line?.kind === 'now',
      inner: isInner,
      dashed: isDashed || isAhead,
      ahead: isAhead,
      selected: inside.selected === part,
    }"
    :inert="isAhead || undefined"
    :data-part="part"
    :aria-label="title"
    :aria-current="line?.kind === 'now' ? 'step' : undefined"
    @click.stop="inside.selected = inside.selected === part ? undefined : part"
  >
    <header class="flex wrap spread" :class="{ stacked: isStacked }">
      <span class="names flex wrap">
        <b v-if="plainName" class="heavy">{{ plainName }}</b>
        <button type="button" class="heavy" :aria-pressed="inside.selected === part">{{ title }}</button>
        <span v-if="rows" class="rows medium numbers">{{ rows }}</span>
      </span>
      <p v-if="line" class="line flex breaks" :class="line.kind">
        <Check v-if="line.kind === 'done'" class="rigid" :size="12" :stroke-width="2.6" aria-hidden="true" />
        <X v-else-if="line.kind === 'refused'" class="rigid" :size="12" :stroke-width="2.6" aria-hidden="true" />
        {{ line.text }}
      </p>
      <p v-else-if="note" class="breaks">{{ note }}</p>
    </header>
    <slot />
  </section>
</template>

<style scoped>
.box {
  padding: var(--box-padding) 10px;
  border-radius: 11px;
  background: var(--color-surface);
  box-shadow: 0 0 0 1px var(--color-line);
  line-height: 17px;
  cursor: pointer;
}

.inner {
  padding: calc(var(--box-padding) - 1px) 9px;
  border-radius: 9px;
  background: var(--color-canvas);
  box-shadow: none;
}

.dashed {
  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 50%, transparent);
  outline-offset: -1px;
  background: none;
  box-shadow: none;
}

.ahead > :deep(*) {
  visibility: hidden;
}

.rows {
  padding: 0 7px;
  border-radius: 9px;
  background: var(--color-term-1);
  color: var(--color-text);
}

.box:hover:not(.now, .selected, :has(.box:hover)) {
  box-shadow: 0 0 0 1px var(--color-line-strong);
}

.selected {
  box-shadow: 0 0 0 2px var(--color-accent);
}

.box.now {
  outline: none;
  background: var(--color-done-by-person-surface);
  box-shadow:
    0 0 0 2px var(--color-done-by-person),
    0 6px 18px color-mix(in srgb, var(--color-done-by-person) 18%, transparent);
}

header {
  align-items: baseline;
  column-gap: 12px;
}

.stacked {
  flex-direction: column;
}

.names {
  align-items: baseline;
  column-gap: 7px;
}

b,
button {
  padding: 0;
  color: var(--color-text);
  font-size: var(--text);
  line-height: 19px;
  text-align: start;
}

.names b + button {
  color: var(--color-text-muted);
  font-size: var(--text-small);
  font-weight: 400;
}

.dashed > header :is(b, button) {
  color: var(--color-text-muted);
}

.line {
  align-items: baseline;
  gap: 5px;
}

.line svg {
  translate: 0 2px;
}

.line.now {
  color: var(--color-done-by-person);
  font-weight: 600;
}

.refused {
  color: var(--color-text);
}
</style>
