<script setup lang="ts">
import { Funnel } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import IconButton from '#renderer/ui/IconButton.vue'
import type { PlacedColumn } from './use-column-layout'

/** The header of the list of rows. Dragging the edge of a column resizes it, and a double click there fits it again. */
defineProps<{
  columns: readonly PlacedColumn[]
  /** The ids of the columns that offer a filter. */
  filterColumns: readonly string[]
}>()
defineEmits<{ fit: [column: PlacedColumn]; filter: [column: string] }>()

const { t } = useI18n()
</script>

<template>
  <div role="rowgroup" class="headings" @contextmenu.stop>
    <div role="row" class="names flex full-height" aria-rowindex="1">
      <div
        v-for="column in columns"
        :key="column.id"
        role="columnheader"
        class="cell small"
        :class="{ number: column.isNumber, fixed: column.isFixed }"
        :style="column.style"
        :aria-colindex="column.place + 1"
        :title="column.type && `${column.name} ${column.type}`"
      >
        <div class="name one-line" :class="column.isKey ? 'bold' : 'medium'">{{ column.name }}</div>
        <div v-if="column.type" class="type one-line quiet">{{ column.type }}</div>
        <!-- The keyboard reaches the filter through its button above the list, so the grid stays one stop of Tab. -->
        <IconButton
          v-if="filterColumns.includes(column.id)"
          class="funnel"
          tabindex="-1"
          :label="t('data.where.byColumn', { column: column.name })"
          :icon="Funnel"
          :size="12"
          @click="$emit('filter', column.id)"
        />
        <span
          class="edge"
          aria-hidden="true"
          :title="t('data.grid.resize')"
          @mousedown.left="column.startResize"
          @touchstart.passive="column.startResize"
          @dblclick="$emit('fit', column)"
        />
      </div>
    </div>
  </div>
</template>

<style scoped src="./cells.css"></style>
<style scoped>
.headings {
  position: sticky;
  top: 0;
  z-index: 2;
  /* The last handle reaches beyond its column. */
  overflow-x: clip;
  border-bottom: 1px solid var(--color-line);
  background: var(--color-surface);
  line-height: 18px;
}

.names {
  background: inherit;
}

.names > .fixed {
  z-index: 2;
}

.name {
  padding-top: var(--space-1);
}

.type {
  font-size: max(11px, var(--text-least));
}

.funnel {
  position: absolute;
  top: 2px;
  right: 7px;
  background: var(--color-surface);
  opacity: 0;
}

.number .funnel {
  right: auto;
  left: 7px;
}

.cell:hover .funnel {
  opacity: 1;
}

.edge {
  position: absolute;
  inset: 0 -6px 0 auto;
  z-index: 1;
  width: 13px;
  background: linear-gradient(var(--color-line), var(--color-line)) center / 1px 60% no-repeat;
  cursor: col-resize;
  touch-action: none;
}

.edge:hover,
.edge:active {
  background: linear-gradient(var(--color-accent), var(--color-accent)) center / 2px 100% no-repeat;
}
</style>
