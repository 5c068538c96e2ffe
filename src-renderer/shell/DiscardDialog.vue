<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import ActionButton from '../ui/ActionButton.vue'
import { discardQuestion } from '../ui/fields/unsaved-input'
import { formatList } from '../ui/format'
import ModalDialog from '../ui/overlays/ModalDialog.vue'

/** The dialog that asks for confirmation before unsaved input is discarded. */
const { t, locale } = useI18n()
</script>

<template>
  <!-- Created for each question: only the newest dialog is above the others. -->
  <ModalDialog
    v-if="discardQuestion"
    :open="true"
    :title="t('unsaved.title')"
    @update:open="discardQuestion?.answer(false)"
  >
    <p>{{ t('unsaved.text') }}</p>
    <p v-if="discardQuestion.tables.length > 0">
      {{ t('unsaved.inTables', { tables: formatList(discardQuestion.tables, locale) }) }}
    </p>
    <template #footer>
      <ActionButton danger @click="discardQuestion?.answer(true)">{{ t('unsaved.discard') }}</ActionButton>
      <ActionButton primary @click="discardQuestion?.answer(false)">{{ t('unsaved.keep') }}</ActionButton>
    </template>
  </ModalDialog>
</template>
