<script setup lang="ts">
import { clamp, useElementSize } from '@vueuse/core'
import { computed, onMounted, ref, useId, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { markText } from '#base/strings/spreadsheet-text'
import { columnTypeOf } from '#database/model/rows/row-columns'
import { NULL_KEY, withTypedText } from '#renderer/parts/tables/cell-input'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { belongsToInputMethod, formatBinding, matchesBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { quoteForSpreadsheet } from './use-cell-copy'
import type { CellEdit, EditedCell } from './use-cell-edit'
import { hasSeveralCells, parseCellBlock } from './use-cell-fill'

/** The field that covers a cell while it is edited. It stays in view when its row scrolls away or is deleted. */
const { edit, cell, leftPx, topPx, viewWidthPx, viewHeightPx, rowHeightPx } = defineProps<{
  edit: CellEdit
  cell: EditedCell
  leftPx: number
  topPx: number
  viewWidthPx: number
  viewHeightPx: number
  rowHeightPx: number
}>()
/** `step` is the direction of the next cell to edit, or 0 to edit no other. `arrow` is the key that has left the cell. */
const emit = defineEmits<{ save: [step: number, arrow?: KeyboardEvent]; cancel: []; pasteBlock: [copied: string] }>()

const MIN_FIELD_PX = 120

const { t } = useI18n()
const id = useId()
const rowStore = useRowStore()
const box = useTemplateRef<HTMLElement>('box')
const field = useTemplateRef<HTMLTextAreaElement>('field')
const { height: heightPx } = useElementSize(box)
const style = computed(() => {
  const widthPx = Math.min(viewWidthPx, Math.max(cell.column.widthPx, 290))
  const boxLeftPx = clamp(leftPx, 0, viewWidthPx - widthPx)
  const opensUpwards = topPx + heightPx.value > viewHeightPx
  const boxTopPx = opensUpwards ? Math.min(viewHeightPx, topPx + rowHeightPx) - heightPx.value : topPx
  return {
    width: `${widthPx}px`,
    left: `${boxLeftPx}px`,
    // At the right edge, the notes move left, and the field stays on its cell.
    '--indent': `${clamp(leftPx - boxLeftPx, 0, Math.max(0, widthPx - Math.max(MIN_FIELD_PX, cell.column.widthPx)))}px`,
    top: `${Math.max(0, boxTopPx)}px`,
    flexDirection: opensUpwards ? ('column-reverse' as const) : undefined,
  }
})
const canBeNull = computed(() => cell.definition?.nullable === true)
const canBeEmpty = computed(() => {
  const type = cell.definition && columnTypeOf(cell.definition)
  return type === undefined || (type.kind === 'text' && !type.isList)
})
const text = computed({
  get: () => cell.input.text,
  set: (newText) => change(newText, false),
})
const isExpiryUnknown = computed(
  () =>
    rowStore.selectedRow?.value !== undefined && rowStore.selectedRow.expiresAtMs === undefined && !rowStore.isLoading,
)

function change(newText: string, wantsNull: boolean): void {
  const isNull = canBeNull.value && newText === '' && (wantsNull || !canBeEmpty.value)
  edit.update({ input: withTypedText(cell.input, newText, isNull), isLoading: false, error: undefined })
}

const toggleNull = () => change('', !cell.input.isNull)

/** Whether the user has asked for the caret, with a click or F2. */
const usesCaret = ref(false)

/** As in a spreadsheet, all arrows leave a value that was just typed. Up and Down also leave a value that fits on one line. */
function leavesCell({ key, shiftKey, ctrlKey, altKey, metaKey }: KeyboardEvent): boolean {
  if (shiftKey || ctrlKey || altKey || metaKey || cell.error !== undefined || usesCaret.value) return false
  if (!key.startsWith('Arrow') || text.value.includes('\n')) return false
  const wraps = (field.value?.offsetHeight ?? 0) > 1.25 * rowHeightPx
  return cell.isTyped || (/Up|Down/.test(key) && !wraps)
}

/**
 * Tab opens the editor, so users often paste cells into it. Several cells go to the grid, unless the user is working within
 * the text. One cell loses the quotes, the apostrophe and the line break that a copy adds.
 */
function onPaste(event: ClipboardEvent): void {
  if (event.clipboardData === null || field.value === null) return
  const copied = event.clipboardData.getData('text/plain')
  const replacesAll = field.value.selectionEnd - field.value.selectionStart === field.value.value.length
  if (replacesAll && !usesCaret.value && hasSeveralCells(event.clipboardData)) {
    event.preventDefault()
    return emit('pasteBlock', copied)
  }
  const value = parseCellBlock(copied)[0]?.[0] ?? ''
  const isOneCell =
    value !== '' && [value, markText(value)].map(quoteForSpreadsheet).includes(copied.replace(/\r?\n$/, ''))
  if (event.defaultPrevented || value === copied || !isOneCell) return
  event.preventDefault()
  document.execCommand('insertText', false, value)
}

function onKey(event: KeyboardEvent): void {
  if (belongsToInputMethod(event)) return event.stopPropagation()
  // Typing replaces a value that is still being read, unless the user has tried to move the caret in it.
  if (cell.isLoading && /^(?:Home|End|ArrowLeft|ArrowRight)$/.test(event.key)) usesCaret.value = true
  if (event.key === 'Escape') emit('cancel')
  else if (event.key === 'Tab') emit('save', event.shiftKey ? -1 : 1)
  else if (leavesCell(event)) emit('save', 0, event)
  else if (event.key === 'F2') usesCaret.value = true
  else if (canBeNull.value && matchesBinding(event, NULL_KEY, onMac)) toggleNull()
  else if (event.key !== 'Enter' || event.shiftKey) return
  else emit('save', 0)
  event.preventDefault()
  event.stopPropagation()
}

/** Saves after a click elsewhere, but not when the user switches to another window. */
function onBlur({ target }: FocusEvent): void {
  const isOpen = edit.cell.value === cell
  if (isOpen && document.activeElement !== target && !cell.error) edit.save()
}

// The guard takes its first result as unchanged, but a typed character has changed the cell already.
useUnsavedInput(() => field.value !== null && edit.isChanged.value)
onMounted(() => {
  field.value?.focus({ preventScroll: true })
  if (!cell.isTyped) field.value?.select()
})
watch(
  () => cell.isLoading,
  () => edit.isChanged.value || usesCaret.value || field.value?.select(),
  { flush: 'post' },
)
</script>

<template>
  <div ref="box" class="cell-editor column small" :style @contextmenu.stop @keydown.esc.stop="emit('cancel')">
    <textarea
      ref="field"
      v-model="text"
      class="mono small rigid"
      rows="1"
      spellcheck="false"
      :readonly="cell.isLoading && usesCaret"
      :placeholder="
        cell.input.isNull
          ? 'NULL'
          : cell.isLoading && cell.error
            ? ''
            : t(cell.isLoading ? 'data.grid.loading' : 'data.column.empty')
      "
      :aria-label="t('data.grid.field', { column: cell.column.name, key: keyName(cell.pair.key) })"
      :aria-invalid="cell.error ? true : undefined"
      :aria-describedby="id"
      @keydown="onKey"
      @mousedown="usesCaret = true"
      @paste="onPaste"
      @blur="onBlur"
    />
    <div :id class="notes scroll stack gap-2 one-column" @mousedown.prevent>
      <p v-if="cell.error" class="alarm" role="alert">{{ cell.error }}</p>
      <p v-if="cell.format === 'hex'" class="quiet">{{ t('data.grid.hex') }}</p>
      <p v-if="isExpiryUnknown" class="quiet">{{ t('data.form.expiryUnknown') }}</p>
      <p class="row spread gap-2 quiet">
        {{ t('data.grid.keys') }}
        <button
          v-if="canBeNull"
          class="accent rigid"
          type="button"
          :aria-pressed="cell.input.isNull"
          @click="toggleNull"
        >
          NULL <span class="quiet">{{ formatBinding(NULL_KEY, onMac) }}</span>
        </button>
      </p>
    </div>
  </div>
</template>

<style scoped>
.cell-editor {
  position: absolute;
  z-index: 3;
  max-height: 100%;
  border-radius: var(--radius-small);
}

textarea {
  margin-left: var(--indent);
  max-height: 183px;
  padding: 4px 8px;
  border: 2px solid var(--color-accent);
  border-radius: inherit;
  background: var(--color-surface);
  color: var(--color-text);
  line-height: 19px;
  outline: none;
  resize: none;
  field-sizing: content;
}

textarea[aria-invalid] {
  border-color: var(--color-alarm);
}

textarea::placeholder {
  color: var(--color-text-muted);
  font-style: italic;
}

.notes {
  padding: 6px 10px;
  border-radius: inherit;
  background: var(--color-raised);
  box-shadow: var(--shadow-raised);
}
</style>
