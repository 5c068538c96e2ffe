<script setup lang="ts">
import { Check, Mail, X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { LabelBox } from '#renderer/ui/label-box'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { DiagramMessageView } from './diagram-view'

/** The label of a message in flight on its link, optionally with a menu of actions. */
defineProps<{
  text: string
  /** The label's centre, and the width at which its text is truncated. */
  box: LabelBox
  colour: string
  mark: DiagramMessageView['mark']
  isKept: boolean
  hint?: string | undefined
  actions: readonly MenuItem[]
}>()

const icons = { request: Mail, yes: Check, no: X }
const { t } = useI18n()
</script>

<template>
  <span
    class="message"
    :class="{ kept: isKept, sign: text === '' }"
    :title="hint"
    :style="{
      '--hue': colour,
      '--width': `${box.width}px`,
      transform: `translate(${box.x}px, ${box.y}px) translate(-50%, -50%)`,
    }"
  >
    <span v-if="actions.length === 0" class="menu-button inline-row nowrap"
      ><component :is="icons[mark]" class="rigid" :size="14" aria-hidden="true" /><span
        v-if="text"
        class="text one-line"
        >{{ text }}</span
      ></span
    >
    <DropdownMenu v-else :label="t('live.message.actions', { message: text || hint })" :items="actions">
      <component :is="icons[mark]" class="rigid" :size="14" aria-hidden="true" /><span
        v-if="text"
        class="text one-line"
        >{{ text }}</span
      >
    </DropdownMenu>
  </span>
</template>

<style scoped>
.message {
  position: absolute;
  top: 0;
  display: flex;
  border-radius: 14px;
  left: 0;
  transition: transform var(--motion-message) ease-out;
}

.message :is(.menu-button, :deep(.menu-button)) {
  gap: 6px;
  max-width: var(--width);
  height: 28px;
  padding: 0 10px 0 8px;
  border-radius: 14px;
  background: var(--color-surface);
  box-shadow:
    0 0 0 1.5px var(--hue),
    var(--shadow-card);
  color: var(--color-text);
  font-size: var(--text-small);
  font-weight: 620;
}

/* Two of them fit side by side. */
:where(.wraps-messages) .message :is(.menu-button, :deep(.menu-button)) {
  width: max-content;
  height: auto;
  min-height: 28px;
  line-height: 14px;
}

.wraps-messages .text {
  display: -webkit-box;
  white-space: normal;
  overflow-wrap: anywhere;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 3;
}

.message :deep(.menu-button:is(:hover, [data-state='open'])) {
  outline: 3px solid color-mix(in srgb, var(--hue) 28%, transparent);
}

.message.sign :is(.menu-button, :deep(.menu-button)) {
  height: 24px;
  min-height: 24px;
  padding: 0 5px;
}

.kept {
  opacity: 0.6;
}
</style>
