<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { cellText, isUnreadable, type CellProblem } from '#database/model/rows/cells'
import { formatColumnTypeWithZone } from '#renderer/parts/tables/list-columns'
import ActionButton from '#renderer/ui/ActionButton.vue'
import type { RowTable, RowView } from '#tools/inspection/keys/row-view'

/** Shows the values of the selected row, column by column. */
const { row, table } = defineProps<{ row: RowView; table: RowTable; isLoading: boolean }>()
const emit = defineEmits<{ loadWhole: [] }>()

/** The length at which texts are truncated. Longer ones make the window slow, and the byte view shows everything. */
const MAX_SHOWN_LENGTH = 16 * 1024
const textKeyByProblem = {
  'unknown-type': 'unknownType',
  damaged: 'damaged',
  'after-unreadable': 'afterUnreadable',
  'unknown-default': 'unknownDefault',
} as const satisfies Record<CellProblem, string>

const { t } = useI18n()
const columns = computed(() =>
  table.columns.map((column, index) => {
    const cell = row.cells[index] ?? null
    const text = cellText(cell)
    const isTruncated = row.shortened.includes(index) || text.length > MAX_SHOWN_LENGTH
    return {
      name: column.name,
      type: formatColumnTypeWithZone(column, table),
      text: isTruncated ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text || t('data.column.empty'),
      isQuiet: cell === null || text === '' || isUnreadable(cell),
      problem: isUnreadable(cell) ? t(`data.column.${textKeyByProblem[cell.problem]}`) : undefined,
    }
  }),
)
const hasOlderSchema = computed(() => row.schemaVersion !== undefined && row.schemaVersion < table.schemaVersion)
const unreadBytes = computed(() => row.unread.reduce((sum, { start, end }) => sum + end - start, 0))
</script>

<template>
  <div class="values">
    <dl class="stack">
      <div v-for="column in columns" :key="column.name">
        <dt class="flex wrap small breaks medium">
          {{ column.name }}<small class="quiet text-tiny regular">{{ column.type }}</small>
        </dt>
        <dd class="mono small breaks copyable pre-wrap" :class="{ quiet: column.isQuiet }">{{ column.text }}</dd>
        <dd v-if="column.problem" class="note small">{{ column.problem }}</dd>
      </div>
    </dl>
    <p v-if="hasOlderSchema" class="note small">{{ t('data.column.olderRow') }}</p>
    <p v-if="unreadBytes > 0" class="note small">{{ t('data.column.unread', { count: unreadBytes }, unreadBytes) }}</p>
    <ActionButton v-if="row.shortened.length > 0" quiet :disabled="isLoading" @click="emit('loadWhole')">{{
      t('data.value.loadWhole')
    }}</ActionButton>
  </div>
</template>

<style scoped>
.values {
  padding: 12px 16px;
  border-radius: 12px;
  background: var(--color-canvas);
}

dl {
  gap: 10px;
}

/* Laying out hundreds of columns would slow down each move to another row. */
dl > :nth-child(n + 30) {
  content-visibility: auto;
  contain-intrinsic-height: auto 38px;
}

dt {
  column-gap: var(--space-2);
  line-height: 18px;
}

.quiet,
.note {
  color: var(--color-text-muted);
}

p.note {
  padding-top: var(--space-2);
}
</style>
