<script setup lang="ts">
// A modal dialog with a title and a footer slot. It asks before closing if its form has unsaved input.

import { X } from '@lucide/vue'
import {
  DialogClose,
  DialogContent,
  DialogDescription,
  DialogOverlay,
  DialogPortal,
  DialogRoot,
  DialogTitle,
} from 'reka-ui'
import { useI18n } from 'vue-i18n'
import { unsavedInputOfDialog } from '../fields/unsaved-input'
import { closesWithCluster } from './closes-with-cluster'
import { closesWithScreen } from './closes-with-screen'

const { outlastsCluster } = defineProps<{
  title: string
  wide?: boolean
  /** Whether the body can take the focus, so that keys can scroll it. */
  reading?: boolean
  /** Whether the dialog stays open when the cluster changes. It must then hold nothing of a cluster. */
  outlastsCluster?: boolean
}>()
const open = defineModel<boolean>('open', { required: true })

closesWithScreen(open)
const unsavedInput = unsavedInputOfDialog()
const { t } = useI18n()

closesWithCluster(() => {
  if (outlastsCluster || !open.value) return
  // The input was for the former cluster, so the user cannot choose to keep it.
  unsavedInput?.markSaved()
  open.value = false
})

/** Opens or closes the dialog. The user closes it by Escape, a click outside, or the button. */
function setOpen(isOpen: boolean): void {
  if (isOpen || unsavedInput === undefined) open.value = isOpen
  else void unsavedInput.leave(() => (open.value = false))
}

/** Focuses the first field instead of the button that closes the dialog. */
function focusField(event: Event): void {
  const dialog = event.target instanceof HTMLElement ? event.target : undefined
  const field = dialog?.querySelector<HTMLElement>(
    'input:checked, input:not([type=radio], [hidden]), select:not([data-format]), textarea, [autofocus]',
  )
  if (!field) return
  event.preventDefault()
  field.focus()
}
</script>

<template>
  <DialogRoot :open @update:open="setOpen">
    <DialogPortal>
      <DialogOverlay class="dialog-shade" />
      <DialogContent class="dialog" :class="{ wide }" @open-auto-focus="focusField">
        <header>
          <DialogTitle as="h2">{{ title }}</DialogTitle>
          <DialogClose class="icon-button" :aria-label="t('action.close')"
            ><X :size="16" aria-hidden="true"
          /></DialogClose>
        </header>
        <DialogDescription as="div" class="dialog-body" :tabindex="reading ? 0 : undefined"><slot /></DialogDescription>
        <footer v-if="$slots['footer']"><slot name="footer" /></footer>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>
