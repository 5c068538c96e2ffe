<script setup lang="ts">
import { computed, useId } from 'vue'
import { useI18n } from 'vue-i18n'
import { columnTypeOf, type RowColumn } from '#database/model/rows/row-columns'
import { formatBinding, matchesBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import FieldFrame from '#renderer/ui/fields/FieldFrame.vue'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { isUnchanged, withTypedText, type CellInput, type ColumnError, NULL_KEY } from './cell-input'
import { formatColumnTypeWithZone, formatColumnType } from './list-columns'

/** The input fields of a row, one for each column. */
const { columns, table, isKeyFixed, wrong, unread } = defineProps<{
  columns: readonly RowColumn[]
  /** The table, which determines the time zone of timestamps. */
  table?: RowTable | undefined
  /** Whether the key columns are read-only, because a different key would be a different row. */
  isKeyFixed: boolean
  /** The column whose value was refused. */
  wrong?: ColumnError | undefined
  /** The indexes of the columns whose values are still being read. */
  unread?: readonly number[]
}>()
const inputs = defineModel<readonly CellInput[]>({ required: true })

const MAX_LINES = 8
/** The number of characters that fit in one line of the screen's right column. */
const CHARACTERS_PER_LINE = 36
const lineCountOf = (text: string) =>
  text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / CHARACTERS_PER_LINE)), 0)

const { t } = useI18n()
const id = useId()

const fields = computed(() =>
  columns.map((column, index) => {
    const type = columnTypeOf(column)
    const input = inputs.value[index] ?? { text: '', isNull: true }
    const isText = type?.kind === 'text' && !type.isList
    return {
      id: `${id}-${index}`,
      label: `${column.name} · ${table ? formatColumnTypeWithZone(column, table) : formatColumnType(column)}`,
      text: input.text,
      isNull: input.isNull,
      isText,
      isBoolean: type?.kind === 'boolean' && !type.isList,
      canBeNull: column.nullable,
      isFixed: isKeyFixed && column.keyPosition !== undefined,
      lineCount: Math.min(MAX_LINES, lineCountOf(input.text)),
      placeholder: unread?.includes(index)
        ? t('data.grid.loading')
        : column.nullable && input.isNull
          ? 'NULL'
          : undefined,
      hint: input.filled?.isHidden === true && isUnchanged(input) ? t('data.form.longText') : undefined,
      error: index === wrong?.column ? wrong.reason : undefined,
    }
  }),
)

function updateInput(index: number, text: string, isNull: boolean): void {
  inputs.value = inputs.value.map((input, at) => (at === index ? withTypedText(input, text, isNull) : input))
}

const toggleNull = (index: number) => updateInput(index, '', fields.value[index]?.isNull !== true)

/** The button is no tab stop, because Enter on it would erase the text that the user has just typed. */
function onKey(index: number, event: KeyboardEvent): void {
  const { isText = false, canBeNull = false } = fields.value[index] ?? {}
  if (!isText || !canBeNull || !matchesBinding(event, NULL_KEY, onMac)) return
  event.preventDefault()
  toggleNull(index)
}

const onInput = (index: number, event: Event) => {
  const { value } = event.target as HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement
  const { isText = false, canBeNull = false } = fields.value[index] ?? {}
  updateInput(index, value, canBeNull && !isText && value === '')
}
</script>

<template>
  <div v-for="(field, index) in fields" :key="field.id" class="column-field relative">
    <FieldFrame :control-id="field.id" :label="field.label" :error="field.error" :hint="field.hint">
      <select
        v-if="field.isBoolean"
        :id="field.id"
        class="control mono"
        :value="field.text"
        :disabled="field.isFixed"
        :aria-invalid="field.error ? true : undefined"
        :aria-describedby="field.error ? `${field.id}-note` : undefined"
        @change="onInput(index, $event)"
      >
        <option value="">{{ field.canBeNull ? 'NULL' : '' }}</option>
        <option value="true">true</option>
        <option value="false">false</option>
      </select>
      <component
        :is="field.isText ? 'textarea' : 'input'"
        v-else
        :id="field.id"
        class="control mono"
        :rows="field.isText ? field.lineCount : undefined"
        :type="field.isText ? undefined : 'text'"
        spellcheck="false"
        autocomplete="off"
        :value="field.text"
        :placeholder="field.placeholder"
        :disabled="field.isFixed"
        :aria-invalid="field.error ? true : undefined"
        :aria-describedby="field.error || field.hint ? `${field.id}-note` : undefined"
        @input="onInput(index, $event)"
        @keydown="onKey(index, $event)"
      />
    </FieldFrame>
    <button
      v-if="field.isText && field.canBeNull && !field.isFixed"
      class="quiet"
      type="button"
      tabindex="-1"
      :title="formatBinding(NULL_KEY, onMac)"
      :aria-pressed="field.isNull"
      :aria-label="t('data.form.setNull', { column: field.label })"
      @click="toggleNull(index)"
    >
      NULL
    </button>
  </div>
</template>

<style scoped>
textarea.control {
  height: auto;
  min-height: 28px;
  padding: 3px var(--space-2);
  line-height: 20px;
  resize: vertical;
}

/* In the line of the label. */
button {
  position: absolute;
  top: -2px;
  right: 0;
  height: 24px;
  padding: 0 6px;
  border-radius: var(--radius-small);
  font: 500 max(11px, var(--text-least)) / 1 var(--font-mono);
}

button:hover,
[aria-pressed='true'] {
  background: var(--color-hover);
  color: var(--color-text);
}
</style>
