<script setup lang="ts">
import { computed } from 'vue'
import { isUnreadable } from '#database/model/rows/cells'
import { keyName } from '#renderer/parts/tables/key-ranges'
import type { PairView } from '#tools/inspection/keys/pair-page'
import { usePendingChanges } from '../pending-changes'
import LockMark from '../rows/LockMark.vue'
import { tokenizeJson } from '../values/json-tokens'
import { previewOfValue } from '../values/value-preview'
import type { PlacedColumn } from './use-column-layout'

/** Shows one row of the list. A plain pair in a table with columns is a single cell with its key and value. */
const { pair, columns } = defineProps<{
  pair: PairView
  columns: readonly PlacedColumn[]
  /** The places of the first and the last selected column, if the row is selected. */
  selected: { readonly first: number; readonly last: number } | undefined
  /** The place of the active cell, if it is in this row. */
  activePlace: number | undefined
  /** The element id for the active cell. */
  activeId: string
  /** The tooltip of a cell that is being saved. */
  savingText: string
}>()

const pending = usePendingChanges()
const cells = computed(() =>
  columns.map((column) => {
    const { source, isKey, isNumber, isFixed } = column
    const text = column.preview(pair)
    const cell = typeof source === 'number' ? (pair.row?.cells[source] ?? null) : text
    const quiet = source === 'size' || cell === null || isUnreadable(cell)
    const classes = {
      key: isKey,
      number: isNumber,
      fixed: isFixed,
      mono: source !== 'size',
      null: cell === null,
      quiet,
    }
    const tokens = source === 'value' && /^[[{]/.test(text) ? tokenizeJson(text) : undefined
    return { column, text, classes, tokens, unsaved: pending.changeAt(pair.key, source) }
  }),
)
</script>

<template>
  <template v-if="pair.row || typeof columns[0]?.source !== 'number'">
    <span
      v-for="{ column: { place, style }, text, classes, tokens, unsaved } in cells"
      :id="place === activePlace ? activeId : undefined"
      :key="place"
      role="gridcell"
      class="cell clipped small"
      :class="classes"
      :style
      :title="unsaved && !unsaved.failure ? savingText : text"
      :aria-busy="unsaved && !unsaved.failure"
      :aria-invalid="unsaved?.failure && true"
      :aria-colindex="place + 1"
      :aria-selected="selected && place >= selected.first && place <= selected.last"
      ><LockMark v-if="pair.isLocked && place === 0" /><template v-if="tokens"
        ><span v-for="(token, at) in tokens" :key="at" :class="{ quiet: token.isQuiet }">{{
          token.text
        }}</span></template
      ><template v-else>{{ text }}</template></span
    >
  </template>
  <span
    v-else
    :id="activePlace === undefined ? undefined : activeId"
    role="gridcell"
    class="cell pair mono clipped small full-width"
    :aria-selected="selected !== undefined"
    ><span class="key">{{ keyName(pair.key) }}</span>{{ previewOfValue(pair.value) }}</span
  >
</template>

<style scoped src="./cells.css"></style>
<style scoped>
.cell {
  line-height: 31px;
  text-overflow: ellipsis;
  white-space: pre;
}

.cell[aria-selected='true'] {
  background: var(--color-selected);
}

.cell[aria-busy='true'] {
  color: var(--color-text-muted);
  font-style: italic;
  text-decoration: underline dotted;
}

.cell[aria-invalid] {
  background: var(--color-alarm-surface);
  color: var(--color-alarm);
  text-decoration: underline wavy;
}

.key {
  font-weight: 600;
}

.null {
  font-style: italic;
}

.pair > .key {
  padding-right: var(--space-4);
}
</style>
