<script setup lang="ts" generic="Item extends PickItem">
import { DialogContent, DialogOverlay, DialogPortal, DialogRoot, DialogTitle } from 'reka-ui'
import { computed, nextTick, ref, useId, useTemplateRef, watch } from 'vue'
import { closesWithCluster } from '#renderer/ui/overlays/closes-with-cluster'
import type { PickItem } from './pick'

/** A quick-pick dialog: a search field above a list. Arrow keys select, Enter picks, Escape closes. */
const { items } = defineProps<{
  title: string
  placeholder: string
  items: readonly Item[]
  emptyText: string
  /** The request for confirmation that is shown beside a harmful item after it is first picked. */
  confirmText: string
}>()
const open = defineModel<boolean>('open', { required: true })
/** The search text, which is cleared whenever the dialog opens. */
const query = defineModel<string>('query', { required: true })
const emit = defineEmits<{ pick: [item: Item] }>()

closesWithCluster(() => (open.value = false))

const id = useId()
const list = useTemplateRef<HTMLElement>('list')
const requestedIndex = ref(0)
const selectedIndex = computed(() => Math.min(requestedIndex.value, items.length - 1))
/** The id of the harmful item that awaits confirmation. */
const pendingConfirmationId = ref<string>()
watch(query, () => (requestedIndex.value = 0))
watch([query, open, requestedIndex], () => (pendingConfirmationId.value = undefined))
watch(open, (isOpen) => {
  if (!isOpen) return
  query.value = ''
  requestedIndex.value = 0
})

async function moveSelection(offset: number): Promise<void> {
  if (items.length === 0) return
  requestedIndex.value = (selectedIndex.value + offset + items.length) % items.length
  await nextTick()
  list.value?.children[requestedIndex.value]?.scrollIntoView({ block: 'nearest' })
}

function pick(item: Item | undefined): void {
  if (item === undefined || item.disabledReason !== undefined) return
  if (item.isHarmful === true && pendingConfirmationId.value !== item.id) {
    pendingConfirmationId.value = item.id
    return
  }
  open.value = false
  emit('pick', item)
}

function onKey(event: KeyboardEvent): void {
  if (event.isComposing) return
  if (event.key === 'ArrowDown') void moveSelection(1)
  else if (event.key === 'ArrowUp') void moveSelection(-1)
  else if (event.key === 'Enter' && !event.repeat) pick(items[selectedIndex.value])
  else return
  event.preventDefault()
}
</script>

<template>
  <DialogRoot v-model:open="open">
    <DialogPortal>
      <DialogOverlay class="dialog-shade" />
      <DialogContent class="dialog pick-dialog" :aria-describedby="undefined">
        <DialogTitle class="unseen">{{ title }}</DialogTitle>
        <input
          v-model="query"
          class="pick-field"
          type="text"
          role="combobox"
          aria-expanded="true"
          aria-autocomplete="list"
          spellcheck="false"
          autocomplete="off"
          :aria-label="title"
          :aria-controls="`${id}-list`"
          :aria-activedescendant="items.length > 0 ? `${id}-${selectedIndex}` : undefined"
          :placeholder
          @keydown="onKey"
        />
        <ul
          v-show="items.length > 0"
          :id="`${id}-list`"
          ref="list"
          class="pick-list"
          role="listbox"
          :aria-label="title"
        >
          <li
            v-for="(item, at) in items"
            :id="`${id}-${at}`"
            :key="item.id"
            role="option"
            class="pick-item"
            :class="{ explanation: item.isExplanation }"
            :aria-selected="at === selectedIndex"
            :aria-disabled="item.disabledReason !== undefined"
            @click="pick(item)"
            @pointermove="requestedIndex = at"
          >
            <span class="pick-label" :class="{ mono: item.mono }">{{ item.label }}</span>
            <strong v-if="pendingConfirmationId === item.id" class="pick-confirm">{{ confirmText }}</strong>
            <span v-else class="pick-detail">{{ item.disabledReason ?? item.detail }}</span>
            <kbd v-if="item.keys" class="menu-keys">{{ item.keys }}</kbd>
          </li>
        </ul>
        <p v-if="items.length === 0" class="pick-empty" role="status">{{ emptyText }}</p>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>

<!-- Not scoped: the dialog is attached to the end of the page. -->
<style>
.pick-dialog {
  inset-block-start: max(8vh, env(titlebar-area-height, 0px));
  width: min(640px, calc(100vw - 32px));
  overflow: hidden;
}

.pick-field {
  height: 40px;
  padding: 0 var(--space-4);
  border: 0;
  border-bottom: 1px solid var(--color-line);
  background: none;
  color: var(--color-text);
  font: inherit;
}

.pick-field:focus-visible {
  outline: none;
}

.pick-field::placeholder {
  color: var(--color-text-muted);
  opacity: 1;
}

.pick-list {
  max-height: 400px;
  padding: var(--space-1);
  overflow: auto;
  list-style: none;
}

.pick-item {
  display: flex;
  align-items: center;
  gap: var(--space-3);
  height: 28px;
  padding: 0 var(--space-3);
  border-radius: var(--radius-small);
}

.pick-item[aria-selected='true'] {
  background: var(--color-selected);
}

.pick-item[aria-disabled='true'] {
  color: var(--color-text-muted);
}

.pick-label {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}

.pick-confirm {
  margin-left: auto;
  color: var(--color-alarm);
}

.pick-detail {
  flex: 1;
  overflow: hidden;
  color: var(--color-text-muted);
  font-size: var(--text-small);
  text-overflow: ellipsis;
  white-space: nowrap;
}

.pick-item.explanation {
  align-items: baseline;
  height: auto;
  padding-block: 5px;
}

.pick-item.explanation .pick-detail {
  white-space: normal;
}

.pick-empty {
  padding: var(--space-4);
  color: var(--color-text-muted);
}
</style>
